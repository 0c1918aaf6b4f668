package io.github.skywalker.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.testkit.sim.SilencedLogs;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Correct machines with timers pass, and errors in wake-ups are found however late they come. */
@Tag("extended")
@ExtendWith(SilencedLogs.class)
class TimersTest {
  private static final long HOUR = 3_600_000;

  /** A command starts a timer, which then fires a number of times after the last command. */
  static class Alarm implements StateMachine, StreamCheckpoint {
    final long period;
    final long times;
    long commands;
    long left;
    long due;

    Alarm(long period, long times) {
      this.period = period;
      this.times = times;
    }

    @Override
    public boolean usesTime() {
      return true;
    }

    @Override
    public Object execute(Execution execution) {
      due = left > 0 ? due : execution.time().toEpochMilli() + period;
      left = times;
      return ++commands;
    }

    @Override
    public Optional<Instant> wakeUpTime() {
      return left == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(due));
    }

    @Override
    public void wakeUp(Instant time) {
      left--;
      due += period;
    }

    @Override
    public Optional<StateDigest> stateDigest() {
      byte[] state = (commands + " " + left).getBytes(UTF_8);
      return Optional.of(() -> state);
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      long[] state = {commands, left, due};
      return out -> {
        for (long each : state) {
          out.writeLong(each);
        }
      };
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      commands = in.readLong();
      left = in.readLong();
      due = in.readLong();
    }
  }

  private static SimulationOptions.Builder small(Supplier<StateMachine> machine) {
    return SimulationOptions.builder(machine, random -> "set".getBytes(UTF_8))
        .operations(5)
        .faults(0)
        .duration(Duration.ofSeconds(2));
  }

  private static void assertFails(Supplier<StateMachine> machine, String part) {
    String error =
        assertThrows(SimulationFailure.class, () -> Simulation.run(1, small(machine).build()))
            .error();
    assertTrue(error.contains(part), error);
  }

  /** The first command of the new version often shares its instance with a wake-up. */
  @Test
  void aNewReleaseOfAMachineThatIsOftenDuePasses() {
    SimulationOptions options =
        small(() -> new Alarm(0, 16))
            .newRelease(() ->
                new Alarm(0, 16) {
                  @Override
                  public int version() {
                    return 1;
                  }
                })
            .build();
    for (int seed = 1; seed <= 30; seed++) {
      assertTrue(Simulation.run(seed, options).wakeUps() > 0);
    }
  }

  @ParameterizedTest
  @CsvSource({"1000,false,0", "1000,true,5", "20,false,5", "20,true,0"})
  void aPeriodicTimerPasses(long period, boolean isManaged, int faults) {
    SimulationOptions options =
        small(() -> new Alarm(period, Long.MAX_VALUE)).managed(isManaged).faults(faults).build();
    for (int seed = 1; seed <= 3; seed++) {
      assertTrue(Simulation.run(seed, options).wakeUps() > 0);
    }
  }

  @Test
  void aTimerAfterTheEndOfTheRunPasses() {
    assertEquals(0, Simulation.run(1, small(() -> new Alarm(24 * HOUR, 3)).build()).wakeUps());
  }

  @Test
  void aLateWakeUpThatThrowsIsFound() {
    assertFails(
        () ->
            new Alarm(HOUR, 1) {
              @Override
              public void wakeUp(Instant time) {
                throw new IllegalStateException("a bug in the expiry");
              }
            },
        "throws java.lang.IllegalStateException: a bug in the expiry");
  }

  @Test
  void aTimerThatTheRunHasCancelledIsTriedToo() {
    assertFails(
        () ->
            new Alarm(HOUR, 1) {
              @Override
              public Optional<Instant> wakeUpTime() {
                return commands <= 2 ? super.wakeUpTime() : Optional.empty();
              }

              @Override
              public void wakeUp(Instant time) {
                throw new IllegalStateException("a bug in the expiry");
              }
            },
        "a bug in the expiry");
  }

  @Test
  void aLateWakeUpWithRandomNumbersIsFound() {
    assertFails(
        () ->
            new Alarm(HOUR, 1) {
              @Override
              public void wakeUp(Instant time) {
                super.wakeUp(time);
                commands = ThreadLocalRandom.current().nextLong();
              }
            },
        "has another state than a trial of later wake-ups");
  }

  @Test
  void aTimerThatIsMissingInTheCheckpointAndTheDigestIsFound() {
    assertFails(
        () ->
            new Alarm(HOUR, 1) {
              @Override
              public void restoreStream(DataInputStream in) throws IOException {
                super.restoreStream(in);
                due = Long.MAX_VALUE;
              }
            },
        "has another wakeUpTime");
  }

  @Test
  void aWakeUpThatLeavesItsTimerIsFound() {
    assertFails(
        () ->
            new Alarm(100, 1) {
              @Override
              public void wakeUp(Instant time) {}
            },
        "the group is woken for ever");
  }

  @Test
  void anExceptionOfWakeUpTimeIsBlamedOnTheMachine() {
    assertFails(
        () ->
            new Alarm(HOUR, 1) {
              @Override
              public Optional<Instant> wakeUpTime() {
                return commands == 0 ? Optional.empty() : Optional.of(Instant.MAX.plusSeconds(1));
              }
            },
        "wakeUpTime throws");
  }
}
