package io.github.skywalker.examples.journey.store;

import static io.github.skywalker.examples.journey.keyspace.SubscriptionKind.CHANNEL;
import static io.github.skywalker.examples.journey.keyspace.SubscriptionKind.PATTERN;
import static io.github.skywalker.examples.journey.keyspace.SubscriptionKind.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.commands.Glob;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.MachineVersion;
import io.github.skywalker.examples.journey.keyspace.SubscriptionKind;
import io.github.skywalker.examples.journey.keyspace.Topic;
import io.github.skywalker.examples.journey.server.Resp;
import io.github.skywalker.examples.journey.store.SessionUpdate.Action;
import io.github.skywalker.examples.journey.store.SessionUpdate.Change;
import io.github.skywalker.examples.journey.store.SessionUpdate.MoveRequest;
import io.github.skywalker.examples.journey.store.SessionUpdate.MoveResult;
import io.github.skywalker.examples.journey.store.SessionUpdate.MoveStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the subscribers and the waiting moves that servers register in a group. */
@Tag("extended")
class SessionUpdateTest {
  private static final String PUBLISH = "return redis.call('publish', 'news', 'x')";

  /** A server with a session. */
  private final class Sender {
    final int id;
    final long token;
    long sequence;

    Sender(int id, long token) {
      this.id = id;
      this.token = token;
    }

    byte[] next(Map<Topic, Integer> counts, MoveRequest... requests) {
      sequence++;
      return SessionUpdate.change(
          id, token, new Change(sequence, sequence - 1, false, counts, List.of(requests)));
    }

    boolean set(SubscriptionKind kind, String name, int count) {
      return results(next(Map.of(new Topic(kind, name), count))).isPresent();
    }

    String waitFor(long ticket, String line) {
      return send(
          new MoveRequest(Action.WAIT, ticket, replica.selected, Replica.words(line.split(" "))));
    }

    String send(Action action, long ticket) {
      return send(new MoveRequest(action, ticket));
    }

    String send(MoveRequest request) {
      MoveResult result = results(next(Map.of(), request)).orElseThrow().get(0);
      return result.status() == MoveStatus.SERVED
          ? Resp.parse(Bytes.text(result.reply())).toString()
          : result.status().name();
    }

    void die() {
      replica.execute(SessionUpdate.suspect(id, token));
      replica.execute(SessionUpdate.expire(id, token));
    }
  }

  @TempDir Path directory;
  private final Sender first = new Sender(1, 10);
  private final Sender second = new Sender(2, 20);
  private Replica replica;

  @BeforeEach
  void open() throws IOException {
    replica = new Replica(directory.resolve("one"), Replica.LARGE_CACHE);
    replica.execute(Maintenance.found());
  }

  @AfterEach
  void close() throws IOException {
    replica.close();
  }

  private Optional<List<MoveResult>> results(byte[] value) {
    return SessionUpdate.results((byte[]) replica.execute(value));
  }

  private String lists(String... keys) {
    return Stream.of(keys)
        .map(key -> replica.run("lrange " + key + " 0 -1"))
        .collect(Collectors.joining(" "));
  }

  @Test
  void commandsAndScriptsCountTheSubscribersOfAllServers() throws IOException {
    first.set(CHANNEL, "news", 2);
    first.set(PATTERN, "n*", 1);
    assertEquals("3", replica.run("publish news x"));
    second.set(CHANNEL, "news", 1);
    second.set(CHANNEL, "other", 1);
    second.set(PATTERN, "n*", 4);
    second.set(PATTERN, "x*", 1);
    second.set(SHARD, "news", 7);

    assertEquals("8", replica.call("eval", PUBLISH, "0"));
    assertEquals("7", replica.run("spublish news x"));
    assertEquals("[news, 3, none, 0]", replica.read(true, "pubsub", "numsub", "news", "none"));
    assertEquals(
        "[news, other]", replica.call("eval", "return redis.call('pubsub','channels')", "0"));
    assertEquals("[other]", replica.run("pubsub channels o*"));
    assertEquals("2", replica.run("pubsub numpat"));

    second.set(PATTERN, "x*", 0);
    first.set(CHANNEL, "news", 0);
    assertEquals("1", replica.run("pubsub numpat"));
    assertEquals("6", replica.run("publish news x"));
    replica.run("flushall");
    assertEquals("6", replica.run("publish news x"));
  }

