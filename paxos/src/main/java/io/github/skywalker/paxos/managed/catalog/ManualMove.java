package io.github.skywalker.paxos.managed.catalog;

import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.managed.placement.DiskLoad;
import io.github.skywalker.paxos.managed.placement.Placement;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.CatalogResult;
import io.github.skywalker.proto.GroupSize;
import io.github.skywalker.proto.MoveReplica;
import io.github.skywalker.util.Labels;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks and begins the move that an operator has asked for. Deterministic. Rules G19, W6. Thread:
 * apply loop.
 */
public final class ManualMove {
  private final CatalogState state;
  private final CatalogGroup group;
  private final CatalogMove move;
  private final int from;
  private final int to;
  private final Labels labels;

  private ManualMove(CatalogState state, CatalogGroup group, MoveReplica asked) {
    this.state = state;
    this.labels = state.labels();
    this.group = group;
    this.from = asked.getFrom();
    this.to = asked.getTo();
    this.move =
        CatalogMove.newBuilder()
            .setGroup(group.getId())
            .setVersion(group.getVersion())
            .setFrom(from)
            .setTo(to)
            .build();
  }

  static CatalogResult begin(CatalogState state, MoveReplica asked) {
    CatalogGroup group = state.group(asked.getName());
    if (group == null) {
      return CatalogCommands.absent(asked.getName());
    }
    for (int id : List.of(asked.getFrom(), asked.getTo())) {
      CatalogNode node = state.node(id);
      if (node == null || node.getState() == CatalogNode.State.REMOVED) {
        return CatalogCommands.refusal(
            Status.INVALID_NODE, "the cluster has no node with the id " + id);
      }
    }
    return new ManualMove(state, group, asked).begin();
  }

  private CatalogResult begin() {
    List<Integer> members = group.getMembersList();
    if (hasSameNodes(group.getPin()) && members.contains(to) && !members.contains(from)) {
      return CatalogCommands.done(group); // A repetition after the end of the move.
    }
    if (!hasSameNodes(group.getMove())) {
      String conflict = conflict();
      String reason = conflict != null ? conflict : obstacleOfTarget();
      if (reason != null) {
        return CatalogCommands.refusal(
            conflict != null ? Status.CONFLICT : Status.UNAVAILABLE, refusal(group, reason));
      }
    }
    state.put(group.toBuilder().setMove(move).setPin(move).build());
    return CatalogCommands.done(group);
  }

  public static String refusal(CatalogGroup group, String reason) {
    return "the group \"" + group.getName() + "\" is not moved: " + reason;
  }

  private boolean hasSameNodes(CatalogMove other) {
    return other.getFrom() == from && other.getTo() == to;
  }

  private @Nullable String conflict() {
    List<Integer> members = group.getMembersList();
    if (!members.contains(from)) {
      return String.format(
          "node %s has no replica of it. Its members are %s",
          labels.ofNode(from), labels.ofNodes(members));
    }
    if (members.contains(to)) {
      return String.format(
          "node %s has a replica of it already. Its members are %s",
          labels.ofNode(to), labels.ofNodes(members));
    }
    if (state.isPaused()) {
      return "moves are paused. Resume them first";
    }
    if (group.hasMove()) {
      return "another move of it is in progress. Wait for its end";
    }
    if (!state.allows(group, move, _ -> true)) {
      return "node " + labels.ofNode(to) + " is a witness, and it would have too few full replicas";
    }
    if (othersInZoneOf(to) > othersInZoneOf(from)) {
      return "the zone \""
          + zoneOf(to)
          + "\" would have "
          + (othersInZoneOf(to) + 1)
          + " of its replicas. Choose a node in a zone with fewer of them";
    }
    return null;
  }

  private long othersInZoneOf(int node) {
    return group.getMembersList().stream()
        .filter(member -> member != from && zoneOf(member).equals(zoneOf(node)))
        .count();
  }

  private String zoneOf(int id) {
    CatalogNode node = state.node(id);
    return node == null ? "" : node.getZone();
  }

  private @Nullable String obstacleOfTarget() {
    CatalogNode target = Objects.requireNonNull(state.node(to));
    String node = "node " + labels.ofNode(to);
    if (!Placement.Site.stays(target)) {
      return node + " is drained or lost. Choose another node";
    }
    if (group.getFailedList().contains(to)) {
      return "a replica of it has failed on " + node + ". Look at the health of that node";
    }
    if (group.hasSize() && DiskLoad.reportOf(target) == null) {
      return node + " has not reported its free space yet. Repeat the call";
    }
    if (target.getLacksFiles()) {
      return node + " is near its limit of open files. Look at the health of that node";
    }
    if (target.getLacksSpace() || !hasRoom()) {
      return String.format(
          "%s has too little room for its %s bytes. Free space there, or choose another node",
          node, group.getSize().getBytes());
    }
    return null;
  }

  /** A target may be left filling up only if the source is no better off. */
  private boolean hasRoom() {
    Map<Integer, DiskLoad> disks = DiskLoad.of(state.allNodes(), state.groups());
    DiskLoad target = Objects.requireNonNull(disks.get(to));
    DiskLoad source = Objects.requireNonNull(disks.get(from));
    GroupSize size = group.getSize();
    double left = target.shareOf(target.room() - size.getBytes());
    boolean isSourceAsFull =
        !state.isWitness(from) && left >= source.roomShare() - DiskLoad.SAME_ROOM;
    return target.fits(size) && (!target.fillsUpWith(size) || isSourceAsFull);
  }
}
