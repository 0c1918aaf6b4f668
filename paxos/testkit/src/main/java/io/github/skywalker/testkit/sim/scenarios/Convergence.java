package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.testkit.sim.checks.ChosenLog;
import io.github.skywalker.testkit.sim.checks.Evenness;
import io.github.skywalker.testkit.sim.checks.GroupOracle;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.loads.CatalogOperator;
import io.github.skywalker.testkit.sim.loads.RoutedClients;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.IdleGroups;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Waits until a managed cluster without faults has reached the state that its catalog intends. */
final class Convergence {

  private static final Path SET_ASIDE = Path.of("/data/set-aside").toAbsolutePath();

  private final Script script;
  private final Oracle oracle;
  private final ManagedHosts managed;
  private final CatalogOperator operator;
  private final RoutedClients clients;

  Convergence(
      Script script,
      Oracle oracle,
      ManagedHosts managed,
      CatalogOperator operator,
      RoutedClients clients) {
    this.script = script;
    this.oracle = oracle;
    this.managed = managed;
    this.operator = operator;
    this.clients = clients;
  }

  private List<Host> running() {
    return script.hosts.stream().filter(Host::isOpen).toList();
  }

  /**
   * Waits until the groups are placed on the running nodes, and checks that all of them serve.
   *
   * @param drained the id of the node that must stay drained; 0 for none
   * @return false if the run has failed, or a group has lost its majority with the disks
   */
  boolean await(int drained) {
    RunningTimers timers = new RunningTimers(clients.hosted());
    script.await(() -> hasLostMajority() ? null : missing(drained, timers));
    if (hasLostMajority()) {
      script.fabric.figures().count("runs that no majority survived");
      return false;
    }
    operator.groups().stream()
        .filter(group -> !group.isDeleted && !script.hasFailed())
        .forEach(this::checkServes);
    return !script.hasFailed();
  }

  /** The members before a change are needed until a later value is chosen. */
  boolean hasLostMajority() {
    Set<Integer> survivors = managed.survivors();
    return oracle.groups().stream()
        .filter(group -> group.isActive() || (group.isLeaving() && isFormerShard(group.group())))
        .map(GroupOracle::chosen)
        .flatMap(log ->
            Stream.of(log.version(), log.versionAfter(Math.max(0, log.size() - 1)))
                .map(log::members))
        .anyMatch(
            members -> 2 * members.stream().filter(survivors::contains).count() <= members.size());
  }

  /** A shard that is split needs its majority until the cluster has deleted it. Rule Z5. */
  private boolean isFormerShard(int id) {
    return script.swarm.has(Feature.SPLITS)
        && running().stream()
            .limit(1)
            .flatMap(host -> Script.node(host).control().catalog().nameOf(id).stream())
            .anyMatch(name -> Shard.ofGroup(name).isPresent());
  }

  private String missing(int drained, RunningTimers timers) {
    String unanswered =
        operator.isCalling() ? "the result of a call of the operator" : clients.unanswered();
    if (unanswered != null) {
      return unanswered;
    }
    for (Host host : running()) {
      Layout layout = ManagedHosts.layout(host);
      String missing = missingNodes(layout);
      missing = missing != null ? missing : correct(host, layout, drained);
      missing = missing != null ? missing : flawOfPlaces(layout);
      missing = missing != null ? missing : missingReplicas(host, layout, timers);
      if (missing != null) {
        return "on host " + host.id() + ", " + missing;
      }
    }
    return null;
  }

  /**
   * A group avoids a node on which it has failed, until the operator deletes its files. Rule G12.
   */
  private @Nullable String flawOfPlaces(Layout layout) {
    String flaw = Evenness.flaw(layout);
    for (Host host : flaw == null ? List.<Host>of() : running()) {
      for (Layout.Group group : layout.groups()) {
        Path files = SET_ASIDE.resolve(Integer.toString(group.id()));
        try {
          if (host.disk().exists(files)) {
            oracle.group(group.id()).observed(host).mayLeave(); // It was closed before its drop.
            DurableFiles.deleteTree(host.disk(), files);
          }
        } catch (IOException failed) {
          throw new UncheckedIOException(failed);
        }
      }
    }
    return flaw;
  }

