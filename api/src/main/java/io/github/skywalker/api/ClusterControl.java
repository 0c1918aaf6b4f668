package io.github.skywalker.api;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;

/**
 * The calls of an operator, for all nodes of a cluster. See {@link Node#control}. Calls that
 * concern the cluster or a group are here; those that concern one node are in {@link NodeControl}.
 *
 * <p>Thread: any. No method blocks. Reports, {@link #checkStop}, {@link #moveMaster} and {@link
 * #shareMasters} are completed on a thread that the node uses only for this interface, so the
 * answers arrive even if a callback or a disk blocks. Do not block this thread for long. The other
 * futures are completed on the callback executor.
 */
public interface ClusterControl {

  /**
   * The file of {@link #readCheckpoint} from which {@code ClusterBackup} reads the log of a group
   * with messages. Only that class knows its offsets and its content, and a piece can be longer
   * than requested.
   */
  int LOG_FILE = Integer.MAX_VALUE;

  /** The most groups in one {@link NodeReport}. */
  int MAX_SHOWN_GROUPS = 100;

  /**
   * Returns the nodes and groups of a managed cluster.
   *
   * @throws NodeException if this node lacks {@link NodeOptions#managed}
   */
  Catalog catalog();

  /**
   * Founds a new cluster, like {@code skywalker init}: with the empty nodes at the {@link
   * ManagedOptions#join} addresses, or with the founding members of the static groups, on one of
   * which you call it. All of them must run. It changes nothing if the node finds an existing
   * cluster.
   *
   * <p>Call it once, at the request of an operator. A program that calls it at each start founds a
   * second cluster when these nodes have lost their disks.
   *
   * @return the id of a managed cluster, or the name of a static one. The future fails with {@link
   *     Status#UNAVAILABLE} if one of these nodes does not answer or agree within ten seconds, plus
   *     the {@link ManagedOptions#foundingDelay} in a managed cluster.
   */
  default CompletableFuture<String> foundCluster() {
    return catalog().foundCluster();
  }

  /**
   * Returns the replica of a group on this node, also while it has none: {@link LocalReplica#of}.
   */
  LocalReplica replica(int group);

  /** Returns the calls that concern this node. */
  default NodeControl local() {
    return on(0);
  }

  /**
   * Returns the calls that concern one node.
   *
   * @param nodeId the id of any node of the cluster; 0 for this node
   */
  NodeControl on(int nodeId);

  /**
   * Returns the members and followers of all groups of this node, including this node itself. In a
   * managed cluster, these are all its nodes, except those that were drained and stopped. Reads all
   * groups, so it takes some milliseconds if there are thousands.
   */
  SortedSet<Member> nodes();

  /**
   * Whether this node or another one is a {@link NodeOptions#witness}. A service uses it to keep
   * witnesses out of the lists of servers for its clients. Returns at once.
   *
   * @return false for a node that was not connected to this one since its start. In a managed
   *     cluster, {@link Catalog#layout} has the roles of all nodes.
   */
  boolean isWitness(int nodeId);

  /**
   * Returns the {@link NodeOptions#attributes} of this node or another one, ordered by name. The
   * call sends no message: nodes exchange their attributes when they connect. For a node that is
   * down, the result is that of its last connection.
   *
   * <pre>{@code
   * replica.master().map(master -> node.control().attributes(master.member().nodeId()).get("service"));
   * }</pre>
   *
   * @return an unmodifiable map. It is empty if the node has no attributes, or has not been
   *     connected since this node started.
   */
  Map<String, String> attributes(int nodeId);

  /**
   * Whether this node has heard from a node within the last {@link NodeOptions#lease}, also if the
   * connection has closed since. True for this node itself. A service uses it to tell whether it is
   * cut off from a majority, or only waits for an election. Returns at once.
   */
  boolean hears(int nodeId);

  /** Returns the options with which this node runs. */
  NodeOptions options();

  /**
   * The end of the contact with a node.
   *
   * @param silence the time since its last heartbeat
   * @param hasClosed whether its process has closed in order
   */
  record LastContact(Duration silence, boolean hasClosed) {}

  /**
   * Returns when this node has last heard from another one; empty if it has not since its own
   * start. Returns at once.
   */
  Optional<LastContact> lastContact(int nodeId);

  /**
   * Returns the number of instances that a node has not learned in a group, by the heartbeats that
   * this node has got. It is 0 unless the node has been behind another one for a lease, and if the
   * node has never reported the group. Returns at once.
   */
  long lag(int group, int nodeId);

