package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.testkit.sim.checks.Evenness;
import io.github.skywalker.testkit.sim.loads.BulkyMachine;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * The script for the placement by size. Each group has one replica on one of two small disks in the
 * same zone, and one on a large disk in another zone. Rules G16 to G19.
 *
 * <p>Groups grow, a disk fills up, a drain lacks room, and replicas are moved by hand. The groups
 * must stay spread over the zones, no replica may move back, and the catalog must become silent.
 */
@NullMarked
final class SizesRun {
  private static final long SMALL_DISK = 12 << 20;
  private static final long RESERVE = 1 << 20;

  /** The growth of a group with each value: 2.5 % of a small disk. */
  private static final int UNIT = (int) (SMALL_DISK / 40);

  private static final int GROUPS = 8;

  /** Is longer than the period of the reports. */
  private static final int QUIET_LEASES = 4;

  private final Script script;
  private final ManagedScript cluster;
  private final Host first;
  private final Host second;

  /** A node with a large disk, which runs all the time. */
  private final Host witness;

  /** The replicas that have left their nodes in the present step. */
  private final Set<ManagedScript.Place> left = new HashSet<>();

  private Set<ManagedScript.Place> places = Set.of();

  /** The moves that were in progress at the last look, by group. */
  private final Map<Integer, Layout.Move> moves = new HashMap<>();

  /** Each move that was cancelled in the present step excuses one return. Rule G18. */
  private int excusedReturns;

  SizesRun(Script script, ManagedScript cluster) {
    this.script = script;
    this.cluster = cluster;
    this.first = script.hosts.get(0);
    this.second = script.hosts.get(1);
    this.witness = script.hosts.get(2);
  }

  void play() {
    if (script.hosts.size() > 3) { // Otherwise the shrinker has left out the spare hosts.
      cluster.play(
          List.of(
              this::found,
              this::manualMove,
              this::growth,
              this::fillingDisk,
              this::drainWithoutRoom));
    }
  }

  private void found() {
    cluster.machines =
        (place, group) ->
            group
                .machine(new BulkyMachine(place.host().disk(), UNIT))
                .keptCheckpoints(1)
                .keptInstances(0);
    List<Host> hosts = script.hosts.subList(0, 4);
    for (Host host : hosts) {
      boolean isSmall = host == first || host == second;
      cluster.zones.put(host, isSmall ? "small" : "large");
      host.storage().reportVolume(isSmall ? SMALL_DISK : 20 * SMALL_DISK, 0);
    }
    cluster.start(hosts);
    for (int i = 0; i < GROUPS; i++) {
      String name = "group " + i;
      cluster.call("the creation of " + name, () -> ManagedScript.create(witness, name, 2));
    }
    watch();
    rest();
  }

  /** All groups of a node leave it by hand, and stay away until their pins end. Rule G19. */
  private void manualMove() {
    Layout.Group any = groupsOn(first).get(0);
    Host other = Evenness.members(any).contains(witness.nodeId()) ? script.hosts.get(3) : witness;
    cluster.require(
        !cluster.succeeds("a move", move(any, first, other)),
        "zones come first",
        "%s may move into one zone",
        any);
    for (Layout.Group group : groupsOn(first)) {
      cluster.call("a move", () -> move(group, first, second));
    }
    cluster.await(
        "the end of the manual moves",
        () ->
            groups().stream()
                .filter(Layout.Group::isPinned)
                .noneMatch(group -> group.hasMember(first.nodeId())));
    rest();
    cluster.await("the end of the pins", () -> groups().stream().noneMatch(Layout.Group::isPinned));
    cluster.await("even numbers", () -> Evenness.flaw(layout()) == null);
    rest();
  }

  /** Only the groups of one node grow, so the numbers alone would move nothing. Rule G18. */
  private void growth() {
    cluster.call("the pause", () -> ManagedScript.catalog(witness).pauseMoves());
    for (Layout.Group group : groupsOn(first)) {
      for (int i = 1 + script.random.nextInt(2); i > 0; i--) {
        cluster.write(witness, group.id());
      }
      for (Host member : cluster.members(witness, group.name())) {
        cluster.call(
            "a read",
            () ->
                LocalReplica.of(Script.node(member), group.id())
                    .readBarrier(ReadConsistency.LINEARIZABLE));
        cluster.call(
            "a checkpoint", () -> Script.node(member).control().local().checkpoint(group.id()));
      }
    }
    cluster.await(
        "the sizes", () -> groupsOn(first).stream().allMatch(group -> group.bytes() >= UNIT));
    cluster.call("the end of the pause", () -> ManagedScript.catalog(witness).resumeMoves());
    script.pass(script.random.nextLong(script.swarm.leaseNanos));
    Host restarted = cluster.anyOf(cluster.runningExcept(List.of(witness)));
    restarted.kill();
    restarted.start();
    cluster.await(
        100,
        "even shares",
        () -> bytesOn(second) > 0 && Math.abs(bytesOn(first) - bytesOn(second)) < 5L * UNIT);
    rest();
  }

