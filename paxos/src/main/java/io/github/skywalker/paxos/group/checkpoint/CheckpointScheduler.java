package io.github.skywalker.paxos.group.checkpoint;

import static io.github.skywalker.util.PrintableCopy.printable;

import com.google.common.collect.Iterables;
import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.Capture;
import io.github.skywalker.machine.Captures;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.runtime.BackgroundWork;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.NoMachine;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.RunLoop;
import io.github.skywalker.util.SmallLists;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the checkpoints of one group when they are due. The capture passes through the queue of the
 * machines together with the built-in state, so that all parts of a checkpoint belong to the same
 * instance.
 *
 * <p>Thread: group loop, unless a method says otherwise.
 */
public final class CheckpointScheduler {

  /** The pause after a checkpoint has failed, before another one is taken out of turn. */
  private static final long PAUSE_NANOS = 10_000_000_000L;

  /** The first pause while a checkpoint waits for one sync of the log. Later ones double. */
  private static final long LEAST_POLL_NANOS = 1_000_000;

  /** The time for which a small checkpoint waits for others that can share its sync. */
  private static final long SHARING_NANOS = 5_000_000;

  /** Only a checkpoint with at least this duration is logged at INFO. */
  private static final Duration LONG_TIME = Duration.ofSeconds(10);

  /** The least pause before a checkpoint that only measures the state. */
  private static final long MEASURE_PAUSE_NANOS = 1_000_000_000;

  private static final Logger log = LoggerFactory.getLogger(CheckpointScheduler.class);

  /** The built-in state at one instance. */
  private record Point(GroupImage image, OptionalInt lastChecksum) {}

  private final GroupOptions options;
  private final LogHint hint;
  private final Supplier<LifeView> life;
  private final GroupCheckpoints kept;
  private final Replica replica;
  private final Applier applier;
  private final NewMachines newMachines;
  private final Disk disk;
  private final RunLoop loop;
  private final Executor background;
  private final BackgroundWork work;
  private final LogCleaner cleaner;
  private final CheckpointPins inUse;
  private final CheckpointChecks checks;
  private final CheckpointSpace space;
  private final Clock clock;
  private final Executor callbacks;
  private final NodeObserver observer;
  private final Runnable progressed;

  /** Whether all machines of the group support checkpoints. */
  private final boolean possible;

  /** The users who wait for the next checkpoint. */
  private List<CompletableFuture<Long>> asked = List.of();

  /** The instance of the last checkpoint. */
  private volatile long countsFrom;

  /** The size of the values that were decided since the last checkpoint. */
  private volatile long bytes;

  /** The number of commands in these values. */
  private volatile long commands;

  /** A random factor for the limits, so that not all groups and nodes take checkpoints at once. */
  private double share;

  /** Decides the next {@link #share}. */
  private long seed;

  /** Whether a checkpoint is being taken. */
  private volatile boolean running;

  /** The state of a witness's next checkpoint, while it waits for the log. */
  private volatile @Nullable Point awaitsHint;

  /** Whether a checkpoint for space was wanted, and {@link #needsDecisions} still holds. */
  private volatile boolean awaitsDecisions;

  /** Whether the log must free space, so that the next checkpoint is due at once. */
  private volatile boolean spaceNeeded;

  /**
   * Whether a checkpoint has ended since the start. The first one is tried with any free space,
   * because the state may have become smaller.
   */
  private boolean hasTried;

  /** The earliest time of a checkpoint that only {@linkplain #measureState measures the state}. */
  private long measureAt;

  /** Whether the last checkpoint has failed, and when. */
  private boolean lastFailed;

  private long failedAt;

  /** Whether a timer runs until the budget allows a checkpoint that is due. */
  private boolean awaitsBudget;

  /** Whether an entry is on its way that takes the instance of a planned skip. */
  private boolean settlesSkip;

  /** Whether the next checkpoint may replace one of the same instance, for another node. */
  private volatile boolean renews;

  /** Whether the next checkpoint is taken for the bound of the node's log. Rule C20. */
  private volatile boolean shortensLog;

