package io.github.skywalker.paxos.admin.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.skywalker.api.records.Schema;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.StoredTable;
import io.github.skywalker.machine.tables.TableJson;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A table whose conversion from numbers to texts has not ended. */
class StateReadsTest {
  private final String types =
      Service.of()
          .withTable(new StoredTable("t", Long.class, Optional.of(Long.class), 0, 1))
          .withTable(new StoredTable("t@1", String.class, Optional.of(String.class), 1, 0))
          .describe();
  private final Schema.Table former = Schema.parse(types).tables().getFirst();
  private final Schema.Table present = Schema.parse(types).tables().getLast();
  private final NavigableMap<byte[], byte[]> stored = new TreeMap<>(Arrays::compareUnsigned);

  /** The most entries that one scan has passed on. */
  private int longestScan;

  private final StateReads reads =
      new StateReads(
          types,
          (from, to, reader) -> {
            int passed = 0;
            for (Map.Entry<byte[], byte[]> each : stored.tailMap(from, true).entrySet()) {
              if (Arrays.compareUnsigned(each.getKey(), to) >= 0
                  || !reader.test(each.getKey(), each.getValue())) {
                break;
              }
              longestScan = Math.max(longestScan, ++passed);
            }
          });

  private void put(Schema.Table table, String key, String value) {
    stored.put(TableJson.keyFromJson(table, key), TableJson.valueFromJson(table, value));
  }

  private List<JsonObject> rows(String... fields) {
    JsonObject request = Json.of("read", "rows");
    request.addProperty("table", "t");
    request.addProperty("limit", 1000);
    request.add("fields", Json.array(List.of(fields)));
    return Json.objects(reads.answer(request), "rows");
  }

  private List<String> counts(String from) {
    JsonArray sum = new JsonArray();
    JsonObject request = Json.of("read", "count");
    String next = from;
    do {
      request.addProperty("from", next);
      JsonObject part = reads.answer(request);
      TablesOperation.add(sum, part);
      next = Json.text(part, "next");
    } while (!next.isEmpty());
    return sum.asList().stream()
        .map(each ->
            Json.text(each.getAsJsonObject(), "name") + " " + each.getAsJsonObject().get("rows"))
        .toList();
  }

  @Test
  void bothFormsAreShownWhileTheyHaveRows() {
    put(present, "\"7\"", "\"new\"");
    assertEquals(List.of("t@1 1"), counts(""));
    put(former, "7", "8");
    assertEquals(List.of("t 1", "t@1 1"), counts(""));
    assertEquals(
        List.of("8", "\"new\""), rows("7").stream().map(row -> Json.text(row, "value")).toList());
    assertEquals(List.of(), rows("no number"));
  }

  @Test
  void aCountTakesShortScansAndContinuesAtAKey() {
    for (int i = 0; i < 5000; i++) {
      put(former, Integer.toString(i), "0");
    }
    put(present, "\"a\"", "\"\"");
    assertEquals(List.of("t 5000", "t@1 1"), counts(""));
    assertEquals(2048, longestScan);
    assertEquals(
        List.of("t 10", "t@1 1"), counts(Cursor.textOf(TableJson.keyFromJson(former, "4990"))));
  }

  @Test
  void aRowThatDoesNotDecodeIsShownAsBytesBesideTheOthers() {
    put(present, "\"b\"", "\"fine\"");
    stored.put(TableJson.keyFromJson(present, "\"a\""), new byte[] {1});
    List<JsonObject> rows = rows();
    assertEquals("01", Json.text(rows.getFirst(), "start"));
    assertTrue(Json.text(rows.getFirst(), "problem").contains("expected a text"), rows::toString);
    assertEquals("\"fine\"", Json.text(rows.getLast(), "value"));
  }

  @Test
  void aPageOfLargeRowsEndsEarly() {
    for (int i = 0; i < 20; i++) {
      put(present, "\"" + i + '"', '"' + "\\u0000".repeat(10_000) + '"');
    }
    assertEquals(2, rows().size());
  }

  @Test
  void aMachineWithoutTablesIsRefused() {
    StateReads plain = new StateReads("", reads.entries());
    assertThrows(IllegalArgumentException.class, () -> plain.answer(Json.of("read", "count")));
  }
}
