package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The script for two full sites and a witness: long outages, a cut between the sites, a slow link,
 * and a throwing command. Rules J8, K2, W3, W10.
 *
 * <p>The witness has a small log, and some groups are idle during the long outage.
 */
@NullMarked
final class OutagesRun {
  static final int WITNESS_LOG_BYTES = 8 << 20;

  private static final int VALUE_BYTES = 100 << 10;
  private static final int IDLE_GROUPS = 12;
  private static final String LACKS = "lacks values that this witness does not keep";

  private final Script script;
  private final ManagedScript cluster;
  private final Host witness;
  private final Host kept;
  private final Host other;
  private final List<Integer> groups = new ArrayList<>();

  OutagesRun(Script script, ManagedScript cluster) {
    this.script = script;
    this.cluster = cluster;
    this.witness = script.hosts.get(2);
    int first = script.random.nextInt(2);
    this.kept = script.hosts.get(first);
    this.other = script.hosts.get(1 - first);
    cluster.witnesses = List.of(witness);
    cluster.mayFound = false;
    cluster.machines =
        cluster.machines.andThen((place, options) -> options.maxProposalBytes(VALUE_BYTES));
  }

  void play() {
    List<Runnable> all =
        List.of(this::longOutage, this::sitesAreCut, this::commandThrows, this::linkIsSlow);
    cluster.play(List.of(this::found, all.get((int) (script.swarm.seed.number() % all.size()))));
  }

  private void found() {
    List<Host> hosts = List.of(kept, other, witness);
    hosts.forEach(Host::start);
    cluster.pass(2);
    cluster.require(
        hosts.stream().allMatch(host -> ManagedHosts.clusterOf(host).isEmpty()),
        "one cluster",
        "the nodes have founded one by themselves");
    cluster.call("the founding", () -> ManagedScript.catalog(cluster.anyOf(hosts)).foundCluster());
    cluster.settle();
    script.awaitReady(hosts);
  }

  private int create() {
    int id =
        cluster.call("a creation", () -> ManagedScript.create(kept, "group-" + groups.size(), 3));
    groups.add(id);
    cluster.write(kept, id);
    return id;
  }

  private void writeLarge(int group) {
    CompletableFuture<ProposeResult> result =
        Script.node(kept).propose(group, new byte[VALUE_BYTES]);
    while (!result.isDone()) {
      script.pass(script.swarm.retryNanos / 4);
      cluster.endIfFailed();
    }
    cluster.require(
        result.join().status() == Status.OK,
        "the writes continue",
        "%s; %s",
        result.join(),
        script.healths());
  }

  private static boolean isReady(Host host) {
    return Script.node(host).health().isReady();
  }

  private static boolean says(Host host, String text) {
    Health health = Script.node(host).health();
    return Stream.concat(health.problems().stream(), health.warnings().stream())
        .anyMatch(problem -> problem.reason().contains(text));
  }

  private void restart(Host host) {
    script.crash(host);
    host.start();
  }

  /** The last values of idle groups fill the oldest segments of the witness. */
  private void longOutage() {
    int busy = create();
    for (int i = 0; i < IDLE_GROUPS; i++) {
      create();
    }
    groups.forEach(this::writeLarge);
    script.crash(other);
    cluster.await(
        "a ready node",
        () ->
            groups.stream().allMatch(each -> LocalReplica.of(Script.node(kept), each).isMaster()));
    for (int i = 0; i < 2 * WITNESS_LOG_BYTES / VALUE_BYTES; i++) {
      writeLarge(busy);
    }
    cluster.pass(1);
    restart(witness);
    cluster.await(4, "the warning after a restart", () -> isReady(witness) && says(witness, LACKS));

    script.crash(kept);
    other.start();
    cluster.await("the reason for the wait", () -> says(other, "only a witness has reported"));
    kept.start();
    cluster.settle();
    script.crash(kept);
    groups.forEach(group -> cluster.write(other, group));
    restartsAloneWhenIdle(other, busy);
  }

