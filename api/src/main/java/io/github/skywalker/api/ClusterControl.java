package io.github.skywalker.api;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;

/**
 * Observes and controls all nodes of a cluster from one of them. See {@link Node#control}.
 *
 * <p>Thread: any. No method blocks. The futures are completed on a thread that the node uses only
 * for this interface, so the answers arrive even if a callback or a disk blocks. Do not block this
 * thread for long.
 */
public interface ClusterControl {

  /** The most groups in one {@link NodeReport}. */
  int MAX_SHOWN_GROUPS = 100;

  /**
   * Returns the members and followers of all groups of this node, including this node itself. Reads
   * all groups, so it takes some milliseconds if there are thousands.
   */
  SortedSet<Member> nodes();

  /**
   * Returns the state of a node.
   *
   * @param nodeId the id of any node of the cluster
   * @param shown selects the groups that the report lists
   * @return the report. The future fails with {@link NodeException} if the node is not connected or
   *     does not answer within three seconds; the message gives the reason. The status is {@link
   *     Status#INVALID_NODE} if the node runs version 0.1.0, which cannot answer.
   */
  CompletableFuture<NodeReport> report(int nodeId, GroupSelection shown);

  /**
   * Transfers the mastership of a group, like {@link Node#transferMaster}. The call works on every
   * node: it is passed on to the master.
   *
   * @param group the id of the group
   * @param nodeId the id of the member that becomes master
   */
  CompletableFuture<ProposeResult> transferMaster(int group, int nodeId);

  /**
   * Makes this node, and all nodes that are connected to it, share the masters of their groups
   * evenly now. This includes the groups with {@link GroupOptions#balanceMaster} false, whose
   * masters otherwise stay where they are. The masters move during the next seconds.
   *
   * @return {@link Status#OK} when all nodes have begun; otherwise a refusal, whose detail names
   *     the nodes that have not
   */
  CompletableFuture<ProposeResult> balanceMasters();

  /**
   * Takes a checkpoint of a group on any node, like {@link Node#checkpoint}.
   *
   * @param nodeId the id of the node that writes the checkpoint
   * @param group the id of the group
   * @return {@link Status#OK} with the instance of the checkpoint, or a refusal with the reason.
   *     {@link Status#TIMEOUT} if writing takes longer than a minute; the node then continues.
   */
  CompletableFuture<ProposeResult> checkpoint(int nodeId, int group);

  /**
   * Asks whether a node can be stopped now without stopping a group. That is so if each group in
   * which the node is a member keeps a majority of other members that are connected to the node,
   * have opened the group, vote in it, have caught up, and are not closing.
   *
   * <p>The answer reserves nothing: stop one node at a time. A member that has failed without
   * closing its connections counts for up to one more lease.
   *
   * @param nodeId the id of any node of the cluster
   * @return the answer of that node. The future fails with {@link NodeException} as for {@link
   *     #report}, and if the node runs version 0.2.0.
   */
  default CompletableFuture<StopCheck> checkStop(int nodeId) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("This node cannot check a stop"));
  }

  /**
   * Returns the groups that are open on connected nodes but not on this one, each with the ids of
   * these nodes. A group with the id of an own group and other founders counts too. Calls that work
   * on all groups of this node do not cover them.
   */
  default SortedMap<Integer, SortedSet<Integer>> otherGroups() {
    return Collections.emptySortedMap();
  }

  /**
   * Selects some groups of a node, because there can be thousands. Groups with a problem come
   * first, then the others by id.
   *
   * @param search a number that the id of the group begins with, or a text that its problem
   *     contains, ignoring case; empty for all groups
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
