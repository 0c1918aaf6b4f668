package io.github.skywalker.paxos.tool;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.operations.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code leaders}. */
@Command(
    name = "leaders",
    mixinStandardHelpOptions = true,
    description =
        "Shows the leaders of the elections of skywalker-coordination, and the holders of its"
            + " locks. \"masters\" shows the nodes that lead groups.")
final class LeadersCommand implements Callable<Integer> {
  private static final Duration ANSWER_TIME = Duration.ofSeconds(20);

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private AdminAccess access = new AdminAccess(Main.DEFAULT_ADDRESS);

  @Parameters(paramLabel = "GROUP", arity = "0..1", description = "a group; default: all")
  private @Nullable String group;

  @Option(names = "--locks", description = "also shows the holders of locks; needs the token")
  private boolean withLocks;

  @Option(names = "--json", description = "prints JSON")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Map<String, String> query =
        group == null ? Map.of() : Map.of("group", Catalog.checkName("GROUP", group));
    AdminAnswer answer =
        access.client().send(withLocks, withLocks ? "/holders" : "/leaders", query, ANSWER_TIME);
    JsonObject all = AdminClient.json(answer, "holders");
    PrintWriter out = spec.commandLine().getOut();
    out.print(json ? all + "\n" : text(all));
    out.flush();
    PrintWriter err = spec.commandLine().getErr();
    for (String kind : List.of("notes", "missing")) {
      all.getAsJsonArray(kind).forEach(line -> err.println(line.getAsString()));
    }
    err.flush();
    return all.getAsJsonArray("missing").isEmpty() ? 0 : 1;
  }

  private String text(JsonObject all) {
    if (all.get("groups").getAsInt() == 0) {
      return "The cluster has no group of the type skywalker-coordination.\n";
    } else if (all.getAsJsonArray("holders").isEmpty()) {
      String nobody = withLocks ? "Nobody leads or holds a lock.\n" : "Nobody leads.\n";
      return all.getAsJsonArray("missing").isEmpty() ? nobody : "";
    }
    TextTable table = new TextTable("GROUP", "KIND", "NAME", "PROCESS", "TOKEN", "WAITING");
    for (JsonElement each : all.getAsJsonArray("holders")) {
      JsonObject holder = each.getAsJsonObject();
      table.add(
          holder.get("group").getAsString(),
          holder.get("kind").getAsString(),
          holder.get("name").getAsString(),
          holder.get("process").getAsString()
              + (holder.get("expired").getAsBoolean() ? " (lease expired)" : ""),
          holder.get("token").getAsString(),
          holder.get("waiting").getAsInt());
    }
    return table.toString();
  }
}
