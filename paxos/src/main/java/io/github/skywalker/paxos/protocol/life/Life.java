package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.protocol.life.Rebuild.Step;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.Rare;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The life of one replica: an event in, effects out. Rules H1 to H11.
 *
 * <pre>
 * OPENING --> SERVING
 * SERVING &lt;--&gt; PAUSED        the core ceases to vote, or votes again
 * SERVING &lt;--&gt; WAITING       a machine throws, or new machines have executed the command
 * SERVING &lt;--&gt; DISPUTED      no majority has this digest, or an operator names this state
 * any state --> REBUILDING   damage, a skip, no room, or an operator names another state
 * REBUILDING --> SERVING     the machines have loaded an intact state
 * any state --> ENDED        the core halts
 * </pre>
 *
 * <p>Not thread-safe.
 */
public final class Life {

  /** No attempt begins for this time after the survey for a skip. */
  private static final long SKIP_PAUSE_NANOS = 30_000_000_000L;

  /** The time in which the entry that names a checkpoint is expected. Rule H9. */
  private static final long PIN_NANOS = 10_000_000_000L;

  private static final long FIRST_PAUSE_NANOS = 1_000_000_000L;
  private static final long MAX_PAUSE_NANOS = 60_000_000_000L;

  private final Setup setup;
  private final Output out = new Output();
  private final Polls polls;

  /** The surveys of the other replicas that wait; null if none does. Rule K7. */
  private @Nullable Polls waiterPolls;

  private Skips skips;
  private DisputeState dispute;
  private LifeView view;

  /* The core. */
  private boolean hasStarted;
  private long replayUpTo;
  private Participation participation = Participation.VOTES;
  private @Nullable String whyNotVoting;
  private @Nullable String endReason;

  /* The machines. They serve if there is neither a wait nor a rebuild. During a wait, the rebuild
   * makes the attempts with the own state. */
  private @Nullable CommandWait wait;
  private @Nullable Rebuild rebuild;
  private @Nullable MachineFailure failure;
  private long failedAt;
  private int loads;
  private boolean hasTold;
  private @Nullable String warning;

  /** Whether the program has machines that may pass the failed command after a restart. */
  private boolean mayPassAfterRestart;

  /** Why the last attempt has failed; null if none has. */
  private @Nullable String setback;

  /** The pause after the last failed attempt; 0 if none has failed. */
  private long pauseNanos;

  /** The timer that ends {@link LifeView#isPinned}; no ticket if nothing is pinned. */
  private long pin = Output.NO_TICKET;

  /** The last decision of a survey. An empty replica does not store it before its entry. */
  private Decision heard = Decision.NONE;

  private Rescue rescue = Rescue.NONE;

  /** The offer for which the state is deleted if the present survey allows it; null for none. */
  private @Nullable Offer claim;

  private record Offer(long bytes, List<Integer> fullMembers) {}

  /**
   * Creates the life of a replica that is being opened.
   *
   * @param skips the skipped commands that the replica has stored
   */
  public Life(Setup setup, Skips skips, DisputeState dispute) {
    this.dispute = dispute;
    this.setup = setup;
    this.polls = new Polls(setup, out);

    this.skips = skips;
    this.view = snapshot();
  }

  /** Returns the state after the last step. */
  public LifeView view() {
    return view;
  }

  public Setup setup() {
    return setup;
  }

  /**
   * Returns a number that changes whenever the state changes other than by a command: at a start,
   * with new machines, and with a checkpoint. Rule H23.
   */
  public long generation() {
    return ((long) setup.boot() << Integer.SIZE) + loads;
  }

  /** Returns whether an effect with this ticket is the present step of a rebuild. */
  public boolean awaits(long ticket) {
    return endReason == null && rebuild != null && rebuild.awaits(ticket);
  }

  /** Handles an event, and returns the effects. A broken rule ends the replica. */
  public List<LifeEffect> step(Consumer<Transition> event, Situation now) {
    if (endReason != null) {
      return List.of();
    }
    try {
      event.accept(new Transition(now));
      check();
    } catch (Invariant.Breach breach) {
      var _ = out.take();
      end("a rule of the life of a replica is broken: " + breach.getMessage());
    }
    LifeView next = snapshot();
    if (!next.equals(view)) {
      view = next;
      out.add(new LifeEffect.Changed());
    }
    return out.take();
  }

