package io.github.skywalker.network.shards;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.NodeInfo;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.ShardCounts;
import io.github.skywalker.util.Clock;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** The handle of a key. Each call finds the key's shard anew. Rule G29. Thread: any. */
final class KeyHandle extends RoutedHandle {
  private final RoutedShards shards;
  private final ShardCounts counts;
  private final byte[] key;

  KeyHandle(RoutedShards shards, byte[] key) {
    super(shards.handles());
    this.shards = shards;
    this.counts = sender.counts();
    this.key = key;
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
    return counts.groupOf(shards.name(), key);
  }

  /** Returns the group of the key, or else the name under which its requests wait. */
  @Override
  GroupKey target() {
    GroupKey group = group();
    return group == null ? GroupKey.of(shards.name()) : group;
  }

  private void noteEnd(Status status) {
    if (status == Status.INVALID_NODE) {
      counts.doubt(shards.name());
    }
  }

  @Override
  public String name() {
    GroupKey last = counts.lastGroupOf(shards.name(), key);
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
    ProposeCallback noting =
        result -> {
          noteEnd(result.status());
          callback.done(result);
        };
    GroupKey group = group();
    if (group != null) {
      sender.propose(group, value, how, timeout, noting);
    } else {
      sender.proposeByKey(shards.name(), key, value, how, timeout, noting);
    }
  }

  @Override
  public CompletableFuture<NodeInfo> master() {
    return pass(find().thenCompose(group -> sender.routerOf(group).master(group, timeout)));
  }

  @Override
  public CompletableFuture<Integer> version(int machineId) {
    return pass(
        find().thenCompose(group -> sender.routerOf(group).version(group, machineId, timeout)));
  }

  @Override
  CompletableFuture<byte[]> ask(OptionalInt machine, byte[] question, ReadConsistency consistency) {
    requireNonNull(consistency, "consistency");
    GroupKey known = group();
    if (known != null) {
      return askIn(known, machine, question, consistency, timeout);
    }
    byte[] own = question.clone(); // The caller may use its array again.
    Clock clock = sender.clock();
    long deadline = clock.nanos() + timeout.toNanos();
    return pass(
        sender
            .countShards(shards.name(), own, timeout)
            .thenCompose(count ->
                askIn(
                    among(count),
                    machine,
                    own,
                    consistency,
                    Duration.ofNanos(deadline - clock.nanos()))));
  }

  private CompletableFuture<byte[]> askIn(
      GroupKey group,
      OptionalInt machine,
      byte[] question,
      ReadConsistency consistency,
      Duration time) {
    return sender
        .routerOf(group)
        .query(group, machine, question, consistency, time, () -> noteEnd(Status.INVALID_NODE));
  }

  /** Returns a future of this handle that ends like another one. */
  private <T extends @Nullable Object> CompletableFuture<T> pass(CompletableFuture<T> from) {
    CompletableFuture<T> to = newFuture();
    var _ =
        from.whenComplete((value, failure) -> {
          if (failure == null) {
            to.complete(value);
          } else {
            noteEnd(ControlResult.ofFailure(failure).status());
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
