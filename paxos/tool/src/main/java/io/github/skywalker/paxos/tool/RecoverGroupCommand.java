package io.github.skywalker.paxos.tool;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.operations.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.http.HttpResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code recover-group}. */
@Command(
    name = "recover-group",
    mixinStandardHelpOptions = true,
    description = {
      "Continues groups of a running managed cluster from their newest remaining replicas, under"
          + " new ids.",
      "Use it only if a majority of their replicas is lost for good: acknowledged changes may be"
          + " lost."
    })
final class RecoverGroupCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private AdminAccess access = new AdminAccess(Main.DEFAULT_ADDRESS);

  @Parameters(paramLabel = "NAME", description = "the names of the groups")
  private List<String> names = List.of();

  @Option(names = "--all", description = "in place of names: all groups without a majority")
  private boolean all;

  @Option(
      names = "--accept-data-loss",
      description = "recovers the groups; without this option, the command only shows their state")
  private boolean accepted;

  @Option(
      names = "--lost-messages",
      description = "only lists the messages between groups that earlier recoveries have lost")
  private boolean listsMessages;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    if (listsMessages) {
      if (all || accepted || !names.isEmpty()) {
        throw new IllegalArgumentException(
            "--lost-messages covers all groups and recovers none. Give no names, --all or"
                + " --accept-data-loss with it.");
      }
      return LostMessagesReport.print(access.client(), out) ? 0 : 1;
    }
    if (all != names.isEmpty()) {
      throw new IllegalArgumentException("Give either the names of groups or --all.");
    }

    List<Catalog.Outage> outages = outages();
    if (outages.isEmpty()) {
      out.println("All groups have a majority.");
      out.flush();
      return 0;
    }
    show(outages, out);
    if (!accepted) {
      return RecoverCommand.unconfirmed(spec, "changed");
    }
    boolean areRecovered = true;
    for (Catalog.Outage outage : outages) {
      areRecovered &= recover(outage, out);
    }
    try {
      var unused = LostMessagesReport.print(access.client(), out);
    } catch (IOException failed) { // The recoveries have taken effect nevertheless.
      out.println("The messages between groups were not compared: " + failed.getMessage());
      out.println(LostMessagesReport.ADVICE);
      out.flush();
    }
    return areRecovered ? 0 : 1;
  }

  /** Returns the selected groups. */
  private List<Catalog.Outage> outages() throws IOException {
    HttpResponse<byte[]> answer =
        access.client().send(true, "/backup/outages", Map.of(), AdminClient.READ_TIME);
    access.client().stayWith(answer);
    Map<String, Catalog.Outage> found = new LinkedHashMap<>();
    for (JsonElement each : AdminClient.json(answer, "outages").getAsJsonArray("outages")) {
      JsonObject row = each.getAsJsonObject();
      String name = row.get("name").getAsString();
      if (all || names.contains(name)) {
        found.put(
            name,
            new Catalog.Outage(
                row.get("group").getAsInt(),
                name,
                row.get("survivor").getAsInt(),
                row.get("chosenUpTo").getAsLong(),
                row.get("reportedUpTo").getAsLong()));
      }
    }
    for (String name : names) {
      if (!found.containsKey(name)) {
        throw new IOException(
            "The group \"" + name + "\" has a majority, or does not exist. Nothing was changed.");
      }
    }
    return List.copyOf(found.values());
  }

  private static void show(List<Catalog.Outage> outages, PrintWriter out) {
    TextTable table = new TextTable("name", "group", "from node", "data up to instance", "");
    for (Catalog.Outage each : outages) {
      table.add(
          each.name(),
          Integer.toString(each.group()),
          each.survivor() == 0 ? "-" : Integer.toString(each.survivor()),
          Long.toString(each.chosenUpTo()),
          remark(each));
    }
    out.print(table);
    out.println(
        "Changes after these instances may be lost, even if they were acknowledged. The groups get"
            + " new ids. When a group has two members again, its newer replicas are set aside, and"
            + " the others are deleted.");
    out.flush();
  }

  private static String remark(Catalog.Outage outage) {
    if (outage.survivor() == 0) {
      return "no running node has a replica with the state";
    }
    return outage.reportedUpTo() > outage.chosenUpTo()
        ? "other members had reached instance " + outage.reportedUpTo()
        : "";
  }

  /** Returns whether the group was recovered. */
  private boolean recover(Catalog.Outage outage, PrintWriter out) throws IOException {
    HttpResponse<byte[]> answer =
        access
            .client()
            .send(true, "/backup/recover", Map.of("group", outage.group()), AdminClient.READ_TIME);
    if (answer.statusCode() != 200) {
      PrintWriter err = spec.commandLine().getErr();
      err.println("Group \"" + outage.name() + "\": " + AdminClient.refusal(answer).getMessage());
      err.flush();
      return false;
    }
    out.println(
        "Group \""
            + outage.name()
            + "\" continues with the number "
            + AdminClient.json(answer, "group").get("group")
            + ".");
    out.flush();
    return true;
  }
}
