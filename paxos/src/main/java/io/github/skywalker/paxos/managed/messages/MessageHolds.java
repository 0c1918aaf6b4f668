package io.github.skywalker.paxos.managed.messages;

import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.Tasks;
import io.github.skywalker.proto.CatalogCommand;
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
public final class MessageHolds {

  private final ClusterView view;
  private final Tasks tasks;
  private final CatalogAccess catalog;
  private final Map<MessageHold, Long> deadlines = new ConcurrentHashMap<>();

  public MessageHolds(ClusterView view, Tasks tasks, CatalogAccess catalog) {
    this.view = view;
    this.tasks = tasks;
    this.catalog = catalog;
  }

  /** Whether couriers must begin no step. Thread: any. */
  public boolean areInForce(long now) {
    Collection<MessageHold> holds = view.catalog().messageHolds().values();
    return !holds.isEmpty() && holds.stream().anyMatch(hold -> !hasExpired(hold, now));
  }

  /** Returns the text for the health of the node; null without a hold. Thread: any. */
  public @Nullable String warning(long now) {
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
  public void check(boolean leads, long now) {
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
