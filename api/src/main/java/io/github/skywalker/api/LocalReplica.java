package io.github.skywalker.api;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The replica of a group on one node: its machines, its master and its members. See {@link
 * Node#replica}.
 *
 * <pre>{@code
 * boolean leads = node.replica(group).map(LocalReplica::isMaster).orElse(false);
 * }</pre>
 *
 * <p>Each call looks for the replica again, so you can keep this object. The replica of a managed
 * group can move to another node at any time. While the node has none, the reads fail in their
 * futures with a {@link NodeException} of {@link Status#INVALID_NODE}, and the calls that describe
 * the group throw that exception.
 *
 * <p>Thread: any. No method blocks. Futures are completed like those of {@link Node}.
 *
 * <p>Programs do not implement this interface; later versions add methods.
 */
public interface LocalReplica {

  /**
   * Like {@link Node#replica}, without the check that the node has the replica now. Use it where a
   * missing replica is a failure, as for a static group of this node.
   */
  static LocalReplica of(Node node, int group) {
    return node.control().replica(group);
  }

  /** The id of the group. */
  int group();

  /**
   * Returns the {@linkplain MachineTypes#describe description} of a machine's types in the release
   * of this node, if it has one. Unlike a read, it also works while the machines have stopped.
   */
  Optional<String> describeTypes(int machine);

  /**
   * Proposes a command of an operator's tool at this replica. It enters the log as {@link
   * Validity#VALID} without the {@link CommandCheck}. So a machine can have commands that its check
   * refuses to all clients and messages. The node does not repeat the proposal.
   */
  CompletableFuture<ProposeResult> proposeAsOperator(int machine, byte[] command);

  /**
   * Runs a function that reads from the machines of the group. It runs between two executions, so
   * the machines need no locks. It delays the next execution, so it must be fast, and it must not
   * wait for the group.
   *
   * <pre>{@code
   * replica.read(ReadConsistency.LINEARIZABLE, () -> accounts.balance(name));
   * }</pre>
   *
   * @param consistency how recent the state must be
   * @param function reads from a machine that was given to this node. Return immutable data or a
   *     copy, because the machine continues afterwards. Thread: apply loop.
   * @return the result of the function. The future fails with the exception of the function, or
   *     with {@link NodeException} as {@link #readBarrier} does.
   */
  <T extends @Nullable Object> CompletableFuture<T> read(
      ReadConsistency consistency, Callable<T> function);

  /**
   * Like {@link #read(ReadConsistency, Callable)}, with a timeout in place of {@link
   * GroupOptions#proposeTimeout}. The future fails up to 100 ms after the timeout. The read counts
   * towards {@link GroupOptions#maxPendingReads} until the reads that began with it have ended,
   * too.
   *
   * @throws IllegalArgumentException if the timeout is not positive, or longer than one day
   */
  <T extends @Nullable Object> CompletableFuture<T> read(
      ReadConsistency consistency, Duration timeout, Callable<T> function);

  /**
   * Like {@link #read(ReadConsistency, Callable)}, for a tool that has no reference to the
   * machines. The function gets them in the order of the group's options.
   */
  <T> CompletableFuture<T> inspect(
      ReadConsistency consistency, Function<List<InspectedMachine>, T> function);

  /**
   * Waits until the state machines of this replica are recent enough for a read. With {@link
   * ReadConsistency#LINEARIZABLE}, they have then applied everything that any node acknowledged
   * before the call.
   *
   * <p>The machines continue to execute during the read, so a machine that other threads read must
   * be thread-safe.
   *
   * @param consistency how recent the state must be
   * @return an instance that the machines have applied. The future fails with {@link NodeException}
   *     if this takes longer than {@link GroupOptions#proposeTimeout}, or the group stops. It fails
   *     immediately, with {@link Status#OVERLOADED}, if {@link GroupOptions#maxPendingReads}
   *     barriers are already waiting.
   */
  CompletableFuture<Long> readBarrier(ReadConsistency consistency);

  /**
   * Returns the master that the log of this replica records. The log may be behind.
   *
   * @return empty if the group has no master yet, or does not elect one
   */
  Optional<Master> master();

  /**
   * Whether this node is master of the group at this moment, with a live lease. This is never true
   * on two nodes at the same time, as long as the clock drift stays within {@link
   * NodeOptions#maxClockDriftPpm}.
   */
  boolean isMaster();

  /**
   * Returns the {@link Master#version} of this node's own mastership, while {@link #isMaster} is
   * true. No other node ever gets the same token in this group, and each later master gets a higher
   * one. So a resource that refuses tokens below the highest one it has seen is safe from a former
   * master. Do not combine {@link #isMaster} and {@link #master} instead: the master can change
   * between the two calls.
   *
   * @return empty if this node is not master
   */
  OptionalLong fencingToken();

  /** Returns the membership that this replica executed last. */
  Membership membership();

  /**
   * Returns the voters and followers of the group, as far as this node knows them, and the newest
   * membership that any node has reported to it.
   */
  Cluster cluster();

  /** Returns the state of this replica. */
  GroupReport report();

  /**
   * Like {@link GroupHandle#hasRoom}, for the proposals of this node by the id of the group. It
   * also works for a static group, which has no handle, and for a managed group without a replica
   * on this node. It is true for a group that this node cannot propose to, so that the next
   * proposal reports the cause.
   */
  boolean hasRoom();

  /** Like {@link GroupHandle#awaitRoom}, for the proposals of this node by the id of the group. */
  CompletableFuture<Void> awaitRoom();
}
