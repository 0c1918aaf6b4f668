package io.github.skywalker.examples.ledger;

import static io.github.skywalker.examples.ledger.FeedNodes.COMMANDS;
import static io.github.skywalker.examples.ledger.OrderlyRestartTest.assertContinuesAfter;
import static io.github.skywalker.examples.ledger.OrderlyRestartTest.assertCount;
import static io.github.skywalker.examples.ledger.OrderlyRestartTest.freeAddresses;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Layout;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a group continues with every command after version 0.4.0 has halted it at an orderly
 * restart. {@link ReleasedRestartHaltWriter} describes and writes the data.
 */
@Tag("extended")
@Tag("real-time")
class ReleasedRestartHaltTest {
  private static final Duration REPLACE_AFTER = Duration.ofMinutes(5);

  @TempDir Path directory;

  @BeforeEach
  void unpack() throws IOException {
    Releases.unpack(Path.of("src/test/resources/released-restart-halt/0.4.0.zip"), directory);
  }

  @Test
  void aGroupThatHasHaltedOnAllNodesContinues() throws Exception {
    Path cluster = directory.resolve(ReleasedRestartHaltWriter.HALTED);
    try (FeedNodes nodes = new FeedNodes(cluster, freeAddresses(3), REPLACE_AFTER)) {
      for (int node = 0; node < 3; node++) {
        nodes.start(node);
      }

      for (int node = 0; node < 3; node++) {
        assertCount(COMMANDS, nodes, node);
      }
      assertContinuesAfter(COMMANDS, nodes);
      Await.slowly(60, "the end of the failure").until(() -> nodes.notes(1), List::isEmpty);
    }
  }

  @Test
  void aGroupContinuesAfterOneOfItsHaltedReplicasWasReplaced() throws Exception {
    Path cluster = directory.resolve(ReleasedRestartHaltWriter.REPLACED);
    try (FeedNodes nodes = new FeedNodes(cluster, freeAddresses(4), REPLACE_AFTER)) {
      for (int node = 0; node < 4; node++) {
        nodes.start(node);
      }

      for (int node = 1; node < 4; node++) {
        assertCount(COMMANDS, nodes, node);
      }
      assertContinuesAfter(COMMANDS, nodes);
      Layout.Group group = nodes.group(1).orElseThrow();
      assertFalse(group.hasMember(nodes.node(0).self().nodeId()));
      assertTrue(Files.exists(ReleasedRestartHaltWriter.setAside(cluster, group.id())));
    }
  }
}
