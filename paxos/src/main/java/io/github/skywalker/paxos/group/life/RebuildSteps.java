package io.github.skywalker.paxos.group.life;

import static io.github.skywalker.util.PrintableCopy.printable;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.CommandPipeline;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.machine.history.HistoryFiles;
import io.github.skywalker.paxos.group.checkpoint.CheckpointLoader;
import io.github.skywalker.paxos.group.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.group.checkpoint.IntactCheckpoint;
import io.github.skywalker.paxos.group.loop.GroupLoop;
import io.github.skywalker.paxos.group.loop.GroupShutdown;
import io.github.skywalker.paxos.group.loop.OutcomeHandler;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.status.ReplicaStatus;
import io.github.skywalker.paxos.protocol.life.LifeEffect;
import io.github.skywalker.paxos.protocol.life.LifeEvent;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.protocol.life.Setup;
import io.github.skywalker.paxos.protocol.life.StateFault;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.MachineLife;
import io.github.skywalker.paxos.runtime.ReplicaMachines;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.UnreadableCheckpoints;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.MemoryAlarm;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the steps of a rebuild on the disk and the machines, and reports their results to the
 * life of the replica. It decides nothing.
 *
 * <p>Thread: group loop, unless a method says otherwise.
 */
public final class RebuildSteps {

  private static final long STORE_PAUSE_NANOS = 10_000_000_000L;

  private static final Logger log = LoggerFactory.getLogger(LifeLoop.class);

  private final GroupContext context;
  private final int group;
  private final NodeServices services;
  private final LifeLoop life;
  private final ReplicaStatus status;
  private final GroupLoop groupLoop;
  private final OutcomeHandler outcomes;
  private final Applier applier;
  private final GroupShutdown shutdown;
  private final GroupCheckpoints kept;
  private final CheckpointScheduler checkpoints;
  private final CheckpointLoader loader;

  /** The options with the newest machines and listeners. Thread: any. */
  private volatile GroupOptions options;

  public RebuildSteps(
      ReplicaParts parts,
      GroupLoop groupLoop,
      OutcomeHandler outcomes,
      GroupShutdown shutdown,
      GroupCheckpoints kept,
      GroupCheckpointing checkpointing) {
    this.context = parts.context();
    this.options = context.options();
    this.group = options.id();
    this.services = parts.services();
    this.life = parts.life();
    this.status = parts.status();
    this.groupLoop = groupLoop;
    this.outcomes = outcomes;
    this.applier = parts.applier();
    this.shutdown = shutdown;
    this.kept = kept;
    this.checkpoints = checkpointing.checkpoints();
    this.loader = checkpointing.loading();
  }

  GroupCheckpoints kept() {
    return kept;
  }

  /* The disk. */

  void awaitCheckpoint(long ticket) {
    checkpoints.afterRunning(() -> life.post(new LifeEvent.StepDone(ticket)));
  }

  /** A decision may ask for a checkpoint, and an idle group has no further step. */
  void considerCheckpoint() {
    context.loop().execute(checkpoints::consider);
  }

  void store(LifeEffect.Store marks) {
    new Task(marks.ticket())
        .last(
            context.checkpointLoop(),
            () -> {
              if (marks.marksMachines()) {
                kept.markers().noteLoading(0);
              }
              if (!marks.mark().isEmpty()) {
                kept.markers().noteDamage(marks.mark());
              }
              if (marks.keepsSuspect()) {
                kept.suspect().keepNewest();
              }
              if (!marks.skips().isEmpty()) {
                kept.markers().skipped().write(marks.skips().encode());
              }
            });
  }

  /** Repeats a failed write, because a restart must not end the dispute. */
  void storeDispute() {
    context
        .checkpointLoop()
        .execute(() -> {
          LifeView now = life.view();
          try {
            var _ = StoredDispute.writePresent(kept, life, shutdown::isRemoved);
          } catch (IOException failed) {
            log.warn(
                "Group {}: its dispute cannot be stored yet: {}",
                context.groupLabel(),
                failed.toString());
            if (!now.hasEnded()) {
              RunLoop loop = context.loop();
              loop.execute(
                  () -> loop.at(context.clock().nanos() + STORE_PAUSE_NANOS, this::storeDispute));
            }
          }
        });
  }

  void deleteState(LifeEffect.DeleteState effect) {
    Task task = new Task(effect.ticket());
    if (effect.discardsMachines() && life.awaits(task.ticket)) {
      applier.announceDiscard();
    }
    task.withMachines(
        applier.queue()::inOrder,
        () -> {
          applier.discardState(effect.discardsMachines());
          task.lastIfAwaited(context.checkpointLoop(), kept::deleteState);
        });
  }