  @Test
  void theNumbersStayRightWhenTheChannelsExceedTheCache() throws IOException {
    Random random = new Random(1);
    int[][] counts = new int[2][200];
    String padding = "c".repeat(20_000);
    for (int step = 0; step < 2000; step++) {
      int channels = 1 + step / 10; // The cache holds 52 of them.
      int server = random.nextInt(2);
      int changed = random.nextInt(channels);
      counts[server][changed] = random.nextInt(3);
      (server == 0 ? first : second).set(CHANNEL, changed + padding, counts[server][changed]);
      if (step % 400 == 100) {
        replica.restart();
      }
      int asked = random.nextInt(channels);
      assertEquals(
          Integer.toString(counts[0][asked] + counts[1][asked]),
          replica.call("publish", asked + padding, "x"));
    }
  }

  @Test
  void aSessionEndsOnlyIfItsServerDoesNotAnswerTheSuspicion() {
    first.set(CHANNEL, "news", 1);
    second.set(CHANNEL, "news", 2);
    replica.execute(SessionUpdate.suspect(2, second.token));
    replica.execute(second.next(Map.of()));
    replica.execute(SessionUpdate.expire(2, second.token));
    assertEquals("3", replica.run("publish news x"));

    second.die();
    assertEquals("1", replica.run("publish news x"));
    assertFalse(second.set(CHANNEL, "other", 1), "The server must open a new session");
    assertEquals("[news]", replica.run("pubsub channels"));
  }

  @Test
  void aRestartedServerReplacesItsSessionAndLateValuesHaveNoEffect() {
    first.set(CHANNEL, "old", 1);
    byte[] late = first.next(Map.of(new Topic(CHANNEL, "old"), 5));
    Sender restarted = new Sender(1, 11);
    restarted.set(CHANNEL, "news", 1);
    byte[] repeated = restarted.next(Map.of(new Topic(CHANNEL, "news"), 2));
    replica.execute(repeated);
    restarted.set(CHANNEL, "news", 3);

    replica.execute(late);
    replica.execute(repeated);
    first.die();
    assertEquals("[old, 0, news, 3]", replica.run("pubsub numsub old news"));
  }

  @Test
  void aLogOfTheLastReleaseGivesItsOldResults() {
    replica.version = MachineVersion.V0;
    assertEquals("0", replica.call("eval", PUBLISH, "0"));
    assertTrue(
        replica.raw("eval", "return redis.call('pubsub','numpat')", "0").contains("Unknown Redis"));
    replica.run("set " + "a".repeat(5000) + " 1");
    assertEquals("[]", replica.run("keys *" + "a".repeat(1000) + "b"));
  }

  @Test
  void aPatternThatTakesTooLongIsAnError() throws IOException {
    String pattern = "*" + "a".repeat(1000) + "b";
    replica.run("set " + "a".repeat(5000) + " 1");
    assertTrue(replica.run("keys " + pattern).contains(Glob.TOO_COMPLEX));
    assertTrue(replica.read(true, "scan", "0", "match", pattern).contains(Glob.TOO_COMPLEX));

    first.set(PATTERN, "*" + "a".repeat(200) + "b", 1);
    assertTrue(replica.call("publish", "a".repeat(2 << 20), "x").contains("takes too long"));
  }

  @Test
  void aChainOfMovesEndsBeforeTheNextCommand() {
    assertEquals("WAITING", second.waitFor(1, "brpoplpush b c 0"));
    assertEquals("WAITING", first.waitFor(1, "blmove a b left right 0"));
    assertEquals("WAITING", second.waitFor(2, "blmove a d left right 0"));

    Proposal pipeline =
        new Proposal()
            .add(Replica.words("rpush", "a", "x"), false)
            .add(Replica.words("lrange", "c", "0", "-1"), false);
    assertEquals(":1\r\n*1\r\n$1\r\nx\r\n", replica.execute(pipeline.encode()).toString());
    assertEquals("x", first.send(Action.FETCH, 1));
    assertEquals("x", second.send(Action.CANCEL, 1));
    assertEquals("MISSING", second.send(Action.FETCH, 1));
    assertEquals("WAITING", second.send(Action.FETCH, 2));
    assertEquals("RETURNED", second.send(Action.CANCEL, 2));
    replica.run("rpush a y");
    assertEquals("[y] [] [x] []", lists("a", "b", "c", "d"));
  }

