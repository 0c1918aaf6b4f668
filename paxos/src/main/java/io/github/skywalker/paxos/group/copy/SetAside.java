package io.github.skywalker.paxos.group.copy;

import com.google.common.primitives.Ints;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.ExceptionText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas that a node has taken out of its log and keeps for an operator. Each one is a data
 * directory {@code set-aside/GROUP} of its own, for a static node that is the only member of the
 * group. In the log, a replica that is not open would keep the segments of all groups from being
 * reused.
 *
 * <p>Thread: any, but one at a time for {@link #write}.
 */
public final class SetAside {

  /** The id of the node in each directory. */
  private static final int NODE_ID = 1;

  /** Lies above the boot counts in the copied entries, also if their origin has the same id. */
  private static final int BOOT_COUNT = 1 << 30;

  private static final Logger log = LoggerFactory.getLogger(SetAside.class);

  private final NodeResources resources;
  private final Disk disk;
  private final Path parent;

  public SetAside(NodeResources resources) {
    this.resources = resources;
    this.disk = resources.world().disk();
    this.parent = resources.options().dataDirectory().toAbsolutePath().resolve("set-aside");
  }

  /** Returns the directory that holds all replicas. */
  public Path directory() {
    return parent;
  }

  /** Returns the groups that have a directory. */
  public Set<Integer> groups() throws IOException {
    Set<Integer> groups = new TreeSet<>();
    if (disk.exists(parent)) {
      disk.list(parent).stream().map(Ints::tryParse).filter(Objects::nonNull).forEach(groups::add);
    }
    return groups;
  }

  /** Copies a group that is not open. Does nothing if that was done before. Can take long. */
  public void write(int group) throws IOException {
    Path target = parent.resolve(Integer.toString(group));
    GroupCheckpoints checkpoints = resources.storage().checkpoints(group);
    if (checkpoints == null || disk.exists(target)) {
      return; // A node without checkpoints keeps its data in memory only.
    }
    Path staged = parent.resolve(group + DurableFiles.TEMPORARY_SUFFIX);
    DurableFiles.deleteTreeIfExists(disk, staged);
    SavedGroup saved = readable(checkpoints, group);
    NodeOptions options = resources.options();
    int segmentBytes = resources.world().segmentBytes(options);
    long needed = saved.bytes() + 2L * segmentBytes + options.diskReserveBytes();
    if (disk.usableBytes(DurableFiles.parent(parent)) < needed) {
      throw new IOException(
          "its copy in "
              + parent
              + " needs "
              + needed
              + " free bytes. Free some space on the disk");
    }
    DurableFiles.createDirectories(disk, staged);
    byte[] dataId = resources.world().freshDataId();
    Member only = new Member(NODE_ID, "127.0.0.1", options.self().port());
    GroupWriter.writeNewLog(
        disk,
        staged,
        dataId,
        segmentBytes,
        resources.loops().background(),
        writer -> writer.write(saved, group, Membership.founding(List.of(only)), copied -> {}));
    NodeDirectory.create(
        disk, staged, options.clusterName(), NODE_ID, dataId, BOOT_COUNT, Map.of());
    checkpoints.suspect().linkInto(staged);
    disk.rename(staged, target);
    disk.syncDirectory(parent);
  }

  private SavedGroup readable(GroupCheckpoints checkpoints, int group) throws IOException {
    try {
      return SavedGroup.stored(checkpoints, resources.storage().log(), group);
    } catch (DamagedException damaged) {
      log.warn(
          "Group {}: only its newest intact checkpoint is set aside, if there is one: {}",
          checkpoints.label(),
          ExceptionText.rawMessage(damaged));
      SavedGroup.SavedCheckpoint newest = SavedGroup.newestCheckpoint(checkpoints);
      return newest != null
          ? SavedGroup.of(newest)
          : SavedGroup.empty(group, LogRecordCodec.NO_FOUNDERS);
    }
  }
}
