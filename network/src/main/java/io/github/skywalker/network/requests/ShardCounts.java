package io.github.skywalker.network.requests;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Shard;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The numbers of shards that a node or a client has learned. Rule G29. Thread: any. */
public final class ShardCounts {
  /** The groups of shards. They are doubtful after a request has not found one of them. */
  private record Known(List<GroupKey> groups, boolean isDoubtful) {}

  /** Changed under the lock, and read without it. */
  private final Map<String, Known> known = new ConcurrentHashMap<>();

  /** Guarded by `this`. */
  private int knownGroups;

  /** Returns the group of a key; null if the number of shards must be asked for. */
  public @Nullable GroupKey groupOf(String name, byte[] key) {
    Known last = known.get(name);
    return last == null || last.isDoubtful ? null : among(last.groups, key);
  }

  /** Returns the group that a key had at the last answer; null if there was none. */
  public @Nullable GroupKey lastGroupOf(String name, byte[] key) {
    Known last = known.get(name);
    return last == null ? null : among(last.groups, key);
  }

  static GroupKey among(List<GroupKey> groups, byte[] key) {
    return groups.get(Shard.indexOf(key, groups.size()));
  }

  /** Notes the number of shards, and returns their groups. */
  public synchronized List<GroupKey> learn(String name, int count) {
    List<GroupKey> groups =
        new Shard(name, 0, count).allGroups().stream().map(GroupKey::of).toList();
    Known before = known.put(name, new Known(groups, false));
    knownGroups += count - (before == null ? 0 : before.groups.size());
    if (knownGroups > Catalog.MAX_GROUPS) { // No cluster has as many, so some were deleted.
      known.keySet().removeIf(other -> !other.equals(name));
      knownGroups = count;
    }
    return groups;
  }

  /** Lets the next request ask for the number again, because a group was not found. */
  public synchronized void doubt(String name) {
    known.computeIfPresent(name, (same, last) -> new Known(last.groups, true));
  }

  void doubtAll() {
    known.keySet().forEach(this::doubt);
  }
}
