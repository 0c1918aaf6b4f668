package io.github.skywalker.machine.feed;

import io.github.skywalker.api.Shard;
import io.github.skywalker.proto.MessageImage;
import io.github.skywalker.proto.MessageRoute;
import java.util.Map;
import java.util.TreeMap;

/**
 * The numbers of shards that the log of a sender has recorded. The route of a name of shards leads
 * to their groups, and that of a shard which was split leads to its children. Rule O20.
 *
 * <p>Guarded by the {@link SentTable}.
 */
public final class MessageRoutes {
  private final Map<String, Integer> counts = new TreeMap<>();

  MessageRoutes() {}

  /** Returns the name of the shards that a target is, or is one of. */
  public static String shardsOf(String target) {
    return Shard.ofGroup(target).map(Shard::name).orElse(target);
  }

  /** Returns the queue that takes the messages for a key now. */
  String resolve(String target, byte[] key) {
    String queue = target;
    for (Integer count = counts.get(queue); count != null; count = counts.get(queue)) {
      queue = Shard.of(shardsOf(target), count, key).group();
    }
    return queue;
  }

  /** Adds a route, unless the target has one, or the route could lead back to the target. */
  boolean add(String target, int count) {
    return count <= Shard.MAX_COUNT
        && Shard.ofGroup(target).map(shard -> count == 2 * shard.count()).orElse(count > 0)
        && counts.putIfAbsent(target, count) == null;
  }

  void forget(String shards) {
    counts.keySet().removeIf(target -> shardsOf(target).equals(shards));
  }

  boolean isEmpty() {
    return counts.isEmpty();
  }

  void captureInto(MessageImage.Builder image) {
    counts.forEach((target, count) ->
        image.addRoutes(MessageRoute.newBuilder().setTarget(target).setCount(count)));
  }

  void restore(MessageImage.Builder image) {
    counts.clear();
    image.getRoutesList().forEach(route -> counts.put(route.getTarget(), route.getCount()));
  }
}
