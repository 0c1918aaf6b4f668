package io.github.skywalker.api;

import java.util.Optional;

/**
 * A machine during {@link LocalReplica#inspect}.
 *
 * @param machine must not be changed, or used after the function has returned
 * @param version the {@linkplain Execution#version version} that the machine has reached
 */
public record InspectedMachine(StateMachine machine, int version) {

  /** Returns the {@linkplain MachineTypes#describe description} of its state, if it has types. */
  public Optional<String> types() {
    return machine.machineTypes().map(types -> types.describe(version));
  }
}
