package io.github.skywalker.examples.journey.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.examples.journey.script.Script;
import io.github.skywalker.examples.journey.server.cluster.Discovery;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands that concern several servers, with three real nodes in this process. */
@Tag("extended")
@Tag("real-time")
class ThreeServersTest {

  @TempDir Path directory;

  private final List<String> members = new ArrayList<>();
  private final List<Server> servers = new ArrayList<>();
  private final List<RawClient> clients = new ArrayList<>();
  private Server master;
  private Server replica;
  private Server third;

  /** Starts one group, with client ports that the other servers cannot guess. */
  private void start(boolean redirect) throws Exception {
    for (int id = 1; id <= 3; id++) {
      members.add(id + "=127.0.0.1:" + FreePorts.find());
    }
    for (int id = 1; id <= 3; id++) {
      startServer(id, redirect);
    }
    for (Server server : servers) {
      RawClient client = connect(server);
      Conditions.await(
          "the ports of all servers",
          () -> {
            String slots = client.call("CLUSTER SLOTS");
            return servers.stream()
                .allMatch(each -> slots.contains(" :" + each.clientAddress().getPort() + " "));
          });
    }
    Conditions.await("the end of the election", this::isSettled);
    int id = LocalReplica.of(servers.get(0).node(), 0).master().orElseThrow().member().nodeId();
    master = servers.get(id - 1);
    replica = servers.get(id % 3);
    third = servers.get((id + 1) % 3);
  }

  /** Returns whether all servers know the same master, and no other server contends. */
  private boolean isSettled() {
    List<GroupReport> reports =
        servers.stream().map(server -> LocalReplica.of(server.node(), 0).report()).toList();
    return reports.stream().map(GroupReport::master).distinct().count() == 1
        && reports.stream().anyMatch(GroupReport::isMaster)
        && reports.stream().noneMatch(report -> report.phase() == GroupReport.Phase.PREPARING);
  }

  private void startServer(int id, boolean redirect) throws IOException {
    servers.add(
        Server.start(
            ServerOptions.of(
                id,
                members,
                directory.resolve("node-" + id),
                1,
                FreePorts.find(),
                Duration.ofSeconds(4)),
            new ClientOptions("", redirect, 100, 1 << 20, ClientAuth.REQUIRE, Discovery.DEFAULT),
            PaxosNode::start));
  }

  private RawClient connect(Server server) throws IOException {
    RawClient client = new RawClient(server.clientAddress());
    clients.add(client);
    return client;
  }

  @AfterEach
  void stop() throws IOException {
    for (RawClient client : clients) {
      client.close();
    }
    for (Server server : servers) {
      server.close();
    }
  }

  @Test
  void writesMessagesAndWatchesReachTheClientsOfOtherServers() throws Exception {
    start(false);
    RawClient here = connect(replica);
    RawClient there = connect(third);
    for (int i = 100; i < 300; i++) {
      assertEquals("+OK", here.call("SET k " + i));
      assertEquals("$3 " + i, there.call("GET k"));
    }
    assertEquals(":2", here.call("WAIT 2 0"));
    RawClient caching = TrackingTest.track(connect(third), "NOLOOP");
    assertEquals("_", caching.call("GET cached"));
    assertEquals("+OK", here.call("SET cached 1"));
    caching.expect(TrackingTest.invalidation("cached"));
    assertEquals(1, there.info("keyspace_misses"));
    assertEquals(0, here.info("keyspace_misses"));

    String stranger = here.call("CLIENT ID").substring(1);
    assertEquals(
        "-ERR The client ID you want redirect to does not exist",
        there.call("CLIENT TRACKING on REDIRECT " + stranger));
    RawClient atMaster = connect(master);
    for (int i = 100; i < 200; i++) {
      assertEquals("+OK", atMaster.call("CONFIG SET slowlog-max-len " + i));
      assertEquals("*2 $15 slowlog-max-len $3 " + i, there.call("CONFIG GET slowlog-max-len"));
    }

    assertEquals("+OK", there.call("WATCH k"));
    assertEquals(":300", here.call("INCR k"));
    there.send("MULTI\r\nINCR k\r\nEXEC\r\n");
    there.expect("+OK\r\n+QUEUED\r\n*-1\r\n");

    assertEquals("+PONG", there.call("PING\r\nBLPOP jobs 0"));
    assertEquals(":0", connect(third).call("DEL jobs"));
    assertEquals(":1", here.call("RPUSH jobs 1"));
    assertEquals("*2 $4 jobs $1 1", there.read());

    here.call("PUBLISH c early");
    there.call("SUBSCRIBE c");
    there.call("SSUBSCRIBE c");
    assertEquals(":1", here.call("PUBLISH c 1"));
    assertEquals(":1", here.call("SPUBLISH c 2"));
    assertEquals("*3 $7 message $1 c $1 1", there.read());
    assertEquals("*3 $8 smessage $1 c $1 2", there.read());

    third.close();
    assertEquals(":301", here.call("INCR k"));
    Conditions.await("no subscriber", () -> here.call("PUBLISH c 3").equals(":0"));
    assertEquals(":1", here.call("WAIT 1 0"));
    assertEquals(":1", here.call("WAIT 2 100"));
  }

