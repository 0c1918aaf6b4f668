package io.github.skywalker.api.metrics;

import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.api.FeedStatistics.Backlog;
import io.github.skywalker.api.FeedStatistics.Lag;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeStatistics;
import io.github.skywalker.api.NodeStatistics.Queue;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.api.Status;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToDoubleBiFunction;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The meters of a node, with their names, units and descriptions. */
final class NodeMeters {

  private final StatisticsCache statistics = new StatisticsCache();
  private final List<NumberMeter> numbers = new ArrayList<>();
  private final List<DurationMeter> durations = new ArrayList<>();

  /**
   * Creates the meters that contain the totals of all groups.
   *
   * @param queues the queues of the node
   * @param consumers the named consumers that get series of their own
   */
  NodeMeters(List<Queue> queues, Set<String> consumers) {
    addProposals();
    addLog();
    addGroups();
    addQueues(queues);
    addLayout();
    addConnections();
    addFeeds();
    addBackground();
    consumers.forEach(this::addConsumer);
  }

  List<NumberMeter> numbers() {
    return numbers;
  }

  List<DurationMeter> durations() {
    return durations;
  }

  private void addProposals() {
    for (Status status : Status.values()) {
      add(
          "skywalker.proposals",
          Meter.Type.COUNTER,
          null,
          Tags.of("status", status.name()),
          "Proposals that have ended, by status",
          now -> now.proposals().results().getOrDefault(status, 0L));
    }
    durations.add(
        new DurationMeter(
            "skywalker.proposal.duration",
            "Time from a proposal to its result, without proposals that were refused immediately",
            node -> statistics.of(node).proposals().latency()));
  }

  private void addLog() {
    durations.add(
        new DurationMeter(
            "skywalker.log.sync.duration",
            "Time for writing and syncing a batch of the log",
            node -> statistics.of(node).log().syncs()));
    counter("skywalker.log.records", null, "Synced log records", now -> now.log().records());
    counter(
        "skywalker.log.written",
        "bytes",
        "Size of the synced log records",
        now -> now.log().writtenBytes());
    gauge(
        "skywalker.log.size",
        "bytes",
        "Size of the log files in use",
        now -> now.log().sizeBytes());
    gauge(
        "skywalker.log.damaged",
        null,
        "Whether damage keeps the log from freeing space",
        now -> now.log().isDamaged() ? 1 : 0);
    gauge(
        "skywalker.checkpoint.size",
        "bytes",
        "Size of the newest checkpoints of all groups",
        now -> now.checkpoints().sizeBytes());
    counter(
        "skywalker.checkpoints.written",
        null,
        "Checkpoints that this node has taken",
        now -> now.checkpoints().written());
    counter(
        "skywalker.checkpoints.failed",
        null,
        "Checkpoints that could not be taken",
        now -> now.checkpoints().failed());
  }

  private void addGroups() {
    gauge("skywalker.groups", null, "Open groups", now -> now.groups().open());
    gauge(
        "skywalker.groups.led",
        null,
        "Groups whose master is this node",
        now -> now.groups().led());
    gauge(
        "skywalker.groups.unavailable",
        null,
        "Groups that this node cannot serve",
        now -> now.groups().unavailable());
    gauge(
        "skywalker.groups.hung",
        null,
        "Groups in which a call of a machine does not return on this node",
        now -> now.groups().hung());
    gauge(
        "skywalker.groups.broken",
        null,
        "Groups of this node that work on none of their running members",
        now -> now.groups().broken());
    gauge(
        "skywalker.groups.rebuilding",
        null,
        "Replicas of this node that are replacing their state",
        now -> now.repairs().rebuilding());
    gauge(
        "skywalker.groups.disputed",
        null,
        "Groups of this node whose replicas have different states",
        now -> now.repairs().disputed());
    for (RepairCause cause : RepairCause.values()) {
      add(
          "skywalker.repairs",
          Meter.Type.COUNTER,
          null,
          Tags.of("cause", cause.name()),
          "Repairs of replicas that have begun, by cause",
          now -> now.repairs().begun().getOrDefault(cause, 0L));
    }
    counter(
        "skywalker.commands.skipped",
        null,
        "Commands that have thrown on this node, and that their groups have skipped",
        now -> now.repairs().skippedCommands());
    counter(
        "skywalker.elections",
        null,
        "Elections that this node has started",
        now -> now.groups().elections());
    counter(
        "skywalker.elections.won",
        null,
        "Elections that this node has won",
        now -> now.groups().electionsWon());
    gauge(
        "skywalker.learning.lag",
        "instances",
        "Chosen instances that this node has not learned, in all groups",
        now -> now.groups().learningLag());
    gauge(
        "skywalker.learning.lag.max",
        "instances",
        "The largest learning lag of a group",
        now -> now.groups().maxLearningLag());
    gauge(
        "skywalker.applying.lag",
        "instances",
        "Learned instances that the state machines have not applied, in all groups",
        now -> now.groups().applyingLag());
    gauge(
        "skywalker.applying.lag.max",
        "instances",
        "The largest applying lag of a group",
        now -> now.groups().maxApplyingLag());
  }

