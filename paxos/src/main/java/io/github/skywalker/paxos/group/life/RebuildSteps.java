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
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.group.checkpoint.IntactCheckpoint;
import io.github.skywalker.paxos.group.loop.GroupLoop;
import io.github.skywalker.paxos.group.loop.GroupShutdown;
import io.github.skywalker.paxos.group.loop.OutcomeHandler;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.protocol.life.Life;
import io.github.skywalker.paxos.protocol.life.LifeEffect;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.protocol.life.Setup;
import io.github.skywalker.paxos.protocol.life.StateFault;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.MachineLife;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.ReplicaMachines;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.UnreadableCheckpoints;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.MemoryAlarm;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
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

  private final ReplicaParts parts;
  private final GroupContext context;
  private final LifeLoop life;
  private final GroupLoop groupLoop;
  private final OutcomeHandler outcomes;
  private final Applier applier;
  private final GroupShutdown shutdown;
  private final GroupCheckpoints kept;

  /** The options with the newest machines and listeners. Thread: any. */
  private volatile GroupOptions options;

  public RebuildSteps(
      ReplicaParts parts,
      GroupLoop groupLoop,
      OutcomeHandler outcomes,
      GroupShutdown shutdown,
      GroupCheckpoints kept) {
    this.context = parts.context();
    this.options = context.options();
    this.parts = parts;
    this.life = parts.life();
    this.groupLoop = groupLoop;
    this.outcomes = outcomes;
    this.applier = parts.applier();
    this.shutdown = shutdown;
    this.kept = kept;
  }

  GroupCheckpoints kept() {
    return kept;
  }

  private GroupCheckpointing checkpointing() {
    return Objects.requireNonNull(parts.checkpointing());
  }

  private NodeResources resources() {
    return parts.services().resources();
  }

  /* The disk. */

  void awaitCheckpoint(long ticket) {
    checkpointing().checkpoints().afterRunning(() -> life.post(on -> on.stepDone(ticket)));
  }

  /** A decision may ask for a checkpoint, and an idle group has no further step. */
  void considerCheckpoint() {
    context.loop().execute(checkpointing().checkpoints()::consider);
  }

  void store(LifeEffect.Store marks) {
    Task task = new Task(marks.ticket());
    task.run(context.checkpointLoop(), () -> write(task, marks));
  }

  private void write(Task task, LifeEffect.Store marks) throws IOException {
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
    task.succeed();
  }

  /** Repeats a failed write, because a restart must not end the dispute. */
  void storeDispute() {
    context.checkpointLoop().execute(this::writeDispute);
  }

  private void writeDispute() {
    boolean hasEnded = life.view().hasEnded();
    try {
      var _ = StoredLife.writePresent(kept, life, shutdown::isRemoved);
    } catch (IOException failed) {
      log.warn("Group {}: its dispute cannot be stored yet: {}", kept.label(), failed.toString());
      if (!hasEnded) {
        RunLoop loop = context.loop();
        loop.execute(
            () -> loop.at(context.clock().nanos() + STORE_PAUSE_NANOS, this::storeDispute));
      }
    }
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
          task.last(kept::deleteState);
        });
  }

  /** After a crash in between, the repair begins again, or Rule C6 completes it. */
  void adopt(LifeEffect.Adopt effect) {
    long instance = effect.instance();
    new Task(effect.ticket())
        .last(() -> {
          Invariant.check(
              kept.newest() >= instance,
              "The checkpoint %d is adopted, but the newest one is %d",
              instance,
              kept.newest());
          HistoryFiles history = resources().storage().history();
          if (history != null) { // A restore of a key must not take rows of the former state.
            history.forget(options.historyTime().toMillis(), parts.id());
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
    Task task = new Task(0, Life.Transition::creationFailed);
    return shutdown.replaceMachines(() -> {
      task.run(
          this::onOpeningLoop,
          () -> {
            GroupOptions next = create.call();
            MachineLife machines = resources().machines().of(next);
            shutdown.use(machines);
            machines.requireNew();
            StoredStateCheck.claim(next, resources());
            options = next;
            task.end(on -> on.machinesCreated(keepsFiles));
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
          task.runIfAwaited(
              context.checkpointLoop(), () -> findCheckpoint(task, effect, next, skips));
        });
  }

  private ReplicaMachines source() {
    return resources().machines().sourceOf(options);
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
                >= Longs.max(
                    least, parts.logBeginsAfter(), now.dispute().decision().firstCheckpoint())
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
      boolean canRenew = ReplicaMachines.canRenew(options);
      life.stepAtOnce(
          on -> on.checkpointUnreadable(why + ". The state is built from " + next, canRenew));
    }
    return canReplace;
  }

  /** Thread: checkpoint loop. */
  private void findCheckpoint(
      Task task, LifeEffect.StartMachines effect, CommandPipeline next, Skips skips)
      throws IOException {
    // A crash during a load may have left a half-replaced state. Rule C6.
    boolean isTrusted = effect.keepsFiles() && !kept.markers().isLoading();
    IntactCheckpoint.Found found =
        IntactCheckpoint.find(
            kept,
            skips,
            parts.logBeginsAfter(),
            instance ->
                isTrusted
                    ? IntactCheckpoint.Use.by(next.machines(), instance)
                    : IntactCheckpoint.Use.ALL,
            parts.services()::canFetchState);
    StateFault fault = found == null ? null : found.fault();
    if (fault == null
        && found != null
        && found.image().instance() < parts.logBeginsAfter()
        && parts.services().canFetchState(parts.view().membership())) {
      // A full disk has taken the log while the replica went back to a named checkpoint.
      fault = StateFault.ofCheckpoints(RepairCause.NO_ROOM, "the log begins after the checkpoint");
    }
    if (fault != null) {
      StateFault proof = fault;
      task.end(on -> on.stateUnusable(task.ticket, proof));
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
    if (first <= parts.logBeginsAfter()) {
      throw new IOException(
          "this node has no usable checkpoint, and its log begins after instance "
              + parts.logBeginsAfter()
              + ". Unless another member has the state, restore a backup");
    }

    log.info(
        "Group {}: the machines execute the instances {} to {}.",
        context.groupLabel(),
        first,
        last);
    parts.services().peers().comparison().forget(parts.id());
    parts.services().stepObserver().rebuilt(parts.id());
    Consumer<Life.Transition> done = on -> on.stepDone(task.ticket);
    life.step(done);
    applier.queue().restart(next, () -> life.awaits(task.ticket));
    applier.queue().inOrder(() -> task.done.complete(null));
    if (image != null) {
      checkpointing().loading().load(image.instance(), state.time(), isTrusted);
    }
    Runnable stopped = () -> {}; // The life learns of the cause in another way.
    applier.queue().inOrder(() -> applier.whenApplied(upTo, () -> life.post(done), stopped));
    applier.queue().replay(state, last);
    checkpointing().loading().deleteUnreadableLater();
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
    private final BiConsumer<Life.Transition, String> failure;

    Task(long ticket) {
      this(ticket, (on, reason) -> on.stepFailed(ticket, reason));
    }

    Task(long ticket, BiConsumer<Life.Transition, String> failure) {
      this.ticket = ticket;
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
          String reason = ExceptionText.quote(failed);
          end(on -> failure.accept(on, reason));
        }
      });
    }

    /** Runs a part when no call of the machines runs. They stay open until the task is done. */
    void withMachines(Executor loop, Part part) {
      var _ =
          shutdown.reloadMachines(() -> {
            runIfAwaited(loop, part);
            return done;
          });
    }

    /** The files of a replica that has ended may belong to a new one. */
    void runIfAwaited(Executor loop, Part part) {
      run(
          loop,
          () -> {
            if (life.awaits(ticket)) {
              part.run();
            } else {
              done.complete(null);
            }
          });
    }

    /** Ends the step with a part on the checkpoint loop, unless it is abandoned. */
    void last(Part part) {
      runIfAwaited(
          context.checkpointLoop(),
          () -> {
            part.run();
            succeed();
          });
    }

    void succeed() {
      end(on -> on.stepDone(ticket));
    }

    void end(Consumer<Life.Transition> result) {
      context
          .loop()
          .execute(() -> {
            life.step(result);
            done.complete(null);
          });
    }
  }

  private void onOpeningLoop(Runnable task) {
    resources().loops().ofOpening(parts.id()).execute(task);
  }
}
