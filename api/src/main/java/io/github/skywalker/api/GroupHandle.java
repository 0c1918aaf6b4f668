package io.github.skywalker.api;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A managed group, by its name. {@link Node#group} and {@code Client.group} both return a handle,
 * so code that takes one works in a node and in a client. The group need not exist yet. {@code
 * Codecs.on} adds types to a handle.
 *
 * <p>Thread: any. No method blocks. The futures are completed on the callback thread of the node or
 * client. A wait for one of them on that thread throws an {@link IllegalStateException}.
 *
 * <p>Programs do not implement this interface; later versions add methods.
 */
public interface GroupHandle {

  /** The name of the group. */
  String name();

  /**
   * Returns a handle with another timeout for queries, and for proposals without a timeout of their
   * own. Default: that of the client. On a node it is 10 seconds, except that a node with a replica
   * gives proposals {@link GroupOptions#proposeTimeout}, as {@link Node#propose} does.
   *
   * @throws IllegalArgumentException if the timeout is not between 1 ms and 1 day
   */
  GroupHandle withTimeout(Duration timeout);

  /**
   * Creates the group: see {@link Catalog#createGroup}. A client needs {@link
   * ManagedOptions#clientsMayCreate}. The call can be repeated after any failure.
   *
   * @return the id of the group, also if it existed with this type before. The future fails with
   *     {@link NodeException}.
   * @throws IllegalArgumentException if an argument is invalid
   */
  CompletableFuture<Integer> create(String type, int replicas);

  /**
   * Proposes a value, like {@link Node#propose}. The proposals of one node or client to one group
   * are executed in the order of the calls, and at most once, whether they use its name or its id.
   * {@link ProposeResult#fate} tells whether the proposal was executed. The result has an output if
   * that is a {@code byte[]}. If the group does not exist, the status is {@link
   * Status#INVALID_NODE}.
   *
   * <p>The value is repeated in its place in the order until the outcome is known or the timeout
   * has passed. To continue after an unknown outcome, pass a {@linkplain ProposeOptions#requestId
   * request id} with each call.
   *
   * @param value the array is copied before this method returns
   * @param callback called exactly once, in the order of the calls, after twice the timeout at
   *     most; the longest timeout among the earlier proposals that wait counts, too. A refusal by
   *     the node or client itself arrives at once, on the calling thread.
   */
  void propose(byte[] value, ProposeOptions options, ProposeCallback callback);

  /** Calls {@link #propose(byte[], ProposeOptions, ProposeCallback)} with the default options. */
  default void propose(byte[] value, ProposeCallback callback) {
    propose(value, ProposeOptions.DEFAULT, callback);
  }

  /**
   * Like {@link #propose(byte[], ProposeOptions, ProposeCallback)}, and returns the result as a
   * future, which never completes exceptionally.
   */
  CompletableFuture<ProposeResult> propose(byte[] value, ProposeOptions options);

  /** Calls {@link #propose(byte[], ProposeOptions)} with the default options. */
  default CompletableFuture<ProposeResult> propose(byte[] value) {
    return propose(value, ProposeOptions.DEFAULT);
  }

  /**
   * Proposes a value with a {@linkplain ProposeOptions#requestId request id}, and repeats it until
   * its outcome is known or its deadline has passed. The value is executed at most once. A call
   * outlasts an overload and a lost majority. It ends at once if another attempt needs an action of
   * a person: if the group is unknown or has halted, or its version is too low.
   *
   * <p>The deadline is the timeout of the options, or else that of {@link #withTimeout}, or else 1
   * minute. It is at most 10 minutes. An earlier proposal that waits for the same group with a
   * longer timeout delays it. A later call can overtake one that is repeated. At most 16 MiB of
   * calls pause between two attempts; a further one ends with the result of its last attempt.
   *
   * @param value the array is copied before this method returns
   * @param options without a request id, the call creates one
   * @return never completes exceptionally. The {@link ProposeResult#fate} covers all attempts of
   *     this call.
   */
  CompletableFuture<ProposeResult> call(byte[] value, ProposeOptions options);

  /**
   * Asks for the {@linkplain Execution#version version} of the group's only machine, like a
   * linearizable query. The version never decreases.
   *
   * @return the future fails with {@link NodeException}: with {@link Status#CONFLICT} if the group
   *     has several machines
   */
  default CompletableFuture<Integer> version() {
    return version(0);
  }

  /**
   * Like {@link #version()}, for one of several machines.
   *
   * @param machineId 0 for the only machine
   */
  CompletableFuture<Integer> version(int machineId);

  /**
   * Asks for the {@linkplain MachineTypes#describe description of types} that the group has stored
   * for its only machine, like a linearizable query. A client needs the right to query the group,
   * to write to it, or to follow its feed.
   *
   * @return empty if the group has none. The future fails like that of {@link #version()}.
   */
  CompletableFuture<Optional<String>> describe();

  /**
   * Asks for the master of the group, with its attributes. The master itself answers, so the call
   * waits during an election. A client needs the right to query the group.
   *
   * @return a node that was master at some moment of the call. The future fails with {@link
   *     NodeException} like a query: with {@link Status#CONFLICT} if the group elects no master.
   */
  CompletableFuture<NodeInfo> master();

  /**
   * Whether the group is ready for a further proposal of this node or client: the waiting ones are
   * far from all limits, and the group has shown that it answers as many in a short time. A caller
   * that proposes only then gets the rate of the group without {@link Status#OVERLOADED}:
   *
   * <pre>{@code
   * void load(Iterator<byte[]> commands) {
   *   while (commands.hasNext() && group.hasRoom()) {
   *     group.propose(commands.next(), this::check);
   *   }
   *   if (commands.hasNext()) {
   *     group.awaitRoom().thenRun(() -> load(commands));
   *   }
   * }
   * }</pre>
   *
   * <p>The call reserves nothing, so other callers or a very large value can still cause a refusal.
   * A proposal without room is not refused for that reason alone.
   *
   * <p>A node or client needs about two seconds of steady load to measure the rate of a group.
   * Until then, it admits a burst up to its limits, and cancels the proposals that miss their
   * deadline. When it detects an overload, it refuses further proposals to the group until nearly
   * all waiting ones have ended.
   */
  boolean hasRoom();

  /**
   * Returns a future that completes on the callback thread when {@link #hasRoom} is true, also if
   * it is true already. Several callers get their turns in the order of the calls. Room returns at
   * the latest when the waiting requests of this node or client have ended, so the future needs no
   * timeout, and never completes exceptionally. A closed node or client returns a completed future.
   */
  CompletableFuture<Void> awaitRoom();

  /**
   * Asks the group a question, like {@link Node#query}.
   *
   * @return the answer. The future fails with {@link NodeException}.
   */
  CompletableFuture<byte[]> query(byte[] question, ReadConsistency consistency);

  /**
   * Asks one of several machines of the group, like {@link Node#query(int, int, byte[],
   * ReadConsistency)}.
   */
  CompletableFuture<byte[]> query(int machineId, byte[] question, ReadConsistency consistency);

  /** Calls {@link #query(byte[], ReadConsistency)} with {@link ReadConsistency#LINEARIZABLE}. */
  default CompletableFuture<byte[]> query(byte[] question) {
    return query(question, ReadConsistency.LINEARIZABLE);
  }

  /** Returns the change feed of the group, like {@link Feeds#group(String)}. */
  GroupFeed feed();

  /**
   * Returns an incomplete future, for a result that you compute from the results of this handle.
   * Like the futures of the handle, it refuses a wait on the thread that delivers these results.
   */
  <T extends @Nullable Object> CompletableFuture<T> newFuture();
}
