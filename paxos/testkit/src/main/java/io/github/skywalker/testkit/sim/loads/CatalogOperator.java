package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Shard;
import io.github.skywalker.testkit.sim.checks.GroupNames;
import io.github.skywalker.testkit.sim.checks.GroupOracle;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.faults.Crashes;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Fault;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The operator of a managed cluster. It creates, resizes and deletes groups, drains nodes, pauses
 * moves, and empties disks, with calls on any nodes.
 */
public final class CatalogOperator implements GroupNames {

  private static final int MAX_REPLICAS = 5;

  /** A group whose creation was requested. */
  public static final class Created {
    public final String name;

    /** The smallest number of replicas that was ever requested. */
    public int leastReplicas;

    /** 0 until the creation is acknowledged. */
    public int id;

    /** Whether its deletion was requested. */
    public boolean isDeleted;

    /** The number of requested creations. A late one can follow the deletion. */
    int creations;

    Created(String name, int replicas) {
      this.name = name;
      this.leastReplicas = replicas;
    }
  }

  private final Script script;
  private final Swarm swarm;
  private final Agenda agenda;
  private final Oracle oracle;
  private final Crashes crashes;
  private final ManagedHosts managed;
  private final Figures figures;
  private final List<Created> groups = new ArrayList<>();

  /** The process of each call that waits. */
  private final List<SimProcess> calling = new ArrayList<>();

  public CatalogOperator(
      Script script, Agenda agenda, Oracle oracle, Crashes crashes, ManagedHosts managed) {
    this.script = script;
    this.swarm = script.swarm;
    this.agenda = agenda;
    this.oracle = oracle;
    this.crashes = crashes;
    this.managed = managed;
    this.figures = script.fabric.figures();
  }

  public List<Created> groups() {
    return groups;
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

  /** Returns a group whose id is known, which may be deleted; null if there is none. */
  Created anyGroup(SplittableRandom random) {
    List<Created> known = groups.stream().filter(group -> group.id != 0).toList();
    return known.isEmpty() ? null : known.get(random.nextInt(known.size()));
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

  private void beginLosses() {
    long run = swarm.runNanos;
    if (swarm.has(Fault.LOST_DISKS)) {
      recur("empty disk", run / 3, this::emptyDisk);
    }
    if (swarm.has(Fault.RETIREMENTS)) {
      recur("retire", run / 10, this::retire);
    }
  }

  /** Adds the groups of an {@code Experiment}, which {@code Convergence} creates. */
  public void nameGroups() {
    for (int i = 0; i < swarm.groups; i++) {
      String shards = swarm.experiment == null ? null : swarm.experiment.shards();
      groups.add(
          new Created(
              shards == null ? "group-" + i : new Shard(shards, i, swarm.groups).group(), 3));
    }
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

  /** Begins only to drain nodes. */
  public void beginMoves() {
    recur("drain", swarm.runNanos / 6, this::drain);
  }

  private void recur(String name, long meanNanos, BiConsumer<SplittableRandom, Host> action) {
    agenda.recur(
        name,
        meanNanos,
        random -> {
          Host host = anyHost(random);
          agenda.note("host %d", host.id());
          if (host.isOpen()) {
            action.accept(random, host);
          }
        });
  }

  private Host anyHost(SplittableRandom random) {
    return script.hosts.get(random.nextInt(script.hosts.size()));
  }

  /** Calls a node. A failure is only counted, because any call may fail while faults last. */
  public void call(Host host, String what, Function<Node, CompletableFuture<?>> call) {
    SimProcess process = host.process();
    script.fabric.trace().line(host.id(), "is called: %s", what);
    calling.add(process);
    var unused =
        call.apply(process.api())
            .whenComplete(
                (result, failure) -> {
                  calling.remove(process);
                  figures.count(what + (failure == null ? ": OK" : ": failed"));
                });
  }

  public boolean isCalling() {
    return calling.stream().anyMatch(SimProcess::isAlive);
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

  /** Creates a group on a host, or on the first host in place of a witness, which has no types. */
  public void create(Host asked, Created group) {
    Host host = managed.isWitness(asked) ? script.hosts.get(0) : asked;
    if (!host.isOpen()) {
      return;
    }
    group.creations++;
    call(
        host,
        "create",
        node ->
            node.control()
                .catalog()
                .createGroup(group.name, ManagedHosts.TYPE, group.leastReplicas)
                .thenAccept(id -> created(group, id)));
  }

  private void created(Created group, int id) {
    if (groups.stream()
            .anyMatch(other -> other == group ? other.id != 0 && other.id != id : other.id == id)
        && !group.isDeleted) {
      script
          .fabric
          .judge()
          .fail("one id for each group", "%s gets the id %d, and had %d", group.name, id, group.id);
    }
    group.id = group.id == 0 ? id : group.id;
  }

  private void delete(SplittableRandom random, Host host) {
    Created group = anyGroup(random);
    if (group != null && !group.isDeleted) {
      delete(host, group, group.id);
    }
  }

  /** Deletes a group, unless no node has opened it yet. */
  public void delete(Host host, Created group, int id) {
    if (oracle.group(id) != null) {
      group.isDeleted = true;
      oracle.group(id).end();
      call(host, "delete", node -> node.control().catalog().deleteGroup(group.name));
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

  /** Drains a node for a few leases. */
  private void drain(SplittableRandom random, Host host) {
    Host target = anyHost(random);
    int drained = target.nodeId();
    script.fabric.trace().event(target.id(), "is drained for a while");
    call(host, "drain", node -> node.control().catalog().drain(drained));
    later(random, host, "undrain", node -> node.control().catalog().undrain(drained));
  }

  private void pause(SplittableRandom random, Host host) {
    call(host, "pause", node -> node.control().catalog().pauseMoves());
    later(random, host, "resume", node -> node.control().catalog().resumeMoves());
  }

  private void later(
      SplittableRandom random,
      Host preferred,
      String what,
      Function<Node, CompletableFuture<?>> call) {
    script
        .fabric
        .scheduler()
        .after(
            random.nextLong(3 * swarm.leaseNanos),
            () ->
                Stream.concat(Stream.of(preferred), script.hosts.stream())
                    .filter(host -> host.isOpen() && !agenda.hasStopped())
                    .findFirst()
                    .ifPresent(host -> call(host, what, call)));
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
