package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.Shard;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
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
 * The operator of a managed cluster. It creates and deletes groups, and drains nodes, with calls on
 * any nodes.
 */
public class CatalogOperator {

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

  final Script script;
  final Swarm swarm;
  private final Agenda agenda;
  final Oracle oracle;

  final ManagedHosts managed;
  final Figures figures;
  final List<Created> groups = new ArrayList<>();

  /** The process of each call that waits. */
  private final List<SimProcess> calling = new ArrayList<>();

  public CatalogOperator(Script script, Agenda agenda, Oracle oracle, ManagedHosts managed) {
    this.script = script;
    this.swarm = script.swarm;
    this.agenda = agenda;
    this.oracle = oracle;
    this.managed = managed;
    this.figures = script.fabric.figures();
  }

  public List<Created> groups() {
    return groups;
  }

  /** Returns a group whose id is known, which may be deleted; null if there is none. */
  Created anyGroup(SplittableRandom random) {
    List<Created> known = groups.stream().filter(group -> group.id != 0).toList();
    return known.isEmpty() ? null : known.get(random.nextInt(known.size()));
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

  /** Begins only to drain nodes. */
  public void beginMoves() {
    recur("drain", swarm.runNanos / 6, this::drain);
  }

  void recur(String name, long meanNanos, BiConsumer<SplittableRandom, Host> action) {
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
    var _ =
        call.apply(process.api())
            .whenComplete((result, failure) -> {
              calling.remove(process);
              figures.count(what + (failure == null ? ": OK" : ": failed"));
            });
  }

  public boolean isCalling() {
    return calling.stream().anyMatch(SimProcess::isAlive);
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
            createShards(node, group)
                .thenCompose(_ ->
                    node.control()
                        .catalog()
                        .createGroup(group.name, ManagedHosts.TYPE, group.leastReplicas))
                .thenAccept(id -> created(group, id)));
  }

  /** The catalog knows the name of a user's shards only if they are created together. */
  private CompletableFuture<Void> createShards(Node node, Created group) {
    String shards = swarm.experiment == null ? null : swarm.experiment.shards();
    return shards == null
        ? CompletableFuture.completedFuture(null)
        : node.shards(shards).create(ManagedHosts.TYPE, swarm.groups, group.leastReplicas);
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

  /** Deletes a group, unless no node has opened it yet. */
  public void delete(Host host, Created group, int id) {
    if (oracle.group(id) != null) {
      group.isDeleted = true;
      oracle.group(id).end();
      call(host, "delete", node -> node.control().catalog().deleteGroup(group.name));
    }
  }

  /** Drains a node for a few leases. */
  void drain(SplittableRandom random, Host host) {
    Host target = anyHost(random);
    int drained = target.nodeId();
    script.fabric.trace().event(target.id(), "is drained for a while");
    call(host, "drain", node -> node.control().catalog().drain(drained));
    later(random, host, "undrain", node -> node.control().catalog().undrain(drained));
  }

  void later(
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
}
