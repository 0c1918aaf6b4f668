package io.github.skywalker.api;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/**
 * The calls of an operator that concern one node: see {@link ClusterControl#on}.
 *
 * <p>Thread: any. No method blocks. The futures of the own node are completed on the callback
 * executor, and those of other nodes on the thread of the control.
 *
 * <p>A call for another node can also end with {@link Status#UNAVAILABLE} if that node is not
 * connected, or runs an earlier version that lacks the call, and with {@link Status#TIMEOUT}. The
 * status is in the result if the call has one for a single group; otherwise the future fails with
 * {@link NodeException}.
 *
 * <p>Programs do not implement this interface; later versions add methods.
 */
public interface NodeControl {

  /**
   * Transfers the mastership of a group to another member. The node first finishes its open
   * instances. Waiting proposals are forwarded to the successor.
   *
   * @param group the id of the group
   * @return {@link Status#OK} when a successor was named; {@link Status#NOT_MASTER} if the node is
   *     not master
   */
  CompletableFuture<ControlResult> retireMaster(int group);

  /**
   * Moves the mastership of a group to the given member, like {@link #retireMaster}. The node must
   * be the master; {@link ClusterControl#moveMaster} finds it, and also keeps the group with the
   * member. After this call, {@linkplain GroupOptions#balanceMaster balancing} may move it again.
   *
   * @param group the id of the group
   * @param nodeId the id of the member that becomes master
   * @return {@link Status#OK} when the member was told to take over, or if it is the node, which is
   *     master already; {@link Status#NOT_MASTER}, with the address of the master, if the node is
   *     not master; {@link Status#INVALID_NODE} if the given node is not a member, is not connected
   *     or does not vote; {@link Status#NOT_CAUGHT_UP} if it lags; {@link Status#CONFLICT} while
   *     another transfer is in progress. The detail states the reason.
   */
  CompletableFuture<ControlResult> moveMaster(int group, int nodeId);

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
   * Stops the deletion of old log entries of a group on the node, until {@link #resumeLogCleaner}
   * or the next start. Use it to let a node that was away learn from the log when it returns.
   * Backups do not need it.
   *
   * @return {@link Status#INVALID_NODE} if the group is not open on the node
   */
  CompletableFuture<ControlResult> pauseLogCleaner(int group);

  /**
   * Ends the effect of {@link #pauseLogCleaner}: old log entries are deleted again.
   *
   * @return {@link Status#INVALID_NODE} if the group is not open on the node
   */
  CompletableFuture<ControlResult> resumeLogCleaner(int group);

  /**
   * Stores the present addresses of the members in the membership of all groups of the node. Call
   * it on each node after members have moved to new addresses, or if the node warns that an address
   * in the log does not work.
   *
   * <p>The present address of a member is the one that it states itself or, if the node cannot
   * connect to it there, the one at which the two are connected. A member that is not connected
   * keeps its address in the log. So does the node, unless it is the only member: only the others
   * know whether its address works.
   *
   * @return the result for each group of the node, as for {@link ClusterControl#changeEverywhere}.
   *     The call can be repeated.
   */
  CompletableFuture<SortedMap<Integer, ControlResult>> updateAddresses();

  /**
   * Permanently removes a group from the node and frees its resources. Only the promised ballot is
   * kept, because votes must not be forgotten.
   *
   * <p>If the node is a member of the group, first remove it from the membership, and wait until
   * {@link LocalReplica#membership} on the node shows that. Otherwise the group loses a voter.
   *
   * @param group the id of the group
   * @return completed when the removal is on disk and the state machines are no longer called.
   *     Pending proposals end with {@link Status#STOPPED}. The future fails with {@link
   *     NodeException} and one of these statuses:
   *     <ul>
   *       <li>{@link Status#NOT_CAUGHT_UP}: the remaining members may still need the vote of the
   *           node for its own removal. Nothing has changed. Call again when they have chosen
   *           another value. The status also tells that the node is no member, and has the last
   *           working state or one in dispute.
   *       <li>{@link Status#CONFLICT}: the node is another one, and still a member.
   *       <li>{@link Status#HALTED}: the log has failed. The group may exist again after the next
   *           start.
   *     </ul>
   */
  CompletableFuture<Void> removeGroup(int group);

  /**
   * Runs an operation of the command {@code skywalker} on the node, for a shell of your own. The
   * manual lists the operations, and the package {@code paxos.admin} their fields.
   *
   * @param operation for example {@code report}
   * @param arguments the words for its parameters
   * @return the rows of this node alone. A value is a {@code String}, a {@code Long}, a {@code
   *     Boolean}, or a list of strings.
   * @throws IllegalArgumentException if the operation is unknown, or an argument is invalid
   */
  CompletableFuture<List<Map<String, Object>>> run(String operation, List<String> arguments);

  /**
   * Passes a request to the {@link NodeExtension} of the node with a name.
   *
   * @return its answer. The future also fails if the node lacks the extension.
   */
  CompletableFuture<byte[]> callExtension(String name, byte[] request);
}
