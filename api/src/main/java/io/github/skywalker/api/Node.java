package io.github.skywalker.api;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A running node of a cluster. It hosts any number of groups.
 *
 * <p>Thread: any. No method blocks, except {@link #close()} and {@link #close(Duration)}. The
 * futures that the methods return are completed on the callback executor. If a call is refused, its
 * future may already be complete. The threads of a node are daemons: they do not keep the JVM
 * alive.
 */
public interface Node extends AutoCloseable {

  /** The id of this node, and the address that other nodes connect to. */
  Member self();

  /**
   * The name of the cluster, from {@link NodeOptions#clusterName}. An implementation without one
   * returns an empty string.
   */
  default String clusterName() {
    return "";
  }

  /** The ids of the groups that are open on this node. */
  SortedSet<Integer> groups();

  /**
   * Proposes a value. If it is chosen, the group's state machine executes it exactly once on every
   * node. All nodes execute the values of a group in the same order. Values that were proposed on
   * this node are executed in the order of the calls.
   *
   * @param group the id of the group
   * @param value the proposed bytes. The array is not copied: do not change it before the callback
   *     is called.
   * @param options the state machine, the timeout, and the required master version
   * @param callback receives the result; called exactly once
   * @throws NullPointerException if an argument is null; nothing is proposed then
   * @throws IllegalArgumentException if the group does not have the state machine, or has several
   *     and the options name none; nothing is proposed then, and the callback is not called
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
   * <p>By default, a single thread completes the futures of all groups, and runs their dependent
   * actions, such as those of {@code thenApply}. An action that blocks therefore delays the results
   * of all groups. Pass such an action to {@code thenApplyAsync} with an executor, or set {@link
   * NodeOptions#callbackExecutor}.
   */
  default CompletableFuture<ProposeResult> propose(
      int group, byte[] value, ProposeOptions options) {
    CompletableFuture<ProposeResult> future = new CompletableFuture<>();
    propose(group, value, options, future::complete);
    return future;
  }

  /** Calls {@link #propose(int, byte[], ProposeOptions)} with the default options. */
  default CompletableFuture<ProposeResult> propose(int group, byte[] value) {
    return propose(group, value, ProposeOptions.DEFAULT);
  }

  /**
   * Waits until the state machines of this node are recent enough for a read. With {@link
   * ReadConsistency#LINEARIZABLE}, they have then applied everything that any node acknowledged
   * before the call.
   *
   * <p>The machines continue to execute during the read, so a machine that other threads read must
   * be thread-safe.
   *
   * @param group the id of the group
   * @param consistency how recent the state must be
   * @return an instance that the machines have applied. The future fails with {@link NodeException}
   *     if this takes longer than {@link GroupOptions#proposeTimeout}, or the group stops. It fails
   *     immediately, with {@link Status#OVERLOADED}, if {@link GroupOptions#maxPendingReads}
   *     barriers are already waiting.
   */
  CompletableFuture<Long> readBarrier(int group, ReadConsistency consistency);

  /**
   * Runs a function that reads from the machines of a group. It runs between two executions, so the
   * machines need no locks. It delays the next execution, so it must be fast, and it must not wait
   * for the group.
   *
   * <pre>{@code
   * node.read(0, ReadConsistency.LINEARIZABLE, () -> accounts.balance(name));
   * }</pre>
   *
   * @param group the id of the group
   * @param consistency how recent the state must be
   * @param function reads from a machine that was given to this node. Return immutable data or a
   *     copy, because the machine continues afterwards. Thread: apply loop.
   * @return the result of the function. The future fails with the exception of the function, or
   *     with {@link NodeException} as {@link #readBarrier} does.
   */
  default <T extends @Nullable Object> CompletableFuture<T> read(
      int group, ReadConsistency consistency, Callable<T> function) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("This node cannot read between two executions"));
  }

  /**
   * Changes the voters of a group. All changes take effect together, or none does.
   *
   * @param group the id of the group
   * @param expectedVersion the {@link Membership#version} to which the changes apply
   * @param changes the changes, at least one; each node id may occur in only one of them
   * @return {@link Status#OK} when this node has executed the change; {@link Status#CONFLICT} if
   *     the membership has another version; {@link Status#NOT_CAUGHT_UP} if the group could not
   *     continue, because no majority of the new members is caught up; otherwise as for a proposal
   */
  default CompletableFuture<ProposeResult> changeMembership(
      int group, long expectedVersion, List<MembershipChange> changes) {
    return changeMembership(group, expectedVersion, changes, false);
  }

  /**
   * Like {@link #changeMembership(int, long, List)}, and can force the change.
   *
   * @param group the id of the group
   * @param expectedVersion the {@link Membership#version} to which the changes apply
   * @param changes the changes, at least one
   * @param force whether to make the change even if no majority of the new members is caught up.
   *     The group then makes no progress until such a majority is caught up.
   * @return as {@link #changeMembership(int, long, List)}
   */
  CompletableFuture<ProposeResult> changeMembership(
      int group, long expectedVersion, List<MembershipChange> changes, boolean force);

  /**
   * Makes the same membership change in all groups of this node. In each group, it makes only the
   * part that is still missing. So the call can be repeated, on this node or another one, until all
   * groups are changed.
   *
   * <ul>
   *   <li>A new member must have caught up: it must hold all values that were chosen when the
   *       method began to change the group. The method waits for this up to {@link
   *       GroupOptions#proposeTimeout} in each group. First start the new node as a follower of the
   *       groups ({@link GroupOptions.Builder#follow}). If it has much to learn, watch its progress
   *       with {@link #report}, and call this method again.
   *   <li>A replacement is a single change, so the number of members stays the same. If both nodes
   *       are already members, the old one is removed. If the old one is not a member, nothing
   *       changes.
   *   <li>The groups are changed a few at a time. Each change needs a new ballot in its group,
   *       during which proposals wait for about one round trip. They do not fail.
   * </ul>
   *
   * @param change the change; it is never forced
   * @return the result for each group that is open on this node, when all groups have answered:
   *     <ul>
   *       <li>{@link Status#OK}, with the version of the membership that contains the change. This
   *           includes groups in which nothing had to be changed. The detail then gives the reason.
   *           Check it, because a wrong node id has the same result.
   *       <li>{@link Status#NOT_CAUGHT_UP} if the new member has not caught up; the detail says how
   *           far it is.
   *       <li>otherwise as {@link #changeMembership(int, long, List)}
   *     </ul>
   *     The result also has each group that is open only on connected nodes. Such a group is not
   *     changed. Its status is {@link Status#INVALID_NODE} if it lacks the change, with the nodes
   *     on which to repeat the call, and otherwise {@link Status#OK} without a version. It is safe
   *     to repeat the call after any result.
   */
  CompletableFuture<SortedMap<Integer, ProposeResult>> changeEverywhere(MembershipChange change);

  /**
   * Replaces a node with another one in all groups of this node in which it votes. Calls {@link
   * #changeEverywhere} with a {@link MembershipChange.Replace}.
   */
  default CompletableFuture<SortedMap<Integer, ProposeResult>> replaceEverywhere(
      int nodeId, Member by) {
    return changeEverywhere(new MembershipChange.Replace(nodeId, by));
  }

  /**
   * Stores the present addresses of the members in the membership of all groups of this node. Call
   * it on each node after members have moved to new addresses, or if the node warns that an address
   * in the log does not work.
   *
   * <p>The present address of a member is the one that it states itself or, if this node cannot
   * connect to it there, the one at which the two are connected. A member that is not connected
   * keeps its address in the log. So does this node, unless it is the only member: only the others
   * know whether its address works.
   *
   * @return the result for each group of this node, as for {@link #changeEverywhere}. The call can
   *     be repeated.
   */
  default CompletableFuture<SortedMap<Integer, ProposeResult>> updateAddresses() {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("This node cannot update addresses"));
  }

  /**
   * Returns the membership of a group that this node executed last.
   *
   * @throws NodeException if the group is not open on this node
   */
  Membership membership(int group);

  /**
   * Returns the voters and followers of a group, as far as this node knows them, and the newest
   * membership that any node has reported to it.
   *
   * @throws NodeException if the group is not open on this node
   */
  Cluster cluster(int group);

  /**
   * Returns the master of a group that the log of this node records. The log may be behind.
   *
   * @return empty if the group has no master yet, or does not elect one
   * @throws NodeException if the group is not open on this node
   */
  Optional<Master> master(int group);

  /**
   * Whether this node is master of a group at this moment, with a live lease. This is never true on
   * two nodes at the same time, as long as the clock drift stays within {@link
   * NodeOptions#maxClockDriftPpm}.
   *
   * @throws NodeException if the group is not open on this node
   */
  boolean isMaster(int group);

  /**
   * Transfers the mastership of a group to another member. This node first finishes its open
   * instances. Waiting proposals are forwarded to the successor.
   *
   * @param group the id of the group
   * @return {@link Status#OK} when a successor was named; {@link Status#NOT_MASTER} if this node is
   *     not master
   */
  CompletableFuture<ProposeResult> retireMaster(int group);

  /**
   * Transfers the mastership of a group to the given member, like {@link #retireMaster}. Call it on
   * the master. If masters are balanced, the group may move again later: see {@link
   * GroupOptions#balanceMaster}.
   *
   * @param group the id of the group
   * @param nodeId the id of the member that becomes master
   * @return {@link Status#OK} when the member was told to take over, or if it is this node, which
   *     is master already; {@link Status#NOT_MASTER}, with the address of the master, if this node
   *     is not master; {@link Status#INVALID_NODE} if the given node is not a member, is not
   *     connected or does not vote; {@link Status#NOT_CAUGHT_UP} if it lags; {@link
   *     Status#CONFLICT} while another transfer is in progress. The detail states the reason.
   */
  default CompletableFuture<ProposeResult> transferMaster(int group, int nodeId) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("This node cannot choose the next master"));
  }

  /**
   * Takes a checkpoint now, independently of {@link GroupOptions#checkpointInstances}.
   *
   * @param group the id of the group
   * @return the instance of the checkpoint, when it is durable. The future fails with {@link
   *     NodeException} if a state machine of the group does not support checkpoints, nothing was
   *     executed yet, the checkpoint cannot be written, or the group stops.
   */
  CompletableFuture<Long> checkpoint(int group);

  /**
   * Reads a piece of a checkpoint, for a backup. The class {@code ClusterBackup} makes a complete
   * backup with this method. After each call, this node keeps the checkpoint for at least 30
   * seconds.
   *
   * @param group the id of the group
   * @param instance the instance of the checkpoint, as {@link #checkpoint} has returned it
   * @param file 0 for the manifest, or the position of a file in the manifest, from 1 up
   * @param offset where the piece begins in the file
   * @param length the size of the piece; at most half of {@link NodeOptions#maxFrameBytes} is read
   * @return the piece. It is shorter than requested at the end of the file. The future fails with
   *     {@link NodeException} if the checkpoint does not exist any more or cannot be read.
   */
  default CompletableFuture<byte[]> readCheckpoint(
      int group, long instance, int file, long offset, int length) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("This node has no checkpoints"));
  }

  /**
   * Stops the deletion of old log entries of a group on this node, until {@link #resumeLogCleaner}
   * or the next start. Use it to let a node that was away learn from the log when it returns.
   * Backups do not need it.
   *
   * @throws NodeException if the group is not open on this node
   */
  void pauseLogCleaner(int group);

  /**
   * Ends the effect of {@link #pauseLogCleaner}: old log entries are deleted again.
   *
   * @throws NodeException if the group is not open on this node
   */
  void resumeLogCleaner(int group);

  /**
   * Returns the state of a group on this node.
   *
   * @throws NodeException if the group is not open on this node
   */
  GroupReport report(int group);

  /**
   * Returns whether this node can serve all its groups, and if not, the reasons. A group can be
   * served if it has a master that this node is connected to, and this node accepts proposals and
   * is not far behind the others. In a group without a master (see {@link GroupOptions#useMaster}),
   * a majority of the members must be available instead.
   *
   * <p>The result also has warnings about missing replicas and cut links. The call is cheap and can
   * be used for a readiness probe.
   */
  default Health health() {
    throw new UnsupportedOperationException("This node does not report its health");
  }

  /**
   * Waits until this node can serve all its groups. Call it after the start. Before the next node
   * of a rolling restart is stopped, also call {@link ClusterControl#checkStop}.
   *
   * @return completed when {@link #health} is ready for the first time after the call. The future
   *     fails with {@link NodeException} if a group has halted on this node, or the node is closed.
   */
  default CompletableFuture<Void> ready() {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("This node does not report its health"));
  }

  /**
   * Returns the totals of this node over all its groups, for monitoring systems. The call reads the
   * last state of each group, which takes a few milliseconds for thousands of groups. It also works
   * after the node was closed.
   */
  default NodeStatistics statistics() {
    throw new UnsupportedOperationException("This node has no statistics");
  }

  /**
   * Opens a group while the node is running. The node does not remember this: at the next start,
   * add the group to {@link NodeOptions#groups}, or call this method again. A group that was
   * removed from this node cannot be opened again.
   *
   * @param options the options of the group
   * @return completed when the group has read its log and participates. The future fails with
   *     {@link NodeException} if the group is already open on this node, was removed from it, or
   *     has a damaged log.
   * @throws IllegalArgumentException as {@link NodeOptions#checkFits}
   */
  CompletableFuture<Void> createGroup(GroupOptions options);

  /**
   * Permanently removes a group from this node and frees its resources. Only the promised ballot is
   * kept, because votes must not be forgotten.
   *
   * <p>If this node is a member of the group, first remove it from the membership, and wait until
   * {@link #membership} on this node shows that. Otherwise the group loses a voter.
   *
   * @param group the id of the group
   * @return completed when the removal is on disk and the state machines are no longer called.
   *     Pending proposals end with {@link Status#STOPPED}. The future fails with {@link
   *     NodeException} and one of these statuses:
   *     <ul>
   *       <li>{@link Status#NOT_CAUGHT_UP}: the remaining members may still need the vote of this
   *           node for its own removal. Nothing has changed. Call again when they have chosen
   *           another value.
   *       <li>{@link Status#HALTED}: the log has failed. The group may exist again after the next
   *           start.
   *     </ul>
   */
  CompletableFuture<Void> removeGroup(int group);

  /**
   * Returns the formats that this node writes and reads. An implementation with a single format
   * returns format 1.
   */
  default Formats formats() {
    return new Formats(1, 1, true);
  }

  /**
   * Switches the whole cluster to the newest format of data directories and messages. Call it after
   * all nodes have been upgraded. A new cluster does this by itself when a majority of its founders
   * runs.
   *
   * <p>Afterwards, no node can be started with an earlier version of the library. Before the call,
   * this is possible, and features that need the newest format are refused.
   *
   * @return the formats, when all nodes use the newest one. The future fails with {@link
   *     NodeException} if a member or follower of any group is not connected, or runs an earlier
   *     version; the message names it. The call can be repeated. If a node fails during the call,
   *     some nodes may already use the newest format.
   */
  default CompletableFuture<Formats> finalizeUpgrade() {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("This node has a single format"));
  }

  /**
   * Sets the time of a group to the clock of this node. Call it when {@link #health} reports that
   * the time is ahead, or that the clocks have jumped, and the clocks are right. It has no effect
   * otherwise, so it can be repeated.
   *
   * <p>This is the only way in which {@link Execution#time} decreases. Times that the machines have
   * stored stay as they are. Requests with an id that the group remembers are not executed again.
   * The nodes also follow the jump of their clocks in all other groups, but only this group is set
   * back.
   *
   * @param group the id of the group
   * @return {@link Status#OK}, with the old and the new time in its detail. {@link
   *     Status#UNAVAILABLE} if the clock of this node does not agree with a majority of the
   *     members, or {@link Formats#enabled} is below 3. Otherwise a status of {@link #propose}.
   */
  default CompletableFuture<ProposeResult> resetTime(int group) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("This node cannot reset the time"));
  }

  /**
   * Returns an object that observes and controls all nodes of the cluster, for example for an
   * administration page.
   */
  default ClusterControl control() {
    throw new UnsupportedOperationException("This node cannot control other nodes");
  }

  /** Stops the node. Calls {@link #close(Duration)} with a timeout of ten seconds. */
  @Override
  void close();

  /**
   * Stops the node. It first hands over the groups that it leads, which takes up to five seconds.
   * Then it ends pending proposals with {@link Status#STOPPED} and frees its threads, port and
   * files. The method waits until all this is done. So it also waits for state machines and
   * callbacks that are running. A second call only waits.
   *
   * <p>If a machine or callback has not returned after the timeout, the node logs the stack of its
   * thread, and stops waiting for it. The node then closes within a few seconds. The thread is a
   * daemon, and ends when the machine or callback returns. No machine is called any more, and the
   * port is free. The data directory is unlocked too, unless a machine is writing or loading a
   * checkpoint: then it stays locked until that machine returns.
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
   *     returned, or has called this method
   */
  default boolean close(Duration timeout) {
    close();
    return true;
  }
}
