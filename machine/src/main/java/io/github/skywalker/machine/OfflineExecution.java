package io.github.skywalker.machine;

import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.feed.FeedState;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Executes the values of a group on its machines, without a node. Not thread-safe. */
public final class OfflineExecution {

  private final CommandPipeline machines;
  private final BuiltInState state;
  private Skips skips = Skips.NONE;
  private @Nullable MachineFailure failure;

  /**
   * Loads a checkpoint into machines, for the execution of the values after it.
   *
   * @param state the built-in state of the checkpoint; it is changed
   * @param checkpoint null if the state is that before the first instance
   */
  public OfflineExecution(
      int group, List<StateMachine> all, BuiltInState state, @Nullable CheckpointSource checkpoint)
      throws IOException {
    this.machines =
        new CommandPipeline(
            group, () -> all, new StoredResults(), new FeedState(() -> null), () -> 0, () -> false);
    this.state = state;
    try {
      CheckpointSource source =
          checkpoint != null ? checkpoint : CheckpointSource.withoutMachines(true, null);
      machines.restore(state.executedUpTo(), state.time(), state.versions(), source, false);
    } catch (ExecutionFailedException failed) {
      throw new IOException(failed.getMessage(), failed);
    }
  }

  public void skip(Skips known) {
    skips = known;
  }

  /** Executes the value of the next instance. */
  public void execute(Value value) throws IOException {
    long instance = state.executedUpTo() + 1;
    List<BuiltInState.Verdict> verdicts = state.execute(instance, value);
    try {
      machines.execute(instance, state.time(), value, verdicts, skips);
    } catch (ExecutionFailedException failed) {
      if (failed instanceof MachineFailedException call) {
        failure = call.failure(Commands.of(value.entries(), verdicts));
      }
      throw new IOException(failed.getMessage(), failed);
    }
  }

  /** Returns the call of a machine at which {@link #execute} has failed; null if there is none. */
  public @Nullable MachineFailure failure() {
    return failure;
  }
}
