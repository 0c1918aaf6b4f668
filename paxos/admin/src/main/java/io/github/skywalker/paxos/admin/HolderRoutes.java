package io.github.skywalker.paxos.admin;

import static io.netty.handler.codec.http.HttpResponseStatus.OK;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.Shard;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.coordination.Holder;
import io.github.skywalker.paxos.operations.LayoutRows;
import io.github.skywalker.paxos.operations.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Lists the leaders and the holders of locks in the groups of the coordination. Thread: any. */
final class HolderRoutes {
  private static final int MAX_GROUPS = 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** The holders of a group, or the reason for which they are unknown. */
  private record Answer(String group, List<Holder> holders, String problem) {}

  private HolderRoutes() {}

  /**
   * Answers a request, whose optional parameter {@code group} selects one group.
   *
   * @param withLocks the names of locks may be data of users, so they need the token
   */
  static CompletableFuture<Response> answer(Node node, Parameters given, boolean withLocks) {
    List<String> groups =
        LayoutRows.catalogOf(node).stream()
            .flatMap(catalog -> catalog.namesOf(Coordination.TYPE).stream())
            .filter(name -> !given.has("group") || isNamed(name, given.text("group")))
            .toList();
    if (groups.isEmpty() && given.has("group")) {
      throw new IllegalArgumentException(
          "No group of the type " + Coordination.TYPE + " is named " + given.text("group") + ".");
    }
    List<CompletableFuture<Answer>> answers =
        groups.stream().limit(MAX_GROUPS).map(name -> ask(node, name)).toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(all ->
            response(
                answers.stream().map(CompletableFuture::join).toList(), groups.size(), withLocks));
  }

  /** Whether a word is the name of a group, or of its shards. */
  private static boolean isNamed(String group, String word) {
    return group.equals(word) || Shard.ofGroup(group).map(Shard::name).equals(Optional.of(word));
  }

  private static CompletableFuture<Answer> ask(Node node, String group) {
    return Coordination.holders(node.group(group).withTimeout(TIMEOUT))
        .thenApply(holders -> new Answer(group, holders, ""))
        .exceptionally(failure -> new Answer(group, List.of(), Request.reason(failure)));
  }

  private static Response response(List<Answer> answers, int groups, boolean withLocks) {
    List<Map<String, Object>> rows = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    for (Answer answer : answers) {
      List<Holder> shown =
          answer.holders.stream().filter(holder -> withLocks || holder.isLeader()).toList();
      shown.forEach(holder -> rows.add(json(answer.group, holder)));
      if (!answer.problem.isEmpty()) {
        missing.add("The group " + answer.group + " does not answer: " + answer.problem);
      } else if (shown.size() == Holder.MAX_LISTED) {
        notes.add("Only the first " + shown.size() + " of " + answer.group + " are listed.");
      }
    }
    if (groups > answers.size()) {
      notes.add("Only " + answers.size() + " of " + groups + " groups are listed. Name a group.");
    }
    return Response.json(
        OK, Map.of("groups", groups, "holders", rows, "missing", missing, "notes", notes));
  }

  /** The token is a text, because JavaScript would round a large one. */
  private static Map<String, Object> json(String group, Holder holder) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("group", group);
    json.put("kind", holder.isLeader() ? "election" : "lock");
    json.put("name", holder.name());
    json.put("process", holder.process());
    json.put("token", Long.toString(holder.token()));
    json.put("waiting", holder.waiting());
    json.put("expired", holder.isExpired());
    return json;
  }
}
