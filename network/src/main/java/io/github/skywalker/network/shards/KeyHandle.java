package io.github.skywalker.network.shards;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.NodeInfo;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.RequestSender;
import io.github.skywalker.network.requests.RoutedGroup;
import io.github.skywalker.network.requests.ShardCounts;
import io.github.skywalker.util.Clock;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** The handle of a key. Each call finds the key's shard anew. Rule G29. Thread: any. */
final class KeyHandle implements GroupHandle {
  private final RoutedShards shards;
  private final RequestSender requests;
  private final ShardCounts counts;
  private final byte[] key;

  KeyHandle(RoutedShards shards, byte[] key) {
    this.shards = shards;
    this.requests = shards.handles().sender();
    this.counts = requests.counts();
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
  private GroupKey groupOrShards() {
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
  public GroupHandle withTimeout(Duration timeout) {
    return new KeyHandle(shards.withTimeout(timeout), key);
  }

  @Override
  public CompletableFuture<Integer> create(String type, int replicas) {
    RoutedGroup.checkCreation(type, replicas);
    return find()
        .thenCompose(
            group -> shards.handles().shardCreation().createGroup(group.name(), type, replicas));
  }

  @Override
  public void propose(byte[] value, ProposeOptions options, ProposeCallback callback) {
    requireNonNull(callback, "callback");
    boolean setsTimeout = shards.isTimeoutSet() && options.timeout().isEmpty();
    ProposeOptions how = setsTimeout ? options.withTimeout(shards.timeout()) : options;
    ProposeCallback noting =
        result -> {
          noteEnd(result.status());
          callback.done(result);
        };
    GroupKey group = group();
    if (group != null) {
      requests.propose(group, value, how, shards.timeout(), noting);
    } else {
      requests.proposeByKey(shards.name(), key, value, how, shards.timeout(), noting);
    }
  }

  @Override
  public CompletableFuture<ProposeResult> propose(byte[] value, ProposeOptions options) {
    CompletableFuture<ProposeResult> result = newFuture();
    propose(value, options, result::complete);
    return result;
  }

  @Override
  public CompletableFuture<ProposeResult> call(byte[] value, ProposeOptions options) {
    return requests
        .calls()
        .begin(this, value, options, shards.isTimeoutSet() ? shards.timeout() : null);
  }

  @Override
  public CompletableFuture<NodeInfo> master() {
    return pass(find().thenCompose(group -> requests.master(group, shards.timeout())));
  }

  @Override
  public CompletableFuture<Integer> version(int machineId) {
    return pass(find().thenCompose(group -> requests.version(group, machineId, shards.timeout())));
  }

  @Override
  public CompletableFuture<byte[]> query(byte[] question, ReadConsistency consistency) {
    return query(OptionalInt.empty(), question, consistency);
  }

  @Override
  public CompletableFuture<byte[]> query(
      int machineId, byte[] question, ReadConsistency consistency) {
    return query(OptionalInt.of(machineId), question, consistency);
  }

  private CompletableFuture<byte[]> query(
      OptionalInt machine, byte[] question, ReadConsistency consistency) {
    requireNonNull(consistency, "consistency");
    GroupKey known = group();
    if (known != null) {
      return requests.query(
          known,
          machine,
          question,
          consistency,
          shards.timeout(),
          () -> noteEnd(Status.INVALID_NODE));
    }
    byte[] own = question.clone(); // The caller may use its array again.
    Clock clock = requests.clock();
    long deadline = clock.nanos() + shards.timeout().toNanos();
    return pass(
        requests
            .countShards(shards.name(), own, shards.timeout())
            .thenCompose(
                count ->
                    requests.query(
                        among(count),
                        machine,
                        own,
                        consistency,
                        Duration.ofNanos(deadline - clock.nanos()),
                        () -> {})));
  }

  /** Returns a future of this handle that ends like another one. */
  private <T extends @Nullable Object> CompletableFuture<T> pass(CompletableFuture<T> from) {
    CompletableFuture<T> to = newFuture();
    var unused =
        from.whenComplete(
            (value, failure) -> {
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
  public boolean hasRoom() {
    return requests.hasRoom(groupOrShards());
  }

  @Override
  public CompletableFuture<Void> awaitRoom() {
    CompletableFuture<Void> room = requests.awaitRoom(groupOrShards());
    return group() != null
        ? room
        : pass(room.thenCompose(sent -> requests.awaitRoom(groupOrShards())));
  }

  @Override
  public GroupFeed feed() {
    return shards.handles().feeds().ofKey(key, this::find);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> newFuture() {
    return requests.newFuture(groupOrShards());
  }

  @Override
  public String toString() {
    GroupKey group = group();
    return group == null ? "one of " + shards : group.toString();
  }
}
