package io.github.skywalker.testkit.sim.scenarios;

import static io.github.skywalker.simulation.Scheduler.MILLIS;
import static io.github.skywalker.simulation.Scheduler.SECONDS;

import com.google.common.primitives.Ints;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.testkit.sim.world.Balancer;
import io.github.skywalker.testkit.sim.world.ClientProcess;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The script for a client that reaches five nodes only through a {@link Balancer}. Rules E17, J14,
 * Q14.
 *
 * <p>The client writes, reads and follows groups with one and with three replicas. Each proposal
 * must succeed, and be executed once and in order. Each event must arrive once and in order.
 *
 * <ul>
 *   <li>Replies are late on their way to the relaying node. No proposal must be repeated.
 *   <li>The node behind the connection crashes while proposals are on their way.
 *   <li>That node is cut off from all others, and the connection stays open.
 *   <li>The policy allows some groups to another client only.
 *   <li>The addresses of the nodes begin to work. The client must stop relaying.
 * </ul>
 *
 * <p>The scenarios with random faults have such clients in a third of their seeds.
 */
final class BalancersRun {
  private static final int HOSTS = 5;
  private static final String SERVED = "a client with one address is served";

  /** A group, and the client's view of it. */
  private static final class Tenant {
    final String name;
    final int replicas;
    int proposed;
    int events;

    Tenant(String name, int replicas) {
      this.name = name;
      this.replicas = replicas;
    }
  }

  private final Script script;
  private final ManagedScript cluster;
  private final List<Host> hosts;
  private final Balancer balancer;
  private final List<Tenant> tenants = new ArrayList<>();
  private final List<CompletableFuture<ProposeResult>> results = new ArrayList<>();
  private final List<FeedSubscription> subscriptions = new ArrayList<>();
  private ClientProcess client;

  BalancersRun(Script script, ManagedScript cluster) {
    this.script = script;
    this.cluster = cluster;
    this.hosts = script.hosts.subList(0, Math.min(HOSTS, script.hosts.size()));
    this.balancer = new Balancer(hosts, script.random.split());
  }

