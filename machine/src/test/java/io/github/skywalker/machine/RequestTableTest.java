package io.github.skywalker.machine;

import static io.github.skywalker.machine.RequestTable.ANY_COMMAND;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.disk.PageFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which requests are executed, and which outputs are kept. */
final class RequestTableTest {

  private static final long NOW = 1_800_000_000_000L;

  private final StoredResults store = new StoredResults();
  private final RequestTable table = new RequestTable(store, () -> true);

  private void execute(RequestId request, Object output) {
    assertNull(table.find(request, ANY_COMMAND, NOW), "executed now");
    table.add(request, ANY_COMMAND, NOW, 7, output, true);
  }

  private FirstResult.Executed first(RequestId request) {
    return executed(table.find(request, ANY_COMMAND, NOW));
  }

  private static FirstResult.Executed executed(@Nullable FirstResult found) {
    return assertInstanceOf(FirstResult.Executed.class, found);
  }

  @Test
  void aRepeatedRequestGetsTheFirstResult() {
    RequestId request = new RequestId(NOW, 1);
    execute(request, new byte[] {1, 2});
    FirstResult.Executed found = first(request);
    assertEquals(7, found.instance());
    assertArrayEquals(new byte[] {1, 2}, (byte[]) found.output());
    assertTrue(found.isOutputKnown());
    assertNull(table.find(new RequestId(NOW, 2), ANY_COMMAND, NOW));
  }

  @Test
  void outputsOfEachSmallSizeKeepTheirBytes() {
    for (int size = 0; size < 10; size++) {
      byte[] output = new byte[size];
      Arrays.fill(output, (byte) (-1 - size));
      execute(new RequestId(NOW, size), output);
      assertArrayEquals(output, (byte[]) first(new RequestId(NOW, size)).output());
    }
  }

  @Test
  void onlyByteArraysUpToALimitAndNullAreKept() {
    execute(new RequestId(NOW, 1), null);
    execute(new RequestId(NOW, 2), "text");
    execute(new RequestId(NOW, 3), new byte[RequestTable.MAX_OUTPUT_BYTES + 1]);
    assertTrue(first(new RequestId(NOW, 1)).isOutputKnown());
    assertFalse(first(new RequestId(NOW, 2)).isOutputKnown());
    assertFalse(first(new RequestId(NOW, 3)).isOutputKnown());
  }

  @Test
  void aRequestThatMayBeForgottenIsNotExecuted() {
    long oldest = NOW - RequestTable.RETENTION_MILLIS;
    assertEquals(
        FirstResult.Refusal.TOO_OLD, table.find(new RequestId(oldest - 1, 1), ANY_COMMAND, NOW));
    assertNull(table.find(new RequestId(oldest, 1), ANY_COMMAND, NOW));
    long last = NOW + RequestTable.MAX_AHEAD_MILLIS;
    assertEquals(
        FirstResult.Refusal.AHEAD, table.find(new RequestId(last + 1, 1), ANY_COMMAND, NOW));
    assertNull(table.find(new RequestId(last + 1, 1), ANY_COMMAND, 0), "the group has no time yet");
    assertNull(table.find(new RequestId(last, 1), ANY_COMMAND, NOW));
  }

  @Test
  void theTableIsBounded() {
    byte[] output = new byte[RequestOutputs.SMALL_OUTPUT_BYTES];
    int more = 1_000;
    for (int i = 0; i < RequestTable.MAX_REQUESTS + more; i++) {
      execute(new RequestId(NOW - 200_000 + i, i), output);
    }
    RequestId firstKept = new RequestId(NOW - 200_000 + more, more);
    assertFalse(first(firstKept).isOutputKnown(), "all outputs together would use 100 MB");
    assertEquals(7, first(firstKept).instance());
    assertEquals(
        FirstResult.Refusal.TOO_OLD,
        table.find(new RequestId(NOW - 200_000 + more - 1, 1), ANY_COMMAND, NOW));
    int newest = RequestTable.MAX_REQUESTS + more - 1;
    assertTrue(first(new RequestId(NOW - 200_000 + newest, newest)).isOutputKnown());
  }

