package io.github.skywalker.paxos.managed.placement;

import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.DiskUse;
import io.github.skywalker.proto.GroupSize;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The disk of one node, with the groups that it holds, sends and receives.
 *
 * <p>The <i>share</i> is the sum of the sizes of the groups, divided by the capacity. A move
 * changes it by a known amount, so it decides the balance. The <i>room</i> is the measured free
 * space beyond the reserve. It also depends on logs and on other programs, and only sets limits.
 * Rules G17, G18.
 */
public final class DiskLoad {
  /** A disk with less room than this part of its capacity is filling up. */
  private static final double LITTLE_ROOM = 0.10;

  /** The room that must remain after a move that the group does not need. */
  private static final double AMPLE_ROOM = 0.20;

  /** Reports of one volume differ by less than this part of its capacity. */
  public static final double SAME_ROOM = 0.03;

  /** The number of equal steps of the share. Shares within one step count as equal. */
  static final int STEPS = 40;

  private final boolean isReported;
  private final DiskUse report;

  /** The sum of the sizes after all moves. */
  private long bytes;

  // Sums of peak sizes.
  private long held;
  private long arriving;
  private long leaving;

  /** Creates a disk without groups, from the last report of its node, if there is one. */
  public DiskLoad(@Nullable DiskUse report) {
    this.isReported = report != null;
    this.report = report == null ? DiskUse.getDefaultInstance() : report;
  }

  /**
   * Returns the report that sizes are compared with; null if there is none. That of a witness has
   * no capacity, since the state of a group takes no space there.
   */
  public static @Nullable DiskUse reportOf(CatalogNode node) {
    if (node.getWitness()) {
      return DiskUse.getDefaultInstance();
    }
    return node.hasDisk() ? node.getDisk() : null;
  }

  /** Returns the disk of each node of a catalog, with its replicas and those that move to it. */
  public static Map<Integer, DiskLoad> of(
      Iterable<CatalogNode> nodes, Iterable<CatalogGroup> groups) {
    Map<Integer, DiskLoad> disks = new HashMap<>();
    for (CatalogNode node : nodes) {
      disks.put(node.getMember().getNode(), new DiskLoad(reportOf(node)));
    }
    DiskLoad unknown = new DiskLoad(null);
    for (CatalogGroup group : groups) {
      group
          .getMembersList()
          .forEach(node -> disks.getOrDefault(node, unknown).hold(group.getSize()));
      disks.getOrDefault(group.getMove().getTo(), unknown).receive(group.getSize());
    }
    return disks;
  }

  void hold(GroupSize size) {
    bytes += size.getBytes();
    held += size.getPeakBytes();
  }

  void receive(GroupSize size) {
    bytes += size.getBytes();
    arriving += size.getPeakBytes();
  }

  void send(GroupSize size) {
    bytes -= size.getBytes();
    leaving += size.getPeakBytes();
  }

  public boolean hasCapacity() {
    return report.getCapacityBytes() > 0;
  }

  /* Room. */

  private long measuredRoom() {
    return report.getFreeBytes() - report.getReserveBytes();
  }

  /** Returns the measured room as a part of the capacity. */
  public double roomShare() {
    return shareOf(measuredRoom());
  }

  /** Returns the room without that for the replicas which the measurement does not include. */
  public long room() {
    return measuredRoom() - arriving - Math.max(0, held - report.getHeldBytes());
  }

  /** Whether a copy of a group fits. A node gets only tiny groups before its first report. */
  public boolean fits(GroupSize size) {
    // This copy may end first, and must then leave the room for the others.
    long needed = arriving > 0 ? size.getPeakBytes() : size.getBytes();
    return needed == 0 || (hasCapacity() ? needed <= room() : isReported);
  }

  /** Whether the disk stays far from filling up with a further group. */
  boolean hasAmpleRoomFor(GroupSize size) {
    return hasCapacity() ? shareOf(room() - size.getPeakBytes()) >= AMPLE_ROOM : fits(size);
  }

  public boolean isFillingUp() {
    return hasCapacity() && roomShare() < LITTLE_ROOM;
  }

  public boolean fillsUpWith(GroupSize size) {
    return hasCapacity() && shareOf(room() - size.getBytes()) < LITTLE_ROOM;
  }

  /** Whether a group takes at most half of the room. */
  boolean fitsTwice(GroupSize size) {
    return hasCapacity() && 2 * size.getPeakBytes() <= Math.max(0, room());
  }

  /**
   * Returns the space that further moves must free, so that the disk is not filling up. Replicas
   * that leave, or have left since the measurement, count as gone.
   */
  long shortfall() {
    long freed = leaving + Math.max(0, report.getHeldBytes() - held);
    return isFillingUp()
        ? (long) (LITTLE_ROOM * report.getCapacityBytes()) - measuredRoom() - freed
        : 0;
  }

  /* Share. */

  double share() {
    return shareOf(bytes);
  }

  public double shareOf(long part) {
    return hasCapacity() ? (double) part / report.getCapacityBytes() : 0;
  }

  /** Returns the rise of {@link #cost} with a further group. */
  long costOf(GroupSize size) {
    return cost(bytes + size.getBytes()) - cost(bytes);
  }

  /** Returns the fall of {@link #cost} without one of the groups. */
  long savingOf(GroupSize size) {
    return cost(bytes) - cost(bytes - size.getBytes());
  }

  /**
   * Each byte costs the number of whole steps below it. So the sum over all disks is least if their
   * shares are in the same step.
   */
  private long cost(long used) {
    long step = report.getCapacityBytes() / STEPS;
    long steps = step == 0 ? 0 : used / step;
    return steps * used - step * steps * (steps + 1) / 2;
  }
}
