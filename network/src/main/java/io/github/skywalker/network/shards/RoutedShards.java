package io.github.skywalker.network.shards;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Shards;
import io.github.skywalker.network.requests.ShardSplitException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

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
    return handles
        .sender()
        .shardsOf(name, handles.timeout())
        .thenApply(shards -> shards.stream().map(Shard::group).map(this::handleOf).toList());
  }

  private GroupHandle handleOf(String group) {
    return new RoutedGroup(handles, group, handles.shardCreation());
  }

  @Override
  public CompletableFuture<List<byte[]>> queryAll(byte[] question, ReadConsistency consistency) {
    byte[] own = requireNonNull(question, "question").clone(); // The caller may use it again.
    requireNonNull(consistency, "consistency");
    return count()
        .thenCompose(count ->
            askAll(
                IntStream.range(0, count).mapToObj(index -> new Shard(name, index, count)).toList(),
                shard -> handleOf(shard.group()).query(own, consistency)))
        .thenApply(answers ->
            answers.stream()
                .sorted(Comparator.comparingInt(Answer::index))
                .map(Answer::bytes)
                .toList());
  }

  private record Answer(int index, byte[] bytes) {}

  /** Asks some shards, and the children in place of those that are split. */
  private CompletableFuture<List<Answer>> askAll(
      List<Shard> shards, Function<Shard, CompletableFuture<byte[]>> query) {
    List<CompletableFuture<List<Answer>>> parts =
        shards.stream()
            .map(shard ->
                query
                    .apply(shard)
                    .thenApply(bytes -> List.of(new Answer(shard.index(), bytes)))
                    .exceptionallyCompose(failure ->
                        ShardSplitException.isCauseOf(failure)
                            ? askAll(shard.children(), query)
                            : CompletableFuture.failedFuture(failure)))
            .toList();
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> parts.stream().flatMap(part -> part.join().stream()).toList());
  }

  @Override
  public String toString() {
    return "the shards \"" + name + "\"";
  }
}