  /** Adds requests with outputs of 1 KiB. */
  private static void fill(RequestTable table, int mebibytes) {
    byte[] output = new byte[RequestOutputs.SMALL_OUTPUT_BYTES];
    for (int i = 0; i < mebibytes << 10; i++) {
      table.add(new RequestId(NOW, i), ANY_COMMAND, NOW, 7, output, true);
    }
  }

  @Test
  void theOutputsOfAllGroupsOfANodeHaveOneBound() throws IOException {
    List<RequestTable> groups =
        Stream.generate(() -> new RequestTable(store, () -> true)).limit(100).toList();
    groups.forEach(group -> fill(group, 1));
    long kept = 0;
    for (RequestTable group : groups) {
      for (int i = 0; i < 1 << 10; i++) {
        byte[] output =
            (byte[]) executed(group.find(new RequestId(NOW, i), ANY_COMMAND, NOW)).output();
        kept += output == null ? 0 : output.length;
      }
    }
    assertTrue(kept > 29 << 20 && kept <= 32 << 20, kept + " bytes");
    RequestId request = new RequestId(NOW, 0);
    assertTrue(executed(groups.get(99).find(request, ANY_COMMAND, NOW)).isOutputKnown());
    for (RequestTable oldest : List.of(groups.get(0), throughCheckpoint(groups.get(0)))) {
      FirstResult.Executed found = executed(oldest.find(request, ANY_COMMAND, NOW));
      assertEquals(7, found.instance(), "the request is not executed again");
      assertFalse(found.isOutputKnown());
    }
  }

  @Test
  void largeOutputsHaveTheirOwnBoundForTheNode() {
    execute(new RequestId(NOW, 1), new byte[] {1});
    List<RequestTable> groups =
        Stream.generate(() -> new RequestTable(store, () -> true)).limit(100).toList();
    RequestId request = new RequestId(NOW, 2);
    byte[] output = new byte[RequestTable.MAX_OUTPUT_BYTES];
    groups.forEach(group -> group.add(request, ANY_COMMAND, NOW, 7, output, true));
    List<RequestTable> knowing =
        groups.stream()
            .filter(group -> executed(group.find(request, ANY_COMMAND, NOW)).isOutputKnown())
            .toList();
    assertEquals(groups.subList(85, 100), knowing);
    assertEquals(7, executed(groups.get(0).find(request, ANY_COMMAND, NOW)).instance());
    assertTrue(first(new RequestId(NOW, 1)).isOutputKnown());
  }

  @Test
  void filesHoldAnOutputAbove32Kibibytes() throws IOException {
    for (long command : new long[] {ANY_COMMAND, 5}) {
      for (int length : new int[] {Short.MAX_VALUE, Short.MAX_VALUE + 1}) {
        RequestId request = new RequestId(NOW, 1);
        byte[] output = new byte[length];
        output[length - 1] = 1;
        RequestTable written = new RequestTable(store, () -> true);
        written.add(request, command, NOW, 7, output, true);
        RequestTable restarted = new RequestTable(store, () -> true);
        restarted.kept.load(written.encodeOutputs());
        restarted.add(request, command, NOW, 7, null, false);
        for (RequestTable read : List.of(throughCheckpoint(written), restarted)) {
          FirstResult.Executed found = executed(read.find(request, command, NOW));
          assertTrue(found.isOutputKnown());
          assertArrayEquals(output, (byte[]) found.output());
        }
      }
    }
  }

  @Test
  void theIdsOfAllGroupsOfANodeHaveOneBoundOnTheHeap(@TempDir Path directory) throws IOException {
    StoredResults node =
        new StoredResults(new PageFile(new FileDisk(), directory, "ids", 0), 1 << 20, null, null);
    List<RequestTable> groups =
        Stream.generate(() -> new RequestTable(node, () -> true)).limit(50).toList();
    int requests = 2_000;
    for (int i = 0; i < requests; i++) {
      for (RequestTable group : groups) {
        group.add(new RequestId(NOW + i, i), ANY_COMMAND, NOW + i, i + 1, null, true);
      }
    }

    assertTrue(node.requestPages.heapBytes() < (1 << 20) + (8 << 10));
    assertTrue(Files.size(directory.resolve("ids")) > 1 << 20);
    for (RequestTable group : List.of(groups.get(0), throughCheckpoint(groups.get(1)))) {
      for (int i = 0; i < requests; i++) {
        assertEquals(
            i + 1,
            executed(group.find(new RequestId(NOW + i, i), ANY_COMMAND, NOW + requests))
                .instance());
      }
    }
  }

