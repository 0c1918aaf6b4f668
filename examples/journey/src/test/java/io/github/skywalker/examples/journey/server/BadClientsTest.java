package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that wrong, huge and slow clients get an error or are closed, and that others go on. */
@Tag("extended")
@Tag("real-time")
class BadClientsTest {

  private static final String MEGABYTE = "x".repeat(1 << 20);

  @TempDir Path directory;

  private FakeServer server;
  private RawClient client;
  private RawClient bystander;

  private void start() throws IOException {
    start(2000, 256 << 20);
  }

  private void start(int maxClients, long maxMemory) throws IOException {
    server = FakeServer.start(directory, FakeServer.options("", false, maxClients, maxMemory));
    bystander = server.connect();
    assertEquals(":1", bystander.call("INCR bystander"));
    client = server.connect();
  }

  @AfterEach
  void theBystanderIsStillServed() throws IOException {
    try {
      assertEquals(":2", bystander.call("INCR bystander"));
    } finally {
      server.close();
    }
  }

  @Test
  void brokenRequestsGetTheErrorOfRedisAndAreClosed() throws IOException {
    start();
    Map<String, String> errors =
        Map.of(
            "*x",
            "invalid multibulk length",
            "*99999999999",
            "invalid multibulk length",
            "*1\r\n$-5",
            "invalid bulk length",
            "*1\r\n$99999999999999999999",
            "invalid bulk length",
            "*1\r\n$536870913",
            "invalid bulk length",
            "*1\r\n:1",
            "expected '$', got ':'",
            "GET \"k",
            "unbalanced quotes in request");
    for (var error : errors.entrySet()) {
      RawClient broken = server.connect();
      assertEquals("-ERR Protocol error: " + error.getValue(), broken.call(error.getKey()));
      broken.expectEnd();
    }
  }

  @Test
  void aHugeValueIsRefusedBeforeItIsSent() throws IOException {
    start();
    client.send("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$500000000\r\n");
    client.expectStartOfLine("-ERR the command has at least 500000004 bytes; at most");
  }

  @Test
  void aPipelineOfAHundredThousandCommandsMayBeSentBeforeAnyReplyIsRead() throws IOException {
    start();
    // Both directions exceed the buffers of the sockets.
    String value = "v".repeat(400);
    client.send(
        ("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$400\r\n" + value + "\r\nGET k\r\n").repeat(50_000));
    for (int i = 0; i < 50_000; i++) {
      client.expect("+OK\r\n$400\r\n" + value + "\r\n");
    }
  }

  @Test
  void aThousandIdleConnectionsHoldNoBuffers() throws IOException {
    start();
    for (int i = 0; i < 1000; i++) {
      assertEquals("+PONG", server.connect().call("PING"));
    }
    assertEquals(1002, bystander.info("connected_clients"));
    assertEquals(0, bystander.info("mem_clients_normal"));
  }

  @Test
  void aClientBeyondMaxclientsIsRefusedUntilAnotherLeaves() throws Exception {
    start(2, 1 << 20);
    assertEquals("+PONG", client.call("PING"));
    RawClient surplus = server.connect();
    assertEquals("-ERR max number of clients reached", surplus.read());
    surplus.expectEnd();
    client.close();
    Conditions.await("a free place", () -> bystander.info("connected_clients") == 1);
    assertEquals("+PONG", server.connect().call("PING"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET k\r\n", "SET {k}2 v\r\nGET k\r\n"})
  void aSlowReaderHoldsFewRepliesInMemory(String commands) throws Exception {
    start();
    client.sendWords("SET", "k", MEGABYTE);
    client.expect("+OK\r\n");
    client.send(commands.repeat(3000)); // The replies are larger than the heap of the tests.
    Conditions.await("unsent replies", () -> bystander.info("mem_clients_normal") > 100_000);
    for (int i = 0; i < 20; i++) {
      assertFalse(client.read().startsWith("-"));
      assertTrue(bystander.info("mem_clients_normal") < 3 << 20);
    }
  }

  @Test
  void aSubscriberThatDoesNotReadIsClosed() throws Exception {
    start();
    client.call("SUBSCRIBE news");
    int published = 0;
    do {
      assertTrue(published++ < 100, "the subscriber is still connected");
      bystander.sendWords("PUBLISH", "news", MEGABYTE);
    } while (bystander.read().equals(":1"));
    assertTrue(published > 32, "closed after " + published);
  }

  @Test
  void aClientThatOnlySendsIsClosed() throws IOException {
    start();
    assertThrows(
        IOException.class,
        () -> {
          for (int i = 0; i < 200; i++) {
            client.sendWords("ECHO", MEGABYTE);
          }
        });
  }

  @Test
  void halfSentCommandsOfAllClientsShareALimit() throws Exception {
    start(100, 1 << 20);
    for (int i = 0; i < 60; i++) {
      server.connect().send("*2\r\n$4\r\nECHO\r\n$50000\r\n" + "x".repeat(40_000));
    }
    Conditions.await("closed clients", () -> bystander.info("evicted_clients") >= 30);
    assertTrue(bystander.info("mem_clients_normal") <= 1 << 20);
  }

  @Test
  void largeWritesOfManyClientsWaitForEachOtherAndShareTheLimit() throws Exception {
    start(100, 20 << 20);
    server.node().hold();
    int started = server.node().started();
    List<RawClient> writers = new ArrayList<>();
    for (int i = 1; i <= 6; i++) {
      writers.add(server.connect());
      writers.get(i - 1).sendWords("RPUSH", "list", MEGABYTE.repeat(3));
      long held = i * (3L << 20);
      Conditions.await("the command", () -> bystander.info("mem_clients_normal") >= held);
    }
    server.node().awaitStarted(started + 1);
    assertEquals(started + 1, server.node().started());
    server.node().release();
    for (RawClient writer : writers) {
      writer.expectStartOfLine(":");
    }
    assertEquals(":6", bystander.call("LLEN list"));
  }

  @Test
  void aTransactionThatIsTooLongIsDiscarded() throws IOException {
    start();
    client.send("MULTI\r\n");
    client.sendWords("SET", "k", MEGABYTE.repeat(8));
    client.sendWords("SET", "k", MEGABYTE.repeat(8));
    client.send("EXEC\r\n");
    client.expectStartOfLine("+OK\r\n+QUEUED\r\n-ERR a transaction with its watched keys may have");
    client.expectStartOfLine("-EXECABORT");
    assertEquals(":0", client.call("EXISTS k"));
  }
}
