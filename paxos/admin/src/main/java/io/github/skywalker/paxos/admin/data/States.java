package io.github.skywalker.paxos.admin.data;

import com.google.gson.JsonObject;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.operations.Request;
import java.util.concurrent.CompletionException;

/** The states of groups, in a cluster or in a backup. */
public interface States {

  /**
   * Answers a request of {@link StateReads}, and waits for that.
   *
   * @throws IllegalArgumentException if the request does not fit the types of the group
   * @throws NodeException if the state cannot be read now
   */
  JsonObject read(Target.Group group, JsonObject request);

  /** Returns the states of a running cluster. */
  static States through(Node door) {
    return (group, request) -> {
      request.addProperty("group", group.id());
      JsonObject answer;
      try {
        answer = group.ask(door, StateExtension.NAME, request).join();
      } catch (CompletionException failed) {
        throw new NodeException(
            Status.UNAVAILABLE,
            "The group " + group.name() + " cannot be read: " + Request.reason(failed));
      }
      if (answer.has(StateExtension.INVALID)) {
        throw new IllegalArgumentException(Json.text(answer, StateExtension.INVALID));
      }
      return answer;
    };
  }

  /** Returns the description of the types of a target; empty if its machine has none. */
  default String typesOf(Target target) {
    Target.Group best =
        target.groups().stream()
            .filter(group -> !group.nodes().isEmpty())
            .findFirst()
            .orElse(target.groups().getFirst());
    return Json.text(read(best, Json.of("read", "types")), "types");
  }
}
