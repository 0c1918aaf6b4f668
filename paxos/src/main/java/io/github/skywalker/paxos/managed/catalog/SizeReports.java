package io.github.skywalker.paxos.managed.catalog;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.DiskUse;
import io.github.skywalker.proto.GroupSize;
import io.github.skywalker.proto.SizeReport;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reports the disk of this node and the sizes of the groups that it leads to the catalog, when they
 * have changed enough. Rule G16.
 *
 * <p>Thread: management loop.
 */
public final class SizeReports {
  /** The most groups in one command. */
  static final int MAX_GROUPS = 1_000;

  /** Smaller changes of a group are reported only on a disk of less than a gibibyte. */
  private static final long TINY_BYTES = 1 << 20;

  private final ClusterView view;
  private final HostedGroups groups;
  private final Tasks tasks;
  private final CatalogAccess catalog;
  private final long periodNanos;
  private @Nullable Long checkedAt;

  public SizeReports(
      NodeOptions options,
      ClusterView view,
      HostedGroups groups,
      Tasks tasks,
      CatalogAccess catalog) {
    this.view = view;
    this.groups = groups;
    this.tasks = tasks;
    this.catalog = catalog;
    this.periodNanos = 2 * options.lease().toNanos();
  }

  /** Takes a new measurement of the disk, and sends a report if one is due. */
  public void measured(DiskUse measurement, long now) {
    CatalogState state = view.catalog();
    CatalogNode row = state.node(view.self());
    if (row == null
        || !view.hasFormat4()
        || tasks.isBusy(Tasks.SIZES)
        || (row.hasDisk() && checkedAt != null && now - checkedAt < periodNanos)) {
      return;
    }
    if (measurement.getCapacityBytes() == 0
        && state.allNodes().stream().noneMatch(CatalogNode::hasDisk)) {
      return; // Sizes have no effect without any capacity.
    }
    checkedAt = now;
    SizeReport report = collect(state, measurement);
    if (report.getGroupsCount() > 0 || !row.hasDisk() || differs(report.getDisk(), row.getDisk())) {
      tasks.run(
          Tasks.SIZES,
          "Reporting sizes to the catalog",
          () -> catalog.submit(CatalogCommand.newBuilder().setSizes(report)));
    } else {
      tasks.settled(Tasks.SIZES);
    }
  }

  private SizeReport collect(CatalogState state, DiskUse disk) {
    SizeReport.Builder report = SizeReport.newBuilder().setNode(view.self());
    long held = 0;
    for (int id : view.isWitness(view.self()) ? Set.<Integer>of() : groups.present()) {
      CatalogGroup row = state.group(id);
      if (row == null || id == Catalog.GROUP || row.getMove().getTo() == view.self()) {
        continue;
      }
      GroupSize size = report.getGroupsCount() < MAX_GROUPS ? sizeIfLeading(id) : null;
      if (size != null && isNewer(size, row.getSize()) && differs(size, row.getSize(), disk)) {
        report.addGroups(size);
        held += size.getPeakBytes();
      } else {
        held += row.getSize().getPeakBytes();
      }
    }
    return report.setDisk(disk.toBuilder().setHeldBytes(held)).build();
  }

  /** Returns null also while the size is unknown. */
  private @Nullable GroupSize sizeIfLeading(int id) {
    Group group = view.local(id);
    GroupCheckpointing parts = group == null ? null : group.checkpointing();
    if (group == null || parts == null || !group.view().leads()) {
      return null;
    }
    CheckpointScheduler checkpoints = parts.checkpoints();
    long instance = checkpoints.newest();
    long bytes = instance == 0 ? checkpoints.decidedBytes() : checkpoints.newestBytes();
    // The state, its next version during a checkpoint or a compaction, and the kept copies.
    long peak = 2 * bytes + group.options().keptCheckpoints() * checkpoints.copiedBytes();
    return bytes == 0
        ? null
        : GroupSize.newBuilder()
            .setGroup(id)
            .setCheckpoint(instance)
            .setBytes(bytes)
            .setPeakBytes(peak)
            .build();
  }

  /** Orders the sizes of all replicas, so that changes of the master do not make them alternate. */
  static boolean isNewer(GroupSize size, GroupSize known) {
    return size.getCheckpoint() == known.getCheckpoint()
        ? size.getBytes() > known.getBytes()
        : size.getCheckpoint() > known.getCheckpoint();
  }

  private static boolean differs(GroupSize size, GroupSize known, DiskUse disk) {
    long tiny =
        disk.getCapacityBytes() == 0
            ? TINY_BYTES
            : Math.min(TINY_BYTES, disk.getCapacityBytes() >> 10);
    boolean isFirstCheckpoint =
        known.getBytes() > 0 && known.getCheckpoint() == 0 && size.getCheckpoint() > 0;
    return isFirstCheckpoint
        || Math.abs(size.getBytes() - known.getBytes()) > Math.max(tiny, known.getBytes() / 16);
  }

  private static boolean differs(DiskUse disk, DiskUse known) {
    long percent = disk.getCapacityBytes() / 100;
    return disk.getReserveBytes() != known.getReserveBytes()
        || Math.abs(disk.getCapacityBytes() - known.getCapacityBytes()) > percent
        || Math.abs(disk.getFreeBytes() - known.getFreeBytes()) > percent
        || Math.abs(disk.getHeldBytes() - known.getHeldBytes()) > percent;
  }
}
