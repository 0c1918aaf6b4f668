package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Status;
import io.github.skywalker.examples.journey.commands.Glob;
import io.github.skywalker.examples.journey.keyspace.ServerSession;
import io.github.skywalker.examples.journey.keyspace.SubscriptionKind;
import io.github.skywalker.examples.journey.keyspace.Topic;
import io.github.skywalker.examples.journey.store.SessionUpdate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a server registers its subscribers and blocked moves in three groups. */
@Tag("extended")
@Tag("real-time")
class ClientRegistryTest {
  /** A key of each group. */
  private static final List<String> KEYS = List.of("b", "c", "a");

  @TempDir Path directory;
  private FakeServer server;
  private FakeNode node;
  private RawClient client;

  @BeforeEach
  void start() throws IOException {
    start(false);
  }

  private void start(boolean redirect) throws IOException {
    server = FakeServer.start(directory, FakeServer.options("", redirect, 100, 256 << 20));
    node = server.node();
    client = server.connect();
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  private String receiversInEachGroup(String channel) throws IOException {
    StringBuilder counts = new StringBuilder();
    for (String key : KEYS) {
      counts.append(
          client.call("EVAL \"return redis.call('publish',ARGV[1],1)\" 1 " + key + " " + channel));
    }
    return counts.toString();
  }

  private RawClient block(String line) throws Exception {
    long before = server.info("blocked_clients");
    RawClient blocked = server.connect();
    blocked.send(line + "\r\n");
    Conditions.await(line, () -> server.info("blocked_clients") == before + 1);
    return blocked;
  }

  private ServerSession session(int group) {
    return ServerSession.allIn(node.databaseOf(group).notes()).get(1);
  }

  @Test
  void scriptsOfAllGroupsAndTransactionsCountAConfirmedSubscription() throws Exception {
    RawClient subscriber = server.connect();
    subscriber.call("SUBSCRIBE news");
    client.send("MULTI\r\nSET a 1\r\nPUBSUB NUMSUB news\r\nPUBLISH news 1\r\nEXEC\r\n");
    client.expect("+OK\r\n" + "+QUEUED\r\n".repeat(3));
    assertEquals("*3 +OK *2 $4 news :1 :1", client.read());
    assertEquals(":1:1:1", receiversInEachGroup("news"));

    subscriber.close();
    Conditions.await("the end", () -> receiversInEachGroup("news").equals(":0:0:0"));
  }

  @Test
  void aCountedMessageFollowsTheConfirmationThatWaitsForAnotherGroup() throws Exception {
    RawClient subscriber = server.connect();
    subscriber.call("SUBSCRIBE first");
    node.hold();
    int started = node.started();
    subscriber.send("SUBSCRIBE news\r\n");
    node.awaitStarted(started + 1);
    node.releaseOne(); // The barrier.
    node.awaitStarted(started + 1 + FakeServer.GROUPS);
    node.releaseOne(); // The update of group 0.
    node.resume();

    assertEquals(":1", client.call("PUBLISH news 1"));
    node.release();
    assertEquals("*3 $9 subscribe $4 news :2", subscriber.read());
    assertEquals("*3 $7 message $4 news $1 1", subscriber.read());
  }

  @Test
  void aFailedUpdateIsRepeated() throws Exception {
    node.refuseNext(Status.TIMEOUT);
    server.connect().call("SUBSCRIBE news");
    assertEquals(":1:1:1", receiversInEachGroup("news"));
  }

  @Test
  void aServerAnswersASuspicionAndReplacesALostSession() throws Exception {
    server.connect().call("SUBSCRIBE news");
    RawClient mover = block("BLMOVE {a}1 {a}2 LEFT RIGHT 0");
    long token = session(0).token();
    node.propose(0, SessionUpdate.suspect(1, token)).join();
    node.propose(1, SessionUpdate.close(1, session(1).token())).join();
    node.propose(2, SessionUpdate.close(1, session(2).token())).join();

    assertTrue(mover.read().startsWith("-UNKNOWN"));
    Conditions.await("the answer", () -> !session(0).isSuspected());
    Conditions.await("all groups", () -> receiversInEachGroup("news").equals(":1:1:1"));
    assertEquals(token, session(0).token());
  }

  @Test
  void aServerRemovesTheSubscribersFromBeforeItsStart() throws Exception {
    SessionUpdate.Change old =
        new SessionUpdate.Change(
            1, 0, false, Map.of(new Topic(SubscriptionKind.CHANNEL, "news"), 5), List.of());
    node.propose(1, SessionUpdate.change(1, 42, old)).join();
    Conditions.await("no subscriber", () -> receiversInEachGroup("news").equals(":0:0:0"));
  }

  @Test
  void theMasterEndsTheSessionOfAServerThatDoesNotAnswer() throws Exception {
    SessionUpdate.Change other =
        new SessionUpdate.Change(
            1, 0, false, Map.of(new Topic(SubscriptionKind.CHANNEL, "news"), 5), List.of());
    node.propose(0, SessionUpdate.change(2, 42, other)).join();
    Conditions.await("no subscriber", () -> client.call("PUBLISH news 1").equals(":0"));
  }

  @Test
  void aServerWithRedirectReportsItsOwnSubscribersForClientsThatAddThem() throws Exception {
    server.close();
    start(true);
    server.connect().call("SUBSCRIBE news");
    node.stepDown(); // So the other session stays.
    SessionUpdate.Change other =
        new SessionUpdate.Change(
            1, 0, false, Map.of(new Topic(SubscriptionKind.CHANNEL, "news"), 5), List.of());
    node.propose(0, SessionUpdate.change(2, 42, other)).join();
    assertEquals("*2 $4 news :1", client.call("PUBSUB NUMSUB news"));
    assertEquals(":6", client.call("PUBLISH news 1"));
  }

  @Test
  void subscriptionsBeyondTheLimitsAreRefused() throws IOException {
    client.sendWords("SUBSCRIBE", "c".repeat(70_000));
    client.expectStartOfLine("-ERR a channel or pattern can have at most");
    client.sendWords("PSUBSCRIBE", "*" + "c".repeat(257));
    client.expectStartOfLine("-" + Glob.TOO_COMPLEX);
    client.sendWords(
        IntStream.range(0, 80)
            .mapToObj(i -> i == 0 ? "PSUBSCRIBE" : i + "c".repeat(60_000))
            .toArray(String[]::new));
    client.expectStartOfLine("-ERR the patterns on this server would exceed");
    assertEquals(":0", client.call("PUBSUB NUMPAT"));
  }

  @Test
  void chainedMovesHaveEndedWhenThePushIsAcknowledged() throws Exception {
    RawClient last = block("BRPOPLPUSH {a}2 {a}3 0");
    RawClient first = block("BLMOVE {a}1 {a}2 LEFT RIGHT 0");
    client.send("RPUSH {a}1 x\r\nLRANGE {a}3 0 -1\r\n");
    assertEquals(":1", client.read());
    assertEquals("*1 $1 x", client.read());
    assertEquals("$1 x", first.read());
    assertEquals("$1 x", last.read());
  }

  @Test
  void popsAndMovesAreServedInTheOrderOfTheirArrival() throws Exception {
    List<RawClient> blocked = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      blocked.add(block(i % 3 == 1 ? "BLPOP {a}1 0" : "BLMOVE {a}1 {a}2 LEFT RIGHT 0"));
    }
    client.call("RPUSH {a}1 0 1 2 3 4 5");
    for (int i = 0; i < blocked.size(); i++) {
      assertTrue(blocked.get(i).read().endsWith("$1 " + i));
    }
  }

  @Test
  void aMoveThatHasEndedTakesNoElement() throws Exception {
    assertEquals("*-1", client.call("BLMOVE {a}1 {a}2 LEFT RIGHT 0.01"));
    block("BLMOVE {a}1 {a}2 LEFT RIGHT 0").close();
    Conditions.await("the end", () -> server.info("blocked_clients") == 0);
    client.call("RPUSH {a}1 x");
    assertEquals(":1", client.call("LLEN {a}1"));
  }

  @Test
  void anElementReturnsIfItsReplyCannotBeFetched() throws Exception {
    RawClient mover = block("BLMOVE {a}1 {a}2 LEFT RIGHT 0");
    Conditions.await("all sessions", () -> session(0) != null && session(1) != null);
    node.hold();
    int started = node.started();
    client.send("RPUSH {a}1 x\r\n");
    node.awaitStarted(started + 1);
    node.refuseNext(Status.TIMEOUT);
    node.release();

    assertEquals(":1", client.read());
    assertTrue(mover.read().startsWith("-UNKNOWN"));
    Conditions.await("the element", () -> client.call("LLEN {a}1").equals(":1"));
    assertEquals(":0", client.call("LLEN {a}2"));
  }
}
