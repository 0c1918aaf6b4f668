package io.github.skywalker.paxos.admin.data;

import com.google.gson.JsonObject;
import io.github.skywalker.api.records.Schema;
import io.github.skywalker.machine.tables.StoredEntries;
import java.util.Optional;

/**
 * Answers a request for the state of one group. Its field {@code read} is {@code types}, {@code
 * count} for a {@link TableCount}, or {@code rows} for a {@link RowPage}.
 *
 * @param types the description of the state; empty if it has none
 * @param entries each scan is short, because it can delay the commands of the group
 */
public record StateReads(String types, StoredEntries entries) {

  /**
   * Returns the answer.
   *
   * @throws IllegalArgumentException if the request does not fit the types
   */
  public JsonObject answer(JsonObject request) {
    String read = Json.text(request, "read");
    if (read.equals("types")) {
      return Json.of("types", types);
    }
    Schema schema =
        schemaOf(types)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "The machine of this group has no tables, so the library cannot read its"
                        + " state. Use a query of the service"));
    return switch (read) {
      case "count" -> new TableCount(schema, entries).read(request);
      case "rows" -> new RowPage(schema, entries).read(request);
      default ->
          throw new IllegalArgumentException("This node runs an earlier version, without " + read);
    };
  }

  /** Whether a description is that of a service of records. Other machines may have their own. */
  public static boolean isOfRecords(String types) {
    return types.startsWith("skywalker types ");
  }

  /** Returns the schema of a description with tables. */
  public static Optional<Schema> schemaOf(String types) {
    return Optional.of(types)
        .filter(StateReads::isOfRecords)
        .map(Schema::parse)
        .filter(schema -> !schema.tables().isEmpty());
  }
}
