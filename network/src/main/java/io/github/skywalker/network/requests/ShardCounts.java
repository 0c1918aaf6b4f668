package io.github.skywalker.network.requests;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Shard;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The numbers of shards that a node or a client has learned. Rule G29. Thread: any. */
public final class ShardCounts {

  /** Changed under the lock, and read without it. */
  private final Map<String, ShardRoutes> known = new ConcurrentHashMap<>();

  /** Guarded by `this`. */
  private int knownGroups;

  /** Returns null if the number of shards must be asked for. */
  @Nullable ShardRoutes routesOf(String name) {
    ShardRoutes last = known.get(name);
    return last == null || last.isDoubtful ? null : last;
  }

  /** Returns the group of a key's hash; null if the number of shards must be asked for. */
  public @Nullable GroupKey groupOf(String name, int hash) {
    return groupIn(routesOf(name), hash);
  }

  /** Returns the group that a key's hash had at the last answer; null if there was none. */
  public @Nullable GroupKey lastGroupOf(String name, int hash) {
    return groupIn(known.get(name), hash);
  }

  private static @Nullable GroupKey groupIn(@Nullable ShardRoutes routes, int hash) {
    return routes == null ? null : routes.first(hash).leaf(hash).group;
  }

  /** Notes that the shard of a key's hash is split, and returns the child that has the key. */
  public GroupKey split(GroupKey group, int hash) {
    Shard shard = Shard.ofGroup(group.name()).orElseThrow();
    ShardRoutes routes = known.get(shard.name());
    ShardRoutes.Route last = routes == null ? null : routes.first(hash).leaf(hash);
    return last != null && last.group.equals(group)
        ? last.split(hash).group
        : GroupKey.of(shard.childOf(hash).group());
  }

  /**
   * Returns the shards with a number, and the children in place of those that are known as split.
   */
  List<Shard> serving(String name, int count) {
    ShardRoutes routes = known.get(name);
    return IntStream.range(0, count)
        .mapToObj(index -> new Shard(name, index, count))
        .flatMap(shard ->
            routes != null && routes.isSplit(shard) ? shard.children().stream() : Stream.of(shard))
        .sorted(Comparator.comparingInt(Shard::index))
        .toList();
  }

  public void learn(String name, int count) {
    var _ = routesFor(name, count);
  }

  synchronized ShardRoutes routesFor(String name, int count) {
    ShardRoutes routes = known.get(name);
    knownGroups += count - (routes == null ? 0 : routes.count());
    if (routes == null) {
      routes = new ShardRoutes(name, count);
      known.put(name, routes);
    } else {
      routes.learn(count);
    }
    if (knownGroups > Catalog.MAX_GROUPS) { // No cluster has as many, so some were deleted.
      known.keySet().removeIf(other -> !other.equals(name));
      knownGroups = count;
    }
    return routes;
  }

  /** Lets the next request ask for the number again, because a group was not found. */
  public synchronized void doubt(String name) {
    ShardRoutes routes = known.get(name);
    if (routes != null) {
      routes.isDoubtful = true;
    }
  }

  void doubtAll() {
    known.keySet().forEach(this::doubt);
  }
}