  @Test
  void oneBusyGroupDisplacesNoOutputOfAnother() throws IOException {
    RequestId request = new RequestId(NOW, 1);
    execute(request, new byte[] {5});
    RequestTable busy = new RequestTable(store, () -> true);
    fill(busy, 40);
    busy.restore(busy.copy(new byte[0]).encode());
    assertArrayEquals(new byte[] {5}, (byte[]) first(request).output());
  }

  @Test
  void aCheckpointHoldsTheTable() throws IOException {
    execute(new RequestId(NOW, 1), new byte[] {5});
    execute(new RequestId(NOW, -2), "text");
    table.add(
        new RequestId(NOW - RequestTable.RETENTION_MILLIS - 1, 3), ANY_COMMAND, NOW, 8, null, true);
    byte[] encoded = table.copy(new byte[0]).encode();
    RequestTable other = new RequestTable(new StoredResults(), () -> true);
    other.restore(encoded);
    assertArrayEquals(encoded, other.copy(new byte[0]).encode());
    assertArrayEquals(
        new byte[] {5},
        (byte[]) executed(other.find(new RequestId(NOW, 1), ANY_COMMAND, NOW)).output());
    other.restore(null);
    assertTrue(other.isEmpty());
    encoded[0] = 9;
    assertThrows(IOException.class, () -> other.restore(encoded));
  }

  @Test
  void theTextOfAnIdCanBeRead() {
    RequestId request = RequestId.create();
    assertEquals(request, RequestId.parse(request.toString()));
    assertEquals(new RequestId(1, -1), RequestId.parse(new RequestId(1, -1).toString()));
    for (String text : new String[] {"", "-", "12", "x-1", "1-", "0-1", "1-2-3"}) {
      assertThrows(IllegalArgumentException.class, () -> RequestId.parse(text), text);
    }
  }

  private static final long YEAR = 365 * 86_400_000L;

  private static RequestTable throughCheckpoint(RequestTable from) throws IOException {
    RequestTable to = new RequestTable(new StoredResults(), () -> true);
    to.restore(from.copy(new byte[0]).encode());
    return to;
  }

  @Test
  void aFullTableFromTheFutureLeavesRoomAfterAResetAndIsRemembered() throws IOException {
    for (int i = 0; i < RequestTable.MAX_REQUESTS; i++) {
      table.add(new RequestId(NOW + YEAR, i), ANY_COMMAND, NOW + YEAR, 5, null, true);
    }
    table.timeWasReset(NOW);
    execute(new RequestId(NOW, 1), null);
    execute(new RequestId(NOW, 2), null);
    RequestTable loaded = throughCheckpoint(table);
    assertEquals(7, executed(loaded.find(new RequestId(NOW, 1), ANY_COMMAND, NOW)).instance());
    assertEquals(
        5, executed(loaded.find(new RequestId(NOW + YEAR, 3), ANY_COMMAND, NOW)).instance());
    assertEquals(
        5, executed(loaded.find(new RequestId(NOW + YEAR, 3), ANY_COMMAND, NOW + YEAR)).instance());

    long later = NOW + YEAR + 2 * RequestTable.RETENTION_MILLIS;
    loaded.add(new RequestId(later, 1), ANY_COMMAND, later, 9, null, true);
    assertEquals(
        FirstResult.Refusal.TOO_OLD,
        loaded.find(new RequestId(NOW + YEAR, 3), ANY_COMMAND, NOW + YEAR));
  }

  @Test
  void requestsThatWereForgottenBeforeAResetAreNotExecutedAgain() throws IOException {
    for (long time : new long[] {NOW, NOW + YEAR, NOW + 2 * YEAR}) {
      table.add(new RequestId(time, 1), ANY_COMMAND, time, 5, null, true);
    }
    table.timeWasReset(NOW + 1);
    RequestTable loaded = throughCheckpoint(table);
    assertEquals(
        FirstResult.Refusal.TOO_OLD, loaded.find(new RequestId(NOW, 1), ANY_COMMAND, NOW + 1));
    assertEquals(
        FirstResult.Refusal.TOO_OLD,
        loaded.find(new RequestId(NOW + YEAR, 1), ANY_COMMAND, NOW + 1));
    assertNull(loaded.find(new RequestId(NOW + 3_000, 2), ANY_COMMAND, NOW + 3_000));
  }

