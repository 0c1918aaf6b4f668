package io.github.skywalker.network.feed;

import io.github.skywalker.api.FeedException.Reason;
import io.github.skywalker.api.Shard;
import io.github.skywalker.proto.ShardOrigin;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the events of each key in order across a split. Both children have the events of their
 * parent. A subscriber of both gets them from the first child, and the second child waits for that.
 * Rule Z6. Thread: the loop.
 */
final class InheritedEvents {

  /** An error that has made a cursor leave out the events after a number. */
  record Gap(long after, Reason reason, String detail) {}

  private final Collection<GroupCursor> cursors;
  private final Set<GroupCursor> waiting = new LinkedHashSet<>();

  /** Creates the order for a view of all cursors of a subscription. */
  InheritedEvents(Collection<GroupCursor> cursors) {
    this.cursors = cursors;
  }

  /** Returns whether a cursor may ask for events. If not, it is called again, or gets an error. */
  boolean admits(GroupCursor cursor, ShardOrigin origin) {
    long inherited = origin.getOwnAfter().getNumber();
    GroupCursor source =
        cursor.watch.getAfter().getNumber() == inherited ? sourceOf(cursor, origin) : null;
    Gap gap = source == null ? null : source.gap;
    if (gap != null && gap.after < inherited && cursor.gap == null) {
      cursor.refuseFrom(gap); // It has lost events of its own keys, too.
      return false;
    } else if (source == null
        || source.isLeftOut()
        || (source.watch.getAfter().getNumber() >= inherited && !waiting.contains(source))) {
      return true;
    }
    waiting.add(cursor);
    return false;
  }

  private @Nullable GroupCursor sourceOf(GroupCursor cursor, ShardOrigin origin) {
    String shards = Shard.ofGroup(cursor.name()).orElseThrow().name();
    return origin.getOwnAfter().getNumber() == 0
        ? null
        : cursors.stream()
            .filter(other ->
                Shard.ofGroup(other.name())
                    .filter(shard ->
                        shard.index() == origin.getSourceIndex() && shard.name().equals(shards))
                    .isPresent())
            .findFirst()
            .orElse(null);
  }

  /** Called when a cursor has advanced, has failed or has ended. */
  void check() {
    // A source has a lower index, so it comes first.
    List<GroupCursor> due =
        waiting.stream()
            .sorted(
                Comparator.comparingInt(each -> Shard.ofGroup(each.name()).orElseThrow().index()))
            .toList();
    waiting.clear();
    due.stream().filter(cursors::contains).forEach(GroupCursor::await);
  }
}
