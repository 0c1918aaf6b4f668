package io.github.skywalker.paxos.group.life;

import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.paxos.group.loop.GroupLoop;
import io.github.skywalker.paxos.group.loop.OutcomeHandler;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.survey.ReplicaSurvey;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.life.DisputeState;
import io.github.skywalker.paxos.protocol.life.Evidence;
import io.github.skywalker.paxos.protocol.life.LifeEffect;
import io.github.skywalker.paxos.protocol.life.LifeEvent;
import io.github.skywalker.paxos.protocol.life.StateFault;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.proto.MachinesTold;
import io.github.skywalker.util.ExceptionText;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the effects of the life of a replica. {@link RebuildSteps} does those that change its
 * state. Thread: group loop, or the thread that opens the group.
 */
public final class LifeEffects implements LifeEffect.Handler {

  private static final Logger log = LoggerFactory.getLogger(LifeLoop.class);

  private final ReplicaParts parts;
  private final GroupContext context;
  private final LifeLoop life;
  private final GroupLoop groupLoop;
  private final OutcomeHandler outcomes;
  private final ReplicaSurvey survey;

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
    this.survey = parts.survey();
    this.groupLoop = groupLoop;
    this.outcomes = outcomes;
    this.steps = steps;
  }

  public void carryOut(LifeEffect effect) {
    effect.to(this);
    if (effect instanceof LifeEffect.Changed && life.view().hasStarted()) {
      // Heartbeats tell the peers the condition of the state. Rule I1.
      parts.announce().run();
    }
  }

  @Override
  public void changed() {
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
  }

  @Override
  public void stopMachines() {
    parts.applier().stop();
  }

  @Override
  public void useSkips(LifeEffect.UseSkips effect) {
    parts.applier().skip(effect.skips());
  }

  @Override
  public void skipAutomatically(LifeEffect.SkipAutomatically effect) {
    MachineFailure failure = effect.failure();
    OptionalLong proposed = Objects.requireNonNull(failure.first()).proposedNanos();
    if (proposed.isPresent() && failure.commands().getFirst().origin() == context.node()) {
      FailedCommands calls = new FailedCommands(parts, steps().kept());
      new AutomaticSkip(parts, calls, failure, proposed.getAsLong()).run();
    }
  }

  @Override
  public void skipped(LifeEffect.Skipped effect) {
    MachineFailure failure = effect.failure();
    log.warn(
        "Group {} skips command {} of instance {}, which has thrown: {}",
        context.groupLabel(),
        failure.numbers().getFirst(),
        failure.instance(),
        ExceptionText.quote(failure.problem()));
    context.observer().commandSkipped(parts.id(), failure.instance(), failure.problem());
    if (effect.resumes()) {
      parts.applier().resume(() -> parts.services().resources().changes().publish(parts.id()));
    }
  }

  /* Reports. */

  @Override
  public void report(LifeEffect.Report effect) {
    StateFault fault = effect.fault();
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

  @Override
  public void repaired(LifeEffect.Repaired effect) {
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

  @Override
  public void warn(LifeEffect.Warn effect) {
    log.error(
        "Group {} on node {}: {}.", context.groupLabel(), context.nodeLabel(), effect.warning());
  }

  @Override
  public void tellListeners(LifeEffect.TellListeners effect) {
    log.error(
        "Group {} stops on node {}: {}.",
        context.groupLabel(),
        context.nodeLabel(),
        effect.reason());
    outcomes.tellHalted(effect.reason());
  }

  /* The core. It may be in the middle of a step. */

  @Override
  public void end(LifeEffect.End effect) {
    groupLoop.post(new Event.Halt(effect.reason()));
  }

  @Override
  public void handOver(LifeEffect.HandOver effect) {
    long deadline = context.clock().nanos() + context.options().proposeTimeout().toNanos();
    ProposeCallback ignored = result -> {}; // The next survey tries again.
    groupLoop.post(new Event.Retire(ignored, effect.node(), deadline));
  }

  @Override
  public void keepLog() {
    groupLoop.post(new Event.WriteHint());
  }

  /* Other replicas. */

  @Override
  public void setTimer(LifeEffect.SetTimer effect) {
    context.loop().at(effect.nanos(), () -> life.step(new LifeEvent.Tick(effect.ticket())));
  }

  @Override
  public void askReplicas(LifeEffect.AskReplicas effect) {
    survey.ask(answers -> {
      var counted = survey.waits().withoutEnded(answers);
      life.post(new LifeEvent.Surveyed(effect.ticket(), ReplicaSurvey.read(counted)));
      reopenIfNamedStateLags(answers);
    });
  }

  /** A member that was silent at the decision has been taken to have the log. Rule H13. */
  private void reopenIfNamedStateLags(Map<Integer, MachinesTold> others) {
    DisputeState known = life.view().dispute();
    if (known.isOverruled() && !known.isOpen() && life.view().isRevocable()) {
      Map<Integer, MachinesTold> all = new HashMap<>(others);
      all.put(context.node(), survey.describe().build());
      if (new LogReach(parts.roles(), all).excludesNamedState(known)) {
        life.post(new LifeEvent.DisputeLearned(known.decision(), Evidence.UNKNOWN));
      }
    }
  }

  @Override
  public void askForState(LifeEffect.AskForState effect) {
    survey.askForCheckpoint(effect.node(), effect.instance());
  }

  /* The state. */

  private RebuildSteps steps() {
    return Objects.requireNonNull(steps, "A replica without a disk is rebuilt");
  }

  @Override
  public void preserve(LifeEffect.Preserve effect) {
    steps().preserve(effect.ticket());
  }

  @Override
  public void store(LifeEffect.Store effect) {
    steps().store(effect);
  }

  @Override
  public void deleteState(LifeEffect.DeleteState effect) {
    steps().deleteState(effect);
  }

  @Override
  public void adopt(LifeEffect.Adopt effect) {
    steps().adopt(effect);
  }

  @Override
  public void startMachines(LifeEffect.StartMachines effect) {
    steps().startMachines(effect);
  }

  @Override
  public void storeDispute() {
    if (steps != null) {
      steps.storeDispute();
    }
  }

  @Override
  public void unmark(LifeEffect.Unmark effect) {
    steps().unmark(effect.ticket());
  }
}
