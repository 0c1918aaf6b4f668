package io.github.skywalker.machine;

import java.util.Queue;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A value in which a machine has undone a command that has thrown. If the log skips that command,
 * the same machines execute the rest of the value, and no caller loses its result. Rule K9.
 *
 * <p>Thread: apply loop.
 *
 * @param rest executes the other commands, and ends the value
 * @param deferred the later values and tasks of the {@link ApplyQueue}, in order
 */
@NullMarked
record InterruptedValue(
    ApplyQueue.Chosen chosen,
    ValueOutputs large,
    MachineFailedException.Rest rest,
    Queue<Runnable> deferred) {

  /** Runs a first task and the deferred ones. Like the loop, it continues after an exception. */
  void runDeferredAfter(Runnable first) {
    @Nullable Throwable thrown = null;
    for (Runnable task = first; task != null; task = deferred.poll()) {
      try {
        task.run();
      } catch (RuntimeException | Error fault) {
        if (thrown == null) {
          thrown = fault;
        } else {
          thrown.addSuppressed(fault);
        }
      }
    }
    if (thrown instanceof Error error) {
      throw error;
    } else if (thrown instanceof RuntimeException exception) {
      throw exception;
    }
  }
}