  private String missingNodes(Layout layout) {
    Set<Integer> expected =
        running().stream().map(Host::nodeId).collect(Collectors.toCollection(TreeSet::new));
    boolean areUp =
        layout.nodes().stream()
            .filter(Layout.Host::isUp)
            .map(node -> node.member().nodeId())
            .collect(Collectors.toSet())
            .equals(expected);
    return areUp ? null : "the nodes " + expected + " in " + layout.nodes();
  }

  /**
   * Repeats a call of the operator that has failed. Returns its description, or null if none is
   * needed.
   */
  private String correct(Host host, Layout layout, int drained) {
    if (layout.isPaused()) {
      operator.call(host, "resume", node -> node.control().catalog().resumeMoves());
      return "the end of the pause";
    }
    for (Layout.Host each : layout.nodes()) {
      int id = each.member().nodeId();
      if (each.isUp() && (id == drained) != (each.state() == Layout.State.DRAINING)) {
        operator.call(
            host,
            "drain",
            node ->
                id == drained
                    ? node.control().catalog().drain(id)
                    : node.control().catalog().undrain(id));
        return "another state of " + each;
      }
    }
    Layout.Group catalog = layout.group("").orElseThrow();
    for (Layout.Host each : layout.nodes()) {
      int id = each.member().nodeId();
      // Rule G13: without another node for its place, only an operator removes it from the catalog.
      if (!each.isUp()
          && each.state() == Layout.State.ACTIVE
          && running().size() < catalog.wantedReplicas()
          && each.replicas() == 1
          && Evenness.members(catalog).contains(id)) {
        operator.call(host, "drain", node -> node.control().catalog().drain(id));
        return "the drain of " + each;
      }
    }
    for (CatalogOperator.Created group : operator.groups()) {
      if (group.id == 0) {
        operator.create(host, group);
        return "the creation of " + group.name;
      } else if (group.isDeleted && layout.group(group.name).isPresent()) {
        delete(host, group, layout.group(group.name).get());
        return "the deletion of " + group.name;
      } else if (!group.isDeleted && layout.group(group.name).isEmpty()) {
        return group.name;
      }
    }
    return layout.nodes().stream()
        .filter(node -> !node.isUp())
        .findFirst()
        .map(node -> "the removal of " + node + " from " + layout)
        .orElse(null);
  }

  /**
   * Compares the groups and files of a node, and the memberships in the logs, with the catalog.
   * Rules G1, G3.
   */
  private String missingReplicas(Host host, Layout layout, RunningTimers timers) {
    Set<Integer> expected = new TreeSet<>(Set.of(Catalog.GROUP));
    for (Layout.Group group : layout.groups()) {
      if (oracle.group(group.id()) == null) {
        return "a replica of " + group;
      }
      ChosenLog log = oracle.group(group.id()).chosen();
      if (!log.members(log.version()).equals(Set.copyOf(Evenness.members(group)))) {
        return "the members " + log.members(log.version()) + " in " + group;
      }
      if (Evenness.members(group).contains(host.nodeId())) {
        expected.add(group.id());
      }
    }
    Node node = Script.node(host);
    if (!expected.equals(Set.copyOf(node.groups()))) {
      return "exactly the groups " + expected + "; it has " + node.groups();
    }
    for (GroupOracle group : oracle.groups()) {
      if (!expected.contains(group.group())
          && !host.storage().checkpoints(group.group()).isEmpty()) {
        return "the deletion of the checkpoints of group " + group.group();
      }
      if (expected.contains(group.group())
          && group.observed(host).appliedUpTo() < timers.instanceToApply(group)) {
        return "values of group "
            + group.group()
            + ": "
            + LocalReplica.of(node, group.group()).report();
      }
    }
    return node.health().problems().isEmpty() ? null : "readiness";
  }

