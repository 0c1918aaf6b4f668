package io.github.skywalker.paxos.admin.data;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.skywalker.api.FailedCommand;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeExtension;
import io.github.skywalker.api.records.Schema;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Returns the commands at which the machines of a group have failed, as records. It is both the
 * operation of the admin port, and its part on a node with a replica. Thread: any.
 */
public final class FailedRecords implements DataOperation, NodeExtension {
  private static final int MAX_COMMANDS = 20;
  private static final int MAX_CHARACTERS = 8 << 10;

  /** Creates the operation, or the extension of one node. */
  public FailedRecords() {}

  @Override
  public String name() {
    return "failed-records";
  }

  @Override
  public List<String> parameters() {
    return List.of("name");
  }

  @Override
  public CompletableFuture<JsonObject> run(Node door, Arguments given) {
    Target.Group group = Target.of(door, given.text("name")).groups().getFirst();
    return group.ask(door, name(), Json.of("group", Integer.toString(group.id())));
  }

  @Override
  public CompletableFuture<byte[]> answer(Node node, byte[] request) {
    int group = Json.parse(request).get("group").getAsInt();
    return node.control()
        .failedCommand(group)
        .thenApplyAsync(failed -> Json.bytesOf(describe(node, failed)), Thread::startVirtualThread);
  }

  private static JsonObject describe(Node node, FailedCommand failed) {
    Optional<Schema> schema =
        LocalReplica.of(node, failed.group())
            .describeTypes(failed.machineId())
            .filter(StateReads::isOfRecords)
            .map(Schema::parse);
    JsonArray rows = new JsonArray();
    for (FailedCommand.Command command : failed.commands().stream().limit(MAX_COMMANDS).toList()) {
      schema
          .flatMap(types -> CommandText.json(types, command.copyValue()))
          .ifPresent(json -> {
            JsonObject row =
                json.length() <= MAX_CHARACTERS
                    ? Json.of("record", json)
                    : Json.of("start", json.substring(0, MAX_CHARACTERS));
            row.addProperty("command", command.number());
            rows.add(row);
          });
    }
    JsonObject answer = new JsonObject();
    answer.addProperty("instance", failed.instance());
    answer.add("rows", rows);
    return answer;
  }
}
