package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl.GroupSelection;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.journey.server.Resp;
import io.github.skywalker.paxos.PaxosNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Converts clusters with {@code --members} in this process. */
@Tag("extended")
@Tag("real-time")
class ConversionTest {

  private static final int KEYS = 300;

  @TempDir Path directory;

  @Test
  void aClusterIsConvertedWhileItServesAndThenGrows() throws Exception {
    try (ConvertedServers servers = new ConvertedServers(directory, 3, 4)) {
      startWithKeys(servers, 3, 3);
      servers.join(1);
      servers.connect(1).close();
      servers.node(1).control().local().checkpoint(0).get();
      servers.startWithMembers(1, 3); // The conversion is not final yet.
      assertHoldsAllKeys(servers, 1);
      servers.join(1);
      try (RawClient subscriber = servers.connect(1)) {
        assertEquals("*3 $9 subscribe $4 news :1", subscriber.call("SUBSCRIBE news"));
        bothKindsOfServersServeClients(servers, subscriber);

        servers.join(2);
        servers.join(3);
        servers.reshard(1, 3);
        publish(servers, 2, "converted", subscriber);

        servers.join(4);
        Node first = servers.node(1);
        Conditions.await("the new server", () -> layout(first).nodes().size() == 4);
        var _ = first.control().catalog().drain(1);
        Conditions.await(
            "the drain",
            () -> layout(first).groups().stream().noneMatch(group -> group.hasMember(1)));
        publish(servers, 4, "moved", subscriber);
      }
      servers.reshard(4, 4);
      servers.join(1);
      assertHoldsAllKeys(servers, 1);
      for (int id = 1; id <= 4; id++) {
        Node node = servers.node(id);
        assertEquals(
            0,
            node.control().report(node.self().nodeId(), GroupSelection.NONE).get().haltedGroups());
      }
      servers.connect(2).close();
      ConvertedServers.run("backup --to " + directory.resolve("backup") + at(servers, 2));
      assertRefused("belongs to a cluster with --join", () -> servers.startWithMembers(2, 3));
    }
    try (ConvertedServers restored = new ConvertedServers(directory.resolve("new"), 1, 1)) {
      restored.restore(directory.resolve("backup"), 1);
      assertHoldsAllKeys(restored, 1);
    }
  }

  private static void bothKindsOfServersServeClients(ConvertedServers servers, RawClient subscriber)
      throws Exception {
    try (RawClient converted = servers.connect(1);
        RawClient old = servers.connect(2)) {
      assertEquals(allKeys(), scan(old, converted));
      assertEquals(allKeys(), scan(converted, old));
      Conditions.await(
          "the servers with --members",
          () -> converted.call("CLUSTER INFO").contains("known_nodes:3"));
      Conditions.await(
          "a master",
          () -> converted.call("SENTINEL GET-MASTER-ADDR-BY-NAME mymaster").startsWith("*2"));
      assertTrue(converted.call("JOURNEY RESHARD 4").contains("is being converted"));
      assertTrue(converted.call("JOURNEY BACKUP").contains("is being converted"));
      for (List<RawClient> pair : List.of(List.of(old, converted), List.of(converted, old))) {
        pair.get(0).send("BLPOP queue 0\r\n");
        assertEquals(":1", pair.get(1).call("RPUSH queue job"));
        assertEquals("*2 $5 queue $3 job", pair.get(0).read());
      }
    }
    publish(servers, 2, "mixed", subscriber);
  }

  /**
   * Only the name tells a recovered group which keys its log has accepted before the conversion.
   */
  @Test
  void aRecoveredGroupExecutesItsLogFromBeforeTheConversion() throws Exception {
    try (ConvertedServers servers = new ConvertedServers(directory, 2, 3)) {
      startWithKeys(servers, 2, 2);
      servers.join(1);
      servers.join(2);
      servers.reshard(1, 2);
      servers.join(3);
      Catalog catalog = servers.node(3).control().catalog();
      Conditions.await(
          "three members of the catalog, and no moves",
          () ->
              catalog.layout().groups().stream().allMatch(group -> group.move().isEmpty())
                  && catalog.layout().groups().stream()
                      .anyMatch(group -> group.replicas().size() == 3));
      catalog.pauseMoves().get();
      Conditions.await(
          "the end of the moves",
          () -> catalog.layout().groups().stream().allMatch(group -> group.move().isEmpty()));
      Layout before = catalog.layout();
      int lost = before.group("journey-1.0").orElseThrow().hasMember(1) ? 1 : 2;

      servers.stop(lost);
      for (Layout.Group group : before.groups()) {
        if (group.id() != Catalog.GROUP && group.hasMember(lost)) {
          Conditions.await("the recovery", () -> isRecovered(catalog, group));
        }
      }

      assertHoldsAllKeys(servers, 3);
    }
  }

  private static boolean isRecovered(Catalog catalog, Layout.Group group) {
    catalog.recoverGroup(group.id()).handle((id, failure) -> id).join();
    return catalog.layout().group(group.name()).filter(now -> now.id() != group.id()).isPresent();
  }

  @Test
  void aMemberThatIsLostDuringTheConversionIsRemoved() throws Exception {
    try (ConvertedServers servers = new ConvertedServers(directory, 3, 3)) {
      startWithKeys(servers, 3, 1);
      servers.join(1);
      servers.stop(3);

      try (RawClient client = servers.connect(1)) {
        Conditions.await(
            "the removal",
            () -> {
              client.call("JOURNEY REMOVE 3");
              return !LocalReplica.of(servers.node(1), 0).membership().contains(3);
            });
      }
      List<Address> remaining = List.of(servers.address(1), servers.address(2));
      servers.join(1, remaining);
      servers.join(2, remaining);

      servers.reshard(1, 1);
      assertHoldsAllKeys(servers, 2);
    }
  }