  /**
   * Checks that each node serves a group, and that it never had fewer members than were requested.
   */
  private void checkServes(CatalogOperator.Created group) {
    oracle
        .group(group.id)
        .chosen()
        .memberships()
        .forEach((version, members) -> {
          // A group shrinks if an ephemeral member closes, and no node can replace it.
          if (members.size() < group.leastReplicas && !script.swarm.has(Feature.EPHEMERAL_NODES)) {
            script
                .fabric
                .judge()
                .fail(
                    "a move keeps the number of replicas",
                    "group %d had only %s in version %d",
                    group.id,
                    members,
                    version);
          }
        });
    for (Host host : running()) {
      ProposeResult[] last = new ProposeResult[1];
      script.await(() -> {
        // A jump of the group's time can end the session of the first attempt.
        if (!isOk(last[0]) && clients.unanswered() == null) {
          clients.propose(host, group.id, 0, result -> last[0] = result);
          clients.query(host, group.id, ReadConsistency.LINEARIZABLE, count -> {});
        }
        return isOk(last[0]) && clients.unanswered() == null
            ? null
            : "a proposal of host " + host.id() + " in group " + group.id + "; it got " + last[0];
      });
    }
  }

  private static boolean isOk(ProposeResult result) {
    return result != null && result.status() == Status.OK;
  }

  /**
   * Restarts only the nodes that need it. Returns false if the disks of the join addresses are
   * lost.
   */
  boolean endFaults() {
    script.fabric.conditions().calm();
    script.fabric.conditions().healAll();
    script.fabric.trace().event(0, "has no more faults");
    for (Host host : script.hosts) {
      host.resume();
      host.storage().calm();
      if (host.isUp() && (!host.process().isOpen() || host.mayHalt())) {
        host.kill();
      }
    }
    for (Host host : script.hosts) {
      if (!host.isSound() && !managed.mayLoseDisk(host)) {
        script.fabric.figures().count("runs that no majority survived");
        return false;
      } else if (!host.isSound()) {
        managed.emptyDisk(host);
      }
      host.start();
    }
    script.await("running nodes", () -> script.hosts.stream().allMatch(Host::isOpen));
    return true;
  }

  /** Waits until no group sends messages. */
  void awaitSilence() {
    IdleGroups idle = script.fabric.idleGroups();
    idle.watch((node, group) -> true);
    script.await(() ->
        idle.silentNanos() > 2 * script.swarm.leaseNanos
            ? null
            : "silence, after " + idle.lastActivity());
    idle.watch((node, group) -> false);
  }

  /** Deletes a group again. After the loss of its majority, the refusal names another call. */
  private void delete(Host host, CatalogOperator.Created group, Layout.Group listed) {
    List<Integer> lost = new ArrayList<>(Evenness.members(listed));
    lost.removeAll(managed.survivors());
    GroupOracle known = oracle.group(listed.id());
    if (known != null && 2 * lost.size() >= listed.replicas().size()) {
      known.end();
      operator.call(
          host,
          "delete lost",
          node -> node.control().catalog().deleteLostGroup(group.name, Set.copyOf(lost)));
    } else {
      operator.delete(host, group, listed.id()); // A late repetition may have created it again.
    }
  }

  /** Checks all memberships that a group has had. Rule W6. */
  void checkWitnesses(GroupOracle group) {
    group
        .chosen()
        .memberships()
        .forEach((version, members) -> {
          long witnesses = members.stream().filter(managed::wasWitness).count();
          if (witnesses > 0) {
            script.fabric.figures().count("memberships with witnesses");
          }
          if (!Evenness.mayHave(members.size(), witnesses)) {
            script
                .fabric
                .judge()
                .fail(
                    "enough full members",
                    "group %d has %d witnesses among %s in version %d",
                    group.group(),
                    witnesses,
                    members,
                    version);
          }
        });
  }
}
