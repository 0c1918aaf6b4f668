package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.StoredParts;
import io.github.skywalker.examples.journey.server.Resp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the properties of streams that a comparison with redis-server cannot show. */
class StreamsTest {
  @TempDir Path directory;
  private Replica replica;

  @BeforeEach
  void open() throws IOException {
    replica = new Replica(directory.resolve("a"), Replica.LARGE_CACHE);
  }

  @AfterEach
  void close() throws IOException {
    replica.close();
  }

  @Test
  void idsAndIdleTimesComeFromTheTimeOfTheLog() {
    assertEquals("1000000-0", replica.run("xadd s * a 1"));
    replica.time -= 500;
    assertEquals("1000000-1", replica.run("xadd s * a 2"));
    replica.run("xgroup create s g 0");
    replica.run("xreadgroup group g first count 1 streams s >");
    replica.time += 70;
    assertEquals("[[1000000-0, first, 70, 1]]", replica.run("xpending s g - + 9"));
    assertEquals("[]", replica.run("xclaim s g second 71 1000000-0 justid"));
    assertEquals("[1000000-0]", replica.run("xclaim s g second 70 1000000-0 justid"));
    replica.time += 5;
    assertEquals(
        "[[name, first, pending, 0, idle, 75], [name, second, pending, 1, idle, 5]]",
        replica.run("xinfo consumers s g"));
    replica.run("xreadgroup group g second streams s 0");
    assertEquals("[[1000000-0, second, 0, 2]]", replica.run("xpending s g - + 9"));
    assertTrue(replica.run("xinfo consumers s g").endsWith("idle, 0]]"));
  }

  @Test
  void aGeneratedIdContinuesInTheNextMillisecondAfterTheHighestSequence() {
    replica.run("xadd s 2000000-18446744073709551615 a 1");
    assertTrue(replica.run("xadd s 2000000-* a 1").contains("equal or smaller"));
    assertEquals("2000001-0", replica.run("xadd s * a 1"));
  }

  @Test
  void anExpiredStreamLosesItsGroupsAndItsLastId() {
    replica.run("xadd s 5 a 1");
    replica.run("xgroup create s g 0");
    replica.run("pexpire s 10");
    replica.time += 11;
    assertEquals("1-0", replica.run("xadd s 1 a 1"));
    assertEquals("[]", replica.run("xinfo groups s"));
    assertEquals("-1", replica.run("ttl s"));
  }

  @Test
  void onlyChangesOfEntriesAbortATransactionThatWatchesAStream() throws IOException {
    replica.run("xadd s 1 a 1");
    byte[] key = Bytes.of("s");
    Proposal watching = new Proposal().watch(key, replica.database.watch(0, key));
    watching.add(Replica.words("xlen", "s"), false);
    replica.run("xgroup create s g 0");
    replica.run("xreadgroup group g c streams s >");
    replica.run("xack s g 1");
    assertEquals(":1\r\n", replica.execute(watching.encode()).toString());
    replica.run("xdel s 1");
    assertEquals("aborted", replica.execute(watching.encode()).toString());
  }

  @Test
  @Tag("extended")
  void aReplyBeyondItsLimitDeliversAndClaimsNothing() {
    String value = "v".repeat(14 << 20);
    replica.run("xgroup create s g 0 mkstream");
    for (int i = 1; i <= 5; i++) {
      replica.call("xadd", "s", "" + i, "f", value);
    }
    assertRefusedWithoutChange("xreadgroup group g c streams s >");
    replica.run("xclaim s g c 0 1 2 3 4 5 force justid");
    assertRefusedWithoutChange("xreadgroup group g c streams s 0");
    assertRefusedWithoutChange("xclaim s g other 0 1 2 3 4 5");
    assertRefusedWithoutChange("xautoclaim s g other 0 0");
  }

  private void assertRefusedWithoutChange(String command) {
    Supplier<String> state =
        () -> replica.run("xinfo groups s") + replica.run("xpending s g - + 9");
    String before = state.get();
    assertTrue(replica.run(command).startsWith("ERR the reply exceeds the limit"), command);
    assertEquals(before, state.get(), command);
  }