  @Test
  void aMoveSeesOnlyTheStateAfterATransactionOrScript() {
    first.waitFor(1, "blmove a b left right 0");
    Proposal steps =
        new Proposal()
            .add(Replica.words("rpush", "a", "x"), false)
            .add(Replica.words("del", "a"), false);
    assertEquals(
        ":1\r\n:1\r\n", replica.execute(new Proposal().addTransaction(steps).encode()).toString());
    replica.call("eval", "redis.call('rpush','a','x') redis.call('set','a','text')", "0");
    assertEquals("WAITING", first.send(Action.FETCH, 1));

    replica.runIn(3, "rpush a y");
    assertEquals("WAITING", first.send(Action.FETCH, 1));
    replica.runIn(0, "swapdb 0 3");
    assertEquals("[] [y]", lists("a", "b"));
  }

  @Test
  void anErrorOfOneMoveLeavesTheElementToTheNext() {
    replica.run("set text 1");
    first.waitFor(1, "blmove a text left right 0");
    first.waitFor(2, "blmove a b left right 0");
    replica.run("rpush a x");
    assertTrue(first.send(Action.FETCH, 1).contains("WRONGTYPE"));
    assertEquals("x", first.send(Action.FETCH, 2));
  }

  @Test
  void theElementsThatADeadServerHasNotFetchedReturnInTheirOrder() {
    replica.run("rpush active other");
    first.waitFor(1, "brpoplpush jobs active 0");
    first.waitFor(2, "brpoplpush jobs active 0");
    first.waitFor(3, "brpoplpush jobs active 0");
    first.waitFor(4, "brpoplpush jobs active 0");
    replica.run("lpush jobs fetched taken one two three");
    assertEquals("fetched", first.send(Action.FETCH, 1));
    replica.run("lrem active 1 taken");

    first.die();
    assertEquals("[three, two, one] [fetched, other]", lists("jobs", "active"));
  }

  @Test
  void anElementThatReturnsGoesToTheNextWaitingMove() {
    first.waitFor(1, "blmove jobs a left right 0");
    second.waitFor(1, "blmove jobs b left right 0");
    replica.run("rpush jobs x");
    first.send(Action.ABANDON, 1);
    assertEquals("[] [] [x]", lists("jobs", "a", "b"));
  }

  @Test
  void movesBeyondTheLimitsAreLeftToTheirServers() {
    String large = "x".repeat(9 << 20);
    for (int i = 1; i <= 3; i++) {
      first.waitFor(i, "blmove list" + i + " list" + (i + 1) + " left right 0");
    }
    replica.call("rpush", "list1", large);
    MoveRequest[] fetches = {
      new MoveRequest(Action.FETCH, 3),
      new MoveRequest(Action.FETCH, 1),
      new MoveRequest(Action.FETCH, 2)
    };
    assertEquals(
        List.of(MoveStatus.RETURNED, MoveStatus.SERVED, MoveStatus.REPEAT),
        results(first.next(Map.of(), fetches)).orElseThrow().stream()
            .map(MoveResult::status)
            .toList());
    assertEquals("1", replica.run("llen list3"));

    String longMove = "blmove " + "k".repeat(60_000) + " b left right 0";
    assertTrue(
        IntStream.range(10, 100)
            .anyMatch(ticket -> first.waitFor(ticket, longMove).equals("RETURNED")));
  }

  @Test
  void aRestartedReplicaAndOneFromACheckpointContinueAlike() throws IOException {
    first.set(CHANNEL, "news", 1);
    second.set(PATTERN, "*", 2);
    second.waitFor(1, "blmove a b left right 0");
    second.waitFor(2, "blmove a c left right 0");
    first.waitFor(1, "blmove a d left right 0");
    replica.run("rpush a x");
    try (Replica copy = new Replica(directory.resolve("two"), Replica.TINY_CACHE)) {
      replica.transferTo(copy, directory);
      copy.restart();
      byte[] fetch = second.next(Map.of(), new MoveRequest(Action.FETCH, 1));
      for (Replica each : List.of(replica, copy)) {
        assertEquals("3", each.call("eval", PUBLISH, "0"));
        each.run("rpush a y");
        assertEquals("[y]", each.run("lrange c 0 -1"));
        assertEquals(
            "$1\r\nx\r\n",
            Bytes.text(
                SessionUpdate.results((byte[]) each.execute(fetch)).orElseThrow().get(0).reply()));
      }
      assertEquals(replica.digest(), copy.digest());
    }
  }
}
