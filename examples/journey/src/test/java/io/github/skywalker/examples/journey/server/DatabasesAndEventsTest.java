package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.commands.CommandRunner;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests databases, settings and keyspace notifications through the client port. */
@Tag("real-time")
class DatabasesAndEventsTest {

  @TempDir Path directory;

  private final Closer closer = Closer.create();

  @AfterEach
  void close() throws IOException {
    closer.close();
  }

  private Server start(int groups, boolean redirect) throws IOException {
    ServerOptions options =
        ServerOptions.of(
            1,
            List.of("1=127.0.0.1:" + FreePorts.find()),
            directory,
            groups,
            FreePorts.find(),
            Duration.ofSeconds(2));
    Server server =
        Server.start(options, FakeServer.options("", redirect, 10, 1 << 24), FakeNode::start);
    closer.register(server::close);
    return server;
  }

  private RawClient connect(Server server, String... commands) throws IOException {
    RawClient client = new RawClient(server.clientAddress());
    closer.register(client::close);
    for (String command : commands) {
      String reply = client.call(command);
      assertFalse(reply.startsWith("-"), reply);
    }
    return client;
  }

  @Test
  void eachCommandOfAPipelineRunsInTheDatabaseThatWasSelectedBeforeIt() throws IOException {
    RawClient client = connect(start(1, false));

    client.send(
        "SET k 0;SELECT 1;SET k 1 EX 900;GET k;MULTI;SELECT 2;INCR k;EXEC;INCR k;"
            .replace(";", "\r\n"));
    client.expect(
        "+OK\r\n+OK\r\n+OK\r\n$1\r\n1\r\n+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n+OK\r\n:1\r\n:2\r\n");

    assertTrue(client.call("CLIENT INFO").contains(" db=2 "));
    assertEquals(
        List.of(
            "db0:keys=1,expires=0,avg_ttl=0",
            "db1:keys=1,expires=1,avg_ttl=0",
            "db2:keys=1,expires=0,avg_ttl=0"),
        client.call("INFO keyspace").lines().skip(1).toList());
    client.call("RESET");
    assertEquals("$1 0", client.call("GET k"));
  }

  @Test
  void aBlockedClientWaitsForTheKeyOfItsOwnDatabase() throws Exception {
    Server server = start(1, false);
    RawClient writer = connect(server, "SELECT 3");
    List<RawClient> blocked = new ArrayList<>();
    for (int database = 0; database < 3; database++) {
      blocked.add(connect(server, "SELECT " + database));
      blocked.get(database).send("BLPOP k 0\r\n");
      Conditions.await("a blocked client", () -> writer.info("blocked_clients") == blocked.size());
    }

    writer.call("RPUSH k moved");
    writer.call("MOVE k 2");
    assertEquals("*2 $1 k $5 moved", blocked.get(2).read());
    writer.call("RPUSH k swapped");
    writer.call("SWAPDB 3 1");
    assertEquals("*2 $1 k $7 swapped", blocked.get(1).read());
    Conditions.await("one blocked client", () -> writer.info("blocked_clients") == 1);
  }

  @ParameterizedTest
  @CsvSource({"3, false", "1, true"})
  void shardsHaveOneDatabase(int groups, boolean redirect) throws IOException {
    assertOneDatabase(connect(start(groups, redirect)));
  }

  @Test
  @Tag("extended")
  void aManagedGroupHasOneDatabaseIfItsServersRedirect() throws Exception {
    try (JoinedServers servers = new JoinedServers(directory, 1, 1, true);
        RawClient client = servers.connect(0)) {
      assertOneDatabase(client);
    }
  }

  private static void assertOneDatabase(RawClient client) throws IOException {
    for (String command :
        List.of("SELECT 0", "SET k v", "EVAL \"return redis.call('SELECT',0)\" 0")) {
      assertEquals("+OK", client.call(command));
    }
    assertEquals(":1", client.call("COPY k {k}2 DB 0"));
    for (String command : List.of("SELECT 1", "MOVE k 1", "SWAPDB 0 1", "COPY k k DB 1")) {
      String name = command.split(" ", 2)[0].replace("COPY", "Copying to another database");
      String error = "-ERR " + name + " is not allowed in cluster mode";
      assertEquals(error, client.call(command));
      String script = "EVAL \"return redis.pcall(unpack(ARGV))\" 1 k " + command;
      for (String before : List.of("PING", "WATCH k")) {
        client.call(before);
        client.call("MULTI");
        client.call(script);
        assertRefusal("*1 ", error, client.call("EXEC"));
      }
      assertRefusal("", error, client.call(script));
    }
  }

  /** With several groups, a script cannot call SWAPDB at all. */
  private static void assertRefusal(String start, String error, String reply) {
    assertTrue(
        reply.equals(start + error) || reply.startsWith(start + "-CROSSSLOT 'swapdb'"), reply);
  }

  @Test
  void swappingDatabasesInvalidatesAllTrackedKeys() throws IOException {
    Server server = start(1, false);
    RawClient writer = connect(server, "SELECT 1", "SET k swapped");
    RawClient reader = TrackingTest.track(connect(server), "");
    for (String swap : List.of("SWAPDB 0 1", "EVAL \"return redis.call('swapdb',1,0)\" 0")) {
      String before = reader.call("GET k");
      assertEquals("+OK", writer.call(swap));
      reader.expect(TrackingTest.ALL_KEYS);
      assertNotEquals(before, reader.call("GET k"));
    }
  }

  @Test
  void theMasterRemovesAndReportsKeysThatNoCommandTouches() throws IOException {
    Server server = start(1, false);
    RawClient subscriber = connect(server, "PSUBSCRIBE __keyevent@5__:*");
    RawClient client =
        connect(
            server,
            "CONFIG SET notify-keyspace-events Exe",
            "SELECT 5",
            "SET lasting v",
            "SET brief v PX 1");

    assertTrue(subscriber.read().endsWith(" __keyevent@5__:expired $5 brief"));
    client.call("CONFIG SET maxmemory 1 maxmemory-policy allkeys-lru");
    assertTrue(subscriber.read().endsWith(" __keyevent@5__:evicted $7 lasting"));
  }

  @Test
  void shardsShareTheLimit() throws Exception {
    RawClient client =
        connect(start(3, false), "CONFIG SET maxmemory 30000 maxmemory-policy allkeys-lru");

    client.repeat(1000, 100, i -> List.of("SET", "k" + i, "v".repeat(100)));

    Conditions.await("the limit", () -> client.info("used_memory") <= 30_000);
    assertTrue(client.info("used_memory") > 28_000);
    assertEquals(30_000, client.info("maxmemory"));
    assertEquals(":" + (1000 - client.info("evicted_keys")), client.call("DBSIZE"));
  }

  @Test
  void aTransactionThatWouldAddDataIsDiscardedAboveTheLimit() throws IOException {
    RawClient client =
        connect(start(1, false), "SET k v", "CONFIG SET maxmemory 1", "MULTI", "DEL k", "SET k w");

    assertEquals(
        "-EXECABORT Transaction discarded because of: " + CommandRunner.FULL, client.call("EXEC"));
    assertEquals("$1 v", client.call("GET k"));
  }
}