  private void check() {
    Invariant.check(
        wait == null || rebuild == null || rebuild.keepsFiles(),
        "A waiting replica replaces its state");
    Invariant.check(
        failure == null || wait != null || rebuild != null, "A machine that has thrown serves");
    Invariant.check(
        rebuild == null || hasStarted == (rebuild.step() != Step.DEFERRED) || endReason != null,
        "A rebuild and the start of the replica disagree");
    Invariant.check(
        wait == null || !wait.expectsSkip() || rebuild == null,
        "A replica replaces the machines that wait for a skip");
    Invariant.check(
        !hasStarted || endReason != null || !dispute.isOverruled() || rebuild != null,
        "The machines of an overruled replica run");
    Invariant.check(claim == null || polls.areRunning(), "A claim has no survey");
    Invariant.check(!isAt(Step.COMPLETE), "A complete rebuild goes on");
    Invariant.check(
        !hasStarted
            || endReason != null
            || polls.areRunning()
            || (wait == null && !isAt(Step.FETCHING)),
        "A replica needs other replicas, and asks none");
  }

  private LifeView snapshot() {
    String stopReason = stopReason();
    State state = state();
    boolean needsMachines = state != State.ENDED && isAt(Step.AWAITING_MACHINES);
    return new LifeView(
        state,
        hasStarted,
        endReason != null ? endReason : stopReason != null ? stopReason : whyNotVoting,
        stopReason,
        failure,
        failedAt,
        state == State.WAITING && wait != null && wait.failsOnMajority(),
        state == State.WAITING && wait != null && wait.expectsSkip(),
        needsMachines,
        state == State.ENDED
            || (wait != null && mayPassAfterRestart)
            || (needsMachines && setup.origin() != Setup.Origin.TYPE),
        state == State.REBUILDING && rebuild != null ? rebuild.wanted() : 0,
        claim != null,
        hasTold,
        warning != null ? warning : dispute.waiters().describe(setup.labels()),
        rebuild != null && rebuild.keepsFiles(),
        state == State.REBUILDING && rebuild != null && rebuild.isRevocable(),
        pin != Output.NO_TICKET,
        rescue,
        replayUpTo,
        dispute);
  }

  private @Nullable String stopReason() {
    String last =
        setback == null ? "" : ". The last attempt has failed, and is repeated: " + setback;
    if (wait != null) {
      return wait.reason() + last;
    } else if (rebuild != null) {
      return rebuild.describe() + last;
    } else if (dispute.isUnproven()) {
      return "the machines execute the log, and serve when they have shown the digest that an"
          + " operator has named";
    }
    return dispute.isOutvoted() ? dispute.describe(setup.labels()) : null;
  }

  /** The first state that applies counts. Rule H1. */
  private State state() {
    if (endReason != null) {
      return State.ENDED;
    } else if (wait != null) {
      return State.WAITING;
    } else if (rebuild != null || dispute.isUnproven()) {
      return State.REBUILDING;
    } else if (dispute.isOutvoted()) {
      return State.DISPUTED;
    } else if (participation != Participation.VOTES) {
      return State.PAUSED;
    }
    return hasStarted ? State.SERVING : State.OPENING;
  }

  private boolean isAt(Step step) {
    return rebuild != null && rebuild.step() == step;
  }

  /** The pauses between the attempts to start the machines grow. Rule H7. */
  private long nextPause() {
    pauseNanos = Math.clamp(2 * pauseNanos, FIRST_PAUSE_NANOS, MAX_PAUSE_NANOS);
    return pauseNanos;
  }

  private void end(String reason) {
    endReason = reason;
    out.add(new LifeEffect.End(reason));
  }

  private void tell(String reason) {
    if (!hasTold) {
      hasTold = true;
      out.add(new LifeEffect.TellListeners(reason));
    }
  }

