package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the background work of three servers. */
@Tag("extended")
@Timeout(180)
@Tag("real-time")
class StoreTest {

  private static final int KEYS = 200;
  private static final String VALUE = "v".repeat(100_000);

  @TempDir Path directory;
  private final List<String> members = new ArrayList<>();
  private final Map<Integer, Server> servers = new TreeMap<>();

  /** The server with the highest priority; 0 if all have the same. */
  private int preferred;

  private int groups = 3;

  private void start(int id) throws IOException {
    servers.put(
        id,
        Server.start(
            ServerOptions.of(
                    id,
                    members,
                    directory.resolve("node-" + id),
                    groups,
                    FreePorts.find(),
                    Duration.ofSeconds(2))
                .withMasterPriority(id == preferred ? 1 : 0),
            PaxosNode::start));
  }

  @AfterEach
  void stop() throws IOException {
    for (Server server : servers.values()) {
      server.close();
    }
  }

  /** Repeats a command until its reply has a beginning. */
  private void await(int id, String expected, String... words) throws Exception {
    try (RawClient client = RawClient.local(servers.get(id).clientAddress().getPort())) {
      while (!client.ask(words).toString().startsWith(expected)) {
        Thread.sleep(10);
      }
    }
  }

  @Test
  void anotherServerCompletesAMoveAndExpiredKeysAreRemoved() throws Exception {
    for (int id = 1; id <= 3; id++) {
      members.add(id + "=127.0.0.1:" + FreePorts.find());
    }
    // A new cluster has hash slots from the start, so it has nothing to move.
    Releases.unpack(Path.of("src/test/resources/released-cluster/0.1.0.zip"), directory);
    groups = 2;
    start(1);
    start(2);
    await(1, "OK", "flushall");
    for (int i = 0; i < KEYS; i++) {
      await(1, "OK", "set", "k" + i, i + VALUE);
    }
    start(3);
    await(3, "" + KEYS, "dbsize");
    int master = LocalReplica.of(servers.get(3).node(), 0).master().orElseThrow().member().nodeId();
    int other = master % 3 + 1;

    await(master, "Moving", "journey", "reshard");
    servers.remove(master).close();
    await(other, "" + KEYS, "dbsize");
    await(other, Store.RESHARDED, "journey", "reshard");

    start(master);
    for (int i = 0; i < KEYS; i++) {
      await(master, i + VALUE, "get", "k" + i);
      await(other, "OK", "set", "k" + i, "v", "px", "1");
    }
    await(master, "0", "dbsize");
  }

  @Test
  void aNewClusterOffersEverythingWithoutItsThirdFounder() throws Exception {
    for (int id = 1; id <= 3; id++) {
      members.add(id + "=127.0.0.1:" + FreePorts.find());
    }
    preferred = 3;
    start(1);
    try (RawClient client = RawClient.local(servers.get(1).clientAddress().getPort())) {
      String alone = client.ask("incr", "n").toString();
      assertTrue(alone.contains("TRYAGAIN"), alone);
      start(2);
      servers.get(1).node().ready().get();
      await(1, "OK", "set", "k", "v"); // The server notices the end of an outage after its node.
      assertEquals("1", client.ask("incr", "n").toString());
      assertEquals("OK", client.ask("mset", "{a}1", "1", "{a}2", "2").toString());
      assertTrue(client.ask("journey", "reset-time").toString().contains("status=OK"));
    }
    start(3);
    await(3, "v", "get", "k");
    Node third = servers.get(3).node();
    while (!third.groups().stream().allMatch(its -> LocalReplica.of(third, its).isMaster())) {
      Thread.sleep(10);
    }
  }
}
