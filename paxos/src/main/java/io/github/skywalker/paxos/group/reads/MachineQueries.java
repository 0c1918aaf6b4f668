package io.github.skywalker.paxos.group.reads;

import io.github.skywalker.api.CapturedQuery;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.Captures;
import io.github.skywalker.machine.RequestMeter;
import io.github.skywalker.network.requests.ShardSplitException;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.NoMachine;
import io.github.skywalker.util.ExceptionText;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Passes questions to the machines of one group. It copies the answers, because a machine may use
 * their arrays again. Thread: any.
 */
record MachineQueries(GroupContext context, Applier applier) {

  /** See {@link GroupReads#questions}. */
  Function<byte[], DeferredRead<byte[]>> to(OptionalInt machineId) {
    var _ = machineToAsk(machineId);
    // The machine is looked up again on the apply loop, since a skip may replace it meanwhile.
    return question -> ask(machineToAsk(machineId), question);
  }

  /** Thread: apply loop. */
  private DeferredRead<byte[]> ask(QueryMachine machine, byte[] question) {
    if (applier.feed().split().isSealed()) { // The children may have later writes. Rule Z3.
      throw new ShardSplitException();
    }
    Optional<CapturedQuery> captured = call(() -> applier.captures().query(machine, question));
    if (captured.isEmpty()) {
      return new DeferredRead<>(
          measured(machine, question, () -> call(() -> machine.query(question)).clone()), null);
    }
    return new DeferredRead<>(
        measured(machine, question, () -> answerOf(captured.get())), captured.get()::close);
  }

  private Supplier<byte[]> measured(QueryMachine machine, byte[] question, Supplier<byte[]> query) {
    RequestMeter meter = applier.machines().source().meter();
    return meter == null
        ? query
        : () -> meter.answer(context.options().id(), machine, question, query);
  }

  private byte[] answerOf(CapturedQuery captured) {
    try {
      return Objects.requireNonNull(captured.answer(), "its answer is null").clone();
    } catch (NodeException failed) {
      throw notAnswered(
          failed.status() == Status.UNAVAILABLE ? Status.UNAVAILABLE : Status.CONFLICT, failed);
    } catch (Throwable failed) {
      throw notAnswered(Status.CONFLICT, failed);
    }
  }

  private <T> T call(Callable<T> ofMachine) {
    try {
      return Objects.requireNonNull(ofMachine.call(), "its answer is null");
    } catch (Throwable failed) {
      throw notAnswered(Status.CONFLICT, failed);
    }
  }

  private NodeException notAnswered(Status status, Throwable failed) {
    applier.captures().callFailed(failed);
    NodeException why =
        new NodeException(
            Captures.concernsState(failed) ? Status.UNAVAILABLE : status,
            String.format(
                "The machine of group %s has not answered the query: %s",
                context.groupLabel(), ExceptionText.of(failed)));
    why.initCause(failed);
    return why;
  }

  private QueryMachine machineToAsk(OptionalInt machineId) {
    for (StateMachine machine : applier.machines().inOrderOfOptions()) {
      if (machine instanceof QueryMachine asked
          && (machineId.isEmpty() || machineId.getAsInt() == asked.machineId())) {
        return asked;
      }
    }
    throw context.isWitness() ? refusalOfWitness() : noSuchMachine(machineId);
  }

  NodeException refusalOfWitness() {
    return new NodeException(
        Status.INVALID_NODE,
        "A read in group " + context.groupLabel() + ": " + NoMachine.refusal(context.nodeLabel()));
  }

  private NodeException noSuchMachine(OptionalInt machineId) {
    List<Integer> others =
        applier.machines().inOrderOfOptions().stream()
            .filter(QueryMachine.class::isInstance)
            .map(StateMachine::machineId)
            .toList();
    String group = context.groupLabel();
    return new NodeException(
        Status.CONFLICT,
        others.isEmpty()
            ? "No machine of group " + group + " implements QueryMachine"
            : "Group %s has no QueryMachine with the id %s. Ask one of %s."
                .formatted(group, machineId.orElseThrow(), others));
  }
}
