package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the parts of client tracking that a conversation with Redis cannot show. */
@Tag("real-time")
class TrackingTest {
  static final String ALL_KEYS = ">2\r\n$10\r\ninvalidate\r\n_\r\n";

  @TempDir Path directory;
  private FakeServer server;
  private RawClient writer;

  @BeforeEach
  void start() throws IOException {
    server = FakeServer.start(directory, FakeServer.options("", false, 10, 8 << 20));
    writer = server.connect();
    writer.call("PING");
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  /** Switches a client to RESP3, and turns its tracking on. */
  static RawClient track(RawClient client, String options) throws IOException {
    client.send("HELLO 3\r\nCLIENT TRACKING on " + options + "\r\n");
    client.expect("%7\r\n");
    for (int i = 0; i < 14; i++) {
      client.read();
    }
    client.expect("+OK\r\n");
    return client;
  }

  static String invalidation(String key) {
    return ">2\r\n$10\r\ninvalidate\r\n*1\r\n$" + key.length() + "\r\n" + key + "\r\n";
  }

  @Test
  void aMessageNeverOvertakesTheReplyThatItInvalidates() throws Exception {
    RawClient reader = track(server.connect(), "");
    server.node().hold();
    int started = server.node().started();
    reader.send("EXISTS b\r\n"); // Another group, whose barrier delays the later replies.
    server.node().awaitStarted(started + 1);
    server.node().resume();
    reader.send("EVAL \"return redis.call('get',KEYS[1])\" 1 a\r\n");
    Conditions.await("the read", () -> server.info("tracking_total_keys") == 1);
    assertEquals("+OK", writer.call("SET a 1"));
    server.node().release();
    reader.expect(":0\r\n_\r\n" + invalidation("a"));
  }

  @Test
  void aReadBehindOwnWritesStaysTrackedWithNoloop() throws IOException {
    RawClient reader = track(server.connect(), "NOLOOP");
    reader.send("GET a\r\nSET a 1\r\nGET a\r\n");
    reader.expect("_\r\n+OK\r\n$1\r\n1\r\n");
    writer.call("SET a 2");
    reader.expect(invalidation("a"));
  }

  @Test
  void cachingAppliesToOneCommandOfAPipeline() throws IOException {
    RawClient reader = track(server.connect(), "OPTOUT");
    reader.send("GET a\r\nCLIENT CACHING no\r\nGET b\r\nGET c\r\n");
    reader.expect("_\r\n+OK\r\n_\r\n_\r\n");
    writer.repeat(3, 1, i -> List.of("SET", "bac".substring(i, i + 1), "1"));
    assertEquals(0, server.info("tracking_total_keys"));
    reader.send("PING\r\n");
    reader.expect(invalidation("a") + invalidation("c") + "+PONG\r\n");
  }

  @Test
  void aBlockedClientReceivesMessages() throws Exception {
    RawClient reader = track(server.connect(), "");
    assertEquals("_", reader.call("GET a\r\nBLPOP jobs 0"));
    Conditions.await("a blocked client", () -> server.info("blocked_clients") == 1);
    writer.call("SET a 1");
    reader.expect(invalidation("a"));
  }

  @Test
  void aMessageNeverOvertakesTheReplyOfABlockedCommand() throws Exception {
    RawClient reader = track(server.connect(), "");
    assertEquals("_", reader.call("GET a"));
    writer.call("RPUSH jobs 1");
    server.node().hold();
    int started = server.node().started();
    reader.send("BLPOP jobs 0\r\n");
    server.node().awaitStarted(started + 1);
    server.node().resume();
    writer.call("SET a 1");
    Conditions.await("the message", () -> server.info("tracking_total_keys") == 0);
    server.node().release();

    reader.expect("*2\r\n$4\r\njobs\r\n$1\r\n1\r\n" + invalidation("a"));
  }

  @Test
  void aMessageWaitsOnlyForTheAttemptOfABlockedCommand() throws Exception {
    RawClient reader = track(server.connect(), "");
    assertEquals("_", reader.call("GET a"));
    server.node().hold();
    int started = server.node().started();
    reader.send("BLPOP jobs 0\r\n");
    server.node().awaitStarted(started + 1);
    server.node().resume();
    writer.call("SET a 1");
    server.node().release();

    reader.expect(invalidation("a"));
  }

  @Test
  void expiryInvalidatesAKey() throws IOException {
    RawClient reader = track(server.connect(), "NOLOOP");
    reader.send("MULTI\r\nSET a 1 PX 1\r\nGET a\r\nEXEC\r\n");
    reader.expect("+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n+OK\r\n$1\r\n1\r\n" + invalidation("a"));
  }

  @Test
  void evictionInvalidatesAKeyEvenIfTheReaderCausesIt() throws IOException {
    RawClient reader = track(server.connect(), "NOLOOP");
    reader.send(
        "SET a 1\r\nEXISTS a\r\nCONFIG SET maxmemory 1 maxmemory-policy allkeys-random\r\n");
    reader.expect("+OK\r\n:1\r\n+OK\r\n" + invalidation("a"));
  }

  @Test
  void aLoadedCheckpointInvalidatesAllKeys() throws Exception {
    RawClient reader = track(server.connect(), "");
    assertEquals("_", reader.call("GET a"));
    Path files = Files.createDirectory(directory.resolve("checkpoint"));
    try (Checkpoint.Snapshot snapshot = server.node().checkpointOf(0).capture()) {
      snapshot.writeTo(files);
    }
    server.node().checkpointOf(0).restore(server.node().databaseOf(0).executedUpTo(), files);
    reader.expect(ALL_KEYS);
  }

  @Test
  void aFullTableInvalidatesItsOldestKeys() throws IOException {
    RawClient reader = track(server.connect(), "NOLOOP");
    String padding = "k".repeat(60_000);
    for (int i = 0; i < 17; i++) { // The table has 1 MiB.
      assertEquals("_", reader.call("GET " + i + padding));
    }
    assertEquals("_", reader.call("GET 17" + padding));
    reader.expect(invalidation(0 + padding));
    assertEquals(17, server.info("tracking_total_keys"));
    reader.call("CLIENT TRACKING off");
    assertEquals(0, server.info("tracking_total_keys"));
  }

  @Test
  void tooManyWaitingMessagesBecomeOne() throws Exception {
    RawClient reader = track(server.connect(), "BCAST");
    server.node().hold();
    int started = server.node().started();
    reader.send("EXISTS b\r\n");
    server.node().awaitStarted(started + 1);
    server.node().resume();
    writer.call("SET first 1");
    writer.repeat(40, 1, i -> List.of("SET", i + "k".repeat(60_000), "1"));
    server.node().release();
    reader.expect(":0\r\n" + invalidation("first") + ALL_KEYS);
    assertEquals("+PONG", reader.call("PING"));
  }

  @Test
  void aClientLearnsThatItsReceiverIsGone() throws Exception {
    RawClient receiver = server.connect();
    String id = receiver.call("CLIENT ID").substring(1);
    RawClient reader = track(server.connect(), "REDIRECT " + id);
    assertEquals("_", reader.call("GET a"));
    receiver.close();
    Conditions.await(
        "the end of the receiver",
        () -> writer.call("CLIENT TRACKING off REDIRECT " + id).startsWith("-"));
    writer.call("SET a 1");
    reader.expect(">2\r\n$21\r\ntracking-redir-broken\r\n:" + id + "\r\n");
    String list = writer.call("CLIENT LIST");
    assertTrue(list.contains(" flags=tR ") && list.contains(" redir=" + id + " "), list);
    reader.close();
    Conditions.await("the end of the tracking", () -> server.info("tracking_clients") == 0);
  }

  @Test
  void aTransactionCannotChangeTheTracking() throws IOException {
    for (String command : List.of("TRACKING on", "CACHING yes")) {
      writer.send("MULTI\r\nCLIENT " + command + "\r\nDISCARD\r\n");
      writer.expect("+OK\r\n-ERR Command not allowed inside a transaction\r\n+OK\r\n");
    }
  }
}
