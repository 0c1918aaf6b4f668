package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the commands with which StackExchange.Redis and go-redis connect in Sentinel mode, and
 * checks the parts of the replies that these libraries evaluate.
 */
@Tag("extended")
@Tag("real-time")
class SentinelPortTest {
  private static final int OFFSET = 2000;
  private static final String ASK = "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster";

  @TempDir Path directory;
  private final Closer closer = Closer.create();

  /** The running servers by their client ports. */
  private final NavigableMap<Integer, Server> servers = new TreeMap<>();

  @AfterEach
  void stop() throws IOException {
    closer.close();
  }

  private void start() throws IOException {
    List<Address> addresses =
        Stream.generate(() -> new Address("127.0.0.1", FreePorts.find())).limit(3).toList();
    JoinOptions join = new JoinOptions(addresses, "default", 3, Duration.ofMinutes(5), true);
    Discovery discovery = new Discovery("", 0, "mymaster", false, OFFSET);
    ClientOptions options =
        new ClientOptions("secret", false, 1000, 1 << 20, ClientAuth.NONE, discovery);
    for (Address address : addresses) {
      int port = FreePorts.findBase(0, OFFSET);
      Path data = directory.resolve("server-" + port);
      Server server =
          Server.join(
              ServerOptions.joining(address, data, 1, port, Duration.ofSeconds(4)),
              join,
              options,
              PaxosNode::start);
      closer.register(server::close);
      servers.put(port, server);
    }
  }

  private static RawClient connect(int port) throws IOException {
    RawClient client = RawClient.local(port);
    assertEquals("+OK", client.call("AUTH secret"));
    return client;
  }

  private static void expect(RawClient client, String command, String pattern) throws IOException {
    String reply = client.call(command);
    assertTrue(reply.matches("(?s)" + pattern), command + ": " + reply);
  }

  private static String hello(RawClient client) throws IOException {
    return client.ask("HELLO", "3", "AUTH", "default", "secret").toString();
  }

  /** Repeats the connections until all servers agree, and returns the port of the master. */
  private int awaitConnected() {
    return Await.slowly(120, "the connections")
        .ignoreExceptionsMatching(
            failure -> failure instanceof AssertionError || failure instanceof IOException)
        .until(this::connectAsStackExchange, servers::containsKey);
  }

  private int connectAsStackExchange() throws IOException {
    int master;
    try (RawClient sentinel = connect(servers.firstKey() + OFFSET)) {
      expect(sentinel, ASK, "\\*2 \\$9 127.0.0.1 .*");
      master = Integer.parseInt(sentinel.call(ASK).replaceFirst(".* ", ""));
    }
    for (int port : servers.keySet()) {
      checkSentinel(port, master);
      checkData(port, master);
    }
    return master;
  }

  private void checkSentinel(int port, int master) throws IOException {
    try (RawClient client = connect(port + OFFSET)) {
      expect(client, "SENTINEL MASTERS", "\\*1 .* mymaster .*");
      expect(client, "INFO replication", "\\$0 ");
      expect(client, "INFO server", ".*redis_mode:sentinel\r\n.*");
      expect(client, "PING", "\\+PONG");
      expect(client, ASK, ".* " + master);
      for (int other : servers.keySet()) {
        if (other != master) {
          expect(client, "SENTINEL REPLICAS mymaster", ".* port \\$\\d " + other + " .*");
        }
        if (other != port) {
          expect(
              client, "SENTINEL SENTINELS mymaster", ".* port \\$\\d " + (other + OFFSET) + " .*");
        }
      }
    }
  }

  /** The reply to SENTINEL makes the library assume a sentinel, until INFO corrects that. */
  private static void checkData(int port, int master) throws IOException {
    try (RawClient client = connect(port)) {
      expect(client, "CLIENT SETNAME application", "\\+OK");
      expect(client, "CLIENT SETINFO lib-name SE.Redis", "\\+OK");
      expect(client, "CLIENT ID", ":\\d+");
      expect(client, "CONFIG GET replica-read-only", "\\*.*");
      expect(client, "CONFIG GET databases", "\\*2 .* 16");
      expect(client, "SENTINEL MASTERS", "\\*1 .*");
      expect(
          client,
          "INFO replication",
          port == master
              ? ".*role:master\r\n.*"
              : ".*role:slave\r\n.*master_port:" + master + "\r\n.*");
      expect(client, "INFO server", ".*redis_mode:standalone\r\n.*");
      expect(client, "CLUSTER NODES", "-ERR This instance has cluster support disabled");
      expect(client, "GET __Booksleeve_TieBreak", "\\$-1");
      expect(client, "ECHO id", "\\$2 id");
      expect(
          client,
          "ROLE",
          port == master
              ? "\\*3 \\$6 master .*"
              : "\\*5 \\$5 slave .* :" + master + " \\$9 connected :\\d+");
      expect(client, "SET key value", "\\+OK");
    }
  }

  /** go-redis uses RESP3, and needs maps for the servers. Returns its subscribed connection. */
  private RawClient connectAsGoRedis(int port) throws IOException {
    RawClient client = RawClient.local(port);
    closer.register(client::close);
    assertEquals("%", client.ask("hello", "3", "auth", "default", "secret").head().substring(0, 1));
    assertEquals(
        "+OK", client.ask("client", "setinfo", "LIB-NAME", "go-redis(,go1.24)").head().strip());
    assertEquals(
        2, client.ask("sentinel", "get-master-addr-by-name", "mymaster").elements().size());
    for (String kind : List.of("sentinels", "replicas")) {
      List<Resp> listed = client.ask("sentinel", kind, "mymaster").elements();
      assertEquals(2, listed.size());
      listed.forEach(server -> assertTrue(server.head().startsWith("%"), server::toString));
    }
    client.sendWords("subscribe", "+switch-master", "+replica-reconf-done");
    assertEquals("1", readPush(client));
    assertEquals("2", readPush(client));
    return client;
  }

  /** Reads a push with three elements, and returns the last one. */
  private static String readPush(RawClient client) throws IOException {
    client.expect(">3\r\n");
    client.readResp();
    client.readResp();
    return client.readResp().toString();
  }

  @Test
  void theClientsFindTheMasterAndFollowItsChange() throws Exception {
    start();
    int first = awaitConnected();
    int other = servers.keySet().stream().filter(port -> port != first).findFirst().orElseThrow();
    try (RawClient stranger = RawClient.local(other + OFFSET)) {
      expect(stranger, ASK, "-NOAUTH .*");
      assertTrue(hello(stranger).contains("sentinel"));
      expect(stranger, "GET key", "-ERR unknown command .*");
      expect(stranger, "ROLE", "\\*2 \\$8 sentinel \\*1 \\$8 mymaster");
    }
    try (RawClient replica = RawClient.local(other)) {
      assertTrue(hello(replica).contains("replica"));
    }
    List<RawClient> subscribers =
        List.of(connectAsGoRedis(other), connectAsGoRedis(other + OFFSET));

    servers.remove(first).close();
    int second = awaitConnected();
    for (RawClient subscriber : subscribers) {
      String message;
      do {
        message = readPush(subscriber);
        assertTrue(message.matches("mymaster( 127.0.0.1 \\d+){2}"), message);
      } while (!message.endsWith(" " + second));
    }
  }
}