  /** Without peers, only the hint on its disk tells a node which of its votes are chosen. */
  private void restartsAloneWhenIdle(Host host, int group) {
    cluster.pass(1);
    long chosen = chosenUpTo(host, group);
    cluster.part(List.of(host), List.of(witness));
    restart(host);
    cluster.await("an open group", () -> Script.node(host).groups().contains(group));
    cluster.require(
        chosenUpTo(host, group) >= chosen,
        "an idle group stores its hint",
        "%d instances were chosen, and a start knows of %d",
        chosen,
        chosenUpTo(host, group));
    kept.start();
    cluster.heal();
  }

  private static long chosenUpTo(Host host, int group) {
    return LocalReplica.of(Script.node(host), group).report().chosenUpTo();
  }

  /** The returning site reaches only the witness, which has deleted values of one group. */
  private void preferredSiteReturns() {
    int busy = create();
    script.crash(other);
    cluster.await("a site that leads all groups", () -> led(kept) == groups.size());
    for (int i = 0; i < 2 * WITNESS_LOG_BYTES / VALUE_BYTES; i++) {
      writeLarge(busy);
    }
    cluster.part(List.of(kept), List.of(other));
    cluster.priorities.put(other, 5);
    other.start();
    for (int lease = 0; lease < 15; lease++) {
      cluster.pass(1);
      cluster.require(
          led(kept) == groups.size() && isReady(kept),
          "one site keeps the groups",
          "%s",
          script.healths());
    }
    cluster.heal();
  }

  private void sitesAreCut() {
    for (int i = 0; i < 4; i++) {
      create();
    }
    groups.add(Catalog.GROUP);
    cluster.await(
        "masters on both sites", () -> Stream.of(kept, other).allMatch(host -> led(host) > 1));
    cluster.part(List.of(kept), List.of(other));
    cluster.await(
        5,
        "a site that leads all groups",
        () -> Stream.of(kept, other).anyMatch(host -> led(host) == groups.size() && isReady(host)));
    Host winner = led(kept) > 0 ? kept : other;
    Host loser = winner == kept ? other : kept;
    groups.add(cluster.call("a creation", () -> ManagedScript.create(winner, "during the cut", 3)));
    cluster.await(8, "the new group", () -> led(winner) == groups.size());
    restart(loser);
    for (int lease = 0; lease < 12; lease++) {
      cluster.pass(1);
      cluster.require(
          led(winner) == groups.size() && isReady(winner) && !isReady(loser),
          "one site keeps the groups",
          "%s",
          script.healths());
    }
    cluster.heal();
    preferredSiteReturns();
  }

  private long led(Host host) {
    return groups.stream()
        .filter(group ->
            Script.node(host).groups().contains(group)
                && LocalReplica.of(Script.node(host), group).isMaster())
        .count();
  }

  private void commandThrows() {
    int healthy = create();
    int broken = create();
    script.crash(other);
    cluster.write(kept, broken);
    cluster.throwing.add(new ManagedScript.Place(kept, broken));
    CompletableFuture<ProposeResult> result = Script.node(kept).propose(broken, new byte[1]);
    cluster.await("the result", result::isDone);
    cluster.require(
        result.join().status() == Status.HALTED, "a caller gets the cause", "%s", result.join());
    cluster.pass(3);
    cluster.require(
        isReady(kept) && isReady(witness), "one group takes no node out", "%s", script.healths());
    cluster.write(kept, healthy);
  }

  /** The witness lacks few instances, and needs many leases for them. */
  private void linkIsSlow() {
    int group = create();
    script.pass(script.swarm.timeoutNanos); // The problems of a new group are excused.
    script.fabric.conditions().narrow(witness.id(), VALUE_BYTES * 2L, 0);
    for (int i = 0; i < 30; i++) {
      writeLarge(group);
    }
    cluster.pass(2);
    cluster.require(
        !isReady(witness),
        "a member that lags is not ready",
        "it has %s",
        LocalReplica.of(Script.node(witness), group).report());
    cluster.await("a witness that has caught up", () -> isReady(witness));
  }
}
