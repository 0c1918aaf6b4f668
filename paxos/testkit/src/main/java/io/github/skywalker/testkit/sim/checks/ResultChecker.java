package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Trace;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks the result of each client operation against the values that the oracle knows to be chosen.
 */
public final class ResultChecker {

  private static final EnumSet<Status> REFUSALS =
      EnumSet.of(
          Status.NOT_MASTER,
          Status.INVALID_NODE,
          Status.CONFLICT,
          Status.OVERLOADED,
          Status.TOO_LARGE,
          Status.UNAVAILABLE);

  /** Identifies the proposals of one process in one group, which must be answered in order. */
  private record ProposalSequence(SimProcess process, int group) {}

  private final Judge judge;
  private final Oracle oracle;
  private final Figures figures;
  private final Trace trace;
  private final Machines machines;

  /** The machines of a user; null in the tests of the protocol. */
  private final HostedMachines hosted;

  private final Map<ProposalSequence, Long> lastAnswered = new HashMap<>();
  private Operation calling;

  public ResultChecker(
      Judge judge,
      Oracle oracle,
      Figures figures,
      Trace trace,
      Machines machines,
      HostedMachines hosted) {
    this.judge = judge;
    this.oracle = oracle;
    this.figures = figures;
    this.trace = trace;
    this.machines = machines;
    this.hosted = hosted;
  }

  /**
   * Notes that a client is calling the node. A result that arrives before the call returns is a
   * refusal.
   */
  public void calling(Operation operation) {
    calling = operation;
  }

  public void called() {
    calling = null;
  }

  private void note(Operation operation, Status status) {
    trace.mix(operation.number * 31 + status.name().hashCode());
    trace.line(operation.process.host().id(), "answer to %s: %s", operation, status);
    figures.count(operation.kind.name().toLowerCase(java.util.Locale.ROOT) + ": " + status);
    if (operation.status != null) {
      judge.fail(
          "one result for each operation",
          "%s was answered %s, and again %s",
          operation,
          operation.status,
          status);
    }
    if (!operation.process.isAlive()) {
      judge.fail("one result for each operation", "%s was answered by a dead process", operation);
    }
    operation.status = status;
    operation.nanosAfterHang = operation.process.host().nanosSinceHang();
  }

  /** Checks the result of a proposal. */
  public void proposal(Operation operation, ProposeResult result) {
    Status status = result.status();
    operation.detail = result.detail();
    note(operation, status);
    if (calling == operation) {
      if (!REFUSALS.contains(status)) {
        judge.fail("correct results", "%s was refused with %s", operation, status);
      }
    } else {
      ProposalSequence sequence = new ProposalSequence(operation.process, operation.group);
      Long before = lastAnswered.put(sequence, operation.number);
      if (before != null && before > operation.number) {
        judge.fail(
            "callbacks in the order of submission", "%s was answered after %d", operation, before);
      }
    }
    switch (status.fate()) {
      case APPLIED -> applied(operation, result);
      case NEVER -> {
        if (operation.executedAt != 0) {
          judge.fail(
              "correct results",
              "%s was answered %s, and was executed at %d",
              operation,
              status,
              operation.executedAt);
        }
      }
      case UNKNOWN -> {}
    }
  }

  private void applied(Operation operation, ProposeResult result) {
    RecordingMachine machine = machines.of(operation.process, operation.group, operation.machine);
    boolean applied = operation.executedAt != 0 && operation.place < machine.executed();
    if (operation.process.host().swarm().isFollower(operation.process.host().id())) {
      figures.count("proposals of followers executed");
    }
    boolean covered = result.instance() == 0 && result.output() == null;
    if (!applied || (!covered && result.instance() != operation.executedAt)) {
      judge.fail(
          "correct results",
          "%s was answered OK at %d; it is executed at %d, and the machine has executed %d",
          operation,
          result.instance(),
          operation.executedAt,
          machine.executed());
    } else if (covered) {
      figures.count("entries answered by a checkpoint");
    } else if (!machine.stateAt(operation.place).equals(result.output())) {
      judge.fail(
          "correct results", "%s was answered with the output of another operation", operation);
    } else if (hosted != null) {
      hosted
          .outputs()
          .check(new HostedMachines.Key(operation.group, operation.machine), operation.number);
    }
  }

  /** Checks the result of a membership change. */
  public void change(Operation operation, ProposeResult result) {
    note(operation, result.status());
    boolean tookEffect = operation.executedAt != 0;
    boolean wrong =
        switch (result.status().fate()) {
          case APPLIED -> !tookEffect || operation.executedAt != result.instance();
          case NEVER -> tookEffect;
          case UNKNOWN -> false;
        };
    if (wrong) {
      judge.fail(
          "correct results",
          "%s, for %s, was answered %s at %d; it took effect at %d",
          operation,
          operation.steps,
          result.status(),
          result.instance(),
          operation.executedAt);
    }
  }

  /** Notes the result of a request to retire the master. */
  public void retirement(Operation operation, ProposeResult result) {
    note(operation, result.status());
  }

  /**
   * Checks the result of a read barrier.
   *
   * @param instance the instance at which the node may read, if the barrier succeeded
   * @param fault the reason of the failure; null if the barrier succeeded
   */
  public void read(Operation operation, Long instance, Throwable fault) {
    if (fault != null) {
      note(operation, fault instanceof NodeException known ? known.status() : Status.HALTED);
      return;
    }
    note(operation, Status.OK);
    ObservedReplica observed = oracle.group(operation.group).observed(operation.process.host());
    if (instance < operation.required || observed.appliedUpTo() < operation.required) {
      judge.fail(
          "linearizable reads",
          "%s may read at %d, with %d applied; %d had been applied before the call",
          operation,
          instance,
          observed.appliedUpTo(),
          operation.required);
    }
  }
}
