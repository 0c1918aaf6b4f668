package io.github.skywalker.api;

import java.time.Duration;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;

/**
 * A running node of a cluster. It hosts any number of groups. {@code PaxosNode.start} starts one.
 *
 * <p>A <i>managed</i> group has a name, and the cluster chooses its members. Begin with {@link
 * #group}, which creates such a group. {@link #propose} and {@link #query} reach it from every
 * node, by the id that {@link GroupHandle#create} returns. A <i>static</i> group has the id and the
 * members of its {@link GroupOptions}, and is reached only from the nodes that host it.
 *
 * <p>{@link #replica} has the calls that need a replica on this node, such as reads of its
 * machines. {@link #control} has those of an operator.
 *
 * <p>Thread: any. No method blocks, except {@link #close()} and {@link #close(Duration)}. The
 * futures that the methods return are completed on the callback executor. If a call is refused, its
 * future may already be complete. A callback, listener or dependent action that waits for one of
 * them would block its completion, so that wait throws an {@link IllegalStateException}. The
 * threads of a node are daemons: they do not keep the JVM alive.
 */
public interface Node extends GroupAccess, AutoCloseable {

  /** The id of this node, and the address that other nodes connect to. */
  Member self();

  /** The name of the cluster, from {@link NodeOptions#clusterName}. */
  String clusterName();

  /**
   * The ids of the groups that have an open replica on this node. {@link Catalog#layout} has all
   * managed groups.
   */
  SortedSet<Integer> groups();

  /**
   * Returns the replica of a group on this node, for reads of its machines, and for its master, its
   * members and its state. The call sends no message. The replica of a managed group can move to
   * another node at any time.
   *
   * @param group the id of the group
   * @return empty if the group is not open on this node
   */
  Optional<LocalReplica> replica(int group);

  /**
   * Returns the handle of a managed group, which need not exist yet, or have a replica on this
   * node. A client returns the same kind of handle. The call sends no message.
   *
   * @throws IllegalArgumentException if no group can have this name
   * @throws IllegalStateException if this node has no {@link NodeOptions#managed}
   */
  @Override
  GroupHandle group(String name);

  /**
   * Returns the shards with a name, which need not exist yet. A client returns the same kind of
   * object. The call sends no message.
   *
   * @throws IllegalArgumentException if no shards can have this name
   * @throws IllegalStateException if this node has no {@link NodeOptions#managed}
   */
  @Override
  Shards shards(String name);

  /**
   * Proposes a value. If it is chosen, the group's state machine executes it exactly once on every
   * replica. All replicas execute the values of a group in the same order. Values that were
   * proposed on this node are executed in the order of the calls.
   *
   * <p>A managed group takes proposals on every node. If this node is not a member, it sends them
   * to the master. The result then has an output only if that is a {@code byte[]}, and a proposal
   * with the wrong machine ends with {@link Status#CONFLICT}.
   *
   * @param group the id of the group
   * @param value the proposed bytes. The array is copied before this method returns.
   * @param options the state machine, the timeout, and the required master version
   * @param callback receives the result; called exactly once
   * @throws NullPointerException if an argument is null; nothing is proposed then
   * @throws IllegalArgumentException if a static group does not have the state machine, or has
   *     several and the options name none; nothing is proposed then, and the callback is not called
   */
  void propose(int group, byte[] value, ProposeOptions options, ProposeCallback callback);

  /**
   * Calls {@link #propose(int, byte[], ProposeOptions, ProposeCallback)} with the default options.
   */
  default void propose(int group, byte[] value, ProposeCallback callback) {
    propose(group, value, ProposeOptions.DEFAULT, callback);
  }

  /**
   * Like {@link #propose(int, byte[], ProposeOptions, ProposeCallback)}, and returns the result as
   * a future. The future never completes exceptionally: the {@link Status} of the result describes
   * failures.
   *
   * <p>By default, a single loop, whose thread may change, completes the futures of all groups, and
   * runs their dependent actions, such as those of {@code thenApply}. An action that blocks
   * therefore delays the results of all groups. Pass such an action to {@code thenApplyAsync} with
   * an executor, or set {@link NodeOptions#callbackExecutor}.
   */
  CompletableFuture<ProposeResult> propose(int group, byte[] value, ProposeOptions options);

  /** Calls {@link #propose(int, byte[], ProposeOptions)} with the default options. */
  default CompletableFuture<ProposeResult> propose(int group, byte[] value) {
    return propose(group, value, ProposeOptions.DEFAULT);
  }

