package io.github.skywalker.paxos.tool;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.skywalker.paxos.admin.data.Arguments;
import io.github.skywalker.paxos.admin.data.Json;
import io.github.skywalker.paxos.admin.data.RowsOperation;
import io.github.skywalker.paxos.admin.data.States;
import io.github.skywalker.paxos.admin.data.Target;
import io.github.skywalker.paxos.operations.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code rows}. */
@Command(
    name = "rows",
    mixinStandardHelpOptions = true,
    description = "Prints a page of the rows and timers of a group or of shards. Needs the token.",
    footer = {
      "",
      "Examples:",
      "  skywalker rows bank --key tenant-7",
      "  skywalker rows bank accounts tenant-7 --starts-with An",
      "  skywalker rows bank --key tenant-7 --backup monday"
    })
final class RowsCommand extends StateCommand {
  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TABLE",
      description = "a table or timers; default: all")
  private @Nullable String table;

  @Parameters(
      index = "2..*",
      paramLabel = "FIELD",
      description = "the first fields of the keys, after that of --key")
  private List<String> fields = new ArrayList<>();

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description = "the key of the shards, such as a tenant: prints its shard and its rows")
  private @Nullable String key;

  @Option(
      names = "--starts-with",
      paramLabel = "TEXT",
      description = "the start of the next field of the keys")
  private @Nullable String start;

  @Option(
      names = "--limit",
      paramLabel = "ROWS",
      description = "the most rows of the page, up to 1000; default: 50")
  private int limit = 50;

  @Option(names = "--after", paramLabel = "PLACE", description = "continues an earlier page")
  private @Nullable String after;

  @Override
  JsonObject read(States states, Target target, Arguments given) {
    return RowsOperation.read(states, target, given);
  }

  @Override
  int run(Source source) throws IOException {
    Map<String, List<String>> request = new HashMap<>();
    request.put("table", listOf(table));
    request.put("key", listOf(key));
    request.put("field", fields);
    request.put("startsWith", listOf(start));
    request.put("limit", List.of(Integer.toString(limit)));
    request.put("after", listOf(after));
    JsonObject page = source.read(request);
    String text = text(page);
    for (JsonObject row : Json.objects(page, "rows")) {
      for (String field : List.of("key", "value")) {
        if (row.has(field)) { // The parser keeps the digits of numbers.
          row.add(field, JsonParser.parseString(Json.text(row, field)));
        }
      }
    }
    page.addProperty("ok", true);
    print(page, text);
    if (page.has("note")) {
      note(Json.text(page, "note"));
    }
    if (page.has("next") && !json) {
      note("There are more rows. Add --after " + Json.text(page, "next"));
    }
    return 0;
  }

  private static List<String> listOf(@Nullable String word) {
    return word == null ? List.of() : List.of(word);
  }

  private static String text(JsonObject page) {
    String shard =
        page.has("shard") ? "The key is in " + printable(Json.text(page, "shard")) + ".\n" : "";
    TextTable text = new TextTable("table", "key", "value");
    for (JsonObject row : Json.objects(page, "rows")) {
      text.add(
          printable(Json.text(row, "table")),
          printable(Json.text(row, "key")),
          printable(
              row.has("value")
                  ? Json.text(row, "value")
                  : Json.text(row, "start") + "... (" + Json.text(row, "problem") + ")"));
    }
    return shard + (Json.objects(page, "rows").isEmpty() ? "There are no such rows.\n" : text);
  }
}
