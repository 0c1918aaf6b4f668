package io.github.skywalker.paxos.admin.data;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.skywalker.api.Node;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Counts the rows of a group or of shards for about a second. An answer with {@code next} is a
 * part: the caller passes that value as {@code after}, and {@linkplain #add adds} the answers.
 */
public final class TablesOperation implements DataOperation {
  private static final long ANSWER_NANOS = 1_000_000_000;

  TablesOperation() {}

  @Override
  public String name() {
    return "tables";
  }

  @Override
  public List<String> parameters() {
    return List.of("name", "after");
  }

  @Override
  public CompletableFuture<JsonObject> run(Node node, Arguments given) {
    return CompletableFuture.completedFuture(
        read(States.through(node), Target.of(node, given.text("name")), given));
  }

  /** Returns {@code tables}, the number of {@code groups}, and those that are {@code done}. */
  public static JsonObject read(States states, Target target, Arguments given) {
    List<Target.Group> groups = target.groups();
    long deadline = System.nanoTime() + ANSWER_NANOS;
    JsonArray tables = new JsonArray();
    Cursor cursor = Cursor.parse(given.optional("after"), groups);
    do {
      JsonObject request = Json.of("read", "count");
      request.addProperty("from", cursor.key());
      JsonObject part = states.read(groups.get(cursor.index()), request);
      add(tables, part);
      cursor = cursor.after(Json.text(part, "next"));
    } while (cursor.index() < groups.size() && System.nanoTime() - deadline < 0);
    JsonObject answer = new JsonObject();
    answer.addProperty("groups", groups.size());
    answer.addProperty("done", cursor.index());
    answer.add("tables", tables);
    if (cursor.index() < groups.size()) {
      answer.addProperty("next", cursor.toText(groups));
    }
    return answer;
  }

  /** Adds the tables of an answer to a sum, which is in the order of the names. */
  public static void add(JsonArray sum, JsonObject answer) {
    for (JsonObject table : Json.objects(answer, "tables")) {
      sum.asList().stream()
          .map(JsonObject.class::cast)
          .filter(known -> known.get("name").equals(table.get("name")))
          .findFirst()
          .ifPresentOrElse(
              known -> {
                for (String field : List.of("rows", "bytes")) {
                  known.addProperty(
                      field, known.get(field).getAsLong() + table.get(field).getAsLong());
                }
              },
              () -> sum.add(table));
    }
    sum.asList().sort(Comparator.comparing(each -> Json.text(each.getAsJsonObject(), "name")));
  }
}
