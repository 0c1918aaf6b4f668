package io.github.skywalker.client;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.RequestRouter;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * A managed group, as a {@link Client} uses it.
 *
 * <p>Thread: any. No method blocks. One thread of the client runs all callbacks and completes all
 * futures, so these must not wait for other results of the client.
 */
public final class RemoteGroup {
  private final GroupKey key;
  private final RequestRouter<Address> router;
  private final Duration timeout;

  RemoteGroup(GroupKey key, RequestRouter<Address> router, Duration timeout) {
    this.key = key;
    this.router = router;
    this.timeout = timeout;
  }

  /** The name of the group. */
  public String name() {
    return key.name();
  }

  /**
   * Proposes a value, like {@link io.github.skywalker.api.Node#propose}. The proposals of one
   * client to one group are executed in the order of the calls, and at most once. {@link
   * ProposeResult#fate} tells whether the proposal was executed. The result has an output if that
   * is a {@code byte[]}. If the group does not exist, the status is {@link
   * io.github.skywalker.api.Status#INVALID_NODE}.
   *
   * @param value the array is not copied: do not change it before the callback is called
   * @param callback called exactly once, in the order of the calls, after twice the timeout at
   *     most; the longest timeout among the earlier proposals that wait counts, too. A refusal by
   *     the client itself arrives at once, on the calling thread.
   */
  public void propose(byte[] value, ProposeOptions options, ProposeCallback callback) {
    router.propose(key, value, options, timeout, Objects.requireNonNull(callback, "callback"));
  }

  /** Calls {@link #propose(byte[], ProposeOptions, ProposeCallback)} with the default options. */
  public void propose(byte[] value, ProposeCallback callback) {
    propose(value, ProposeOptions.DEFAULT, callback);
  }

  /**
   * Like {@link #propose(byte[], ProposeOptions, ProposeCallback)}, and returns the result as a
   * future, which never completes exceptionally.
   */
  public CompletableFuture<ProposeResult> propose(byte[] value, ProposeOptions options) {
    CompletableFuture<ProposeResult> result = new CompletableFuture<>();
    propose(value, options, result::complete);
    return result;
  }

  /** Calls {@link #propose(byte[], ProposeOptions)} with the default options. */
  public CompletableFuture<ProposeResult> propose(byte[] value) {
    return propose(value, ProposeOptions.DEFAULT);
  }

  /**
   * Asks the group a question, like {@link io.github.skywalker.api.Node#query}.
   *
   * @return the answer. The future fails with {@link io.github.skywalker.api.NodeException}.
   */
  public CompletableFuture<byte[]> query(byte[] question, ReadConsistency consistency) {
    return router.query(key, OptionalInt.empty(), question, consistency, timeout);
  }

  /**
   * Asks one of several machines of the group, like {@link io.github.skywalker.api.Node#query(int,
   * int, byte[], ReadConsistency)}.
   */
  public CompletableFuture<byte[]> query(
      int machineId, byte[] question, ReadConsistency consistency) {
    return router.query(key, OptionalInt.of(machineId), question, consistency, timeout);
  }

  /** Calls {@link #query(byte[], ReadConsistency)} with {@link ReadConsistency#LINEARIZABLE}. */
  public CompletableFuture<byte[]> query(byte[] question) {
    return query(question, ReadConsistency.LINEARIZABLE);
  }
}