  /**
   * The handling of one event. Each public method is an event. One with a ticket answers the {@link
   * LifeEffect} with that ticket, and is ignored if the replica has begun another step since.
   */
  public final class Transition {
    private final Situation now;

    private Transition(Situation now) {
      this.now = now;
    }

    /* The core. */

    /** The replica begins to take part in its group. */
    public void started() {
      hasStarted = true;
      replayUpTo = now.chosenUpTo();
      if (dispute.isOpen()) {
        out.add(new LifeEffect.Warn(Objects.requireNonNull(dispute.describe(setup.labels()))));
      }
      if (dispute.isOverruled() || hasMissedProof()) {
        overrule();
      }
      proceed();
      var _ = watchWaiters();
    }

    /** Machines with their own files cannot go back to the instance of the named digest. */
    private boolean hasMissedProof() {
      Evidence named = dispute.decision().named();
      return dispute.isUnproven() && named != null && now.storedUpTo() >= named.instance();
    }

    /** The core has ceased to vote for a reason, or votes again. */
    public void votingChanged(Participation next, @Nullable String reason) {
      participation = next;
      whyNotVoting = reason;
      if (participation == Participation.ENDED) {
        endReason = String.valueOf(reason);
      }
    }

    /* Faults. */

    /** A machine has thrown. Some exceptions prove that its files are damaged. */
    public void machineFailed(MachineFailure thrown, boolean provesDamage) {
      beginWait(thrown, provesDamage);
      if (wait != null && wait.expectsSkip()) {
        out.add(new LifeEffect.SkipAutomatically(thrown));
      } else if (thrown.first() != null) {
        out.add(new LifeEffect.StopMachines()); // They may wait in the middle of the value.
      }
    }

    private void beginWait(MachineFailure thrown, boolean provesDamage) {
      if (isAt(Step.LOADING) && wait != null && thrown.instance() <= wait.failure().instance()) {
        failedAgain(thrown, provesDamage, thrown.instance() == wait.failure().instance());
        return;
      }
      if (isAt(Step.LOADING)) {
        complete(); // The answer of the load is still on its way.
      }
      if (rebuild != null) {
        rebuild.spoil(); // It had begun the call before the stop.
        proceed();
        return;
      }
      failure = thrown;
      failedAt = now.nanos();
      wait = new CommandWait(thrown, provesDamage, now, setup);
      setWaiters(dispute.waiters().without(each -> each.instance() == thrown.instance()));
      // Without a data directory, no skip could end the wait. Rule K1.
      if (!setup.hasDisk()) {
        end(wait.reason());
        return;
      }
      keepLog();
      if (!wait.expectsSkip()) {
        planAttempts(thrown, nextPause());
      }
      proceed();
    }

    /** The factory gives new machines for another attempt. Rule K2. */
    private void planAttempts(MachineFailure thrown, long firstPause) {
      if (setup.origin() == Setup.Origin.TYPE) {
        rebuild = Rebuild.ofOwnState(setup, out, thrown);
        rebuild.pause(firstPause);
      }
    }

    /** Goes on like any other replica that waits. A later skip needs new machines. Rule K9. */
    private void ceaseToExpectSkip(MachineFailure thrown) {
      Rare.reached("K9: no skip follows the first failure of a command");
      out.add(new LifeEffect.StopMachines());
      keepLog();
      boolean isPlanned = dispute.skipPlannedAt() > thrown.instance();
      planAttempts(thrown, isPlanned ? SKIP_PAUSE_NANOS : nextPause());
      if (rebuild != null) {
        rebuild.advance(skips, now);
      }
    }

    private void failedAgain(MachineFailure thrown, boolean provesDamage, boolean isSameInstance) {
      Rebuild attempts = Objects.requireNonNull(rebuild);
      attempts.spoil();
      if (isSameInstance) {
        failure = thrown;
        Objects.requireNonNull(wait).failed(thrown, provesDamage);
        setback = null;
        attempts.pause(nextPause());
        proceed();
      } else {
        retry(thrown.describe(setup.labels()));
      }
    }