  @Test
  void entriesAndNamesHaveLimits() {
    String half = "v".repeat(8 << 20);
    assertTrue(
        replica.call("xadd", "s", "*", half, half).startsWith("ERR the entry has 16777224 bytes"));
    String name = "n".repeat(DataLimits.KEY_BYTES + 1);
    assertTrue(
        replica.call("xgroup", "create", "s", name, "0", "mkstream").startsWith("ERR the name of"));
    assertEquals("0", replica.run("exists s"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void replicasWithDifferentCachesAndHistoriesStayEqual(boolean isLarge) throws IOException {
    StreamGenerator generator = new StreamGenerator(7, isLarge);
    try (Replica restless = new Replica(directory.resolve("b"), 3 * Replica.TINY_CACHE)) {
      for (int i = 1; i <= 3000; i++) {
        restless.time = ++replica.time;
        String[] words = generator.next();
        assertEquals(replica.raw(words), restless.raw(words), Arrays.toString(words));
        if (i % 400 == 0) {
          restless.restart();
        }
        if (i % 1000 == 0) {
          assertEquals(replica.digest(), restless.digest());
          replica.transferTo(restless, directory);
        }
      }
    }
  }

  /**
   * Removes ranges from a stream and single elements from its copy. The trees have three levels.
   */
  @ParameterizedTest
  @ValueSource(longs = {100 * Replica.TINY_CACHE, Replica.LARGE_CACHE})
  @Tag("extended")
  void removingARangeEqualsRemovingEachElementAndFreesAllParts(long cache) throws IOException {
    replica.close();
    replica = new Replica(directory.resolve("b"), cache);
    int length = 12_000;
    Proposal entries = new Proposal();
    for (int i = 1; i <= length; i++) {
      entries.add(
          Replica.words("xadd", "s", "" + i, "f", i + "v".repeat(i % 4 == 0 ? 600 : 9)), false);
    }
    replica.execute(entries.encode());
    for (String group : List.of("a", "b", "c")) {
      replica.run("xgroup create s " + group + " 0");
      for (int i = 0; i < 12; i++) {
        replica.run("xreadgroup group " + group + " c" + i % 3 + " count 1000 streams s >");
      }
    }
    assertEquals("1", replica.run("copy s t"));

    assertEquals("4000", replica.run("xgroup delconsumer s a c1"));
    replica.run("xack t a" + ids(1, length, id -> (id - 1) / 1000 % 3 == 1));
    assertEquals("0", replica.run("xgroup delconsumer t a c1"));
    assertCopyIsEqual();
    for (String group : List.of("b", "a", "c")) {
      replica.run("xgroup destroy s " + group);
      replica.run("xack t " + group + ids(1, length, id -> true));
      replica.run("xgroup destroy t " + group);
      assertCopyIsEqual();
    }
    int first = 1;
    for (int last : new int[] {1, 3, 200, 9000, 11_990, length}) {
      assertEquals(
          replica.run("xdel t" + ids(first, last, id -> true)),
          replica.run("xtrim s minid " + (last + 1)));
      first = last + 1;
      assertCopyIsEqual();
    }
    assertEquals(0, replica.database.withKeys(StoredParts::count));
  }

  private static String ids(int first, int last, IntPredicate condition) {
    return IntStream.rangeClosed(first, last)
        .filter(condition)
        .mapToObj(id -> " " + id)
        .collect(Collectors.joining());
  }

  private void assertCopyIsEqual() {
    List<String> states = new ArrayList<>();
    for (String key : List.of("s", "t")) {
      String state = replica.raw("xinfo", "stream", key, "full", "count", "0");
      // Only XDEL changes the highest deleted ID, which comes earlier.
      states.add(
          replica.run("memory usage " + key) + state.substring(state.indexOf("entries-added")));
    }
    assertEquals(-1, Arrays.mismatch(states.get(0).toCharArray(), states.get(1).toCharArray()));
  }

  @Test
  void theDigestCoversPendingEntries() throws IOException {
    try (Replica other = new Replica(directory.resolve("b"), Replica.TINY_CACHE)) {
      for (Replica each : List.of(replica, other)) {
        each.run("xadd s 1 a 1");
        each.run("xgroup create s g 0");
        each.run("xclaim s g c 0 1 force retrycount " + (each == other ? 1 : 2));
      }
      assertNotEquals(replica.digest(), other.digest());
    }
  }

  @Test
  void extremeArgumentsGetAReplyAndNeverHaltTheGroup() {
    List<String> extremes =
        List.of(
            "",
            "-",
            "+",
            "(",
            "*",
            "-*",
            "1-*-*",
            "0",
            "2147483648",
            "9223372036854775807",
            "-9223372036854775808",
            "18446744073709551615-18446744073709551615",
            "(18446744073709551615",
            "streams",
            "count",
            "\0");
    StreamGenerator generator = new StreamGenerator(8, false);
    Random random = new Random(8);
    for (int i = 0; i < Integer.getInteger("commands", 4000); i++) {
      String[] words = generator.next();
      for (int word = 1; word < words.length; word++) {
        words[word] =
            random.nextInt(8) == 0 ? extremes.get(random.nextInt(extremes.size())) : words[word];
      }
      String reply = replica.raw(i % 500 == 0 ? new String[] {"flushall"} : words);
      assertEquals(reply, Resp.parse(reply).bytes());
    }
  }
}
