package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.Capture;
import io.github.skywalker.paxos.protocol.life.LifeEvent;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.runtime.CheckpointTrials;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.ReplicaMachines;
import io.github.skywalker.storage.checkpoint.DeclaredFiles;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.LinkedFiles;
import io.github.skywalker.util.ExceptionText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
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

  /** The pause after a failed load, which costs a rebuild. It doubles with each further one. */
  private static final long FIRST_PAUSE_NANOS = 10_000_000_000L;

  private static final long MAX_PAUSE_NANOS = 3_600_000_000_000L;

  private final GroupContext context;
  private final GroupCheckpoints kept;
  private final Applier applier;
  private final CheckpointTrials trials;
  private final String typeName;
  private final Supplier<LifeView> life;
  private final Consumer<LifeEvent> faults;

  /** The present pause after a failed load; 0 if the last load has passed. */
  private volatile long pauseNanos;

  private volatile long failedAt;

  /** Whether the last checkpoint has got its name without a trial that was due. */
  private volatile boolean owesTrial;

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

  /**
   * Creates the checks of a group.
   *
   * @param typeName the name of the group's type; empty for a static group
   * @param faults steps the life of the replica at once
   */
  public CheckpointChecks(
      GroupContext context,
      GroupCheckpoints kept,
      Applier applier,
      CheckpointTrials trials,
      String typeName,
      Supplier<LifeView> life,
      Consumer<LifeEvent> faults) {
    this.context = context;
    this.kept = kept;
    this.applier = applier;
    this.trials = trials;
    this.typeName = typeName;
    this.life = life;
    this.faults = faults;
  }

  /** Reports the machines of the group whose checkpoints can never be tried. */
  public void noteUntried() {
    if (!context.isWitness() && applier.machines().hasCheckpoints()) {
      candidates().filter(each -> !canTry(each)).forEach(trials::lacksFactory);
    }
  }

  private Stream<StateMachine> candidates() {
    return applier.machines().inOrderOfOptions().stream()
        .filter(machine -> machine.checkpoint().filter(Checkpoint::needsTrial).isPresent());
  }

  private boolean canTry(StateMachine machine) {
    return !machine.storesOwnState() || hasSupplier(machine);
  }

  private boolean hasSupplier(StateMachine machine) {
    return applier.machines().source().supplierOf(machine.machineId()).isPresent();
  }

  private Object typeOf(StateMachine machine) {
    return List.of(typeName, machine.machineId(), machine.getClass());
  }

  private boolean isDue(StateMachine machine) {
    long bytes = machine.storesOwnState() ? 0 : kept.newestBytes();
    return canTry(machine)
        && (failure != null || trials.isDue(typeOf(machine), bytes, hasSupplier(machine)));
  }

  /** Whether the state may be dropped: the last checkpoint and the log would lead to it again. */
  private boolean mayReload() {
    LifeView now = life.get();
    return now.hasStarted()
        && !now.isStopped()
        && !now.keepsLog()
        && kept.newest() >= now.dispute().decision().instance()
        && !applier.skips().span(kept.newest());
  }

  /** Chooses the checks of the checkpoint that is captured next. Thread: apply loop. */
  Pending plan() {
    return new Pending();
  }

  /** Builds the state again from the last checkpoint and the log. Thread: apply loop. */
  private void rebuild(String why) {
    failure = why;
    failedAt = context.clock().nanos();
    pauseNanos = Math.min(MAX_PAUSE_NANOS, Math.max(FIRST_PAUSE_NANOS, 2 * pauseNanos));
    applier.stop();
    faults.accept(
        new LifeEvent.CheckpointUnreadable(
            why + ". The log is kept, and the state is built from it",
            ReplicaMachines.canRenew(context.options())));
  }

  /** Returns the defect for which no checkpoint is taken at present; null if there is none. */
  @Nullable String recentDefect() {
    return context.clock().nanos() - failedAt < pauseNanos && pauseNanos > 0 ? failure : null;
  }

  /** The checks of one checkpoint. Thread: the loop that writes checkpoints, unless stated. */
  final class Pending implements AutoCloseable {
    private final List<Integer> inMemory = new ArrayList<>();
    private final List<Integer> withFiles = new ArrayList<>();
    private final List<CheckpointTrial> begun = new ArrayList<>();
    private final boolean lacksTrial;
    private boolean hasRoom;
    private LinkedFiles linked = LinkedFiles.NONE;

    private Pending() {
      candidates()
          .filter(CheckpointChecks.this::isDue)
          .forEach(each -> (each.storesOwnState() ? withFiles : inMemory).add(each.machineId()));
      lacksTrial = !inMemory.isEmpty() && !mayReload();
      if (lacksTrial) {
        inMemory.clear();
      }
    }

    /** Returns whether {@link #reload} loads the checkpoint into running machines. */
    boolean reloads() {
      return !inMemory.isEmpty();
    }

    /** Begins the trials of machines with their own files. Thread: apply loop, at the capture. */
    void begin(BooleanSupplier isWanted, BooleanSupplier lacksSpace) {
      hasRoom = reloads() && !lacksSpace.getAsBoolean();
      var setting = new SecondMachineTrial.Setting(trials, context.clock(), isWanted, lacksSpace);
      for (int id : withFiles) {
        StateMachine machine = applier.machines().get(id);
        begun.add(new SecondMachineTrial(kept, applier, machine, typeOf(machine), setting));
      }
    }

    /** Writes and loads the files of the machines in memory. Thread: apply loop, at the capture. */
    void reload(Capture capture, Path checkpoint) throws IOException {
      for (int id : inMemory) {
        Object type = typeOf(applier.machines().get(id));
        ReloadTrial trial = new ReloadTrial(kept, applier, applier.machines().get(id), type);
        begun.add(trial);
        long began = context.clock().nanos();
        try {
          applier.runTrial(
              id, () -> trial.run(capture, checkpoint, trials.hasHadContent(type), hasRoom));
        } catch (CheckpointDefect defect) {
          trials.failed(type);
          if (trial.hasTouchedState()) {
            rebuild(String.valueOf(defect.getMessage()));
          }
          throw defect;
        } finally {
          trials.worked(context.clock().nanos() - began);
        }
      }
    }

    /** Checks the files that the machines have written. */
    void run(long instance, Path checkpoint, Collection<Integer> machines, DeclaredFiles declared)
        throws IOException {
      String changed = findChangedLink();
      if (changed != null) {
        throw new CheckpointDefect(changed, null);
      }
      linked = LinkedFiles.of(kept, instance, checkpoint, machines, declared);
      for (CheckpointTrial trial : begun) {
        long began = context.clock().nanos();
        try {
          long bytes = trial.finish(checkpoint, declared);
          if (bytes >= 0) { // isDue compares the size of whole checkpoints.
            trials.passed(trial.type, bytes == 0 ? 0 : Math.max(bytes, kept.newestBytes()));
          }
        } catch (CheckpointDefect defect) {
          trials.failed(trial.type);
          throw defect;
        } finally {
          trials.worked(context.clock().nanos() - began);
        }
      }
    }

    /** Notes that the checkpoint has got its name. */
    void sealed() {
      hasChecksums = hasChecksums || linked.haveChecksums();
      areLinksProven = hasChecksums || !links.isEmpty();
      links = linked;
      owesTrial = lacksTrial;
      pauseNanos = lacksTrial ? pauseNanos : 0;
    }

    @Override
    public void close() {
      begun.forEach(CheckpointTrial::close);
    }
  }

  /**
   * Returns whether the log should stay until the next checkpoint: the last one lacks its trial, or
   * the only one has links to files that the machines have had no time to change.
   */
  boolean awaitsProof() {
    return owesTrial || (!links.isEmpty() && !areLinksProven && kept.instances().size() == 1);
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