  /** Takes the numbers from 0 on, and emits each of them. */
  private final class Numbers implements QueryMachine {
    private int count;

    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    public byte[] execute(Execution execution) {
      expectNumber("execution without gap or repetition", execution.copyValue(), count++);
      execution.effects().emit(new byte[1], execution.copyValue());
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] question) {
      return Ints.toByteArray(count);
    }
  }

  private void expectNumber(String invariant, byte[] value, int expected) {
    if (Ints.fromByteArray(value) != expected) {
      script
          .fabric
          .judge()
          .fail(invariant, "%d in place of %d", Ints.fromByteArray(value), expected);
    }
  }

  void play() {
    cluster.play(
        List.of(
            this::found,
            () -> use(tenants),
            this::delayReplies,
            this::crashRelay,
            this::cutOffRelay,
            this::checkPolicy,
            this::revealHosts,
            () -> subscriptions.forEach(FeedSubscription::close)));
  }

  private void found() {
    cluster.endIf(hosts.size() < HOSTS); // The shrinker has left out the spare hosts.
    cluster.machines = (place, group) -> group.machine(new Numbers());
    cluster.moreOptions = options -> options.replaceAfter(Duration.ofDays(1));
    cluster.start(hosts);
    for (int i = 0; i < 2 * HOSTS; i++) {
      tenants.add(new Tenant("group " + i, i < HOSTS ? 3 : 1));
    }
    tenants.forEach(tenant -> create(tenant.name, tenant.replicas));
    cluster.settle();
    client = new ClientProcess(script, balancer, RequestRouter.Limits.NONE);
    tenants.forEach(this::follow);
  }

  private void create(String name, int replicas) {
    cluster.call("the group " + name, () -> ManagedScript.create(hosts.get(0), name, replicas));
  }

  private void follow(Tenant tenant) {
    subscriptions.add(
        client
            .feeds()
            .group(tenant.name)
            .fromOldest()
            .deliverOn(task -> script.fabric.scheduler().after(0, task))
            .listen(event -> expectNumber("events in order", event.value(), tenant.events++)));
  }

  /** Sends proposals for a while, and does not wait for their results. */
  private void propose(List<Tenant> some) {
    for (int round = 0; round < 10; round++) {
      script.pass(script.random.nextLong(20 * MILLIS));
      for (Tenant tenant : some) {
        for (int left = script.random.nextInt(4); left >= 0; left--) {
          results.add(client.propose(tenant.name, Ints.toByteArray(tenant.proposed++)));
        }
      }
    }
  }

  /** Writes to some groups, and checks all results, the states and the events. */
  private void use(List<Tenant> some) {
    propose(some);
    for (CompletableFuture<ProposeResult> result : results) {
      cluster.require(statusOf(result) == Status.OK, SERVED, "a proposal: %s", result.join());
    }
    results.clear();
    for (Tenant tenant : some) {
      CompletableFuture<byte[]> count = client.query(tenant.name);
      cluster.require(cluster.succeeds("a query", count), SERVED, "a query: %s", count);
      expectNumber("no read misses a value", count.join(), tenant.proposed);
      cluster.await("the events of " + tenant.name, () -> tenant.events == tenant.proposed);
    }
  }

  private Status statusOf(CompletableFuture<ProposeResult> result) {
    var _ = cluster.succeeds("a proposal", result);
    return result.join().status();
  }

  private void delayReplies() {
    Host relay = balancer.last();
    List<Tenant> elsewhere =
        tenants.stream()
            .filter(
                each -> each.replicas == 1 && !cluster.members(relay, each.name).contains(relay))
            .toList();
    long until = script.fabric.scheduler().now() + script.swarm.leaseNanos / 2;
    for (Host other : cluster.runningExcept(List.of(relay))) {
      script.fabric.conditions().stall(other.id(), relay.id(), until);
    }
    int before = client.transport().relayedProposals();
    elsewhere.forEach(
        each -> results.add(client.propose(each.name, Ints.toByteArray(each.proposed++))));
    cluster.pass(1);
    int sent = client.transport().relayedProposals() - before;
    cluster.require(
        sent == elsewhere.size(),
        "slow requests are not repeated",
        "%d proposals were sent %d times",
        elsewhere.size(),
        sent);
  }

  private void crashRelay() {
    Host relay = balancer.last();
    propose(tenants);
    relay.kill();
    propose(tenants);
    relay.start();
    use(tenants);
    cluster.settle();
  }

  private void cutOffRelay() {
    Host relay = balancer.last();
    List<Tenant> replicated = tenants.subList(0, HOSTS);
    cluster.part(List.of(relay), cluster.runningExcept(List.of(relay)));
    // The balancer may choose the same node several times.
    var _ = cluster.call("a query past a cut node", () -> client.query(tenants.get(0).name));
    use(replicated);
    cluster.heal();
    use(tenants);
  }

  private void checkPolicy() {
    ClientProcess admin = new ClientProcess(script, balancer, RequestRouter.Limits.NONE);
    admin.transport().setName(ManagedScript.ADMIN);
    for (int i = 0; i < HOSTS; i++) {
      String name = "forbidden " + i;
      create(name, 1);
      Status allowed = statusOf(admin.propose(name, Ints.toByteArray(0)));
      Status denied = statusOf(client.propose(name, Ints.toByteArray(1)));
      cluster.require(
          allowed == Status.OK && denied == Status.CONFLICT,
          "the name of the client decides",
          "the allowed client gets %s, and the other one %s",
          allowed,
          denied);
    }
    admin.end();
  }

  private void revealHosts() {
    balancer.revealHosts();
    for (int second = 0; second < 12; second++) {
      propose(tenants);
      script.pass(SECONDS);
    }
    int before = client.transport().relayedProposals();
    use(tenants);
    int relayed = client.transport().relayedProposals() - before;
    cluster.require(
        before > 0 && relayed == 0,
        "direct connections come first",
        "%d requests were relayed before they worked, and %d later",
        before,
        relayed);
  }
}
