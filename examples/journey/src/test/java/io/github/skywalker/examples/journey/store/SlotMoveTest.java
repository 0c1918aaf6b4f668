package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Ascii;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.SlotMove;
import io.github.skywalker.examples.journey.keyspace.Slots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves slots between two groups step by step, without nodes. */
@Tag("extended")
@Tag("real-time")
class SlotMoveTest {

  /** Hash tags of the first slots that move from group 0 to group 1, and of one that stays. */
  private static final String MOVING = tagOf(8200);

  private static final String LATER = tagOf(16_000);
  private static final String STAYING = tagOf(5);

  @TempDir Path directory;

  private SlotGroup first;
  private SlotGroup second;

  private static String tagOf(int slot) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "{" + i + "}")
        .filter(tag -> Slots.of(Bytes.of(tag)) == slot)
        .findFirst()
        .orElseThrow();
  }

  @BeforeEach
  void found() throws IOException {
    first = new SlotGroup(directory.resolve("first"));
    second = new SlotGroup(directory.resolve("second"));
    first.step(SlotSteps.found(1, 3));
  }

  @AfterEach
  void close() throws IOException {
    first.close();
    second.close();
  }

  private void request(int groups) throws IOException {
    assertEquals("", first.step(SlotSteps.request(groups)));
    assertEquals("", second.step(SlotSteps.plan(1, first.state().plan())));
  }

  private Mover grow() throws IOException {
    request(2);
    return new Mover(first, second, 0);
  }

  @Test
  void onlyTheOwnerInTheLogExecutesCommandsAndReads() throws IOException {
    String get = "GET " + MOVING;
    int slot = Slots.of(Bytes.of(MOVING));
    first.run("SET " + MOVING + " 1");
    Mover mover = grow();

    mover.until(SlotMove.Phase.SEALED);
    assertNull(first.run(get));
    assertNull(second.run(get));
    assertEquals("1", first.run("INCR " + STAYING));
    assertEquals("1", first.run("INCR " + LATER));
    assertEquals("[]", second.run(SlotScope.EACH_READ, "KEYS *"));
    assertEquals("0", second.run(SlotScope.EACH_READ, "DBSIZE"));

    mover.until(SlotMove.Phase.ADOPTED);
    assertEquals("2", second.run("INCR " + MOVING));
    assertNull(first.run(get));
    assertNull(first.read(RoutedReads.Kind.RESP2, slot, get));
    assertEquals("2", first.run(SlotScope.EACH_READ, "DBSIZE"));
    // A server that names the wrong slot gets no further.
    assertEquals("TRYAGAIN a key belongs to another group", first.run(SlotScope.NONE, get));
    assertTrue(first.read(RoutedReads.Kind.RESP2, SlotScope.NONE, get).contains("another group"));
  }

  @Test
  void aPartForManySlotsIsReturnedAfterAnyChangeOfTheState() throws IOException {
    Proposal both =
        new Proposal()
            .add(Replica.words("INCR", MOVING), false)
            .add(Replica.words("INCR", STAYING), false);
    long version = first.state().version();
    assertEquals(":1\r\n:1\r\n", first.route(SlotScope.UNCHANGED, version, both).toString());

    request(2);
    assertNull(first.route(SlotScope.UNCHANGED, version, both));
    assertEquals("2", first.run("INCR " + STAYING));
  }

  @Test
  void aCommandCannotOvertakeOneThatAFailedAttemptHasReturned() throws IOException {
    Mover mover = grow();
    long fence = first.state().fence();
    mover.until(SlotMove.Phase.FROZEN);
    first.step(mover.steps.abort());

    Proposal later = new Proposal().add(Replica.words("INCR", MOVING), false);
    assertNull(first.route(Slots.of(Bytes.of(MOVING)), fence, later));
    assertEquals("1", first.run("INCR " + MOVING));
  }

  @Test
  void anUndoneScriptKeepsLargeValuesThatMoveOrHaveArrived() throws IOException {
    String value = "v".repeat(600);
    String script = "EVAL redis.call('lpop',KEYS[1])redis.call('del',KEYS[1])collectgarbage() 1 ";
    first.run("RPUSH " + MOVING + " " + value + " " + value);
    String elements = first.run("LRANGE " + MOVING + " 0 -1");
    Mover mover = grow();
    mover.until(SlotMove.Phase.FROZEN);
    first.step(mover.steps.thaw());
    assertTrue(first.run(script + MOVING).endsWith("no effect."));
    mover.finish();
    assertTrue(second.run(script + MOVING).endsWith("no effect."));

    assertEquals(elements, second.run("LRANGE " + MOVING + " 0 -1"));
    second.assertEqualReplicas();
  }

  @Test
  void thawedSlotsAreServedAndTheirNewChangesAreCopied() throws IOException {
    first.run("SET " + MOVING + " 1");
    Mover mover = grow();
    long fence = first.state().fence();
    mover.until(SlotMove.Phase.FROZEN);
    assertEquals("", first.step(mover.steps.thaw()));
    Proposal later = new Proposal().add(Replica.words("INCR", MOVING), false);
    assertNull(first.route(Slots.of(Bytes.of(MOVING)), fence, later));
    assertEquals("2", first.run("INCR " + MOVING));
    assertNotEquals("", first.step(mover.steps.release()));
    mover.finish();
    assertEquals("3", second.run("INCR " + MOVING));
  }

  @Test
  void aReplicaThatStillShowsAnEarlierFreezeDoesNotSeal() throws IOException {
    Mover mover = grow();
    mover.until(SlotMove.Phase.FROZEN);
    // Another member has answered a thaw and the next freeze.
    mover.export.frozenAt(first.state().fence() + 1);
    assertEquals("", second.step(mover.export.next()));
    assertFalse(mover.export.isSealed());

    first.step(mover.steps.thaw());
    first.run("SET " + MOVING + " 1");
    first.step(mover.steps.freeze());
    assertEquals("", second.step(mover.export.next()));
    assertTrue(mover.export.isSealed());
    mover.finish();
    assertEquals("2", second.run("INCR " + MOVING));
  }

  @Test
  void longEntriesThatAreTrimmedDuringTheCopyLeaveNoRecords() throws IOException {
    String words = " field " + "v".repeat(600);
    for (int id = 1; id <= 2500; id++) {
      first.run("XADD " + MOVING + " " + id + words);
    }
    Mover mover = grow();
    mover.until(SlotMove.Phase.FROZEN);
    first.step(mover.steps.thaw());
    assertEquals("2500", first.run("XTRIM " + MOVING + " MAXLEN 0"));
    // This entry lies within the deleted range.
    assertEquals("OK", first.run("XSETID " + MOVING + " 1"));
    first.run("XADD " + MOVING + " 2000" + words);
    String entries = first.run("XRANGE " + MOVING + " - +");
    long parts = first.parts();
    mover.finish();

    assertEquals(entries, second.run("XRANGE " + MOVING + " - +"));
    assertEquals(parts, second.parts());
    second.assertEqualReplicas();
  }

  @Test
  void aLargeCollectionThatChangesIsFrozenOnlyForItsLastChanges() throws IOException {
    for (int i = 0; i < 10; i++) {
      first.run("RPUSH " + MOVING + (" " + "x".repeat(100)).repeat(2000));
    }
    Mover mover = grow();
    int length = 20_000;
    while (first.run("LPUSH " + MOVING + " " + length) != null) {
      length++;
      mover.step();
    }
    int before = mover.batches;
    mover.until(SlotMove.Phase.ADOPTED);

    assertTrue(before > 5, "batches before the freeze: " + before);
    assertEquals(before + 1, mover.batches);
    assertEquals("" + length, second.run("LLEN " + MOVING));
    assertTrue(second.run("LINDEX " + MOVING + " 0").contains("" + (length - 1)));
  }

  @Test
  void watchNoticesChangesInBothGroups() throws IOException {
    for (int i = 0; i < 50; i++) {
      first.run("SET " + MOVING + "changed 1");
    }
    first.run("SET " + MOVING + "same 1");
    Mover mover = grow();
    int slot = Slots.of(Bytes.of(MOVING));
    Map<String, Long> tokens = new HashMap<>();
    for (String name : List.of("same", "changed", "removed")) {
      tokens.put(name, first.replicas[0].database().watch(0, Bytes.of(MOVING + name)));
    }
    first.run("SET " + MOVING + "removed 1");
    first.run("DEL " + MOVING + "removed");
    mover.finish();
    second.run("SET " + MOVING + "changed 2");

    for (Map.Entry<String, Long> token : tokens.entrySet()) {
      Proposal watch = new Proposal().watch(Bytes.of(MOVING + token.getKey()), token.getValue());
      assertEquals(
          !token.getKey().equals("same"),
          second.route(slot, second.state().fence(), watch).isAborted(),
          token.getKey());
    }
  }

  @Test
  void aKeyThatHasExpiredDoesNotReturnInAGroupWhoseTimeIsBehind() throws IOException {
    first.run("SET " + MOVING + " 1 PX 100");
    first.time += 200;
    grow().finish();
    assertEquals("0", second.run("EXISTS " + MOVING));
  }

  @Test
  void settingsAndScriptsReachANewGroupAndNoKeyIsEvictedForTheNewShares() throws IOException {
    String sha = first.run(SlotScope.EACH, "SCRIPT LOAD return(7)").replaceAll("[^0-9a-f]", "");
    for (int i = 0; i < 300; i++) {
      first.run("SET key" + i + " " + "x".repeat(1000));
    }
    first.run(SlotScope.EACH, "CONFIG SET maxmemory 500000 maxmemory-policy allkeys-lru");
    Mover mover = grow();
    while (!mover.isDone()) {
      first.run("SET " + STAYING + " 1");
      mover.step();
    }

    assertEquals(first.replicas[0].database().settings(), second.replicas[0].database().settings());
    assertEquals("7", second.run("EVALSHA " + sha + " 1 " + MOVING));
    assertEquals(0, first.replicas[0].database().usage().evictedKeys());
  }

  @Test
  void otherDatabasesMustBeEmptyAndStayEmpty() throws IOException {
    Proposal inOne = new Proposal().in(1).add(Replica.words("SET", "a", "1"), false);
    first.route(SlotScope.ALL, 0, inOne);
    assertTrue(first.step(SlotSteps.request(2)).contains("database 1 has 1"));

    first.run("FLUSHDB");
    first.run("SWAPDB 0 1");
    first.run("RENAME a " + MOVING);
    Mover mover = grow();
    assertTrue(
        first
            .route(SlotScope.ALL, first.state().fence(), inOne)
            .refusal()
            .contains("only database 0"));
    assertTrue(first.step(SlotSteps.request(3)).contains("has not ended"));
    mover.finish();
    assertEquals("2", second.run("INCR " + MOVING));
  }

  @Test
  void flushAllEndsACopyAndWaitsForASealedOne() throws IOException {
    first.run("SET " + MOVING + " 1");
    Mover mover = grow();
    mover.until(SlotMove.Phase.SEALED);

    assertNull(second.run(SlotScope.EACH, "FLUSHALL"));
    assertNotNull(first.run(SlotScope.EACH, "FLUSHALL"));
    assertNotEquals("", first.step(mover.steps.release()));
    mover.finish();
    assertEquals("0", second.run("EXISTS " + MOVING));
  }

  /** A crash can leave one value of the mover on its way, which is executed at any later time. */
  @Test
  void crashesAndLateStepsLoseNothing() throws Exception {
    long seed = Long.getLong("seed", System.nanoTime() % 1_000_000);
    Random random = new Random(seed);
    try (Replica model = new Replica(directory.resolve("model"), Replica.LARGE_CACHE)) {
      for (int i = 0; i < 150; i++) {
        compare(model, command(random), seed);
      }
      for (int groups : new int[] {2, 1}) {
        request(groups);
        moveWithCrashes(
            groups == 2 ? first : second, groups == 2 ? second : first, model, random, seed);
        first.step(SlotSteps.plan(0, first.state().plan().done()));
        compareAll(model, seed);
      }
    }
    for (String key : keys()) {
      first.run("DEL " + key);
    }
    assertEquals(0, first.parts() + second.parts(), "records that are left; seed " + seed);
    assertEquals(
        0,
        first.replicas[0].database().usage().usedBytes()
            + second.replicas[0].database().usage().usedBytes());
  }

  private void moveWithCrashes(
      SlotGroup source, SlotGroup target, Replica model, Random random, long seed)
      throws Exception {
    List<Map.Entry<SlotGroup, byte[]>> late = new ArrayList<>();
    Mover mover = new Mover(source, target, 0);
    while (!mover.isDone()) {
      mover.isLate = random::nextBoolean;
      int draw = random.nextInt(100);
      if (draw < 3) {
        byte[] value = mover.next();
        late.add(Map.entry(mover.addressee, value));
        mover.end();
        (random.nextBoolean() ? source : target).restart(random.nextInt(2));
        if (draw == 0) {
          target.transfer();
        }
        source.assertEqualReplicas();
        target.assertEqualReplicas();
        mover = new Mover(source, target, random.nextInt(2));
      } else if (draw < 5 && !late.isEmpty()) {
        Map.Entry<SlotGroup, byte[]> value = late.remove(random.nextInt(late.size()));
        if (value.getKey().step(value.getValue()).isEmpty()) {
          mover.end();
          mover = new Mover(source, target, mover.replica);
        }
      } else if (draw < 50) {
        compare(model, command(random), seed);
      } else {
        mover.step();
      }
    }
    mover.end();
  }

  private static List<String> keys() {
    return Stream.of(MOVING, LATER, STAYING)
        .flatMap(
            tag -> Stream.of("string", "list", "hash", "zset", "stream", "other").map(tag::concat))
        .toList();
  }

  private static String command(Random random) {
    String tag = List.of(MOVING, LATER, STAYING).get(random.nextInt(3));
    String value = "v".repeat(random.nextInt(10) == 0 ? 5000 : 40) + random.nextInt();
    int from = random.nextInt(1000);
    String pairs =
        IntStream.range(from, from + 100)
            .mapToObj(i -> " " + i + " " + i + value)
            .collect(Collectors.joining());
    return switch (random.nextInt(24)) {
      case 0, 1, 2 -> "RPUSH " + tag + "list" + pairs;
      case 3, 4 -> "LPOP " + tag + "list 90";
      case 5, 6, 7 -> "HSET " + tag + "hash" + pairs;
      case 8, 9 -> "HDEL " + tag + "hash" + pairs;
      case 10, 11, 12 -> "ZADD " + tag + "zset" + pairs;
      case 13 -> "ZREMRANGEBYRANK " + tag + "zset 10 90";
      case 14 -> "SETRANGE " + tag + "string " + random.nextInt(1_200_000) + " " + value;
      case 15 -> "RENAME " + tag + "zset " + tag + "other";
      case 16 -> "COPY " + tag + "hash " + tag + "other REPLACE";
      case 17 -> "DEL " + tag + (random.nextBoolean() ? "other" : "list");
      case 18 -> "PEXPIRE " + tag + "hash " + (1 + from);
      case 19, 20 -> "XADD " + tag + "stream MAXLEN 20 *" + pairs;
      case 21 -> "XGROUP CREATE " + tag + "stream readers 0 MKSTREAM";
      case 22 -> "XREADGROUP GROUP readers one COUNT 2 STREAMS " + tag + "stream >";
      default -> "ZRANGE " + tag + "zset 0 20";
    };
  }

  /** Sends a command to both groups. At most one executes it, with the reply of a single group. */
  private void compare(Replica model, String line, long seed) throws IOException {
    String one = first.run(line);
    String other = second.state() == null ? null : second.run(line);
    String what = Ascii.truncate(line, 60, "...") + "; seed " + seed;
    assertTrue(one == null || other == null, what);
    if (one != null || other != null) {
      assertTrue(model.run(line).equals(one == null ? other : one), what);
    }
  }

  private void compareAll(Replica model, long seed) throws IOException {
    for (String key : keys()) {
      assertTrue(first.run("TYPE " + key) != null || second.run("TYPE " + key) != null);
      for (String read :
          List.of(
              "GET %s",
              "LRANGE %s 0 -1",
              "HGETALL %s",
              "HGET %s 500",
              "ZRANGE %s 0 -1 WITHSCORES",
              "XINFO STREAM %s FULL",
              "PEXPIRETIME %s")) {
        compare(model, read.replace("%s", key), seed);
      }
    }
    first.assertEqualReplicas();
    second.assertEqualReplicas();
    assertEquals(
        model.database.usage().usedBytes(),
        first.replicas[0].database().usage().usedBytes()
            + second.replicas[0].database().usage().usedBytes());
  }

  @Test
  void flushallEmptiesADatabaseThatWasSwappedBeforeTheResharding() throws IOException {
    first.run("SWAPDB 0 1");
    first.run("RPUSH " + STAYING + (" " + "x".repeat(100)).repeat(2000));
    grow().finish();

    first.run(SlotScope.EACH, "FLUSHALL");
    assertEquals("[]", first.run(SlotScope.EACH_READ, "KEYS *"));
    assertEquals("1", first.run("RPUSH " + STAYING + " x"));
    first.assertEqualReplicas();
  }

  @Test
  void flushallRestoresNoKeyOfADatabaseThatWasEmptiedForTheResharding() throws IOException {
    first.run("SET key 1");
    first.run("MOVE key 1");
    first.restart(0);
    first.restart(1);
    first.route(SlotScope.ALL, 0, new Proposal().in(1).add(Replica.words("DEL", "key"), false));
    first.restart(1);
    request(2);

    first.run(SlotScope.EACH, "FLUSHALL");
    first.assertEqualReplicas();
  }

  @Test
  void aCommandThatNamesNoKeyGetsItsOwnReplyFromSeveralGroups() throws IOException {
    List<String> lines =
        List.of("OBJECT HELP", "MEMORY STATS", "XINFO HELP", "XREAD STREAMS a", "LMPOP 0 a LEFT");
    List<String> replies = new ArrayList<>();
    for (String line : lines) {
      replies.add(first.run(line));
    }
    grow().finish();

    for (int i = 0; i < lines.size(); i++) {
      assertEquals(replies.get(i), first.run(lines.get(i)), lines.get(i));
    }
    for (String line : List.of("KEYS *", "DBSIZE", "FLUSHDB", "SCRIPT FLUSH", "SWAPDB 0 1")) {
      assertNull(first.run(line), line);
    }
  }
}