  /**
   * Returns the state of a node.
   *
   * @param nodeId the id of any node of the cluster
   * @param shown selects the groups that the report lists
   * @return the report. The future fails with {@link NodeException} if the node is not connected or
   *     does not answer within three seconds; the message gives the reason.
   */
  CompletableFuture<NodeReport> report(int nodeId, GroupSelection shown);

  /**
   * Moves the mastership of a group, like {@link NodeControl#moveMaster}. The call works on every
   * node: it is passed on to the master. It succeeds when the member leads, and ends with {@link
   * Status#TIMEOUT} if that takes four leases.
   *
   * <p>To even out the masters, the member then hands over other groups, and keeps this one until
   * {@link #shareMasters}. If the group prefers another member, it moves again, and the detail of
   * the result says so.
   *
   * @param group the id of the group
   * @param nodeId the id of the member that becomes master
   */
  CompletableFuture<ControlResult> moveMaster(int group, int nodeId);

  /**
   * Makes this node, and all nodes that are connected to it, share the masters of their groups
   * evenly now. This includes the groups with {@link GroupOptions#balanceMaster} false, whose
   * masters otherwise stay where they are. The masters move during the next seconds. A node that
   * still catches up gets its share afterwards.
   *
   * @return {@link Status#OK} when all nodes have begun; otherwise a refusal, whose detail names
   *     the nodes that have not
   */
  CompletableFuture<ControlResult> shareMasters();

  /**
   * Changes the voters of a group. All changes take effect together, or none does.
   *
   * @param group the id of the group
   * @param expectedVersion the {@link Membership#version} to which the changes apply
   * @param changes the changes, at least one; each node id may occur in only one of them
   * @return {@link Status#OK} when this node has executed the change; {@link Status#CONFLICT} if
   *     the membership has another version, or a new member has reported a {@link
   *     StateMachine#version} that is too old for the group; {@link Status#NOT_CAUGHT_UP} if the
   *     group could not continue, because no majority of the new members is caught up, or would
   *     lose its last working state or one in dispute; otherwise as for a proposal
   */
  default CompletableFuture<ControlResult> changeMembership(
      int group, long expectedVersion, List<MembershipChange> changes) {
    return changeMembership(group, expectedVersion, changes, false);
  }

  /**
   * Like {@link #changeMembership(int, long, List)}, and can force the change.
   *
   * @param group the id of the group
   * @param expectedVersion the {@link Membership#version} to which the changes apply
   * @param changes the changes, at least one
   * @param force whether to make the change even if the group loses a state that it needs, or no
   *     majority of the new members is caught up. The group makes no progress without such a
   *     majority.
   * @return as {@link #changeMembership(int, long, List)}
   */
  CompletableFuture<ControlResult> changeMembership(
      int group, long expectedVersion, List<MembershipChange> changes, boolean force);

  /**
   * Makes the same membership change in all static groups of this node. In each group, it makes
   * only the part that is still missing. So the call can be repeated, on this node or another one,
   * until all groups are changed.
   *
   * <ul>
   *   <li>A new member must have caught up: it must hold all values that were chosen when the
   *       method began to change the group. The method waits for this up to {@link
   *       GroupOptions#proposeTimeout} in each group. First start the new node as a follower of the
   *       groups ({@link GroupOptions.Builder#follow}). If it has much to learn, watch its progress
   *       with {@link LocalReplica#report}, and call this method again.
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
  CompletableFuture<SortedMap<Integer, ControlResult>> changeEverywhere(MembershipChange change);

  /**
   * Opens a group on this node while it is running. The node does not remember this: at the next
   * start, add the group to {@link NodeOptions#groups}, or call this method again. A group that was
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
   * Reads a piece of a checkpoint of this node, for a backup. The class {@code ClusterBackup} makes
   * a complete backup with this method. After each call, this node keeps the checkpoint for at
   * least 30 seconds.
   *
   * @param group the id of the group
   * @param instance the instance of the checkpoint, as {@link NodeControl#checkpoint} has returned
   *     it
   * @param file 0 for the manifest, the position of a file in the manifest, from 1 up, or {@link
   *     #LOG_FILE}
   * @param offset where the piece begins in the file
   * @param length the size of the piece; at most half of {@link NodeOptions#maxFrameBytes} is read
   * @return the piece. It is shorter than requested at the end of the file. The future fails with
   *     {@link NodeException} if the checkpoint does not exist any more or cannot be read.
   */
  CompletableFuture<byte[]> readCheckpoint(
      int group, long instance, int file, long offset, int length);

