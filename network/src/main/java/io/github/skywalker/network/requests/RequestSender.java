package io.github.skywalker.network.requests;

import io.github.skywalker.api.NodeInfo;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * Takes the requests of an application to managed groups. A client has one {@link RequestRouter}
 * for that, and a node has a {@link NodeSender}. Thread: any.
 */
public interface RequestSender {
  /**
   * Proposes a value. A refusal is reported at once, on the calling thread.
   *
   * @param timeout applies if the options have none, and the sender does not know that of the group
   */
  void propose(
      GroupKey group, byte[] value, ProposeOptions how, Duration timeout, ProposeCallback callback);

  /**
   * Asks a group a question.
   *
   * @param machine the id of the machine; empty for the first one that answers queries
   * @param ifNoGroup runs before the future fails because the group does not exist
   */
  CompletableFuture<byte[]> query(
      GroupKey group,
      OptionalInt machine,
      byte[] question,
      ReadConsistency consistency,
      Duration timeout,
      Runnable ifNoGroup);

  /** Like the other {@code query}, for a caller that needs only the future. */
  default CompletableFuture<byte[]> query(
      GroupKey group,
      OptionalInt machine,
      byte[] question,
      ReadConsistency consistency,
      Duration timeout) {
    return query(group, machine, question, consistency, timeout, () -> {});
  }

  /** See {@link io.github.skywalker.api.GroupHandle#version(int)}. */
  CompletableFuture<Integer> version(GroupKey group, int machine, Duration timeout);

  /** See {@link io.github.skywalker.api.GroupHandle#master}. */
  CompletableFuture<NodeInfo> master(GroupKey group, Duration timeout);

  /** Returns the object that repeats the calls of this node or client. */
  Calls calls();

  /** Returns a future that the callback of a proposal to a group will complete. */
  <R> CompletableFuture<R> newFuture(GroupKey group);

  /** See {@link io.github.skywalker.api.GroupHandle#hasRoom}. */
  boolean hasRoom(GroupKey group);

  /** See {@link io.github.skywalker.api.GroupHandle#awaitRoom}. */
  CompletableFuture<Void> awaitRoom(GroupKey group);
}
