package io.github.skywalker.paxos.controllers.masters;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats;
import io.github.skywalker.paxos.runtime.NodeResources;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides on a witness which side of a cut link leads. Both sides have a majority with the witness,
 * and cannot agree with each other. The side of the anchor wins: that is the master of the catalog,
 * or else of the static group with the lowest id. Rule W10.
 *
 * <p>Thread: heartbeat loop.
 */
public final class TieBreaker {
  private static final Logger log = LoggerFactory.getLogger(TieBreaker.class);

  /** The most groups in one heartbeat. */
  private static final int MAX_GROUPS = 1024;

  /** The time in which a withdrawal has a successor, unless that one cannot lead. */
  private static final int ELECTION_LEASES = 4;

  /** The first request to a master in one ballot. */
  private record Request(Ballot ballot, long nanos) {}

  private final NodeResources resources;
  private final Heartbeats heartbeats;
  private final LinkWatch linkWatch;
  private final Collection<ReadOnlyGroup> groups;
  private final Function<ReadOnlyGroup, List<Integer>> working;

  /** The last request in each group, while any link is cut. */
  private final Map<Integer, Request> requests = new HashMap<>();

  private final Map<Integer, List<Integer>> byMaster = new HashMap<>();

  /**
   * Creates the tie breaker of a node. It does nothing on a full node.
   *
   * @param groups a view of the groups that are open on the node
   * @param working returns the full members that could lead a group
   */
  public TieBreaker(
      NodeResources resources,
      Heartbeats heartbeats,
      LinkWatch linkWatch,
      Collection<ReadOnlyGroup> groups,
      Function<ReadOnlyGroup, List<Integer>> working) {
    this.resources = resources;
    this.heartbeats = heartbeats;
    this.linkWatch = linkWatch;
    this.groups = resources.options().witness() ? groups : List.of();
    this.working = working;
  }

  /** Returns the groups that a node must give up. */
  public List<Integer> withdrawalsOf(int node) {
    return byMaster.getOrDefault(node, List.of());
  }

  /** Called after each heartbeat. */
  public void beat() {
    byMaster.clear();
    Links links = linkWatch.links();
    ReadOnlyGroup anchor = links.cut().isEmpty() ? null : anchor();
    if (anchor == null) {
      requests.clear();
      return;
    }
    boolean isFirst = requests.isEmpty();
    long now = resources.clock().nanos();
    Map<Integer, Integer> priorities = heartbeats.successors(now);
    int side = masterOf(anchor);
    consider(
        anchor,
        Comparator.<Integer>comparingInt(unable()::count)
            .thenComparingLong(node -> -(long) priorities.getOrDefault(node, 0))
            .thenComparing(node -> node != side),
        priorities.keySet(),
        now);
    Request ofAnchor = requests.get(anchor.id());
    if (ofAnchor != null
        && ofAnchor.ballot.equals(anchor.view().masterBallot())
        && now - ofAnchor.nanos < ELECTION_LEASES * heartbeats.leaseNanos()) {
      return; // The other groups follow its next master.
    }
    for (ReadOnlyGroup group : groups) {
      if (!group.equals(anchor)) {
        consider(group, Comparator.comparing(node -> isCut(node, side)), priorities.keySet(), now);
      }
    }
    if (isFirst && !byMaster.isEmpty()) {
      log.warn(
          "This witness asks the nodes {} to give up their groups, because their links to other"
              + " full members are cut. The side of node {} serves until the cut ends.",
          resources.labels().ofNodes(byMaster.keySet()),
          resources.labels().ofNode(side));
    }
  }

  /** Counts for each node the groups that it could not lead. The other side would keep these. */
  private Multiset<Integer> unable() {
    Multiset<Integer> unable = HashMultiset.create();
    for (ReadOnlyGroup group : groups) {
      if (!group.isNew() || group.deletedUpTo() > 0) { // The members open a new group in turn.
        List<Integer> able = working.apply(group);
        group.status().roles().full().stream()
            .filter(node -> !able.contains(node))
            .forEach(unable::add);
      }
    }
    return unable;
  }

  private @Nullable ReadOnlyGroup anchor() {
    return groups.stream()
        .filter(group -> group.view().master().isPresent())
        .min(
            Comparator.comparing((ReadOnlyGroup group) -> group.id() != Catalog.GROUP)
                .thenComparingInt(ReadOnlyGroup::id))
        .orElse(null);
  }

  private static int masterOf(ReadOnlyGroup group) {
    return group.view().masterBallot().node();
  }

  private boolean isCut(int one, int other) {
    return linkWatch.links().unreached().contains(Links.Link.of(one, other));
  }

  /** A master that reaches the best member hands over by itself: Rule N3. */
  private void consider(
      ReadOnlyGroup group, Comparator<Integer> preference, Set<Integer> available, long now) {
    GroupView view = group.view();
    int master = masterOf(group);
    if (!view.membership().contains(resources.nodeId()) || view.master().isEmpty()) {
      return;
    }
    int best =
        Stream.concat(Stream.of(master), working.apply(group).stream().filter(available::contains))
            .min(
                Comparator.<Integer>comparingLong(node -> cutMembers(node, view))
                    .thenComparing(preference)
                    .thenComparing(Comparator.naturalOrder()))
            .orElse(master);
    if (isCut(master, best) && mayAsk(group.id(), view.masterBallot(), now)) {
      List<Integer> ids = byMaster.computeIfAbsent(master, none -> new ArrayList<>());
      if (ids.size() < MAX_GROUPS) {
        ids.add(group.id());
      }
    }
  }

  private long cutMembers(int node, GroupView view) {
    return view.membership().members().stream()
        .filter(other -> isCut(node, other.nodeId()))
        .count();
  }

  /** A master that has had to take its group back keeps it for a while. */
  private boolean mayAsk(int group, Ballot ballot, long now) {
    Request last = requests.get(group);
    if (last == null
        || last.ballot.node() != ballot.node()
        || now - last.nanos >= LinkWatch.HOLD_LEASES * heartbeats.leaseNanos()) {
      requests.put(group, new Request(ballot, now));
      return true;
    }
    return last.ballot.equals(ballot);
  }
}
