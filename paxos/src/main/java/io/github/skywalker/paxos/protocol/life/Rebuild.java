package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.api.RepairCause;
import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.Rare;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The one remedy for a fault of the state: the replica gets an intact state, and starts its
 * machines from it. Faults and results change the facts, and {@link #advance} derives the next step
 * from these. So a further fault can arrive at any step. The attempts of a waiting replica take the
 * same steps, with its own state. Rules H3 to H7.
 */
final class Rebuild {

  /** The requests to one node before the next one is asked. Each may write a checkpoint. */
  private static final int REQUESTS_PER_NODE = 8;

  /** The steps, in their usual order. Each is left out if it is unnecessary. */
  enum Step {
    /** The replica is not started yet. */
    DEFERRED,
    /** The last attempt has failed. */
    PAUSING,
    SETTLING,
    STORING,
    DELETING,
    FETCHING,
    ADOPTING,
    AWAITING_MACHINES,
    STARTING,
    LOADING,
    COMPLETE
  }

  private enum Machines {
    /** They have stopped between two values, and can load a checkpoint. */
    IDLE,
    /** They have thrown, or have passed a skipped command, and are never called again. */
    SPOILED,
    NEW
  }

  private final Setup setup;
  private final Output out;
  private StateFault fault;
  private Step step = Step.DEFERRED;
  private long ticket = Output.NO_TICKET;
  private Machines machines = Machines.IDLE;

  /* The work that is left. */
  private long pauseNanos;
  private boolean mustSettle;
  private boolean mustKeepSuspect;
  private boolean mustMarkMachines;
  private String unstoredMark = "";
  private boolean mustDelete;
  private boolean mustFetch;

  /** Why the checkpoints of this replica are unusable; empty if they are not. */
  private String mark = "";

  private boolean hasAdopted;

  /** The decision whose state is fetched; null if there is none. */
  private @Nullable Decision decision;

  /** Whether the decision names the start of the log, and the named replica waits at a command. */
  private boolean mayExecuteLog;

  /** Whether a checkpoint of another node is complete, and may be on the disk. */
  private boolean hasArrival;

  /** See {@link LifeView#wantedInstance}. */
  private long wanted;

  private int requests;

  /** Whether the machines continue from the state that they have stored, as after a restart. */
  private boolean keepsFiles;

  /** The instance that the machines must execute before the rebuild is complete; 0 for none. */
  private long upTo;

  Rebuild(Setup setup, Output out, StateFault first) {
    this.setup = setup;
    this.out = out;
    this.fault = first;
    this.mustKeepSuspect = first.isDefect();
  }

  /** Returns the attempts of a waiting replica, which change no checkpoint and delete no file. */
  static Rebuild ofOwnState(Setup setup, Output out, MachineFailure failure) {
    Rebuild attempts =
        new Rebuild(
            setup,
            out,
            StateFault.ofMachines(RepairCause.FAILED_MACHINE, failure.describe(setup.labels())));
    attempts.mustKeepSuspect = false;
    attempts.keepsFiles = true;
    attempts.upTo = failure.instance();
    return attempts;
  }

  boolean keepsFiles() {
    return keepsFiles;
  }

  /** Whether only a decision speaks against the present state, and that state still exists. */
  boolean isRevocable() {
    return step == Step.FETCHING && isOnlyOverruled();
  }

  private boolean isOnlyOverruled() {
    return decision != null && mark.equals(StateFault.OVERRULED_MARK) && !hasArrival;
  }

  /** Returns the newest fault. */
  StateFault fault() {
    return fault;
  }

  Step step() {
    return step;
  }

  long wanted() {
    return wanted;
  }

  /** Whether the replica has a state of another node now. */
  boolean hasAdopted() {
    return hasAdopted;
  }

  /** Whether an answer belongs to the present step. */
  boolean awaits(long answered) {
    return answered == ticket && ticket != Output.NO_TICKET;
  }

  /** Whether the checkpoints are known to be unusable, and no other one has arrived yet. */
  boolean isMarked() {
    return !mark.isEmpty();
  }

  /* Facts. Each change is followed by advance(). */

  /** Adds a fault, also the first one. */
  void add(StateFault found) {
    fault = found;
    pauseNanos = 0;
    keepsFiles = false;
    if (!found.mark().isEmpty() && setup.hasCheckpoints()) {
      mark = found.mark();
      unstoredMark = mark;
    }
    // A skipped command may be the one that has thrown, so no other node need have a state.
    mustFetch = isMarked() || (found.cause() == RepairCause.DAMAGED_FILE && setup.hasCheckpoints());
    if (step == Step.LOADING) {
      machines = Machines.IDLE;
    }
    out.add(new LifeEffect.StopMachines());
  }

  /** Notes that the present state must be deleted before the new one arrives. */
  void deleteFirst() {
    mustDelete = true;
  }

  /** Notes that the machines must never be called again. */
  void spoil() {
    machines = machines == Machines.NEW && step != Step.LOADING ? Machines.NEW : Machines.SPOILED;
  }

  /** Notes that the suppliers of a static group replace its machines when they start. Rule H19. */
  void renew() {
    machines = Machines.IDLE;
  }

  /** Notes that the files of the machines may contain a skipped command. Rule K4. */
  void spoilFiles() {
    spoil();
    mustMarkMachines = true;
  }

  /** Notes that only a checkpoint with the state of a decision counts. Rule H10. */
  void overrule(Decision last) {
    if (setup.hasCheckpoints()) {
      decision = last;
      mayExecuteLog = false;
      mustSettle = true; // A later checkpoint of this replica would hide the named one.
      unstoredMark = mark; // An abandoned adoption may have deleted it.
    } else {
      spoilFiles(); // No state can be copied, so new machines execute the log. Rule H11.
    }
  }

  /** Notes that the checkpoint of another node is about to become durable. */
  void admit() {
    hasArrival = true;
  }

  /** Notes that the next step begins after a pause. Rule H7. */
  void pause(long nanos) {
    pauseNanos = Math.max(pauseNanos, nanos);
  }

  /** Machines with the former files are of no use if a fault was found during their creation. */
  void machinesCreated(boolean hasKeptFiles) {
    machines = hasKeptFiles && !keepsFiles ? Machines.SPOILED : Machines.NEW;
  }

  /* Steps. */

  /** Returns the effect that writes all marks that may be missing on the disk, and some skips. */
  LifeEffect.Store store(long answer, Skips skips) {
    return new LifeEffect.Store(
        answer, mustMarkMachines, unstoredMark, mustKeepSuspect && awaits(answer), skips);
  }

  /** Begins the next step, and abandons the present one. */
  void advance(Skips skips, Situation now) {
    ticket = out.newTicket();
    wanted = 0;
    boolean needsMachines =
        machines == Machines.SPOILED
            || (machines == Machines.IDLE && setup.origin() == Setup.Origin.TYPE);
    boolean hasNamed = hasNamedCheckpoint(skips, now);
    mustKeepSuspect &= !hasNamed;
    if (pauseNanos > 0) {
      begin(Step.PAUSING, new LifeEffect.SetTimer(ticket, now.nanos() + pauseNanos));
    } else if (mustSettle) {
      begin(Step.SETTLING, new LifeEffect.AwaitCheckpoint(ticket));
    } else if (mustKeepSuspect || mustMarkMachines || !unstoredMark.isEmpty()) {
      begin(Step.STORING, store(ticket, skips));
    } else if (hasNamed) {
      Rare.reached("H10: an overruled replica has the named checkpoint itself");
      adopt(now.newestCheckpoint(), now);
    } else if (mustDelete && !needsMachines) {
      Invariant.check(isMarked(), "A state is deleted, and its checkpoints are not marked");
      begin(Step.DELETING, new LifeEffect.DeleteState(ticket, machines != Machines.NEW));
    } else if (mustFetch && !mustDelete) {
      step = Step.FETCHING;
      want(skips, now);
    } else if (needsMachines) {
      step = Step.AWAITING_MACHINES;
    } else {
      Invariant.check(!isMarked(), "Machines start from a checkpoint that is marked as unusable");
      begin(Step.STARTING, new LifeEffect.StartMachines(ticket, keepsFiles, upTo));
    }
  }

  private void begin(Step next, LifeEffect effect) {
    step = next;
    out.add(effect);
  }

  /** The replica may have been named itself, or have received the checkpoint before a restart. */
  private boolean hasNamedCheckpoint(Skips skips, Situation now) {
    long newest = now.newestCheckpoint();
    return decision != null
        && decision.isInLog()
        && isOnlyOverruled()
        && decision.admits(newest, now.checksum())
        && (newest > 0 || decision.node() == setup.node() || mayExecuteLog)
        && logContinues(newest, skips, now);
  }

  private static boolean logContinues(long checkpoint, Skips skips, Situation now) {
    return checkpoint >= now.deletedUpTo() && !skips.span(checkpoint);
  }

  private void want(Skips skips, Situation now) {
    requests = 0;
    // Only a decision takes a replica back. Otherwise the state has all that it has executed.
    boolean goesBack = decision != null && decision.isInLog();
    wanted = Math.max(Math.max(1, now.heldUpTo()), goesBack ? 0 : now.chosenUpTo());
    for (Skip skip : skips.all()) {
      // An earlier checkpoint may contain the skipped command. Rule K5.
      wanted = Math.max(wanted, skip.decidedAt());
    }
    if (decision != null) {
      long named = decision.checkpoint();
      boolean takesNamed =
          named > 0 && now.heldUpTo() < decision.instance() && logContinues(named, skips, now);
      wanted = takesNamed ? named : Math.max(wanted, decision.instance());
    }
  }

  /**
   * Asks for a newer checkpoint while the replica waits for a restart. It takes none itself, so its
   * log could otherwise never be cleaned.
   */
  void refresh(Skips skips, Situation now) {
    if (step == Step.AWAITING_MACHINES
        && !keepsFiles
        && !mustDelete
        && wanted == 0
        && now.chosenUpTo() > now.newestCheckpoint()) {
      want(skips, now);
    }
  }

  /**
   * Asks one of the replicas that hold an intact state, and are not in dispute; a named one first.
   */
  void ask(Survey survey, DisputeState dispute, Situation now) {
    List<Integer> sources =
        dispute.isOpen() && dispute.isOverruled() && now.predecessor() != 0
            // The closing node hands over a state that may be the right one. Rule H15.
            ? List.of(now.predecessor())
            : survey.nodes(this::isSource).stream()
                .sorted(Comparator.comparing(node -> node != dispute.decision().node()))
                .toList();
    if (wanted > 0 && !sources.isEmpty() && !now.isArriving()) {
      int node = sources.get(requests++ / REQUESTS_PER_NODE % sources.size());
      out.add(new LifeEffect.AskForState(node, wanted));
    }
  }

  /**
   * Begins from the start of the log if the named replica has done so, and waits. It has no
   * checkpoint to offer, and the machines of this node may be corrected. Rule H10.
   *
   * @return whether another step has begun
   */
  boolean executesLogInstead(Survey survey, Skips skips, Situation now) {
    Survey.Answer named = decision == null ? null : survey.answers().get(decision.node());
    mayExecuteLog =
        named != null
            && named.waitsAfter(0)
            && !named.isInDispute()
            && named.dispute().decision().equals(decision)
            && step == Step.FETCHING
            && setup.origin() == Setup.Origin.TYPE
            && survey.nodes(this::isSource).isEmpty();
    if (mayExecuteLog && hasNamedCheckpoint(skips, now)) {
      advance(skips, now);
      return true;
    }
    return false;
  }

  /** A replica that waits writes no checkpoint, but may have the named one. */
  private boolean isSource(Survey.Answer answer) {
    return !answer.isInDispute()
        && (answer.holds(wanted) || (decision != null && answer.waitsAfter(wanted)));
  }

  /** Notes a checkpoint of another node. A decision may have followed its admission. */
  void received(long instance, int checksum, Skips skips, Situation now) {
    boolean isRight =
        decision == null
            || (hasArrival && decision.admits(instance, checksum) && instance >= now.deletedUpTo());
    hasArrival = false;
    if (isRight && wanted > 0 && instance >= wanted) {
      ticket = out.newTicket();
      wanted = 0;
      adopt(instance, now);
    } else if (step == Step.STARTING || (step == Step.FETCHING && !isRight)) {
      advance(skips, now); // The start may have found an older checkpoint.
    }
  }

  private void adopt(long instance, Situation now) {
    long keptFrom = instance;
    if (decision != null) {
      keptFrom = Math.max(instance, decision.instance());
      upTo = now.chosenUpTo();
    }
    if (instance < now.newestCheckpoint()) {
      Rare.reached("H10: a replica goes back to the named checkpoint");
    } else if (instance == 0) {
      spoil(); // No checkpoint resets the machines.
    }
    begin(Step.ADOPTING, new LifeEffect.Adopt(ticket, instance, keptFrom));
  }

  /** Notes that the present step is complete. */
  void done(Skips skips, Situation now) {
    switch (step) {
      case PAUSING -> pauseNanos = 0;
      case SETTLING -> mustSettle = false;
      case STORING -> {
        mustKeepSuspect = false;
        mustMarkMachines = false;
        unstoredMark = "";
      }
      case DELETING -> mustDelete = false;
      case ADOPTING -> {
        mustKeepSuspect = false;
        mustFetch = false;
        mark = "";
        hasAdopted = true;
        decision = null;
      }
      case STARTING -> {
        step = Step.LOADING;
        return;
      }
      case LOADING -> {
        step = Step.COMPLETE;
        return;
      }
      case DEFERRED, FETCHING, AWAITING_MACHINES, COMPLETE ->
          throw new Invariant.Breach("A rebuild has an answer in the step " + step);
    }
    advance(skips, now);
  }

  /** Describes the fault and the progress, for reports. */
  String describe() {
    return fault.detail()
        + switch (step) {
          case DEFERRED, SETTLING, STORING, DELETING, FETCHING, ADOPTING, PAUSING ->
              mustFetch
                  ? ". The machines wait for a checkpoint of another member"
                  : ". The machines have stopped";
          case AWAITING_MACHINES ->
              ". Group "
                  + setup.labels().ofGroup(setup.group())
                  + " needs new machines on this node. A managed group gets them by itself. For"
                  + " a static group, restart the node";
          case STARTING, LOADING, COMPLETE -> ". The machines are loading their state";
        };
  }
}
