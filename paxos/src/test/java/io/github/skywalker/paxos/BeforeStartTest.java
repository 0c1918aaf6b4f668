package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program uses {@link Visits} and {@link DataPaths} to prepare the start of its node. */
@Tag("real-time")
final class BeforeStartTest {

  @TempDir Path directory;

  @Test
  void aNoteIsReadBeforeAndAfterTheStartOfItsNode() throws Exception {
    NodeOptions host = options(1);
    try (Visits visitor = waiting(options(2), "visitor")) {
      try (Visits waiting = waiting(host, "waiting")) {
        assertEquals("waiting", noteOf(host, visitor));
        assertEquals("waiting", noteOf(host, waiting));
      }
      assertFalse(Files.exists(host.dataDirectory()));

      try (Node node = PaxosNode.start(host)) {
        Visits.of(node, peers -> ("admitted " + peers).getBytes(UTF_8)).close();
        assertEquals("admitted []", noteOf(host, visitor));
      }
    }
  }

  @Test
  void aFormattedDirectoryKeepsItsOwnerAndTheFilesOfTheProgram() throws Exception {
    NodeOptions options = options(1);
    Path data = options.dataDirectory();
    assertEquals(0, DataPaths.nodeId(data));
    assertEquals(Optional.empty(), DataPaths.clusterName(data));

    DataPaths.format(data, options.clusterName(), 1);
    DataPaths.write(data.resolve("own"), "text".getBytes(UTF_8));
    assertThrows(IOException.class, () -> DataPaths.format(data, options.clusterName(), 2));
    PaxosNode.start(options).close();

    assertEquals(1, DataPaths.nodeId(data));
    assertEquals(Optional.of(options.clusterName()), DataPaths.clusterName(data));
    assertEquals("text", Files.readString(data.resolve("own")));
  }

  private static Visits waiting(NodeOptions options, String note) throws IOException {
    return Visits.beforeStart(options, () -> note.getBytes(UTF_8), (caller, expected) -> {});
  }

  private static String noteOf(NodeOptions host, Visits visitor) throws Exception {
    return new String(visitor.visit(Address.of(host.self())).get(30, TimeUnit.SECONDS), UTF_8);
  }

  private NodeOptions options(int id) {
    Member self = new Member(id, "127.0.0.1", FreePorts.find());
    return NodeOptions.builder()
        .self(self)
        .dataDirectory(directory.resolve("node-" + id))
        .group(
            GroupOptions.builder(0)
                .membership(Membership.founding(List.of(self)))
                .machine(new TestCluster.Recorder())
                .build())
        .build();
  }
}
