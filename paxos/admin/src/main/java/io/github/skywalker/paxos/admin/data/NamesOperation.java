package io.github.skywalker.paxos.admin.data;

import com.google.gson.JsonObject;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Shard;
import io.github.skywalker.paxos.operations.LayoutRows;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Returns the first names of shards and groups, which the page suggests. */
final class NamesOperation implements DataOperation {
  private static final int MAX_NAMES = 200;

  @Override
  public String name() {
    return "names";
  }

  @Override
  public List<String> parameters() {
    return List.of();
  }

  @Override
  public CompletableFuture<JsonObject> run(Node node, Arguments given) {
    Stream<String> managed =
        LayoutRows.catalogOf(node).stream()
            .flatMap(catalog -> catalog.layout().groups().stream())
            .filter(group -> group.id() != Catalog.GROUP)
            .map(group -> Shard.ofGroup(group.name()).map(Shard::name).orElse(group.name()));
    Stream<String> fixed = node.groups().headSet(Catalog.GROUP).stream().map(String::valueOf);
    JsonObject answer = new JsonObject();
    answer.add(
        "names",
        Json.array(
            Stream.concat(managed, fixed)
                .distinct()
                .sorted(Layout.NAME_ORDER)
                .limit(MAX_NAMES)
                .toList()));
    return CompletableFuture.completedFuture(answer);
  }
}
