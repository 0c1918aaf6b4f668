package io.github.skywalker.network.shards;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Shards;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The shards with one name, in a node or a client. Thread: any. */
record RoutedShards(Handles handles, String name) implements Shards {

  @Override
  public RoutedShards withTimeout(Duration time) {
    return new RoutedShards(handles.withTimeout(this, time), name);
  }

  @Override
  public CompletableFuture<Void> create(String type, int count, int replicas) {
    return handles
        .shardCreation()
        // The catalog creates all shards with the first one. Rule G28.
        .createGroup(new Shard(name, 0, count).group(), type, replicas)
        .thenAccept(id -> handles.sender().counts().learn(name, count));
  }

  @Override
  public CompletableFuture<Integer> count() {
    return handles.sender().countShards(name, new byte[0], handles.timeout());
  }

  @Override
  public GroupHandle of(String key) {
    return new KeyHandle(this, key.getBytes(UTF_8));
  }

  @Override
  public GroupHandle of(byte[] key) {
    return new KeyHandle(this, key.clone());
  }

  @Override
  public CompletableFuture<List<GroupHandle>> all() {
    return count()
        .thenApply(
            count -> new Shard(name, 0, count).allGroups().stream().map(this::handleOf).toList());
  }

  private GroupHandle handleOf(String group) {
    return new RoutedGroup(handles, group, handles.shardCreation());
  }

  @Override
  public CompletableFuture<List<byte[]>> queryAll(byte[] question, ReadConsistency consistency) {
    byte[] own = requireNonNull(question, "question").clone(); // The caller may use it again.
    requireNonNull(consistency, "consistency");
    return all()
        .thenCompose(shards -> {
          List<CompletableFuture<byte[]>> answers =
              shards.stream().map(shard -> shard.query(own, consistency)).toList();
          return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
              .thenApply(all -> answers.stream().map(CompletableFuture::join).toList());
        });
  }

  @Override
  public String toString() {
    return "the shards \"" + name + "\"";
  }
}
