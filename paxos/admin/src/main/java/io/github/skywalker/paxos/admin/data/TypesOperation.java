package io.github.skywalker.paxos.admin.data;

import com.google.gson.JsonObject;
import io.github.skywalker.api.Node;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Returns the description of the types of a group or of shards; empty if they have none. */
final class TypesOperation implements DataOperation {
  @Override
  public String name() {
    return "types";
  }

  @Override
  public List<String> parameters() {
    return List.of("name");
  }

  @Override
  public CompletableFuture<JsonObject> run(Node node, Arguments given) {
    String types = States.through(node).typesOf(Target.of(node, given.text("name")));
    return CompletableFuture.completedFuture(Json.of("types", types));
  }
}
