package io.github.skywalker.api;

import java.util.Comparator;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The feeds of the groups that are open on a node, as far as it has applied their logs. The lag of
 * a named consumer is the number of events after its committed position.
 *
 * @param sizeBytes the size of the kept events
 * @param consumerLag the sum of the lags of all consumers in all groups
 * @param unanswered the number of sent messages without a reply
 * @param consumers one entry for each name, in the order {@link Lag#WORST_FIRST}
 * @param targets one entry for each target of unanswered messages, in the order {@link
 *     Backlog#LONGEST_FIRST}
 */
public record FeedStatistics(
    long sizeBytes, long consumerLag, long unanswered, List<Lag> consumers, List<Backlog> targets) {
  /** The most entries in each list of a {@link NodeReport} from another node. */
  public static final int MAX_REPORTED = 20;

  /** The statistics of a node without feeds. */
  public static final FeedStatistics NONE = new FeedStatistics(0, 0, 0, List.of(), List.of());

  /** Sorts the lists, and keeps the first entry for each name. */
  public FeedStatistics {
    consumers = firstOfEach(consumers, Lag::consumer, Lag.WORST_FIRST);
    targets = firstOfEach(targets, Backlog::target, Backlog.LONGEST_FIRST);
  }

  private static <T> List<T> firstOfEach(
      List<T> all, Function<T, String> name, Comparator<T> order) {
    return all.stream()
        .collect(Collectors.toMap(name, each -> each, BinaryOperator.minBy(order)))
        .values()
        .stream()
        .sorted(order)
        .toList();
  }

  /**
   * The lag of a named consumer in a group.
   *
   * @param events the number of events after its position
   * @param deleted the number of these events that the group no longer keeps
   */
  public record Lag(String consumer, int group, long events, long deleted) {
    /** Orders by the deleted events, and then by all events. */
    public static final Comparator<Lag> WORST_FIRST =
        Comparator.comparingLong(Lag::deleted)
            .thenComparingLong(Lag::events)
            .reversed()
            .thenComparing(Lag::consumer)
            .thenComparingInt(Lag::group);
  }

  /**
   * The unanswered messages of a group to one target.
   *
   * @param target the name that the machine has given; may contain any characters
   * @param group the sender
   */
  public record Backlog(String target, int group, int messages) {
    /** Orders by the number of messages. */
    public static final Comparator<Backlog> LONGEST_FIRST =
        Comparator.comparingInt(Backlog::messages)
            .reversed()
            .thenComparing(Backlog::target)
            .thenComparingInt(Backlog::group);
  }
}
