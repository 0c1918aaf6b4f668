package io.github.skywalker.testkit.sim.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.world.ClientProcess;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The script for the places of masters and reads. Two zones are near each other, and a third one is
 * far from both. Each group has a replica in each zone. Rules N4 to N8.
 *
 * <p>Masters must avoid the far zone unless a group prefers it, be even across the other nodes, and
 * come to rest. Clients must read in the nearest zone.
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
  private static final String NEAREST = "reads at the nearest replica";

  /** Emits an event for each command, and answers a query with the zone of its node. */
  private record Announcer(String zone) implements QueryMachine {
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
      return zone.getBytes(UTF_8);
    }
  }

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
    cluster.play(
        List.of(
            this::found,
            this::checkRoundTrips,
            this::preferFarZone,
            this::readNearby,
            this::loseFarZone,
            this::endPreference,
            this::readInNextZone));
  }

  /** The near nodes lead equally many groups, although the groups have different members. */
  private void found() {
    cluster.machines = (place, group) -> group.machine(new Announcer(cluster.zone(place.host())));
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

  /** The layout has the round trips that were set, beside the random delays of all messages. */
  private void checkRoundTrips() {
    List<Layout.RoundTrip> all = ManagedHosts.layout(witness).roundTrips();
    long pairs = all.stream().filter(trip -> !trip.zone().equals(trip.otherZone())).count();
    cluster.require(pairs == 3, "round trips between zones", "%s", all);
    for (Layout.RoundTrip trip : all) {
      long set = roundTrip(trip.zone(), trip.otherZone());
      long error = Math.abs(trip.time().toNanos() - set);
      // By Rule N4, a report may be a quarter above the shortest round trip.
      cluster.require(error < set / 4 + NEAR_NANOS / 2, "round trips between zones", "%s", trip);
    }
  }

  /** The master is in the far zone. Only a client with a zone reads elsewhere, and only locally. */
  private void readNearby() {
    ClientProcess client = clientIn("west");
    ClientProcess unplaced = clientIn("");
    for (int i = 0; i < 2; i++) {
      expectAnswerIn("west", client, ReadConsistency.LOCAL);
      expectAnswerIn(FAR, client, ReadConsistency.LINEARIZABLE);
    }
    String zone = zoneOfAnswer(client, ReadConsistency.LOCAL);
    cluster.require(zone.equals("west"), NEAREST, "after a read at the master, %s answers", zone);
    expectAnswerIn(FAR, unplaced, ReadConsistency.LOCAL);
    expectAnswerIn(FAR, clientIn("a zone without nodes"), ReadConsistency.LOCAL);
    expectEventsFrom("west", client);
    expectEventsFrom(FAR, unplaced);
  }

  /** A client whose zone has no replica reads in the other near zone, and not at the master. */
  private void readInNextZone() {
    cluster.call("the end of the pause", () -> ManagedScript.catalog(witness).resumeMoves());
    prefer(Optional.of(FAR));
    cluster.call("the resize", () -> ManagedScript.catalog(witness).setReplicas(PREFERRING, 2));
    awaitRest(
        "two replicas",
        () -> preferring().replicas().size() == 2 && preferring().master() == far.nodeId());
    Host near =
        cluster.members(witness, PREFERRING).stream()
            .filter(host -> host != far)
            .findAny()
            .orElseThrow();
    ClientProcess client = clientIn(cluster.zone(near).equals("east") ? "west" : "east");
    expectAnswerIn(cluster.zone(near), client, ReadConsistency.LOCAL);
    near.kill();
    expectAnswerIn(FAR, client, ReadConsistency.LOCAL);
  }

  private ClientProcess clientIn(String zone) {
    return new ClientProcess(
        script, List.of(cluster.anyOf(hosts)), zone, RequestRouter.Limits.NONE);
  }

  /** The first answer may come from any replica, and names the best one. */
  private void expectAnswerIn(String zone, ClientProcess client, ReadConsistency how) {
    var _ = zoneOfAnswer(client, how);
    String second = zoneOfAnswer(client, how);
    cluster.require(second.equals(zone), NEAREST, "%s answers %s, not %s", second, how, zone);
  }

  private String zoneOfAnswer(ClientProcess client, ReadConsistency how) {
    return new String(cluster.call("a query", () -> client.query(PREFERRING, how)), UTF_8);
  }

  private void expectEventsFrom(String zone, ClientProcess client) {
    List<FeedEvent> events = new ArrayList<>();
    FeedSubscription subscription =
        client
            .feeds()
            .group(PREFERRING)
            .fromOldest()
            .deliverOn(task -> script.fabric.scheduler().after(0, task))
            .listen(events::add);
    for (int i = 0; i < 2; i++) {
      cluster.pass(1);
      int before = events.size();
      cluster.write(witness, preferring().id());
      cluster.await("an event", () -> events.size() > before);
    }
    String served = cluster.zone(script.hosts.get(client.transport().lastWatchHost() - 1));
    cluster.require(served.equals(zone), NEAREST, "%s serves a subscription, not %s", served, zone);
    subscription.close();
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
    cluster.call(
        "the preference", () -> ManagedScript.catalog(witness).preferZone(PREFERRING, zone));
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
          if (!condition.getAsBoolean() || !hasFarNodeOpenedItsGroups()) {
            return false;
          }
          List<Optional<Master>> before = masters();
          cluster.pass(QUIET_LEASES);
          return before.equals(masters());
        });
  }

  /** Just after its restart, the layout can still show the far node as a master. */
  private boolean hasFarNodeOpenedItsGroups() {
    return groups().stream().allMatch(group -> Script.node(far).groups().contains(group.id()));
  }

  /** The far node is a member of all groups. */
  private List<Optional<Master>> masters() {
    return groups().stream()
        .map(group -> LocalReplica.of(Script.node(far), group.id()).master())
        .toList();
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
