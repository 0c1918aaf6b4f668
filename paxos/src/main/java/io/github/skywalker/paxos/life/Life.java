package io.github.skywalker.paxos.life;

import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.paxos.life.Rebuild.Step;
import io.github.skywalker.paxos.peers.Participation;
import io.github.skywalker.util.Invariant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The life of one replica: an event in, effects out. Rules H1 to H7.
 *
 * <pre>
 * OPENING --> SERVING &lt;--&gt; PAUSED               the core ceases to vote, or votes again
 *              |    ^
 *    a machine |    | the machines have loaded an intact state
 *       throws v    |
 *        WAITING --&gt; REBUILDING                   another replica has executed the command,
 *                     ^                           or it is skipped
 *                     +-- any state               damage, a different digest, a skip, no room
 *
 * any state --&gt; ENDED                             the core halts, or two repairs have failed
 *                                                 and the group needs no vote of this replica
 * </pre>
 *
 * <p>Not thread-safe.
 */
public final class Life {

  private final Setup setup;
  private final Output out = new Output();
  private final RepairAttempts attempts = new RepairAttempts();
  private final Polls polls;
  private Skips skips;
  private LifeView view;

  /* The core. */
  private boolean hasStarted;
  private Participation participation = Participation.VOTES;
  private @Nullable String whyNotVoting;
  private @Nullable String endReason;

  /* The machines. They run if there is neither a wait nor a rebuild. */
  private @Nullable CommandWait wait;
  private @Nullable Rebuild rebuild;
  private @Nullable MachineFailure failure;
  private long failedAt;
  private boolean hasTold;
  private @Nullable String warning;

  /** The states up to this instance were replaced, so their faults no longer count. */
  private long replacedUpTo;

  /** The offer for which the state is deleted if the present survey allows it; null for none. */
  private LifeEvent.@Nullable RoomLacked claim;

  /**
   * Creates the life of a replica that is being opened.
   *
   * @param skips the skipped commands that the replica has stored
   */
  public Life(Setup setup, Skips skips) {
    this.setup = setup;
    this.polls = new Polls(setup, out);
    this.skips = skips;
    this.view = snapshot();
  }

  /** Returns the state after the last step. */
  public LifeView view() {
    return view;
  }

  /** Returns whether an effect with this ticket is the present step of a rebuild. */
  public boolean awaits(long ticket) {
    return endReason == null && rebuild != null && rebuild.awaits(ticket);
  }

