package io.github.skywalker.network.shards;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.ShardCounts;
import io.github.skywalker.network.requests.ShardSplitException;
import io.github.skywalker.util.Clock;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The handle of a key. Each call finds the key's shard anew. Rule G29. Thread: any. */
final class KeyHandle extends RoutedHandle {
  private final RoutedShards shards;
  private final ShardCounts counts;
  private final byte[] key;
  private final int hash;

  KeyHandle(RoutedShards shards, byte[] key) {
    super(shards.handles());
    this.shards = shards;
    this.counts = sender.counts();
    this.key = key;
    this.hash = Shard.hashOf(key);
  }

  private GroupKey among(int count) {
    return GroupKey.of(new Shard(shards.name(), Shard.indexOf(key, count), count).group());
  }

  /** Asks the cluster for the group of the key. */
  private CompletableFuture<GroupKey> find() {
    return shards.count().thenApply(this::among);
  }

  /** Returns the group of the key; null while the number of shards is unknown. */
  private @Nullable GroupKey group() {
    return counts.groupOf(shards.name(), hash);
  }

  /** Returns the group of the key, or else the name under which its requests wait. */
  @Override
  GroupKey target() {
    GroupKey group = group();
    return group == null ? GroupKey.of(shards.name()) : group;
  }

  @Override
  public String name() {
    GroupKey last = counts.lastGroupOf(shards.name(), hash);
    return last == null ? shards.name() : last.name();
  }

  @Override
  public GroupHandle withTimeout(Duration time) {
    return new KeyHandle(shards.withTimeout(time), key);
  }

  @Override
  public CompletableFuture<Integer> create(String type, int replicas) {
    Handles.checkCreation(type, replicas);
    return find()
        .thenCompose(group -> handles.shardCreation().createGroup(group.name(), type, replicas));
  }

  @Override
  void send(byte[] value, ProposeOptions how, ProposeCallback callback) {
    sender.proposeByKey(shards.name(), hash, value, how, timeout, callback);
  }

  /** Asks for the shard of the key, and makes a call in it. */
  @Override
  <T> CompletableFuture<T> inGroup(Function<GroupKey, CompletableFuture<T>> call) {
    return pass(find().thenCompose(group -> following(group, call)));
  }

  /** Makes a call in a shard, or in its descendant that has the key now. Rule Z3. */
  private <T> CompletableFuture<T> following(
      GroupKey group, Function<GroupKey, CompletableFuture<T>> call) {
    return call.apply(group)
        .exceptionallyCompose(failure ->
            ShardSplitException.isCauseOf(failure)
                ? following(counts.split(group, hash), call)
                : CompletableFuture.failedFuture(failure));
  }

  @Override
  CompletableFuture<byte[]> ask(OptionalInt machine, byte[] question, ReadConsistency consistency) {
    requireNonNull(consistency, "consistency");
    byte[] own = question.clone(); // The caller may use its array again.
    Clock clock = sender.clock();
    long deadline = clock.nanos() + timeout.toNanos();
    Function<GroupKey, CompletableFuture<byte[]>> query =
        group -> {
          Duration rest = Duration.ofNanos(deadline - clock.nanos());
          return sender.routerOf(group).query(group, machine, own, consistency, rest);
        };
    GroupKey known = group();
    return pass(
        known != null
            ? following(known, query)
            : sender
                .countShards(shards.name(), own, timeout)
                .thenCompose(count -> following(among(count), query)));
  }

  /** Returns a future of this handle that ends like another one. */
  private <T extends @Nullable Object> CompletableFuture<T> pass(CompletableFuture<T> from) {
    CompletableFuture<T> to = newFuture();
    var _ =
        from.whenComplete((value, failure) -> {
          if (failure == null) {
            to.complete(value);
          } else {
            if (ControlResult.ofFailure(failure).status() == Status.INVALID_NODE) {
              counts.doubt(shards.name());
            }
            to.completeExceptionally(
                failure instanceof CompletionException ? failure.getCause() : failure);
          }
        });
    return to;
  }

  /** While the number is unknown, one proposal has room. Its result tells if no shards exist. */
  @Override
  public CompletableFuture<Void> awaitRoom() {
    CompletableFuture<Void> room = sender.awaitRoom(target());
    return group() != null ? room : pass(room.thenCompose(sent -> sender.awaitRoom(target())));
  }

  @Override
  public GroupFeed feed() {
    return handles.feeds().ofKey(key, this::find);
  }

  @Override
  public String toString() {
    GroupKey group = group();
    return group == null ? "one of " + shards : group.toString();
  }
}
