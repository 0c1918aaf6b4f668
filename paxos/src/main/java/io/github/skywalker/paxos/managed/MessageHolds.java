package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.Status;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogResult;
import io.github.skywalker.proto.MessageHold;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The pauses of messages that backups have asked for. A hold expires by the clock of each node, so
 * messages continue even if the backup and the catalog have failed.
 */
final class MessageHolds {
  static final int MAX_HOLDS = 16;

  private final ClusterView view;
  private final Tasks tasks;
  private final CatalogAccess catalog;
  private final Map<MessageHold, Long> deadlines = new ConcurrentHashMap<>();

  MessageHolds(ClusterView view, Tasks tasks, CatalogAccess catalog) {
    this.view = view;
    this.tasks = tasks;
    this.catalog = catalog;
  }

  /** Begins, renews or ends a hold. Deterministic. Thread: apply loop. */
  static CatalogResult execute(CatalogState state, MessageHold asked) {
    Map<Long, MessageHold> holds = state.messageHolds();
    long renewal =
        holds.getOrDefault(asked.getHolder(), MessageHold.getDefaultInstance()).getRenewal();
    if (asked.getMillis() > 0) {
      if (renewal == 0 && holds.size() >= MAX_HOLDS) {
        return CatalogCommands.refusal(
            Status.UNAVAILABLE,
            MAX_HOLDS + " backups hold the messages already. Wait until one has ended");
      }
      holds.put(asked.getHolder(), asked.toBuilder().setRenewal(renewal + 1).build());
    } else if (asked.getRenewal() == 0 || asked.getRenewal() == renewal) {
      holds.remove(asked.getHolder());
    }
    return CatalogResult.getDefaultInstance();
  }

  /** Whether couriers must begin no step. Thread: any. */
  boolean areInForce(long now) {
    Collection<MessageHold> holds = view.catalog().messageHolds().values();
    return !holds.isEmpty() && holds.stream().anyMatch(hold -> !hasExpired(hold, now));
  }

  /** Returns the text for the health of the node; null without a hold. Thread: any. */
  @Nullable String warning(long now) {
    return areInForce(now)
        ? "messages between groups are paused by a backup, or by Catalog.holdMessages. They"
            + " continue when the hold ends or expires"
        : null;
  }

  private boolean hasExpired(MessageHold hold, long now) {
    return now
            - deadlines.computeIfAbsent(
                hold, first -> now + TimeUnit.MILLISECONDS.toNanos(hold.getMillis()))
        >= 0;
  }

  /**
   * Removes expired holds from the catalog, since each start of a node would obey them again.
   * Thread: management loop.
   *
   * @param leads whether this node is the master of the catalog
   */
  void check(boolean leads, long now) {
    Collection<MessageHold> holds = view.catalog().messageHolds().values();
    deadlines.keySet().retainAll(holds);
    for (MessageHold hold : holds) {
      if (hasExpired(hold, now) && leads) {
        tasks.run(
            Tasks.HOLDS,
            "Ending an expired hold of messages",
            () -> catalog.run(CatalogCommand.newBuilder().setHold(hold.toBuilder().clearMillis())));
      }
    }
    tasks.settled(Tasks.HOLDS);
  }
}