    /** The failed command is about to be skipped, so no attempt may execute it. Rule K3. */
    public void skipPlanned(long decidedAt) {
      if (wait != null) {
        // A checkpoint before the skip could contain the command. Rule K5.
        setDispute(dispute.withSkipPlannedAt(decidedAt));
      }
      if (wait != null && rebuild != null) {
        out.add(new LifeEffect.StopMachines());
        rebuild.spoil();
        rebuild.pause(SKIP_PAUSE_NANOS);
        proceed();
      }
    }

    /** A value or a checkpoint cannot be applied, although no command has thrown. */
    public void applyFailed(String reason) {
      if (isAt(Step.LOADING) && setup.origin() == Setup.Origin.TYPE) {
        Objects.requireNonNull(rebuild).spoil();
        retry(reason);
      } else {
        end(reason);
      }
    }

    /**
     * The process lacks open files, memory or permissions outside a command, or a machine on an
     * ephemeral node has thrown in a load. New machines must reach the instance of the cause.
     */
    public void stateUnavailable(MachineFailure cause) {
      if (setup.origin() == Setup.Origin.TYPE && !isAt(Step.LOADING)) {
        machineFailed(cause, false);
      } else {
        applyFailed(cause.describe(setup.labels()));
      }
    }

    /**
     * A machine has failed to load a checkpoint. The release may be at fault, so an earlier state
     * is rebuilt. Rule C27.
     *
     * @param canRenew whether the next start of the machines creates new ones by itself
     */
    public void checkpointUnreadable(String reason, boolean canRenew) {
      Rebuild begun = repair(StateFault.ofMachines(RepairCause.FAILED_MACHINE, reason));
      failure = null;
      if (!canRenew) {
        begun.spoil();
      }
      proceed();
    }

    /** There is proof that the present state is faulty. */
    public void faultFound(StateFault fault) {
      if (rebuild != null && rebuild.isMarked()) {
        return;
      }
      String obstacle = setup.whyNoFetch(now);
      if (obstacle == null || !hasStarted) { // The opening reports only faults that it can repair.
        warning = null;
        repair(fault);
        proceed();
      } else {
        warning = fault.detail() + ". " + obstacle;
        out.add(new LifeEffect.Warn(warning));
      }
    }

    /**
     * A state that contains the skipped command must be built again. Rule K4.
     *
     * @param addedUpTo the last instance that was passed to the machines
     * @param cleanedUpTo an instance up to which the log is deleted
     */
    public void skipLearned(Skip skip, long addedUpTo, long cleanedUpTo) {
      if (skips.all().contains(skip)) {
        return;
      }
      // No state before the deleted part of the log is executed again.
      skips = skips.keptAfter(cleanedUpTo).with(skip);
      MachineFailure own = wait != null && wait.failure().isEndedBy(skip) ? wait.failure() : null;
      MachineFailure.First first = own == null ? null : own.first();
      boolean resumes = first != null && first.isUndone() && wait != null && wait.expectsSkip();
      // A machine with its own state is ahead of a log that has failed or stalled before a crash.
      boolean isPassed = !resumes && (skip.instance() <= addedUpTo || skip.spans(now.storedUpTo()));
      if (isPassed) { // The machines stop first, because they may not have reached the command yet.
        String detail =
            "command " + skip.command() + " of instance " + skip.instance() + " is skipped";
        Rebuild begun = repair(StateFault.ofMachines(RepairCause.SKIPPED_COMMAND, detail));
        begun.spoilFiles();
        if (first != null && first.canRenew() && setup.origin() == Setup.Origin.PROGRAM) {
          begun.renew();
        }
        failure = null;
      }
      out.add(new LifeEffect.UseSkips(skips));
      if (own != null && first != null) {
        out.add(new LifeEffect.Skipped(own, resumes));
      }
      if (resumes) {
        Rare.reached("K9: the machines continue after a skip");
        wait = null;
        failure = null;
      }
      setDispute(dispute.without(skips));
      if (!isPassed || !hasStarted) {
        out.add(
            rebuild == null
                ? new LifeEffect.Store(Output.NO_TICKET, false, "", false, skips)
                : rebuild.store(Output.NO_TICKET, skips));
      }
      if (isPassed || resumes) {
        proceed();
      }
    }