  /** After a crash in between, the repair begins again, or Rule C6 completes it. */
  void adopt(LifeEffect.Adopt effect) {
    long instance = effect.instance();
    new Task(effect.ticket())
        .lastIfAwaited(
            context.checkpointLoop(),
            () -> {
              Invariant.check(
                  kept.newest() >= instance,
                  "The checkpoint %d is adopted, but the newest one is %d",
                  instance,
                  kept.newest());
              HistoryFiles history = services.resources().storage().history();
              if (history != null) { // A restore of a key must not take rows of the former state.
                history.forget(options.historyTime().toMillis(), group);
              }
              kept.markers().noteLoading(instance);
              kept.markers().noteUnreadable(UnreadableCheckpoints.NONE);
              kept.keep(0, each -> each == instance || each >= effect.keptFrom());
              if (instance > 0) {
                var _ = kept.manifest(instance); // Its checksum is known from now on.
              }
              kept.markers().forgetDamage();
            });
  }

  /* The machines. */

  /** See {@code Group.createMachines}. Thread: any. */
  public CompletableFuture<Void> createMachines(boolean keepsFiles, Callable<GroupOptions> create) {
    Task task = new Task(LifeEvent.CreationFailed::new);
    return shutdown.replaceMachines(() -> {
      task.run(
          this::onOpeningLoop,
          () -> {
            GroupOptions next = create.call();
            MachineLife machines = services.resources().machines().of(next);
            shutdown.use(machines);
            machines.requireNew();
            StoredStateCheck.claim(next, services.resources());
            options = next;
            task.end(new LifeEvent.MachinesCreated(keepsFiles));
          });
      return task.done;
    });
  }

  void startMachines(LifeEffect.StartMachines effect) {
    Task task = new Task(effect.ticket());
    Skips skips = applier.skips();
    task.withMachines(
        this::onOpeningLoop,
        () -> {
          CommandPipeline next = applier.pipeline().successor(source());
          task.run(context.checkpointLoop(), () -> findCheckpoint(task, effect, next, skips));
        });
  }

  private ReplicaMachines source() {
    return services.resources().machines().sourceOf(options);
  }

  /**
   * Builds the state without a checkpoint that a machine has failed to load. Returns false if
   * nothing on this node can replace that checkpoint. Rule C27. Thread: apply loop.
   */
  public boolean fallBack(long instance, String why) {
    UnreadableCheckpoints unreadable = kept.markers().unreadable().with(instance);
    long replacement = unreadable.replacementIn(kept);
    LifeView now = life.view();
    Setup.Origin origin = life.origin();
    // Only a checkpoint replaces the files of a static group.
    long least = origin == Setup.Origin.PROGRAM && applier.machines().storeOwnState() ? 1 : 0;
    boolean canReplace =
        origin != Setup.Origin.LIBRARY
            && replacement
                >= Longs.max(least, logBeginsAfter(), now.dispute().decision().firstCheckpoint())
            && !applier.skips().span(replacement)
            && now.offersState();
    try {
      kept.markers().noteUnreadable(canReplace ? unreadable : UnreadableCheckpoints.NONE);
    } catch (IOException failed) {
      log.warn(
          "Group {}: an unreadable checkpoint cannot be recorded.", context.groupLabel(), failed);
    }
    if (canReplace) {
      String next =
          replacement == 0 ? "the whole log" : "the checkpoint of instance " + replacement;
      life.stepAtOnce(
          new LifeEvent.CheckpointUnreadable(
              why + ". The state is built from " + next, ReplicaMachines.canRenew(options)));
    }
    return canReplace;
  }

  /** Thread: checkpoint loop. */
  private void findCheckpoint(
      Task task, LifeEffect.StartMachines effect, CommandPipeline next, Skips skips)
      throws IOException {
    if (!life.awaits(task.ticket)) {
      task.done.complete(null);
      return;
    }
    // A crash during a load may have left a half-replaced state. Rule C6.
    boolean isTrusted = effect.keepsFiles() && !kept.markers().isLoading();
    IntactCheckpoint.Found found =
        IntactCheckpoint.find(
            kept,
            skips,
            logBeginsAfter(),
            instance ->
                isTrusted
                    ? IntactCheckpoint.Use.by(next.machines(), instance)
                    : IntactCheckpoint.Use.ALL,
            services::canFetchState);
    StateFault fault = found == null ? null : found.fault();
    if (fault == null
        && found != null
        && found.image().instance() < logBeginsAfter()
        && services.canFetchState(status.view().membership())) {
      // A full disk has taken the log while the replica went back to a named checkpoint.
      fault = StateFault.ofCheckpoints(RepairCause.NO_ROOM, "the log begins after the checkpoint");
    }
    if (fault != null) {
      task.end(new LifeEvent.StateUnusable(task.ticket, fault));
      return;
    } else if (found == null && next.machines().heldUpTo() > 0 && !isTrusted) {
      throw new IOException(
          "the machines have the state of the former ones, and there is no checkpoint to replace"
              + " it. GroupType.removed must delete the files of the machines");
    } else if (found == null) {
      kept.markers().noteLoaded();
    }
    source().begin(id -> found != null);
    task.run(
        context.loop(),
        () -> restart(task, next, found == null ? null : found.image(), isTrusted, effect.upTo()));
  }

