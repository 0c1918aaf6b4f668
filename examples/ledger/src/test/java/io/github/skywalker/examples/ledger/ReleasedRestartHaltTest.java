package io.github.skywalker.examples.ledger;

import static io.github.skywalker.examples.ledger.FeedNodes.COMMANDS;
import static io.github.skywalker.examples.ledger.OrderlyRestartTest.assertContinuesAfter;
import static io.github.skywalker.examples.ledger.OrderlyRestartTest.assertCount;
import static io.github.skywalker.examples.ledger.OrderlyRestartTest.freeAddresses;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Layout;
import io.github.skywalker.examples.ledger.ReleasedRestartHaltWriter.HaltedNode;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.Jvm;
import io.github.skywalker.util.Releases;
import io.github.skywalker.util.ServiceProcesses;
import java.io.File;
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
  private static final String COMMIT_OF_0_4_0 = "914dd6df";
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

  @Test
  @Tag("upgrade")
  void aRollingUpgradeEndsTheHaltWhenItHasReachedAMajority() throws Exception {
    Path cluster = directory.resolve(ReleasedRestartHaltWriter.HALTED);
    List<String> addresses = freeAddresses(3);
    Path tests =
        Path.of(FeedNodes.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    String released = Releases.jar("--ledger", COMMIT_OF_0_4_0) + File.pathSeparator + tests;
    try (ServiceProcesses old = new ServiceProcesses(node -> directory.resolve(node + ".log"));
        FeedNodes nodes = new FeedNodes(cluster, addresses, REPLACE_AFTER)) {
      for (int node = 0; node < 3; node++) {
        old.start(
            node, Jvm.of(HaltedNode.class, cluster, node).arguments(addresses).classPath(released));
      }
      for (int node = 0; node < 3; node++) {
        int each = node;
        Await.slowly(90, "the halt").until(() -> old.log(each).contains(HaltedNode.LINE));
      }

      old.stop(0, 30);
      nodes.start(0);
      Await.slowly(60, "the first replica").until(() -> nodes.report(0).isPresent());
      old.stop(1, 30);
      nodes.start(1);
      assertCount(COMMANDS, nodes, 1);
      assertContinuesAfter(COMMANDS, nodes);

      old.stop(2, 30);
      nodes.start(2);
      for (int node = 0; node < 3; node++) {
        assertCount(COMMANDS + 1, nodes, node);
      }
    }
  }
}
