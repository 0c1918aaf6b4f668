package io.github.skywalker.paxos.group.life;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.group.survey.ReplicaSurvey;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.proto.MachinesTold;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Waits until the replica that an operator names has written its state to a checkpoint. Only then
 * can a restart no longer change that state. Rule H12.
 *
 * <p>Thread: group loop.
 */
final class NamedCheckpoint {
  private static final long FIRST_PAUSE_NANOS = 5_000_000;
  private static final long MAX_PAUSE_NANOS = 500_000_000;

  /** The longest wait for the begin of the checkpoint. Its writing may take any time. */
  private static final long PATIENCE_NANOS = 10_000_000_000L;

  private final GroupContext context;
  private final ReplicaSurvey survey;
  private final int node;
  private final long generation;
  private final long wanted;
  private final CompletableFuture<@Nullable ControlResult> ended = new CompletableFuture<>();
  private long instance = Long.MAX_VALUE;
  private long pauseNanos = FIRST_PAUSE_NANOS;
  private long activeAt;

  /** Creates the wait for the state that a node has described in an answer. */
  NamedCheckpoint(GroupContext context, ReplicaSurvey survey, int node, MachinesTold answer) {
    this.context = context;
    this.survey = survey;
    this.node = node;
    this.generation = answer.getGeneration();
    this.wanted = Math.max(answer.getChosenUpTo(), answer.getAppliedUpTo());
    this.activeAt = context.clock().nanos();
  }

  /** Completes with null when the checkpoint is durable, and otherwise with the refusal. */
  CompletableFuture<@Nullable ControlResult> await() {
    survey.whenEnded(() ->
        ended.complete(
            ControlResult.of(Status.STOPPED, "nothing is decided, and this replica is closed")));
    survey.askToSave(node, wanted, this::answered);
    return ended;
  }

  /** Returns the instance of the checkpoint; {@link Long#MAX_VALUE} if it is unknown. */
  long instance() {
    return instance;
  }

  /** Returns the refusal if the node has other machines than at first; otherwise null. */
  @Nullable ControlResult checkMachines(MachinesTold answer) {
    return answer.getGeneration() == generation
        ? null
        : ControlResult.of(
            Status.CONFLICT,
            "the machines of node "
                + context.labels().ofNode(node)
                + " have started again during the call, so their state may have changed. Nothing"
                + " is decided. Check the states again, and repeat the call");
  }

  private void answered(@Nullable MachinesTold answer) {
    if (ended.isDone()) {
      return;
    } else if (answer == null) {
      refuse("it does not answer");
      return;
    }
    MachinesTold.Saving saving = answer.getSaving();
    long now = context.clock().nanos();
    activeAt = saving.getIsRunning() ? now : activeAt;
    // A node without a data directory saves nothing.
    if (answer.getGeneration() != generation || !answer.hasSaving()) {
      ended.complete(checkMachines(answer));
    } else if (saving.getCheckpoint() >= wanted) {
      instance = saving.getCheckpoint();
      ended.complete(null);
    } else if (!saving.getFailure().isEmpty()) {
      refuse(saving.getFailure());
    } else if (now - activeAt > PATIENCE_NANOS) {
      refuse("its checkpoint has not begun. It needs a majority of the members");
    } else {
      context.loop().at(now + pauseNanos, () -> survey.askToSave(node, wanted, this::answered));
      pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
    }
  }

  private void refuse(String reason) {
    ended.complete(
        ControlResult.of(
            Status.UNAVAILABLE,
            String.format(
                "nothing is decided, because node %s has not saved its state: %s. Remove the cause"
                    + " and repeat the call, or name another node",
                context.labels().ofNode(node), reason)));
  }
}
