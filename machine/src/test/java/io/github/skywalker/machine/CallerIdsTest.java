package io.github.skywalker.machine;

import static io.github.skywalker.machine.RequestTable.MAX_REQUESTS;
import static io.github.skywalker.machine.RequestTable.RETENTION_MILLIS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.RequestId;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.disk.PageFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The table of requests with the ids of callers. Rule E20. */
@NullMarked
final class CallerIdsTest {
  private static final long COMMAND = -1;

  private boolean isFormat9 = true;
  private RequestTable table = new RequestTable(new StoredResults(), () -> isFormat9);
  private long time = 1_800_000_000_000L;
  private long instance;

  /** Executes a call if the table allows that, and returns null then. */
  private @Nullable FirstResult send(String caller, long number) {
    RequestId id = RequestId.ofCaller(caller, number);
    FirstResult first = table.find(id, COMMAND, time);
    if (first == null) {
      table.add(id, COMMAND, time, ++instance, null, true);
    }
    return first;
  }

  private static FirstResult executedAt(long instance) {
    return new FirstResult.Executed(instance, null, true);
  }

  private static byte[] encode(RequestTable some) throws IOException {
    RequestTable.Copy copy = some.copy(new byte[] {7});
    byte[] encoded = copy.encode();
    copy.close();
    return encoded;
  }

  private void loadCheckpoint() throws IOException {
    assertArrayEquals(new byte[] {7}, table.restore(encode(table)));
  }

  private @Nullable FirstResult sendKey(String key, long command) {
    RequestId id = RequestId.ofKey(key);
    FirstResult first = table.find(id, command, time);
    if (first == null) {
      table.add(id, command, time, ++instance, null, true);
    }
    return first;
  }

  @Test
  void aKeyIsRememberedForTenToTwentyMinutes() throws IOException {
    assertEquals("374f02d7f1e039fd-414140de5dae2223", RequestId.ofKey("abc").toString());
    for (int minute = 0; minute < 25; minute++) {
      assertNull(sendKey("key " + minute, COMMAND));
      loadCheckpoint();
      for (int age = 0; age <= Math.min(10, minute); age++) {
        String key = "key " + (minute - age);
        assertEquals(executedAt(minute - age + 1), sendKey(key, COMMAND));
        assertEquals(FirstResult.Refusal.CONFLICT, sendKey(key, COMMAND - 1));
      }
      time += 60_000;
    }
    assertNull(sendKey("key 5", COMMAND));
  }

  @Test
  @Tag("extended")
  void aBusyGroupRefusesNewKeysAndForgetsNoneEarly() throws IOException {
    for (int i = 0; i < CallerIds.MAX_KEYS; i++) {
      assertNull(sendKey("key " + i, COMMAND));
    }
    loadCheckpoint();
    assertEquals(FirstResult.Refusal.TOO_MANY_CALLERS, sendKey("further", COMMAND));
    time += RequestTable.RETENTION_MILLIS;
    assertEquals(new FirstResult.Executed(0, null, false), sendKey("key 0", COMMAND));
    assertNull(sendKey("further", COMMAND));
  }

  @Test
  void beforeFormat9AKeyIsRefusedAsTheLastReleaseDoes() {
    isFormat9 = false;
    assertEquals(FirstResult.Refusal.AHEAD, sendKey("key", COMMAND));
  }

  @Test
  void allReleasesComputeTheSameId() {
    RequestId id = RequestId.ofCaller("abc", -1); // The SHA-256 begins with ba7816bf8f01cfea.
    assertEquals("574f02d7f1e039fd-ffffffffffffffff", id.toString());
    assertEquals(id, RequestId.parse(id.toString()));
    assertFalse(id.hasTime());
    assertTrue(new RequestId(Long.MAX_VALUE, 1).hasTime());
    assertEquals(
        RequestId.ofCaller(HexFormat.of().parseHex("00000000000000010000000000000002"), 3),
        RequestId.ofCaller(new UUID(1, 2), 3));
    assertThrows(IllegalArgumentException.class, () -> RequestId.ofCaller("", 1));
  }

  @Test
  void aResultStaysForTenMinutesAndItsCallIsRefusedAfterThem() throws IOException {
    assertNull(send("a", 2));
    assertNull(send("a", 1), "calls may overtake each other");
    assertNull(send("b", 2));
    assertEquals(FirstResult.Refusal.CONFLICT, table.find(RequestId.ofCaller("a", 2), -2, time));
    loadCheckpoint();

    time += RETENTION_MILLIS;
    assertEquals(executedAt(1), send("a", 2));
    assertNull(send("a", 3));
    time++;
    assertEquals(FirstResult.Refusal.TOO_OLD, send("a", 2), "the caller is still known");
    for (int year = 0; year < 2; year++) {
      assertEquals(FirstResult.Refusal.TOO_OLD, send("b", 2), "the caller is idle");
      assertNull(send("new" + year, 1));
      loadCheckpoint();
      time += Duration.ofDays(365).toMillis();
    }
    assertNull(send("b", 3));
    assertEquals(FirstResult.Refusal.TOO_OLD, send("b", 2), "the caller has returned");
  }

