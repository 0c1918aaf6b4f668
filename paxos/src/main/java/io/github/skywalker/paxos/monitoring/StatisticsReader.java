package io.github.skywalker.paxos.monitoring;

import io.github.skywalker.api.FeedStatistics;
import io.github.skywalker.api.FeedStatistics.Backlog;
import io.github.skywalker.api.FeedStatistics.Lag;
import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.NodeStatistics;
import io.github.skywalker.api.NodeStatistics.Checkpoints;
import io.github.skywalker.api.NodeStatistics.Connections;
import io.github.skywalker.api.NodeStatistics.Groups;
import io.github.skywalker.api.NodeStatistics.Log;
import io.github.skywalker.api.NodeStatistics.Queue;
import io.github.skywalker.api.NodeStatistics.Repairs;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.GroupView;
import io.github.skywalker.paxos.group.NodeServices;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.group.ResultCounter;
import io.github.skywalker.paxos.runtime.CountingObserver;
import io.github.skywalker.paxos.runtime.LogObserver;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.storage.LogStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Reads the totals of a node. Reads only the last state of each group, like {@link HealthCheck}.
 * Thread: any.
 */
public final class StatisticsReader {

  private final NodeOptions options;
  private final Collection<ReadOnlyGroup> groups;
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
      Collection<ReadOnlyGroup> groups,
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
    return new NodeStatistics(
        results.totals(),
        new Log(
            written.syncs(),
            written.records(),
            written.bytes(),
            log.usedBytes(),
            log.condition() != LogStore.Condition.INTACT),
        groups(),
        new Checkpoints(
            events.checkpoints.sum(),
            events.failedCheckpoints.sum(),
            groups.stream().mapToLong(ReadOnlyGroup::checkpointBytes).sum()),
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
        feeds(),
        new Repairs(
            events.repairs,
            (int) groups.stream().filter(group -> group.life().isRebuilding()).count(),
            (int) groups.stream().filter(group -> group.life().isInDispute()).count()));
  }

  private FeedStatistics feeds() {
    long bytes = 0;
    List<Lag> lags = new ArrayList<>();
    List<Backlog> backlogs = new ArrayList<>();
    for (ReadOnlyGroup group : groups) {
      FeedStatus feed = group.feed();
      bytes += feed.bytes();
      feed.consumers()
          .forEach(
              (name, position) ->
                  lags.add(
                      new Lag(
                          name,
                          group.id(),
                          feed.newest().number() - position.number(),
                          Math.max(0, feed.oldest().number() - position.number()))));
      group
          .unansweredMessages()
          .forEach((target, messages) -> backlogs.add(new Backlog(target, group.id(), messages)));
    }
    return new FeedStatistics(
        bytes,
        lags.stream().mapToLong(Lag::events).sum(),
        backlogs.stream().mapToLong(Backlog::messages).sum(),
        lags,
        backlogs);
  }

  private Groups groups() {
    int open = 0;
    int led = 0;
    long learning = 0;
    long maxLearning = 0;
    long applying = 0;
    long maxApplying = 0;
    for (ReadOnlyGroup group : groups) {
      open++;
      if (group.isMaster()) {
        led++;
      }
      GroupView view = group.view();
      long unlearned = view.newestKnown() - view.chosenUpTo();
      learning += unlearned;
      maxLearning = Math.max(maxLearning, unlearned);
      long unapplied = Math.max(0, view.chosenUpTo() - group.appliedUpTo());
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
        maxApplying,
        healthCheck.brokenGroups().size(),
        (int) groups.stream().filter(ReadOnlyGroup::hangs).count());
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
