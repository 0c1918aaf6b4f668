package io.github.skywalker.paxos.controllers.health;

import static io.github.skywalker.api.NodeStatistics.Queue.Unit.BYTES;
import static io.github.skywalker.api.NodeStatistics.Queue.Unit.REQUESTS;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.NodeStatistics;
import io.github.skywalker.api.NodeStatistics.Checkpoints;
import io.github.skywalker.api.NodeStatistics.Connections;
import io.github.skywalker.api.NodeStatistics.Groups;
import io.github.skywalker.api.NodeStatistics.Log;
import io.github.skywalker.api.NodeStatistics.Proposals;
import io.github.skywalker.api.NodeStatistics.Queue;
import io.github.skywalker.api.NodeStatistics.Repairs;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.runtime.CountingObserver;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.util.RequestBounds;
import java.util.List;
import java.util.Set;

/** Reads the totals of a node. Thread: any. */
public record StatisticsReader(
    GroupTotals groups,
    NodeServices services,
    HealthCheck healthCheck,
    CertificateCheck certificate) {

  public NodeStatistics read() {
    NodeResources resources = services.resources();
    LogStore log = resources.storage().log();
    CountingObserver events = resources.observer();
    Network.Traffic traffic = services.peers().network().traffic();
    GroupTotals.Figures sums = groups.read();
    return new NodeStatistics(
        proposals(),
        new Log(
            events.syncs.durations(),
            events.syncedRecords.sum(),
            events.syncedBytes.sum(),
            log.usedBytes(),
            log.condition() != LogStore.Condition.INTACT),
        groups(sums),
        new Checkpoints(
            events.checkpoints.sum(), events.failedCheckpoints.sum(), sums.checkpointBytes()),
        queues(traffic),
        new Connections(
            traffic.nodes(),
            traffic.incoming(),
            resources.options().maxConnections(),
            traffic.dropped(),
            traffic.refused() + events.refusals.sum() + resources.loops().droppedMessages()),
        certificate.expiry(),
        sums.feeds(),
        new Repairs(events.repairs, sums.rebuilding(), sums.inDispute(), events.skipped.count()),
        resources.loops().work().statistics());
  }

  private Proposals proposals() {
    Proposals all = services.results().totals();
    return services
        .resources()
        .options()
        .writeCount()
        .map(writes -> new Proposals(all.results(), all.latency(), writes.getAsLong()))
        .orElse(all);
  }

  private Groups groups(GroupTotals.Figures sums) {
    CountingObserver events = services.resources().observer();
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
    NodeResources resources = services.resources();
    NodeOptions options = resources.options();
    RequestBounds proposals = services.limits().proposals();
    RequestBounds reads = services.limits().reads();
    long incoming = resources.loops().longestMailboxBytes();
    return List.of(
        new Queue("proposals", REQUESTS, proposals.taken(), options.maxPendingProposals()),
        new Queue("reads", REQUESTS, reads.taken(), options.maxPendingReads()),
        new Queue("proposals", BYTES, proposals.takenBytes(), options.maxPendingBytes()),
        new Queue("incoming", BYTES, incoming, options.maxIncomingBytes()),
        new Queue("outgoing", BYTES, traffic.longestQueueBytes(), options.maxOutgoingBytes()),
        new Queue("log", BYTES, resources.writer().waitingBytes(), options.maxIncomingBytes()));
  }
}