    /** A checkpoint has replaced the executed state of the core, and the machines must load it. */
    public void installed(long instance) {
      loads++;
      // Such a checkpoint may contain the skipped command. Rule K5.
      if (skips.span(instance) && (rebuild == null || !rebuild.isMarked())) {
        repair(StateFault.ofSkippedCheckpoint(instance));
        proceed();
      } else if (wait != null && setup.origin() == Setup.Origin.LIBRARY) {
        end(wait.reason());
      } else if (!dispute.isOverruled()) { // Otherwise only the checksum tells what has arrived.
        stateReceived(instance, 0);
      }
    }

    /** An offered checkpoint with these full members fits only in place of the present state. */
    public void roomLacked(long bytes, List<Integer> fullMembers) {
      boolean canDelete = setup.canDiscard() || setup.origin() == Setup.Origin.TYPE;
      if (hasStarted
          && canDelete
          && setup.hasDisk()
          && claim == null
          && wait == null
          && !dispute.isOpen()
          && (rebuild == null || isAt(Step.FETCHING))) {
        polls.begin();
        // The answers of this replica show the claim before its own survey begins.
        claim = new Offer(bytes, fullMembers);
      }
    }

    /** The node needs disk space, which a newer checkpoint of another node may free. */
    public void spaceNeeded() {
      if (rebuild != null) {
        rebuild.refresh(skips, now);
      } else if (hasStarted && setup.hasDisk() && !polls.areRunning()) {
        polls.begin();
      }
    }

    /* Disputes. */

    /** This node has found different digests. */
    public void compared(Evidence found) {
      if (setup.hasDisk()) {
        follow(dispute.compared(found, setup.node(), skips));
      } else {
        warning =
            "the states of the replicas differ, and a node without a data directory cannot settle"
                + " that. The log has the details";
      }
    }

    /** The machines have executed the log up to the digest that a decision names. Rule H11. */
    public void replayed(Decision of, Evidence.Digest own) {
      if (of.equals(dispute.decision())) {
        follow(dispute.replayed(own, skips));
      }
    }

    /** The attempt to compute that digest has ended, after any call of {@link #replayed}. */
    public void proofEnded(Decision of, long itsGeneration) {
      if (of.equals(dispute.decision()) && itsGeneration == generation()) {
        follow(dispute.withoutDigest());
      }
    }

    public void disputeLearned(DisputeState told) {
      Decision its = told.decision();
      if (its.supersedes(dispute.decision())) {
        heardOf(its);
      }
      heard = its.supersedes(heard) ? its : heard;
      // Empty replicas would otherwise pass a settled dispute back and forth.
      DisputeState next = dispute.merged(told, setup.node(), skips);
      follow(isEmpty() ? next.settledBy(heard) : next);
    }

    /** A replica in dispute takes no checkpoint, and so may never reach the entry. Rule H10. */
    private void heardOf(Decision its) {
      if (dispute.isOverruled() || (!isEmpty() && now.chosenUpTo() < its.instance())) {
        Rare.reached("H10: a survey tells of a decision before the log does");
        decided(its);
      } else if (!isEmpty()) { // A checkpoint with the named state has taken it past the entry.
        follow(dispute.after(its));
      } else {
        follow(setup.hasCheckpoints() ? dispute.settledBy(its) : dispute.after(its).replaced());
      }
    }

    private boolean isEmpty() {
      return now.chosenUpTo() == 0 && now.heldUpTo() == 0;
    }

    /** An operator is about to name the newest checkpoint of this replica. Rule H9. */
    public void named() {
      if (view.isRevocable() || (rebuild == null && wait == null)) {
        pin = out.newTicket();
        out.add(new LifeEffect.SetTimer(pin, now.nanos() + PIN_NANOS));
      }
    }

