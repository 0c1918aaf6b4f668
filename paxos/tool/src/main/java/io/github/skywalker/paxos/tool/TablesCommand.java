package io.github.skywalker.paxos.tool;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.skywalker.paxos.admin.data.Arguments;
import io.github.skywalker.paxos.admin.data.Json;
import io.github.skywalker.paxos.admin.data.States;
import io.github.skywalker.paxos.admin.data.TablesOperation;
import io.github.skywalker.paxos.admin.data.Target;
import io.github.skywalker.paxos.operations.TextTable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** The command {@code tables}. */
@Command(
    name = "tables",
    mixinStandardHelpOptions = true,
    description = {
      "Lists the tables, indexes and timers of a group or of shards, with their types, rows and"
          + " bytes. Needs the token.",
      "It reads all rows in short steps, while commands continue."
    })
final class TablesCommand extends StateCommand {
  @Override
  JsonObject read(States states, Target target, Arguments given) {
    return TablesOperation.read(states, target, given);
  }

  @Override
  int run(Source source) throws IOException {
    JsonArray tables = new JsonArray();
    Map<String, List<String>> request = Map.of();
    JsonObject part;
    do {
      part = source.read(request);
      TablesOperation.add(tables, part);
      request = Map.of("after", List.of(Json.text(part, "next")));
      if (part.has("next")) {
        long rows =
            tables.asList().stream()
                .mapToLong(t -> t.getAsJsonObject().get("rows").getAsLong())
                .sum();
        note(
            String.format(
                "Counted %s rows; %s of %s groups are done.",
                rows, part.get("done"), part.get("groups")));
      }
    } while (part.has("next"));
    JsonObject all = new JsonObject();
    all.addProperty("ok", true);
    all.add("groups", part.get("groups"));
    all.add("tables", tables);
    print(all, text(all));
    return 0;
  }

  private static String text(JsonObject all) {
    TextTable text = new TextTable("name", "kind", "rows", "bytes", "types");
    for (JsonObject table : Json.objects(all, "tables")) {
      text.add(
          printable(Json.text(table, "name")),
          Json.text(table, "kind"),
          Json.text(table, "rows"),
          Json.text(table, "bytes"),
          printable(
              Json.text(table, "key")
                  + (table.has("value") ? " -> " + Json.text(table, "value") : "")));
    }
    return text.toString();
  }
}
