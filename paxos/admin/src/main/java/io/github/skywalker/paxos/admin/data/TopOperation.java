package io.github.skywalker.paxos.admin.data;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Shard;
import io.github.skywalker.paxos.operations.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Adds up the busiest groups, keys and types of requests that all nodes report. */
final class TopOperation implements DataOperation {
  /** The field of the rows for each value of the parameter "by". */
  private static final Map<String, String> FIGURES =
      Map.of("rate", "rate", "time", "millis", "refusals", "refused");

  @Override
  public String name() {
    return "top";
  }

  @Override
  public List<String> parameters() {
    return List.of("name", "by", "limit");
  }

  @Override
  public CompletableFuture<JsonObject> run(Node node, Arguments given) {
    int limit = given.count("limit", 10, 100);
    String by = given.optional("by").orElse("rate");
    String figure = FIGURES.get(by);
    if (figure == null) {
      throw new IllegalArgumentException("The order is rate, time or refusals; got \"" + by + '"');
    }
    Optional<String> service = given.optional("name").map(word -> serviceOf(node, word));
    JsonObject request = Json.of("by", figure);
    service.ifPresent(name -> request.addProperty("service", name));
    Map<Member, CompletableFuture<byte[]>> asked = new LinkedHashMap<>();
    for (Member each : node.control().nodes()) {
      asked.put(
          each,
          node.control()
              .on(each.nodeId())
              .callExtension(LoadExtension.NAME, Json.bytesOf(request)));
    }
    List<JsonObject> answers = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    asked.forEach((member, answer) -> {
      try {
        answers.add(Json.parse(answer.join()));
      } catch (CompletionException failed) {
        missing.add("The requests of node " + member + " are missing: " + Request.reason(failed));
      }
    });
    JsonObject all = new JsonObject();
    all.addProperty(
        "seconds",
        answers.stream().mapToLong(each -> each.get("seconds").getAsLong()).max().orElse(0));
    all.add("groups", sum(answers, "groups", "", figure, limit));
    all.add("keys", sum(answers, "keys", "group", figure, limit));
    all.add("commands", sum(answers, "commands", "kind", figure, limit));
    all.add("missing", Json.array(missing));
    return CompletableFuture.completedFuture(all);
  }

  private static String serviceOf(Node node, String word) {
    Target target = Target.of(node, word);
    String first = target.groups().getFirst().name();
    Optional<String> shards = Shard.ofGroup(first).map(Shard::name);
    if (shards.isPresent() && !target.isShards()) {
      throw new IllegalArgumentException(
          "top compares all shards of a name. Use \"" + shards.get() + '"');
    }
    return shards.orElse(first);
  }

  /** Returns the first rows of a list, whose field "detail" gets another name. */
  private static JsonArray sum(
      List<JsonObject> answers, String list, String detail, String figure, int limit) {
    Map<List<String>, JsonObject> rows = new HashMap<>();
    for (JsonObject answer : answers) {
      for (JsonObject row : Json.objects(answer, list)) {
        String itsDetail = row.remove("detail").getAsString();
        if (!detail.isEmpty()) {
          row.addProperty(detail, itsDetail);
        }
        rows.merge(
            List.of(Json.text(row, "service"), Json.text(row, "name"), itsDetail),
            row,
            TopOperation::add);
      }
    }
    JsonArray first = new JsonArray();
    rows.values().stream().sorted(LoadExtension.order(figure)).limit(limit).forEach(first::add);
    return first;
  }

  private static JsonObject add(JsonObject sum, JsonObject row) {
    for (String count : List.of("requests", "refused")) {
      sum.addProperty(count, sum.get(count).getAsLong() + row.get(count).getAsLong());
    }
    for (String figure : List.of("rate", "millis")) {
      sum.addProperty(figure, sum.get(figure).getAsDouble() + row.get(figure).getAsDouble());
    }
    if (row.get("longestMillis").getAsDouble() > sum.get("longestMillis").getAsDouble()) {
      sum.add("longestMillis", row.get("longestMillis"));
    }
    return sum;
  }
}
