package io.github.skywalker.network.shards;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.network.requests.GroupKey;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The handle of a group in a node or a client. It passes each call to a sender. Thread: any. */
final class RoutedGroup extends RoutedHandle {
  private final GroupKey key;
  private final Handles.Creation creation;

  RoutedGroup(Handles handles, String name, Handles.Creation creation) {
    super(handles);
    this.key = GroupKey.of(Catalog.checkName("the name of a group", name));
    this.creation = creation;
  }

  @Override
  GroupKey target() {
    return key;
  }

  @Override
  public String name() {
    return key.name();
  }

  @Override
  public RoutedGroup withTimeout(Duration time) {
    return new RoutedGroup(handles.withTimeout(key, time), key.name(), creation);
  }

  @Override
  public CompletableFuture<Integer> create(String type, int replicas) {
    return creation.createGroup(key.name(), type, replicas);
  }

  @Override
  void send(byte[] value, ProposeOptions how, ProposeCallback callback) {
    sender.propose(key, value, how, timeout, callback);
  }

  @Override
  <T> CompletableFuture<T> inGroup(Function<GroupKey, CompletableFuture<T>> call) {
    return call.apply(key);
  }

  @Override
  CompletableFuture<byte[]> ask(OptionalInt machine, byte[] question, ReadConsistency consistency) {
    return sender.routerOf(key).query(key, machine, question, consistency, timeout);
  }

  @Override
  public CompletableFuture<Void> awaitRoom() {
    return sender.awaitRoom(key);
  }

  @Override
  public GroupFeed feed() {
    return handles.feeds().group(key.name());
  }

  @Override
  public String toString() {
    return key.toString();
  }
}