    /** The entry that names a node needs the votes of replicas that no log can help. Rule H24. */
    public void rescueAllowed(int named, List<Integer> stranded, long after) {
      if (!dispute.decision().isInLog() || dispute.decision().instance() <= after) {
        rescue = new Rescue(named, stranded, now.chosenUpTo());
      }
    }

    /** Only machines that begin from the named checkpoint pass this entry of the log. Rule H10. */
    public void decided(Decision entry) {
      boolean isNew = entry.supersedes(dispute.decision());
      boolean isNamed = (isNew ? entry : dispute.decision()).node() == setup.node();
      if (isNew) {
        if (dispute.isOverruled()) {
          Rare.reached("H10: a decision overtakes the fetch of an earlier one");
        }
        rescue = Rescue.NONE;
        pin = Output.NO_TICKET; // The entry of an overlapping call has no effect. Rule H9.
        setDispute(dispute.after(entry));
      } else if (dispute.isOverruled() && rebuild != null) {
        return;
      }
      // A replica that knows the decision and is not overruled has loaded the named checkpoint.
      boolean hasLoaded = !isNew && (now.newestCheckpoint() > 0 || !setup.hasCheckpoints());
      if (dispute.isOverruled()
          || !(isNamed || hasLoaded)
          || !dispute.decision().names(now.newestCheckpoint(), now.checksum())
          || (rebuild != null && rebuild.isMarked())) {
        overrule();
        proceed();
      }
    }

    /** Stores a changed dispute, and reports a new one. Rule H8. */
    private void follow(DisputeState next) {
      DisputeState before = dispute;
      setDispute(next);
      if (!hasStarted) {
        return;
      }
      if (next.isOpen()
          && (!before.isOpen()
              || next.standing() != before.standing()
              || next.isOutvoted() != before.isOutvoted())) {
        out.add(new LifeEffect.Warn(Objects.requireNonNull(next.describe(setup.labels()))));
        stepBegan();
      } else if (next.isUnproven() && !before.isUnproven()) {
        stepBegan();
      }
    }

    private void setDispute(DisputeState next) {
      if (!next.equals(dispute)) {
        dispute = next;
        out.add(new LifeEffect.StoreDispute());
      }
    }

    /** Stores a wait that a node reports, and those of the silent replicas that it names. */
    public void waitsHeard(Waiters.Waiter its, DisputeState told) {
      if (dispute.decision().supersedes(told.decision())) {
        return; // The decision ends these waits.
      }
      if (its.instance() > 0) {
        waitHeard(its);
      }
      for (Waiters.Waiter each : told.waiters().all()) {
        if (each.isSilent()
            && each.node() != setup.node()
            && !dispute.waiters().nodes().contains(each.node())) {
          // Only an own survey makes it silent, or an ended wait would be passed back and forth.
          waitHeard(each.withSilence(false));
        }
      }
    }

    /** Keeps the log for a replica that waits, because its state may be the right one. Rule K7. */
    private void waitHeard(Waiters.Waiter waiter) {
      if (wait != null && wait.failure().instance() == waiter.instance()) {
        return;
      }
      setWaiters(dispute.waiters().with(waiter).without(skips));
      if (hasStarted && watchWaiters()) {
        keepLog();
      }
    }

    /** Begins the surveys of the waiting replicas if they are needed. Returns whether it has. */
    private boolean watchWaiters() {
      if (waiterPolls != null || dispute.waiters().isEmpty()) {
        return false;
      }
      waiterPolls = new Polls(setup, out);
      waiterPolls.begin();
      return true;
    }

    private void followWaiters(Polls watch, Survey survey) {
      Waiters next = dispute.waiters().after(survey, now.newestCheckpoint());
      if (next.hasSilentOne() && !dispute.waiters().hasSilentOne()) {
        out.add(new LifeEffect.Warn(Objects.requireNonNull(next.describe(setup.labels()))));
      }
      if (next.isEmpty()) {
        waiterPolls = null;
      } else {
        watch.repeatLater(now);
      }
      setWaiters(next);
    }

    /** The state of another replica no longer exists, or an operator has removed that replica. */
    public void replicaGone(int node) {
      setWaiters(dispute.waiters().withoutNode(node));
    }

