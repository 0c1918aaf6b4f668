package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.testkit.sim.checks.Evenness;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The script for the catalog of a managed cluster. It must keep its strength through outages and
 * growth, find its nodes at new addresses, and place groups past nodes that hang or are full.
 *
 * <p>The steps run on five nodes, without other faults:
 *
 * <ul>
 *   <li>One of three nodes is down for long, and nodes join and change their zones. The catalog
 *       must never shrink or have an even size.
 *   <li>A zone with three of five nodes is lost. Groups must still be created.
 *   <li>All nodes restart at new addresses, and the join node is no member of the catalog. They
 *       must find each other.
 *   <li>A disk is nearly full. New groups must avoid it.
 *   <li>A move is cancelled just after it has changed the members. The group must continue.
 *   <li>A result is lost, and its session expires. The proposal must not be executed again.
 *   <li>A callback hangs on the master of the catalog, and then all code of the application. The
 *       node must serve other nodes, and its drain must end.
 * </ul>
 */
final class CatalogRun {

  private static final String CATALOG = "";

  private final Script script;
  private final ManagedScript cluster;
  private final List<Host> founders;
  private final List<Host> later;

  /** The number of members that the catalog had at the last look. */
  private int members;

  /** Whether an operator has drained a node. */
  private boolean mayShrink;

  CatalogRun(Script script, ManagedScript cluster) {
    this.script = script;
    this.cluster = cluster;
    this.founders = script.hosts.subList(0, 3);
    this.later = script.hosts.subList(3, Math.min(5, script.hosts.size()));
  }

  void play() {
    if (later.size() == 2) { // Otherwise the shrinker has left out the spare hosts.
      cluster.play(
          List.of(
              this::found,
              this::longOutage,
              this::crowdedZone,
              this::newAddresses,
              this::growth,
              this::fullDisk,
              this::cancelledMove,
              this::expiredSession,
              this::hangingApplication));
    }
  }

  private void found() {
    cluster.start(founders);
    cluster.create("main", 3);
    watchSize();
  }

  /** Rule G13. */
  private void watchSize() {
    for (Host host : cluster.running()) {
      Node node = Script.node(host);
      if (node.groups().contains(Catalog.GROUP)
          && LocalReplica.of(node, Catalog.GROUP).isMaster()) {
        int now = LocalReplica.of(node, Catalog.GROUP).membership().members().size();
        if ((now < members && !mayShrink) || now % 2 == 0) {
          script
              .fabric
              .judge()
              .fail(
                  "no automatic step weakens the catalog",
                  "it had %d members, and has %d",
                  members,
                  now);
        }
        members = now;
      }
    }
    script.fabric.scheduler().after(script.swarm.leaseNanos / 32, this::watchSize);
  }

  private void longOutage() {
    Host down = cluster.anyOf(founders);
    script.crash(down);
    cluster.pass(ManagedScript.REPLACE_LEASES + 3);
    cluster.start(List.of(down));
  }

  /** Two more nodes join the zone of a founder, and that zone is lost. Rule G13. */
  private void crowdedZone() {
    Host founder = cluster.anyOf(founders);
    later.forEach(host -> cluster.zones.put(host, cluster.zone(founder)));
    cluster.start(later);
    cluster.pass(2);
    List<Host> zone = List.of(founder, later.get(0), later.get(1));
    zone.forEach(script::crash);
    cluster.pass(2);
    cluster.create("without a zone", 1);
    cluster.start(zone);
  }

  /** The only join address is that of a node that is no member of the catalog. Rule J7. */
  private void newAddresses() {
    List<Host> all = cluster.running();
    cluster.join =
        List.of(cluster.anyOf(cluster.runningExcept(cluster.members(all.get(0), CATALOG))));
    all.forEach(script::crash);
    all.forEach(Host::changeAddress);
    cluster.start(all);
    cluster.create("at new addresses", 3);
  }

  /** One node after the other changes its zone, until five members survive the loss of any. */
  private void growth() {
    for (Host host : cluster.runningExcept(cluster.members(founders.get(0), CATALOG))) {
      List<String> zones = cluster.running().stream().map(cluster::zone).toList();
      cluster.zones.put(
          host,
          zones.stream()
              .filter(zone -> Collections.frequency(zones, zone) == 1)
              .findFirst()
              .orElseThrow());
      script.crash(host);
      cluster.start(List.of(host));
    }
    cluster.await("five members of the catalog", () -> members == 5);
  }

  /** The full node has the fewest replicas, so it would get the next ones. Rule G14. */
  private void fullDisk() {
    Host witness = founders.get(0);
    int emptiest =
        Collections.min(
                ManagedHosts.layout(witness).nodes(),
                Comparator.comparingInt(Layout.Host::replicas))
            .member()
            .nodeId();
    Host full =
        cluster.running().stream()
            .filter(host -> host.nodeId() == emptiest)
            .findFirst()
            .orElseThrow();
    Host caller = cluster.anyOf(cluster.runningExcept(List.of(full)));
    // The log may continue in its present segment, so the node still votes.
    full.storage().reportSpace((1 << 20) + script.swarm.segmentBytes / 2);
    cluster.pass(3);
    for (int i = 0; i < 4; i++) {
      String name = "beside a full disk " + i;
      cluster.call("the creation of " + name, () -> ManagedScript.create(caller, name, 3));
      cluster.require(
          !cluster.members(caller, name).contains(full),
          "no new replica on a full disk",
          "host %d has got %s",
          full.id(),
          name);
    }
    full.storage().reportSpace(Long.MAX_VALUE);
    cluster.settle();
  }

