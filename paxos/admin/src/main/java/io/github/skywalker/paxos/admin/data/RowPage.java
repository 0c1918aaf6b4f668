package io.github.skywalker.paxos.admin.data;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.skywalker.api.records.Schema;
import io.github.skywalker.machine.tables.StoredEntries;
import io.github.skywalker.machine.tables.TableJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows and timers of one group, from the key {@code from} on. The request has a {@code
 * limit}, and may have a {@code table}, the first {@code fields} of the keys, and the start of the
 * next field in {@code startsWith}. Thread: one.
 */
final class RowPage {
  /** A page ends after the row that reaches this size, as bytes or as characters of JSON. */
  static final int PAGE_BYTES = 128 << 10;

  /** A longer value is cut, so that the answer fits into a message. */
  private static final int VALUE_CHARACTERS = 128 << 10;

  private static final int HEX_BYTES = 256;

  private record Found(Schema.Table table, byte[] key, byte[] value) {}

  private final Schema schema;
  private final StoredEntries entries;
  private final List<Found> found = new ArrayList<>();
  private long bytes;

  /** The first key that is not on the page; null at the end. */
  private byte @Nullable [] next;

  RowPage(Schema schema, StoredEntries entries) {
    this.schema = schema;
    this.entries = entries;
  }

  /** Returns {@code rows}, and {@code next} if there are more. */
  JsonObject read(JsonObject request) {
    byte[] from = Cursor.keyOf(Json.text(request, "from"));
    int limit = request.get("limit").getAsInt();
    List<IllegalArgumentException> unfit = new ArrayList<>();
    List<Schema.Table> tables = tablesOf(Json.text(request, "table"));
    for (Schema.Table table : tables) {
      byte[] prefix;
      try {
        prefix =
            request.has("startsWith")
                ? TableJson.textPrefix(
                    table, Json.texts(request, "fields"), Json.text(request, "startsWith"))
                : TableJson.prefix(table, Json.texts(request, "fields"));
      } catch (IllegalArgumentException otherKeys) { // So this table has no such rows.
        unfit.add(otherKeys);
        continue;
      }
      if (next == null) {
        entries.scan(
            Cursor.later(prefix, from),
            Cursor.endOf(prefix),
            (key, value) -> add(new Found(table, key, value), limit));
      }
    }
    if (unfit.size() == tables.size()) {
      throw unfit.getLast();
    }
    return answer();
  }

  /** Returns the stored forms of a table, of which a conversion has two; or all tables. */
  private List<Schema.Table> tablesOf(String name) {
    List<Schema.Table> named =
        schema.tables().stream()
            .filter(
                table -> name.isEmpty() || table.name().equals(name) || plain(table).equals(name))
            .toList();
    if (named.isEmpty()) {
      throw new IllegalArgumentException(
          String.format(
              "There is no table \"%s\". The tables and timers are %s",
              name, schema.tables().stream().map(RowPage::plain).distinct().toList()));
    }
    return named.stream()
        .sorted(
            Comparator.comparing(
                table -> TableJson.prefix(table, List.of()), Arrays::compareUnsigned))
        .toList();
  }

  private static String plain(Schema.Table table) {
    return table.name().replaceFirst("@\\d+$", "");
  }

  private boolean add(Found row, int limit) {
    if (found.size() == limit || bytes >= PAGE_BYTES) {
      next = row.key;
      return false;
    }
    found.add(row);
    bytes += row.key.length + row.value.length;
    return true;
  }

  private JsonObject answer() {
    JsonArray rows = new JsonArray();
    long characters = 0;
    for (Found each : found) {
      if (characters >= PAGE_BYTES) {
        next = each.key;
        break;
      }
      JsonObject row = json(each);
      rows.add(row);
      characters += row.toString().length();
    }
    JsonObject answer = new JsonObject();
    answer.add("rows", rows);
    if (next != null) {
      answer.addProperty("next", Cursor.textOf(next));
    }
    return answer;
  }

  /** The key and the value are texts that contain JSON, because browsers round large numbers. */
  private static JsonObject json(Found row) {
    JsonObject json = Json.of("table", row.table.name());
    json.addProperty("bytes", row.key.length + row.value.length);
    try {
      json.addProperty("key", TableJson.keyToJson(row.table, row.key));
      String value = TableJson.valueToJson(row.table, row.value);
      if (value.length() <= VALUE_CHARACTERS) {
        json.addProperty("value", value);
      } else {
        json.addProperty("start", value.substring(0, value.offsetByCodePoints(0, 1024)));
        json.addProperty("problem", "Only the start of " + value.length() + " characters is shown");
      }
    } catch (IOException unfit) {
      byte[] raw = json.has("key") ? row.value : row.key;
      json.addProperty("start", HexFormat.of().formatHex(raw, 0, Math.min(raw.length, HEX_BYTES)));
      json.addProperty("problem", unfit.getMessage());
    }
    return json;
  }
}
