package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Master;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Scheduler;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The script for the places of masters. Two zones are near each other, and a third one is far from
 * both. Each group has a replica in each zone. Rules N4 to N7.
 */
@NullMarked
final class ZonesRun {
  private static final String FAR = "far";

  /** The zones of the hosts, in their order. */
  private static final List<String> ZONES = List.of("east", "west", FAR, "east", "west", "east");

  private static final long NEAR_NANOS = 10 * Scheduler.MILLIS;
  private static final long FAR_NANOS = 60 * Scheduler.MILLIS;

  /** Is longer than all pauses of the balancer. */
  private static final int QUIET_LEASES = 5;

  private static final String PREFERRING = "group 0";

  private final Script script;
  private final ManagedScript cluster;
  private final List<Host> hosts;

  /** A node in the first zone, which runs all the time. */
  private final Host witness;

  /** The only node in the far zone. */
  private final Host far;

  ZonesRun(Script script, ManagedScript cluster) {
    this.script = script;
    this.cluster = cluster;
    this.hosts = script.hosts.subList(0, Math.min(ZONES.size(), script.hosts.size()));
    this.witness = hosts.get(0);
    this.far = hosts.get(2);
  }

  void play() {
    cluster.play(List.of(this::found, this::preferFarZone, this::loseFarZone, this::endPreference));
  }

  /** The near nodes lead equally many groups, although the groups have different members. */
  private void found() {
    for (Host host : hosts) {
      cluster.zones.put(host, ZONES.get(hosts.indexOf(host)));
    }
    for (Host host : hosts) {
      for (Host other : hosts) {
        long nanos = roundTrip(cluster.zone(host), cluster.zone(other));
        script.fabric.conditions().setRoundTrip(host.id(), other.id(), nanos);
      }
    }
    cluster.start(hosts);
    for (int i = 7 + script.random.nextInt(6); i >= 0; i--) {
      String name = "group " + i;
      cluster.call("the creation of " + name, () -> ManagedScript.create(witness, name, 3));
    }
    cluster.settle();
    awaitRest("even masters in the near zones", () -> ledBy(far) == 0 && areNearNodesEven());
  }

  private static long roundTrip(String zone, String other) {
    if (zone.equals(other)) {
      return 0;
    }
    return zone.equals(FAR) || other.equals(FAR) ? FAR_NANOS : NEAR_NANOS;
  }

  private void preferFarZone() {
    prefer(Optional.of(FAR));
    awaitMasterInFarZone();
  }

  /** The group has a master without its preferred zone, and returns to it. */
  private void loseFarZone() {
    cluster.call("the pause", () -> ManagedScript.catalog(witness).pauseMoves());
    far.kill();
    cluster.write(witness, preferring().id());
    far.start();
    awaitMasterInFarZone();
  }

  private void endPreference() {
    prefer(Optional.empty());
    awaitRest("no master in the far zone", () -> ledBy(far) == 0 && areNearNodesEven());
  }

  private void prefer(Optional<String> zone) {
    cluster.call("the preference", () -> ManagedScript.catalog(witness).preferZone(PREFERRING, zone));
  }

  private void awaitMasterInFarZone() {
    awaitRest(
        "one master in the far zone",
        () -> preferring().master() == far.nodeId() && ledBy(far) == 1 && areNearNodesEven());
  }

  /** Waits until a condition holds, and no master has changed for a while. */
  private void awaitRest(String goal, BooleanSupplier condition) {
    cluster.await(
        goal + " at rest",
        () -> {
          if (!condition.getAsBoolean()) {
            return false;
          }
          List<Optional<Master>> before = masters();
          cluster.pass(QUIET_LEASES);
          return before.equals(masters());
        });
  }

  /** The far node is a member of all groups. */
  private List<Optional<Master>> masters() {
    return groups().stream().map(group -> Script.node(far).master(group.id())).toList();
  }

  private boolean areNearNodesEven() {
    LongSummaryStatistics led =
        hosts.stream().filter(host -> host != far).mapToLong(this::ledBy).summaryStatistics();
    return led.getMax() - led.getMin() <= 1 && led.getSum() + ledBy(far) == groups().size();
  }

  private long ledBy(Host host) {
    return groups().stream().filter(group -> group.master() == host.nodeId()).count();
  }

  private Layout.Group preferring() {
    return ManagedHosts.layout(witness).group(PREFERRING).orElseThrow();
  }

  private List<Layout.Group> groups() {
    return ManagedHosts.layout(witness).groups().stream()
        .filter(group -> group.id() != Catalog.GROUP)
        .toList();
  }
}
