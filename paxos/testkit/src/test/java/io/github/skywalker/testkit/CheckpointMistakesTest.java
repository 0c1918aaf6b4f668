package io.github.skywalker.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.MachineScope;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.testkit.sim.SilencedLogs;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The test kit finds the mistakes with checkpoints and shared objects that a node cannot notice.
 */
@Tag("extended")
@ExtendWith(SilencedLogs.class)
class CheckpointMistakesTest {

  /** Counts its commands, and has no digest that a trial could compare. */
  private static class Counter implements StateMachine, StreamCheckpoint {
    long count;

    @Override
    public byte[] execute(Execution execution) throws IOException {
      return Long.toString(++count).getBytes(UTF_8);
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      long held = count;
      return out -> out.writeLong(held);
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      count = in.readLong();
    }
  }

  private static void run(Supplier<StateMachine> machines) {
    var _ =
        Simulation.run(
            1,
            SimulationOptions.builder(machines, random -> new byte[1])
                .operations(30)
                .faults(0)
                .duration(Duration.ofSeconds(1))
                .build());
  }

  private static void assertFound(String cause, Supplier<StateMachine> machines) {
    String failure = "" + assertThrows(SimulationFailure.class, () -> run(machines)).getMessage();
    assertTrue(failure.contains(cause), failure);
  }

  @Test
  void anIncompleteCheckpointOfAMachineWithoutDigestsIsFound() {
    assertFound(
        "checkpoint",
        () ->
            new Counter() {
              @Override
              public void restoreStream(DataInputStream in) {}
            });
  }

  @Test
  void aRestoreThatOnlyRemembersTheFilesIsFound() {
    assertFound(
        "NoSuchFileException",
        () ->
            new Counter() {
              private Optional<Path> unread = Optional.empty();

              @Override
              public void restore(long instance, Path directory) {
                unread = Optional.of(directory);
              }

              @Override
              public byte[] execute(Execution execution) throws IOException {
                if (unread.isPresent()) {
                  super.restore(0, unread.get());
                  unread = Optional.empty();
                }
                return super.execute(execution);
              }
            });
  }

  @Test
  void aStatelessMachineWithAStateIsFound() {
    assertFound(
        "declares the scope STATELESS",
        () ->
            new Counter() {
              @Override
              public MachineScope machineScope() {
                return MachineScope.STATELESS;
              }
            });
  }

  private static StateMachine countingByGroup(boolean separates) {
    Map<Integer, Integer> counts = new HashMap<>();
    return new StateMachine() {
      @Override
      public MachineScope machineScope() {
        return MachineScope.STATE_BY_GROUP;
      }

      @Override
      public byte[] execute(Execution execution) {
        return counts
            .merge(separates ? execution.group() : 0, 1, Integer::sum)
            .toString()
            .getBytes(UTF_8);
      }
    };
  }

  @Test
  void aMachineThatDoesNotSeparateItsGroupsAsDeclaredIsFound() {
    run(() -> countingByGroup(true));
    assertFound("declares the scope STATE_BY_GROUP", () -> countingByGroup(false));
  }
}
