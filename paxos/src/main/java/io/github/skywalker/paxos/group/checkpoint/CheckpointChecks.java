package io.github.skywalker.paxos.group.checkpoint;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.MachineScope;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.Capture;
import io.github.skywalker.paxos.group.checkpoint.CheckpointDefect.Kind;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.ReplicaMachines;
import io.github.skywalker.storage.checkpoint.DeclaredFiles;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.LinkedFiles;
import io.github.skywalker.util.ExceptionText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the checkpoints of one group can replace its log, and describes their failures for
 * the health. A checkpoint that fails a check is abandoned before it gets its name, so it never
 * reaches the log, a backup or another node. Rules C25, C26, C28.
 *
 * <p>Thread: any, unless a method says otherwise.
 */
public final class CheckpointChecks {
  private static final Logger log = LoggerFactory.getLogger(CheckpointChecks.class);

  /** Up to this size of a checkpoint, the pause of a trial is short. */
  private static final long SMALL_BYTES = 1 << 20;

  /** A trial that has taken longer is no short one, whatever its size. */
  private static final long SHORT_NANOS = 1_000_000_000;

  /** The pause after a trial that is impossible, or has cost a rebuild. It doubles each time. */
  private static final long FIRST_PAUSE_NANOS = 10_000_000_000L;

  private static final long MAX_PAUSE_NANOS = 3_600_000_000_000L;

  private final GroupContext context;
  private final GroupCheckpoints kept;
  private final Applier applier;
  private final LifeLoop life;

  /** Whether a trial replaces running machines. */
  private final boolean reloads;

  /** The present pause; 0 if the last checkpoint has got its name. */
  private volatile long pauseNanos;

  private volatile long failedAt;

  /** Whether the machines have allowed no trial of the last checkpoint. */
  private volatile boolean isUntried;

  /** Whether the last trial has paused the machines for more than {@link #SHORT_NANOS}. */
  private volatile boolean wasSlow;

  /** The files that the last checkpoint of this process shares with the machines. */
  private volatile LinkedFiles links = LinkedFiles.NONE;

  /** Whether a checkpoint of this process has outlasted the commands up to the next one. */
  private volatile boolean areLinksProven;

  /** Whether a machine has supplied the checksum of a linked file, and so treats them with care. */
  private volatile boolean hasChecksums;

  /** Describes the change of one of the {@link #links}; null if none is known. */
  private volatile @Nullable String changedLink;

  /** Why the last checkpoints have failed; null unless that needs attention. */
  private volatile @Nullable String failure;

  /** Thread: group loop. */
  private boolean hasLastFailed;

  public CheckpointChecks(
      GroupContext context, GroupCheckpoints kept, Applier applier, LifeLoop life) {
    this.context = context;
    this.kept = kept;
    this.applier = applier;
    this.life = life;
    this.reloads = haveFactories(tried(true));
  }

  /** Returns the ids of the machines that need a trial, and are in memory or are not. */
  private List<Integer> tried(boolean inMemory) {
    return applier.machines().inOrderOfOptions().stream()
        .filter(machine -> machine.storesOwnState() != inMemory)
        .filter(machine -> machine.machineScope() != MachineScope.STATELESS)
        .filter(machine -> machine.checkpoint().filter(Checkpoint::needsTrial).isPresent())
        .map(StateMachine::machineId)
        .toList();
  }

  private boolean haveFactories(List<Integer> ids) {
    return !ids.isEmpty()
        && ids.stream().allMatch(id -> context.options().supplierOf(id).isPresent());
  }

  /** Returns whether a trial needs room for a second copy of the files. */
  boolean loadsSecondMachine() {
    return haveFactories(tried(false));
  }

  /**
   * Returns whether the next trial will probably pause the machines for long.
   *
   * @param loggedBytes the size of the values since the last checkpoint
   */
  boolean pausesLong(long loggedBytes) {
    long bytes = kept.newest() > 0 ? kept.newestBytes() : loggedBytes;
    return (wasSlow || bytes > SMALL_BYTES) && !isUntried && reloads;
  }

  /** Returns whether the last checkpoint has failed, because the machines allow no trial. */
  public boolean isUntried() {
    return isUntried;
  }

  /** Chooses the checks of the checkpoint that is captured next. Thread: apply loop. */
  Pending plan(BooleanSupplier isWanted) {
    return new Pending(isWanted);
  }

  /** Builds an unknown state again from the last checkpoint and the log. Thread: any. */
  private CheckpointDefect noted(CheckpointDefect defect) {
    isUntried = defect.kind == Kind.UNTRIED;
    if (defect.kind != Kind.FAULTY) {
      failure = defect.getMessage();
      failedAt = context.clock().nanos();
      pauseNanos = Math.clamp(2 * pauseNanos, FIRST_PAUSE_NANOS, MAX_PAUSE_NANOS);
    }
    if (defect.kind == Kind.STATE_UNKNOWN) {
      applier.stop();
      String reason = defect.getMessage() + ". The log is kept, and the state is built from it";
      boolean canRenew = ReplicaMachines.canRenew(context.options());
      life.stepAtOnce(on -> on.checkpointUnreadable(reason, canRenew));
    }
    return defect;
  }

