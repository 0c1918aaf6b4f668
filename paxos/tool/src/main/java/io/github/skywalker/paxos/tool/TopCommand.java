package io.github.skywalker.paxos.tool;

import com.google.gson.JsonObject;
import io.github.skywalker.paxos.admin.data.Json;
import io.github.skywalker.paxos.operations.TextTable;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code top}. */
@Command(
    name = "top",
    mixinStandardHelpOptions = true,
    description = {
      "Prints the busiest shards, keys and commands of the last minute. Needs the token.",
      "It counts commands and queries. The times are those in the machine, without the log."
    })
final class TopCommand extends DataCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      description = "a group, or the name of shards; default: all")
  private @Nullable String name;

  @Option(
      names = "--by",
      paramLabel = "ORDER",
      description = "rate, time or refusals; default: rate")
  private String by = "rate";

  @Option(
      names = "--limit",
      paramLabel = "ROWS",
      description = "the most rows of each list, up to 100; default: 10")
  private int limit = 10;

  @Override
  int run() throws IOException {
    JsonObject top =
        ask("top", Map.of("name", name == null ? List.of() : name, "by", by, "limit", limit));
    List<String> missing = Json.texts(top, "missing");
    top.addProperty("ok", missing.isEmpty());
    print(top, text(top));
    missing.forEach(this::note);
    return missing.isEmpty() ? 0 : 1;
  }

  private static String text(JsonObject top) {
    String period = "the last " + Json.text(top, "seconds") + " s";
    if (Json.objects(top, "groups").isEmpty()) {
      return "No machine has served a request in " + period + ".\n";
    }
    return "The requests of "
        + period
        + ":\n\n"
        + table(top, "groups", "group", "", _ -> "")
        + (Json.objects(top, "keys").isEmpty()
            ? "\nNo request has a key; see Service.withKey.\n"
            : "\n" + table(top, "keys", "key", "group", row -> Json.text(row, "group")))
        + "\n"
        + table(
            top,
            "commands",
            "request",
            "kind",
            row -> Json.text(row, "kind") + " of " + Json.text(row, "service"));
  }

  private static String table(
      JsonObject top, String list, String first, String last, Function<JsonObject, String> detail) {
    TextTable text =
        new TextTable(first, "rate/s", "refused", "total ms", "mean ms", "longest ms", last);
    for (JsonObject row : Json.objects(top, list)) {
      double millis = row.get("millis").getAsDouble();
      text.add(
          printable(Json.text(row, "name")),
          String.format(Locale.ROOT, "%.2f", row.get("rate").getAsDouble()),
          Json.text(row, "refused"),
          String.format(Locale.ROOT, "%.1f", millis),
          String.format(Locale.ROOT, "%.3f", millis / row.get("requests").getAsLong()),
          String.format(Locale.ROOT, "%.3f", row.get("longestMillis").getAsDouble()),
          printable(detail.apply(row)));
    }
    return text.toString();
  }
}
