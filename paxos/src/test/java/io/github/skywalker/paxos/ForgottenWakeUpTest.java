package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.WakeUpCheck;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A node names the method that a machine lacks in order to be woken. */
@VirtualTime
final class ForgottenWakeUpTest {
  @TempDir Path directory;

  private static class OnlyWakeUp implements StateMachine {
    @Override
    public int machineId() {
      return FIRST_USER_MACHINE_ID + 1;
    }

    @Override
    public Object execute(Execution execution) {
      return null;
    }

    @Override
    public void wakeUp(Instant time) {}
  }

  private static class WithoutUsesTime extends OnlyWakeUp {
    @Override
    public Optional<Instant> wakeUpTime() {
      return Optional.empty();
    }
  }

  private static final class Complete extends WithoutUsesTime {
    @Override
    public boolean usesTime() {
      return true;
    }
  }

  /** Starts two nodes with such machines, and returns the errors about them. */
  private List<String> errors(Supplier<StateMachine> machine) throws IOException {
    Logger logger = (Logger) LoggerFactory.getLogger(WakeUpCheck.class);
    Level before = logger.getLevel();
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.setLevel(Level.ERROR);
    logger.addAppender(lines);
    try (TestCluster cluster = new TestCluster(directory, 2, 2)) {
      cluster.groupOptions = group -> group.machine(machine.get());
      cluster.start(1);
      cluster.start(2);
    } finally {
      logger.detachAppender(lines);
      logger.setLevel(before);
    }
    return lines.list.stream()
        .map(ILoggingEvent::getFormattedMessage)
        .filter(line -> line.contains(getClass().getName()))
        .toList();
  }

  @Test
  void aMissingUsesTimeIsReportedOnce() throws IOException {
    assertEquals(
        List.of(
            "The machine "
                + WithoutUsesTime.class.getName()
                + " overrides wakeUp, but is never woken. Also override usesTime, and return"
                + " true."),
        errors(WithoutUsesTime::new));
  }

  @Test
  void aMissingWakeUpTimeIsReported() throws IOException {
    assertTrue(errors(OnlyWakeUp::new).get(0).contains("Also override wakeUpTime, and usesTime"));
  }

  @Test
  void aCompleteMachineIsNotReported() throws IOException {
    assertEquals(List.of(), errors(Complete::new));
  }
}
