package io.github.skywalker.paxos.stages;

import io.github.skywalker.api.Health;
import io.github.skywalker.paxos.group.NodeServices;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.masters.LinkWatch;
import io.github.skywalker.paxos.monitoring.CertificateCheck;
import io.github.skywalker.paxos.monitoring.HealthCheck;
import io.github.skywalker.paxos.monitoring.ReadySignal;
import io.github.skywalker.paxos.monitoring.ReplicaCheck;
import io.github.skywalker.paxos.monitoring.ServiceMonitor;
import io.github.skywalker.paxos.monitoring.StatisticsReader;
import io.github.skywalker.paxos.monitoring.WarningLog;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.time.TimeCheck;
import io.github.skywalker.util.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The checks that observe a node and its groups. They change no group.
 *
 * <p>Thread: any, unless a method says otherwise.
 */
public final class NodeMonitors {
  static final String FULL_DISK =
      "the disk has no space for a larger state. Groups that need this node for their majority may"
          + " refuse commands that add data. Delete data, or enlarge the disk";

  final LinkWatch links;
  public final ReplicaCheck replicas;
  public final HealthCheck health;
  public final ReadySignal ready;
  public final StatisticsReader statistics;
  private final CertificateCheck certificate;
  private final TimeCheck time;
  private final WarningLog warningLog;
  private final ServiceMonitor service;
  private final BooleanSupplier isDiskFull;
  private final Collection<ReadOnlyGroup> groups;

  NodeMonitors(NodeServices services, NodePeers peers, Map<Integer, ReadOnlyGroup> groups) {
    NodeResources resources = services.resources();
    int self = resources.nodeId();
    Clock clock = resources.clock();
    Loops loops = resources.loops();
    this.isDiskFull = () -> peers.fullDisks.contains(self);
    this.groups = groups.values();
    this.links = new LinkWatch(self, peers.heartbeats, peers.network, clock);
    this.certificate =
        new CertificateCheck(self, resources.address().tlsFiles().orElse(null), clock);
    this.time = new TimeCheck(self, groups.values(), peers.steadyClock, peers.clocks, clock);
    this.replicas = new ReplicaCheck(self, groups, peers.hosted, links::links, peers.grants, clock);
    this.health =
        new HealthCheck(
            resources,
            groups.values(),
            peers.grants,
            peers.hosted,
            replicas,
            this::warnings,
            peers.network);
    this.warningLog = new WarningLog(replicas::warnings, clock);
    this.ready = new ReadySignal(health, loops.ofHeartbeats(), clock, loops.callbacks());
    this.service = new ServiceMonitor(health::findings, clock);
    this.statistics = new StatisticsReader(groups.values(), services, health, certificate);
  }

  private List<Health.Problem> warnings() {
    return Stream.of(time.warnings(), certificate.warnings(), versionWarnings(), diskWarnings())
        .flatMap(List::stream)
        .toList();
  }

  private List<Health.Problem> diskWarnings() {
    return isDiskFull.getAsBoolean() ? List.of(Health.Problem.ofNode(FULL_DISK)) : List.of();
  }

  private List<Health.Problem> versionWarnings() {
    SortedMap<String, SortedSet<Integer>> found = new TreeMap<>();
    for (ReadOnlyGroup group : groups) {
      String warning = group.versionWarning();
      if (warning != null) {
        found.computeIfAbsent(warning, none -> new TreeSet<>()).add(group.id());
      }
    }
    return found.entrySet().stream()
        .map(each -> new Health.Problem(each.getValue(), each.getKey()))
        .toList();
  }

  /** Called after each heartbeat. Thread: heartbeat loop. */
  void check() {
    links.check();
    service.check();
    warningLog.check();
    time.check();
    certificate.check();
  }
}
