package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.api.Address;
import io.github.skywalker.examples.journey.server.cluster.Discovery;
import io.github.skywalker.examples.journey.server.managed.JoinOptions;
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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the commands that concern all three servers of a cluster. Server N announces the host
 * "host-N" and the port N, and nothing connects to these addresses.
 */
@Tag("extended")
@Tag("real-time")
class SentinelAndPauseTest {

  private static final String ASK = "SENTINEL GET-MASTER-ADDR-BY-NAME shop";

  @TempDir Path directory;

  private final Closer closer = Closer.create();
  private final SortedMap<Integer, Server> servers = new TreeMap<>();
  private final SortedMap<Integer, RawClient> clients = new TreeMap<>();

  @AfterEach
  void stop() throws IOException {
    closer.close();
  }

  private void start(boolean isManaged) throws Exception {
    List<Address> addresses =
        Stream.generate(() -> new Address("127.0.0.1", FreePorts.find())).limit(3).toList();
    List<String> members = new ArrayList<>();
    addresses.forEach(address -> members.add(members.size() + 1 + "=" + address));
    JoinOptions join = new JoinOptions(addresses, "default", 3, Duration.ofMinutes(5), true);
    Duration lease = Duration.ofSeconds(2);
    for (int id = 1; id <= 3; id++) {
      Path data = directory.resolve("server-" + id);
      Discovery discovery = new Discovery("host-" + id, id, "shop", true);
      ClientOptions options =
          new ClientOptions("", false, 100, 1 << 20, ClientAuth.NONE, discovery);
      Server server =
          isManaged
              ? Server.join(
                  ServerOptions.joining(addresses.get(id - 1), data, 1, FreePorts.find(), lease),
                  join,
                  options,
                  PaxosNode::start)
              : Server.start(
                  ServerOptions.of(id, members, data, 1, FreePorts.find(), lease),
                  options,
                  PaxosNode::start);
      closer.register(server::close);
      servers.put(id, server);
    }
    for (int id : servers.keySet()) {
      await(id, "EVAL 'return #\"\\x41\"' 0", ":3"); // The group has its newest version.
      await(
          id,
          "SENTINEL SENTINELS shop",
          "\\*2( \\*10 .* ip \\$6 host-(\\d) \\$4 port \\$1 \\2 .* sentinel){2}");
    }
  }

  private RawClient connect(int id) throws IOException {
    RawClient client = RawClient.local(servers.get(id).clientAddress().getPort());
    closer.register(client::close);
    return client;
  }

  /** Asks on a new connection, because a server closes its connections when it is down. */
  private String ask(int id, String command) {
    try (RawClient client = RawClient.local(servers.get(id).clientAddress().getPort())) {
      return client.call(command);
    } catch (IOException closed) {
      return closed.toString();
    }
  }

  private void await(int id, String command, String pattern) {
    Await.slowly(60, command + " on server " + id)
        .pollInterval(Duration.ofMillis(20))
        .untilAsserted(() -> {
          String reply = ask(id, command);
          assertTrue(reply.matches(pattern), reply);
        });
  }

  /** Waits until all running servers name the same running server. */
  private int awaitNamed() throws Exception {
    TreeSet<String> named = new TreeSet<>();
    Conditions.await(
        "one named server",
        () -> {
          named.clear();
          servers.keySet().forEach(id -> named.add(ask(id, ASK)));
          return named.size() == 1
              && servers.keySet().stream()
                  .anyMatch(id -> named.contains("*2 $6 host-" + id + " $1 " + id));
        });
    return Integer.parseInt(named.first().substring(named.first().length() - 1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theServersNameALiveServerOnlyWhileTheyHaveAMajority(boolean isManaged) throws Exception {
    start(isManaged);
    int first = awaitNamed();
    await(first, "SENTINEL MASTERS", ".* name \\$4 shop .* flags \\$6 master .*");
    await(first, "SENTINEL REPLICAS shop", "\\*2( .* flags \\$5 slave .*){2}");
    await(first, "SENTINEL CKQUORUM shop", "\\+OK 3 usable .*");
    await(first % 3 + 1, "ROLE", "\\*3 \\$6 master .*");
    await(first, "CLUSTER SLOTS", ".* host-" + first + " :" + first + " .*");
    await(first, "SENTINEL GET-MASTER-ADDR-BY-NAME other", "\\*-1");
    await(first, "SENTINEL MASTER other", "-ERR No such master with that name");
    await(first, "SENTINEL MASTER", "-ERR wrong number of arguments for 'sentinel.master' command");
    await(first, "SENTINEL FAILOVER shop", "-ERR unknown subcommand .*");

    for (int id : servers.keySet()) {
      clients.put(id, connect(id));
      assertEquals(
          "*3 $9 subscribe $14 +switch-master :1",
          clients.get(id).call("SUBSCRIBE +switch-master"));
    }
    int stopped = awaitNamed();
    servers.remove(stopped).close();
    for (int id : servers.keySet()) {
      String message;
      do {
        message = clients.get(id).read();
        assertTrue(message.matches(".* shop host-(\\d) \\1 host-(\\d) \\2"), message);
      } while (message.endsWith(" " + stopped));
    }
    int second = awaitNamed();
    await(second, "SENTINEL SENTINELS shop", ".* s_down,sentinel,disconnected.*");

    RawClient stranded = connect(second);
    assertEquals("+PONG", stranded.call("PING"));
    servers.remove(6 - stopped - second).close();
    stranded.expectEnd();
    await(second, ASK, "-IDONTKNOW .*");
    await(second, "SENTINEL SLAVES shop", "-IDONTKNOW .*");
    await(second, "sentinel get-master-addr-by-name shop", "\\*-1"); // The spelling of redis-rb.
    await(second, "SENTINEL GET-MASTER-ADDR-BY-NAME other", "\\*-1");
    await(second, "SENTINEL MASTERS", ".* s_down,o_down,master,disconnected .*");
    await(second, "SENTINEL CKQUORUM shop", "-NOQUORUM .*");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noServerWritesAfterAPauseIsAcknowledged(boolean isManaged) throws Exception {
    start(isManaged);
    RawClient operator = connect(1);
    long offset = operator.info("master_repl_offset");
    for (int id : servers.keySet()) {
      clients.put(id, connect(id));
    }
    // Each CLIENT ID holds back the next write, so that the servers are busy for a long time.
    String busy = "INCR n\r\nCLIENT ID\r\n".repeat(1500);
    for (RawClient client : clients.values()) {
      client.send(busy);
    }
    Conditions.await("a write", () -> !operator.call("GET n").equals("$-1"));
    assertEquals("+OK", operator.call("CLIENT PAUSE 600000 WRITE"));
    String paused = operator.call("GET n");
    RawClient late = connect(3);
    late.send("SET late 1\r\n");
    assertEquals("+OK", connect(2).call("CLIENT PAUSE 1 WRITE")); // Takes some round trips.
    assertEquals(paused, operator.call("GET n"));
    assertFalse(late.hasReply());

    assertEquals("+OK", connect(2).call("CLIENT UNPAUSE"));
    assertEquals("+OK", late.read());
    Conditions.await("a higher offset", () -> operator.info("master_repl_offset") > offset);
  }
}