    private void setWaiters(Waiters next) {
      setDispute(dispute.with(next));
    }

    private void keepLog() {
      if (hasStarted && participation == Participation.VOTES) {
        out.add(new LifeEffect.KeepLog());
      }
    }

    private void overrule() {
      setDispute(dispute.overruled());
      StateFault fault = StateFault.ofDecision(dispute.decision(), wait != null, setup.labels());
      if (!setup.hasDisk()) {
        end(fault.detail() + ", and a node without a data directory cannot fetch it");
        return;
      }
      Rebuild begun = rebuild != null && rebuild.isMarked() ? rebuild : repair(fault);
      begun.overrule(dispute.decision());
      failure = null;
    }

    /* The rebuild. */

    /** Begins a rebuild, or adds a fault to the present one. */
    private Rebuild repair(StateFault fault) {
      Rebuild present = wait == null ? rebuild : null;
      boolean isNews = present == null || present.fault().cause() != fault.cause();
      if (present == null) {
        present = new Rebuild(setup, out, fault);
        rebuild = present;
        pauseNanos = 0;
        setback = null;
      }
      present.add(fault);
      if (wait != null) {
        present.spoil();
        wait = null;
      }
      if (isNews) {
        out.add(new LifeEffect.Report(fault));
      }
      return present;
    }

    /** Begins the next step of a rebuild, and the surveys that the state needs. */
    private void proceed() {
      if (!hasStarted || endReason != null) {
        return;
      }
      if (rebuild != null) {
        rebuild.advance(skips, now);
      }
      stepBegan();
    }

    private void stepBegan() {
      claim = null;
      polls.end();
      if (wait != null
          || isAt(Step.FETCHING)
          || isAt(Step.AWAITING_MACHINES)
          || isAt(Step.PAUSING)
          || dispute.isOpen()
          || (rebuild == null && dispute.isUnproven())) {
        polls.begin();
      }
      if (isAt(Step.AWAITING_MACHINES) && setup.origin() != Setup.Origin.TYPE) {
        tell(Objects.requireNonNull(rebuild).describe());
      }
    }

    /** A checkpoint of a node is complete, and becomes durable if the replica accepts that node. */
    public void stateComplete(int node) {
      if (rebuild != null && view.acceptsState(node == now.predecessor(), isEmpty())) {
        rebuild.admit();
      }
    }

    /** A checkpoint of another node is durable on this node. */
    public void stateReceived(long instance, int checksum) {
      if (rebuild != null) {
        Step before = rebuild.step();
        rebuild.received(instance, checksum, skips, now);
        if (rebuild.step() != before) {
          stepBegan();
        }
      }
    }

    /** The replica has new machines, which have not been called. */
    public void machinesCreated(boolean hasKeptFiles) {
      if (rebuild != null) {
        rebuild.machinesCreated(hasKeptFiles);
        if (isAt(Step.AWAITING_MACHINES)) {
          proceed();
        }
      }
    }

    public void creationFailed(String reason) {
      if (rebuild != null) {
        retry("new machines cannot be created: " + reason);
      }
    }

    public void stepDone(long ticket) {
      if (rebuild == null || !rebuild.awaits(ticket)) {
        return;
      }
      boolean hasReplaced = isAt(setup.hasCheckpoints() ? Step.ADOPTING : Step.STORING);
      rebuild.done(skips, now);
      if (hasReplaced) {
        failure = null;
        setDispute(dispute.isOverruled() ? dispute.replaced() : dispute);
      }
      if (isAt(Step.LOADING)) {
        loads++;
        if (wait == null) {
          failure = null;
          hasTold = false; // The machines may have brought new listeners.
        }
      } else if (isAt(Step.COMPLETE)) {
        complete();
      }
      stepBegan();
    }

    private void complete() {
      out.add(
          new LifeEffect.Repaired(Objects.requireNonNull(rebuild).fault().cause(), wait != null));
      rebuild = null;
      wait = null;
      failure = null;
      setback = null;
      hasTold = false;
      pauseNanos = 0;
    }