  /** Handles an event, and returns the effects. A broken rule ends the replica. */
  public List<LifeEffect> step(LifeEvent event, Situation now) {
    if (endReason != null) {
      return List.of();
    }
    try {
      event.to(new Transition(now));
      check();
    } catch (Invariant.Breach breach) {
      var unused = out.take();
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
    Invariant.check(wait == null || rebuild == null, "The replica waits and rebuilds at once");
    Invariant.check(
        failure == null || wait != null || rebuild != null, "A machine that has thrown serves");
    Invariant.check(
        rebuild == null || hasStarted == (rebuild.step() != Step.DEFERRED) || endReason != null,
        "A rebuild and the start of the replica disagree");
    Invariant.check(claim == null || polls.areRunning(), "A claim has no survey");
  }

  private LifeView snapshot() {
    String stopReason = rebuild != null ? rebuild.describe() : wait != null ? wait.reason() : null;
    State state = state();
    boolean needsMachines = state == State.REBUILDING && isAt(Step.AWAITING_MACHINES);
    return new LifeView(
        state,
        hasStarted,
        endReason != null ? endReason : stopReason != null ? stopReason : whyNotVoting,
        stopReason,
        failure,
        failedAt,
        state == State.WAITING && wait != null && wait.failsOnMajority(),
        needsMachines,
        state == State.ENDED
            || isAt(Step.GIVEN_UP)
            || (needsMachines && setup.origin() != Setup.Origin.TYPE),
        state == State.REBUILDING && rebuild != null ? rebuild.wanted() : 0,
        claim != null,
        hasTold,
        warning);
  }

  /** Rule H1. */
  private State state() {
    if (endReason != null) {
      return State.ENDED;
    } else if (rebuild != null) {
      return State.REBUILDING;
    } else if (wait != null) {
      return State.WAITING;
    } else if (participation != Participation.VOTES) {
      return State.PAUSED;
    }
    return hasStarted ? State.SERVING : State.OPENING;
  }

  private boolean isAt(Step step) {
    return rebuild != null && rebuild.step() == step;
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

  /** The handling of one event. */
  private final class Transition implements LifeEvent.Handler {

    private final Situation now;

    Transition(Situation now) {
      this.now = now;
    }

    /* The core. */

    @Override
    public void started() {
      hasStarted = true;
      proceed();
    }

    @Override
    public void votingChanged(LifeEvent.VotingChanged event) {
      participation = event.participation();
      whyNotVoting = event.reason();
      if (participation == Participation.ENDED) {
        endReason = String.valueOf(event.reason());
      }
    }

    /* Faults. */

    @Override
    public void machineFailed(MachineFailure thrown) {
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
      wait = new CommandWait(thrown, now);
      if (now.hasFormat()) { // Rule K1.
        proceed();
      } else {
        end(wait.reason());
      }
    }

    @Override
    public void applyFailed(String reason) {
      if (isAt(Step.LOADING) && setup.origin() == Setup.Origin.TYPE) {
        Objects.requireNonNull(rebuild).spoil();
        retry(reason);
      } else {
        end(reason);
      }
    }

    @Override
    public void faultFound(LifeEvent.FaultFound event) {
      StateFault fault = event.fault();
      boolean isKnown = rebuild != null && rebuild.isMarked();
      boolean isOfFormerState =
          event.instance() <= replacedUpTo
              || (event.instance() < Long.MAX_VALUE && (rebuild != null || wait != null));
      if (isKnown || isOfFormerState) {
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

    /** Rule K4. */
    @Override
    public void skipLearned(LifeEvent.SkipLearned event) {
      Skip skip = event.skip();
      if (skips.all().contains(skip)) {
        return;
      }
      skips = skips.with(skip);
      // A machine with its own state is ahead of a log that has failed or stalled before a crash.
      boolean isPassed = skip.instance() <= event.addedUpTo() || skip.spans(event.storedUpTo());
      if (isPassed) { // The machines stop first, because they may not have reached the command yet.
        String detail =
            "command " + skip.command() + " of instance " + skip.instance() + " is skipped";
        repair(StateFault.ofMachines(RepairCause.SKIPPED_COMMAND, detail)).spoilFiles();
        failure = null;
      }
      out.add(new LifeEffect.UseSkips(skips));
      if (!isPassed || !hasStarted) {
        out.add(
            rebuild == null
                ? new LifeEffect.Store(Output.NO_TICKET, false, "", false, skips)
                : rebuild.store(Output.NO_TICKET, skips));
      }
      if (isPassed) {
        proceed();
      }
    }

    @Override
    public void installed(long instance) {
      if (skips.span(instance) && (rebuild == null || !rebuild.isMarked())) { // Rule K5.
        repair(StateFault.ofSkippedCheckpoint(instance));
        proceed();
      } else if (wait != null) {
        repairOwnFault(wait, true);
      } else {
        stateReceived(instance);
      }
    }

    private void repairOwnFault(CommandWait ended, boolean hasState) {
      if (setup.origin() == Setup.Origin.LIBRARY) {
        end(ended.describeOwnFault());
        return;
      }
      Rebuild begun =
          repair(StateFault.ofMachines(RepairCause.FAILED_MACHINE, ended.describeOwnFault()));
      if (hasState) {
        begun.adopted();
        failure = null;
      }
      proceed();
    }

    @Override
    public void roomLacked(LifeEvent.RoomLacked event) {
      boolean canDelete = setup.canDiscard() || setup.origin() == Setup.Origin.TYPE;
      if (hasStarted
          && canDelete
          && now.hasFormat()
          && claim == null
          && (rebuild == null || isAt(Step.FETCHING))) {
        polls.begin();
        claim = event; // The answers of this replica show it before its own survey begins.
      }
    }

    @Override
    public void spaceNeeded() {
      if (rebuild != null) {
        rebuild.refresh(skips, now);
      } else if (hasStarted && now.hasFormat() && !polls.areRunning()) {
        polls.begin();
      }
    }

    /* The rebuild. */

    /** Begins a rebuild, or adds a fault to the present one. */
    private Rebuild repair(StateFault fault) {
      Rebuild present = rebuild;
      boolean isNews = present == null || present.fault().cause() != fault.cause();
      if (present == null) {
        attempts.begin(fault, now.nanos());
        present = new Rebuild(setup, out, fault);
        rebuild = present;
      }
      present.add(fault);
      if (wait != null) {
        present.spoil();
        wait = null;
      }
      if (attempts.areUsedUp()) { // Rule H7.
        present.giveUp(fault.detail() + ". Two earlier repairs of this replica have failed", true);
      } else if (isNews) {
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
          || isAt(Step.GIVEN_UP)) {
        polls.begin();
      }
      if (isAt(Step.AWAITING_MACHINES) && setup.origin() != Setup.Origin.TYPE) {
        tell(Objects.requireNonNull(rebuild).describe());
      }
    }

    @Override
    public void stateReceived(long instance) {
      if (rebuild != null) {
        Step before = rebuild.step();
        rebuild.received(instance, skips, now);
        if (rebuild.step() != before) {
          stepBegan();
        }
      }
    }

    @Override
    public void machinesCreated() {
      if (rebuild != null) {
        rebuild.machinesCreated();
        if (isAt(Step.AWAITING_MACHINES)) {
          proceed();
        }
      }
    }

    @Override
    public void creationFailed(String reason) {
      if (rebuild != null) {
        retry("new machines cannot be created: " + reason);
      }
    }

    @Override
    public void stepDone(long ticket) {
      if (rebuild == null || !rebuild.awaits(ticket)) {
        return;
      }
      rebuild.done(skips, now);
      if (rebuild.hasAdopted()) {
        failure = null;
      }
      if (rebuild.step() == Step.LOADING) {
        failure = null;
        hasTold = false; // The machines may have brought new listeners.
        replacedUpTo = now.chosenUpTo();
      }
      if (rebuild.step() == Step.COMPLETE) {
        complete();
      }
      stepBegan();
    }

    private void complete() {
      StateFault fault = Objects.requireNonNull(rebuild).fault();
      rebuild = null;
      attempts.complete(fault, now.nanos());
      out.add(new LifeEffect.Repaired(fault.cause()));
    }

    @Override
    public void stepFailed(LifeEvent.StepFailed event) {
      if (event.ticket() == Output.NO_TICKET) {
        end("its skipped commands cannot be stored: " + event.reason());
      } else if (rebuild != null && rebuild.awaits(event.ticket())) {
        retry(event.reason());
      }
    }

    @Override
    public void stateUnusable(LifeEvent.StateUnusable event) {
      if (rebuild == null || !rebuild.awaits(event.ticket())) {
        return;
      }
      rebuild.add(event.fault());
      if (rebuild.hasAdopted() && event.fault().isDefect()) {
        retry(event.fault().detail());
      } else {
        proceed();
      }
    }

    /** Rule H7. */
    private void retry(String reason) {
      attempts.fail(now.nanos());
      if (attempts.areUsedUp()) {
        Rebuild failed = Objects.requireNonNull(rebuild);
        failed.giveUp(
            failed.fault().detail()
                + ", and two repairs of this replica have failed. The last one: "
                + reason,
            false);
      } else {
        out.add(new LifeEffect.Warn("a repair has failed, and is tried once more: " + reason));
      }
      proceed();
    }

    /* Surveys. */

    @Override
    public void tick(long ticket) {
      polls.tick(ticket);
    }

    @Override
    public void surveyed(LifeEvent.Surveyed event) {
      if (!polls.awaits(event.ticket())) {
        return;
      }
      Survey survey = event.survey();
      if (claim != null && deletesFirst(claim, survey)) {
        return;
      }
      if (wait != null) {
        wait.surveyed(survey, setup.node(), now);
        if (wait.isOwnFault(now)) { // Rule K2.
          repairOwnFault(wait, false);
          return;
        } else if (wait.isConfirmed()) {
          tell(wait.reason());
        }
      } else if (rebuild != null
          && isAt(Step.GIVEN_UP)
          && Polls.runningMembers(survey, now).size() >= now.neededFullMembers()) {
        end(rebuild.describe()); // Rule H7.
        return;
      } else if (rebuild != null) {
        if (isAt(Step.GIVEN_UP)) {
          tell(rebuild.describe());
        }
        rebuild.ask(survey, now);
        polls.handOver(survey, now);
      } else {
        polls.askForSmallerState(survey, now);
        polls.end();
        return;
      }
      polls.repeatLater(now);
    }

    /** Rule H5. */
    private boolean deletesFirst(LifeEvent.RoomLacked offer, Survey survey) {
      claim = null;
      List<Integer> others =
          offer.fullMembers().stream().filter(node -> node != setup.node()).toList();
      Copy own = new Copy(setup.node(), true, Copy.conditionOf(view));
      if (others.isEmpty() || !survey.allKeep(own, now.heldUpTo(), others)) {
        return false;
      }
      repair(
              StateFault.ofCheckpoints(
                  RepairCause.NO_ROOM,
                  "the disk has no room for a checkpoint of "
                      + offer.bytes()
                      + " bytes beside the present state, which the nodes "
                      + others
                      + " hold too"))
          .deleteFirst();
      proceed();
      return true;
    }
  }
}
