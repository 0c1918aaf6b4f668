package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Status;
import io.github.skywalker.examples.journey.store.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the order, the batches and the waiting of commands. The keys a, b and c are in three
 * groups.
 */
@Tag("real-time")
class PipelineTest {

  @TempDir Path directory;

  private FakeServer server;
  private FakeNode node;
  private RawClient client;

  @BeforeEach
  void start() throws IOException {
    server = FakeServer.start(directory);
    node = server.node();
    client = server.connect();
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  @Test
  void aRandomPipelineHasTheRepliesOfOneCommandAfterTheOther() throws IOException {
    Random random = new Random(1);
    Map<String, String> model = new HashMap<>();
    List<String> expected = new ArrayList<>();
    StringBuilder commands = new StringBuilder();
    for (int i = 0; i < 3000; i++) {
      String key = List.of("a", "b", "c").get(random.nextInt(3));
      String value = i + "x".repeat(random.nextInt(50) == 0 ? 40_000 : 0);
      switch (random.nextInt(8)) {
        case 0, 1, 2 -> {
          commands.append("GET " + key + "\r\n");
          expected.add(bulk(model.get(key)));
        }
        case 3 -> {
          commands.append("MGET a b\r\n");
          expected.add("*2 " + bulk(model.get("a")) + " " + bulk(model.get("b")));
        }
        case 4 -> {
          commands.append("MULTI\r\nGETDEL " + key + "\r\nEXEC\r\n");
          expected.addAll(List.of("+OK", "+QUEUED", "*1 " + bulk(model.remove(key))));
        }
        default -> {
          commands.append("SET " + key + " " + value + "\r\n");
          model.put(key, value);
          expected.add("+OK");
        }
      }
    }
    client.send(commands.toString());
    for (String reply : expected) {
      assertEquals(reply, client.read());
    }
  }

  private static String bulk(String value) {
    return value == null ? "$-1" : "$" + value.length() + " " + value;
  }

  /** Sends a command on a new connection, and returns when the server has begun it. */
  private RawClient begin(String command) throws IOException {
    RawClient own = server.connect();
    assertEquals("+PONG", own.call("PING\r\n" + command));
    return own;
  }

  @ParameterizedTest
  @CsvSource({"SET a 1, +OK", "GET a, $-1"})
  void commandsThatArriveDuringARoundTripShareTheNextOne(String command, String reply)
      throws Exception {
    node.hold();
    List<RawClient> clients = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      clients.add(begin(command));
    }
    int first = node.started();
    node.release();
    for (RawClient each : clients) {
      assertEquals(reply, each.read());
    }
    // Each event loop has its own batches. A read must not use a barrier that began before it.
    assertTrue(first <= Runtime.getRuntime().availableProcessors(), "began " + first);
    assertEquals(2 * first, node.started());
  }

  @Test
  void theHugeRepliesOfOneClientLeaveRoomForTheOthersInItsBatch() throws IOException {
    assertEquals(":500000", client.call("SETRANGE a 499999 x"));
    int eventLoops = Math.min(Runtime.getRuntime().availableProcessors(), 32);
    node.hold();
    for (int i = 0; i < eventLoops; i++) {
      begin("PERSIST a");
    }
    begin("GETEX a\r\n".repeat(140));
    List<RawClient> others = new ArrayList<>();
    for (int i = 0; i < eventLoops; i++) {
      others.add(begin("GETEX a"));
    }
    node.release();
    for (RawClient other : others) {
      other.expect("$500000\r\n");
    }
  }

  @Test
  void loadingACheckpointClosesSubscribersAndWakesBlockedClients(@TempDir Path checkpoint)
      throws Exception {
    assertEquals(":1", client.call("RPUSH b 1"));
    try (var snapshot = node.checkpointOf(0).capture()) {
      snapshot.writeTo(checkpoint);
    }
    assertEquals(":1", client.call("DEL b"));
    int started = node.started();
    RawClient blocked = begin("BLPOP b 0");
    node.awaitStarted(started + 1);
    List<RawClient> subscribers = new ArrayList<>();
    for (String command : List.of("subscribe", "psubscribe", "ssubscribe")) {
      RawClient subscriber = server.connect();
      assertEquals("*3 " + bulk(command) + " $1 b :1", subscriber.call(command + " b"));
      subscribers.add(subscriber);
    }

    node.checkpointOf(0).restore(node.report(0).appliedUpTo(), checkpoint);

    for (RawClient subscriber : subscribers) {
      subscriber.expectEnd();
    }
    assertEquals("*2 $1 b $1 1", blocked.read());
    assertEquals("*3 $9 subscribe $1 c :1", client.call("SUBSCRIBE c"));
    assertEquals(":1", blocked.call("PUBLISH c x"));
    assertEquals("*3 $7 message $1 c $1 x", client.read());
  }

