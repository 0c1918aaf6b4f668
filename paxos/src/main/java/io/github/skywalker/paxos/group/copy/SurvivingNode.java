package io.github.skywalker.paxos.group.copy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.paxos.group.checkpoint.LastValueMark;
import io.github.skywalker.paxos.group.copy.SavedGroup.SavedCheckpoint;
import io.github.skywalker.paxos.group.status.DisputeCodec;
import io.github.skywalker.paxos.protocol.life.DisputeState;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.proto.DisputeRecord;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.OfflineLog;
import io.github.skywalker.storage.OfflineRecords;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.GroupMarkers;
import io.github.skywalker.storage.checkpoint.OfflineCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.ReadOnlyDisk;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.storage.node.NodeMeta;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directory of a stopped node, for a recovery or a replay. Changes nothing in it. Records
 * and checkpoints that are damaged are logged, and count as missing.
 */
public final class SurvivingNode implements Closeable {

  private static final Logger log = LoggerFactory.getLogger(SurvivingNode.class);

  private final OfflineLog node;
  private final OfflineRecords records;
  private final OfflineCheckpoints checkpoints;
  private final SortedSet<Integer> groups;

  /** Opens the directory, which no node can use until this object is closed. */
  public SurvivingNode(Path dataDirectory) throws IOException {
    node = new OfflineLog(dataDirectory);
    try {
      records = node.records();
      checkpoints = new OfflineCheckpoints(node.directory());
      groups = checkpoints.groups();
      groups.addAll(records.groups());
    } catch (IOException | RuntimeException failed) {
      node.close();
      throw failed;
    }
  }

  public Path directory() {
    return node.directory();
  }

  public NodeMeta meta() {
    return node.meta();
  }

  /** Whether the node is a witness, whose checkpoints hold no state of machines. */
  public boolean isWitness() {
    return Files.exists(directory().resolve(NodeDirectory.WITNESS));
  }

  /** Returns the card of the node's managed cluster; null if it has joined none. */
  public @Nullable NodeCard cluster() throws IOException {
    byte[] stored = NodeDirectory.readCluster(new ReadOnlyDisk(), directory());
    return stored == null ? null : NodeCard.parseFrom(stored);
  }

  public OfflineRecords records() {
    return records;
  }

  /** Returns the groups with a record or a checkpoint. */
  public SortedSet<Integer> groups() {
    return groups;
  }

  /** Returns the newest state record of a group; null if there is none. */
  public LogRecordCodec.@Nullable State state(int group) throws IOException {
    try {
      LogRecord record = records.state(group);
      return record == null ? null : LogRecordCodec.readState(record);
    } catch (DamagedException damaged) {
      log.warn("Group {}: {}", group, damaged.getMessage());
      return null;
    }
  }

  /** Returns the newest checkpoint of a group whose files are all intact; null if there is none. */
  public @Nullable SavedCheckpoint checkpoint(int group) throws IOException {
    return SavedGroup.newestCheckpoint(checkpoints.of(group));
  }

  /** Returns the checksum of the last value of each checkpoint that names it, by instance. */
  public NavigableMap<Long, Integer> lastValues(int group) throws IOException {
    GroupCheckpoints kept = checkpoints.of(group);
    NavigableMap<Long, Integer> checksums = new TreeMap<>();
    for (long instance : kept.instances()) {
      try {
        LastValueMark.read(kept.manifest(instance))
            .ifPresent(last -> checksums.put(instance, last));
      } catch (DamagedException damaged) {
        log.warn("Group {}: {}", group, damaged.getMessage());
      }
    }
    return checksums;
  }

  /** See {@link GroupMarkers#disagreementInstance}. */
  public long disagreementInstance(int group) throws IOException {
    return GroupCheckpoints.openReadOnly(node.directory(), group).markers().disagreementInstance();
  }

  /** Returns the stored dispute of the replica of a group; none if its record is damaged. */
  public DisputeState dispute(int group) throws IOException {
    try {
      GroupCheckpoints kept = GroupCheckpoints.openReadOnly(node.directory(), group);
      return DisputeCodec.read(DisputeRecord.parseFrom(kept.markers().differentStates().read()));
    } catch (DamagedException | InvalidProtocolBufferException damaged) {
      log.warn("Group {}: {}", group, damaged.getMessage());
      return DisputeState.NONE;
    }
  }

  /** Returns the value of an instance; null if the log has none. */
  public LogRecordCodec.@Nullable Held value(int group, long instance) throws IOException {
    try {
      LogRecord record = records.read(group, instance);
      return record == null ? null : LogRecordCodec.readHeld(record);
    } catch (DamagedException damaged) {
      log.warn("Group {}: {}", group, damaged.getMessage());
      return null;
    }
  }

  /** Returns the instance up to which all instances are known to be chosen. Rule D6. */
  public long hint(int group, long from) throws IOException {
    LogRecordCodec.State state = state(group);
    long hint = state == null ? 0 : state.hint();
    for (long instance = Math.max(from, hint) + 1; instance <= records.last(group); instance++) {
      LogRecordCodec.Held held = value(group, instance);
      hint = held == null ? hint : Math.max(hint, held.knownChosen(instance));
    }
    return hint;
  }

  @Override
  public void close() throws IOException {
    try (node) {
      checkpoints.close();
    }
  }
}