  @Test
  void aFollowerIsConvertedToo() throws Exception {
    try (ConvertedServers servers = new ConvertedServers(directory, 1, 2)) {
      startWithKeys(servers, 1, 1);
      servers.startAsFollower(2, 1);
      Conditions.await(
          "the follower",
          () -> !LocalReplica.of(servers.node(1), 0).cluster().followers().isEmpty());
      assertHoldsAllKeys(servers, 2);

      servers.join(2);
      assertHoldsAllKeys(servers, 2);
      servers.join(1);
      servers.reshard(2, 2);

      assertHoldsAllKeys(servers, 2);
    }
  }

  @Test
  void aServerWithOtherAddressesInJoinIsRefusedAndCanReturn() throws Exception {
    try (ConvertedServers servers = new ConvertedServers(directory, 1, 2)) {
      startWithKeys(servers, 1, 2);

      assertRefused("--join must name", () -> servers.join(1, List.of(servers.address(2))));

      servers.startWithMembers(1, 2);
      assertHoldsAllKeys(servers, 1);
    }
  }

  @Test
  void theBackupOfAStaticClusterIsRestoredAsAManagedOne() throws Exception {
    try (ConvertedServers servers = new ConvertedServers(directory, 1, 1)) {
      startWithKeys(servers, 1, 2);
      ConvertedServers.run("backup --to " + directory.resolve("backup") + at(servers, 1));
    }
    try (ConvertedServers restored = new ConvertedServers(directory.resolve("new"), 1, 1)) {
      restored.restore(directory.resolve("backup"), 1);
      restored.reshard(1, 1);

      assertHoldsAllKeys(restored, 1);
    }
  }

  @Test
  void aClusterWithAWitnessIsRefused() throws Exception {
    try (ConvertedServers servers = new ConvertedServers(directory, 2, 2);
        Node witness =
            PaxosNode.start(
                NodeOptions.builder()
                    .witness(true)
                    .self(Member.parse("2=" + servers.address(2)))
                    .seeds(List.of(Member.parse("1=" + servers.address(1))))
                    .clusterName("journey-1-groups")
                    .dataDirectory(servers.data(2))
                    .build())) {
      startWithKeys(servers, 1, 1);

      assertRefused(witness.self() + " is a witness", () -> servers.join(1));
    }
  }

  /** The certificate has the default name of version 0.2.0, which differs from the cluster's. */
  @Test
  void aServerKeepsItsCertificateAndANewOneLearnsTheName() throws Exception {
    TestAuthority authority = new TestAuthority("ca");
    try (ConvertedServers servers = new ConvertedServers(directory, 1, 2)) {
      startWithKeys(servers, 1, 1);
      servers.tls = authority.issueNode(directory.resolve("old"), "journey-3-groups", 1);
      servers.join(1);

      servers.tls =
          authority.issue(
              directory.resolve("new"), List.of(TlsOptions.nodeUri("journey-3-groups")));
      servers.join(2);

      assertEquals("journey-1-groups", servers.node(2).clusterName());
      Conditions.await("the group", () -> layout(servers.node(2)).group("journey-0.0").isPresent());
    }
  }

  static void assertRefused(String reason, Executable start) {
    String message = assertThrows(IOException.class, start).getMessage();
    assertTrue(message.contains(reason), message);
  }

  private static String at(ConvertedServers servers, int id) {
    return " --servers 127.0.0.1:" + servers.clientAddress(id).getPort();
  }

  private static Layout layout(Node node) {
    return node.control().catalog().layout();
  }

  private static void startWithKeys(ConvertedServers servers, int members, int groups)
      throws Exception {
    for (int id = 1; id <= members; id++) {
      servers.startWithMembers(id, groups);
    }
    try (RawClient client = servers.connect(1)) {
      Conditions.await("slots", () -> client.call("JOURNEY RESHARD").contains("uses hash slots"));
      client.repeat(KEYS, 10, key -> List.of("SET", "key" + key, "value" + key));
    }
  }

  private static void publish(ConvertedServers servers, int id, String text, RawClient subscriber)
      throws Exception {
    try (RawClient client = servers.connect(id)) {
      assertTrue(client.call("PUBLISH news " + text).startsWith(":"));
    }
    assertEquals("*3 $7 message $4 news $" + text.length() + " " + text, subscriber.read());
  }

  private static List<String> allKeys() {
    return IntStream.range(0, KEYS).mapToObj(key -> "key" + key).sorted().toList();
  }

  /** Lists the keys, and sends each cursor to the next client. */
  private static List<String> scan(RawClient... clients) throws IOException {
    List<String> keys = new ArrayList<>();
    String cursor = "0";
    for (int step = 0; step == 0 || !cursor.equals("0"); step++) {
      assertTrue(step < KEYS, "the scan does not end");
      Resp reply = clients[step % clients.length].ask("SCAN", cursor, "COUNT", "40");
      cursor = reply.elements().get(0).body().strip();
      reply.elements().get(1).elements().forEach(key -> keys.add(key.body().strip()));
    }
    return keys.stream().sorted().toList();
  }

  private static void assertHoldsAllKeys(ConvertedServers servers, int id) throws Exception {
    try (RawClient client = servers.connect(id)) {
      assertEquals(allKeys(), scan(client));
      for (int key = 0; key < KEYS; key++) {
        assertEquals("value" + key, client.ask("GET", "key" + key).body().strip());
      }
    }
  }
}
