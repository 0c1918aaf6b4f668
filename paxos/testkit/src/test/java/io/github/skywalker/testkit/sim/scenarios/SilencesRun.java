package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.Network.Lane;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.world.ClientProcess;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The script for connections that stay open and carry nothing, in a managed cluster with the
 * default options. Rules B1 to B4.
 *
 * <p>Nodes and clients must replace each such connection within {@link #REPAIR_SECONDS}, and no
 * node may advise a recovery meanwhile. Working connections must stay, also if they are idle or
 * slow. A paused node may cause only a few new ones.
 */
@NullMarked
final class SilencesRun {
  private static final String REPLACED = "silent connections are replaced";
  private static final String KEPT = "working connections stay";
  private static final String GROUP = "group";

  /** The limit of silence, the time in which the other end learns of it, and an election. */
  private static final int REPAIR_SECONDS = 19;

  private static final int SLOW_BYTES_PER_SECOND = 6_000;
  private static final int LARGE_BYTES = 120_000;

  /** Emits an event for each command. */
  private record Announcer() implements QueryMachine {
    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    public byte[] execute(Execution execution) {
      execution.effects().emit(new byte[1], new byte[1]);
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] question) {
      return question;
    }
  }

  private final Script script;
  private final ManagedScript cluster;
  private final List<Host> hosts;
  private int group;

  SilencesRun(Script script, ManagedScript cluster) {
    this.script = script;
    this.cluster = cluster;
    this.hosts = script.hosts.subList(0, 3);
  }

  void play() {
    cluster.play(
        List.of(
            this::found,
            () -> silence(connection -> true),
            this::silenceOneNode,
            () -> silence(connection -> script.random.nextBoolean()),
            this::closeOnlyReceivingEnds,
            this::silenceBulkLanes,
            this::silenceClient,
            this::pauseNode,
            this::sendOverSlowLink));
  }

  private void found() {
    cluster.moreOptions = options -> options.replaceAfter(Duration.ofHours(1));
    cluster.machines =
        (place, options) -> options.maxProposalBytes(LARGE_BYTES).machine(new Announcer());
    cluster.start(hosts);
    group = cluster.create(GROUP, 3);
  }

  /** A proxy in front of one node, or behind it, stops forwarding. */
  private void silenceOneNode() {
    int host = cluster.anyOf(hosts).id();
    boolean isInFront = script.random.nextBoolean();
    silence(connection -> host == (isInFront ? connection.toHost() : connection.from().host()));
  }

  private void silence(Predicate<SimConnection> isChosen) {
    script.pass(script.random.nextLong(Scheduler.SECONDS));
    script.fabric.connections().stream().filter(isChosen).forEach(SimConnection::silence);
    awaitRepair();
  }

  /** No node counts as connected then, so none sends heartbeats. */
  private void closeOnlyReceivingEnds() {
    for (SimConnection connection : List.copyOf(script.fabric.connections())) {
      connection.silence();
      connection.closeAt(script.fabric.at(connection.toHost()));
    }
    awaitRepair();
  }

  private void awaitRepair() {
    within(
        REPAIR_SECONDS,
        "working connections between the nodes",
        () -> {
          List<String> healths = script.healths();
          cluster.require(
              !healths.toString().contains("recover-"), REPLACED, "wrong advice: %s", healths);
          return script.fabric.connections().stream()
                  .noneMatch(each -> each.isSilent() && each.lane() == Lane.PROMPT)
              && hosts.stream().allMatch(host -> host.process().network().isConnectedWithAll());
        });
    cluster.settle();
    hosts.forEach(host -> cluster.write(host, group));
  }

  /** A member misses values twice. The bulk connections of the first time are silent later. */
  private void silenceBulkLanes() {
    Host lagging = cluster.anyOf(hosts.stream().filter(host -> !isMaster(host)).toList());
    letMissValues(lagging);
    within(REPAIR_SECONDS, "the first catching up", () -> hasCaughtUp(lagging));
    script.fabric.connections().stream()
        .filter(connection -> connection.lane() == Lane.BULK)
        .forEach(SimConnection::silence);
    letMissValues(lagging);
    within(2 * REPAIR_SECONDS, "the second catching up", () -> hasCaughtUp(lagging));
    cluster.settle();
  }

  private void letMissValues(Host lagging) {
    List<Host> others = cluster.runningExcept(List.of(lagging));
    cluster.part(List.of(lagging), others);
    for (int i = 0; i < 3; i++) {
      writeLarge(others.get(0));
    }
    cluster.pass(1);
    script.fabric.conditions().healAll();
  }

  private void writeLarge(Host host) {
    CompletableFuture<Status> result =
        Script.node(host).propose(group, new byte[LARGE_BYTES]).thenApply(each -> each.status());
    cluster.succeeds("a large proposal", result);
    cluster.require(result.join() == Status.OK, "liveness", "a large proposal: %s", result.join());
  }

  private boolean isMaster(Host host) {
    return LocalReplica.of(Script.node(host), group).isMaster();
  }

  private boolean hasCaughtUp(Host host) {
    long applied = LocalReplica.of(Script.node(host), group).report().appliedUpTo();
    return hosts.stream()
        .allMatch(
            each -> LocalReplica.of(Script.node(each), group).report().appliedUpTo() <= applied);
  }

  private void silenceClient() {
    ClientProcess client = new ClientProcess(script, hosts, RequestRouter.Limits.NONE);
    cluster.call("a query of the client", () -> client.query(GROUP));
    List<FeedEvent> events = new ArrayList<>();
    FeedSubscription subscription =
        client
            .feeds()
            .group(GROUP)
            .fromOldest()
            .deliverOn(task -> script.fabric.scheduler().after(0, task))
            .listen(events::add);
    long before = count("connections of clients");
    cluster.pass(15);
    long opened = count("connections of clients") - before;
    cluster.require(opened <= 2, KEPT, "an idle client has opened %d connections", opened);

    int directions = 1 + script.random.nextInt(3);
    client.transport().silence((directions & 1) != 0, (directions & 2) != 0);
    if (script.random.nextBoolean()) {
      var _ = client.propose(GROUP, new byte[1]);
    }
    int delivered = events.size();
    cluster.write(cluster.anyOf(hosts), group);
    within(13, "new connections of the client", () -> !client.transport().hasSilentConnection());
    cluster.call("a query of the client", () -> client.query(GROUP));
    within(5, "the next event of a subscription", () -> events.size() > delivered);
    subscription.close();
    client.end();
  }

  /**
   * Each of the two other nodes closes two connections. The paused one keeps those between them.
   */
  private void pauseNode() {
    Host paused = cluster.anyOf(hosts);
    long before = count("working connections replaced");
    paused.pause(false);
    cluster.pass(20);
    paused.resume();
    cluster.settle();
    cluster.pass(10);
    long replaced = count("working connections replaced") - before;
    cluster.require(replaced <= 4, KEPT, "a pause has replaced %d connections", replaced);
  }

  /** The value needs twice the limit of silence, and all heartbeats wait behind it. */
  private void sendOverSlowLink() {
    Host slow = cluster.anyOf(hosts.stream().filter(host -> !isMaster(host)).toList());
    long before = count("working connections replaced");
    script.fabric.conditions().narrow(slow.id(), SLOW_BYTES_PER_SECOND, Scheduler.MILLIS);
    writeLarge(hosts.stream().filter(this::isMaster).findAny().orElseThrow());
    within(5 * LARGE_BYTES / SLOW_BYTES_PER_SECOND, "the large value", () -> hasCaughtUp(slow));
    long replaced = count("working connections replaced") - before;
    cluster.require(replaced == 0, KEPT, "a slow link has replaced %d connections", replaced);
  }

  private void within(int seconds, String goal, BooleanSupplier condition) {
    cluster.await((int) (seconds * Scheduler.SECONDS / script.swarm.leaseNanos), goal, condition);
  }

  private long count(String figure) {
    return script.fabric.figures().of(figure);
  }
}
