package io.github.skywalker.network.shards;

import io.github.skywalker.api.NodeInfo;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.Calls;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.RequestSender;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * The sender of all handles of a node or a client. While requests by key wait for a number of
 * shards, later proposals to these shards wait behind them. So a shard has one order, whether a
 * proposal names a key, the group or its id. Rule G29. Thread: any.
 */
record OrderedSender(RequestSender next, ShardCounts counts) implements RequestSender {

  @Override
  public void propose(
      GroupKey group,
      byte[] value,
      ProposeOptions how,
      Duration timeout,
      ProposeCallback callback) {
    if (!counts.holdsRequestsBefore(group) || !holds(group, value, how, timeout, callback)) {
      next.propose(group, value, how, timeout, callback);
    }
  }

  private boolean holds(
      GroupKey group,
      byte[] value,
      ProposeOptions how,
      Duration timeout,
      ProposeCallback callback) {
    byte[] own = value.clone(); // The caller may use its array again.
    ProposeCallback unlocked = result -> counts.outsideLock(() -> callback.done(result));
    BiConsumer<Status, String> fail = (status, why) -> callback.done(ProposeResult.of(status, why));
    return counts.holdBehindKeys(
        group,
        value.length,
        how.timeout().orElse(timeout),
        (same, timeLeft) -> next.propose(same, own, how.withTimeout(timeLeft), timeout, unlocked),
        fail);
  }

  @Override
  public boolean hasRoom(GroupKey group) {
    return !counts.holdsRequestsBefore(group) && next.hasRoom(group);
  }

  @Override
  public CompletableFuture<Void> awaitRoom(GroupKey group) {
    if (!counts.holdsRequestsBefore(group)) {
      return next.awaitRoom(group);
    }
    CompletableFuture<Void> room = next.newFuture(group);
    BiConsumer<GroupKey, Duration> await =
        (same, timeLeft) -> {
          var unused =
              next.awaitRoom(same).thenRun(() -> counts.outsideLock(() -> room.complete(null)));
        };
    return counts.holdBehindKeys(
            group, 0, Duration.ZERO, await, (status, why) -> room.complete(null))
        ? room
        : next.awaitRoom(group);
  }

  @Override
  public CompletableFuture<byte[]> query(
      GroupKey group,
      OptionalInt machine,
      byte[] question,
      ReadConsistency consistency,
      Duration timeout,
      Runnable ifNoGroup) {
    return next.query(group, machine, question, consistency, timeout, ifNoGroup);
  }

  @Override
  public CompletableFuture<NodeInfo> master(GroupKey group, Duration timeout) {
    return next.master(group, timeout);
  }

  @Override
  public CompletableFuture<Integer> version(GroupKey group, int machine, Duration timeout) {
    return next.version(group, machine, timeout);
  }

  @Override
  public Calls calls() {
    return next.calls();
  }

  @Override
  public <R> CompletableFuture<R> newFuture(GroupKey group) {
    return next.newFuture(group);
  }
}
