package io.github.skywalker.paxos.group.checkpoint;

import static io.github.skywalker.util.PrintableCopy.printable;
import static java.util.Objects.requireNonNull;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.MachineSupplier;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.paxos.group.checkpoint.CheckpointDefect.Kind;
import io.github.skywalker.paxos.runtime.ReplicaMachines;
import io.github.skywalker.storage.checkpoint.DeclaredFiles;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.WrittenFiles;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.MemoryAlarm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The trial of one machine's part of a new checkpoint: a new machine loads the files, leaves them
 * unchanged, and has the digest of the captured state. Rules C25, C28.
 *
 * <p>No field may refer to the machine, because its memory must be free during {@link #reload}.
 *
 * <p>Thread: apply loop, unless a method says otherwise.
 */
final class CheckpointTrial implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(CheckpointTrial.class);

  private final GroupCheckpoints kept;
  private final Applier applier;
  private final int id;
  private final String className;
  private final long instance;
  private final int version;
  private final MachineSupplier supplier;

  /** The state at the capture; null when its digest is computed. */
  private @Nullable StateDigest captured;

  /**
   * Captures the digest of a machine.
   *
   * @throws CheckpointDefect if the machine lacks something that a trial needs
   */
  CheckpointTrial(GroupCheckpoints kept, Applier applier, int id) throws IOException {
    this.kept = kept;
    this.applier = applier;
    this.id = id;
    this.className = machine().getClass().getName();
    this.instance = applier.appliedUpTo();
    this.version = applier.pipeline().versionOf(id);
    this.supplier =
        source()
            .supplierOf(id)
            .orElseThrow(() ->
                untried(
                    "is passed as an object",
                    "Pass a factory, as in group.machine(Counting::new), and override"
                        + " stateDigest"));
    this.captured = applier.captures().digests(each -> each.machineId() == id).get(id);
    if (captured == null) {
      throw untried("has no digest", "Override StateMachine.stateDigest");
    }
  }

  private StateMachine machine() {
    return applier.machines().get(id);
  }

  private ReplicaMachines source() {
    return (ReplicaMachines) applier.machines().source();
  }

  /**
   * Writes the files of a machine in memory, and loads them into its successor, between two
   * commands. So the heap holds one state at a time, and no command is undone or repeated.
   *
   * @param snapshots gets a snapshot that writes nothing in place of the machine's own
   */
  void reload(Map<Integer, Checkpoint.Snapshot> snapshots, Path checkpoint) throws IOException {
    HashCode expected = capturedDigest(() -> {});
    WrittenFiles files = write(snapshots, checkpoint);
    boolean isShared;
    try {
      applier.pipeline().renew(id);
      isShared = source().hasForeignState(machine());
      load(machine(), files, expected, () -> {});
    } catch (IOException | RuntimeException | Error thrown) {
      throw unreadable(Kind.STATE_UNKNOWN, thrown);
    }
    if (isShared) { // The load may have found the state there, and not in the files.
      throw defect(Kind.UNTRIED, ReplicaMachines.SHARED_STATE, null);
    }
    requireUnchanged(files);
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

  /**
   * Loads the files of a machine that stores its own state into a second machine. A load into the
   * running one would delete its files without proof. Thread: the loop that writes checkpoints.
   */
  @SuppressWarnings("try") // The resource only closes the machine.
  void loadIntoSecond(Path checkpoint, DeclaredFiles declared, Runnable pause) throws IOException {
    WrittenFiles files = WrittenFiles.of(kept, checkpoint, id, declared);
    HashCode expected = capturedDigest(pause);
    StateMachine second;
    try {
      second = supplier.createIn(kept.newTrialDirectory()).orElse(null);
      if (second != null) {
        source().requireNew(second, machine());
        try (AutoCloseable closing = second instanceof CloseableMachine open ? open::close : null) {
          if (version > 0) {
            second.onGroupVersion(version);
          }
          load(second, files, expected, pause);
        }
      }
    } catch (Exception | Error thrown) {
      throw unreadable(Kind.FAULTY, thrown);
    } finally {
      var _ = Thread.interrupted(); // Set by a machine; it would disturb later writes.
      kept.deleteTrialDirectory();
    }
    if (second == null) {
      throw untried(
          "stores its own state, and its factory creates no second machine",
          "Override MachineSupplier.createIn");
    }
    requireUnchanged(files);
  }

  private HashCode capturedDigest(Runnable pause) throws IOException {
    try {
      return Hashing.sha256().hashBytes(requireNonNull(captured).compute(pause));
    } finally {
      close();
    }
  }

  private void load(StateMachine machine, WrittenFiles files, HashCode expected, Runnable pause)
      throws IOException {
    machine.checkpoint().orElseThrow().restore(instance, files.directory());
    try (StateDigest digest = machine.stateDigest().orElse(null)) {
      if (digest == null || !expected.equals(Hashing.sha256().hashBytes(digest.compute(pause)))) {
        throw new OtherDigestException();
      }
    }
  }

  private static final class OtherDigestException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  private void requireUnchanged(WrittenFiles files) throws IOException {
    if (!files.isUnchanged()) {
      throw defect(Kind.FAULTY, " changes or deletes the files of a checkpoint in restore", null);
    }
  }

  private CheckpointDefect unreadable(Kind kind, Throwable thrown) {
    MemoryAlarm.check(thrown);
    return thrown instanceof OtherDigestException
        ? defect(
            kind,
            " has another digest after it has loaded its own checkpoint. The checkpoint must"
                + " contain the whole state as it was at the capture, and equal states need equal"
                + " digests",
            null)
        : defect(kind, " cannot load its own checkpoint: " + ExceptionText.quote(thrown), thrown);
  }

  private CheckpointDefect untried(String lack, String remedy) {
    return defect(
        Kind.UNTRIED,
        " %s, so no trial can show that its checkpoint is complete. %s. If your own tests show that, return false from Checkpoint.needsTrial instead"
            .formatted(lack, remedy),
        null);
  }

  private CheckpointDefect defect(Kind kind, String problem, @Nullable Throwable thrown) {
    return new CheckpointDefect(kind, "machine " + id + " (" + className + ")" + problem, thrown);
  }

  /** Releases the captured state. Thread: any. */
  @Override
  public void close() {
    StateDigest open = captured;
    captured = null;
    if (open != null) {
      release(open);
    }
  }

  /** Closes a captured state. A failure says nothing about the checkpoint. */
  private void release(AutoCloseable capture) {
    try {
      capture.close();
    } catch (Exception | Error fault) {
      MemoryAlarm.check(fault);
      log.error(
          "Group {}: machine {} has failed to close a capture.",
          kept.label(),
          id,
          printable(fault));
    }
  }
}
