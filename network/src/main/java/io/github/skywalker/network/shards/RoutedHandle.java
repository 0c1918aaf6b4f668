package io.github.skywalker.network.shards;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.NodeInfo;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.RequestSender;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The calls that the handles of a group and of a key have in common. Thread: any. */
abstract class RoutedHandle implements GroupHandle {
  final Handles handles;
  final RequestSender sender;
  final Duration timeout;

  RoutedHandle(Handles handles) {
    this.handles = handles;
    this.sender = handles.sender();
    this.timeout = handles.timeout();
  }

  /** Returns the key under which a proposal would be admitted now. */
  abstract GroupKey target();

  /** Makes a call in the group that the handle stands for now. */
  abstract <T> CompletableFuture<T> inGroup(Function<GroupKey, CompletableFuture<T>> call);

  abstract void send(byte[] value, ProposeOptions how, ProposeCallback callback);

  abstract CompletableFuture<byte[]> ask(
      OptionalInt machine, byte[] question, ReadConsistency consistency);

  @Override
  public void propose(byte[] value, ProposeOptions options, ProposeCallback callback) {
    boolean setsTimeout = handles.isTimeoutSet() && options.timeout().isEmpty();
    send(
        value,
        setsTimeout ? options.withTimeout(timeout) : options,
        requireNonNull(callback, "callback"));
  }

  @Override
  public CompletableFuture<ProposeResult> propose(byte[] value, ProposeOptions options) {
    CompletableFuture<ProposeResult> result = newFuture();
    propose(value, options, result::complete);
    return result;
  }

  @Override
  public CompletableFuture<ProposeResult> call(byte[] value, ProposeOptions options) {
    return sender.calls().begin(this, value, options, handles.isTimeoutSet() ? timeout : null);
  }

  @Override
  public CompletableFuture<byte[]> query(byte[] question, ReadConsistency consistency) {
    return ask(OptionalInt.empty(), question, consistency);
  }

  @Override
  public CompletableFuture<byte[]> query(
      int machineId, byte[] question, ReadConsistency consistency) {
    return ask(OptionalInt.of(machineId), question, consistency);
  }

  @Override
  public CompletableFuture<NodeInfo> master() {
    return inGroup(group -> sender.routerOf(group).master(group, timeout));
  }

  @Override
  public CompletableFuture<Optional<String>> describe() {
    return inGroup(group -> sender.routerOf(group).describe(group, timeout));
  }

  @Override
  public CompletableFuture<Integer> version(int machineId) {
    return inGroup(group -> sender.routerOf(group).version(group, machineId, timeout));
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> newFuture() {
    return sender.newFuture(target());
  }

  @Override
  public boolean hasRoom() {
    return sender.hasRoom(target());
  }
}
