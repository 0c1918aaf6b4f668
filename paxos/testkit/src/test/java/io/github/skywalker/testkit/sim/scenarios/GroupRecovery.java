package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.testkit.sim.checks.Evenness;
import io.github.skywalker.testkit.sim.checks.GroupOracle;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.loads.RoutedClients;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Stops one of the two members of a group, and recovers the group from the other. That node may
 * crash during its copy, and may then stay down, so that the recovery must be repeated from the
 * first member. Both members have all values, so the {@code GroupHistory} must continue without a
 * loss. Rule G6.
 */
final class GroupRecovery {
  private static final String NAME = "recovered";
  private static final int PROPOSALS = 6;

  /** The fate of the node from which the group is recovered. */
  private enum Fate {
    RUNS,
    RESTARTS,
    STAYS_DOWN
  }

  private final Script script;
  private final Oracle oracle;
  private final RoutedClients clients;

  /** The ids that the group has had, with the present one last. */
  private final List<Integer> ids = new ArrayList<>();

  /** The id of the group on the host whose power was cut during the recovery; 0 before that. */
  private int idAtCrash;

  GroupRecovery(Script script, Oracle oracle, RoutedClients clients) {
    this.script = script;
    this.oracle = oracle;
    this.clients = clients;
  }

  private static Catalog catalog(Host host) {
    return Script.node(host).control().catalog();
  }

  private int id() {
    return ids.get(ids.size() - 1);
  }

  void play() {
    script.fabric.figures().count("last task: recovery of a group");
    Host first = script.hosts.get(0);
    script
        .call("the creation", () -> catalog(first).createGroup(NAME, ManagedHosts.TYPE, 2))
        .ifPresent(ids::add);
    if (script.hasFailed()) {
      return;
    }
    script.call("the pause", () -> catalog(first).pauseMoves());
    script.hosts.forEach(host -> clients.write(host, id(), PROPOSALS));
    List<Host> members = awaitEqualMembers(first);
    if (script.hasFailed()) {
      return;
    }
    Host chosen = members.get(0);
    Host lost = members.get(1);
    oracle.group(id()).end();
    oracle.ignoreLaterGroups();
    clients.continueHistory(id());

    lost.kill();
    Fate fate = Fate.values()[script.random.nextInt(Fate.values().length)];
    script.fabric.figures().count("recoveries whose node " + fate);
    if (fate == Fate.RUNS) {
      recover(chosen);
    } else {
      crashDuringRecovery(chosen);
    }
    if (fate == Fate.STAYS_DOWN) {
      recoverFromFormerMember(lost);
    }
    script.hosts.forEach(Host::start);
    checkEnd(chosen);
  }

  private List<Host> awaitEqualMembers(Host observer) {
    List<Host> members = new ArrayList<>();
    script.await(
        "two members with all values",
        () -> {
          GroupOracle group = oracle.group(id());
          Layout.Group row = catalog(observer).layout().group(NAME).orElseThrow();
          members.clear();
          script.hosts.stream()
              .filter(host -> Evenness.members(row).contains(host.nodeId()))
              .filter(host -> group.observed(host).appliedUpTo() == group.chosen().size())
              .forEach(members::add);
          return members.size() == 2;
        });
    return members;
  }

  private Set<Integer> stoppedNodes() {
    return script.hosts.stream()
        .filter(host -> !host.isUp())
        .map(Host::nodeId)
        .collect(Collectors.toSet());
  }

  /** Recovers the group by a call on a host, and notes the new id. */
  private void recover(Host caller) {
    int former = id();
    script
        .call(
            "the recovery of group " + former,
            () ->
                findGroup(caller, former)
                    .thenCompose(id ->
                        id > former
                            ? CompletableFuture.completedFuture(id)
                            : catalog(caller).recoverGroup(former, stoppedNodes())))
        .ifPresent(ids::add);
  }

  /** After the crash two hosts are down, and the catalog may have no majority to answer. */
  private CompletableFuture<Integer> findGroup(Host caller, int former) {
    return idAtCrash > former
        ? CompletableFuture.completedFuture(idAtCrash)
        : catalog(caller).findGroup(NAME);
  }

  /** Cuts the power of a host at one of its first writes after it has learned of the recovery. */
  private void crashDuringRecovery(Host chosen) {
    int former = id();
    int[] writesLeft = {1 + script.random.nextInt(4)};
    chosen.onWrite(() -> {
      if (chosen.isOpen()
          && !Script.node(chosen).groups().contains(former)
          && --writesLeft[0] == 0) {
        idAtCrash = catalog(chosen).layout().group(NAME).map(Layout.Group::id).orElse(0);
        script
            .fabric
            .scheduler()
            .after(script.random.nextLong(script.swarm.diskNanos), chosen::cutPower);
      }
    });
    recover(
        script.hosts.stream()
            .filter(host -> host != chosen && host.isUp())
            .findFirst()
            .orElseThrow());
    script.await("a crash during the copy", () -> !chosen.isUp());
    chosen.onWrite(() -> {});
  }

  private void recoverFromFormerMember(Host returning) {
    int former = ids.get(0);
    returning.start();
    script.await(
        "the end of the former replica's votes",
        () ->
            catalog(returning).layout().group(NAME).filter(row -> row.id() == id()).isPresent()
                && !Script.node(returning).groups().contains(former));
    recover(returning);
  }

  private void checkEnd(Host chosen) {
    script.call("the end of the pause", () -> catalog(chosen).resumeMoves());
    script.hosts.forEach(host -> clients.write(host, id(), 1));
    for (Host host : script.hosts) {
      script.await(
          "a second member, as host " + host.id() + " sees it",
          () ->
              catalog(host)
                  .layout()
                  .group(NAME)
                  .filter(row -> row.id() == id() && !row.lacksReplicas())
                  .isPresent());
      for (int former : ids.subList(0, ids.size() - 1)) {
        script.await(
            "the deletion of group " + former + " on host " + host.id(),
            () ->
                host.process().logged(former, 1) == null
                    && host.storage().checkpoints(former).isEmpty());
      }
    }
  }
}
