package io.github.skywalker.paxos.group;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.HookedWorld;
import io.github.skywalker.paxos.TestCluster;
import io.github.skywalker.simulation.CrashDisk.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Opening groups: the progress that is logged, and a start that fails. */
@Tag("real-time")
final class GroupOpenerTest {

  private static final Pattern LINE =
      Pattern.compile("Group 0: replayed (\\d+) of (\\d+) instances");

  private static final int PROPOSALS = 40;

  @TempDir Path directory;

  private final Logger logger = (Logger) LoggerFactory.getLogger(GroupOpener.class);

  /** The log lines of the group opener. */
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

  @BeforeEach
  void captureLog() {
    lines.start();
    logger.addAppender(lines);
    logger.setAdditive(false);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(lines);
    logger.setAdditive(true);
    logger.setLevel(null);
  }

  /** Each read of the log takes 300 ms, so that a line is logged after about every seventh. */
  @Test
  void aLongReplayLogsItsProgressEveryTwoSeconds() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1).startFounders()) {
      for (int i = 1; i <= PROPOSALS; i++) {
        assertEquals(Status.OK, cluster.propose(1, "v" + i).status());
      }
      long last = LocalReplica.of(cluster.node(1), 0).report().chosenUpTo();
      cluster.stop(1);
      assertEquals(List.of(), logged(), "a short replay logs nothing");

      HookedWorld slow = cluster.freshWorld(1);
      List<Integer> readsAtLine = new ArrayList<>();
      slow.faults =
          (operation, file) -> {
            if (operation == Operation.READ && file.toString().endsWith(".segment")) {
              slow.moveClock(Duration.ofMillis(300));
              readsAtLine.add(lines.list.size());
            }
            return null;
          };
      cluster.start(1);
      slow.faults = (operation, file) -> null;

      long before = 0;
      for (String line : logged()) {
        Matcher match = LINE.matcher(line);
        assertTrue(match.matches(), line);
        assertTrue(Long.parseLong(match.group(1)) > before, () -> "no progress: " + logged());
        assertEquals(last, Long.parseLong(match.group(2)), line);
        before = Long.parseLong(match.group(1));
      }
      int readsBetween = 7; // The least number of reads that takes two seconds.
      for (int line = 1; line < logged().size(); line++) {
        int lines = line;
        long between = readsAtLine.stream().filter(logged -> logged == lines).count();
        assertTrue(between >= readsBetween && between <= readsBetween + 2, () -> "" + readsAtLine);
      }
      assertTrue(logged().size() >= PROPOSALS / (readsBetween + 2), () -> "only " + logged());
      cluster.catchUp(1);
      assertEquals(PROPOSALS, cluster.machine(1).executed.size());
    }
  }

  /**
   * Opening group 0 writes to the log, since the group has a checkpoint that the log does not
   * mention. Opening group 1 then fails.
   */
  @Test
  void aFailedStartClosesTheLogAfterAllWrites() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      cluster.groups = 2;
      cluster.startFounders();
      cluster.node(1).control().local().removeGroup(1).get(30, TimeUnit.SECONDS);
      cluster.stop(1);
      Path log = directory.resolve("node-1").resolve("log");
      Path earlierLog = directory.resolve("earlier-log");
      TestCluster.copy(log, earlierLog);

      cluster.groups = 1;
      cluster.start(1);
      assertEquals(Status.OK, cluster.propose(1, "v").status());
      cluster.node(1).control().local().checkpoint(0).get(30, TimeUnit.SECONDS);
      cluster.stop(1);
      Files.move(log, directory.resolve("later-log"));
      Files.move(earlierLog, log);
      cluster.groups = 2;

      Thread starting = Thread.currentThread();
      AtomicBoolean wrote = new AtomicBoolean();
      AtomicBoolean disturbed = new AtomicBoolean();
      cluster.freshWorld(1).faults =
          (operation, file) -> {
            if (!file.toString().endsWith(".segment") || operation == Operation.READ) {
              return null;
            }
            if (Thread.currentThread() == starting) {
              disturbed.compareAndSet(false, wrote.get());
            } else if (operation == Operation.WRITE && wrote.compareAndSet(false, true)) {
              await(() -> disturbed.get() || starting.getState() == Thread.State.TIMED_WAITING);
            }
            return null;
          };
      IOException refused = assertThrows(IOException.class, () -> cluster.start(1));
      assertTrue(refused.getMessage().contains("Group 1 was removed"), refused.getMessage());
      assertTrue(wrote.get(), "opening the groups wrote nothing");
      assertFalse(disturbed.get(), "the log was closed during a write");
    }
  }

  private List<String> logged() {
    return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }
}
