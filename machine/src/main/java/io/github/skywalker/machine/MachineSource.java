package io.github.skywalker.machine;

import io.github.skywalker.api.MachineSupplier;
import io.github.skywalker.api.StateMachine;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Provides the machines of one replica, and learns of their use. Thread: any. */
public interface MachineSource {

  /** Returns the machines for a start from a checkpoint or the log, in the order of the options. */
  List<StateMachine> machines();

  /** Returns the machine that loads a checkpoint in place of a present one; possibly that one. */
  default StateMachine forCheckpoint(StateMachine present) {
    return present;
  }

  /**
   * Releases a machine, so that its memory is free before {@link #forCheckpoint} creates the next
   * one. Returns the object that stands for it until then; possibly the same one.
   */
  default StateMachine release(StateMachine present) {
    return present;
  }

  /** Closes the machines that {@link #forCheckpoint} has replaced. No capture may use them. */
  default void closeReplaced() {}

  /** Notes that a machine has executed a command or loaded a checkpoint. */
  default void used(int machine) {}

  /** Returns {@code GroupOptions.historyTime} in milliseconds. */
  default long historyMillis() {
    return 0;
  }

  /** Returns the meter of the node; null outside a node. */
  default @Nullable RequestMeter meter() {
    return null;
  }

  default Optional<MachineSupplier> supplierOf(int machine) {
    return Optional.empty();
  }
}