  @Test
  void aForgottenRequestFromTheFutureIsRefusedWhenItsDateComes() throws IOException {
    List<RequestId> executed = new ArrayList<>();
    for (int minute = 0; minute < 600; minute++) {
      long time = NOW + minute * 60_000L + (minute < 300 ? -YEAR : YEAR);
      executed.add(new RequestId(time, 1));
      table.add(executed.getLast(), ANY_COMMAND, time, 5, null, true);
    }
    table.timeWasReset(NOW);
    RequestTable loaded = throughCheckpoint(table);
    for (RequestId id : executed) {
      assertNotNull(loaded.find(id, ANY_COMMAND, Math.max(NOW, id.millis())), id::toString);
    }
    for (long time : new long[] {NOW + 3_000, NOW + YEAR, executed.getLast().millis() + 1}) {
      assertNull(loaded.find(new RequestId(time, 2), ANY_COMMAND, time));
    }
  }

  @Test
  void afterASmallResetNewRequestsWaitUntilTheForgottenOnesAreOver() {
    long forgotten = NOW + RequestTable.RETENTION_MILLIS;
    table.add(new RequestId(forgotten, 1), ANY_COMMAND, forgotten, 5, null, true);
    table.add(new RequestId(NOW + YEAR, 1), ANY_COMMAND, NOW + YEAR, 6, null, true);
    table.timeWasReset(NOW);
    assertEquals(
        FirstResult.Refusal.TOO_OLD,
        table.find(new RequestId(forgotten, 1), ANY_COMMAND, forgotten));
    assertNull(table.find(new RequestId(forgotten + 1, 1), ANY_COMMAND, forgotten));
  }

  @Test
  void aTableFromBeforeTheFingerprintsIsRead() throws IOException {
    for (int format : new int[] {1, 2}) {
      ByteArrayDataOutput out = ByteStreams.newDataOutput();
      out.writeByte(format);
      out.writeLong(0); // No request was forgotten.
      writeOnlyRow(out, new RequestId(NOW, 1), 7);
      out.writeBoolean(true);
      out.writeShort(1);
      out.writeByte(42);
      if (format == 2) { // The requests from before a reset of the time.
        out.writeLong(0);
        writeOnlyRow(out, new RequestId(NOW + YEAR, 1), 6);
      }
      out.writeByte(9); // The sessions.

      assertArrayEquals(new byte[] {9}, table.restore(out.toByteArray()));
      assertArrayEquals(new byte[] {42}, (byte[]) first(new RequestId(NOW, 1)).output());
      assertEquals(
          7, executed(throughCheckpoint(table).find(new RequestId(NOW, 1), 5, NOW)).instance());
    }
    assertEquals(6, first(new RequestId(NOW + YEAR, 1)).instance());
  }

  private static void writeOnlyRow(ByteArrayDataOutput out, RequestId request, long instance) {
    out.writeInt(1);
    out.writeLong(request.millis());
    out.writeLong(request.random());
    out.writeLong(instance);
  }

  @Test
  void requestsOfFormerErasAreBoundedAndNeverExecutedAgain() {
    long future = NOW + 100 * RequestTable.RETENTION_MILLIS;
    for (int era = 0; era < 2; era++) {
      for (int i = 0; i <= RequestTable.MAX_REQUESTS / 2; i++) {
        table.add(new RequestId(future + era, i), ANY_COMMAND, future, 7, null, true);
      }
      table.timeWasReset(NOW);
    }
    RequestId forgotten = new RequestId(future + 1, RequestTable.MAX_REQUESTS / 2);
    assertEquals(FirstResult.Refusal.TOO_OLD, table.find(forgotten, ANY_COMMAND, NOW));
    assertEquals(7, first(new RequestId(future, 0)).instance());
  }
}