  @Test
  void theSubscribersOfAFollowerAreCounted() throws Exception {
    start(false);
    Server follower =
        Server.start(
            ServerOptions.following(
                Member.parse("4=127.0.0.1:" + FreePorts.find()),
                List.of(members.get(replica.node().self().nodeId() - 1)),
                directory.resolve("node-4"),
                1,
                FreePorts.find(),
                Duration.ofSeconds(4)),
            PaxosNode::start);
    servers.add(follower);
    RawClient subscriber = connect(follower);
    Conditions.await("the follower", () -> subscriber.call("SET k 1").equals("+OK"));
    subscriber.call("SUBSCRIBE c");
    RawClient publisher = connect(master);
    Conditions.await("the subscriber", () -> publisher.call("PUBLISH c 1").equals(":1"));
    assertEquals("*3 $7 message $1 c $1 1", subscriber.read());
  }

  @Test
  void allServersDropTheOldestScriptsOfEval() throws Exception {
    start(false);
    RawClient client = connect(replica);
    client.send("SCRIPT LOAD return\r\n");
    client.expect("$40\r\n" + Script.sha("return".getBytes(UTF_8)) + "\r\n");
    Conditions.await("the count", () -> client.info("number_of_cached_scripts") == 1);

    client.repeat(600, 100, i -> List.of("EVAL", "return " + i, "0"));

    RawClient other = connect(third);
    Conditions.await("the bound", () -> other.info("number_of_cached_scripts") == 501);
    assertEquals(other.info("used_memory"), other.info("used_memory_scripts"));
    String first = Script.sha("return 0".getBytes(UTF_8));
    assertTrue(other.call("EVALSHA " + first + " 0").startsWith("-NOSCRIPT"));
  }

  @Test
  void aTransactionThatReachesALimitHasNoEffect() throws Exception {
    start(false);
    RawClient client = connect(replica);
    Conditions.await(
        "the version", () -> client.call("EVAL collectgarbage() 0").endsWith("no effect."));
    client.call("MULTI");
    client.call("SETRANGE long 100000 x");
    client.call("LCS long long");
    client.send("EXEC\r\n");
    client.expectStartOfLine("-EXECABORT Transaction discarded because of: ERR the product");
    assertEquals(":0", connect(third).call("EXISTS long"));
  }

  @Test
  void aReplicaRedirectsAndAnswersReadOnlyClientsEvenWithoutAMajority() throws Exception {
    start(true);
    RawClient plain = connect(replica);
    RawClient readOnly = connect(replica);
    String moved = "-MOVED 12182 127.0.0.1:" + master.clientAddress().getPort();
    assertEquals(moved, plain.call("GET foo"));
    assertEquals("+OK", connect(master).call("SET foo 1"));
    assertEquals(":1", connect(master).call("DBSIZE"));
    assertEquals(":0", plain.call("DBSIZE"));
    assertEquals("+OK", readOnly.call("READONLY"));
    assertEquals(moved, readOnly.call("SET foo 2"));
    Conditions.await("the value on the replica", () -> readOnly.call("GET foo").equals("$1 1"));

    RawClient caching = TrackingTest.track(connect(replica), "");
    third.close();
    master.close();
    Conditions.await(
        "the failure", () -> plain.call("CLUSTER INFO").contains("cluster_state:fail"));
    for (String command : List.of("GET foo", "SET foo 2")) {
      plain.send(command + "\r\n");
      plain.expectStartOfLine("-CLUSTERDOWN The cluster is down: group 0: no majority");
    }
    caching.expect(TrackingTest.ALL_KEYS);
    assertEquals("$1 1", readOnly.call("GET foo"));

    startServer(third.node().self().nodeId(), false);
    Await.slowly(60, "the recovery") // The server closes its connections when it returns.
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> connect(replica).call("CLUSTER INFO").contains("cluster_state:ok"));
    assertEquals(":2", connect(servers.get(3)).call("INCR foo"));
  }
}