  /** Whether the next checkpoint may share its sync with those of other groups. Rule C21. */
  private volatile boolean sharesSync;

  /** Whether the running checkpoint must fail, because the group has halted without its hint. */
  private volatile boolean lacksHint;

  private volatile boolean closed;

  /**
   * The instance of the last checkpoint that was loaded. It replaces an older one that is not
   * written yet, whose captured state the machines may have lost by loading.
   */
  private volatile long loaded;

  /** The tasks that wait until the checkpoint that is being taken has ended. */
  private List<Runnable> whenEnded = List.of();

  /** Creates the scheduler of one group, before the group replays its log. */
  public CheckpointScheduler(
      GroupContext context,
      GroupCheckpoints kept,
      Replica replica,
      Applier applier,
      NewMachines newMachines,
      LogCleaner cleaner,
      CheckpointPins inUse,
      CheckpointChecks checks,
      LogHint hint,
      Supplier<LifeView> life,
      long seed) {
    this.life = life;
    this.hint = hint;
    this.options = context.options();
    this.kept = kept;
    this.replica = replica;
    this.applier = applier;
    this.newMachines = newMachines;
    this.disk = context.disk();
    this.loop = context.loop();
    this.background = context.checkpointLoop();
    this.work = context.work();
    this.cleaner = cleaner;
    this.inUse = inUse;
    this.checks = checks;
    this.space =
        new CheckpointSpace(
            kept,
            inUse,
            cleaner,
            background,
            applier.machines().storeOwnState(),
            new CheckpointSpace.Progress() {
              @Override
              public boolean isClosed() {
                return closed;
              }

              @Override
              public long loggedBytes() {
                return bytes;
              }
            });
    this.clock = context.clock();
    this.measureAt = clock.nanos();
    this.callbacks = context.callbacks();
    this.observer = context.observer();
    this.progressed = context.progressed();
    this.seed = seed;
    this.possible = applier.machines().hasCheckpoints();
    this.share = drawShare();
  }

  private void ask(CompletableFuture<Long> taken) {
    asked = asked.isEmpty() ? new ArrayList<>() : asked;
    asked.add(taken);
  }

  private double drawShare() {
    return 0.75 + 0.5 * new SplittableRandom(seed++).nextDouble();
  }

  /** Called when the value of an instance was decided. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the group loop writes the field.
  public void decided(long instance, int valueBytes, int valueCommands) {
    bytes += valueBytes;
    commands += valueCommands;
    boolean owesMore = instance > applier.heldUpTo() && space.decided(valueBytes);
    if (owesMore || CheckpointSpace.reachesStep(bytes, valueBytes)) {
      progressed.run();
    }
  }

  /**
   * Takes a checkpoint if one is due. Called at the end of each step. After a start, a machine may
   * hold more instances than the group knows to be chosen. Then the checkpoint waits until the
   * group has learned these.
   */
  public void consider() {
    if (awaitsDecisions && !needsDecisions()) {
      awaitsDecisions = false;
    }
    if (running && !closed) {
      return;
    }
    String reason = whyNot();
    if (reason != null) {
      awaitsHint = null;
      shortensLog = false;
      sharesSync = false;
      space.forgetOwed();
      refuseAll(reason);
      return;
    }
    long at = replica.chosenUpTo();
    if (isUnusable(at)) {
      return;
    }
    long copied = kept.copiedBytes();
    boolean due =
        at - countsFrom >= share * options.checkpointInstancesAfter(copied)
            || bytes >= share * options.checkpointBytesAfter(copied);
    // A restart would load the checkpoint, whose code may be the cause of the dispute. Rule H8.
    boolean isWanted =
        spaceNeeded
            || !asked.isEmpty()
            || (due && !life.get().isInDispute() && hasBudget())
            || (lacksNamedState() && !pauses() && hasRoom());
    if (isWanted && maySkip(at)) {
      settlePlannedSkip();
    } else if (isWanted && !replica.hasVoteForSkip()) {
      Point point = NoMachine.isIn(options) ? storedPoint() : presentPoint();

      if (point != null) {
        take(point.image, point.lastChecksum);
      }
    }
  }

