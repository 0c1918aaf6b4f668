package io.github.skywalker.api;

import java.time.Duration;
import java.util.List;

/**
 * The state of a node as a whole, and of some of its groups. See {@link ClusterControl#report}.
 *
 * @param node the id and the address of the node
 * @param libraryVersion the version of the library that it runs
 * @param uptime the time since the start of the node
 * @param isClosing whether the node has begun to close
 * @param haltedGroups the number of groups that have halted on the node
 * @param diskBytes the size of the disk with the data directory; 0 if it is unknown, or the node
 *     keeps its data in memory
 * @param freeDiskBytes the free space of this disk
 * @param statistics the totals of the node over all its groups
 * @param problems the reasons why the node cannot serve some groups, at most {@link #MAX_PROBLEMS}
 * @param foundGroups the number of groups that match the search
 * @param shownGroups the selected part of them
 * @param warnings the texts of {@link Health#warnings}, at most {@link #MAX_PROBLEMS}
 * @param notes sentences about checks that the node cannot make; only nodes of 0.8.0 have any
 */
public record NodeReport(
    Member node,
    String libraryVersion,
    Duration uptime,
    boolean isClosing,
    int haltedGroups,
    long diskBytes,
    long freeDiskBytes,
    NodeStatistics statistics,
    List<Problem> problems,
    int foundGroups,
    List<GroupState> shownGroups,
    List<String> warnings,
    List<String> notes) {

  /** The most problems in one report. */
  public static final int MAX_PROBLEMS = 20;

  /** Copies the lists. */
  public NodeReport {
    problems = List.copyOf(problems);
    shownGroups = List.copyOf(shownGroups);
    warnings = List.copyOf(warnings);
    notes = List.copyOf(notes);
  }

  /**
   * Whether the node can serve all its groups. {@link Health#isReady} asks less of a managed node.
   */
  public boolean isReady() {
    return problems.isEmpty() && !isClosing;
  }

  /** The kind of a problem. Later versions may add constants. */
  public enum ProblemKind {
    /** The groups have halted on this node. Only a restart can change that. */
    HALTED,
    /** The groups have no master, or the node is not connected to it. */
    NO_MASTER,
    /** The node refuses proposals, for example because its disk is full. */
    REFUSES,
    /** The state machines of the node lag behind the group. */
    LAGS,
    /** Another kind, such as a machine that hangs, or one that only a later version knows. */
    OTHER,
    /** Another node holds a different value than this one has executed. */
    DISPUTED
  }

  /**
   * A reason why the node cannot serve some of its groups.
   *
   * @param kind the kind of the problem
   * @param groups the number of groups
   * @param text the groups and the reason, as {@link Health.Problem#toString} returns them
   */
  public record Problem(ProblemKind kind, int groups, String text) {}

  /**
   * The state of one group, as the reporting node knows it.
   *
   * @param group the id of the group
   * @param master the id of the master; 0 if there is none
   * @param members the ids of the members
   * @param chosenUpTo the highest instance such that the node knows the values of it and all below
   * @param lag the number of instances by which the state machines of the node are behind the
   *     newest instance that any node has reported
   * @param pendingProposals the number of proposals that wait on the node for their result
   * @param checkpointInstance the instance of the newest checkpoint on disk; 0 if there is none
   * @param problem the reason why the node cannot serve the group; empty if it can
   */
  public record GroupState(
      int group,
      int master,
      List<Integer> members,
      long chosenUpTo,
      long lag,
      int pendingProposals,
      long checkpointInstance,
      String problem) {

    /** Copies the members. */
    public GroupState {
      members = List.copyOf(members);
    }
  }
}
