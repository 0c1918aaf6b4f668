package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.JoinedServers;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.server.managed.JoinOptions;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.examples.journey.store.SlotSteps;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the recovery of a managed cluster with the commands of journey. */
@Tag("extended")
@Timeout(600)
@Tag("real-time")
class JoinedRecoveryTest {

  private static final int KEYS = 300;

  @TempDir Path directory;

  private String said = "";

  private int run(String line) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    int status =
        Main.program()
            .setOut(out)
            .setErr(out)
            .execute(line.replace("@", directory + "/").split(" ", 0));
    out.flush();
    said = text.toString();
    return status;
  }

  private void expect(int status, String part, String line) {
    assertEquals(status, run(line), said);
    assertTrue(said.contains(part), said);
  }

  private static void hasAllKeys(RawClient client) throws Exception {
    for (int i = 0; i < KEYS; i++) {
      String key = "key" + i;
      Conditions.await(key, () -> client.call("GET " + key).endsWith("value of " + key));
    }
    Conditions.await("the number of keys", () -> client.call("DBSIZE").equals(":" + KEYS));
  }

  private static List<Layout.Group> groups(Node node) {
    return node.control().catalog().layout().groups();
  }

  @Test
  void oneOfThreeServersContinuesAReshardingAndGetsNewServers() throws Exception {
    try (JoinedServers servers = new JoinedServers(directory, 3, 1, false)) {
      loseTwoServersDuringAResharding(servers);

      recoverIntoANewCluster();
      expect(0, "Copy the file", "export-catalog --data @server-0 --to @0.catalog");
      String catalog = "recover-catalog --from @0.catalog --data @server-0";
      expect(1, "will need \"journey recover-group\"", catalog);
      expect(0, "The node is ready", catalog + " --accept-data-loss");
      servers.start(0);
      recoverGroups(servers);

      servers.reshard(2);
      try (RawClient client = servers.connect(0)) {
        hasAllKeys(client);
      }
      addTwoServers(servers);
    }
  }

  /** Server 1 stops first, so server 0 has voted for everything that is acknowledged later. */
  private void loseTwoServersDuringAResharding(JoinedServers servers) throws Exception {
    try (RawClient client = servers.connect(0)) {
      awaitThreeReplicas(servers.node(0));
      servers.stop(1);
      for (int i = 0; i < KEYS; i++) {
        String set = "SET key" + i + " 'value of key" + i + "'";
        Conditions.await(set, () -> client.call(set).equals("+OK"));
      }
      Conditions.await(
          "the first move",
          () -> client.call("JOURNEY RESHARD 2").matches("(?s).*(: [1-7],\\d+ are|cluster has).*"));
    }
    servers.stop(2);
    servers.stop(0);
  }

  /** The command leaves the directory of server 0 unchanged. */
  private void recoverIntoANewCluster() throws Exception {
    Address address = new Address("127.0.0.1", FreePorts.find());
    expect(
        0,
        "The server is ready",
        "recover --accept-data-loss --from @server-0 --cluster b --id 1 --data @new --members 1="
            + address);
    ServerOptions options =
        ServerOptions.joining(
                address, directory.resolve("new"), 1, FreePorts.find(), Duration.ofSeconds(1))
            .withName("b");
    JoinOptions join = new JoinOptions(List.of(address), "default", 1, Duration.ofHours(1), false);
    try (Server server = Server.join(options, join, ClientOptions.DEFAULT, PaxosNode::start);
        RawClient client = new RawClient(server.clientAddress(), Duration.ofSeconds(60))) {
      hasAllKeys(client);
    }
  }

  private void recoverGroups(JoinedServers servers) throws Exception {
    String recover = "recover-group --all --servers 127.0.0.1:" + servers.address(0).getPort();
    Conditions.await(
        "both outages",
        () ->
            run(recover) == 1
                && said.contains("journey-0.0")
                && said.contains("journey-1.1")
                && !said.contains("no running node"));
    assertTrue(said.contains("Nothing was changed"), said);

    try (RawClient early = new RawClient(servers.address(0), Duration.ofSeconds(60))) {
      assertEquals("+PONG", early.call("PING"));
      String accepted = recover + " --accept-data-loss";
      Conditions.await("the refusal", () -> run(accepted) == 1 && said.contains("do not answer"));
      String lost =
          said.replaceFirst("(?s).*the nodes \\[(.*?)] do not answer.*", "$1").replace(" ", "");
      Conditions.await("the recovery", () -> run(accepted + " --stopped " + lost) == 0);
      Conditions.await("the end of a connection from before the recovery", () -> isClosed(early));
    }
    Conditions.await("majorities", () -> run(recover) == 0);
  }

  private static boolean isClosed(RawClient client) {
    try {
      return !"+PONG".equals(client.call("PING"));
    } catch (IOException closed) {
      return true;
    }
  }

  private static void awaitThreeReplicas(Node node) throws Exception {
    Conditions.await(
        "three voting replicas of each group",
        () ->
            groups(node).stream()
                .allMatch(group ->
                    group.replicas().stream().filter(Layout.Replica::isVoting).count() == 3));
  }

  private void addTwoServers(JoinedServers servers) throws Exception {
    int third = servers.add();
    int fourth = servers.add();
    awaitThreeReplicas(servers.node(0));
    servers.stop(0);

    try (RawClient client = servers.connect(third);
        RawClient listener = servers.connect(fourth)) {
      hasAllKeys(client);
      listener.call("SUBSCRIBE news");
      Conditions.await("a subscriber", () -> client.call("PUBSUB NUMSUB news").contains(":1"));
      Conditions.await("a message", () -> client.call("PUBLISH news hello").equals(":1"));
      assertTrue(listener.read().contains("hello"));
    }
  }

  @Test
  void serversRepairSlotsWithTwoOwnersOrNone() throws Exception {
    try (JoinedServers servers = new JoinedServers(directory, 1, 2, false);
        RawClient client = servers.connect(0)) {
      servers.reshard(2);
      Node node = servers.node(0);
      Catalog catalog = node.control().catalog();
      int first = catalog.findGroup("journey-0.0").join();
      assertEquals("+OK", client.call("SET a kept")); // The slot 15495 belongs to group 1.

      node.propose(first, SlotSteps.claim(version(node, first), 15_000, 16_000)).join();
      Conditions.await("one owner", () -> !state(node, first).owns(15_495));
      assertTrue(client.call("GET a").endsWith("kept"));

      Conditions.await("the end of the repair", () -> state(node, first).outgoing() == null);
      node.propose(first, SlotSteps.disown(version(node, first), 3_000, 4_000)).join();
      Conditions.await("an owner of the slot 3300", () -> client.call("SET b 1").equals("+OK"));
    }
  }

  private static long version(Node node, int group) {
    return state(node, group).version();
  }

  /** Proposes a step without an effect, which returns the state. */
  private static SlotState state(Node node, int group) {
    return SlotSteps.decode((byte[]) node.propose(group, SlotSteps.found(1, 1)).join().output())
        .state();
  }
}