  /** Whether the machines are ahead of an instance, or a skip makes its state invalid. Rule K5. */
  private boolean isUnusable(long instance) {
    return instance < applier.heldUpTo() || applier.skips().span(instance);
  }

  private boolean maySkip(long instance) {
    return instance < life.get().dispute().skipPlannedAt();
  }

  /** A planned skip counts at one instance, which an idle group would never decide. Rule K5. */
  private void settlePlannedSkip() {
    if (!settlesSkip) {
      settlesSkip = true;
      Runnable again =
          () -> {
            settlesSkip = false;
            consider();
          };
      long pause = options.retryPeriod().toNanos();
      hint.fillNextInstance(() -> loop.execute(() -> loop.at(clock.nanos() + pause, again)));
    }
  }

  /**
   * Returns whether the machines have reached the last decision, and no checkpoint has. A restart
   * would then lose the named state. Rule H12.
   */
  private boolean lacksNamedState() {
    LifeView now = life.get();
    long decided = now.dispute().decision().instance();
    return decided > 0
        && kept.newest() < decided
        && decided <= replica.chosenUpTo()
        && now.hasStarted()
        && now.offersState()
        && !now.isStopped()
        && !NoMachine.isIn(options);
  }

  private boolean hasRoom() {
    return space.copiesLittle() || cleaner.hasRoomFor(space.roomBytes());
  }

  /** Only a checkpoint that nobody waits for asks the budget. Rule Q18. */
  private boolean hasBudget() {
    if (awaitsBudget) {
      return false;
    }
    long wait = work.pauseNanos(BackgroundJob.CHECKPOINT);
    awaitsBudget = wait > 0;
    if (awaitsBudget) {
      loop.at(
          clock.nanos() + wait,
          () -> {
            awaitsBudget = false;
            consider();
          });
    }
    return !awaitsBudget;
  }

  private Point presentPoint() {
    return new Point(replica.state().image(), replica.lastChecksum());
  }

  /**
   * Returns the state for a witness's checkpoint; null until the hint on disk has reached it. A
   * start deletes the log below a checkpoint above the hint, and full members may need it. Rule W3.
   */
  private @Nullable Point storedPoint() {
    Point point = awaitsHint;
    if (point == null) {
      point = presentPoint();
      hint.writeSoon();
    }
    boolean isStored = hint.storedUpTo() >= point.image.instance();
    awaitsHint = isStored ? null : point;
    progressed.run();
    return isStored ? point : null;
  }

  /** Takes a checkpoint now; completes with its instance. Thread: any. */
  public CompletableFuture<Long> take() {
    CompletableFuture<Long> future = new CompletableFuture<>();
    loop.execute(
        () -> {
          ask(future);
          consider();
        });
    return future;
  }

  /**
   * Like {@link #take}, but completes with 0 if the checkpoint would have to wait for room or for
   * further instances. A replica that lags may get these only with the state of another node.
   */
  public CompletableFuture<Long> takeIfPossible() {
    CompletableFuture<Long> future = new CompletableFuture<>();
    loop.execute(() -> takeIfPossible(future));
    return future;
  }

  private void takeIfPossible(CompletableFuture<Long> future) {
    long at = replica.chosenUpTo();
    if (running) {
      afterRunning(() -> takeIfPossible(future));
    } else if (!hasRoom() || isUnusable(at) || maySkip(at) || replica.hasVoteForSkip()) {
      future.complete(0L);
    } else {
      ask(future);
      consider();
    }
  }

  /**
   * Takes a checkpoint of this instance or a later one for another node, if there is none yet. Does
   * nothing if that is not possible now; the node asks again.
   */
  public void takeFrom(long instance) {
    boolean isIdle = !running && asked.isEmpty() && !pauses();
    if (isIdle && kept.newest() < instance && instance <= replica.chosenUpTo()) {
      ask(new CompletableFuture<>());
      consider();
    }
  }

