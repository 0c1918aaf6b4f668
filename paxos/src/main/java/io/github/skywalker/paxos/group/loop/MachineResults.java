package io.github.skywalker.paxos.group.loop;

import static io.github.skywalker.util.PrintableCopy.printable;

import io.github.skywalker.api.DamagedStateException;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.ApplyListener;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.Caller;
import io.github.skywalker.machine.Captures;
import io.github.skywalker.machine.FirstResult;
import io.github.skywalker.machine.FirstResult.Refusal;
import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.paxos.group.proposals.Proposals;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.status.ReplicaStatus;
import io.github.skywalker.paxos.group.survey.Comparisons;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.life.Setup;
import io.github.skywalker.paxos.protocol.life.StateFault;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.ReplicaMachines;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.HeldBytes;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.ProcessShortage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the results of the user's machines to the callbacks of the proposals, and their failures
 * to the replica.
 *
 * <p>Thread: apply loop, unless a method says otherwise.
 */
public final class MachineResults implements ApplyListener {

  private static final Logger log = LoggerFactory.getLogger(MachineResults.class);

  /** The parts of the replica that are created later. */
  public interface Host extends Comparisons.Host {
    /** See {@code RebuildSteps.fallBack}. */
    boolean fallBack(long instance, String why);

    /** Returns the last instance in the log at the opening; the highest number without a disk. */
    long lastAtStart();
  }

  private final GroupContext context;
  private final GroupOptions options;
  private final ReplicaStatus status;
  private final boolean isEphemeral;
  private final NodeServices services;
  private final Host host;
  private final Consumer<Event> core;

  private final LifeLoop life;
  private final Proposals proposals;
  private final StepObserver stepObserver;
  private final Comparisons comparisons;

  /** Whether the group was stopped or removed, rather than halted. */
  private volatile boolean stopped;

  /** Whether all groups of the node halt, for a reason that the node has logged. */
  private volatile boolean nodeLeaves;

  /** The answers to the entries of the value that is being applied. */
  private List<Proposals.Answer> answers = List.of();

  /** The number of answers to the last value that had any. */
  private int expected = 1;

  /** The detail of these answers. */
  private String fullDisks = "";

  public MachineResults(
      GroupContext context,
      NodeServices services,
      ReplicaStatus status,
      LifeLoop life,
      Proposals proposals,
      Host host,
      Consumer<Event> core) {
    this.context = context;
    this.options = context.options();
    this.isEphemeral =
        services.resources().options().managed().filter(ManagedOptions::ephemeral).isPresent();
    this.status = status;
    this.services = services;
    this.host = host;
    this.core = core;
    this.life = life;
    this.proposals = proposals;
    this.stepObserver = services.stepObserver();

    this.comparisons = new Comparisons(context, services.peers(), status, life, host);
  }

  /** Thread: any. */
  public Comparisons comparisons() {
    return comparisons;
  }

  /** Notes that the group was stopped or removed. Thread: any. */
  void noteStop() {
    stopped = true;
  }

  /** Notes that the node has already logged why all its groups halt. Thread: any. */
  void noteNodeLeaves() {
    nodeLeaves = true;
  }

  /** Thread: any. */
  boolean nodeLeaves() {
    return nodeLeaves;
  }

  @Override
  public Labels labels() {
    return services.labels();
  }

  @Override
  public void answered(Caller caller, Verdict verdict, long instance, @Nullable Object output) {
    ProposeResult result = result(verdict, instance, output);
    if (result.output() instanceof HeldBytes held) {
      held.retain(); // Until the callback.
    }
    Proposals.Answer answer = new Proposals.Answer(caller, result);
    if (answers.isEmpty()) {
      answers = new ArrayList<>(expected);
    }
    answers.add(answer);
  }

  private ProposeResult result(Verdict verdict, long instance, @Nullable Object output) {
    return switch (verdict) {
      case EXECUTE ->
          output instanceof FirstResult first
              ? result(first)
              : new ProposeResult(
                  Status.OK, instance, output, Optional.empty(), fullDisks(), true, false);
      case CANCEL ->
          ProposeResult.of(
              Status.CANCELLED,
              "the proposal to group "
                  + context.groupLabel()
                  + " was not executed before its deadline, and never will be");
      case FENCED ->
          ProposeResult.of(Status.CONFLICT, "the expected master version is not the current one");
      case SKIP ->
          throw new IllegalStateException("A skipped entry must not have a waiting caller");
    };
  }

  /** A machine refuses a command alike on all replicas, so only the detail can name the cause. */
  private String fullDisks() {
    if (answers.isEmpty()) {
      fullDisks =
          services.peers().shortages().disks().describe(status.view().membership(), labels());
    }
    return fullDisks;
  }

