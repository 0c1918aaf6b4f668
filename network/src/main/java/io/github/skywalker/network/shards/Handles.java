package io.github.skywalker.network.shards;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Shards;
import io.github.skywalker.network.feed.RoutedFeeds;
import io.github.skywalker.network.requests.ClientDestinations;
import io.github.skywalker.network.requests.RequestSender;
import io.github.skywalker.proto.Purpose;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Creates the handles of groups and shards for one node or client. Thread: any.
 *
 * @param isTimeoutSet whether the caller has set the timeout, so that it replaces that of a group
 */
public record Handles(
    RequestSender sender,
    RoutedFeeds feeds,
    Creation groupCreation,
    Creation shardCreation,
    Duration timeout,
    boolean isTimeoutSet) {
  /** See {@link Catalog#createGroup}. */
  public interface Creation {
    CompletableFuture<Integer> createGroup(String name, String type, int replicas);
  }

  /** Returns the handles of a client, which create their groups through its router. */
  public static Handles ofClient(ClientDestinations client, RoutedFeeds feeds, Duration timeout) {
    return new Handles(
        client.sender(),
        feeds,
        creation(client, Purpose.SINGLE, timeout),
        creation(client, Purpose.SHARD, timeout),
        timeout,
        false);
  }

  private static Creation creation(ClientDestinations client, Purpose purpose, Duration timeout) {
    return (group, type, replicas) -> {
      checkCreation(type, replicas);
      return client.router().createGroup(group, purpose, type, replicas, timeout);
    };
  }

  /** Throws an {@link IllegalArgumentException} if no cluster can create such a group. */
  static void checkCreation(String type, int replicas) {
    if (replicas < 1 || replicas > Catalog.MAX_REPLICAS) {
      throw new IllegalArgumentException(
          "A group needs 1 to " + Catalog.MAX_REPLICAS + " replicas; got " + replicas);
    }
    Catalog.checkName("the type of a group", type);
  }

  /** Sets the timeout for a handle, or throws an {@link IllegalArgumentException} that names it. */
  Handles withTimeout(Object handle, Duration time) {
    if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          "The timeout of " + handle + " must be between 1 ms and 1 day; got " + time);
    }
    return new Handles(sender, feeds, groupCreation, shardCreation, time, true);
  }

  /** See {@link io.github.skywalker.api.Node#group}. */
  public GroupHandle group(String name) {
    return new RoutedGroup(this, name, groupCreation);
  }

  /** See {@link io.github.skywalker.api.Node#shards}. */
  public Shards shards(String name) {
    return new RoutedShards(this, Shard.checkName(name));
  }
}
