package io.github.skywalker.paxos.operations;

import static io.github.skywalker.paxos.operations.Definition.define;
import static io.github.skywalker.paxos.operations.Parameter.COMMAND;
import static io.github.skywalker.paxos.operations.Parameter.DOWN;
import static io.github.skywalker.paxos.operations.Parameter.GROUP;

import io.github.skywalker.api.FailedCommand;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The entries of the table {@link Operations} for a command at which machines have failed. */
final class CommandOperations {
  /** The most commands of an instance that are listed for a person. */
  private static final int MAX_SHOWN = 20;

  private CommandOperations() {}

  static List<Operation> all() {
    Operation failed =
        define("failed-command", "Prints the command at which the machines of a group have failed.")
            .reads((node, request) ->
                node.control()
                    .failedCommand(request.number(GROUP))
                    .thenApply(CommandOperations::rows))
            .takes(GROUP)
            .withShards(ShardUse.WHERE_IT_APPLIES)
            .shows(ShardRequests.oneByOne((request, rows) -> rows.isEmpty() ? "" : describe(rows)));
    return List.of(
        failed,
        // Not read-only, because the data of users needs the token.
        define("save-command", "Writes the bytes of a failed command to a file.")
            .changes((node, request) ->
                node.control()
                    .failedCommand(request.number(GROUP))
                    .thenApply(found -> List.of(content(found, request))))
            .takes(GROUP, Parameter.INSTANCE, COMMAND)
            .refusesShards("each shard has its own log. \"failed-command\" names the shard")
            .saving()
            .shows((request, rows) ->
                Views.sentences(
                    rows.get(0).has("file")
                        ? "{file} has the {bytes} bytes of the command."
                        : "The {bytes} bytes of the command, in Base64: {base64}",
                    rows)),
        define("skip-command", "Skips a command that fails on all replicas.")
            .changes(CommandOperations::skip)
            .takes(GROUP, Parameter.INSTANCE, COMMAND, DOWN)
            .refusesShards("each shard has its own log. \"failed-command\" names the shard")
            .previewedBy(failed)
            .warns(
                "No replica of group {group} will ever execute command {command} of instance"
                    + " {instance}. All other commands will be executed. Each replica will discard"
                    + " the state of its machines, and build it from a checkpoint and the log.")
            .confirms(
                "The command is skipped. A managed group continues by itself. For a static group,"
                    + " restart its nodes, one after the other.",
                "The command is not skipped"));
  }

  private static CompletableFuture<List<Row>> skip(Node node, Request request) {
    long instance = Long.parseLong(request.text(Parameter.INSTANCE));
    Set<Integer> down = Parameter.nodeIds(request.text(DOWN));
    return Effects.inGroups(
        List.of(request.number(GROUP)),
        group -> node.control().skipCommand(group, instance, request.number(COMMAND), down));
  }

  /** Returns a row for the failure, one for each command, and one for each replica. */
  private static List<Row> rows(FailedCommand found) {
    List<Row> rows = new ArrayList<>();
    rows.add(
        new Row()
            .with("group", found.group())
            .with("instance", found.instance())
            .with("machine", found.machineId())
            .with("exception", ExceptionText.quote(found.exception())));
    found.commands().forEach(command -> rows.add(row(command)));
    for (FailedCommand.Replica replica : found.replicas()) {
      rows.add(
          new Row()
              .with("node", replica.nodeId())
              .with("state", replica.state().name().toLowerCase(Locale.ROOT))
              .with(
                  "detail",
                  replica.state() == FailedCommand.State.FAILED
                      ? ExceptionText.quote(replica.detail())
                      : replica.detail()));
    }
    return rows;
  }

  private static Row row(FailedCommand.Command command) {
    return new Row()
        .with("command", command.number())
        .with("origin", command.origin())
        .with("bytes", command.value().remaining());
  }

  private static Row content(FailedCommand found, Request request) {
    long instance = Long.parseLong(request.text(Parameter.INSTANCE));
    return found.commands().stream()
        .filter(each -> found.instance() == instance && each.number() == request.number(COMMAND))
        .findFirst()
        .map(each -> row(each).with("base64", Base64.getEncoder().encodeToString(each.copyValue())))
        .orElseThrow(() ->
            new NodeException(
                Status.CONFLICT,
                "This is not the failed command. \"failed-command "
                    + found.group()
                    + "\" prints its instance and number"));
  }

  private static String describe(List<Row> rows) {
    Row failure = rows.get(0);
    List<Row> commands = rows.stream().filter(row -> row.has("command")).toList();
    List<Row> replicas = rows.stream().filter(row -> row.has("node")).toList();
    return Views.sentences(
            "Machine {machine} of group {group} has failed at instance {instance}: {exception}",
            List.of(failure))
        + Views.sentences(
            "Command {command} has {bytes} bytes, and was proposed at node {origin}.",
            commands.subList(0, Math.min(commands.size(), MAX_SHOWN)))
        + (commands.size() > MAX_SHOWN ? "There are " + commands.size() + " commands.\n" : "")
        + Views.table(replicas, "node", "state", "detail")
        + advice(failure, commands, replicas)
        + "\n";
  }

  private static String advice(Row failure, List<Row> commands, List<Row> replicas) {
    if (replicas.stream().anyMatch(replica -> replica.is("state", "executed"))) {
      return "Other replicas have executed the instance. If their state is right, remove the cause"
          + " on the failed nodes, or name one of the others in \"resolve-dispute\". If it"
          + " is wrong, stop them, and name them as down in \"skip-command\".";
    }
    if (commands.isEmpty()) {
      return "The machine has failed outside a command. Remove the cause, or correct the machine.";
    }
    String words =
        Labels.argument(RowLabels.cell(failure, "group"), failure.number("group"))
            + " "
            + failure.text("instance")
            + " "
            + (commands.size() == 1 ? commands.get(0).text("command") : "COMMAND");
    return (commands.size() == 1
            ? ""
            : "The machine has got these commands in one call. The test kit's replay finds the"
                + " one that fails.\n")
        + "Save the command with \"save-command "
        + words
        + " --out FILE\". Then deploy a corrected machine, or run \"skip-command "
        + words
        + "\".";
  }
}