  private void addBackground() {
    NodeStatistics.Job unknown = new NodeStatistics.Job(Duration.ZERO, Double.NaN);
    for (BackgroundJob job : BackgroundJob.values()) {
      add(
          "skywalker.background.work",
          Meter.Type.COUNTER,
          "seconds",
          Tags.of("kind", job.name()),
          "Time for which background work has run, by kind",
          now -> now.background().getOrDefault(job, unknown).worked().toNanos() / 1e9);
      add(
          "skywalker.background.share",
          Meter.Type.GAUGE,
          null,
          Tags.of("kind", job.name()),
          "Part of the time in which background work may run, by kind",
          now -> now.background().getOrDefault(job, unknown).share());
    }
  }

  private void addFeeds() {
    gauge(
        "skywalker.feed.size",
        "bytes",
        "Size of the kept events of all groups",
        now -> now.feeds().sizeBytes());
    gauge(
        "skywalker.feed.lag",
        "events",
        "Events that named consumers have not committed, in all groups",
        now -> now.feeds().consumerLag());
    gauge(
        "skywalker.feed.consumers.overtaken",
        null,
        "Named consumers whose next event was deleted in a group",
        now -> now.feeds().consumers().stream().filter(lag -> lag.deleted() > 0).count());
    gauge(
        "skywalker.feed.unanswered",
        "messages",
        "Messages to other groups without a reply",
        now -> now.feeds().unanswered());
    gauge(
        "skywalker.feed.unanswered.max",
        "messages",
        "The most unanswered messages from one group to another",
        now -> now.feeds().targets().stream().mapToInt(Backlog::messages).max().orElse(0));
  }

  private void addConsumer(String name) {
    add(
        "skywalker.consumer.lag",
        Meter.Type.GAUGE,
        "events",
        Tags.of("consumer", name),
        "Events that the consumer has not committed, in the group where it is furthest behind",
        now ->
            now.feeds().consumers().stream()
                .filter(lag -> lag.consumer().equals(name))
                .mapToLong(Lag::events)
                .asDoubleStream()
                .findAny()
                .orElse(Double.NaN));
  }

  private void addLayout() {
    countManagedGroups(
        "skywalker.groups.lacking.replicas",
        "Managed groups of the cluster with fewer voting members than they should have",
        Layout.Group::lacksReplicas);
    countManagedGroups(
        "skywalker.groups.moving",
        "Managed groups of the cluster with a move in progress",
        group -> group.move().isPresent());
    ofLayout(
        "skywalker.nodes.filling.up",
        null,
        "Nodes of a managed cluster whose disks are filling up",
        (node, layout) ->
            (double)
                layout.nodes().stream()
                    .filter(Layout.Host::isUp)
                    .flatMap(host -> host.volume().stream())
                    .filter(Layout.Volume::isFillingUp)
                    .count());
    ofVolume(
        "skywalker.disk.capacity",
        "Size of the volume of the data directory",
        Layout.Volume::capacityBytes);
    ofVolume(
        "skywalker.disk.free",
        "Free space that the node has reported to the catalog",
        Layout.Volume::freeBytes);
    ofVolume(
        "skywalker.disk.groups",
        "Sum of the sizes of the managed groups of this node",
        Layout.Volume::groupBytes);
  }