    public void stepFailed(long ticket, String reason) {
      if (ticket == Output.NO_TICKET) {
        end("its skipped commands cannot be stored: " + reason);
      } else if (awaits(ticket)) {
        retry(reason);
      }
    }

    /** The machines cannot start, because the replica has no usable checkpoint. */
    public void stateUnusable(long ticket, StateFault fault) {
      if (!awaits(ticket)) {
        return;
      }
      if (repair(fault).hasAdopted() && fault.isDefect()) {
        retry(fault.detail());
      } else {
        proceed();
      }
    }

    /** A replica that gave up would take a vote from its group. Rule H7. */
    private void retry(String reason) {
      setback = reason;
      Objects.requireNonNull(rebuild).pause(nextPause());
      out.add(
          new LifeEffect.Warn("its machines cannot start, and it tries again later: " + reason));
      proceed();
    }

    /* Surveys. */

    public void tick(long ticket) {
      pin = ticket == pin ? Output.NO_TICKET : pin;
      polls.tick(ticket);
      if (waiterPolls != null) {
        waiterPolls.tick(ticket);
      }
      if (isAt(Step.PAUSING)) {
        stepDone(ticket);
      }
    }

    public void surveyed(long ticket, Survey survey) {
      if (waiterPolls != null && waiterPolls.awaits(ticket)) {
        followWaiters(waiterPolls, survey);
      } else if (polls.awaits(ticket)) {
        followOwnState(survey);
      }
    }

    private void followOwnState(Survey survey) {
      if (claim != null && deletesFirst(claim, survey)) {
        return;
      }
      if (wait != null) {
        boolean hasExpected = wait.expectsSkip();
        wait.surveyed(survey, now);
        if (hasExpected && !wait.expectsSkip()) {
          ceaseToExpectSkip(wait.failure());
        }
        if (!keepsWaiting(wait, survey)) {
          return;
        }
      } else if (rebuild != null && rebuild.executesLogInstead(survey, skips, now)) {
        stepBegan();
        return;
      } else if (rebuild != null) {
        rebuild.ask(survey, dispute, now);
        polls.handOver(survey, now);
      } else if (dispute.isOutvoted() || dispute.isUnproven()) {
        polls.handOver(survey, now);
      } else if (!dispute.isOpen()) {
        polls.askForSmallerState(survey, now);
        polls.end();
        return;
      }
      polls.repeatLater(now);
    }

    /** Rule K2. The replica that has executed the command may be the faulty one. */
    private boolean keepsWaiting(CommandWait present, Survey survey) {
      boolean isExecuted = present.isExecutedElsewhere(now);
      if (isExecuted && setup.origin() == Setup.Origin.LIBRARY) {
        end(present.describeDifference());
        return false;
      }
      if (isExecuted && present.provesDamage()) {
        repair(StateFault.ofMachines(RepairCause.DAMAGED_FILE, present.describeDifference()));
        proceed();
        return false;
      }
      if (isExecuted) {
        // After a failure in the replay, further restarts would only take a vote from the group.
        mayPassAfterRestart = rebuild == null && present.failure().instance() > replayUpTo;
        polls.handOver(survey, now);
      }
      if (isExecuted || present.isConfirmed()) {
        tell(present.reason());
      }
      return true;
    }

    /** Deletes the own state only if all other full members keep theirs. Rule H5. */
    private boolean deletesFirst(Offer offer, Survey survey) {
      claim = null;
      List<Integer> others =
          offer.fullMembers().stream().filter(node -> node != setup.node()).toList();
      Copy own = new Copy(setup.node(), true, Copy.conditionOf(view));
      if (others.isEmpty() || !survey.allKeep(own, now.heldUpTo(), others)) {
        return false;
      }
      String detail =
          "the disk has no room for a checkpoint of %s bytes beside the present state, which the nodes %s hold too"
              .formatted(offer.bytes(), setup.labels().ofNodes(others));
      repair(StateFault.ofCheckpoints(RepairCause.NO_ROOM, detail)).deleteFirst();
      proceed();
      return true;
    }
  }
}