  /**
   * Asks the first {@link QueryMachine} of a group a question. It works on every node for a managed
   * group, and on the nodes that host it for a static one.
   *
   * @param group the id of the group
   * @param question the bytes for {@link QueryMachine#query}; the array is copied
   * @param consistency how recent the state must be. With {@link ReadConsistency#LOCAL}, a node
   *     that is not a member asks one that is.
   * @return the answer. The future fails with {@link NodeException}: with {@link Status#CONFLICT}
   *     if the machine has thrown an exception or the group has no such machine, and otherwise as
   *     for {@link LocalReplica#readBarrier}.
   */
  CompletableFuture<byte[]> query(int group, byte[] question, ReadConsistency consistency);

  /**
   * Like {@link #query(int, byte[], ReadConsistency)}, but asks one of several machines of a group.
   *
   * @param machineId the {@link StateMachine#machineId} of a {@link QueryMachine}
   */
  CompletableFuture<byte[]> query(
      int group, int machineId, byte[] question, ReadConsistency consistency);

  /**
   * Returns the change feeds: those of all managed groups, and those of the static groups of this
   * node.
   */
  @Override
  Feeds feeds();

  /**
   * Returns whether this node can serve all its groups, and if not, the reasons. A group can be
   * served if it has a master that this node is connected to, and this node accepts proposals and
   * is not far behind the others. In a group without a master (see {@link GroupOptions#useMaster}),
   * a majority of the members must be available instead.
   *
   * <p>The result also has {@linkplain Health#warnings warnings}. The call is cheap, and {@link
   * Health#isReady} can be used for a readiness probe.
   */
  Health health();

  /**
   * Waits until this node can serve all its groups. A managed node does not wait for groups that
   * are broken everywhere, or only on other nodes: see {@link Health#isFit}. Call it after the
   * start. Before the next node of a rolling restart is stopped, also call {@link
   * ClusterControl#checkStop}.
   *
   * <p>The future stays incomplete while a managed replica tries a command again, is rebuilt or
   * cannot be opened. It fails if a static replica waits at a command.
   *
   * @return completed when {@link #health} is ready for the first time after the call. The future
   *     fails with {@link NodeException} if the node is closed, or a group has halted on it. On a
   *     managed node, a halt counts only if the group works on another member, or all groups have
   *     halted.
   */
  CompletableFuture<Void> ready();

  /**
   * Returns the totals of this node over all its groups, for monitoring systems. The call reads
   * only the groups that have changed since the last one. It also works after the node was closed.
   */
  NodeStatistics statistics();

  /** Returns the formats that this node writes and reads. */
  Formats formats();

  /**
   * Returns the calls of an operator, for this node and all others: changes of members and masters,
   * checkpoints, groups, upgrades and reports.
   */
  ClusterControl control();

  /** Stops the node. Calls {@link #close(Duration)} with a timeout of ten seconds. */
  @Override
  void close();

  /**
   * Stops the node. It first hands over the groups that it leads, which takes up to five seconds.
   * Then it ends pending proposals with {@link Status#STOPPED} and frees its threads, port and
   * files. The method waits until all this is done. So it also waits for state machines and
   * callbacks that are running. A second call only waits. An ephemeral node {@linkplain
   * ManagedOptions#drainTimeout moves its replicas away} before these steps.
   *
   * <p>If a machine or callback has not returned after the timeout, the node logs the stack of its
   * thread, and stops waiting for it. The node then closes within a few seconds. The thread is a
   * daemon, and ends when the machine or callback returns. No machine is called any more, and the
   * port is free. The data directory is unlocked too, unless a machine is writing or loading a
   * checkpoint: then it stays locked until that machine returns.
   *
   * <p>Each {@link CloseableMachine} is closed. If one of its calls outlasts the timeout, it is
   * closed when that call returns.
   *
   * <p>A shutdown hook can close the node. {@code System.exit} waits for this hook. So if a machine
   * or callback has called {@code System.exit} on a thread of the library, the node does not wait
   * for that machine or callback.
   *
   * <p>If a machine or callback calls this method on a thread of the library, the method returns
   * immediately. The node closes after the machine or callback has returned.
   *
   * @param timeout the longest time to wait for machines and callbacks
   * @return whether the node has stopped completely; false if a machine or callback has not
   *     returned, or has called this method. A later call returns true when it has returned.
   */
  boolean close(Duration timeout);
}
