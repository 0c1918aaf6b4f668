package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.NodeStatistics;
import io.github.skywalker.api.NodeStatistics.Checkpoints;
import io.github.skywalker.api.NodeStatistics.Connections;
import io.github.skywalker.api.NodeStatistics.Groups;
import io.github.skywalker.api.NodeStatistics.Log;
import io.github.skywalker.api.NodeStatistics.Queue;
import io.github.skywalker.api.NodeStatistics.Repairs;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.NodeServices;
import io.github.skywalker.paxos.group.ResultCounter;
import io.github.skywalker.paxos.runtime.CountingObserver;
import io.github.skywalker.paxos.runtime.LogObserver;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.storage.LogStore;
import java.util.List;
import java.util.Set;

/** Reads the totals of a node. Thread: any. */
public final class StatisticsReader {

  private final NodeOptions options;
  private final GroupTotals groups;
  private final NodeServices services;
  private final LogStore log;
  private final LogObserver written;
  private final ResultCounter results;
  private final CountingObserver events;
  private final HealthCheck healthCheck;
  private final CertificateCheck certificate;

  public StatisticsReader(
      GroupTotals groups,
      NodeServices services,
      HealthCheck healthCheck,
      CertificateCheck certificate) {
    NodeResources resources = services.resources();
    this.options = resources.options();
    this.groups = groups;
    this.services = services;
    this.log = resources.storage().log();
    this.written = resources.written();
    this.results = services.results();
    this.events = resources.observer();
    this.healthCheck = healthCheck;
    this.certificate = certificate;
  }

  public NodeStatistics read() {
    Network.Traffic traffic = services.peers().network().traffic();
    GroupTotals.Figures sums = groups.read();
    return new NodeStatistics(
        results.totals(),
        new Log(
            written.syncs(),
            written.records(),
            written.bytes(),
            log.usedBytes(),
            log.condition() != LogStore.Condition.INTACT),
        groups(sums),
        new Checkpoints(
            events.checkpoints.sum(), events.failedCheckpoints.sum(), sums.checkpointBytes()),
        queues(traffic),
        new Connections(
            traffic.nodes(),
            traffic.incoming(),
            options.maxConnections(),
            traffic.dropped(),
            traffic.refused()
                + events.refusals.sum()
                + services.resources().loops().droppedMessages()),
        certificate.expiry(),
        sums.feeds(),
        new Repairs(events.repairs, sums.rebuilding(), sums.inDispute()),
        services.resources().loops().work().statistics());
  }

  private Groups groups(GroupTotals.Figures sums) {
    int unavailable = healthCheck.findings().values().stream().mapToInt(Set::size).sum();
    return new Groups(
        sums.open(),
        sums.led(),
        unavailable,
        events.elections.sum(),
        events.electionsWon.sum(),
        sums.learning().getSum(),
        sums.learning().getMax(),
        sums.applying().getSum(),
        sums.applying().getMax(),
        healthCheck.brokenGroups().size(),
        sums.hung());
  }

  private List<Queue> queues(Network.Traffic traffic) {
    return List.of(
        new Queue(
            "proposals",
            Queue.Unit.REQUESTS,
            services.limits().proposals().taken(),
            options.maxPendingProposals()),
        new Queue(
            "reads",
            Queue.Unit.REQUESTS,
            services.limits().reads().taken(),
            options.maxPendingReads()),
        new Queue(
            "proposals",
            Queue.Unit.BYTES,
            services.limits().proposals().takenBytes(),
            options.maxPendingBytes()),
        new Queue(
            "incoming",
            Queue.Unit.BYTES,
            services.resources().loops().longestMailboxBytes(),
            options.maxIncomingBytes()),
        new Queue(
            "outgoing", Queue.Unit.BYTES, traffic.longestQueueBytes(), options.maxOutgoingBytes()),
        new Queue(
            "log",
            Queue.Unit.BYTES,
            services.resources().writer().waitingBytes(),
            options.maxIncomingBytes()));
  }
}
