package io.github.skywalker.paxos.group.checkpoint;

import static io.github.skywalker.util.PrintableCopy.printable;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.machine.Capture;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.DeclaredFiles;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.SmallCheckpoints;
import io.github.skywalker.util.MemoryAlarm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one checkpoint. Each machine is written in a task of its own, so that checkpoints of other
 * groups can be written in between. The captured state is closed in any case.
 *
 * <p>Thread: the loop that writes checkpoints.
 */
final class CheckpointWriter {

  private static final Logger log = LoggerFactory.getLogger(CheckpointWriter.class);

  /** Receives the result. Either {@code written} or {@code failed} is called, once. */
  interface Listener {
    /** Returns whether the checkpoint may take the place of one with the same instance. */
    boolean mayReplace(long instance);

    void written(CheckpointManifest manifest);

    void failed(Throwable why);
  }

  private final GroupCheckpoints checkpoints;
  private final GroupImage image;
  private final Capture capture;
  private final NewMachines.Completion completion;
  private final CheckpointChecks.Pending checks;
  private final Executor background;
  private final BooleanSupplier isWanted;
  private final @Nullable Executor sharedSync;
  private final Listener listener;
  private final Iterator<Map.Entry<Integer, Checkpoint.Snapshot>> left;
  private @Nullable Path directory;

  /**
   * Creates the writer of one checkpoint. Thread: apply loop.
   *
   * @param image the built-in state of the captured instance
   * @param completion writes further files after the machines
   * @param isWanted returns whether the checkpoint is still needed; called before each machine
   * @param sharedSync runs the last step of a small checkpoint, after other groups have had time to
   *     join its sync; null if the checkpoint syncs its own files. Rule C21.
   */
  CheckpointWriter(
      GroupCheckpoints checkpoints,
      GroupImage image,
      Capture capture,
      NewMachines.Completion completion,
      CheckpointChecks.Pending checks,
      Executor background,
      BooleanSupplier isWanted,
      @Nullable Executor sharedSync,
      Listener listener) {
    this.checkpoints = checkpoints;
    this.image = image;
    this.capture = capture;
    this.completion = completion;
    this.checks = checks;
    this.background = background;
    this.isWanted = isWanted;
    this.sharedSync = sharedSync;
    this.listener = listener;
    this.left = capture.snapshots().entrySet().iterator();
  }

  /**
   * Begins the trials, and runs those that pause the machines. Thread: apply loop, at the capture.
   *
   * @return false if the checkpoint has failed, so that {@link #start} must not be called
   */
  boolean beginTrials() {
    try {
      checks.begin(capture, this::directory);
      return true;
    } catch (Throwable why) {
      failed(why);
      return false;
    }
  }

  private Path directory() throws IOException {
    if (directory == null) {
      List<Integer> machines = List.copyOf(capture.snapshots().keySet());
      directory =
          sharedSync != null
              ? checkpoints.small().begin(image.instance(), machines)
              : checkpoints.begin(image.instance(), machines);
    }
    return directory;
  }

  void start() {
    background.execute(this::next);
  }

  private void next() {
    try {
      if (!isWanted.getAsBoolean()) {
        throw new IOException(
            "the group has ended, has loaded a later checkpoint, or cannot record its progress");
      }
      Path into = directory();
      if (left.hasNext()) {
        Map.Entry<Integer, Checkpoint.Snapshot> machine = left.next();
        machine.getValue().writeTo(GroupCheckpoints.machineDirectory(into, machine.getKey()));
        background.execute(this::next);
        return;
      }
      checks.run(image.instance(), into, capture.snapshots().keySet(), new Declarations());
      capture.feed().writeTo(into);
      completion.complete(into);
      byte[] state = image.encode();
      if (sharedSync != null) {
        SmallCheckpoints.Unsealed small =
            checkpoints.small().queue(image.instance(), state, new Declarations());
        if (small != null) {
          sharedSync.execute(() -> seal(small));
          return;
        }
      }
      written(checkpoints.seal(image.instance(), state, new Declarations(), listener::mayReplace));
    } catch (Throwable why) {
      failed(why);
    }
  }

  private void seal(SmallCheckpoints.Unsealed small) {
    try {
      written(small.seal());
    } catch (Throwable why) {
      failed(why);
    }
  }

  private void written(CheckpointManifest manifest) {
    checks.sealed();
    closeCapture();
    listener.written(manifest);
  }

  private void failed(Throwable why) {
    closeCapture();
    checkpoints.abandon(image.instance());
    listener.failed(why);
  }

  /** Asks the machine that has written a file of the checkpoint. */
  private final class Declarations implements DeclaredFiles {
    @Override
    public boolean isImmutable(String name) {
      return ask(name, Checkpoint.Snapshot::isImmutable, capture.feed().isImmutable(name));
    }

    @Override
    public OptionalInt crc32c(String name) {
      return ask(name, Checkpoint.Snapshot::crc32c, OptionalInt.empty());
    }

    private <T> T ask(
        String name, BiFunction<Checkpoint.Snapshot, String, T> question, T otherwise) {
      for (Map.Entry<Integer, Checkpoint.Snapshot> machine : capture.snapshots().entrySet()) {
        String prefix = GroupCheckpoints.machinePrefix(machine.getKey());
        if (name.startsWith(prefix)) {
          return question.apply(machine.getValue(), name.substring(prefix.length()));
        }
      }
      return otherwise;
    }
  }

  private void closeCapture() {
    checks.close();
    capture
        .closeAll()
        .forEach((machine, fault) -> {
          MemoryAlarm.check(fault);
          log.error(
              "Group {}: machine {} has failed to close the state that it had captured.",
              checkpoints.label(),
              machine,
              printable(fault));
        });
    var _ = Thread.interrupted(); // Set by a machine; it would disturb later writes.
  }
}
