package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.StateMachine;
import java.nio.file.Path;
import java.util.Optional;

/** Takes the place of the user's machines in the replica of a witness. It has no state. Rule W2. */
public final class NoMachine implements StateMachine, Checkpoint {

  /** Returns whether these are the options of a witness's replica. */
  public static boolean isIn(GroupOptions options) {
    return options.machines().get(0) instanceof NoMachine;
  }

  /** Returns the reason for which a witness refuses requests. */
  public static String refusal(String node) {
    return "node " + node + " is a witness, which only votes. Use a full member";
  }

  @Override
  public Object execute(Execution execution) {
    throw new IllegalStateException("A witness executes no entries");
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public Snapshot capture() {
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) {}

      @Override
      public void close() {}
    };
  }

  @Override
  public boolean needsTrial() {
    return false; // There is no state.
  }

  @Override
  public void restore(long instance, Path directory) {}
}