  /**
   * Takes a checkpoint for a node that has no room for the present one, also if no instance has
   * followed. The machines may have deleted files since then. Rule C19.
   */
  public void renew() {
    boolean isIdle = !running && asked.isEmpty() && !pauses();
    if (isIdle && clock.nanos() - measureAt >= 0 && !life.get().keepsLog() && whyNot() == null) {
      renews = true;
      ask(new CompletableFuture<>());
      consider();
    }
  }

  private boolean pauses() {
    return lastFailed && clock.nanos() - failedAt < PAUSE_NANOS;
  }

  /**
   * Frees space in the log, even at the cost of {@link GroupOptions#keptInstances}: deletes the
   * instances that the newest checkpoint covers. If there are none, takes a checkpoint first,
   * unless the disk has no room for it. Can be called again until there is enough space.
   */
  public void freeSpace() {
    cleaner.cleanAll();
    if (cleaner.needsCheckpoint()) {
      takeForSpace();
    }
  }

  /**
   * Deletes the log up to an instance, because the log of the node exceeds its bound. Takes a
   * checkpoint first if none covers that instance. Does nothing while a dispute, a wait or an
   * operator keeps the log. Rule C20.
   */
  public void shortenLog(long upTo) {
    if (life.get().keepsLog() || cleaner.isPaused()) {
      return;
    }
    if (cleaner.boundNeedsCheckpoint(upTo)) {
      takeForBound(true);
    }
    afterRunning(
        () -> {
          if (!closed && !life.get().keepsLog() && !kept.markers().isDamaged()) {
            // A node that fetches a checkpoint needs the log after it.
            cleaner.cleanUpTo(
                kept.instances().stream().filter(inUse::mustKeep).reduce(upTo, Math::min));
          }
        });
  }

  /**
   * Returns the commands that a start would execute again, if the bound of the node may cause a
   * checkpoint for them; otherwise 0. Rule C24. Thread: any.
   */
  public long avoidableCommands() {
    boolean isBound =
        possible
            && !options.hasLargeCheckpointInstances()
            && applier.machines().executeLogAgain()
            && !applier.isStopped()
            && !life.get().keepsLog();
    return isBound ? commands : 0;
  }

  /** Takes a checkpoint, because a start of the node would execute too many commands. Rule C24. */
  public void shortenReplay() {
    if (avoidableCommands() > 0 && hasRoom()) {
      takeForBound(false);
    }
  }

  private void takeForBound(boolean ofLog) {
    if (!running && asked.isEmpty() && !pauses() && !needsDecisions()) {
      // A shared sync protects only the newest checkpoint of a group.
      sharesSync = !options.hasKeptCheckpoints() || options.keptCheckpoints() == 1;
      shortensLog = ofLog && sharesSync;
      ask(new CompletableFuture<>());
      consider();
    }
  }

  /** Returns whether all machines of the group support checkpoints. Thread: any. */
  public boolean isPossible() {
    return possible;
  }

  /**
   * Takes a checkpoint, and then keeps only that one. If it links files, it may replace one of the
   * same instance, which frees the files that the machines have deleted. Rule C14.
   */
  public void takeForSpace() {
    awaitsDecisions = needsDecisions();
    // A fast load may have used the margin of the room, and only a checkpoint frees space.
    long copied = hasTried ? kept.copiedBytes() : 0;
    if (!running
        && !pauses()
        && (space.copiesLittle() || space.linkedBytes() > copied || cleaner.hasRoomFor(copied))) {
      spaceNeeded = true;
      consider();
    }
  }

  /**
   * Whether no newer checkpoint is possible until values from before the start are decided again.
   * The group needs writes of the log for that. Rules C13, D6.
   */
  private boolean needsDecisions() {
    long at = replica.chosenUpTo();
    return at < applier.heldUpTo() || (at <= kept.newest() && at < cleaner.lastAtStart());
  }

  /** Takes a checkpoint now and then, because only that shows whether the state has shrunk. */
  public void measureState() {
    if (replica.chosenUpTo() > kept.newest()
        && clock.nanos() - measureAt >= 0
        && !cleaner.isPaused()) {
      takeForSpace();
    }
  }

  /** Thread: any. */
  public CheckpointChecks checks() {
    return checks;
  }

