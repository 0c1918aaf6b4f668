package io.github.skywalker.paxos.tool;

import static io.github.skywalker.paxos.tool.DataCommand.printable;
import static io.github.skywalker.paxos.tool.HistoryCommand.shortened;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.skywalker.api.records.Schema;
import io.github.skywalker.machine.tables.TableJson;
import io.github.skywalker.machine.tables.undo.Note;
import io.github.skywalker.paxos.admin.data.CommandText;
import io.github.skywalker.paxos.admin.data.Json;
import io.github.skywalker.paxos.operations.TextTable;
import io.github.skywalker.paxos.tool.RestorePlan.Change;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a restore, and the messages that it cannot take back, for an operator.
 *
 * @param limit the most rows of each list
 */
record RestoreReport(
    Schema schema, List<Change> changes, List<KeyMessages.Timed> messages, int limit) {

  /** Returns the counts in words. */
  String summary() {
    return String.format(
        "%s added, %s changed, %s deleted", count("add"), count("change"), count("delete"));
  }

  private long count(String action) {
    return changes.stream().filter(change -> actionOf(change).equals(action)).count();
  }

  private static String actionOf(Change change) {
    return change.present() == null ? "add" : change.wanted() == null ? "delete" : "change";
  }

  JsonObject json() throws IOException {
    JsonObject json = new JsonObject();
    json.addProperty("added", count("add"));
    json.addProperty("changed", count("change"));
    json.addProperty("deleted", count("delete"));
    JsonArray rows = new JsonArray();
    for (Change change : changes.subList(0, Math.min(limit, changes.size()))) {
      rows.add(row(change));
    }
    json.add("rows", rows);
    json.addProperty("messageCount", messages.size());
    JsonArray steps = new JsonArray();
    messages.stream().limit(limit).map(this::row).forEach(steps::add);
    json.add("messages", steps);
    return json;
  }

  private JsonObject row(Change change) throws IOException {
    JsonObject row = Json.of("action", actionOf(change));
    Schema.Table table =
        TableJson.tableOf(schema, change.key())
            .orElseThrow(() -> new IOException("The types have changed; repeat the command."));
    row.addProperty("table", table.name().replaceFirst("@.*", ""));
    row.add("key", JsonParser.parseString(TableJson.keyToJson(table, change.key())));
    addValue(row, "present", table, change.present());
    addValue(row, "restored", table, change.wanted());
    return row;
  }

  private static void addValue(
      JsonObject row, String name, Schema.Table table, byte @Nullable [] value) throws IOException {
    if (value != null && value.length > 0) {
      row.add(name, JsonParser.parseString(TableJson.valueToJson(table, value)));
    }
  }

  private JsonObject row(KeyMessages.Timed timed) {
    Note.Message message = timed.message();
    JsonObject row = Json.of("time", CommandText.time(timed.millis()));
    row.addProperty("step", message.step().name().toLowerCase(Locale.ROOT));
    row.addProperty("group", message.other());
    row.addProperty("command", CommandText.name(message.command()));
    CommandText.json(schema, message.command())
        .ifPresent(record -> row.add("record", JsonParser.parseString(record)));
    return row;
  }

  String changesText() throws IOException {
    TextTable table = new TextTable("action", "table", "key", "value");
    for (JsonObject row : Json.objects(json(), "rows")) {
      String action = Json.text(row, "action");
      table.add(
          action,
          Json.text(row, "table"),
          shown(row, "key"),
          switch (action) {
            case "add" -> shown(row, "restored");
            case "delete" -> shown(row, "present");
            default -> shown(row, "present") + " -> " + shown(row, "restored");
          });
    }
    return table + omitted(changes.size());
  }

  /** Returns no text if there are no messages. */
  String messagesText() {
    TextTable table = new TextTable("time", "message", "command");
    for (KeyMessages.Timed timed : messages.subList(0, Math.min(limit, messages.size()))) {
      JsonObject row = row(timed);
      String step =
          switch (timed.message().step()) {
            case SENT -> "sent to ";
            case ANSWERED -> "answered by ";
            case RECEIVED -> "received from ";
          };
      table.add(
          Json.text(row, "time"),
          step + printable(timed.message().other()),
          row.has("record") ? shown(row, "record") : printable(Json.text(row, "command")));
    }
    return messages.isEmpty()
        ? ""
        : "These messages cannot be taken back. The other side keeps their effect, and no message"
            + " or reply is repeated:\n"
            + table
            + omitted(messages.size());
  }

  private static String shown(JsonObject row, String field) {
    return row.has(field) ? shortened(row.get(field).toString()) : "(large)";
  }

  private String omitted(int count) {
    return count > limit ? "... and " + (count - limit) + " more, which --limit shows.\n" : "";
  }
}
