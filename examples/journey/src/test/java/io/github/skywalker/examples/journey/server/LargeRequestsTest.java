package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.store.Database;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests requests at their limits, and that a slow database delays no other connection. */
@Tag("extended")
@Tag("real-time")
class LargeRequestsTest {

  @TempDir Path directory;

  private FakeServer server;
  private RawClient client;

  @BeforeEach
  void start() throws IOException {
    server = FakeServer.start(directory);
    client = server.connect();
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  @Test
  void aValueMayHaveFifteenMebibytes() throws IOException {
    String value = "0123456789abcde".repeat(1 << 20);
    client.sendWords("SET", "page", value);
    client.sendWords("HSET", "pages", "first", value);
    client.expect("+OK\r\n:1\r\n");
    for (String read : List.of("GET page\r\n", "HGET pages first\r\n")) {
      client.send(read);
      assertTrue(value.equals(client.readBulk()), read);
    }
  }

  @Test
  void aTransactionMayHaveFifteenMebibytes() throws IOException {
    int writes = 15 << 10;
    client.send("MULTI\r\n" + ("RPUSH list " + "v".repeat(1024) + "\r\n").repeat(writes));
    client.expect("+OK\r\n" + "+QUEUED\r\n".repeat(writes));
    assertTrue(client.call("EXEC").endsWith(" :" + writes));
  }

  @Test
  void aCommandMayHaveAMillionArguments() throws IOException {
    // The command needs about eight seconds of processor time, without the optimizing compiler.
    try (RawClient patient = new RawClient(server.address(), Duration.ofMinutes(3))) {
      patient.sendWords(
          Stream.concat(
                  Stream.of("RPUSH", "list"), IntStream.range(0, 1_000_000).mapToObj(i -> "" + i))
              .toArray(String[]::new));
      patient.expect(":1000000\r\n");
      assertEquals("$6 765432", patient.call("LINDEX list 765432"));
    }
  }

  @Test
  void aBitmapMayHaveAllBitsThatRedisAllows() throws IOException {
    assertEquals(":0", client.call("SETBIT bits 4294967295 1"));
    assertEquals(":536870912", client.call("STRLEN bits"));
    assertEquals(":4294967295", client.call("BITPOS bits 1 -1000"));
    assertTrue(client.call("SETBIT bits 4294967296 1").startsWith("-ERR bit offset"));
  }

  @Test
  void connectionsAreServedWhileAllDatabasesAreBusy() throws Exception {
    List<String> reads =
        List.of(
            "GET k",
            "DBSIZE",
            "WATCH k",
            "SCAN 0",
            "EVALSHA " + "a".repeat(40) + " 0",
            "CLUSTER COUNTKEYSINSLOT 1",
            "CLUSTER GETKEYSINSLOT 1 1");
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    List<RawClient> waiting = new ArrayList<>();
    try {
      for (int group = 0; group < FakeServer.GROUPS; group++) {
        occupy(server.node().databaseOf(group), released);
      }
      for (String read : reads) {
        RawClient reader = server.connect();
        reader.send(read + "\r\n");
        waiting.add(reader);
      }
      // The event loops get connections in turn, so each loop gets some of these.
      for (int i = 0; i < 8 * Runtime.getRuntime().availableProcessors(); i++) {
        assertEquals("+PONG", server.connect().call("PING"));
      }
      assertEquals(1, client.info("cluster_enabled"));
    } finally {
      released.complete(true);
    }
    for (RawClient reader : waiting) {
      assertFalse(reader.read().startsWith("-ERR"));
    }
  }

  /** Holds the lock of a database, as a read of a slow disk does. */
  private static void occupy(Database database, CompletableFuture<Boolean> released) {
    CompletableFuture<Boolean> entered = new CompletableFuture<>();
    new Thread(
            () -> {
              try {
                database.ask(
                    locked -> entered.complete(true) && released.join(),
                    CompletableFuture::completedFuture);
              } catch (IOException failure) {
                entered.completeExceptionally(failure);
              }
            })
        .start();
    entered.join();
  }
}