  /**
   * Reads the notes with one key from the {@linkplain GroupOptions#historyTime history} that this
   * node has of a group, backwards. The group may have left the node. Where this node has a gap,
   * another one may continue. A replica that serves nothing in a {@link Dispute} refuses. Programs
   * use the commands {@code history} and {@code restore-key} of the tool instead.
   *
   * @param from {@link HistoryPage.Position#at} an instance, or {@link HistoryPage#next}
   * @param sinceMillis the instances before this time of the group are not needed
   * @return a page with less than 1 MiB, which may be empty before the last one
   */
  CompletableFuture<HistoryPage> readHistory(
      int group, byte[] key, HistoryPage.Position from, long sinceMillis);

  /**
   * Carries out one step in the creation of a group from a state. Only the class {@code
   * GroupImport} knows the content of a step and of its result.
   *
   * @return the result. The future fails with {@link NodeException} if the step is refused.
   * @throws IllegalArgumentException if the bytes are no step
   */
  CompletableFuture<byte[]> importStep(byte[] step);

  /**
   * Switches the whole cluster to the newest format of data directories and messages. Call it after
   * all nodes have been upgraded.
   *
   * <p>Afterwards, no node can be started with an earlier version of the library. Before the call,
   * this is possible, and features that need the newest format are refused.
   *
   * @return the formats, when all nodes use the newest one. The future fails with {@link
   *     NodeException} if a member or follower of any group is not connected, or runs an earlier
   *     version; the message names it. The call can be repeated. If a node fails during the call,
   *     some nodes may already use the newest format.
   */
  CompletableFuture<Formats> finalizeUpgrade();

  /**
   * Sets the time of a group to the clock of this node. Call it when {@link Node#health} reports
   * that the time is ahead, or that the clocks have jumped, and the clocks are right. It has no
   * effect otherwise, so it can be repeated.
   *
   * <p>This is the only way in which {@link Execution#time} decreases. Times that the machines have
   * stored stay as they are. Requests with an id that the group remembers are not executed again.
   * The nodes also follow the jump of their clocks in all other groups, but only this group is set
   * back.
   *
   * <p>For 2 s after the call, proposals with new ids from {@link RequestId#create} may end with
   * {@link Status#TIMEOUT}. They also do so when the dates come of the ids that the group has
   * executed and forgotten while it was ahead. Calls without an id, and ids of callers, keep
   * working.
   *
   * <p>A group that is at most a minute ahead needs no call. If one of three nodes is down and the
   * other two clocks differ, the time continues from its last value or follows the earlier clock.
   * If that one is wrong, set it, or start the third node.
   *
   * @param group the id of the group
   * @return {@link Status#OK}, with the old and the new time in its detail. {@link
   *     Status#UNAVAILABLE} if the clock of this node does not agree with a majority of the
   *     members. Otherwise a status of {@link Node#propose}.
   */
  CompletableFuture<ControlResult> resetTime(int group);

  /**
   * Returns the versions of a group's machines, ordered by machine id.
   *
   * @param group the id of the group
   * @throws NodeException if the group is not open on this node
   */
  List<MachineVersion> versions(int group);

  /**
   * Raises the group's version of each machine to the highest {@link StateMachine#version} on its
   * nodes. Call it after a rollout if {@link GroupOptions#autoRaiseVersions} is false. Afterwards,
   * a node with an older machine cannot run the group. The call can be repeated. For a managed
   * group, it works on every node; for a static one, on its members.
   *
   * @param group the id of the group
   * @return {@link Status#OK} if the group has these versions now. {@link Status#UNAVAILABLE} if a
   *     member or a connected follower has a lower version, or a member is down or does not vote;
   *     the detail names the nodes, and no version has risen. Otherwise a status of {@link
   *     Node#propose}.
   */
  CompletableFuture<ControlResult> raiseVersions(int group);

  /**
   * Returns the command at which a machine of a group has failed on this node, with its bytes. Asks
   * the other replicas whether they have failed too, which takes up to two seconds.
   *
   * @param group the id of a group with a replica on this node
   * @return the future fails with {@link NodeException} if this node has no such replica, or none
   *     of its machines has failed
   */
  CompletableFuture<FailedCommand> failedCommand(int group);

  /**
   * Skips a command at which the machines of all replicas have failed. The decision is in the log
   * of the group, so no replica ever executes the command. All other commands are executed.
   *
   * <p>Each replica discards its machines, and builds their state from a checkpoint and the log. A
   * managed replica does that by itself. The nodes of a static group must be restarted. The call
   * can be repeated. Do not restart a node while it runs.
   *
   * <p>{@link GroupType#removed} must delete the files of a machine for that. A skipped command
   * fails again if it is proposed again, also with the same request id.
   *
   * @param group the id of a group of which this node is a member
   * @param instance the {@link FailedCommand#instance}
   * @param command the {@link FailedCommand.Command#number}
   * @param down the members that may be {@link FailedCommand.State#DOWN}. If one of them has
   *     executed the command, it discards that state when it returns.
   * @return {@link Status#OK} when the decision is in the log. {@link Status#CONFLICT} if this is
   *     not the failed command, or a replica has executed it. {@link Status#NOT_CAUGHT_UP} if a
   *     replica has not reached it yet. {@link Status#UNAVAILABLE} if a member is down and not
   *     named. Otherwise a status of {@link Node#propose}.
   */
  CompletableFuture<ControlResult> skipCommand(
      int group, long instance, int command, Set<Integer> down);

