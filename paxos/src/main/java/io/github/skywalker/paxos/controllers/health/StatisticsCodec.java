package io.github.skywalker.paxos.controllers.health;

import com.google.common.collect.Iterables;
import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.api.FeedStatistics;
import io.github.skywalker.api.FeedStatistics.Backlog;
import io.github.skywalker.api.FeedStatistics.Lag;
import io.github.skywalker.api.NodeStatistics;
import io.github.skywalker.api.NodeStatistics.Checkpoints;
import io.github.skywalker.api.NodeStatistics.Connections;
import io.github.skywalker.api.NodeStatistics.Durations;
import io.github.skywalker.api.NodeStatistics.Groups;
import io.github.skywalker.api.NodeStatistics.Log;
import io.github.skywalker.api.NodeStatistics.Proposals;
import io.github.skywalker.api.NodeStatistics.Queue;
import io.github.skywalker.api.NodeStatistics.Repairs;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.api.Status;
import io.github.skywalker.proto.DurationTotals;
import io.github.skywalker.proto.FeedTotals;
import io.github.skywalker.proto.JobTotals;
import io.github.skywalker.proto.NodeTotals;
import io.github.skywalker.proto.QueueTotals;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts the statistics of nodes to messages and back. */
public final class StatisticsCodec {

  private StatisticsCodec() {}

  public static NodeTotals write(NodeStatistics statistics) {
    Log log = statistics.log();
    Groups groups = statistics.groups();
    Checkpoints checkpoints = statistics.checkpoints();
    Connections connections = statistics.connections();
    NodeTotals.Builder out =
        NodeTotals.newBuilder()
            .setLatency(write(statistics.proposals().latency()))
            .setWrites(statistics.proposals().writes())
            .setSyncs(write(log.syncs()))
            .setLogRecords(log.records())
            .setLogWrittenBytes(log.writtenBytes())
            .setLogSizeBytes(log.sizeBytes())
            .setLogDamaged(log.isDamaged())
            .setGroups(groups.open())
            .setLed(groups.led())
            .setUnavailable(groups.unavailable())
            .setBroken(groups.broken())
            .setHung(groups.hung())
            .setElections(groups.elections())
            .setElectionsWon(groups.electionsWon())
            .setLearningLag(groups.learningLag())
            .setMaxLearningLag(groups.maxLearningLag())
            .setApplyingLag(groups.applyingLag())
            .setMaxApplyingLag(groups.maxApplyingLag())
            .setCheckpoints(checkpoints.written())
            .setFailedCheckpoints(checkpoints.failed())
            .setCheckpointBytes(checkpoints.sizeBytes())
            .setConnectedNodes(connections.nodes())
            .setIncomingConnections(connections.incoming())
            .setMaxIncomingConnections(connections.maxIncoming())
            .setDroppedMessages(connections.droppedMessages())
            .setRefused(connections.refused())
            .setFeeds(write(statistics.feeds()))
            .setRebuilding(statistics.repairs().rebuilding())
            .setDisputed(statistics.repairs().disputed())
            .setSkippedCommands(statistics.repairs().skippedCommands());
    statistics.repairs().begun().forEach((cause, count) -> out.putRepairs(cause.name(), count));
    statistics
        .proposals()
        .results()
        .forEach((status, count) -> out.putResults(status.name(), count));
    statistics
        .background()
        .forEach((kind, job) ->
            out.putBackground(
                kind.name(),
                JobTotals.newBuilder()
                    .setWorkedNanos(job.worked().toNanos())
                    .setShare(job.share())
                    .build()));
    for (Queue queue : statistics.queues()) {
      out.addQueues(
          QueueTotals.newBuilder()
              .setName(queue.name())
              .setBytes(queue.unit() == Queue.Unit.BYTES)
              .setSize(queue.size())
              .setLimit(queue.limit()));
    }
    return out.build();
  }

  private static FeedTotals write(FeedStatistics feeds) {
    FeedTotals.Builder out =
        FeedTotals.newBuilder()
            .setSizeBytes(feeds.sizeBytes())
            .setConsumerLag(feeds.consumerLag())
            .setUnanswered(feeds.unanswered());
    for (Lag lag : Iterables.limit(feeds.consumers(), FeedStatistics.MAX_REPORTED)) {
      out.addConsumers(
          FeedTotals.Lag.newBuilder()
              .setConsumer(lag.consumer())
              .setGroup(lag.group())
              .setEvents(lag.events())
              .setDeleted(lag.deleted()));
    }
    for (Backlog backlog : Iterables.limit(feeds.targets(), FeedStatistics.MAX_REPORTED)) {
      out.addTargets(
          FeedTotals.Backlog.newBuilder()
              .setTarget(backlog.target())
              .setGroup(backlog.group())
              .setMessages(backlog.messages()));
    }
    return out.build();
  }

