package io.github.skywalker.paxos.group.checkpoint;

import static io.github.skywalker.util.PrintableCopy.printable;

import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.storage.checkpoint.DeclaredFiles;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.WrittenFiles;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.MemoryAlarm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The trial of one machine's part of a new checkpoint: a machine loads the files, leaves them
 * unchanged, and has the digest of the captured state. Rule C25.
 *
 * <p>Thread: first the apply loop, then the loop that writes checkpoints.
 */
abstract class CheckpointTrial implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(CheckpointTrial.class);

  final GroupCheckpoints kept;
  final int id;
  final long instance;

  /** The key of the machines that have the same group type, id and class. */
  final Object type;

  private final String className;

  CheckpointTrial(GroupCheckpoints kept, StateMachine machine, long instance, Object type) {
    this.kept = kept;
    this.id = machine.machineId();
    this.className = machine.getClass().getName();
    this.instance = instance;
    this.type = type;
  }

  /**
   * Ends the trial, when all machines have written their files.
   *
   * @return the size of the files that have passed; -1 if the trial was left out
   * @throws CheckpointDefect if the checkpoint does not yield the state of the machine
   */
  abstract long finish(Path checkpoint, DeclaredFiles declared) throws IOException;

  /** Releases the captured states. */
  @Override
  public abstract void close();

  /** Captures a digest; null if the machine has none. */
  interface DigestSource {
    @Nullable StateDigest get() throws IOException;
  }

  /** Computes the digest of the running machine; null if it has none, or fails to compute it. */
  final byte @Nullable [] expectedDigest(DigestSource source, Runnable pause) {
    try (StateDigest digest = source.get()) {
      return digest == null ? null : digest.compute(pause);
    } catch (IOException | RuntimeException | Error failed) {
      notCompared(failed); // That is no evidence against the checkpoint.
      return null;
    }
  }

  /** Throws if a machine that has loaded the checkpoint has another digest. */
  final void compare(StateMachine loaded, byte[] expected, Runnable pause) throws IOException {
    try (StateDigest digest = loaded.stateDigest().orElse(null)) {
      if (digest != null && !Arrays.equals(expected, digest.compute(pause))) {
        throw defect(
            "has another digest after it has loaded its own checkpoint. The checkpoint must contain"
                + " the whole state as it was at the capture, and equal states need equal digests");
      }
    } catch (IOException | RuntimeException failed) {
      if (!(ExceptionText.rootOf(failed) instanceof CancellationException)) {
        throw failed;
      }
      notCompared(failed);
    }
  }

  final void notCompared(Throwable why) {
    MemoryAlarm.check(why);
    log.info(
        "Group {}: a checkpoint is tried without a comparison: {}",
        kept.label(),
        ExceptionText.quote(why));
  }

  /** Closes a captured state. A failure says nothing about the checkpoint. */
  final void release(@Nullable AutoCloseable captured) {
    try {
      if (captured != null) {
        captured.close();
      }
    } catch (Exception | Error fault) {
      MemoryAlarm.check(fault);
      log.error(
          "Group {}: machine {} has failed to close a capture.",
          kept.label(),
          id,
          printable(fault));
    }
  }

  final void requireUnchanged(WrittenFiles files) throws IOException {
    if (!files.isUnchanged()) {
      throw defect("changes or deletes the files of a checkpoint in restore");
    }
  }

  /** Returns the defect for an exception during or after the load. */
  final CheckpointDefect unreadable(Throwable thrown) {
    MemoryAlarm.check(thrown);
    return thrown instanceof CheckpointDefect known
        ? known
        : new CheckpointDefect(
            describe("cannot load its own checkpoint: " + ExceptionText.quote(thrown)), thrown);
  }

  final CheckpointDefect defect(String problem) {
    return new CheckpointDefect(describe(problem), null);
  }

  private String describe(String problem) {
    return "machine " + id + " (" + className + ") " + problem;
  }
}
