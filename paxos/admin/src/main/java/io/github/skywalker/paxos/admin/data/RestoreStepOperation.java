package io.github.skywalker.paxos.admin.data;

import com.google.gson.JsonObject;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.tables.undo.Restore;
import io.github.skywalker.paxos.operations.Request;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Passes a {@link Restore.Request} of the command {@code restore-key} on: to a given node, or to
 * the present group of its key. The parameters {@code key} and {@code step} are for the audit.
 */
final class RestoreStepOperation implements DataOperation {
  @Override
  public String name() {
    return "restore-step";
  }

  @Override
  public List<String> parameters() {
    return List.of("name", "key", "step", "node", "request");
  }

  @Override
  public boolean isAudited(String parameter) {
    return !parameter.equals("request");
  }

  @Override
  public CompletableFuture<JsonObject> run(Node door, Arguments given) {
    Restore.Request request;
    try {
      request = Restore.REQUESTS.decode(Base64.getUrlDecoder().decode(given.text("request")));
    } catch (IOException invalid) {
      throw new IllegalArgumentException(
          "Use the tool of this node's release: " + invalid, invalid);
    }
    if (!request.getClass().getSimpleName().equals(given.text("step"))) {
      throw new IllegalArgumentException("The parameter \"step\" does not name the request");
    }
    byte[] output =
        request instanceof Restore.ReadNotes
            ? UndoExtension.ask(door, Integer.parseInt(given.text("node")), 0, request)
            : askGroup(door, Target.of(door, given.text("name")).groupOf(request.key()), request);
    return CompletableFuture.completedFuture(
        Json.of("output", Base64.getEncoder().encodeToString(output)));
  }

  private static byte[] askGroup(Node door, Target.Group group, Restore.Request request) {
    String first = "";
    for (int node : group.nodes()) {
      try {
        return UndoExtension.ask(door, node, group.id(), request);
      } catch (CompletionException failed) {
        first = first.isEmpty() ? ": " + Request.reason(failed) : first;
      }
    }
    throw new NodeException(
        Status.UNAVAILABLE, "The group " + group.name() + " does not answer" + first);
  }
}
