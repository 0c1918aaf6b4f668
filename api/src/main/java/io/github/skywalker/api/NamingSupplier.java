package io.github.skywalker.api;

import java.nio.file.Path;
import java.util.Optional;

/** Tells each machine of a supplier the {@linkplain StateMachine#onGroupName name of its group}. */
record NamingSupplier(MachineSupplier machines, String name) implements MachineSupplier {
  @Override
  public StateMachine create() throws Exception {
    StateMachine machine = machines.create();
    if (machine != null) { // The caller reports that fault.
      machine.onGroupName(name);
    }
    return machine;
  }

  @Override
  public Optional<StateMachine> createIn(Path directory) throws Exception {
    Optional<StateMachine> machine = machines.createIn(directory);
    machine.ifPresent(created -> created.onGroupName(name));
    return machine;
  }
}