  /** Thread: any. */
  private long logBeginsAfter() {
    return Math.max(status.coveredUpTo(), services.resources().storage().log().cleanedUpTo(group));
  }

  private void restart(
      Task task, CommandPipeline next, @Nullable GroupImage image, boolean isTrusted, long upTo)
      throws IOException {
    long last = groupLoop.view().chosenUpTo();
    // A checkpoint of another node that is not installed yet begins this step again.
    if (!life.awaits(task.ticket) || (image != null && image.instance() > last)) {
      task.done.complete(null);
      return;
    }
    BuiltInState state = new BuiltInState(groupLoop.view().founding());
    if (image != null) {
      state.restore(image);
    }
    long first = state.executedUpTo() + 1;
    if (first <= logBeginsAfter()) {
      throw new IOException(
          "this node has no usable checkpoint, and its log begins after instance "
              + logBeginsAfter()
              + ". Unless another member has the state, restore a backup");
    }

    log.info(
        "Group {}: the machines execute the instances {} to {}.",
        context.groupLabel(),
        first,
        last);
    services.peers().comparison().forget(group);
    services.probe().rebuilt(group);
    LifeEvent done = new LifeEvent.StepDone(task.ticket);
    life.step(done);
    applier.queue().restart(next, () -> life.awaits(task.ticket));
    applier.queue().inOrder(() -> task.done.complete(null));
    if (image != null) {
      loader.load(image.instance(), state.time(), isTrusted);
    }
    Runnable stopped = () -> {}; // The life learns of the cause in another way.
    applier.queue().inOrder(() -> applier.whenApplied(upTo, () -> life.post(done), stopped));
    applier.queue().replay(state, last);
    loader.deleteUnreadableLater();
    groupLoop.tellReadable();
    outcomes.renewListeners(options);
  }

  private interface Part {
    void run() throws Exception;
  }

  /** One step, whose parts run on several loops. Thread: any. */
  private final class Task {
    final long ticket;
    final CompletableFuture<Void> done = new CompletableFuture<>();
    private final Function<String, LifeEvent> failure;

    Task(long ticket) {
      this.ticket = ticket;
      this.failure = reason -> new LifeEvent.StepFailed(ticket, reason);
    }

    /** Creates a task that the life has not asked for by an effect. */
    Task(Function<String, LifeEvent> failure) {
      this.ticket = 0;
      this.failure = failure;
    }

    void run(Executor loop, Part part) {
      loop.execute(() -> {
        try {
          part.run();
        } catch (Exception | Error failed) {
          MemoryAlarm.check(failed);
          log.error(
              "Group {}: a step of its repair has failed.",
              context.groupLabel(),
              printable(failed));
          end(failure.apply(ExceptionText.quote(failed)));
        }
      });
    }

    /** Runs a part when no call of the machines runs. They stay open until the task is done. */
    void withMachines(Executor loop, Part part) {
      var _ =
          shutdown.reloadMachines(() -> {
            run(loop, ifAwaited(part));
            return done;
          });
    }

    void last(Executor loop, Part part) {
      run(loop, andEnd(part));
    }

    void lastIfAwaited(Executor loop, Part part) {
      run(loop, ifAwaited(andEnd(part)));
    }

    private Part andEnd(Part part) {
      return () -> {
        part.run();
        end(new LifeEvent.StepDone(ticket));
      };
    }

    /** The files of a replica that has ended may belong to a new one. */
    private Part ifAwaited(Part part) {
      return () -> {
        if (life.awaits(ticket)) {
          part.run();
        } else {
          done.complete(null);
        }
      };
    }

    void end(LifeEvent result) {
      context
          .loop()
          .execute(() -> {
            life.step(result);
            done.complete(null);
          });
    }
  }

  private void onOpeningLoop(Runnable task) {
    services.resources().loops().ofOpening(group).execute(task);
  }
}
