package io.github.skywalker.paxos.monitoring;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.NodeStatistics;
import io.github.skywalker.api.NodeStatistics.Checkpoints;
import io.github.skywalker.api.NodeStatistics.Connections;
import io.github.skywalker.api.NodeStatistics.Groups;
import io.github.skywalker.api.NodeStatistics.Log;
import io.github.skywalker.api.NodeStatistics.Queue;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.GroupView;
import io.github.skywalker.paxos.group.NodeServices;
import io.github.skywalker.paxos.group.ResultCounter;
import io.github.skywalker.storage.LogStore;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Reads the totals of a node. Reads only the last state of each group, like {@link HealthCheck}.
 * Thread: any.
 */
public final class StatisticsReader {

  private final NodeOptions options;
  private final Collection<Group> groups;
  private final NodeServices services;
  private final LogStore log;
  private final LogObserver written;
  private final ResultCounter results;
  private final CountingObserver events;
  private final HealthCheck healthCheck;
  private final CertificateCheck certificate;

  /**
   * Creates the reader of a node.
   *
   * @param groups a view of the groups that are open on the node
   */
  public StatisticsReader(
      NodeOptions options,
      Collection<Group> groups,
      NodeServices services,
      LogStore log,
      LogObserver written,
      CountingObserver events,
      HealthCheck healthCheck,
      CertificateCheck certificate) {
    this.options = options;
    this.groups = groups;
    this.services = services;
    this.log = log;
    this.written = written;
    this.results = services.results();
    this.events = events;
    this.healthCheck = healthCheck;
    this.certificate = certificate;
  }

  public NodeStatistics read() {
    Network.Traffic traffic = services.network().traffic();
    return new NodeStatistics(
        results.totals(),
        new Log(written.syncs(), written.records(), written.bytes(), log.usedBytes()),
        groups(),
        new Checkpoints(
            events.checkpoints.sum(), events.failedCheckpoints.sum(), checkpointBytes()),
        queues(traffic),
        new Connections(
            traffic.nodes(),
            traffic.incoming(),
            options.maxConnections(),
            traffic.dropped(),
            traffic.refused() + events.refusals.sum() + services.loops().droppedMessages()),
        certificate.expiry());
  }

  private Groups groups() {
    int open = 0;
    int led = 0;
    long learning = 0;
    long maxLearning = 0;
    long applying = 0;
    long maxApplying = 0;
    for (Group group : groups) {
      open++;
      if (group.isMaster()) {
        led++;
      }
      GroupView view = group.view();
      long unlearned = view.newestKnown() - view.chosenUpTo();
      learning += unlearned;
      maxLearning = Math.max(maxLearning, unlearned);
      long unapplied = Math.max(0, view.chosenUpTo() - group.applier().appliedUpTo());
      applying += unapplied;
      maxApplying = Math.max(maxApplying, unapplied);
    }
    int unavailable = healthCheck.findings().values().stream().mapToInt(Set::size).sum();
    return new Groups(
        open,
        led,
        unavailable,
        events.elections.sum(),
        events.electionsWon.sum(),
        learning,
        maxLearning,
        applying,
        maxApplying);
  }

  private long checkpointBytes() {
    long bytes = 0;
    for (Group group : groups) {
      GroupCheckpointing checkpointing = group.checkpointing();
      bytes += checkpointing == null ? 0 : checkpointing.checkpoints().newestBytes();
    }
    return bytes;
  }

  private List<Queue> queues(Network.Traffic traffic) {
    return List.of(
        new Queue(
            "proposals",
            Queue.Unit.REQUESTS,
            services.proposals().taken(),
            options.maxPendingProposals()),
        new Queue(
            "reads", Queue.Unit.REQUESTS, services.reads().taken(), options.maxPendingReads()),
        new Queue(
            "proposals",
            Queue.Unit.BYTES,
            services.proposals().takenBytes(),
            options.maxPendingBytes()),
        new Queue(
            "incoming",
            Queue.Unit.BYTES,
            services.loops().longestMailboxBytes(),
            options.maxIncomingBytes()),
        new Queue(
            "outgoing", Queue.Unit.BYTES, traffic.longestQueueBytes(), options.maxOutgoingBytes()),
        new Queue(
            "log", Queue.Unit.BYTES, services.writer().waitingBytes(), options.maxIncomingBytes()));
  }
}
