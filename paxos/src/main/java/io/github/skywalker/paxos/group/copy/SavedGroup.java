package io.github.skywalker.paxos.group.copy;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.MalformedValueException;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.group.checkpoint.CheckpointWithLog;
import io.github.skywalker.paxos.group.checkpoint.LastValueMark;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that a restored or recovered group begins with: a checkpoint, and the values after it.
 *
 * @param id the id of the group
 * @param checkpoint the checkpoint; null if the values begin at instance 1
 * @param founding the founding membership of the former cluster, if there is no checkpoint
 * @param upTo the last instance; 0 if the group had executed nothing
 * @param values reads the values after the checkpoint
 * @param valueBytes the total size of these values
 */
public record SavedGroup(
    int id,
    @Nullable SavedCheckpoint checkpoint,
    Membership founding,
    long upTo,
    Applier.ValueReader values,
    long valueBytes) {

  private static final Logger log = LoggerFactory.getLogger(SavedGroup.class);

  /**
   * A verified checkpoint with its files. The manifest has the instance of their directory, and the
   * image that of their content. These differ in a {@link CheckpointWithLog}.
   */
  public record SavedCheckpoint(
      GroupCheckpoints place, CheckpointManifest manifest, GroupImage image) {

    /**
     * Reads a checkpoint, and compares all its files with their checksums.
     *
     * @throws DamagedException if a file is missing or damaged
     */
    public static SavedCheckpoint verified(GroupCheckpoints place, long instance)
        throws IOException {
      CheckpointManifest manifest = place.manifest(instance);
      place.verify(manifest);
      try {
        return new SavedCheckpoint(place, manifest, GroupImage.decode(manifest.state()));
      } catch (MalformedValueException malformed) {
        throw damaged(place, instance, malformed);
      }
    }

    private static DamagedException damaged(
        GroupCheckpoints place, long instance, MalformedValueException why) {
      return new DamagedException(
          place.directoryOf(instance) + " has a malformed manifest: " + why.getMessage());
    }
  }

  /** Returns a group that consists of a checkpoint only. */
  public static SavedGroup of(SavedCheckpoint checkpoint) {
    GroupImage image = checkpoint.image();
    return new SavedGroup(
        checkpoint.manifest().group(),
        checkpoint,
        image.founding(),
        image.instance(),
        SavedGroup::none,
        0);
  }

  /**
   * Reads a group that the manifest of a backup lists, and compares all its files with their
   * checksums.
   *
   * @param checksum the checksum of the checkpoint's manifest
   * @throws DamagedException if a file is missing or damaged
   */
  public static SavedGroup inBackup(Path backup, int id, long instance, int checksum)
      throws IOException {
    if (instance == 0) {
      return empty(id, LogRecordCodec.NO_FOUNDERS);
    }
    try {
      GroupCheckpoints kept = GroupCheckpoints.openReadOnly(backup, id);
      SavedGroup group = inBackup(kept, instance);
      if (Checksum.of(kept.manifest(instance).encode()) != checksum) {
        throw new DamagedException(kept.directoryOf(instance) + " belongs to another backup");
      }
      return group;
    } catch (DamagedException damaged) {
      throw new DamagedException(
          "The backup "
              + backup
              + " is damaged: "
              + damaged.getMessage()
              + ". Use another backup.");
    }
  }

  /**
   * Reads a group of a backup, and compares all its files with their checksums.
   *
   * @throws DamagedException if a file is missing or damaged
   */
  public static SavedGroup inBackup(GroupCheckpoints place, long instance) throws IOException {
    CheckpointManifest all = place.manifest(instance);
    if (!CheckpointWithLog.describes(all)) {
      return of(SavedCheckpoint.verified(place, instance));
    }
    place.verify(all);
    GroupImage image;
    try {
      image = CheckpointWithLog.imageOf(all);
    } catch (MalformedValueException malformed) {
      throw SavedCheckpoint.damaged(place, instance, malformed);
    }
    List<CheckpointManifest.Item> files =
        all.files().stream().filter(file -> !CheckpointWithLog.isLog(file)).toList();
    CheckpointManifest base = new CheckpointManifest(all.group(), instance, image.encode(), files);
    SavedGroup begin =
        CheckpointWithLog.hasCheckpoint(all)
            ? of(new SavedCheckpoint(place, base, image))
            : empty(all.group(), image.founding());
    return begin.extended(
        instance,
        CheckpointWithLog.valuesOf(place, all, begin.firstValue()),
        all.totalBytes() - base.totalBytes());
  }

  /** Returns a group that has executed nothing. */
  public static SavedGroup empty(int id, Membership founding) {
    return new SavedGroup(id, null, founding, 0, SavedGroup::none, 0);
  }

  /** Returns the newest checkpoint of a group whose files are all intact; null if there is none. */
  static @Nullable SavedCheckpoint newestCheckpoint(GroupCheckpoints kept) throws IOException {
    for (long instance : kept.instances()) {
      try {
        return SavedCheckpoint.verified(kept, instance);
      } catch (DamagedException damaged) {
        log.warn(
            "Group {}: the checkpoint of instance {} is damaged and not used: {}",
            kept.label(),
            instance,
            damaged.getMessage());
      }
    }
    return null;
  }

  /** Returns a group of a running node, with its values and votes up to the first missing one. */
  public static SavedGroup stored(@Nullable GroupCheckpoints checkpoints, LogStore store, int id)
      throws IOException {
    LogRecord record = store.state(id);
    LogRecordCodec.State state = record == null ? null : LogRecordCodec.readState(record);
    SavedCheckpoint checkpoint = checkpoints == null ? null : newestCheckpoint(checkpoints);
    SavedGroup begin =
        checkpoint != null
            ? of(checkpoint)
            : empty(id, state == null ? LogRecordCodec.NO_FOUNDERS : state.founding());
    if ((state != null && state.dropped()) || begin.upTo() < store.cleanedUpTo(id)) {
      throw new DamagedException(
          "this node has neither an intact checkpoint of group " + id + " nor its whole log");
    }
    long upTo = begin.upTo();
    long bytes = 0;
    for (LogRecord next = store.read(id, upTo + 1); next != null; next = store.read(id, upTo + 1)) {
      upTo++;
      bytes += next.body().length;
    }
    return begin.extended(upTo, instance -> read(store, id, instance), bytes);
  }

  private static Value read(LogStore store, int group, long instance) throws IOException {
    LogRecord record = store.read(group, instance);
    if (record == null) {
      throw new IOException("the log of group " + group + " no longer holds instance " + instance);
    }
    return LogRecordCodec.readHeld(record).value();
  }

  /** Returns this group with more values after the checkpoint. */
  public SavedGroup extended(long newUpTo, Applier.ValueReader more, long bytes) {
    return new SavedGroup(id, checkpoint, founding, newUpTo, more, bytes);
  }

  /** Returns this group as a witness holds it: without the files of its machines. Rule W4. */
  public SavedGroup withoutMachines() {
    if (checkpoint == null) {
      return this;
    }
    SavedCheckpoint reduced =
        new SavedCheckpoint(
            checkpoint.place(), LastValueMark.only(checkpoint.manifest()), checkpoint.image());
    return new SavedGroup(id, reduced, founding, upTo, values, valueBytes);
  }

  private static Value none(long instance) {
    throw new IllegalStateException("There is no value of instance " + instance);
  }

  /** Returns the first instance that the checkpoint does not contain. */
  public long firstValue() {
    return checkpoint == null ? 1 : checkpoint.image().instance() + 1;
  }

  /** Returns the size of the checkpoint and the values in bytes. */
  public long bytes() {
    return valueBytes + (checkpoint == null ? 0 : checkpoint.manifest().totalBytes());
  }

  /** Creates a converter for the values, which must be passed to it in order. */
  public ValueConverter converter() {
    BuiltInState former = new BuiltInState(founding);
    if (checkpoint != null) {
      former.restore(checkpoint.image());
    }
    return new ValueConverter(former);
  }
}
