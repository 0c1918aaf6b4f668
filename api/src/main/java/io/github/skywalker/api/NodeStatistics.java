package io.github.skywalker.api;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Totals of a node over all its groups, for monitoring systems; see {@link Node#statistics}.
 *
 * <p>Totals of events begin at 0 when the node starts, and never decrease while it runs. They also
 * contain the events of groups that were removed since then.
 *
 * @param proposals the proposals that were submitted at this node
 * @param log the log of the node, which all groups share
 * @param groups the groups that are open on the node
 * @param checkpoints the checkpoints of these groups
 * @param queues the queues whose size is limited; always the same ones in the same order
 * @param connections the connections with other nodes
 * @param certificateExpiry the {@link TlsFiles#expiry} of the node; empty without TLS, and in a
 *     {@link NodeReport} from another node
 * @param feeds the change feeds and messages of the open groups
 * @param repairs the replicas that have replaced their state
 * @param background each kind of background work
 */
public record NodeStatistics(
    Proposals proposals,
    Log log,
    Groups groups,
    Checkpoints checkpoints,
    List<Queue> queues,
    Connections connections,
    Optional<Instant> certificateExpiry,
    FeedStatistics feeds,
    Repairs repairs,
    Map<BackgroundJob, Job> background) {

  /** Copies the list and the map. */
  public NodeStatistics {
    queues = List.copyOf(queues);
    background = Collections.unmodifiableMap(new TreeMap<>(background));
  }

  /**
   * One kind of background work.
   *
   * @param worked the time for which it has run, without its pauses
   * @param share the part of the time in which it may run at present, above 0 and at most 1
   */
  public record Job(Duration worked, double share) {}

  /**
   * The proposals that were submitted at a node.
   *
   * @param results the number of proposals that ended with each status; contains every status
   * @param latency the times from the call of {@code propose} until the result was ready for the
   *     callback. Proposals that were refused immediately are not included.
   * @param writes see {@link NodeOptions#writeCount}
   */
  public record Proposals(Map<Status, Long> results, Durations latency, long writes) {

    /** Creates the totals of a service that makes one proposal for each write. */
    public Proposals(Map<Status, Long> results, Durations latency) {
      this(results, latency, results.getOrDefault(Status.OK, 0L));
    }

    /** Copies the map, and adds the statuses that it lacks. */
    public Proposals {
      Map<Status, Long> all = new EnumMap<>(Status.class);
      for (Status status : Status.values()) {
        all.put(status, results.getOrDefault(status, 0L));
      }
      results = Collections.unmodifiableMap(all);
    }
  }

  /**
   * The distribution of durations since the start of the node, as a histogram.
   *
   * @param upTo for each limit, the number of durations that were not longer; the limits are always
   *     the same
   * @param count the number of all durations
   * @param total the sum of all durations
   */
  public record Durations(SortedMap<Duration, Long> upTo, long count, Duration total) {

    /** Copies the map. */
    public Durations {
      upTo = Collections.unmodifiableSortedMap(new TreeMap<>(upTo));
    }
  }

  /**
   * The log of a node.
   *
   * @param syncs the times for writing and syncing each batch
   * @param records the number of records that were written and synced
   * @param writtenBytes the size of these records
   * @param sizeBytes the size of the log files that are in use
   * @param isDamaged whether damage keeps the log from freeing space; see {@link Health#warnings}
   */
  public record Log(
      Durations syncs, long records, long writtenBytes, long sizeBytes, boolean isDamaged) {}

  /**
   * The groups that are open on a node. A lag is a number of instances, and is measured from the
   * highest instance that this node knows to be chosen anywhere.
   *
   * @param open the number of groups
   * @param led the number of groups of which this node is master, with a live lease
   * @param unavailable the number of groups that the node cannot serve; see {@link Node#health}
   * @param elections how often this node has asked the members of a group to promise a ballot
   * @param electionsWon how often a majority has promised it
   * @param learningLag the sum of the chosen instances that the node has not learned
   * @param maxLearningLag the same number in the group where it is highest
   * @param applyingLag the sum of the learned instances that the state machines have not applied
   * @param maxApplyingLag the same number in the group where it is highest
   * @param broken the number of {@link Health#brokenGroups}
   * @param hung the number of groups in which a call of a machine has not returned for 3 s
   */
  public record Groups(
      int open,
      int led,
      int unavailable,
      long elections,
      long electionsWon,
      long learningLag,
      long maxLearningLag,
      long applyingLag,
      long maxApplyingLag,
      int broken,
      int hung) {}

  /**
   * The checkpoints of the open groups.
   *
   * @param written the number of checkpoints that this node has taken
   * @param failed the number of checkpoints that could not be taken
   * @param sizeBytes the total size of the newest checkpoint of each group
   */
  public record Checkpoints(long written, long failed, long sizeBytes) {}

  /**
   * The repairs of the replicas of a node.
   *
   * @param begun the number of repairs that have begun for each cause; contains every cause
   * @param rebuilding the number of replicas that are being rebuilt now
   * @param disputed the number of replicas whose group has a {@link Dispute}
   * @param skippedCommands the number of calls of {@link NodeObserver#commandSkipped}
   */
  public record Repairs(
      Map<RepairCause, Long> begun, int rebuilding, int disputed, long skippedCommands) {

    /** Copies the map, and adds the causes that it lacks. */
    public Repairs {
      Map<RepairCause, Long> all = new EnumMap<>(RepairCause.class);
      for (RepairCause cause : RepairCause.values()) {
        all.put(cause, begun.getOrDefault(cause, 0L));
      }
      begun = Collections.unmodifiableMap(all);
    }
  }

  /**
   * A queue whose size is limited. If there are several queues of a kind, this is the fullest one.
   *
   * @param name the name, for example "proposals"; unique among the queues with the same unit
   * @param unit the unit of the next two numbers
   * @param size the present size
   * @param limit the limit, from {@link NodeOptions}
   */
  public record Queue(String name, Unit unit, long size, long limit) {

    /** The unit of a size. */
    public enum Unit {
      /** A number of requests. */
      REQUESTS,
      /** A number of bytes. */
      BYTES
    }
  }

  /**
   * The connections of a node.
   *
   * @param nodes the number of other nodes that are connected in both directions
   * @param incoming the number of connections that other nodes have opened
   * @param maxIncoming the limit for them, {@link NodeOptions#maxConnections}
   * @param droppedMessages the number of messages to other nodes that were dropped, for example
   *     because the queue was full
   * @param refused the number of connections and messages that this node has refused
   */
  public record Connections(
      int nodes, int incoming, int maxIncoming, long droppedMessages, long refused) {}
}