  /** Thread: any. */
  public CheckpointSpace space() {
    return space;
  }

  /** Returns whether a checkpoint is being taken. Thread: any. */
  public boolean isRunning() {
    return running || awaitsHint != null;
  }

  /** Returns whether the running or the next checkpoint needs writes of the log. Thread: any. */
  public boolean waitsForLog() {
    return awaitsHint != null
        || awaitsDecisions
        || (running && applier.queue().waitsForLog(countsFrom));
  }

  private boolean mayReplace(long instance) {
    return (spaceNeeded || renews)
        && instance == kept.newest()
        && space.linkedBytes() > 0
        && !kept.markers().isDamaged()
        && !applier.isStopped()
        && !inUse.mustKeep(instance);
  }

  private void refuseAll(String reason) {
    if (!asked.isEmpty()) {
      fail(asked, closed ? Status.STOPPED : Status.INVALID_NODE, reason, null);
      asked = List.of();
    }
  }

  /** Returns the reason for which no checkpoint can be taken; null if one can. */
  private @Nullable String whyNot() {
    if (closed) {
      return "the group was closed";
    }
    if (replica.haltReason() != null) {
      return "the group has halted on this node: " + replica.haltReason();
    }
    if (applier.isStopped() || life.get().isWaiting()) {
      return "its machines have stopped on this node";
    }
    String changed = kept.markers().unreadable().exists() ? checks.knownChange() : null;
    if (changed != null) {
      return changed;
    }
    if (kept.markers().isDamaged() || kept.markers().unreadable().exists()) {
      return "its state is being rebuilt on this node";
    }
    if (!possible) {
      return "not all of its machines support checkpoints";
    }
    boolean nothing = replica.chosenUpTo() == 0 && applier.heldUpTo() == 0;
    return nothing ? "nothing was executed yet" : null;
  }

  /**
   * The time of a capture, the size of the previous copy, and the size of the values since then.
   */
  private record Start(long nanos, long copiedBytes, long loggedBytes) {}

  private void take(GroupImage image, OptionalInt lastChecksum) {
    List<CompletableFuture<Long>> waiting = asked;
    asked = List.of();
    Start began = new Start(clock.nanos(), kept.copiedBytes(), bytes);
    running = true;
    space.checkpointBegins();
    bytes = 0;
    commands = 0;
    countsFrom = image.instance();
    share = drawShare();
    progressed.run();
    if (kept.newest() >= image.instance() && !mayReplace(image.instance())) {
      succeeded(waiting, image.instance());
      return;
    }
    boolean mayWait =
        !spaceNeeded && !shortensLog && !replica.onlyLearns() && replica.disagreement() == null;
    NewMachines.Completion marks = newMachines.completion(kept, disk);
    NewMachines.Completion completion =
        directory -> {
          marks.complete(directory);
          LastValueMark.write(disk, directory, lastChecksum);
        };
    applier
        .captures()
        .checkpoint(
            replica.chosenUpTo(), // Later than the image only on a witness, which captures nothing.
            new Captures.Callback() {
              @Override
              public void captured(Capture capture) {
                CheckpointChecks.Pending pending =
                    checks.begin(
                        image, () -> isWanted(image.instance()), cleaner::isDiskNearlyFull);
                Runnable write = () -> write(image, capture, completion, pending, began, waiting);
                if ((mayWait || keepsLog()) && hint.storedUpTo() < image.instance()) {
                  hint.writeSoon();
                  loop.execute(() -> afterHint(image.instance(), clock.nanos(), write));
                } else {
                  write.run();
                }
              }

              @Override
              public void failed(Throwable why) {
                loop.execute(() -> CheckpointScheduler.this.failed(waiting, image.instance(), why));
              }
            });
  }

  /** Whether a dispute or a wait needs the log, and the disk allows that. Thread: any. */
  private boolean keepsLog() {
    return life.get().keepsLog() && !spaceNeeded;
  }

