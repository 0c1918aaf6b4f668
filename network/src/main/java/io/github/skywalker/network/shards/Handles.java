package io.github.skywalker.network.shards;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Shards;
import io.github.skywalker.network.feed.RoutedFeeds;
import io.github.skywalker.network.requests.ClientDestinations;
import io.github.skywalker.network.requests.RequestSender;
import io.github.skywalker.network.requests.RoutedGroup;
import io.github.skywalker.network.requests.RoutedGroup.Creation;
import io.github.skywalker.proto.Purpose;
import java.time.Duration;

/** Creates the handles of groups and shards for one node or client. Thread: any. */
public record Handles(
    RequestSender sender,
    RoutedFeeds feeds,
    Creation groupCreation,
    Creation shardCreation,
    Duration timeout) {
  /** Returns the handles of a client, which create their groups through its router. */
  public static Handles ofClient(ClientDestinations client, RoutedFeeds feeds, Duration timeout) {
    return new Handles(
        client.sender(),
        feeds,
        creation(client, Purpose.SINGLE, timeout),
        creation(client, Purpose.SHARD, timeout),
        timeout);
  }

  private static Creation creation(ClientDestinations client, Purpose purpose, Duration timeout) {
    return (group, type, replicas) -> {
      RoutedGroup.checkCreation(type, replicas);
      return client.router().createGroup(group, purpose, type, replicas, timeout);
    };
  }

  /** See {@link io.github.skywalker.api.Node#group}. */
  public GroupHandle group(String name) {
    return new RoutedGroup(name, sender, feeds, groupCreation, timeout);
  }

  /** See {@link io.github.skywalker.api.Node#shards}. */
  public Shards shards(String name) {
    return new RoutedShards(this, Shard.checkName(name), timeout, false);
  }
}