  /**
   * Describes the difference between the states of a group.
   *
   * @param group the id of a group of which this node has a full replica
   * @return empty if the group has no dispute. Fails with {@link Status#INVALID_NODE} if this node
   *     has no such replica.
   */
  CompletableFuture<Optional<Dispute>> dispute(int group);

  /**
   * Names the replica whose state is right, and so ends a {@link Dispute}, or the wait of replicas
   * at a command that the named one has executed. The running replicas write checkpoints, and an
   * entry in the log then names that of this node. All other replicas <b>lose their states</b>, and
   * load that checkpoint or a later one of the same state. A node that is down does so when it
   * returns. Machines without checkpoints execute their logs again instead, and a new dispute
   * begins if they do not reach the named digest.
   *
   * <p>The call can be repeated. If it has named the wrong node, or that node is lost, name another
   * one whose state is not replaced yet.
   *
   * @param group the id of a group of which this node has a full replica
   * @param nodeId the node with the right state
   * @return {@link Status#OK} when the decision is in the log; the transfers follow. {@link
   *     Status#CONFLICT} if there is nothing to decide, another call has named another node, the
   *     named replica is empty or its machines have stopped, or the upgrade from 0.8.0 is not
   *     finalized. {@link Status#UNAVAILABLE} if that replica does not answer, lags or cannot write
   *     the checkpoint, if the members change during the call, or if the group has no majority. In
   *     the last case, the decision can still take effect later. {@link Status#INVALID_NODE} if the
   *     named node is no full member, and has no running replica.
   */
  CompletableFuture<ControlResult> resolveDispute(int group, int nodeId);

  /**
   * Asks whether a node can be stopped now without stopping a group. That is so if each group in
   * which the node is a member keeps a majority of other members that are connected to the node,
   * have opened the group, vote in it, have caught up, and are not closing.
   *
   * <p>A member whose machines run also needs another such member that has learned all its values.
   * The call waits up to a lease for that member to report them. In the same time, the node
   * compares its states with those of the running full members. If that takes longer, repeat the
   * call. A replica whose state is in dispute is never safe to stop.
   *
   * <p>The answer reserves nothing: stop one node at a time. A member that has failed without
   * closing its connections counts for up to one more lease.
   *
   * @param nodeId the id of any node of the cluster
   * @return the answer of that node. The future fails with {@link NodeException} as for {@link
   *     #report}.
   */
  CompletableFuture<StopCheck> checkStop(int nodeId);

  /**
   * Returns the groups that are open on connected nodes but not on this one, each with the ids of
   * these nodes. A group with the id of an own group and other founders counts too. Calls that work
   * on all groups of this node do not cover them.
   */
  SortedMap<Integer, SortedSet<Integer>> otherGroups();

  /** Returns the answer of {@link NodeOptions#backupGuard}. A witness asks a full node. */
  CompletableFuture<String> backupStamp();

  /**
   * Tells a listener of the commands and queries that this node serves from now on.
   *
   * @return removes the listener
   */
  Runnable listen(RequestListener listener);

  /**
   * Selects some groups of a node, because there can be thousands. Groups with a problem come
   * first, then the others by {@linkplain Layout#NAME_ORDER name}, or by id if they are static.
   *
   * @param search a number that the id of the group begins with, or a text that its name contains,
   *     ignoring case. A text that is no number also finds problems. Empty for all groups
   * @param first the number of groups to skip
   * @param count the most groups to return, at most {@link #MAX_SHOWN_GROUPS}
   */
  record GroupSelection(String search, int first, int count) {

    /** No groups. */
    public static final GroupSelection NONE = new GroupSelection("", 0, 0);

    private static final int MAX_SEARCH = 100;

    /**
     * Checks the numbers.
     *
     * @throws IllegalArgumentException if a number is out of range, or the text is too long
     */
    public GroupSelection {
      Checks.that(
          search.length() <= MAX_SEARCH,
          "The text to search for may have " + MAX_SEARCH + " characters; got " + search.length());
      Checks.atLeast("GroupSelection.first", first, 0);
      Checks.between("GroupSelection.count", count, 0, MAX_SHOWN_GROUPS);
    }
  }
}