  @Test
  void aPipelineThatAlternatesWritesAndReadsIsOneProposal() throws IOException {
    client.send("SET a 1\r\nGET a\r\n".repeat(50));
    client.expect("+OK\r\n$1\r\n1\r\n".repeat(50));
    assertEquals(1, node.started());
  }

  @Test
  void aMessageIsPublishedAfterTheWritesBeforeIt() throws Exception {
    node.hold();
    RawClient sender = begin("SET a 1\r\nPUBLISH changed a");
    node.awaitStarted(1);
    assertEquals("+PONG", client.call("PING"));
    assertEquals(1, node.started());
    node.release();
    sender.expect("+OK\r\n:0\r\n");
  }

  @Test
  void anExpiredKeyIsMissingForAReadBeforeAWrite() throws Exception {
    assertEquals("+OK", client.call("SET a 1 PX 1"));
    long expired = System.currentTimeMillis() + 2;
    Conditions.await("the expiry", () -> System.currentTimeMillis() > expired);
    client.send("GET a\r\nSET a 2\r\nGET a\r\n");
    client.expect("$-1\r\n+OK\r\n$1\r\n2\r\n");
  }

  @Test
  void blockedClientsAreServedInTheOrderOfTheirArrival() throws IOException {
    RawClient first = begin("BLPOP a 0");
    RawClient second = begin("BLPOP a 0\r\nPING");
    RawClient third = begin("BLPOP a 0");
    assertEquals(":0", client.call("DEL a"));
    assertEquals(":2", client.call("RPUSH a 1 2"));
    assertEquals("*2 $1 a $1 1", first.read());
    assertEquals("*2 $1 a $1 2", second.read());
    assertEquals("+PONG", second.read());
    assertEquals(":1", client.call("RPUSH a 3"));
    assertEquals("*2 $1 a $1 3", third.read());
  }

  @Test
  void aBlockedClientThatHasGoneTakesNoElement() throws Exception {
    begin("BLPOP a 0").close();
    Conditions.await("the end of the client", () -> server.info("blocked_clients") == 0);
    assertEquals(":1", client.call("RPUSH a 1"));
    assertEquals("$1 1", client.call("LPOP a"));
  }

  @Test
  void theLaterCommandsOfABlockedClientThatHasGoneAreDropped() throws IOException {
    RawClient worker = begin("BLPOP a 0\r\nSET done 1");
    worker.endOutput();
    assertEquals("*-1", worker.read());
    worker.expectEnd();
    assertEquals(":0", client.call("EXISTS done"));
  }

  @Test
  void aClientThatClosesItsOutputGetsAllReplies() throws IOException {
    client.send("SET a 1\r\n".repeat(3000) + "GET a\r\nGE");
    client.endOutput();
    client.expect("+OK\r\n".repeat(3000) + "$1\r\n1\r\n");
    client.expectEnd();
  }

  @Test
  void aTransactionAfterAFailedWatchIsNotExecuted() throws IOException {
    client.send("WATCH a b\r\nMULTI\r\nSET a 1\r\nEXEC\r\nGET a\r\n");
    client.expectStartOfLine("-CROSSSLOT");
    client.expect("+OK\r\n+QUEUED\r\n*-1\r\n$-1\r\n");
  }

  @Test
  void aDeleteThatMayHaveHadAnEffectInAnyGroupHasAnUnknownOutcome() throws IOException {
    node.refuseNext(Status.OVERLOADED);
    client.send("DEL a b\r\n");
    client.expectStartOfLine("-UNKNOWN the command was executed in 1 of 2 groups");
    node.refuseNext(Status.OVERLOADED);
    node.refuseNext(Status.TIMEOUT);
    client.send("DEL a b\r\n");
    client.expectStartOfLine("-UNKNOWN group");
  }

  @Test
  @Tag("extended") // The first command waits for five seconds.
  void aServerThatIsStillLoadingAsksItsClientsToTryAgain() throws IOException {
    try (FakeServer loading = FakeServer.startLoading(directory.resolve("loading"))) {
      RawClient own = loading.connect();
      for (String command : List.of("INCR a", "SET a 1", "GET a", "DEL a b", "WATCH a")) {
        assertEquals("-" + Store.LOADING, own.call(command));
      }
      assertEquals("+OK", own.call("MULTI"));
      assertEquals("-" + Store.LOADING, own.call("INCR a"));
    }
  }
}
