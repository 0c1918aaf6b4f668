package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests that a node logs and reports the version of the library. */
@VirtualTime
class VersionTest {

  @TempDir Path directory;

  @Test
  void aNodeLogsAndReportsItsVersion() throws Exception {
    Logger logger = (Logger) LoggerFactory.getLogger(PaxosNode.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    logger.setAdditive(false);
    logger.setLevel(Level.INFO);
    try (TestCluster cluster = new TestCluster(directory, 1, 1).startFounders()) {
      assertTrue(PaxosNode.version().matches("\\d+\\.\\d+\\.\\d+"), PaxosNode.version());
      assertEquals(
          PaxosNode.version(), LocalReplica.of(cluster.node(1), 0).report().libraryVersion());
      List<String> started =
          lines.list.stream()
              .map(ILoggingEvent::getFormattedMessage)
              .filter(line -> line.contains("starts with Skywalker " + PaxosNode.version()))
              .toList();
      assertEquals(1, started.size(), started::toString);
    } finally {
      logger.detachAppender(lines);
      logger.setAdditive(true);
      logger.setLevel(null);
    }
  }
}
