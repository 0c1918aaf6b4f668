package io.github.skywalker.paxos.tool;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.skywalker.paxos.admin.data.Json;
import io.github.skywalker.paxos.operations.TextTable;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code history}. */
@Command(
    name = "history",
    mixinStandardHelpOptions = true,
    description = {
      "Prints the commands, messages and timers of one key, the newest one first, and the earliest"
          + " time for restore-key. Needs the token."
    },
    footer = {
      "",
      "Examples:",
      "  skywalker history bank tenant-7",
      "  skywalker history bank tenant-7 --command Close --contains savings --since 2h"
    })
final class HistoryCommand extends DataCommand {
  private static final int SHOWN_CHARACTERS = 200;

  @Parameters(index = "0", paramLabel = "NAME", description = "a group, or the name of shards")
  private String name = "";

  @Parameters(index = "1", paramLabel = "KEY", description = "the key, such as a tenant")
  private String key = "";

  @Option(
      names = "--command",
      paramLabel = "RECORD",
      split = ",",
      description = "only the commands or timers with these names")
  private List<String> commands = new ArrayList<>();

  @Option(
      names = "--contains",
      paramLabel = "TEXT",
      description = "only those with this text in their JSON")
  private @Nullable String contained;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      converter = PastTime.class,
      description = "only from this time on, " + PastTime.FORMS)
  private @Nullable Instant since;

  @Option(
      names = "--before",
      paramLabel = "TIME",
      converter = PastTime.class,
      description = "only before this time")
  private @Nullable Instant before;

  @Option(
      names = "--limit",
      paramLabel = "ROWS",
      description = "the most rows of the page, up to 1000; default: 20")
  private int limit = 20;

  @Option(names = "--after", paramLabel = "PLACE", description = "continues an earlier page")
  private @Nullable String after;

  @Override
  int run() throws IOException {
    Map<String, Object> request = new HashMap<>(Map.of("name", name, "key", key, "limit", limit));
    request.put("command", commands);
    request.put("contains", Stream.ofNullable(contained).toList());
    request.put("since", Stream.ofNullable(since).toList());
    request.put("before", Stream.ofNullable(before).toList());
    request.put("after", Stream.ofNullable(after).toList());
    JsonObject page = ask("history", request);
    String text = text(page);
    for (JsonObject row : Json.objects(page, "rows")) {
      if (row.has("record")) { // The parser keeps the digits of numbers.
        row.add("record", JsonParser.parseString(Json.text(row, "record")));
      }
    }
    print(page, text);
    Json.texts(page, "missing").forEach(reason -> note("A node may have more: " + reason));
    if (page.has("next") && !json) {
      note("The history continues. Add --after " + Json.text(page, "next"));
    }
    return 0;
  }

  private static String text(JsonObject page) {
    TextTable table = new TextTable("time", "caller", "effect", "command");
    for (JsonObject row : Json.objects(page, "rows")) {
      String cause = Json.text(row, "cause");
      String caller = Json.text(row, "caller");
      table.add(
          Json.text(row, "time"),
          printable(
              switch (cause) {
                case "message", "reply" -> cause + " from " + caller;
                case "timer" -> cause;
                default -> caller;
              }),
          printable(effect(row)),
          row.has("record")
              ? shortened(Json.text(row, "record"))
              : printable(Json.text(row, "command")) + " (" + Json.text(row, "bytes") + " bytes)");
    }
    String earliest =
        !page.has("earliest")
            ? "No node has a history of " + printable(Json.text(page, "group")) + "."
            : "The earliest time for restore-key is "
                + Json.text(page, "earliest")
                + (page.get("mayBeEarlier").getAsBoolean() ? ", or an earlier one." : ".");
    return (Json.objects(page, "rows").isEmpty() ? "There are no such commands.\n" : table)
        + earliest
        + "\n";
  }

  private static String effect(JsonObject row) {
    if (row.has("refusal")) {
      return "refused: " + shortened(Json.text(row, "refusal"));
    }
    StringJoiner effect = new StringJoiner(", ");
    effect.setEmptyValue(Json.text(row, "cause").equals("restore") ? "restored" : "none");
    for (String field : List.of("written", "deleted")) {
      if (row.get(field).getAsInt() > 0) {
        effect.add(Json.text(row, field) + " " + field);
      }
    }
    return (row.get("deletedRanges").getAsInt() > 0 ? effect.add("many deleted") : effect)
        .toString();
  }

  /** Returns the start of a user's text, for a terminal. */
  static String shortened(String text) {
    return printable(
        text.length() <= SHOWN_CHARACTERS ? text : text.substring(0, SHOWN_CHARACTERS) + "...");
  }
}
