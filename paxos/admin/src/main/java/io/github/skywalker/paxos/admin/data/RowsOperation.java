package io.github.skywalker.paxos.admin.data;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.skywalker.api.Node;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Returns a page of the rows and timers of a group or of shards. If the answer has {@code next},
 * the same request with that value as {@code after} returns the next page.
 */
public final class RowsOperation implements DataOperation {
  private static final int DEFAULT_ROWS = 50;
  private static final int MAX_ROWS = 1000;

  RowsOperation() {}

  @Override
  public String name() {
    return "rows";
  }

  @Override
  public List<String> parameters() {
    return List.of("name", "table", "key", "field", "startsWith", "limit", "after");
  }

  @Override
  public CompletableFuture<JsonObject> run(Node node, Arguments given) {
    return CompletableFuture.completedFuture(
        read(States.through(node), Target.of(node, given.text("name")), given));
  }

  /** Returns {@code rows}, and the {@code shard} if the request has a key of shards. */
  public static JsonObject read(States states, Target target, Arguments given) {
    int limit = given.count("limit", DEFAULT_ROWS, MAX_ROWS);
    Optional<String> key = given.optional("key");
    List<String> fields = Stream.concat(key.stream(), given.all("field").stream()).toList();
    JsonObject answer = new JsonObject();
    List<Target.Group> groups = target.groups();
    if (target.isShards() && !fields.isEmpty()) {
      String types = states.typesOf(target);
      // Without a declaration, only the operator knows that a field is the key of the shards.
      Optional<byte[]> ofShard =
          Keys.declaredIn(types).isPresent() || key.isPresent()
              ? Optional.of(Keys.bytesOf(types, fields.getFirst()))
              : Optional.empty();
      if (ofShard.isPresent()) {
        groups = List.of(target.groupOf(ofShard.get()));
        answer.addProperty("shard", groups.getFirst().name());
        if (StateReads.schemaOf(types).isEmpty()) {
          answer.addProperty("note", "Its machine has no tables, so the library cannot read them.");
          answer.add("rows", new JsonArray());
          return answer;
        }
      }
    }
    JsonObject request = Json.of("read", "rows");
    request.add("fields", Json.array(fields));
    for (String name : List.of("table", "startsWith")) {
      given.optional(name).ifPresent(value -> request.addProperty(name, value));
    }
    JsonArray rows = new JsonArray();
    long characters = 0;
    Cursor cursor = Cursor.parse(given.optional("after"), groups);
    // After the last row, a read with the limit 0 finds out whether there is a further page.
    while (cursor.index() < groups.size()) {
      Target.Group group = groups.get(cursor.index());
      request.addProperty("from", cursor.key());
      request.addProperty("limit", characters < RowPage.PAGE_BYTES ? limit - rows.size() : 0);
      JsonObject page = states.read(group, request);
      for (JsonObject row : Json.objects(page, "rows")) {
        row.addProperty("group", group.name());
        rows.add(row);
        characters += row.toString().length();
      }
      cursor = cursor.after(Json.text(page, "next"));
      if (page.has("next")) {
        answer.addProperty("next", cursor.toText(groups));
        break;
      }
    }
    answer.add("rows", rows);
    return answer;
  }
}
