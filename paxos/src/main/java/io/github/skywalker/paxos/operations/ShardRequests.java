package io.github.skywalker.paxos.operations;

import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.runtime.Completions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs operations whose GROUP is the name of shards, as their {@link ShardUse} says. Thread: any.
 */
final class ShardRequests {
  /** The field with the name of the shard that a row is about. */
  static final String SHARD = "shard";

  private ShardRequests() {}

  /** Returns the ids of the shards that a word names. The number of a group names none. */
  static List<Integer> named(Node node, String word) {
    Integer id = Ints.tryParse(word);
    return LayoutRows.catalogOf(node)
        .filter(all -> id == null || !(node.groups().contains(id) || all.nameOf(id).isPresent()))
        .map(all -> all.shardsOf(word))
        .orElse(List.of());
  }

  /** Returns the error of a call that needs a single group; empty if a word names no shards. */
  static Optional<NodeException> refusal(Node node, String word, String call, String because) {
    return named(node, word).stream()
        .findFirst()
        .flatMap(first -> node.control().catalog().nameOf(first))
        .map(one ->
            new NodeException(
                Status.CONFLICT,
                String.format(
                    "\"%s\" is the name of shards, and %s needs a single one, such as \"%s\": %s",
                    word, call, one, because)));
  }

  /**
   * Runs a request once for each shard that it names.
   *
   * @param run runs the request for one shard
   * @return empty if the request names no shards, or its operation treats them in another way
   */
  static Optional<CompletableFuture<Report>> forEach(
      Request request,
      Node node,
      BiFunction<Request, Layout.Group, CompletableFuture<Report>> run) {
    if (!request.operation().shardUse.runsForEach() || request.arguments().isEmpty()) {
      return Optional.empty();
    }
    List<Integer> ids = named(node, request.arguments().get(0));
    if (ids.isEmpty()) {
      return Optional.empty();
    }
    Map<Integer, Layout.Group> groups =
        Maps.uniqueIndex(node.control().catalog().layout().groups(), Layout.Group::id);
    Stream<CompletableFuture<Answer>> answers =
        ids.stream()
            .filter(groups::containsKey)
            .map(groups::get)
            .map(shard ->
                CompletableFuture.completedFuture(forShard(request, shard))
                    .thenCompose(one -> run.apply(one, shard))
                    .handle((report, failure) -> Answer.of(shard.name(), report, failure)));
    return Optional.of(Completions.results(answers).thenApply(all -> combine(request, all)));
  }

  private record Answer(String shard, Report report, Optional<ControlResult> failure) {
    static Answer of(String shard, Report report, @Nullable Throwable failure) {
      return failure == null
          ? new Answer(shard, report, Optional.empty())
          : new Answer(shard, Report.of(List.of()), Optional.of(ControlResult.ofFailure(failure)));
    }

    boolean isConflict() {
      return failure.filter(why -> why.status() == Status.CONFLICT).isPresent();
    }
  }

  /** Names the shard in the way that the parameter finds without a search. */
  private static Request forShard(Request request, Layout.Group shard) {
    boolean takesName = request.operation().parameters().get(0).equals(Parameter.NAMED_GROUP);
    return request.withGroup(takesName ? shard.name() : Integer.toString(shard.id()));
  }

  private static Report combine(Request request, List<Answer> answers) {
    if (!answers.isEmpty() && answers.stream().allMatch(Answer::isConflict)) {
      Answer first = answers.get(0);
      throw new NodeException(
          Status.CONFLICT,
          String.format(
              "All %d shards refuse. \"%s\" says: %s",
              answers.size(), first.shard, first.failure.orElseThrow().detail()));
    }
    boolean mayConflict = request.operation().mayNotApply();
    List<Row> rows = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    for (Answer each : answers) {
      each.report.results().forEach(row -> rows.add(row.with(SHARD, each.shard)));
      missing.addAll(each.report.missing());
      each.failure
          .filter(why -> !(mayConflict && each.isConflict()))
          .ifPresent(why -> missing.add('"' + each.shard + "\" gives no result: " + why.detail()));
    }
    return new Report(rows, missing);
  }

  /** Whether rows are about several shards. */
  static boolean areOfShards(List<Row> rows) {
    return !rows.isEmpty() && rows.get(0).has(SHARD);
  }

  /** Returns a view that applies the view of one group to each shard in the rows. */
  static BiFunction<Request, List<Row>, String> oneByOne(
      BiFunction<Request, List<Row>, String> view) {
    return (request, rows) -> {
      if (!areOfShards(rows)) {
        return view.apply(request, rows);
      }
      Map<String, List<Row>> byShard =
          rows.stream()
              .collect(
                  Collectors.groupingBy(
                      row -> row.text(SHARD), LinkedHashMap::new, Collectors.toList()));
      return byShard.entrySet().stream()
          .map(each -> view.apply(request.withGroup(each.getKey()), each.getValue()))
          .collect(Collectors.joining("\n"));
    };
  }

  /** Returns a view with a sentence for each row, which begins with its shard if it has one. */
  static BiFunction<Request, List<Row>, String> saying(String sentence) {
    return (request, rows) ->
        Views.sentences((areOfShards(rows) ? "{shard}: " : "") + sentence, rows);
  }

  /** Returns the groups of a node among the shards that a word names; empty if it names none. */
  static Optional<List<Integer>> on(Node host, String word) {
    List<Integer> shards = named(host, word);
    Set<Integer> own = host.groups();
    return shards.isEmpty()
        ? Optional.empty()
        : Optional.of(shards.stream().filter(own::contains).toList());
  }
}
