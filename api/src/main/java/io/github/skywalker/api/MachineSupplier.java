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
 * <p>The machines must not share their state. A node stops a replica whose new machine already has
 * the state of another group, or changes before its first command. It misses a sharing that neither
 * a digest nor the size of a {@link StreamCheckpoint} shows.
 *
 * <p>The same holds for an object that is passed in place of a supplier. Create a new one for each
 * replica and each start, because a used one could execute commands twice. A node takes a used
 * object only if a checkpoint resets it, if it stores its own state for that group, or if its
 * {@link MachineScope} allows that. A new object whose first state equals the present state of
 * another group looks like one that shares this state, so use a supplier if groups begin with
 * different states.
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