  /**
   * Waits until the log shows that an instance is chosen. A start deletes the whole log below a
   * checkpoint that is ahead of the hint. A dispute or a wait needs that log, and so does a machine
   * that cannot load the checkpoint. The deadline is for a replica that writes no hint, and for a
   * log without space; a slow disk may take any time. A write that has failed halts the group, and
   * fails the checkpoint. Rules C27, H8, K7.
   */
  private void afterHint(long instance, long began, Runnable then) {
    long waited = clock.nanos() - began;
    boolean givesUp =
        cleaner.isShortOfSpace()
            ? waited >= PAUSE_NANOS || !keepsLog()
            : waited >= PAUSE_NANOS && !hint.isWriting();
    boolean isStored = hint.storedUpTo() >= instance;
    lacksHint = !isStored && replica.haltReason() != null;
    if (closed || isStored || lacksHint || givesUp) {
      then.run();
    } else {
      long pause = Math.min(LEAST_POLL_NANOS + waited, options.retryPeriod().toNanos());
      loop.at(clock.nanos() + pause, () -> afterHint(instance, began, then));
    }
  }

  private void write(
      GroupImage image,
      Capture capture,
      NewMachines.Completion completion,
      CheckpointChecks.Pending pending,
      Start began,
      List<CompletableFuture<Long>> waiting) {
    new CheckpointWriter(
            kept,
            image,
            capture,
            directory -> {
              completion.complete(directory);
              CheckpointRequests.write(disk, directory, capture);
            },
            pending,
            work.counting(BackgroundJob.CHECKPOINT, background),
            () -> isWanted(image.instance()),
            sharesSync ? this::afterOtherGroups : null,
            new CheckpointWriter.Listener() {
              @Override
              public boolean mayReplace(long instance) {
                return CheckpointScheduler.this.mayReplace(instance);
              }

              @Override
              public void written(CheckpointManifest manifest) {
                tidy();
                loop.execute(() -> CheckpointScheduler.this.written(manifest, began, waiting));
              }

              @Override
              public void failed(Throwable why) {
                applier.captures().callFailed(why);
                loop.execute(() -> CheckpointScheduler.this.failed(waiting, image.instance(), why));
              }
            })
        .start();
  }

  /** Thread: any. */
  private boolean isWanted(long instance) {
    return !closed && !lacksHint && loaded <= instance;
  }

  /** Thread: any. */
  private void afterOtherGroups(Runnable seal) {
    Executor lane = work.counting(BackgroundJob.CHECKPOINT, background);
    loop.execute(() -> loop.at(clock.nanos() + SHARING_NANOS, () -> lane.execute(seal)));
  }

  /**
   * Deletes old checkpoints, and the part of the log that the remaining ones cover. If space is
   * needed or the log is shortened, only the newest checkpoint remains: without the log after it,
   * an older one is useless.
   */
  private void tidy() {
    boolean keepsLog = keepsLog();
    long oldest = keepsLog ? Iterables.getLast(kept.instances(), 0L) : 0;
    int count = spaceNeeded || (shortensLog && !keepsLog) ? 1 : options.keptCheckpoints();
    try {
      kept.keep(count, each -> each == oldest || inUse.mustKeep(each));
    } catch (IOException failed) {
      log.warn("Group {}: old checkpoints could not be deleted.", kept.label(), failed);
    }
    if (spaceNeeded) {
      cleaner.cleanAll();
    } else if (!keepsLog && !checks.awaitsProof()) {
      cleaner.clean();
    }
  }

  /** Deletes the checkpoints and the log that only a dispute has kept. Thread: any. */
  public void tidyAgain() {
    background.execute(
        () -> {
          if (!closed && !life.get().keepsLog() && !kept.markers().isDamaged()) {
            tidy();
          }
        });
  }

  private void written(
      CheckpointManifest manifest, Start began, List<CompletableFuture<Long>> waiting) {
    Duration time = Duration.ofNanos(Math.max(0, clock.nanos() - began.nanos));
    measureAt = clock.nanos() + Math.max(MEASURE_PAUSE_NANOS, 4 * time.toNanos());
    space.written(began.copiedBytes, began.loggedBytes);
    observer.checkpointed(options.id(), manifest.instance(), manifest.totalBytes(), time);
    String line = "Group {}: checkpoint at instance {}, {} bytes in {} ms";
    Object[] values = {kept.label(), manifest.instance(), manifest.totalBytes(), time.toMillis()};
    if (time.compareTo(LONG_TIME) >= 0) {
      log.info(line, values);
    } else {
      log.debug(line, values); // A node can have thousands of groups.
    }
    succeeded(waiting, manifest.instance());
  }

