package io.github.skywalker.paxos.group.checkpoint;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.Capture;
import io.github.skywalker.paxos.runtime.CheckpointTrials;
import io.github.skywalker.paxos.runtime.ReplicaMachines;
import io.github.skywalker.storage.checkpoint.DeclaredFiles;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.WrittenFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Tries the checkpoint of a machine in memory by a real load, between two commands. So the heap
 * holds one state at a time, no command is undone, and none is executed twice. Rule C28.
 *
 * <p>No field may refer to the machine, because its memory must be free during the load.
 */
final class ReloadTrial extends CheckpointTrial {
  /** A larger state is not written a second time. */
  private static final long MAX_REWRITTEN_BYTES = 64 << 20;

  private final Applier applier;
  private boolean hasTouchedState;
  private long bytes;

  /** A capture after the load, which is written while commands continue; null if there is none. */
  private Checkpoint.@Nullable Snapshot late;

  /** The size of the same state, written before the next command. */
  private long promptBytes;

  ReloadTrial(GroupCheckpoints kept, Applier applier, StateMachine machine, Object type) {
    super(kept, machine, applier.appliedUpTo(), type);
    this.applier = applier;
  }

  private StateMachine machine() {
    return applier.machines().get(id);
  }

  /** Returns whether the state of the machine is unknown if {@link #run} has failed. */
  boolean hasTouchedState() {
    return hasTouchedState;
  }

  /**
   * Writes the files of the machine, and loads them.
   *
   * @param capture gets a snapshot that writes nothing in place of the machine's own
   * @param mayBeEmpty whether a checkpoint of this type has had content
   * @param hasRoom whether the disk has room to write the state again
   */
  void run(Capture capture, Path checkpoint, boolean mayBeEmpty, boolean hasRoom)
      throws IOException {
    WrittenFiles files = write(capture.snapshots(), checkpoint);
    bytes = files.bytes();
    byte[] expected = expectedDigest(() -> machine().stateDigest().orElse(null), () -> {});
    if (expected == null
        && files.hasOnlyEmptyFiles()
        && !mayBeEmpty
        && applier.machines().isUsed(id)
        && ReplicaMachines.canHaveState(machine())) {
      throw defect(
          "writes an empty checkpoint, although it has executed commands. Flush each stream that"
              + " you wrap around the given one, and write at least one byte");
    }
    boolean mayRewrite = hasRoom && bytes <= MAX_REWRITTEN_BYTES;
    boolean isSmall = hasRoom && bytes <= CheckpointTrials.SMALL_BYTES;
    hasTouchedState = true;
    try {
      applier.pipeline().renew(id);
      boolean isNew = applier.machines().source().supplierOf(id).isPresent();
      WrittenFiles ofNew = isNew && expected == null && mayRewrite ? writeAgain() : null;
      machine().checkpoint().orElseThrow().restore(instance, files.directory());
      if (expected != null) {
        compare(machine(), expected, () -> {});
      }
      WrittenFiles again = isSmall || ofNew != null ? writeAgain() : null;
      if (again != null && ofNew != null && again.hasContentOf(ofNew) && differ(files, ofNew)) {
        throw defect(
            "has the state of a new machine after it has loaded its own checkpoint. Let restore"
                + " assign the fields. If the state is really empty, override stateDigest");
      }
      promptBytes = again == null || !isSmall ? -1 : again.bytes();
    } catch (IOException | RuntimeException | Error thrown) {
      throw unreadable(thrown);
    }
    hasTouchedState = false;
    requireUnchanged(files);
    late = promptBytes < 0 ? null : machine().checkpoint().orElseThrow().capture();
  }

  /** Closes the snapshot, because it refers to the state. */
  private WrittenFiles write(Map<Integer, Checkpoint.Snapshot> snapshots, Path checkpoint)
      throws IOException {
    Map<String, OptionalInt> immutable = new HashMap<>();
    String prefix = GroupCheckpoints.machinePrefix(id);
    Checkpoint.Snapshot snapshot = requireNonNull(snapshots.put(id, new Written(immutable)));
    try {
      snapshot.writeTo(GroupCheckpoints.machineDirectory(checkpoint, id));
      for (String path : WrittenFiles.names(kept, checkpoint, id)) {
        String name = path.substring(prefix.length());
        if (snapshot.isImmutable(name)) {
          immutable.put(name, snapshot.crc32c(name));
        }
      }
    } finally {
      release(snapshot);
    }
    return WrittenFiles.of(
        kept, checkpoint, id, path -> immutable.containsKey(path.substring(prefix.length())));
  }

  /** Stands for a snapshot that is written and closed. It has the checksums of immutable files. */
  private record Written(Map<String, OptionalInt> immutable) implements Checkpoint.Snapshot {
    @Override
    public void writeTo(Path directory) {}

    @Override
    public boolean isImmutable(String name) {
      return immutable.containsKey(name);
    }

    @Override
    public OptionalInt crc32c(String name) {
      return immutable.getOrDefault(name, OptionalInt.empty());
    }

    @Override
    public void close() {}
  }

  /** Describes the files of the present state; null if they cannot be written. */
  private @Nullable WrittenFiles writeAgain() {
    try {
      return describe(machine().checkpoint().orElseThrow().capture());
    } catch (IOException | RuntimeException | Error failed) {
      notCompared(failed); // A machine may lack a state until its first command.
      return null;
    }
  }

  private WrittenFiles describe(Checkpoint.Snapshot snapshot) throws IOException {
    try {
      return WrittenFiles.ofTrial(kept, id, snapshot::writeTo);
    } finally {
      release(snapshot);
      kept.deleteTrialDirectory();
    }
  }

  /** Java's serialization stores the capacity of an emptied hash table, and a load drops it. */
  private static boolean differ(WrittenFiles files, WrittenFiles ofNew) throws IOException {
    return !files.hasContentOf(ofNew)
        && (files.bytes() != ofNew.bytes() || !files.hasSerializedObjects());
  }

  /** The trial itself cannot show that a capture takes no copy, because no command has followed. */
  @Override
  long finish(Path checkpoint, DeclaredFiles declared) throws IOException {
    Checkpoint.Snapshot snapshot = late;
    late = null;
    if (snapshot != null
        && !WrittenFiles.mayBeOfOneState(promptBytes, describe(snapshot).bytes())) {
      throw defect(
          "writes the effects of later commands into a checkpoint. The capture must copy the state,"
              + " or refer to data that never changes");
    }
    return bytes;
  }

  @Override
  public void close() {
    release(late);
    late = null;
  }
}
