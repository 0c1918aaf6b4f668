package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.api.RepairCause;
import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.util.Invariant;
import java.util.Comparator;
import java.util.List;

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
    PRESERVING,
    STORING,
    UNMARKING,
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

  /** A checkpoint of another node that is not adopted yet, and may be on the disk. */
  private enum Arrival {
    NONE,
    /** Its sender is a keeper of the last decision. */
    ADMITTED,
    /** Its sender was chosen before the last decision. */
    OUTDATED
  }

  private final Setup setup;
  private final Output out;
  private StateFault fault;
  private Step step = Step.DEFERRED;
  private long ticket = Output.NO_TICKET;
  private Machines machines = Machines.IDLE;

  /* The work that is left. */
  private long pauseNanos;
  private boolean mustPreserve;
  private boolean mustUnmark;
  private boolean mustKeepSuspect;
  private boolean mustMarkMachines;
  private String unstoredMark = "";
  private boolean mustDelete;
  private boolean mustFetch;

  /** Whether the checkpoints of this replica are unusable. */
  private boolean isMarked;

  private boolean hasAdopted;

  /** The instance of the decision whose state is fetched; 0 if there is none. */
  private long decidedAt;

  private Arrival arrival = Arrival.NONE;

  /** See {@link LifeView#wantedInstance}. */
  private long wanted;

  /** The least instance of a checkpoint from which the own log leads to the present. */
  private long usable;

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
    return fault.isOfDecision() && isMarked && arrival == Arrival.NONE && !mustMarkMachines;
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
    return isMarked;
  }

  /* Facts. Each change is followed by advance(). */

  /** Notes that the running machines take a last checkpoint. Call it before {@link #add}. */
  void preserveFirst() {
    mustPreserve = true;
  }

  /** Adds a fault, also the first one. */
  void add(StateFault found) {
    mustPreserve &= found.equals(fault) && step == Step.DEFERRED;
    fault = found;
    pauseNanos = 0;
    keepsFiles = false;
    mustUnmark &= found.mark().isEmpty();
    if (!found.mark().isEmpty() && setup.hasCheckpoints()) {
      unstoredMark = found.mark();
      isMarked = true;
    }
    // A skipped command may be the one that has thrown, so no other node need have a state.
    mustFetch = isMarked || (found.cause() == RepairCause.DAMAGED_FILE && setup.hasCheckpoints());
    if (step == Step.LOADING) {
      machines = Machines.IDLE;
    }
    if (!mustPreserve) {
      out.add(new LifeEffect.StopMachines());
    }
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

  /** Notes that the newest checkpoint is an intact state of another node. */
  void adopted() {
    mustKeepSuspect = false;
    mustFetch = false;
    isMarked = false;
    hasAdopted = true;
    decidedAt = 0;
    arrival = Arrival.NONE;
  }

  /** Notes that only a state of a keeper counts, from the instance of a decision on. Rule H17. */
  void overrule(long instance) {
    decidedAt = Math.max(1, instance);
    if (step == Step.ADOPTING) {
      unstoredMark = fault.mark(); // The abandoned step may have deleted it.
    }
    if (step == Step.ADOPTING || arrival != Arrival.NONE) {
      arrival = Arrival.OUTDATED;
    }
  }

  /** Notes that the checkpoint of an accepted node is about to become durable. */
  void admit() {
    arrival = Arrival.ADMITTED;
  }

  /** Notes that the next step begins after a pause. Rule H7. */
  void pause(long nanos) {
    pauseNanos = Math.max(pauseNanos, nanos);
  }

  /**
   * Notes that a later decision has named this state. Its last checkpoint is still completed,
   * because the new machines may throw before they write one. Rule H16.
   */
  void revoke() {
    fault =
        StateFault.ofMachines(fault.cause(), "an operator has named this state after another one");
    mustKeepSuspect = false;
    unstoredMark = "";
    mustFetch = false;
    isMarked = false;
    decidedAt = 0;
    mustUnmark = true;
    keepsFiles = true;
    pauseNanos = 0;
    spoil();
    if (!mustPreserve) {
      out.add(new LifeEffect.StopMachines());
    }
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
    if (pauseNanos > 0) {
      begin(Step.PAUSING, new LifeEffect.SetTimer(ticket, now.nanos() + pauseNanos));
    } else if (mustPreserve) {
      begin(Step.PRESERVING, new LifeEffect.Preserve(ticket));
    } else if (mustKeepSuspect || mustMarkMachines || !unstoredMark.isEmpty()) {
      begin(Step.STORING, store(ticket, skips));
    } else if (mustUnmark) {
      begin(Step.UNMARKING, new LifeEffect.Unmark(ticket));
    } else if (mustDelete && !needsMachines) {
      Invariant.check(isMarked, "A state is deleted, and its checkpoints are not marked");
      begin(Step.DELETING, new LifeEffect.DeleteState(ticket, machines != Machines.NEW));
    } else if (mustFetch && !mustDelete) {
      step = Step.FETCHING;
      want(skips, now);
    } else if (needsMachines) {
      step = Step.AWAITING_MACHINES;
    } else {
      Invariant.check(!isMarked, "Machines start from a checkpoint that is marked as unusable");
      begin(Step.STARTING, new LifeEffect.StartMachines(ticket, keepsFiles, upTo));
    }
  }

  private void begin(Step next, LifeEffect effect) {
    step = next;
    out.add(effect);
  }

  /** The new state contains all values that this replica has executed, so reads never go back. */
  private void want(Skips skips, Situation now) {
    usable = Math.max(Math.max(1, decidedAt), now.heldUpTo());
    for (Skip skip : skips.all()) {
      // An earlier checkpoint may contain the skipped command. Rule K5.
      usable = Math.max(usable, skip.decidedAt());
    }
    wanted = Math.max(usable, now.chosenUpTo());
    requests = 0;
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
            : survey.nodes(answer -> answer.holds(wanted) && !answer.isInDispute()).stream()
                .filter(dispute::acceptsStateOf)
                .sorted(Comparator.comparing(node -> node != dispute.decision().node()))
                .toList();
    if (sources.isEmpty() && wanted > 0 && decidedAt > 0 && setup.origin() == Setup.Origin.TYPE) {
      sources = settleForWaitingKeepers(survey, dispute, now);
    }
    if (wanted > 0 && !sources.isEmpty() && !now.isArriving()) {
      int node = sources.get(requests++ / REQUESTS_PER_NODE % sources.size());
      out.add(new LifeEffect.AskForState(node, wanted));
    }
  }

  /**
   * Returns the keepers that wait, if no source runs. They write no new checkpoint, so this replica
   * takes their last one, and serves when it has executed its log after it. Rule H17.
   */
  private List<Integer> settleForWaitingKeepers(
      Survey survey, DisputeState dispute, Situation now) {
    long least = Math.max(usable, now.heldUpTo());
    List<Integer> keepers =
        survey.nodes(answer -> answer.waitsAfter(least)).stream()
            .filter(dispute::acceptsStateOf)
            .toList();
    // A checkpoint of another sender is on the disk, and only a later one replaces it.
    if (keepers.isEmpty() || arrival != Arrival.NONE || dispute.hasRunningSource(survey, now)) {
      return List.of();
    }
    wanted = least;
    upTo = now.chosenUpTo();
    return keepers;
  }

  /** Notes a checkpoint of another node. */
  void received(long instance, Skips skips, Situation now) {
    if (decidedAt > 0 && arrival != Arrival.ADMITTED) {
      arrival = Arrival.OUTDATED;
      wanted = wanted == 0 ? 0 : Math.max(wanted, instance); // The right one must replace it.
    } else if (wanted > 0 && instance >= wanted) {
      ticket = out.newTicket();
      wanted = 0;
      begin(Step.ADOPTING, new LifeEffect.Adopt(ticket, instance));
    } else if (step == Step.STARTING) {
      advance(skips, now); // The start may have found an older checkpoint.
    }
  }

  /** Notes that the present step is complete. */
  void done(Skips skips, Situation now) {
    switch (step) {
      case PAUSING -> pauseNanos = 0;
      case UNMARKING -> mustUnmark = false;
      case PRESERVING -> {
        mustPreserve = false;
        out.add(new LifeEffect.StopMachines());
      }
      case STORING -> {
        mustKeepSuspect = false;
        mustMarkMachines = false;
        unstoredMark = "";
      }
      case DELETING -> mustDelete = false;
      case ADOPTING -> adopted();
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
          case DEFERRED, PRESERVING, STORING, DELETING, FETCHING, ADOPTING, PAUSING, UNMARKING ->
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