  private void succeeded(List<CompletableFuture<Long>> waiting, long instance) {
    lastFailed = false;
    checks.succeeded();
    callbacks.execute(() -> waiting.forEach(future -> future.complete(instance)));
    over();
  }

  private void failed(List<CompletableFuture<Long>> waiting, long instance, Throwable why) {
    if (!closed && loaded > instance) {
      succeeded(waiting, loaded);
      return;
    }
    lastFailed = true;
    failedAt = clock.nanos();
    if (!closed) {
      log.warn(
          "Group {}: the checkpoint of instance {} could not be taken. The previous one remains in"
              + " use.",
          kept.label(),
          instance,
          printable(why));
      observer.checkpointFailed(options.id(), ExceptionText.rawMessage(why));
      if (!applier.isStopped()) {
        checks.failed(why);
      }
      if (lacksNamedState()) {
        loop.at(failedAt + PAUSE_NANOS, this::consider); // An idle group has no further step.
      }
    }
    Status status = closed ? Status.STOPPED : Status.INVALID_NODE;
    fail(waiting, status, "it could not be written: " + ExceptionText.quote(why), why);
    over();
  }

  private void fail(
      List<CompletableFuture<Long>> waiting,
      Status status,
      String reason,
      @Nullable Throwable cause) {
    NodeException failure =
        new NodeException(status, "No checkpoint of group " + kept.label() + ": " + reason);
    failure.initCause(cause);
    callbacks.execute(() -> waiting.forEach(future -> future.completeExceptionally(failure)));
  }

  private void over() {
    running = false;
    lacksHint = false;
    space.checkpointEnded();
    hasTried = true;
    spaceNeeded = false;
    renews = false;
    shortensLog = false;
    sharesSync = false;
    progressed.run();
    List<Runnable> waiting = whenEnded;
    whenEnded = List.of();
    waiting.forEach(Runnable::run);
    consider();
  }

  /** Counts from a checkpoint that the machines are about to load. */
  void loading(long instance) {
    loaded = instance;
    awaitsHint = null;
    countsFrom = instance;
    bytes = 0;
    commands = 0;
    space.forgetOwed();
  }

  /** Returns the instance of the newest checkpoint; 0 if there is none. Thread: any. */
  public long newest() {
    return kept.newest();
  }

  /** Returns the size of the newest checkpoint; 0 if there is none. Thread: any. */
  public long newestBytes() {
    return kept.newestBytes();
  }

  /** Returns the part of {@link #newestBytes} that each checkpoint copies. Thread: any. */
  public long copiedBytes() {
    return kept.copiedBytes();
  }

  /** Returns the rounded size of the values since the last checkpoint. Thread: any. */
  public long decidedBytes() {
    return CheckpointSpace.rounded(bytes);
  }

  /** Ends the scheduler and deletes all checkpoints, because the group was removed. */
  public void drop() {
    end(
        () ->
            background.execute(
                () -> {
                  try {
                    kept.deleteAll();
                  } catch (IOException failed) {
                    log.warn(
                        "Group {}: the checkpoints of the removed group could not be deleted.",
                        kept.label(),
                        failed);
                  }
                }));
  }

  /**
   * Stops taking checkpoints. Runs a task when the checkpoint in progress has ended. Can be called
   * again, for example if the node is closed while the group is being removed.
   */
  public void end(Runnable then) {
    closed = true;
    refuseAll("the group was closed");
    afterRunning(then);
  }

  /** Runs a task when the checkpoint in progress has ended; at once if there is none. */
  public void afterRunning(Runnable then) {
    if (running) {
      whenEnded = SmallLists.with(whenEnded, then);
    } else {
      then.run();
    }
  }
}
