package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.testkit.sim.checks.GroupNames;
import io.github.skywalker.testkit.sim.checks.GroupOracle;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.faults.Crashes;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Fault;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** An operator that also resizes groups, pauses moves, stops zones and empties disks, at random. */
public final class BusyOperator extends CatalogOperator implements GroupNames {

  private static final int MAX_REPLICAS = 5;

  private final Crashes crashes;

  public BusyOperator(
      Script script, Agenda agenda, Oracle oracle, Crashes crashes, ManagedHosts managed) {
    super(script, agenda, oracle, managed);
    this.crashes = crashes;
  }

  @Override
  public int idOf(String name) {
    return groups.stream()
        .filter(group -> group.name.equals(name))
        .mapToInt(group -> group.id)
        .findFirst()
        .orElse(0);
  }

  @Override
  public boolean isDeleted(String name) {
    return groups.stream().anyMatch(group -> group.isDeleted && group.name.equals(name));
  }

  public void begin() {
    boolean returns = swarm.seed.scenario() == Scenario.RETURNS;
    long run = swarm.runNanos;
    recur("create", run / 40, this::create);
    recur(
        "delete", swarm.seed.scenario() == Scenario.FEEDS || returns ? run : run / 3, this::delete);
    recur("resize", run / 4, this::resize);
    recur("drain", returns ? run / 14 : run / 4, this::drain);
    recur("pause moves", run / 2, this::pause);
    recur(
        "checkpoint of the catalog",
        run / 6,
        (random, host) ->
            call(host, "checkpoint", node -> node.control().local().checkpoint(Catalog.GROUP)));
    if (!returns && !swarm.has(Fault.SECOND_PROCESSES)) {
      recur("zone outage", run, this::stopZone);
    }
    beginLosses();
  }

  /** Begins the actions that the features and faults of a run need. The groups stay the same. */
  public void beginForFeatures() {
    if (swarm.has(Feature.FOLLOWERS)) {
      beginMoves();
    }
    if (swarm.has(Feature.RESIZES)) {
      recur("resize", swarm.runNanos / 4, this::resize);
    }
    if (swarm.has(Feature.PAUSED_MOVES)) {
      recur("pause moves", swarm.runNanos / 3, this::pause);
    }
    if (swarm.has(Feature.ZONES)) {
      recur("zone outage", swarm.runNanos / 2, this::stopZone);
    }
    beginLosses();
  }

  private void beginLosses() {
    long run = swarm.runNanos;
    if (swarm.has(Fault.LOST_DISKS)) {
      recur("empty disk", run / 3, this::emptyDisk);
    }
    if (swarm.has(Fault.RETIREMENTS)) {
      recur("retire", run / 10, this::retire);
    }
  }

  /** Groups have a minority to lose if a disk may be lost for good. */
  private int replicas(SplittableRandom random) {
    boolean losesDisks =
        Stream.of(
                Fault.LOST_DISKS,
                Fault.ROT,
                Fault.MISDIRECTED_WRITES,
                Fault.SHORT_WRITES,
                Fault.CUT_LOGS,
                Fault.ROLLBACKS)
            .anyMatch(swarm::has);
    int most = Math.min(MAX_REPLICAS, script.hosts.size());
    return random.nextBoolean() ? 3 : random.nextInt(losesDisks ? 3 : 1, most + 1);
  }

  /** Repeats a creation that was not acknowledged, or else begins one if groups are missing. */
  private void create(SplittableRandom random, Host host) {
    if (groups.stream().allMatch(group -> group.id != 0)
        && groups.stream().filter(group -> !group.isDeleted).count() < swarm.groups) {
      for (int left = 1 + random.nextInt(swarm.groups); left > 0; left--) {
        groups.add(new Created("group-" + groups.size(), Math.min(3, replicas(random))));
      }
    }
    groups.stream().filter(group -> group.id == 0).forEach(group -> create(host, group));
  }

  private void delete(SplittableRandom random, Host host) {
    Created group = anyGroup(random);
    if (group != null && !group.isDeleted) {
      delete(host, group, group.id);
    }
  }

  private void resize(SplittableRandom random, Host host) {
    Created group = anyGroup(random);
    if (group != null) {
      int replicas = replicas(random);
      group.leastReplicas = Math.min(group.leastReplicas, replicas);
      call(host, "resize", node -> node.control().catalog().setReplicas(group.name, replicas));
    }
  }

  private void pause(SplittableRandom random, Host host) {
    call(host, "pause", node -> node.control().catalog().pauseMoves());
    later(random, host, "resume", node -> node.control().catalog().resumeMoves());
  }

  private void retire(SplittableRandom random, Host host) {
    List<Integer> open = List.copyOf(Script.node(host).groups());
    if (!open.isEmpty()) {
      call(
          host,
          "retire",
          node -> node.control().local().retireMaster(open.get(random.nextInt(open.size()))));
    }
  }

  /** Cuts the power of all hosts in the zone of one, for up to eight leases. */
  private void stopZone(SplittableRandom random, Host host) {
    figures.count("zone outages");
    long nanos = random.nextLong(8 * swarm.leaseNanos);
    for (Host each : script.hosts) {
      if (managed.zone(each).equals(managed.zone(host)) && each.isUp()) {
        each.cutPower();
        SplittableRandom own = random.split();
        script.fabric.scheduler().after(nanos, () -> crashes.startLater(own, each));
      }
    }
  }

  /** Empties a disk, unless the cluster still depends on the node of an earlier one. */
  private void emptyDisk(SplittableRandom random, Host host) {
    boolean areReplaced =
        oracle.groups().stream()
            .filter(GroupOracle::isActive)
            .map(GroupOracle::chosen)
            .allMatch(log -> managed.survivors().containsAll(log.members(log.version())));
    if (areReplaced && managed.mayLoseDisk(host)) {
      managed.emptyDisk(host);
      crashes.startLater(random, host);
    }
  }
}
