package io.github.skywalker.api;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Passes each call to the method of the node with the id of the group. Only those methods exist in
 * the nodes, wrappers and mocks of programs that were written for 0.7.0 or earlier.
 */
@SuppressWarnings("deprecation")
record ReplicaOnNode(Node node, int group) implements LocalReplica {

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> read(
      ReadConsistency consistency, Callable<T> function) {
    return node.read(group, consistency, function);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> read(
      ReadConsistency consistency, Duration timeout, Callable<T> function) {
    return node.read(group, consistency, timeout, function);
  }

  @Override
  public CompletableFuture<Long> readBarrier(ReadConsistency consistency) {
    return node.readBarrier(group, consistency);
  }

  @Override
  public Optional<Master> master() {
    return node.master(group);
  }

  @Override
  public boolean isMaster() {
    return node.isMaster(group);
  }

  @Override
  public OptionalLong fencingToken() {
    return node.fencingToken(group);
  }

  @Override
  public Membership membership() {
    return node.membership(group);
  }

  @Override
  public Cluster cluster() {
    return node.cluster(group);
  }

  @Override
  public GroupReport report() {
    return node.report(group);
  }

  @Override
  public boolean hasRoom() {
    return node.hasRoom(group);
  }

  @Override
  public CompletableFuture<Void> awaitRoom() {
    return node.awaitRoom(group);
  }
}
