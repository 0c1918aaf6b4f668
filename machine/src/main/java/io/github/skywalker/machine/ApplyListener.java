package io.github.skywalker.machine;

import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.util.Labels;
import org.jspecify.annotations.Nullable;

/**
 * Receives the results of an {@link Applier}. Thread: apply loop, unless a method says otherwise.
 */
public interface ApplyListener {

  /**
   * Called for each entry with a waiting caller, after the value that contains the entry was
   * executed. {@link #applied} is called after the last entry of the value.
   *
   * @param output the output of the machine; null if no machine has executed the entry, and a
   *     {@link FirstResult} if it belongs to a request that is not executed again. A large array is
   *     replaced by {@code HeldBytes}, which are valid until {@link #applied} has returned.
   */
  void answered(Caller caller, Verdict verdict, long instance, @Nullable Object output);

  /**
   * Called instead of {@link #answered} if a loaded checkpoint covers the entry, so that its output
   * is unknown.
   */
  void covered(Caller caller, Verdict verdict);

  /**
   * Called instead of {@link #answered} if the entry was chosen, but will not be applied on this
   * node, because the group has failed or was closed. Thread: any.
   */
  void lost(Caller caller);

  /**
   * Called if a value or a checkpoint cannot be applied. The applier applies no further values.
   *
   * @param fault the exception; null if there is none
   */
  void failed(long instance, String why, @Nullable Throwable fault);

  /**
   * Called instead of {@link #failed} if a call of a machine has failed in a value. The applier
   * applies no further values, unless it is restarted or resumed.
   */
  default void machineFailed(MachineFailure failure) {
    failed(failure.instance(), failure.describe(labels()), failure.thrown());
  }

  /** Whether the replica allows the automatic skip of a command in an instance. Rule K8. */
  default boolean maySkipAt(long instance) {
    return false;
  }

  /** Whether the node can replace the machines without a restart. */
  default boolean canRenewMachines() {
    return false;
  }

  /** Called when all values up to this instance are applied. */
  void applied(long instance);

  /** Called when a checkpoint was loaded that contains all values up to this instance. */
  void restored(long instance);

  /**
   * Called when a machine wants to be called earlier than before, and after each instance if the
   * time of the last call is over.
   *
   * @param instance the last applied instance
   * @param time the earliest time that a machine wants, in milliseconds since 1970; {@link
   *     Long#MAX_VALUE} if no machine wants to be called any more, and 0 if a machine needs the
   *     time of a group that has none
   */
  void wakeUpAt(long instance, long time);

  /** Returns the labels for log lines. Thread: any. */
  default Labels labels() {
    return Labels.NONE;
  }
}
