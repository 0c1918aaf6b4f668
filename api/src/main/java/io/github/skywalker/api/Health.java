package io.github.skywalker.api;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The groups that a node cannot serve, the reasons, and whether the node is at fault. See {@link
 * Node#health}.
 *
 * <p>A node is not ready in these cases:
 *
 * <ul>
 *   <li>It starts, lags, rebuilds a replica or refuses proposals. Or it is ephemeral, and closes.
 *   <li>One of its groups has no master. Or one of its {@link ManagedOptions#requiredGroups} does
 *       not exist or has no majority.
 *   <li>It is new, and has not taken over the replicas of nodes that will not return. It also waits
 *       while moves are paused, or a dispute can be decided: an ephemeral node unless its own state
 *       can be named, and another one for groups that lack a member. A group without a majority
 *       holds no node up.
 *   <li>It is new and ephemeral, and has not executed one group of each type.
 *   <li>The types of its release do not fit a group, or it still reads the rows with them.
 *   <li>A replica has stopped or cannot be opened, while the group works on another member. After a
 *       faulty release, that lasts even when the cluster has replaced the replica.
 *   <li>A call of a machine, other than a query, has not returned for 10 s, while the machines of
 *       another member work.
 *   <li>A replica hangs or does not vote, so that its group cannot spare another member.
 * </ul>
 *
 * <p>A dispute leaves a node ready, and so do consumers that lag and unanswered messages, because a
 * restart would not help. A managed node also stays ready if a group is broken everywhere, has no
 * master because its replicas on other running nodes have stopped, or waits for its import. So a
 * release that throws on all nodes, or in a group with one replica, leaves them ready.
 *
 * @param problems the reasons; empty if the node can serve all its groups
 * @param warnings problems that do not keep the node from being ready, each with its cause.
 *     Examples are a full disk, a damaged log, replicas whose states differ, failing checkpoints, a
 *     group that a member has not opened, a cut link, a wrong clock, and a certificate that expires
 *     soon. Later versions may add others.
 * @param brokenGroups the groups of this node that are broken everywhere: their replica has halted,
 *     hangs, waits at a failed command or cannot be opened on this node and on a majority of the
 *     members, and works on no running member
 * @param waitingGroups the groups whose replica on this node waits at a failed command. A restart
 *     of the same release does not change that.
 * @param isFit whether this node can do what its peers can: each of its problems is due to a group
 *     that is broken everywhere, or to the broken replicas of other nodes
 * @param isReady whether the node should get requests, and a rollout may continue. A managed node
 *     is ready if it is fit. A static node is ready if it can serve all its groups.
 */
public record Health(
    List<Problem> problems,
    List<Problem> warnings,
    SortedSet<Integer> brokenGroups,
    SortedSet<Integer> waitingGroups,
    boolean isFit,
    boolean isReady) {

  /**
   * A reason why the node cannot serve some of its groups.
   *
   * @param groups the ids of the groups; empty for a warning about the node itself
   * @param reason for example "no majority of the members is available: node 2=db2:7001 is
   *     unreachable (Connection refused: db2/10.0.0.2:7001)"
   * @param subject the groups in words, for example "groups 0-9, 12". Managed groups have their
   *     names there. Lists only the first groups, if there are many; empty if there is none.
   */
  public record Problem(SortedSet<Integer> groups, String reason, String subject) {

    /** The most ranges of groups in {@link #subject}. */
    private static final int MAX_RANGES = 20;

    /** Copies the groups. */
    public Problem {
      groups = Collections.unmodifiableSortedSet(new TreeSet<>(groups));
    }

    /** Creates a problem whose subject has the numbers of the groups. */
    public static Problem of(SortedSet<Integer> groups, String reason) {
      return new Problem(
          groups,
          reason,
          groups.isEmpty() ? "" : (groups.size() == 1 ? "group " : "groups ") + ranges(groups));
    }

    /** Returns a problem that concerns no particular group. */
    public static Problem ofNode(String reason) {
      return of(new TreeSet<>(), reason);
    }

    /** Returns the subject and the reason, for example "groups 0-9, 12: halted: ...". */
    @Override
    public String toString() {
      return subject.isEmpty() ? reason : subject + ": " + reason;
    }

    private static String ranges(SortedSet<Integer> groups) {
      List<int[]> ranges = new ArrayList<>();
      int named = 0;
      for (int group : groups) {
        int[] last = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
        if (last != null && group == last[1] + 1) {
          last[1] = group;
        } else if (ranges.size() < MAX_RANGES) {
          ranges.add(new int[] {group, group});
        } else {
          break;
        }
        named++;
      }
      String text =
          ranges.stream()
              .map(range -> range[0] == range[1] ? "" + range[0] : range[0] + "-" + range[1])
              .collect(Collectors.joining(", "));
      return named == groups.size() ? text : text + " and " + (groups.size() - named) + " more";
    }
  }

  /** Copies the collections. */
  public Health {
    problems = List.copyOf(problems);
    warnings = List.copyOf(warnings);
    brokenGroups = Collections.unmodifiableSortedSet(new TreeSet<>(brokenGroups));
    waitingGroups = Collections.unmodifiableSortedSet(new TreeSet<>(waitingGroups));
  }

  /** Returns "ready" if the node is, the problems, and then the warnings, one on each line. */
  @Override
  public String toString() {
    return Stream.concat(
            Stream.concat(
                isReady ? Stream.of("ready") : Stream.empty(),
                problems.stream().map(Problem::toString)),
            warnings.stream().map(warning -> "warning: " + warning))
        .collect(Collectors.joining("\n"));
  }
}