  /** Returns the defect for which no checkpoint is taken at present; null if there is none. */
  @Nullable String recentDefect() {
    return context.clock().nanos() - failedAt < pauseNanos && pauseNanos > 0 ? failure : null;
  }

  /** The checks of one checkpoint. Thread: the loop that writes checkpoints, unless stated. */
  final class Pending implements AutoCloseable {
    private final List<Integer> inMemory = tried(true);

    /** By the id of the machine. */
    private final Map<Integer, CheckpointTrial> trials = new TreeMap<>();

    private final BooleanSupplier isWanted;
    private LinkedFiles linked = LinkedFiles.NONE;

    private Pending(BooleanSupplier isWanted) {
      this.isWanted = isWanted;
    }

    /** Returns whether {@link #begin} replaces running machines. */
    boolean reloads() {
      return reloads;
    }

    /**
     * Begins all trials, and completes those in memory. Thread: apply loop, at the capture.
     *
     * @param checkpoint creates the directory of the checkpoint
     */
    void begin(Capture capture, Callable<Path> checkpoint) throws Exception {
      long began = context.clock().nanos();
      try {
        for (int id : Iterables.concat(inMemory, tried(false))) {
          trials.put(id, new CheckpointTrial(kept, applier, id));
        }
        for (int id : inMemory) {
          Path into = checkpoint.call();
          try (CheckpointTrial trial = requireNonNull(trials.remove(id))) {
            applier.runTrial(id, () -> trial.reload(capture.snapshots(), into));
          }
        }
      } catch (CheckpointDefect defect) {
        throw noted(defect);
      } finally {
        long nanos = context.clock().nanos() - began;
        wasSlow = nanos > SHORT_NANOS;
        if (!inMemory.isEmpty()) {
          context.work().worked(BackgroundJob.CHECKPOINT, nanos);
        }
      }
    }

    /** Checks the files that the machines have written. */
    void run(long instance, Path checkpoint, Collection<Integer> machines, DeclaredFiles declared)
        throws IOException {
      String changed = findChangedLink();
      if (changed != null) {
        throw new CheckpointDefect(Kind.FAULTY, changed, null);
      }
      linked = LinkedFiles.of(kept, instance, checkpoint, machines, declared);
      try {
        for (CheckpointTrial trial : trials.values()) {
          trial.loadIntoSecond(checkpoint, declared, this::requireWanted);
        }
      } catch (CheckpointDefect defect) {
        throw noted(defect);
      }
    }

    private void requireWanted() {
      if (!isWanted.getAsBoolean()) {
        throw new CancellationException("The checkpoint is not needed any more");
      }
    }

    /** Notes that the checkpoint has got its name. */
    void sealed() {
      hasChecksums = hasChecksums || linked.haveChecksums();
      areLinksProven = hasChecksums || !links.isEmpty();
      links = linked;
      isUntried = false;
      pauseNanos = 0;
    }

    @Override
    public void close() {
      trials.values().forEach(CheckpointTrial::close);
    }
  }

  /**
   * Returns whether the log should stay until the next checkpoint: the only one has links to files
   * that the machines have had no time to change.
   */
  boolean awaitsProof() {
    return !links.isEmpty() && !areLinksProven && kept.instances().size() == 1;
  }

  /** Returns whether no linked file has changed. Call it before the log is deleted. */
  public boolean areLinksIntact() {
    try {
      return findChangedLink() == null;
    } catch (IOException unreadable) {
      log.warn(
          "Group {}: its log stays, because its checkpoint cannot be read.",
          kept.label(),
          unreadable);
      return false;
    }
  }

  private @Nullable String findChangedLink() throws IOException {
    String known = knownChange();
    String file = known == null ? links.findChanged(kept) : null;
    if (file == null) {
      return known;
    }
    changedLink =
        "the file "
            + ExceptionText.line(file)
            + " has changed since a machine has linked it into a checkpoint. Copy a file that can"
            + " change";
    context.progressed().run();
    // A repair cannot cure a mistake that all replicas make, so the next start must use the log.
    if (!hasChecksums) {
      kept.markers().noteUnreadable(kept.markers().unreadable().with(links.instance()));
    }
    return changedLink;
  }

  /** Describes a changed file of a checkpoint that still exists; null if none is known. */
  @Nullable String knownChange() {
    if (changedLink != null && !links.exist(kept)) {
      changedLink = null;
    }
    return changedLink;
  }

  /** Notes that the group has a checkpoint of its present state. Thread: group loop. */
  void succeeded() {
    hasLastFailed = false;
    failure = null;
  }

  /** Notes a failed checkpoint. One failure is no warning, unless it is proof of a defect. */
  void failed(Throwable why) {
    if (why instanceof CheckpointDefect) {
      failure = why.getMessage();
    } else if (hasLastFailed) {
      failure = ExceptionText.quote(why);
    }
    hasLastFailed = true;
  }

  /** Returns the warning for the health; null if there is none. */
  public @Nullable String warning() {
    String changed = knownChange();
    String reason = changed != null ? changed : failure;
    return reason == null ? null : "checkpoints fail, so the log is kept and grows: " + reason;
  }
}
