package io.github.skywalker.paxos.admin.data;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.skywalker.api.records.DataType;
import io.github.skywalker.api.records.Schema;
import io.github.skywalker.machine.tables.StoredEntries;
import io.github.skywalker.machine.tables.TableJson;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Counts the rows of one group, from the key {@code from} on, for a limited time. Thread: one. */
final class TableCount {
  /** The limits of one scan, which delays the commands of the group. */
  private static final int SCAN_ENTRIES = 2048;

  private static final int SCAN_BYTES = 4 << 20;

  private static final long ANSWER_NANOS = 500_000_000;

  /** The entries with one prefix. */
  private record Part(byte[] prefix, boolean isInUse, JsonObject json) {}

  /** The result of one scan. */
  private static final class Scan {
    long rows;
    long bytes;

    /** The first key that was not counted; null at the end of the table. */
    byte @Nullable [] next;

    boolean add(byte[] key, byte[] value) {
      if (rows == SCAN_ENTRIES || bytes >= SCAN_BYTES) {
        next = key;
        return false;
      }
      rows++;
      bytes += key.length + value.length;
      return true;
    }
  }

  private final Schema schema;
  private final StoredEntries entries;
  private final long deadline = System.nanoTime() + ANSWER_NANOS;

  TableCount(Schema schema, StoredEntries entries) {
    this.schema = schema;
    this.entries = entries;
  }

  /** Returns all {@code tables}, each with the rows and bytes of this call, and {@code next}. */
  JsonObject read(JsonObject request) {
    byte[] from = Cursor.keyOf(Json.text(request, "from"));
    JsonObject answer = new JsonObject();
    JsonArray tables = new JsonArray();
    for (Part part : parts()) {
      byte[] prefix = part.prefix;
      long rows = 0;
      long bytes = 0;
      byte[] next = Cursor.later(prefix, from);
      while (next != null && !answer.has("next")) {
        Scan scan = new Scan();
        entries.scan(next, Cursor.endOf(prefix), scan::add);
        rows += scan.rows;
        bytes += scan.bytes;
        next = scan.next;
        if (next != null && System.nanoTime() - deadline > 0) {
          answer.addProperty("next", Cursor.textOf(next));
        }
      }
      if (part.isInUse || rows > 0) {
        part.json.addProperty("rows", rows);
        part.json.addProperty("bytes", bytes);
        tables.add(part.json);
      }
    }
    answer.add("tables", tables);
    return answer;
  }

  /** Returns the parts in the order of their keys. */
  private List<Part> parts() {
    List<Part> parts = new ArrayList<>();
    for (Schema.Table table : schema.tables()) {
      JsonObject json =
          json(table.name(), table.row().isPresent() ? "table" : "timers", table.key());
      json.addProperty("value", table.row().map(Object::toString).orElse("Instant"));
      parts.add(new Part(TableJson.prefix(table, List.of()), table.until() == 0, json));
    }
    for (Schema.Index index : schema.indexes()) {
      for (byte[] prefix : TableJson.prefixes(index)) {
        JsonObject json =
            json(index.name(), index.isUnique() ? "unique index" : "index", index.value());
        parts.add(new Part(prefix, index.until() == 0, json));
      }
    }
    parts.sort(Comparator.comparing(Part::prefix, Arrays::compareUnsigned));
    return parts;
  }

  private static JsonObject json(String name, String kind, DataType key) {
    JsonObject json = Json.of("name", name);
    json.addProperty("kind", kind);
    json.addProperty("key", key.toString());
    return json;
  }
}
