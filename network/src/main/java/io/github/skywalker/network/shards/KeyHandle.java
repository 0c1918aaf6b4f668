package io.github.skywalker.network.shards;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeInfo;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.RequestSender;
import io.github.skywalker.network.requests.RoutedGroup;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The handle of a key. Each call finds the key's shard anew. Rule G29. Thread: any. */
final class KeyHandle implements GroupHandle {
  private final RoutedShards shards;
  private final RequestSender requests;
  private final ShardCounts counts;
  private final byte[] key;

  KeyHandle(RoutedShards shards, byte[] key) {
    this.shards = shards;
    this.requests = shards.sender().requests;
    this.counts = shards.sender().counts;
    this.key = key;
  }

  private GroupKey among(List<GroupKey> groups) {
    return ShardCounts.among(groups, key);
  }

  /** Returns the group of the key; null while the number of shards is unknown. */
  private @Nullable GroupKey group() {
    List<GroupKey> groups = counts.groupsOf(shards.name());
    return groups == null ? null : among(groups);
  }

  /** Returns a group that selects the callback thread. */
  private GroupKey groupOfCallbacks() {
    GroupKey group = group();
    return group == null ? GroupKey.of(shards.name()) : group;
  }

  private void hold(
      int bytes,
      Duration timeout,
      BiConsumer<GroupKey, Duration> send,
      BiConsumer<Status, String> fail) {
    counts.hold(shards.name(), key, bytes, timeout, send, fail);
  }

  private void noteEnd(Status status) {
    if (status == Status.INVALID_NODE) {
      counts.doubt(shards.name());
    }
  }

  @Override
  public String name() {
    List<GroupKey> groups = counts.lastGroupsOf(shards.name());
    return groups == null ? shards.name() : among(groups).name();
  }

  @Override
  public GroupHandle withTimeout(Duration timeout) {
    return new KeyHandle(shards.withTimeout(timeout), key);
  }

  @Override
  public CompletableFuture<Integer> create(String type, int replicas) {
    RoutedGroup.checkCreation(type, replicas);
    return shards
        .askForGroups()
        .thenCompose(
            groups -> shards.sender().creation.createGroup(among(groups).name(), type, replicas));
  }

  @Override
  public void propose(byte[] value, ProposeOptions options, ProposeCallback callback) {
    requireNonNull(callback, "callback");
    GroupKey group = group();
    if (group != null) {
      boolean setsTimeout = shards.isTimeoutSet() && options.timeout().isEmpty();
      send(group, value, setsTimeout ? options.withTimeout(shards.timeout()) : options, callback);
      return;
    }
    byte[] own = value.clone(); // The caller may use its array again.
    hold(
        own.length,
        options.timeout().orElse(shards.timeout()),
        (found, timeLeft) ->
            send(
                found,
                own,
                options.withTimeout(timeLeft),
                result -> counts.outsideLock(() -> callback.done(result))),
        (status, why) -> callback.done(ProposeResult.of(status, why)));
  }

  private void send(GroupKey group, byte[] value, ProposeOptions how, ProposeCallback callback) {
    requests.propose(
        group,
        value,
        how,
        shards.timeout(),
        result -> {
          noteEnd(result.status());
          callback.done(result);
        });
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
    CompletableFuture<NodeInfo> master = newFuture();
    pass(
        shards
            .askForGroups()
            .thenCompose(groups -> requests.master(among(groups), shards.timeout())),
        master);
    return master;
  }

  @Override
  public CompletableFuture<Integer> version(int machineId) {
    CompletableFuture<Integer> version = newFuture();
    pass(
        shards
            .askForGroups()
            .thenCompose(groups -> requests.version(among(groups), machineId, shards.timeout())),
        version);
    return version;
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
    CompletableFuture<byte[]> answer = newFuture();
    if (counts.holdsLongerThan(shards.name(), shards.timeout())) {
      // Held requests end in their order, so the timeout of a lookup must end this query.
      var unused = shards.askForGroups().whenComplete((groups, failure) -> fail(answer, failure));
    }
    byte[] own = question.clone(); // The caller may use its array again.
    hold(
        own.length,
        shards.timeout(),
        (group, timeout) -> pass(requests.query(group, machine, own, consistency, timeout), answer),
        (status, why) ->
            answer.completeExceptionally(
                new NodeException(status == Status.CANCELLED ? Status.TIMEOUT : status, why)));
    return answer;
  }

  private static void fail(CompletableFuture<?> answer, @Nullable Throwable failure) {
    if (failure != null) {
      ControlResult why = ControlResult.ofFailure(failure);
      answer.completeExceptionally(new NodeException(why.status(), why.detail()));
    }
  }

  private <T extends @Nullable Object> void pass(
      CompletableFuture<T> from, CompletableFuture<T> to) {
    var unused =
        from.whenComplete(
            (value, failure) -> {
              if (failure == null) {
                counts.outsideLock(() -> to.complete(value));
              } else {
                noteEnd(ControlResult.ofFailure(failure).status());
                counts.outsideLock(() -> to.completeExceptionally(failure));
              }
            });
  }

  /** While the number is unknown, one proposal has room. Its result tells if no shards exist. */
  @Override
  public boolean hasRoom() {
    GroupKey group = group();
    return group != null ? requests.hasRoom(group) : !counts.holdsRequests(shards.name());
  }

  @Override
  public CompletableFuture<Void> awaitRoom() {
    if (!counts.holdsRequests(shards.name())) {
      return requests.awaitRoom(groupOfCallbacks());
    }
    CompletableFuture<Void> room = newFuture();
    hold(
        0,
        shards.timeout(),
        (group, timeLeft) -> pass(requests.awaitRoom(group), room),
        (status, why) -> room.complete(null));
    return room;
  }

  @Override
  public GroupFeed feed() {
    return shards.sender().feeds.ofKey(key, () -> shards.askForGroups().thenApply(this::among));
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> newFuture() {
    return requests.newFuture(groupOfCallbacks());
  }

  @Override
  public String toString() {
    GroupKey group = group();
    return group == null ? "one of " + shards : group.toString();
  }
}
