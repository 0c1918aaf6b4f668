package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.network.feed.FeedCalls;
import io.github.skywalker.network.feed.RoutedFeeds;
import io.github.skywalker.network.requests.ClientDestinations;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.network.shards.Handles;
import io.github.skywalker.simulation.Draws;
import io.github.skywalker.util.RunLoop;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Timer;
import java.util.concurrent.CompletableFuture;

/** A process that runs the code of a client, with simulated connections and the true time. */
public final class ClientProcess implements Sender {

  /** The number of the clients' host in the {@link NetworkConditions}. No node runs there. */
  public static final int HOST = 0;

  public static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Fabric fabric;
  private final SimClientTransport transport;
  private final ClientDestinations destinations;
  private final RoutedFeeds feeds;
  private final Loop loop = new Loop();
  private boolean isAlive = true;

  /** Starts a client that knows the address of one host, and waits until it is connected. */
  public ClientProcess(Script script, Host first, RequestRouter.Limits limits) {
    this(script, List.of(first), limits);
    script.call("a connected client", () -> destinations.connectWithin(TIMEOUT.toNanos()));
  }

  /** Starts a client that knows the addresses of some hosts, which may be down. */
  public ClientProcess(Script script, List<Host> known, RequestRouter.Limits limits) {
    this(script, known, "", limits);
  }

  /** Starts a client that also knows its zone. */
  public ClientProcess(Script script, List<Host> known, String zone, RequestRouter.Limits limits) {
    this(
        script,
        known.stream().map(host -> Address.parse(ManagedHosts.address(host))).toList(),
        null,
        zone,
        limits);
  }

  /** Starts a client that reaches only a balancer. */
  public ClientProcess(Script script, Balancer balancer, RequestRouter.Limits limits) {
    this(script, List.of(Balancer.ADDRESS), balancer, "", limits);
  }

  /** Starts a client of all hosts. In a third of the seeds, it reaches only their balancer. */
  public static ClientProcess ofAllHosts(Script script, RequestRouter.Limits limits) {
    return new Draws(script.swarm.seed.number()).of("one address").nextInt(3) == 0
        ? new ClientProcess(script, new Balancer(script.hosts, script.random.split()), limits)
        : new ClientProcess(script, script.hosts, limits);
  }

  private ClientProcess(
      Script script,
      List<Address> addresses,
      Balancer balancer,
      String zone,
      RequestRouter.Limits limits) {
    this.fabric = script.fabric;
    this.transport = new SimClientTransport(fabric, loop, balancer);
    this.destinations =
        new ClientDestinations(
            loop,
            fabric.scheduler()::now,
            transport,
            loop,
            new ClientDestinations.Options(addresses, "", zone, limits, script.random.nextLong()));
    this.feeds =
        new RoutedFeeds(
            loop,
            fabric.scheduler()::now,
            FeedCalls.through(destinations.router(), TIMEOUT),
            destinations.watches());
    destinations.start();
  }

  public ClientDestinations destinations() {
    return destinations;
  }

  @Override
  public boolean isAlive() {
    return isAlive;
  }

  @Override
  public String name() {
    return "a client";
  }

  /** Ends the process: closes its connections, and drops its tasks. */
  public void end() {
    loop.execute(() -> {
      destinations.close();
      isAlive = false;
    });
  }

  public Feeds feeds() {
    return feeds;
  }

  public GroupHandle group(String name) {
    return Handles.ofClient(destinations, feeds, TIMEOUT).group(name);
  }

  public SimClientTransport transport() {
    return transport;
  }

  public CompletableFuture<ProposeResult> propose(String group, byte[] value) {
    CompletableFuture<ProposeResult> result = new CompletableFuture<>();
    destinations
        .router()
        .propose(GroupKey.of(group), value, ProposeOptions.DEFAULT, TIMEOUT, result::complete);
    return result;
  }

  public CompletableFuture<byte[]> query(String group) {
    return query(group, ReadConsistency.LINEARIZABLE);
  }

  public CompletableFuture<byte[]> query(String group, ReadConsistency consistency) {
    return destinations
        .router()
        .query(GroupKey.of(group), OptionalInt.empty(), new byte[0], consistency, TIMEOUT);
  }

  /** Runs each task as one event. */
  private final class Loop implements RunLoop {
    private boolean isRunning;

    @Override
    public void execute(Runnable task) {
      fabric.scheduler().after(0, () -> run(task));
    }

    @Override
    public Timer at(long nanos, Runnable task) {
      boolean[] isCancelled = new boolean[1];
      fabric.scheduler().at(nanos, () -> run(isCancelled[0] ? () -> {} : task));
      return () -> isCancelled[0] = true;
    }

    private void run(Runnable task) {
      if (!isAlive) {
        return;
      }
      fabric.trace().mix(fabric.scheduler().now());
      isRunning = true;
      try {
        task.run();
      } catch (RuntimeException | Error fault) {
        fabric.judge().fail("no task throws", "a client: %s", fault);
      }
      isRunning = false;
    }

    @Override
    public boolean inLoop() {
      return isRunning;
    }

    @Override
    public void close() {}
  }
}
