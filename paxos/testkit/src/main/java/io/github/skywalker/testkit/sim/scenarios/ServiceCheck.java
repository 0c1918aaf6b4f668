package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.NetworkConditions;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Checks the readiness of the nodes during an outage. If a majority of each group is connected and
 * holds the state, some full node must be ready, and serve all its groups. A node that cannot serve
 * a group must not be ready.
 */
@NullMarked
final class ServiceCheck {
  private static final String SERVES = "a connected majority has a ready node";
  private static final String TELLS = "a node that cannot serve says so";

  private final Script script;
  private final NetworkConditions links;
  private final List<Host> running;

  ServiceCheck(Script script) {
    this.script = script;
    this.links = script.fabric.conditions();
    this.running = script.hosts.stream().filter(Host::isUp).toList();
  }

  /**
   * Cuts a node off, or cuts one link, and checks the others. Does nothing if the run has ended
   * with an outage.
   */
  void addOutage(SplittableRandom random) {
    if (running.size() < 3 || !running.stream().allMatch(this::isWhole)) {
      return;
    }
    Host victim = running.get(random.nextInt(running.size()));
    List<Host> others = running.stream().filter(host -> host != victim).toList();
    boolean isCutOff = random.nextBoolean();
    List<Host> unreachable = isCutOff ? others : List.of(others.get(random.nextInt(others.size())));
    for (Host other : unreachable) {
      links.cut(victim.id(), other.id());
      links.cut(other.id(), victim.id());
    }
    if (others.stream().allMatch(host -> memberships(host).allMatch(this::hasMajority))) {
      script.pass(2 * script.swarm.leaseNanos);
      checkReadiness(running);
      running.stream().filter(this::isReadyFullNode).forEach(this::expectService);
    }
  }

  /** Checks an outage that has lasted for some time, and in which some hosts can serve. */
  void checkReadiness(List<Host> connected) {
    script.fabric.figures().count("checks of the service in an outage");
    script.await(() -> connected.stream().anyMatch(this::isReadyFullNode) ? null : SERVES);
    for (Host host : running) {
      script.await(() ->
          host.isOpen()
                  && !host.isPaused()
                  && isReady(host)
                  && memberships(host).anyMatch(members -> isCutOff(host, members))
              ? TELLS + ": host " + host.id()
              : null);
    }
  }

  private boolean isWhole(Host host) {
    return host.isOpen()
        && !host.isPaused()
        && host.isSound()
        && Script.node(host).health().problems().isEmpty()
        && reports(host).allMatch(report -> report.state() == GroupReport.State.SERVING)
        && running.stream().noneMatch(other -> links.isCut(host.id(), other.id()));
  }

  private static Stream<GroupReport> reports(Host host) {
    return Script.node(host).groups().stream()
        .map(each -> LocalReplica.of(Script.node(host), each).report());
  }

  /** A node is ready without the catalog. */
  private static Stream<GroupReport> ownGroups(Host host) {
    return reports(host)
        .filter(report ->
            report.group() != Catalog.GROUP && report.membership().contains(host.nodeId()));
  }

  private static Stream<Membership> memberships(Host host) {
    return ownGroups(host).map(GroupReport::membership);
  }

  private boolean isCutOff(Host host, Membership members) {
    return members.majority() > 1
        && running.stream()
            .allMatch(other ->
                other == host
                    || !members.contains(other.nodeId())
                    || links.isCut(host.id(), other.id()));
  }

  private boolean hasMajority(Membership members) {
    List<Host> hosts = running.stream().filter(host -> members.contains(host.nodeId())).toList();
    return hosts.stream()
        .filter(master -> !master.isWitness())
        .anyMatch(master ->
            hosts.stream().filter(host -> !links.isCut(master.id(), host.id())).count()
                >= members.majority());
  }

  private static boolean isReady(Host host) {
    return Script.node(host).health().isReady();
  }

  private boolean isReadyFullNode(Host host) {
    return host.isOpen() && !host.isWitness() && isReady(host);
  }

  private void expectService(Host host) {
    for (int group : ownGroups(host).map(GroupReport::group).toList()) {
      script.call(
          TELLS + ": host " + host.id() + " in group " + group,
          () ->
              isReady(host) && Script.node(host).groups().contains(group)
                  ? LocalReplica.of(Script.node(host), group)
                      .readBarrier(ReadConsistency.LINEARIZABLE)
                  : CompletableFuture.completedFuture(0L));
    }
  }
}
