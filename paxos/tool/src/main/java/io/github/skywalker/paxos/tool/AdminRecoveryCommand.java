package io.github.skywalker.paxos.tool;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.operations.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code skywalker recover-group}, which uses the admin port. */
@Command(name = "recover-group")
final class AdminRecoveryCommand extends RecoverGroupCommand {

  private static final String ADVICE =
      "Run \"recover-group --lost-messages\" when all groups work.";

  @Mixin private AdminAccess access = new AdminAccess(Main.DEFAULT_ADDRESS);

  @Option(
      names = "--lost-messages",
      description = "only lists the messages between groups that earlier recoveries have lost")
  private boolean listsMessages;

  private final Set<Integer> shards = new HashSet<>();

  @Override
  public Integer call() throws IOException {
    if (!listsMessages) {
      return super.call();
    }
    if (hasArguments()) {
      throw new IllegalArgumentException(
          "--lost-messages covers all groups and recovers none. Give no names, --all, --stopped or"
              + " --accept-data-loss with it.");
    }
    return printLostMessages(access.client(), out()) ? 0 : 1;
  }

  @Override
  protected List<Catalog.Outage> outages() throws IOException {
    AdminAnswer answer =
        access.client().send(true, "/backup/outages", Map.of(), AdminClient.READ_TIME);
    access.client().stayWith(answer);
    List<Catalog.Outage> found = new ArrayList<>();
    for (JsonElement each : AdminClient.json(answer, "outages").getAsJsonArray("outages")) {
      JsonObject row = each.getAsJsonObject();
      if (row.get("isShard").getAsBoolean()) {
        shards.add(row.get("group").getAsInt());
      }
      found.add(
          new Catalog.Outage(
              row.get("group").getAsInt(),
              row.get("name").getAsString(),
              row.get("survivor").getAsInt(),
              row.get("chosenUpTo").getAsLong(),
              row.get("reportedUpTo").getAsLong()));
    }
    return found;
  }

  @Override
  protected boolean isShard(Catalog.Outage outage) {
    return shards.contains(outage.group());
  }

  @Override
  protected int recover(int group) throws IOException {
    AdminAnswer answer =
        access
            .client()
            .change(
                "/backup/recover",
                Map.of("group", group, "stopped", stoppedNodes()),
                AdminClient.READ_TIME);
    if (answer.statusCode() != 200) {
      throw AdminClient.refusal(answer);
    }
    return AdminClient.json(answer, "group").get("group").getAsInt();
  }

  @Override
  protected void afterRecoveries(PrintWriter out) {
    try {
      var _ = printLostMessages(access.client(), out);
    } catch (IOException failed) { // The recoveries have taken effect nevertheless.
      out.println("The messages between groups were not compared: " + Request.reason(failed));
      out.println(ADVICE);
      out.flush();
    }
  }

  /** Prints {@link Catalog#lostMessages}. Returns whether all groups were checked. */
  private static boolean printLostMessages(AdminClient client, PrintWriter out) throws IOException {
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