  /** Another program fills a disk. The node then has the lower share, and gets nothing back. */
  private void fillingDisk() {
    long before = bytesOn(second);
    second.storage().leaveFree(SMALL_DISK, RESERVE + SMALL_DISK * 88 / 1_000);
    cluster.await(100, "a move away from the filling disk", () -> bytesOn(second) < before);
    rest();
  }

  /** The only other node of the zone has no room for one group, so the drain waits. Rule G17. */
  private void drainWithoutRoom() {
    Layout.Group large = leaveNoRoomForLargest();
    cluster.call("the drain", () -> ManagedScript.catalog(witness).drain(first.nodeId()));
    cluster.pass(QUIET_LEASES);
    Layout.Group now = layout().group(large.name()).orElseThrow();
    cluster.require(
        now.move().isEmpty() && now.hasMember(first.nodeId()), "a target has room", "%s", now);
    cluster.require(
        layout().notes().stream().anyMatch(note -> note.contains("have no room")),
        "a drain names its obstacle",
        "%s",
        layout().notes());
    second.storage().reportVolume(SMALL_DISK, 0);
    cluster.await(100, "the end of the drain", () -> groupsOn(first).isEmpty());
  }

  /** A move away from the full disk frees room again. */
  private Layout.Group leaveNoRoomForLargest() {
    long before = bytesOn(second);
    Layout.Group large =
        Collections.max(groupsOn(first), Comparator.comparingLong(Layout.Group::bytes));
    second.storage().leaveFree(SMALL_DISK, RESERVE + large.bytes() / 2);
    rest();
    return bytesOn(second) < before ? leaveNoRoomForLargest() : large;
  }

  /** Checks the zones, and that no replica returns to a node within a step. */
  private void watch() {
    Set<ManagedScript.Place> present = new HashSet<>();
    for (Layout.Group group : groups()) {
      followMove(group);
      List<Host> members =
          script.hosts.stream().filter(host -> group.hasMember(host.nodeId())).toList();
      if (members.stream().map(cluster::zone).distinct().count() < 2) {
        script.fabric.judge().fail("zones come first", "%s is in one zone", group);
      }
      for (Host host : members) {
        ManagedScript.Place place = new ManagedScript.Place(host, group.id());
        present.add(place);
        if (left.remove(place) && --excusedReturns < 0) {
          script
              .fabric
              .judge()
              .fail("no move back and forth", "%s has returned to host %d", group, host.id());
        }
      }
    }
    places.stream().filter(place -> !present.contains(place)).forEach(left::add);
    places = present;
    script.fabric.scheduler().after(script.swarm.leaseNanos / 8, this::watch);
  }

  private void followMove(Layout.Group group) {
    Layout.Move last = moves.remove(group.id());
    group.move().ifPresent(move -> moves.put(group.id(), move));
    if (group.move().isEmpty() && last != null && group.hasMember(last.from())) {
      excusedReturns++;
    }
  }

  /** Ends a step when nothing moves, and the catalog has got no command for a while. Rule G16. */
  private void rest() {
    cluster.await(
        100,
        "a silent catalog",
        () -> {
          long before = catalogUpTo();
          cluster.pass(QUIET_LEASES);
          return catalogUpTo() == before
              && groups().stream().allMatch(group -> group.move().isEmpty());
        });
    left.clear();
    excusedReturns = 0;
  }

  private long catalogUpTo() {
    return LocalReplica.of(Script.node(witness), Catalog.GROUP).report().chosenUpTo();
  }

  private CompletableFuture<Void> move(Layout.Group group, Host from, Host to) {
    return ManagedScript.catalog(witness).moveReplica(group.name(), from.nodeId(), to.nodeId());
  }

  private Layout layout() {
    return ManagedHosts.layout(witness);
  }

  private List<Layout.Group> groups() {
    return layout().groups().stream().filter(group -> group.id() != Catalog.GROUP).toList();
  }

  private List<Layout.Group> groupsOn(Host host) {
    return groups().stream().filter(group -> group.hasMember(host.nodeId())).toList();
  }

  private long bytesOn(Host host) {
    return groupsOn(host).stream().mapToLong(Layout.Group::bytes).sum();
  }
}
