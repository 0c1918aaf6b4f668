package io.github.skywalker.network.requests;

import io.github.skywalker.api.Shard;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The shards with one name, and the children of those that are split, as far as a sender has
 * learned them. The proposals of a key go through its former shard while earlier ones are there, so
 * that they keep their order. Rules G29, Z3. Thread: any.
 */
final class ShardRoutes {

  /** In place of a number of proposals: the shard takes no further ones. */
  private static final int CLOSED = -1;

  final class Route {
    final GroupKey group;
    private final int count;
    private final AtomicInteger proposals = new AtomicInteger();

    /** All shards of twice the number; empty unless this one is split. */
    private volatile Route[] next = {};

    private Route(Shard shard) {
      this.group = GroupKey.of(shard.group());
      this.count = shard.count();
    }

    /** Notes that this shard is split, and returns the child for a hash. */
    Route split(int hash) {
      Route[] children = level(2 * count);
      next = children;
      return among(children, hash);
    }

    /** Returns this shard or a descendant, which has the keys with a hash now. */
    Route leaf(int hash) {
      Route[] children = next;
      return children.length == 0 ? this : among(children, hash).leaf(hash);
    }

    /** Returns the shard to which a proposal must go. It counts there until {@link #leave}. */
    Route enter(int hash) {
      while (true) {
        int before = proposals.get();
        Route[] children = next;
        if (children.length > 0
            && (before == CLOSED || (before == 0 && proposals.compareAndSet(0, CLOSED)))) {
          return among(children, hash).enter(hash);
        } else if ((before > 0 || children.length == 0)
            && proposals.compareAndSet(before, Math.max(0, before) + 1)) {
          return this;
        }
      }
    }

    void leave() {
      proposals.decrementAndGet();
    }
  }

  private final String name;

  /** The shards by their numbers. Guarded by `this`. */
  private final NavigableMap<Integer, Route[]> levels = new TreeMap<>();

  /** The number that was learned last. Guarded by `this`. */
  private int count;

  private volatile Route[] first = {};

  /** Whether a request has not found its shard since the number was learned. */
  volatile boolean isDoubtful;

  ShardRoutes(String name, int count) {
    this.name = name;
    learn(count);
  }

  /** Returns the oldest known shard of the keys with a hash. */
  Route first(int hash) {
    return among(first, hash);
  }

  private static Route among(Route[] level, int hash) {
    return level[Integer.remainderUnsigned(hash, level.length)];
  }

  synchronized int count() {
    return count;
  }

  boolean isSplit(Shard shard) {
    return level(shard.count())[shard.index()].next.length > 0;
  }

  void noteSplit(int index, int count) {
    var _ = level(count)[index].split(0);
  }

  /** Notes the number of shards. Lower ones count as split, also if they were deleted. */
  synchronized void learn(int present) {
    levels.keySet().removeIf(other -> !Shard.areRelated(other, present));
    var _ = level(present);
    for (int former = levels.firstKey(); former < present; former *= 2) {
      Arrays.stream(level(former)).forEach(route -> route.split(0));
    }
    if (isDoubtful || present < count) { // The shards may have been created again.
      levels.tailMap(present).values().stream()
          .flatMap(Arrays::stream)
          .forEach(route -> route.next = new Route[0]);
    }
    first = level(levels.firstKey());
    count = present;
    isDoubtful = false;
  }

  private synchronized Route[] level(int size) {
    return levels.computeIfAbsent(
        size,
        _ -> {
          Route[] routes = new Route[size];
          Arrays.setAll(routes, index -> new Route(new Shard(name, index, size)));
          return routes;
        });
  }
}
