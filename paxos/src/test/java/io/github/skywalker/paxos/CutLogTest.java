package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The newest log file of a stopped node loses its end, with synced votes. Rules X1, X2. */
@VirtualTime
final class CutLogTest {

  private static final int DAMAGED = 3;

  @TempDir Path directory;
  private TestCluster cluster;

  @BeforeEach
  void stopANodeWithVotes() throws Exception {
    cluster = new TestCluster(directory, 3, 3);
    cluster.startFounders();
    for (int i = 0; i < 50; i++) {
      assertEquals(Status.OK, cluster.propose(cluster.master(), "value " + i).status());
    }
    cluster.catchUp(DAMAGED);
    cluster.stop(DAMAGED);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aNodeWithAShorterLogStartsAndLearnsAndNeverVotes() throws Exception {
    try (FileChannel file = FileChannel.open(newestFile(), StandardOpenOption.WRITE)) {
      file.truncate(endOfContent(newestFile()) / 2);
    }
    assertLearns();
  }

  @Test
  void aNodeWhoseLogEndsInZerosStartsAndLearnsAndNeverVotes() throws Exception {
    long end = endOfContent(newestFile());
    try (FileChannel file = FileChannel.open(newestFile(), StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.allocate((int) (end - end / 2)), end / 2);
    }
    assertLearns();
  }

  private void assertLearns() throws Exception {
    for (int start = 0; start < 2; start++) { // Both starts find the damage.
      HookedWorld world = cluster.freshWorld(DAMAGED);
      cluster.start(DAMAGED);
      await(() -> LocalReplica.of(cluster.node(DAMAGED), 0).report().haltReason().isPresent());
      String reason = LocalReplica.of(cluster.node(DAMAGED), 0).report().haltReason().orElseThrow();
      assertTrue(reason.contains("cannot be read"), reason);
      assertTrue(reason.contains("Replace the node"), reason);
      assertEquals(Status.OK, cluster.propose(cluster.master(), "start " + start).status());
      cluster.catchUp(DAMAGED);
      assertEquals(cluster.machine(cluster.master()).executed, cluster.machine(DAMAGED).executed);
      assertEquals(
          GroupReport.Phase.LEARNING, LocalReplica.of(cluster.node(DAMAGED), 0).report().phase());
      assertFalse(world.hasVoted(0), "a vote after votes were lost");
      assertEquals(
          Status.UNAVAILABLE, cluster.node(DAMAGED).propose(0, bytes("refused")).get().status());
      cluster.stop(DAMAGED);
    }
  }

  private Path newestFile() throws IOException {
    try (Stream<Path> files = Files.list(cluster.dataDirectory(DAMAGED).resolve("log"))) {
      return files
          .filter(file -> file.toString().endsWith(".segment"))
          .max(Comparator.comparingLong(CutLogTest::endOfContent))
          .orElseThrow();
    }
  }

  /** Returns the position after the last byte that is not zero. */
  private static long endOfContent(Path file) {
    try {
      byte[] content = Files.readAllBytes(file);
      int end = content.length;
      while (end > 0 && content[end - 1] == 0) {
        end--;
      }
      return end;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