  /**
   * A callback hangs on the master of the catalog, which must still serve. Then all code of the
   * application hangs there, and the node is drained. Rule G15.
   */
  private void hangingApplication() {
    cluster.await(
        "a master of the catalog", () -> cluster.running().stream().anyMatch(CatalogRun::leads));
    Host sick = cluster.running().stream().filter(CatalogRun::leads).findFirst().orElseThrow();
    Host caller = cluster.anyOf(cluster.runningExcept(List.of(sick)));
    int group = groupOnlyOn(sick, caller);
    sick.block("callbacks");
    cluster.write(caller, group);
    cluster.call("a query", () -> ManagedScript.count(caller, group));

    sick.block("callbacks|apply-\\d+|checkpoints|digests|group-types");
    cluster.call("the drain", () -> ManagedScript.catalog(caller).drain(sick.nodeId()));
    // The digests hang too, so a move first waits a minute for the comparison. Rule I10.
    cluster.await(
        40 + (int) (Duration.ofMinutes(1).toNanos() / script.swarm.leaseNanos),
        "the end of the drain",
        () ->
            ManagedHosts.layout(caller).groups().stream()
                .noneMatch(row -> Evenness.members(row).contains(sick.nodeId())));
  }

  /**
   * The only member of a group replaces itself, but the move is cancelled before the new member
   * learns of that. So the group has no master that could report the change. Rule G1.
   */
  private void cancelledMove() {
    Host caller = founders.get(0);
    int group = cluster.create("moved", 1);
    cluster.settle();
    Host from = cluster.members(caller, "moved").get(0);
    mayShrink = true;
    cluster.call("the drain", () -> ManagedScript.catalog(caller).drain(from.nodeId()));
    for (int left = 200_000;
        LocalReplica.of(Script.node(from), group).membership().version() == 0;
        left--) {
      cluster.require(left > 0, "liveness", "group %d does not move", group);
      script.pass(script.swarm.leaseNanos / 5_000);
    }
    int next = LocalReplica.of(Script.node(from), group).membership().members().first().nodeId();
    Host to =
        cluster.running().stream().filter(host -> host.nodeId() == next).findFirst().orElseThrow();
    cluster.part(List.of(from), List.of(to));
    Host other = cluster.anyOf(cluster.runningExcept(List.of(from, to)));
    cluster.call("the pause", () -> ManagedScript.catalog(other).pauseMoves());
    cluster.pass(3);
    script.fabric.conditions().healAll();
    cluster.write(other, group);
    cluster.call("the end of the drain", () -> ManagedScript.catalog(other).undrain(from.nodeId()));
    cluster.call("the end of the pause", () -> ManagedScript.catalog(other).resumeMoves());
    cluster.settle();
  }

  /**
   * The result of a first proposal is lost, and its session ends before the repetition. Rule E11.
   */
  private void expiredSession() {
    int group =
        cluster.call("the creation", () -> ManagedScript.create(founders.get(0), "expiring", 1));
    cluster.settle();
    cluster.call("the pause", () -> ManagedScript.catalog(founders.get(0)).pauseMoves());
    Host holder = cluster.members(founders.get(0), "expiring").get(0);
    Host sender = cluster.anyOf(cluster.runningExcept(List.of(holder)));
    cluster.onExecution = () -> cluster.part(List.of(sender), List.of(holder));
    CompletableFuture<ProposeResult> first =
        Script.node(sender)
            .propose(group, new byte[1], ProposeOptions.DEFAULT.withTimeout(Duration.ofHours(1)));
    cluster.await(
        "the first execution", () -> script.fabric.conditions().isCut(sender.id(), holder.id()));
    cluster.onExecution = () -> {};
    cluster.write(holder, group);
    holder.kill();
    holder.clock().setAhead(Duration.ofMinutes(11).toMillis());
    holder.start();
    cluster.write(holder, group);
    int before = cluster.call("a query", () -> ManagedScript.count(holder, group));
    script.fabric.conditions().healAll();
    cluster.await("the result of the first proposal", first::isDone);
    int after = cluster.call("a query", () -> ManagedScript.count(holder, group));
    cluster.require(
        after == before,
        "execution without gap or repetition",
        "%d executions became %d",
        before,
        after);
    cluster.call("the end of the pause", () -> ManagedScript.catalog(holder).resumeMoves());
  }

  private int groupOnlyOn(Host host, Host caller) {
    for (int i = 0; ; i++) {
      String name = "single " + i;
      int group =
          cluster.call("the creation of " + name, () -> ManagedScript.create(caller, name, 1));
      if (cluster.members(caller, name).contains(host)) {
        cluster.write(caller, group);
        return group;
      }
    }
  }

  private static boolean leads(Host host) {
    return LocalReplica.of(Script.node(host), Catalog.GROUP).isMaster();
  }
}
