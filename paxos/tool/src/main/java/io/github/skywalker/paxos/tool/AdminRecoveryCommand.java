package io.github.skywalker.paxos.tool;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.operations.Request;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code skywalker recover-group}, which uses the admin port. */
@Command(name = "recover-group")
final class AdminRecoveryCommand extends RecoverGroupCommand {

  @Mixin private AdminAccess access = new AdminAccess(Main.DEFAULT_ADDRESS);

  @Option(
      names = "--lost-messages",
      description = "only lists the messages between groups that earlier recoveries have lost")
  private boolean listsMessages;

  @Override
  public Integer call() throws IOException {
    if (!listsMessages) {
      return super.call();
    }
    if (hasArguments()) {
      throw new IllegalArgumentException(
          "--lost-messages covers all groups and recovers none. Give no names, --all or"
              + " --accept-data-loss with it.");
    }
    return LostMessagesReport.print(access.client(), out()) ? 0 : 1;
  }

  @Override
  protected List<Catalog.Outage> outages() throws IOException {
    AdminAnswer answer =
        access.client().send(true, "/backup/outages", Map.of(), AdminClient.READ_TIME);
    access.client().stayWith(answer);
    List<Catalog.Outage> found = new ArrayList<>();
    for (JsonElement each : AdminClient.json(answer, "outages").getAsJsonArray("outages")) {
      JsonObject row = each.getAsJsonObject();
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
  protected int recover(int group) throws IOException {
    AdminAnswer answer =
        access.client().change("/backup/recover", Map.of("group", group), AdminClient.READ_TIME);
    if (answer.statusCode() != 200) {
      throw AdminClient.refusal(answer);
    }
    return AdminClient.json(answer, "group").get("group").getAsInt();
  }

  @Override
  protected void afterRecoveries(PrintWriter out) {
    try {
      var unused = LostMessagesReport.print(access.client(), out);
    } catch (IOException failed) { // The recoveries have taken effect nevertheless.
      out.println("The messages between groups were not compared: " + Request.reason(failed));
      out.println(LostMessagesReport.ADVICE);
      out.flush();
    }
  }
}
