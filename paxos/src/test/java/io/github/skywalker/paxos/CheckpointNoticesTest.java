package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A node with many groups must not fill its log with their routine checkpoints. */
@VirtualTime
final class CheckpointNoticesTest {

  @Test
  void routineCheckpointsAndTheirLoadsAreLoggedOnlyAtDebug(@TempDir Path directory)
      throws IOException {
    Logger logger = (Logger) LoggerFactory.getLogger("io.github.skywalker.paxos.group");
    Level before = logger.getLevel();
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.setLevel(Level.DEBUG);
    logger.addAppender(lines);
    try (ManagedCluster cluster = new ManagedCluster(directory, 3).startFirst(3)) {
      GroupHandle shard = cluster.node(0).group("shard");
      int id = shard.create(ManagedCluster.TYPE, 3).join();
      for (int i = 0; i < 20; i++) {
        assertEquals(Status.OK, shard.propose("x".repeat(60_000).getBytes(UTF_8)).join().status());
      }
      var _ = cluster.node(0).query(id, new byte[0], ReadConsistency.LINEARIZABLE).join();
      cluster.node(0).control().local().checkpoint(id).join();
      cluster.stop(0);
      cluster.start(0).ready().join();
    } finally {
      logger.detachAppender(lines);
      logger.setLevel(before);
    }
    List<ILoggingEvent> notices =
        lines.list.stream()
            .filter(line -> line.getFormattedMessage().contains("checkpoint"))
            .toList();
    assertTrue(
        notices.toString().matches(".*checkpoint at instance \\d+, 1\\d{6} bytes.*have loaded.*"),
        notices.toString());
    notices.forEach(line -> assertEquals(Level.DEBUG, line.getLevel(), line.getFormattedMessage()));
  }
}