  private static ProposeResult result(FirstResult result) {
    return switch (result) {
      case FirstResult.Executed first ->
          new ProposeResult(
              Status.OK,
              first.instance(),
              first.output(),
              Optional.empty(),
              "an earlier attempt of the request was executed",
              first.isOutputKnown(),
              false);
      case FirstResult.Thrown(String detail) -> ProposeResult.of(Status.CONFLICT, detail);
      case Refusal.SKIPPED ->
          ProposeResult.of(Status.CANCELLED, "an operator has skipped the command");
      case Refusal.CONFLICT -> ProposeResult.of(Status.CONFLICT, FirstResult.CONFLICT_DETAIL);
      case Refusal.AHEAD ->
          ProposeResult.of(
              Status.CANCELLED,
              "the time of the request id lies in the future: set the clock of the client. If it is"
                  + " right, the time of the group is behind: check the clocks of the nodes");
      case Refusal.TOO_MANY_CALLERS -> Replies.TOO_MANY_CALLERS;
      case Refusal.TOO_OLD -> Replies.TOO_OLD;
    };
  }

  @Override
  public void covered(Caller caller, Verdict verdict) {
    proposals.answer(caller, coveredResult(caller, verdict));
  }

  /** The result of a proposal that a loaded checkpoint covers. */
  private ProposeResult coveredResult(Caller caller, Verdict verdict) {
    if (verdict != Verdict.EXECUTE) {
      return result(verdict, 0, null);
    }
    String why = "this node has loaded a checkpoint that contains the proposal";
    return caller.hasRequestId() // The machines may have refused the request: Rule E9.
        ? ProposeResult.of(Status.TIMEOUT, why + ". Send the request again to get its result")
        : new ProposeResult(Status.OK, 0, null, Optional.empty(), why, false, false);
  }

  @Override
  public void lost(Caller caller) {
    Status end = stopped && !nodeLeaves ? Status.STOPPED : Status.HALTED;
    String cause = life.view().stopReason();
    proposals.answer(
        caller,
        ProposeResult.of(
            end, "decided, but not executed on this node" + (cause == null ? "" : ": " + cause)));
  }

  /** Passes the results of one value to the callbacks, in one task. */
  private void passOnAnswers() {
    if (!answers.isEmpty()) {
      proposals.answerAll(answers);
      expected = answers.size();
      answers = List.of();
    }
  }

  @Override
  public void failed(long instance, String why, @Nullable Throwable fault) {
    noteFailure(instance, fault);
    if (DamagedStateException.isCauseOf(fault)
        && host.applier().machines().hasCheckpoints()
        && services.canFetchState(status.view().membership())) {
      life.stepAtOnce(on -> on.faultFound(StateFault.ofCheckpoints(RepairCause.DAMAGED_FILE, why)));
      if (life.view().state() == GroupReport.State.REBUILDING) {
        return;
      }
    }
    // Without a state to fetch, new machines begin as at a start. Rule H2.
    if (fault != null && (Captures.concernsState(fault) || ProcessShortage.isCauseOf(fault))) {
      waitAt(Math.min(instance, host.applier().queue().reachedUpTo()), fault);
    } else if (host.applier().machines().hasFailedToLoad() && host.fallBack(instance, why)) {
      return;
    } else if (fault != null && isEphemeral && host.applier().isLoading()) {
      // A replica that waits keeps its vote. Rule G26.
      waitAt(instance, fault);
    } else {
      life.post(on -> on.applyFailed(why));
    }
  }

  /** Lets the replica keep its vote, until new machines have reached an instance. */
  private void waitAt(long instance, Throwable fault) {
    int machine = options.machines().get(0).machineId();
    String problem = ExceptionText.of(ExceptionText.rootOf(fault));
    var failure = new MachineFailure(options.id(), instance, machine, problem, fault, List.of());
    life.stepAtOnce(on -> on.stateUnavailable(failure));
  }

  @Override
  public void machineFailed(MachineFailure failure) {
    MachineFailure last = life.view().failure();
    boolean isLogged =
        last != null
            && last.instance() == failure.instance()
            && last.machine() == failure.machine()
            && last.problem().equals(failure.problem());
    noteFailure(failure.instance(), isLogged ? null : failure.thrown());
    boolean isDamage = DamagedStateException.isCauseOf(failure.thrown());
    life.stepAtOnce(on -> on.machineFailed(failure, isDamage)); // Its callers get the reason next.
  }

  @Override
  public boolean maySkipAt(long instance) {
    return options.skipFailedCommands()
        && !options.followersPropose() // A follower that is down may have acknowledged it.
        && life.origin() != Setup.Origin.LIBRARY
        && instance > host.lastAtStart();
  }

  @Override
  public boolean canRenewMachines() {
    return life.origin() == Setup.Origin.TYPE || ReplicaMachines.canRenew(options);
  }

  private void noteFailure(long instance, @Nullable Throwable fault) {
    passOnAnswers();
    if (fault != null) {
      log.error(
          "Group {}: instance {} cannot be applied.",
          context.groupLabel(),
          instance,
          printable(fault));
    }
  }

  @Override
  public void applied(long instance) {
    passOnAnswers();
    stepObserver.applied(options.id(), instance);
    comparisons.applied(instance);
  }

  @Override
  public void wakeUpAt(long instance, long time) {
    core.accept(new Event.WakeUp(instance, time));
  }

  @Override
  public void restored(long instance) {
    comparisons.restored();
    log.debug(
        "Group {}: the machines have loaded the checkpoint of instance {}.",
        context.groupLabel(),
        instance);
    stepObserver.restored(options.id(), instance);
    context.observer().restored(options.id(), instance);
  }
}