  private static DurationTotals write(Durations durations) {
    DurationTotals.Builder out =
        DurationTotals.newBuilder()
            .setCount(durations.count())
            .setTotalNanos(durations.total().toNanos());
    durations.upTo().forEach((limit, count) -> out.addLimitNanos(limit.toNanos()).addUpTo(count));
    return out.build();
  }

  public static NodeStatistics read(NodeTotals in) {
    Map<Status, Long> results = new EnumMap<>(Status.class);
    for (Status status : Status.values()) {
      results.put(status, in.getResultsOrDefault(status.name(), 0));
    }
    Map<RepairCause, Long> repairs = new EnumMap<>(RepairCause.class);
    for (RepairCause cause : RepairCause.values()) {
      repairs.put(cause, in.getRepairsOrDefault(cause.name(), 0));
    }
    return new NodeStatistics(
        in.hasWrites()
            ? new Proposals(results, read(in.getLatency()), in.getWrites())
            : new Proposals(results, read(in.getLatency())),
        new Log(
            read(in.getSyncs()),
            in.getLogRecords(),
            in.getLogWrittenBytes(),
            in.getLogSizeBytes(),
            in.getLogDamaged()),
        new Groups(
            in.getGroups(),
            in.getLed(),
            in.getUnavailable(),
            in.getElections(),
            in.getElectionsWon(),
            in.getLearningLag(),
            in.getMaxLearningLag(),
            in.getApplyingLag(),
            in.getMaxApplyingLag(),
            in.getBroken(),
            in.getHung()),
        new Checkpoints(in.getCheckpoints(), in.getFailedCheckpoints(), in.getCheckpointBytes()),
        in.getQueuesList().stream().map(StatisticsCodec::read).toList(),
        new Connections(
            in.getConnectedNodes(),
            in.getIncomingConnections(),
            in.getMaxIncomingConnections(),
            in.getDroppedMessages(),
            in.getRefused()),
        Optional.empty(),
        read(in.getFeeds()),
        new Repairs(repairs, in.getRebuilding(), in.getDisputed(), in.getSkippedCommands()),
        readJobs(in));
  }

  private static Map<BackgroundJob, NodeStatistics.Job> readJobs(NodeTotals in) {
    Map<BackgroundJob, NodeStatistics.Job> jobs = new EnumMap<>(BackgroundJob.class);
    for (BackgroundJob kind : BackgroundJob.values()) {
      JobTotals job = in.getBackgroundMap().get(kind.name());
      if (job != null) {
        jobs.put(
            kind, new NodeStatistics.Job(Duration.ofNanos(job.getWorkedNanos()), job.getShare()));
      }
    }
    return jobs;
  }

  private static FeedStatistics read(FeedTotals in) {
    return new FeedStatistics(
        in.getSizeBytes(),
        in.getConsumerLag(),
        in.getUnanswered(),
        in.getConsumersList().stream()
            .map(lag ->
                new Lag(lag.getConsumer(), lag.getGroup(), lag.getEvents(), lag.getDeleted()))
            .toList(),
        in.getTargetsList().stream()
            .map(each -> new Backlog(each.getTarget(), each.getGroup(), each.getMessages()))
            .toList());
  }

  private static Durations read(DurationTotals in) {
    SortedMap<Duration, Long> upTo = new TreeMap<>();
    for (int i = 0; i < Math.min(in.getLimitNanosCount(), in.getUpToCount()); i++) {
      upTo.put(Duration.ofNanos(in.getLimitNanos(i)), in.getUpTo(i));
    }
    return new Durations(upTo, in.getCount(), Duration.ofNanos(in.getTotalNanos()));
  }

  private static Queue read(QueueTotals in) {
    Queue.Unit unit = in.getBytes() ? Queue.Unit.BYTES : Queue.Unit.REQUESTS;
    return new Queue(in.getName(), unit, in.getSize(), in.getLimit());
  }
}
