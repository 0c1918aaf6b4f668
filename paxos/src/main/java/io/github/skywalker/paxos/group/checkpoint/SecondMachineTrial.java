package io.github.skywalker.paxos.group.checkpoint;

import static io.github.skywalker.util.PrintableCopy.printable;

import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.paxos.runtime.CheckpointTrials;
import io.github.skywalker.paxos.runtime.ReplicaMachines;
import io.github.skywalker.storage.checkpoint.DeclaredFiles;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.WrittenFiles;
import io.github.skywalker.util.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries the checkpoint of a machine that stores its own state, in a second machine with its own
 * directory. A load into the running machine would delete its files without proof. Rule C25.
 */
final class SecondMachineTrial extends CheckpointTrial {
  private static final Logger log = LoggerFactory.getLogger(SecondMachineTrial.class);

  /** The log grows while a checkpoint waits, so the digests of a large state are given up. */
  private static final long MAX_COMPARISON_NANOS = 30_000_000_000L;

  /**
   * The parts of the node that a trial asks.
   *
   * @param lacksSpace whether the disk is nearly full. The checkpoint may then have to free space.
   */
  record Setting(
      CheckpointTrials trials, Clock clock, BooleanSupplier isWanted, BooleanSupplier lacksSpace) {}

  private final Setting setting;
  private final ReplicaMachines source;
  private final StateMachine running;
  private final int version;
  private @Nullable StateDigest captured;

  /** Captures the digest of the running machine. */
  SecondMachineTrial(
      GroupCheckpoints kept, Applier applier, StateMachine running, Object type, Setting setting) {
    super(kept, running, applier.appliedUpTo(), type);
    this.setting = setting;
    this.source = (ReplicaMachines) applier.machines().source();
    this.running = running;
    this.version = applier.pipeline().versionOf(id);
    try {
      captured = applier.captures().digests(each -> each.machineId() == id).get(id);
    } catch (IOException | RuntimeException | Error failed) {
      notCompared(failed);
    }
  }

  @Override
  long finish(Path checkpoint, DeclaredFiles declared) throws IOException {
    // Thousands of groups may have captured their states before the first trial has passed.
    if (setting.lacksSpace().getAsBoolean() || !setting.trials().isDue(type, 0, true)) {
      return -1;
    }
    WrittenFiles files = WrittenFiles.of(kept, checkpoint, id, declared);
    try {
      Optional<StateMachine> second =
          source.supplierOf(id).orElseThrow().createIn(kept.newTrialDirectory());
      if (second.isEmpty()) {
        setting.trials().lacksFactory(running);
      } else {
        load(second.get(), files.directory());
      }
    } catch (Exception | Error thrown) {
      CheckpointDefect defect = unreadable(thrown);
      if (!setting.lacksSpace().getAsBoolean()) {
        throw defect;
      }
      log.warn("Group {}: a trial has failed on a full disk.", kept.label(), printable(thrown));
      return -1;
    } finally {
      var _ = Thread.interrupted(); // Set by a machine; it would disturb later writes.
      kept.deleteTrialDirectory();
    }
    requireUnchanged(files);
    return files.bytes();
  }

  @SuppressWarnings("try") // The resource only closes the machine.
  private void load(StateMachine second, Path directory) throws Exception {
    source.requireNew(second, running);
    AutoCloseable closing = second instanceof CloseableMachine open ? open::close : () -> {};
    try (closing) {
      if (version > 0) {
        second.onGroupVersion(version);
      }
      second.checkpoint().orElseThrow().restore(instance, directory);
      long deadline = setting.clock().nanos() + MAX_COMPARISON_NANOS;
      Runnable pause =
          () -> {
            if (setting.clock().nanos() - deadline > 0 || !setting.isWanted().getAsBoolean()) {
              throw new CancellationException("The trial has taken too long");
            }
          };
      byte[] expected = expectedDigest(this::takeCaptured, pause);
      if (expected != null) {
        compare(second, expected, pause);
      }
    }
  }

  private @Nullable StateDigest takeCaptured() {
    StateDigest taken = captured;
    captured = null;
    return taken;
  }

  @Override
  public void close() {
    release(takeCaptured());
  }
}
