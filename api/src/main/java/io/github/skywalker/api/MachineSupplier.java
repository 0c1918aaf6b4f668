package io.github.skywalker.api;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Creates the machines of one replica, as in {@code group.machine(Counting::new)}. The node loads
 * each checkpoint into a new machine, also for a {@linkplain Checkpoint#needsTrial trial}.
 *
 * <p>Several machines of a supplier exist at the same time, and some of them never execute a
 * command. So creating one must be cheap, and must have no effect outside the machine. Do not keep
 * a reference to it: read the state with {@link QueryMachine#query}. The node closes each {@link
 * CloseableMachine} that it has got.
 *
 * <p>Thread: any.
 */
@FunctionalInterface
public interface MachineSupplier {

  /**
   * Returns a new, empty machine, with the same {@link StateMachine#machineId} in each call. A
   * machine that {@linkplain StateMachine#storesOwnState stores its own state} is instead created
   * only once, with the files of the replica.
   *
   * @throws Exception if that fails. The replica is then not opened, or the checkpoint fails.
   */
  StateMachine create() throws Exception;

  /**
   * Returns an empty machine for a trial, in place of one that stores its own state. It must not
   * touch the files of the running machine. Default: empty, so that such a machine takes
   * checkpoints only if {@link Checkpoint#needsTrial} is false.
   *
   * @param directory an empty directory for all files of the machine, on the volume of the
   *     checkpoints. The node deletes it after it has closed the machine.
   * @throws Exception if that fails; the checkpoint then fails
   */
  default Optional<StateMachine> createIn(Path directory) throws Exception {
    return Optional.empty();
  }
}
