package io.github.skywalker.paxos.tool;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.operations.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Map;

/** Prints {@link Catalog#lostMessages}. */
final class LostMessagesReport {
  static final String ADVICE = "Run \"recover-group --lost-messages\" when all groups work.";

  private LostMessagesReport() {}

  /** Returns whether all groups were checked. */
  static boolean print(AdminClient client, PrintWriter out) throws IOException {
    AdminAnswer answer =
        Waiting.during(
            "The search for lost messages",
            out,
            () -> client.send(true, "/backup/lost-messages", Map.of(), AdminClient.CHANGE_TIME));
    if (answer.statusCode() == 404) {
      out.println("The version of this node has no messages between groups.");
      out.flush();
      return true;
    }
    JsonObject report = AdminClient.json(answer, "ranges");
    JsonArray ranges = report.getAsJsonArray("ranges");
    JsonArray unchecked = report.getAsJsonArray("uncheckedGroups");
    if (ranges.isEmpty()) {
      out.println("No lost messages between groups were found.");
    } else {
      out.println("Recoveries have lost these messages between groups:");
      out.print(table(ranges));
      out.println("Their effects remain in the other group. Correct one of the two states.");
      out.println("In a row with \"reply\", first check whether the two states differ.");
    }
    if (!unchecked.isEmpty()) {
      out.println("The groups " + unchecked + " were not checked. " + ADVICE);
    }
    out.flush();
    return unchecked.isEmpty();
  }

  private static TextTable table(JsonArray ranges) {
    TextTable table = new TextTable("sender", "as group", "target", "messages", "lost by");
    for (JsonElement each : ranges) {
      JsonObject range = each.getAsJsonObject();
      table.add(
          range.get("sender").getAsString(),
          range.get("senderId").getAsString(),
          range.get("target").getAsString(),
          range.get("first") + " to " + range.get("last"),
          range.get("lostBy").getAsString().toLowerCase(Locale.ROOT));
    }
    return table;
  }
}
