package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests the log lines about machines and callbacks that block or fail. */
@Tag("extended")
@Tag("real-time")
final class ApplicationReportsTest {

  @TempDir Path directory;

  private final Logger logger = (Logger) LoggerFactory.getLogger("io.github.skywalker.paxos.group");
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(event.getLevel() + " " + event.getFormattedMessage());
        }
      };

  @BeforeEach
  void captureLog() {
    appender.start();
    logger.addAppender(appender);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(appender);
    logger.setLevel(null);
  }

  private boolean isLogged(String... parts) {
    return lines.stream().anyMatch(line -> List.of(parts).stream().allMatch(line::contains));
  }

  @Test
  void aCallbackThatDoesNotReturnIsNamedInTheLog() throws Exception {
    CountDownLatch gate = new CountDownLatch(1);
    try (TestCluster cluster = new TestCluster(directory, 1, 1).startFounders()) {
      cluster.node(1).propose(0, new byte[1], result -> waitFor(gate));

      await(() -> isLogged("WARN", "a callback of a proposal", getClass().getName() + ".waitFor"));
      gate.countDown();
      await(() -> isLogged("INFO", "has returned"));
    } finally {
      gate.countDown();
    }
  }

  private static void waitFor(CountDownLatch gate) {
    try {
      gate.await();
    } catch (InterruptedException closed) {
      throw new IllegalStateException(closed);
    }
  }

  @Test
  void aMachineThatDoesNotReturnIsNamedInTheLog() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1).startFounders()) {
      cluster.machine(1).hold();
      cluster.node(1).propose(0, new byte[1], result -> {});

      await(() -> isLogged("WARN", "machine 1001", TestCluster.Recorder.class.getName()));
      cluster.machine(1).release();
      await(() -> isLogged("INFO", "has returned"));
    }
  }

  @Test
  void aMachineThatFailsIsReportedAsAFailureOfAllNodes() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1).startFounders()) {
      cluster.node(1).propose(0, cluster.machine(1).failsAt.getBytes(UTF_8), result -> {});

      await(() -> isLogged("ERROR", "told to fail", "halts on each of them"));
    }
  }
}
