package io.github.skywalker.paxos.group.checkpoint;

import static io.github.skywalker.util.PrintableCopy.printable;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.Capture;
import io.github.skywalker.machine.Captures;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.NoMachine;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.Rare;
import io.github.skywalker.util.RunLoop;
import io.github.skywalker.util.SmallLists;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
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

  /** The time for which a small checkpoint waits for others that can share its sync. */
  private static final long SHARING_NANOS = 5_000_000;

  /** Only a checkpoint with at least this duration is logged at INFO. */
  private static final Duration LONG_TIME = Duration.ofSeconds(10);

  /** The least pause before a checkpoint that only measures the state. */
  private static final long MEASURE_PAUSE_NANOS = 1_000_000_000;

  private static final Logger log = LoggerFactory.getLogger(CheckpointScheduler.class);

  /** The built-in state at one instance. */
  private record Point(GroupImage image, OptionalInt lastChecksum) {}

  private enum Phase {
    IDLE,
    /** A witness has chosen the state of its next checkpoint, and waits for the log. */
    AWAITING_HINT,
    RUNNING
  }

  /** A reason for the next or the running checkpoint that changes how it is taken. */
  private enum Reason {
    /** The log must free space, so the checkpoint is due at once. */
    SPACE,
    /** Another node needs a smaller checkpoint, which may replace one of the same instance. */
    RENEWAL,
    /** The log of the node exceeds its bound, so only this checkpoint is kept. Rule C20. */
    LOG_BOUND,
    /** A bound of the node asks many groups, whose checkpoints share a sync. Rule C21. */
    SHARED_SYNC
  }

  /** Something that a wanted checkpoint waits for. */
  private enum Wait {
    /** A timer runs until the budget allows the checkpoint. */
    BUDGET,
    /** An entry is on its way that takes the instance of a planned skip. */
    SKIP,
    /** The checkpoint is wanted for space, and {@link #needsDecisions} still holds. */
    DECISIONS
  }

  /** The result of the last checkpoint since the start. */
  private enum Result {
    NONE,
    SUCCEEDED,
    FAILED
  }

  private final GroupContext context;

  private final GroupOptions options;
  private final LogHint hint;
  private final Supplier<TrialTurns> turns;
  private final LifeLoop life;
  private final GroupCheckpoints kept;
  private final Replica replica;
  private final Applier applier;
  private final NewMachines newMachines;
  private final RunLoop loop;
  private final LogCleaner cleaner;
  private final CheckpointPins inUse;
  private final CheckpointChecks checks;
  private final CheckpointSpace space;
  private final Clock clock;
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

  private volatile Phase phase = Phase.IDLE;

  /** The state of the next checkpoint in {@link Phase#AWAITING_HINT}; otherwise null. */
  private @Nullable Point awaitsHint;

  /* These sets are replaced and never changed, so other threads can read them. */
  private volatile Set<Reason> reasons = Set.of();
  private volatile Set<Wait> waits = Set.of();

  /** The earliest time of a checkpoint that only {@linkplain #measureState measures the state}. */
  private long measureAt;

  /** Null until the first long trial. */
  private volatile @Nullable TrialClaim claim;

  private Result last = Result.NONE;

  private long failedAt;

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
      Supplier<TrialTurns> turns,
      LifeLoop life,
      long seed) {
    this.context = context;
    this.life = life;
    this.hint = hint;
    this.turns = turns;
    this.options = context.options();
    this.kept = kept;
    this.replica = replica;
    this.applier = applier;
    this.newMachines = newMachines;
    this.loop = context.loop();
    this.cleaner = cleaner;
    this.inUse = inUse;
    this.checks = checks;
    this.space =
        new CheckpointSpace(
            kept,
            inUse,
            cleaner,
            context.checkpointLoop(),
            applier.machines().storeOwnState(),
            checks.loadsSecondMachine(),
            () -> closed,
            () -> bytes);
    this.clock = context.clock();
    this.measureAt = clock.nanos();
    this.progressed = context.progressed();
    this.seed = seed;
    this.possible = applier.machines().hasCheckpoints();
    this.share = drawShare();
  }

  private static <T extends Enum<T>> Set<T> with(Set<T> set, T element, boolean isIn) {
    if (set.contains(element) == isIn) {
      return set;
    }
    Set<T> one = Set.of(element);
    return Sets.immutableEnumSet(isIn ? Sets.union(set, one) : Sets.difference(set, one));
  }

  private void ask(CompletableFuture<Long> taken) {
    asked = asked.isEmpty() ? new ArrayList<>() : asked;
    asked.add(taken);
    consider();
  }

  private boolean isIdle() {
    return phase != Phase.RUNNING && asked.isEmpty() && !pauses();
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
    if (waits.contains(Wait.DECISIONS)) {
      waits = with(waits, Wait.DECISIONS, needsDecisions());
    }
    if ((phase == Phase.RUNNING || life.view().expectsSkip()) && !closed) {
      return;
    }
    String reason = whyNot();
    if (reason != null) {
      awaitHint(null);
      reasons = with(with(reasons, Reason.LOG_BOUND, false), Reason.SHARED_SYNC, false);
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
        needsSpace()
            || !asked.isEmpty()
            || (due && !life.view().isInDispute() && hasBudget())
            || (lacksNamedState() && !pauses() && hasRoom());
    if (isWanted && maySkip(at)) {
      settlePlannedSkip();
    } else if (isWanted && !replica.hasVoteForSkip() && hasTurn(at)) {
      Point point = NoMachine.isIn(options) ? storedPoint() : presentPoint();

      if (point != null) {
        take(point);
      }
    }
  }

  /** A long trial waits until the group can spare this replica. Rule C29. */
  private boolean hasTurn(long instance) {
    if (instance <= kept.newest() || life.view().isStopped() || !checks.pausesLong(bytes)) {
      return true;
    }
    TrialClaim present = claim;
    if (present == null) {
      present = new TrialClaim(context, turns.get(), seed, this::consider);
      claim = present;
    }
    return present.acquire(needsSpace() || !asked.isEmpty() || lacksNamedState());
  }

  /** Returns whether the other members must wait with their long trials. Thread: any. */
  public boolean claimsTrial() {
    TrialClaim present = claim;
    return present != null && present.isHeld();
  }

  /** Whether the machines are ahead, or a skip or a decision rules the state out. Rules K5, H10. */
  private boolean isUnusable(long instance) {
    return instance < applier.heldUpTo()
        || instance < life.view().dispute().decision().instance()
        || applier.skips().span(instance);
  }

  private boolean maySkip(long instance) {
    return instance < life.view().dispute().skipPlannedAt();
  }

  /** A planned skip counts at one instance, which an idle group would never decide. Rule K5. */
  private void settlePlannedSkip() {
    if (!waits.contains(Wait.SKIP)) {
      waits = with(waits, Wait.SKIP, true);
      long pause = options.retryPeriod().toNanos();
      hint.fillNextInstance(() -> loop.execute(() -> endWaitAfter(pause, Wait.SKIP)));
    }
  }

  /**
   * Returns whether the machines have reached the last decision, and no checkpoint has. A new
   * replica would then be overruled when its log reaches the decision. Rule H10.
   */
  private boolean lacksNamedState() {
    LifeView now = life.view();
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
    if (waits.contains(Wait.BUDGET)) {
      return false;
    }
    long pause = context.work().pauseNanos(BackgroundJob.CHECKPOINT);
    if (pause > 0) {
      waits = with(waits, Wait.BUDGET, true);
      endWaitAfter(pause, Wait.BUDGET);
    }
    return pause <= 0;
  }

  private void endWaitAfter(long nanos, Wait wait) {
    loop.at(
        clock.nanos() + nanos,
        () -> {
          waits = with(waits, wait, false);
          consider();
        });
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
    awaitHint(isStored ? null : point);
    progressed.run();
    return isStored ? point : null;
  }

  /** Begins the wait of a witness for its log, or ends it if the state is null. */
  private void awaitHint(@Nullable Point point) {
    awaitsHint = point;
    if (phase != Phase.RUNNING) {
      phase = point == null ? Phase.IDLE : Phase.AWAITING_HINT;
    }
  }

  /** Takes a checkpoint now; completes with its instance. Thread: any. */
  public CompletableFuture<Long> take() {
    CompletableFuture<Long> future = new CompletableFuture<>();
    loop.execute(() -> ask(future));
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
    if (phase == Phase.RUNNING) {
      afterRunning(() -> takeIfPossible(future));
    } else if (!hasRoom() || isUnusable(at) || maySkip(at) || replica.hasVoteForSkip()) {
      future.complete(0L);
    } else {
      ask(future);
    }
  }

  /**
   * Takes a checkpoint of this instance or a later one for another node, if there is none yet. Does
   * nothing if that is not possible now; the node asks again.
   */
  public void takeFrom(long instance) {
    if (isIdle() && kept.newest() < instance && instance <= replica.chosenUpTo()) {
      ask(new CompletableFuture<>());
    }
  }

  /**
   * Takes a checkpoint for a node that has no room for the present one, also if no instance has
   * followed. The machines may have deleted files since then. Rule C19.
   */
  public void renew() {
    if (isIdle() && clock.nanos() - measureAt >= 0 && !life.view().keepsLog() && whyNot() == null) {
      reasons = with(reasons, Reason.RENEWAL, true);
      ask(new CompletableFuture<>());
    }
  }

  private boolean pauses() {
    return last == Result.FAILED && clock.nanos() - failedAt < PAUSE_NANOS;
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
    if (life.view().keepsLog() || cleaner.isPaused()) {
      return;
    }
    if (cleaner.boundNeedsCheckpoint(upTo)) {
      takeForBound(true);
    }
    afterRunning(() -> {
      if (!closed && !life.view().keepsLog() && !kept.markers().isDamaged()) {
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
        isPossible()
            && !options.hasLargeCheckpointInstances()
            && applier.machines().executeLogAgain()
            && !applier.isStopped()
            && !life.view().keepsLog();
    return isBound ? commands : 0;
  }

  /** Takes a checkpoint, because a start of the node would execute too many commands. Rule C24. */
  public void shortenReplay() {
    if (avoidableCommands() > 0 && hasRoom()) {
      takeForBound(false);
    }
  }

  private void takeForBound(boolean ofLog) {
    if (isIdle() && !needsDecisions()) {
      // A shared sync protects only the newest checkpoint of a group.
      boolean shares = !options.hasKeptCheckpoints() || options.keptCheckpoints() == 1;
      reasons = with(with(reasons, Reason.SHARED_SYNC, shares), Reason.LOG_BOUND, ofLog && shares);
      ask(new CompletableFuture<>());
    }
  }

  /** Returns whether all machines support checkpoints, and allow their trial. Thread: any. */
  public boolean isPossible() {
    return possible && !checks.isUntried();
  }

  /**
   * Takes a checkpoint, and then keeps only that one. If it links files, it may replace one of the
   * same instance, which frees the files that the machines have deleted. Rule C14.
   */
  public void takeForSpace() {
    waits = with(waits, Wait.DECISIONS, needsDecisions());
    // A fast load may have used the margin of the room, and only a checkpoint frees space.
    // The first one is tried with any free space, because the state may have become smaller.
    long copied = last == Result.NONE ? 0 : kept.copiedBytes();
    if (phase != Phase.RUNNING
        && !pauses()
        && (space.copiesLittle() || space.linkedBytes() > copied || cleaner.hasRoomFor(copied))) {
      reasons = with(reasons, Reason.SPACE, true);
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
    return phase != Phase.IDLE;
  }

  /** Returns whether the running or the next checkpoint needs writes of the log. Thread: any. */
  public boolean waitsForLog() {
    return phase == Phase.AWAITING_HINT
        || waits.contains(Wait.DECISIONS)
        || (phase == Phase.RUNNING && applier.queue().waitsForLog(countsFrom));
  }

  private boolean mayReplace(long instance) {
    return (needsSpace() || reasons.contains(Reason.RENEWAL))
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
    String defect =
        kept.markers().unreadable().exists() ? checks.knownChange() : checks.recentDefect();
    if (defect != null) {
      return defect;
    }
    if (applier.isStopped() || life.view().isWaiting()) {
      return "its machines have stopped on this node";
    }
    if (kept.markers().isDamaged() || kept.markers().unreadable().exists()) {
      return "its state is being rebuilt on this node";
    }
    if (life.view().isPinned()) {
      return "an operator is naming its last checkpoint";
    }
    if (!possible) {
      return "not all of its machines support checkpoints";
    }
    boolean nothing = replica.chosenUpTo() == 0 && applier.heldUpTo() == 0;
    return nothing ? "nothing was executed yet" : null;
  }

  private void take(Point point) {
    GroupImage image = point.image;
    long at = replica.chosenUpTo();
    Invariant.check(phase != Phase.RUNNING, "Two checkpoints are taken at once");
    Invariant.check(
        !isUnusable(at) && !maySkip(at) && !replica.hasVoteForSkip(),
        "K5: the checkpoint of instance %d may contain a skipped command, or machines at %d",
        at,
        applier.heldUpTo());
    Invariant.check(
        image.instance() == at
            || (NoMachine.isIn(options) && image.instance() <= hint.storedUpTo()),
        "W3: the checkpoint of instance %d is taken at instance %d",
        image.instance(),
        at);
    Attempt attempt = new Attempt(point);
    asked = List.of();
    phase = Phase.RUNNING;
    space.checkpointBegins();
    bytes = 0;
    commands = 0;
    countsFrom = image.instance();
    share = drawShare();
    progressed.run();
    if (kept.newest() >= image.instance() && !mayReplace(image.instance())) {
      attempt.succeeded(image.instance());
    } else {
      // The instance is later than the image only on a witness, which captures nothing.
      applier.captures().checkpoint(replica.chosenUpTo(), attempt);
    }
  }

  /** One checkpoint, from the capture of the machines to the answers. */
  private final class Attempt implements Captures.Callback, CheckpointWriter.Listener {
    private final GroupImage image;
    private final OptionalInt lastChecksum;
    private final List<CompletableFuture<Long>> waiting = asked;
    private final NewMachines.Completion marks = newMachines.completion(kept, context.disk());
    private final long began = clock.nanos();

    /* The size of the previous copy, and the size of the values since then. */
    private final long copiedBefore = kept.copiedBytes();
    private final long loggedBytes = bytes;

    private final boolean mayWait =
        !needsSpace()
            && !reasons.contains(Reason.LOG_BOUND)
            && !replica.onlyLearns()
            && replica.disagreement() == null;

    /** Whether the checkpoint must fail, because a start would delete a needed log. */
    private volatile boolean lacksHint;

    /** Thread: apply loop. */
    private CheckpointChecks.@Nullable Pending planned;

    Attempt(Point point) {
      this.image = point.image;
      this.lastChecksum = point.lastChecksum;
    }

    /** Thread: any. */
    private boolean isWanted() {
      return !closed && !lacksHint && loaded <= image.instance();
    }

    /** A load could destroy a captured state, or leave two states in the heap. Rule C28. */
    @Override
    public boolean waitsForOthers() {
      if (applier.skips().span(image.instance())) { // The capture has waited for it. Rule K5.
        Rare.reached("K5: a skip overtakes the capture of a checkpoint");
        loop.execute(this::repeat);
        return true;
      }
      planned = checks.plan(this::isWanted);
      CompletableFuture<Void> free = applier.captures().allClosed();
      boolean waits = planned.reloads() && !free.isDone();
      if (waits) {
        var _ = free.thenRunAsync(this::repeat, loop);
      }
      return waits;
    }

    private void repeat() {
      asked = new ArrayList<>(asked);
      asked.addAll(waiting.isEmpty() ? List.of(new CompletableFuture<>()) : waiting);
      over(reasons);
    }

    /** Thread: apply loop. */
    @Override
    public void captured(Capture capture) {
      Invariant.check(phase == Phase.RUNNING, "A state is captured without a checkpoint");
      CheckpointChecks.Pending pending = Objects.requireNonNull(planned);
      CheckpointWriter writer =
          new CheckpointWriter(
              kept,
              image,
              capture,
              directory -> {
                marks.complete(directory);
                LastValueMark.write(context.disk(), directory, lastChecksum);
                CheckpointRequests.write(context.disk(), directory, capture);
              },
              pending,
              lane(),
              this::isWanted,
              reasons.contains(Reason.SHARED_SYNC) ? this::afterOtherGroups : null,
              this);
      if (!writer.beginTrials()) {
        return;
      }
      if ((mayWait || keepsLog() || cleaner.keepsForWitness(image.instance()))
          && hint.storedUpTo() < image.instance()) {
        new HintWait(
                context,
                replica,
                hint,
                cleaner,
                mayWait,
                CheckpointScheduler.this::keepsLog,
                () -> closed)
            .await(
                image.instance(),
                fails -> {
                  lacksHint = fails;
                  writer.start();
                });
      } else {
        writer.start();
      }
    }

    private Executor lane() {
      return context.work().counting(BackgroundJob.CHECKPOINT, context.checkpointLoop());
    }

    /** Thread: any. */
    private void afterOtherGroups(Runnable seal) {
      loop.execute(() -> loop.at(clock.nanos() + SHARING_NANOS, () -> lane().execute(seal)));
    }

    /** Thread: any. */
    @Override
    public boolean mayReplace(long instance) {
      return CheckpointScheduler.this.mayReplace(instance);
    }

    /** Thread: the loop that writes checkpoints. */
    @Override
    public void written(CheckpointManifest manifest) {
      tidyUntilStable(manifest.instance(), options.retryPeriod().toNanos());
      loop.execute(() -> report(manifest));
    }

    /** Thread: any. */
    @Override
    public void failed(Throwable why) {
      applier.captures().callFailed(why);
      loop.execute(() -> reportFailure(why));
    }

    private void report(CheckpointManifest manifest) {
      Duration time = Duration.ofNanos(Math.max(0, clock.nanos() - began));
      measureAt = clock.nanos() + Math.max(MEASURE_PAUSE_NANOS, 4 * time.toNanos());
      space.written(copiedBefore, loggedBytes);
      context
          .observer()
          .checkpointed(options.id(), manifest.instance(), manifest.totalBytes(), time);
      String line = "Group {}: checkpoint at instance {}, {} bytes in {} ms";
      Object[] values = {kept.label(), manifest.instance(), manifest.totalBytes(), time.toMillis()};
      if (time.compareTo(LONG_TIME) >= 0) {
        log.info(line, values);
      } else {
        log.debug(line, values); // A node can have thousands of groups.
      }
      succeeded(manifest.instance());
    }

    void succeeded(long instance) {
      last = Result.SUCCEEDED;
      checks.succeeded();
      context.callbacks().execute(() -> waiting.forEach(future -> future.complete(instance)));
      over(Set.of());
    }

    private void reportFailure(Throwable why) {
      long instance = image.instance();
      if (!closed && loaded > instance) {
        succeeded(loaded);
        return;
      }
      last = Result.FAILED;
      failedAt = clock.nanos();
      if (!closed) {
        log.warn(
            "Group {}: the checkpoint of instance {} could not be taken. The previous one remains"
                + " in use.",
            kept.label(),
            instance,
            printable(why));
        context.observer().checkpointFailed(options.id(), ExceptionText.rawMessage(why));
        if (!applier.isStopped()) {
          checks.failed(why);
        }
        if (lacksNamedState()) {
          loop.at(
              failedAt + PAUSE_NANOS,
              CheckpointScheduler.this::consider); // An idle group has no further step.
        }
      }
      Status status = closed ? Status.STOPPED : Status.INVALID_NODE;
      String reason =
          why instanceof CheckpointDefect
              ? String.valueOf(why.getMessage())
              : "it could not be written: " + ExceptionText.quote(why);
      fail(waiting, status, reason, why);
      over(Set.of());
    }
  }

  /** Thread: any. */
  private boolean needsSpace() {
    return reasons.contains(Reason.SPACE);
  }

  /** Whether a dispute or a wait needs the log, and the disk allows that. Thread: any. */
  private boolean keepsLog() {
    return life.view().keepsLog() && !needsSpace();
  }

  /** A checkpoint frees space only when it is stable. Rule W3. Thread: the checkpoint loop. */
  private void tidyUntilStable(long instance, long pause) {
    boolean repeats = cleaner.keepsForWitness(instance);
    tidy();
    if (repeats) {
      Runnable again =
          () -> {
            if (space.mayDelete() && kept.newest() == instance) {
              tidyUntilStable(instance, Math.min(2 * pause, PAUSE_NANOS));
            }
          };
      loop.execute(
          () -> loop.at(clock.nanos() + pause, () -> context.checkpointLoop().execute(again)));
    }
  }

  /**
   * Deletes old checkpoints, and the part of the log that the remaining ones cover. If space is
   * needed or the log is shortened, only the newest checkpoint remains: without the log after it,
   * an older one is useless.
   */
  private void tidy() {
    boolean keepsLog = keepsLog();
    boolean keepsOldest = keepsLog || (checks.awaitsProof() && !needsSpace());
    long oldest = keepsOldest ? Iterables.getLast(kept.instances(), 0L) : 0;
    int count =
        needsSpace() || (reasons.contains(Reason.LOG_BOUND) && !keepsLog)
            ? 1
            : options.keptCheckpoints();
    try {
      kept.keep(count, each -> each == oldest || space.mustKeep(each));
    } catch (IOException failed) {
      log.warn("Group {}: old checkpoints could not be deleted.", kept.label(), failed);
    }
    if (needsSpace()) {
      cleaner.cleanAll();
    } else if (!keepsLog && !checks.awaitsProof()) {
      cleaner.clean();
    }
  }

  private void fail(
      List<CompletableFuture<Long>> waiting,
      Status status,
      String reason,
      @Nullable Throwable cause) {
    NodeException failure =
        new NodeException(status, "No checkpoint of group " + kept.label() + ": " + reason);
    failure.initCause(cause);
    context
        .callbacks()
        .execute(() -> waiting.forEach(future -> future.completeExceptionally(failure)));
  }

  /** Ends an attempt, and keeps some reasons for the next one. */
  private void over(Set<Reason> left) {
    Invariant.check(phase == Phase.RUNNING, "A checkpoint ends twice");
    phase = Phase.IDLE;
    reasons = left;
    TrialClaim held = claim;
    if (held != null && held.isHeld()) {
      applier.queue().inOrder(() -> loop.execute(this::endTurn));
    }
    space.checkpointEnded();
    progressed.run();
    List<Runnable> waiting = whenEnded;
    whenEnded = List.of();
    waiting.forEach(Runnable::run);
    consider();
  }

  /** Called when the machines have executed the values that have waited for a trial. */
  private void endTurn() {
    Objects.requireNonNull(claim).release();
  }

  /** Counts from a checkpoint that the machines are about to load. */
  void loading(long instance) {
    loaded = instance;
    awaitHint(null);
    countsFrom = instance;
    bytes = 0;
    commands = 0;
    space.forgetOwed();
  }

  /** Returns the instance of the newest checkpoint; 0 if there is none. Thread: any. */
  public long newest() {
    return kept.newest();
  }

  /** Returns the checksum of the newest checkpoint; 0 if there is none. Thread: any. */
  public int newestChecksum() {
    return kept.newestChecksum();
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
    end(() -> context.checkpointLoop().execute(this::deleteAll));
  }

  private void deleteAll() {
    try {
      kept.deleteAll();
    } catch (IOException failed) {
      log.warn(
          "Group {}: the checkpoints of the removed group could not be deleted.",
          kept.label(),
          failed);
    }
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
    if (phase == Phase.RUNNING) {
      whenEnded = SmallLists.with(whenEnded, then);
    } else {
      then.run();
    }
  }
}
