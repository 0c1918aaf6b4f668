package io.github.skywalker.paxos.group.life;

import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.paxos.group.loop.GroupLoop;
import io.github.skywalker.paxos.group.loop.OutcomeHandler;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.survey.ReplicaSurvey;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.life.LifeEffect;
import io.github.skywalker.paxos.protocol.life.StateFault;
import io.github.skywalker.paxos.protocol.life.Survey;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.util.ExceptionText;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the effects of the life of a replica. {@link RebuildSteps} does those that change its
 * state. Thread: group loop, or the thread that opens the group.
 */
public final class LifeEffects {

  private static final Logger log = LoggerFactory.getLogger(LifeLoop.class);

  private final ReplicaParts parts;
  private final GroupContext context;
  private final LifeLoop life;
  private final GroupLoop groupLoop;
  private final OutcomeHandler outcomes;

  /** Null if the node keeps its data in memory. Such a replica is never rebuilt. */
  private final @Nullable RebuildSteps steps;

  private boolean areReadsSuspended;

  public LifeEffects(
      ReplicaParts parts,
      GroupLoop groupLoop,
      OutcomeHandler outcomes,
      @Nullable RebuildSteps steps) {
    this.parts = parts;
    this.context = parts.context();
    this.life = parts.life();
    this.groupLoop = groupLoop;
    this.outcomes = outcomes;
    this.steps = steps;
  }

  public void carryOut(LifeEffect effect) {
    switch (effect) {
      case LifeEffect.Changed _ -> changed();
      case LifeEffect.StopMachines _ -> parts.applier().stop();
      case LifeEffect.UseSkips(var skips) -> parts.applier().skip(skips);
      case LifeEffect.SkipAutomatically(var failure) -> skipAutomatically(failure);
      case LifeEffect.Skipped(var failure, var resumes) -> skipped(failure, resumes);
      case LifeEffect.Report(var fault) -> report(fault);
      case LifeEffect.Repaired repaired -> repaired(repaired);
      case LifeEffect.Warn(var warning) ->
          log.error("Group {} on node {}: {}.", context.groupLabel(), context.nodeLabel(), warning);
      case LifeEffect.TellListeners(var reason) -> tellListeners(reason);
      // The core may be in the middle of a step.
      case LifeEffect.End(var reason) -> groupLoop.post(new Event.Halt(reason));
      case LifeEffect.KeepLog _ -> groupLoop.post(new Event.WriteHint());
      case LifeEffect.HandOver(var node) -> handOver(node);
      case LifeEffect.SetTimer(var ticket, var nanos) ->
          context.loop().at(nanos, () -> life.step(on -> on.tick(ticket)));
      case LifeEffect.AskReplicas(var ticket) -> askReplicas(ticket);
      case LifeEffect.AskForState(var node, var at) -> parts.survey().askForCheckpoint(node, at);
      case LifeEffect.AwaitCheckpoint(var ticket) -> steps().awaitCheckpoint(ticket);
      case LifeEffect.Store marks -> steps().store(marks);
      case LifeEffect.DeleteState deletion -> steps().deleteState(deletion);
      case LifeEffect.Adopt adoption -> steps().adopt(adoption);
      case LifeEffect.StartMachines start -> steps().startMachines(start);
      case LifeEffect.StoreDispute _ -> {
        if (steps != null) {
          steps.storeDispute();
        }
      }
    }
  }

  private void changed() {
    String stopReason = life.view().stopReason();
    if (stopReason != null) {
      parts.reads().suspend(stopReason);
    } else if (areReadsSuspended) {
      parts.reads().resume(groupLoop.view().chosenUpTo());
    }
    if (areReadsSuspended != (stopReason != null)) {
      areReadsSuspended = stopReason != null;
      parts.announce().run();
    }
    if (life.view().hasStarted()) {
      parts.announce().run(); // Heartbeats tell the peers the condition of the state. Rule I1.
    }
  }

  private void skipAutomatically(MachineFailure failure) {
    OptionalLong proposed = Objects.requireNonNull(failure.first()).proposedNanos();
    if (proposed.isPresent() && failure.commands().getFirst().origin() == context.node()) {
      FailedCommands calls = new FailedCommands(parts, steps().kept());
      new AutomaticSkip(parts, calls, failure, proposed.getAsLong()).run();
    }
  }

  private void skipped(MachineFailure failure, boolean resumes) {
    log.warn(
        "Group {} skips command {} of instance {}, which has thrown: {}",
        context.groupLabel(),
        failure.numbers().getFirst(),
        failure.instance(),
        ExceptionText.quote(failure.problem()));
    context.observer().commandSkipped(parts.id(), failure.instance(), failure.problem());
    if (resumes) {
      parts.applier().resume(() -> parts.services().resources().changes().publish(parts.id()));
    }
  }

  private void report(StateFault fault) {
    String advice =
        switch (fault.cause()) {
          case DAMAGED_FILE -> " Check the disk.";
          case FAILED_MACHINE -> " Find the cause in the machine.";
          case DIFFERENT_STATE -> " Find the cause: a machine may depend only on its commands.";
          case NO_ROOM -> " This node deletes its state first. Enlarge the disk.";
          case SKIPPED_COMMAND -> "";
        };
    log.error(
        "Group {} is rebuilt on node {} ({}): {}.{}",
        context.groupLabel(),
        context.nodeLabel(),
        fault.cause(),
        fault.detail(),
        advice);
    context.observer().repairing(parts.id(), fault.cause(), fault.detail());
  }

  private void repaired(LifeEffect.Repaired effect) {
    steps().considerCheckpoint();
    if (effect.hasOwnState()) {
      log.warn(
          "Group {} continues on node {}, from its own state.",
          context.groupLabel(),
          context.nodeLabel());
    } else {
      log.warn(
          "Group {} is repaired on node {} ({}).",
          context.groupLabel(),
          context.nodeLabel(),
          effect.cause());
    }
  }

  private void tellListeners(String reason) {
    log.error("Group {} stops on node {}: {}.", context.groupLabel(), context.nodeLabel(), reason);
    outcomes.tellHalted(reason);
  }

  private void handOver(int node) {
    long deadline = context.clock().nanos() + context.options().proposeTimeout().toNanos();
    ProposeCallback ignored = result -> {}; // The next survey tries again.
    groupLoop.post(new Event.Retire(ignored, node, deadline));
  }

  private void askReplicas(long ticket) {
    parts
        .survey()
        .ask(answers -> {
          Survey survey = ReplicaSurvey.read(parts.survey().waits().withoutEnded(answers));
          life.post(on -> on.surveyed(ticket, survey));
        });
  }

  private RebuildSteps steps() {
    return Objects.requireNonNull(steps, "A replica without a disk is rebuilt");
  }
}