  @Test
  void aValueBeforeFormat9ForgetsAnIdleCaller() throws IOException {
    isFormat9 = false;
    assertNull(send("a", 1));
    time += RETENTION_MILLIS + 1;
    assertNull(send("a", 1));
    assertEquals(4, encode(table)[0], "0.8.0 reads no later format");
  }

  @Test
  @Tag("extended")
  void aYearOfCallersTakesBoundedSpaceAndRepeatsNoCall() throws IOException {
    int callers = 2 * IdleCallers.GENERATION;
    long pause = Duration.ofDays(365).toMillis() / callers;
    for (int caller = 0; caller < callers; caller++) {
      time += pause;
      assertNull(send("c" + caller, 1));
    }
    for (int caller = 0; caller < 1_000; caller++) {
      time += pause;
      assertNull(send("from the clock" + caller, 1_000 * time));
    }
    int bytes = encode(table).length;
    assertTrue(bytes < 17 * IdleCallers.GENERATION, () -> "a generation is dropped: " + bytes);
    loadCheckpoint();
    for (int caller = 0; caller < callers; caller += 1_001) {
      assertEquals(FirstResult.Refusal.TOO_OLD, send("c" + caller, 1));
    }
    assertNull(send("c0", 2));
    assertEquals(FirstResult.Refusal.TOO_OLD, send("c0", 1));
  }

  @Test
  void anEntryOfAnOlderFormatKeepsItsMeaning() {
    assertEquals(
        FirstResult.Refusal.AHEAD,
        table.find(RequestId.ofCaller("a", 1), RequestTable.ANY_COMMAND, time));
  }

  @Test
  void neitherTheFirstTimeNorAResetChangesThePeriod() throws IOException {
    long now = time;
    time = 0;
    assertNull(send("a", 1));
    time = now + Duration.ofDays(365).toMillis();
    assertEquals(executedAt(1), send("a", 1));
    assertNull(send("b", 1));
    time = now;
    table.timeWasReset(time);
    assertNull(send("c", 1));
    loadCheckpoint();

    time += RETENTION_MILLIS;
    assertEquals(new FirstResult.Executed(2, null, false), send("b", 1));
    time++;
    assertEquals(FirstResult.Refusal.TOO_OLD, send("b", 1));
  }

  @Test
  void aBusyGroupTakesAllNewCallsAndRepeatsNone() throws IOException {
    assertNull(send("quiet", 5));
    for (int number = 0; number <= MAX_REQUESTS; number++) {
      assertNull(send("busy", number));
    }
    loadCheckpoint();

    assertEquals(FirstResult.Refusal.TOO_OLD, send("quiet", 5));
    assertEquals(FirstResult.Refusal.TOO_OLD, send("busy", 0));
    assertEquals(executedAt(3), send("busy", 1));
    assertNull(send("quiet", 6));
  }

  @Test
  @Tag("extended")
  void theCallersAreBoundedAndShareTheHeapOfTheNode(@TempDir Path directory) throws IOException {
    StoredResults node =
        new StoredResults(new PageFile(new FileDisk(), directory, "ids", 0), null, null);
    table = new RequestTable(node, () -> true);
    for (int caller = 0; caller < CallerIds.MAX_CALLERS; caller++) {
      time++;
      assertNull(send("c" + caller, 1));
    }
    assertEquals(FirstResult.Refusal.TOO_MANY_CALLERS, send("new", 1));
    assertNull(send("c1", 2), "a known caller continues");
    assertTrue(node.requestPages.heapBytes() < RequestPages.MAX_HEAP_BYTES + (8 << 10));
    long bytes = node.requestPages.heapBytes() + Files.size(directory.resolve("ids"));
    assertTrue(bytes < 26_000_000, "the manual states 25 MB; got " + bytes);

    time += RETENTION_MILLIS + 1;
    assertNull(send("new", 1));
    assertTrue(node.requestPages.heapBytes() < 8 << 20, "only the highest numbers remain");
    table.clear();
    assertEquals(0, node.requestPages.heapBytes());
  }

  @Test
  void aReplicaThatLoadsCheckpointsDecidesLikeOneThatDoesNot() throws IOException {
    Random random = new Random(1);
    RequestTable steady = new RequestTable(new StoredResults(), () -> true);
    Map<RequestId, Long> executedAt = new HashMap<>();
    for (int step = 0; step < 5_000; step++) {
      time += random.nextInt(20_000);
      String caller = "c" + random.nextInt(1 + random.nextInt(40));
      long number = step / 50L - random.nextInt(3);
      RequestId id = RequestId.ofCaller(caller, number);
      FirstResult expected = steady.find(id, COMMAND, time);
      assertEquals(expected, send(caller, number));
      if (expected == null) {
        steady.add(id, COMMAND, time, instance, null, true);
        assertNull(executedAt.put(id, time));
      }
      if (step % 7 == 0) {
        loadCheckpoint();
      }
    }
    assertArrayEquals(encode(steady), encode(table));
  }
}
