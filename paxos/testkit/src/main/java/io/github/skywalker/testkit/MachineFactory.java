package io.github.skywalker.testkit;

import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.StateMachine;
import java.nio.file.Path;

/** Creates a state machine that stores its own state in a directory. */
@FunctionalInterface
public interface MachineFactory {

  /**
   * Creates the machine for one start of a node. If it is a {@link CloseableMachine} or {@link
   * AutoCloseable}, it is closed when the process of the node ends, also if the process is killed.
   *
   * @param directory a real directory that belongs to this machine on this node. It is empty at the
   *     first start, and keeps its files when the node restarts.
   * @return a new machine in each call
   */
  StateMachine create(Path directory) throws Exception;
}
