package io.github.skywalker.client;

import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.NodeInfo;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The {@link GroupHandle} of a {@link Client}.
 *
 * <p>Thread: any. No method blocks. The client runs all callbacks and completes all futures one
 * after the other, so these must not wait for other results of the client.
 */
public final class RemoteGroup implements GroupHandle {
  private final GroupHandle routed;

  RemoteGroup(GroupHandle routed) {
    this.routed = routed;
  }

  @Override
  public String name() {
    return routed.name();
  }

  @Override
  public RemoteGroup withTimeout(Duration timeout) {
    return new RemoteGroup(routed.withTimeout(timeout));
  }

  @Override
  public CompletableFuture<Integer> create(String type, int replicas) {
    return routed.create(type, replicas);
  }

  @Override
  public void propose(byte[] value, ProposeOptions options, ProposeCallback callback) {
    routed.propose(value, options, callback);
  }

  @Override
  public void propose(byte[] value, ProposeCallback callback) {
    propose(value, ProposeOptions.DEFAULT, callback);
  }

  @Override
  public CompletableFuture<ProposeResult> propose(byte[] value, ProposeOptions options) {
    return routed.propose(value, options);
  }

  @Override
  public CompletableFuture<ProposeResult> propose(byte[] value) {
    return routed.propose(value);
  }

  @Override
  public CompletableFuture<ProposeResult> call(byte[] value, ProposeOptions options) {
    return routed.call(value, options);
  }

  @Override
  public CompletableFuture<NodeInfo> master() {
    return routed.master();
  }

  @Override
  public CompletableFuture<Optional<String>> describe() {
    return routed.describe();
  }

  @Override
  public CompletableFuture<Integer> version(int machineId) {
    return routed.version(machineId);
  }

  @Override
  public CompletableFuture<byte[]> query(byte[] question, ReadConsistency consistency) {
    return routed.query(question, consistency);
  }

  @Override
  public CompletableFuture<byte[]> query(
      int machineId, byte[] question, ReadConsistency consistency) {
    return routed.query(machineId, question, consistency);
  }

  @Override
  public CompletableFuture<byte[]> query(byte[] question) {
    return routed.query(question);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> newFuture() {
    return routed.newFuture();
  }

  @Override
  public boolean hasRoom() {
    return routed.hasRoom();
  }

  @Override
  public CompletableFuture<Void> awaitRoom() {
    return routed.awaitRoom();
  }

  @Override
  public GroupFeed feed() {
    return routed.feed();
  }
}