  private void ofVolume(String name, String description, ToLongFunction<Layout.Volume> value) {
    ofLayout(
        name,
        "bytes",
        description,
        (node, layout) ->
            layout.nodes().stream()
                .filter(host -> host.member().nodeId() == node.self().nodeId())
                .flatMap(host -> host.volume().stream())
                .mapToLong(value)
                .asDoubleStream()
                .findFirst()
                .orElse(Double.NaN));
  }

  private void countManagedGroups(
      String name, String description, Predicate<Layout.Group> condition) {
    ofLayout(
        name,
        null,
        description,
        (node, layout) -> (double) layout.groups().stream().filter(condition).count());
  }

  private void ofLayout(
      String name,
      @Nullable String unit,
      String description,
      ToDoubleBiFunction<Node, Layout> value) {
    numbers.add(
        new NumberMeter(
            name,
            Meter.Type.GAUGE,
            unit,
            Tags.empty(),
            description + "; NaN in a static cluster",
            node -> {
              try {
                return value.applyAsDouble(node, node.control().catalog().overview());
              } catch (NodeException notManaged) {
                return Double.NaN;
              }
            }));
  }

  private void addQueues(List<Queue> queues) {
    for (int i = 0; i < queues.size(); i++) {
      int index = i;
      Queue queue = queues.get(i);
      boolean hasBytes = queue.unit() == Queue.Unit.BYTES;
      String unit = hasBytes ? "bytes" : "requests";
      Tags tags = Tags.of("queue", queue.name());
      add(
          "skywalker.queue." + unit,
          Meter.Type.GAUGE,
          unit,
          tags,
          hasBytes ? "Size of the waiting requests or messages" : "Waiting requests",
          now -> now.queues().get(index).size());
      add(
          "skywalker.queue.limit." + unit,
          Meter.Type.GAUGE,
          unit,
          tags,
          "Limit of the queue",
          now -> now.queues().get(index).limit());
    }
  }

  private void addConnections() {
    gauge(
        "skywalker.connected.nodes",
        null,
        "Other nodes that are connected in both directions",
        now -> now.connections().nodes());
    gauge(
        "skywalker.connections",
        null,
        "Connections that other nodes have opened",
        now -> now.connections().incoming());
    gauge(
        "skywalker.connections.limit",
        null,
        "Limit of the connections that other nodes may open",
        now -> now.connections().maxIncoming());
    gauge(
        "skywalker.certificate.expiry.timestamp",
        "seconds",
        "Time since 1970 at which the certificate of this node expires; NaN without TLS",
        now ->
            now.certificateExpiry().map(end -> (double) end.getEpochSecond()).orElse(Double.NaN));
    counter(
        "skywalker.messages.dropped",
        null,
        "Messages to other nodes that were dropped",
        now -> now.connections().droppedMessages());
    counter(
        "skywalker.refusals",
        null,
        "Connections and messages of other nodes that were refused",
        now -> now.connections().refused());
  }

  private void counter(
      String name,
      @Nullable String unit,
      String description,
      ToDoubleFunction<NodeStatistics> value) {
    add(name, Meter.Type.COUNTER, unit, Tags.empty(), description, value);
  }

  private void gauge(
      String name,
      @Nullable String unit,
      String description,
      ToDoubleFunction<NodeStatistics> value) {
    add(name, Meter.Type.GAUGE, unit, Tags.empty(), description, value);
  }

  private void add(
      String name,
      Meter.Type type,
      @Nullable String unit,
      Tags tags,
      String description,
      ToDoubleFunction<NodeStatistics> value) {
    StatisticsCache cache = statistics;
    numbers.add(
        new NumberMeter(
            name, type, unit, tags, description, node -> value.applyAsDouble(cache.of(node))));
  }

  /**
   * The last statistics of a node, for all meters that are read at the same time. It does not refer
   * to the node, so that a registry does not keep a closed node in memory. Thread: any.
   */
  private static final class StatisticsCache {

    /** The time for which statistics are used. A registry reads all meters within a few ms. */
    private static final long MAX_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private @Nullable NodeStatistics last;
    private long readAt;

    /** Returns the statistics of a node, which must always be the same one. */
    synchronized NodeStatistics of(Node node) {
      NodeStatistics present = last;
      if (present == null || System.nanoTime() - readAt > MAX_AGE_NANOS) {
        present = node.statistics();
        last = present;
        readAt = System.nanoTime();
      }
      return present;
    }
  }
}
