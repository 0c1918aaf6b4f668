package io.github.skywalker.paxos.managed.catalog;

import com.google.common.collect.Iterables;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.runtime.changes.Tally;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.DiskUse;
import io.github.skywalker.proto.GroupSize;
import io.github.skywalker.proto.SizeReport;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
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

  /**
   * A group on this node.
   *
   * @param reportedBytes its peak size in the catalog
   * @param news the size to report; null if the catalog has it, or another node leads
   */
  private record Share(long reportedBytes, @Nullable GroupSize news) {}

  private final ClusterView view;
  private final HostedGroups groups;
  private final Tasks tasks;
  private final CatalogAccess catalog;
  private final Tally<Share> shares;
  private final SortedMap<Integer, Share> withNews = new TreeMap<>();
  private long reportedBytes;

  /** The largest change of a group that is not reported. */
  private long tinyBytes = TINY_BYTES;

  private @Nullable Long checkedAt;

  public SizeReports(ClusterView view, HostedGroups groups, Tasks tasks, CatalogAccess catalog) {
    this.view = view;
    this.groups = groups;
    this.tasks = tasks;
    this.catalog = catalog;
    this.shares =
        view.subscribe("sizes")
            .withProgress()
            .dependingOn(() -> tinyBytes)
            .tally(this::shareOf, this::count);
  }

  private void count(int group, Share share, int sign) {
    reportedBytes += sign * share.reportedBytes;
    if (share.news != null) {
      var _ = sign > 0 ? withNews.put(group, share) : withNews.remove(group);
    }
  }

  private @Nullable Share shareOf(int id) {
    CatalogGroup row = view.catalog().group(id);
    if (row == null
        || id == Catalog.GROUP
        || row.getMove().getTo() == view.self()
        || view.isWitness(view.self())
        || !groups.contains(id)) {
      return null;
    }
    GroupSize size = sizeIfLeading(id);
    boolean isNews = size != null && isNewer(size, row.getSize()) && differs(size, row.getSize());
    return isNews || row.hasSize()
        ? new Share(row.getSize().getPeakBytes(), isNews ? size : null)
        : null;
  }

  /** Takes a new measurement of the disk, and sends a report if one is due. */
  public void measured(DiskUse measurement, long now) {
    CatalogState state = view.catalog();
    CatalogNode row = state.node(view.self());
    if (row == null
        || tasks.isBusy(Tasks.SIZES)
        || (row.hasDisk() && checkedAt != null && now - checkedAt < 2 * view.leaseNanos())) {
      return;
    }
    if (measurement.getCapacityBytes() == 0
        && state.allNodes().stream().noneMatch(CatalogNode::hasDisk)) {
      return; // Sizes have no effect without any capacity.
    }
    checkedAt = now;
    SizeReport report = collect(measurement);
    if (report.getGroupsCount() > 0 || !row.hasDisk() || differs(report.getDisk(), row.getDisk())) {
      tasks.run(
          Tasks.SIZES,
          "Reporting sizes to the catalog",
          () -> catalog.submit(CatalogCommand.newBuilder().setSizes(report)));
    } else {
      tasks.settled(Tasks.SIZES);
    }
  }

  private SizeReport collect(DiskUse disk) {
    tinyBytes =
        disk.getCapacityBytes() == 0
            ? TINY_BYTES
            : Math.min(TINY_BYTES, disk.getCapacityBytes() >> 10);
    shares.update();
    SizeReport.Builder report = SizeReport.newBuilder().setNode(view.self());
    long held = reportedBytes;
    for (Share share : Iterables.limit(withNews.values(), MAX_GROUPS)) {
      GroupSize size = Objects.requireNonNull(share.news);
      report.addGroups(size);
      held += size.getPeakBytes() - share.reportedBytes;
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

  private boolean differs(GroupSize size, GroupSize known) {
    boolean isFirstCheckpoint =
        known.getBytes() > 0 && known.getCheckpoint() == 0 && size.getCheckpoint() > 0;
    return isFirstCheckpoint
        || Math.abs(size.getBytes() - known.getBytes())
            > Math.max(tinyBytes, known.getBytes() / 16);
  }

  private static boolean differs(DiskUse disk, DiskUse known) {
    long percent = disk.getCapacityBytes() / 100;
    return disk.getReserveBytes() != known.getReserveBytes()
        || Math.abs(disk.getCapacityBytes() - known.getCapacityBytes()) > percent
        || Math.abs(disk.getFreeBytes() - known.getFreeBytes()) > percent
        || Math.abs(disk.getHeldBytes() - known.getHeldBytes()) > percent;
  }
}
