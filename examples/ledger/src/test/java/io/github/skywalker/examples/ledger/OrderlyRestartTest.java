package io.github.skywalker.examples.ledger;

import static io.github.skywalker.examples.ledger.FeedNodes.CODECS;
import static io.github.skywalker.examples.ledger.FeedNodes.COMMANDS;
import static io.github.skywalker.examples.ledger.FeedNodes.GROUP;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.client.Client;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a rolling restart of a group that has had both a consumer and new clients. Rule O2. */
@Tag("real-time")
class OrderlyRestartTest {

  @TempDir Path directory;

  static List<String> freeAddresses(int count) {
    return IntStream.range(0, count).mapToObj(node -> "127.0.0.1:" + FreePorts.find()).toList();
  }

  /** Waits until the replica on a node serves reads, and checks its state. */
  static void assertCount(int expected, FeedNodes nodes, int node) throws Exception {
    Await.slowly(60, "the replica on node " + node).until(() -> nodes.report(node).isPresent());
    nodes.node(node).ready().get(60, SECONDS);
    assertEquals(Optional.empty(), nodes.report(node).flatMap(GroupReport::haltReason));
    assertEquals(expected, nodes.count(node));
  }

  /** Checks that the group has executed and emitted each command once, and executes another one. */
  static void assertContinuesAfter(int commands, FeedNodes nodes) throws Exception {
    try (Client client = nodes.connect()) {
      ProposeResult next = client.group(GROUP).propose(CODECS.command("next")).get(60, SECONDS);
      assertEquals(Integer.toString(commands + 1), CODECS.result(next));
      FeedStatus feed = client.feeds().group(GROUP).status().get(60, SECONDS);
      assertEquals(commands + 1, feed.newest().number());
      assertTrue(feed.consumers().get(FeedNodes.CONSUMER).number() > 0);
    }
  }

  @Test
  @Tag("extended")
  void theGroupContinuesOnEachNode() throws Exception {
    try (FeedNodes nodes = new FeedNodes(directory, freeAddresses(3), Duration.ofMinutes(5))) {
      nodes.found();
      nodes.serveClients();

      for (int node = 0; node < 3; node++) {
        nodes.restart(node);
        assertCount(COMMANDS + node, nodes, node);
        assertContinuesAfter(COMMANDS + node, nodes);
      }
    }
  }
}
