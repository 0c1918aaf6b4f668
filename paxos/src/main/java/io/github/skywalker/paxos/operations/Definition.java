package io.github.skywalker.paxos.operations;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeControl;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The name and the help of an operation. Each method adds one kind of effect to them. */
record Definition(String name, String help) {
  /** Makes rows from the layout of a managed cluster. */
  interface LayoutReader {
    CompletableFuture<List<Row>> read(Node node, LayoutRows layout, Request request);
  }

  /** A call of the catalog for the group with a name. */
  interface GroupCall {
    CompletableFuture<Void> make(Catalog catalog, String name, Request request);
  }

  static Definition define(String name, String help) {
    return new Definition(name, help);
  }

  Operation reads(BiFunction<Node, Request, CompletableFuture<List<Row>>> effect) {
    return new Operation(name, true, help, effect);
  }

  /** For rows that a node has at once. */
  Operation lists(Function<Node, List<Row>> rows) {
    return reads((node, _) -> CompletableFuture.completedFuture(rows.apply(node)));
  }

  Operation readsLayout(LayoutReader reader) {
    return reads(
            (node, request) -> {
              LayoutRows layout = new LayoutRows(CatalogEffects.joinedCatalog(node).layout());
              return reader
                  .read(node, layout, request)
                  .thenApply(rows -> Effects.withNotes(rows, layout.notes()));
            })
        .onlyManaged();
  }

  Operation changes(BiFunction<Node, Request, CompletableFuture<List<Row>>> effect) {
    return new Operation(name, false, help, effect);
  }

  /** For one call of the catalog. */
  Operation changesCatalog(BiFunction<Catalog, Request, CompletableFuture<Row>> call) {
    return changes((node, request) ->
            call.apply(CatalogEffects.joinedCatalog(node), request).thenApply(List::of))
        .onlyManaged();
  }

  Operation changesGroup(GroupCall call) {
    return changesCatalog((catalog, request) ->
        call.make(catalog, request.text(Parameter.NAME), request)
            .thenApply(_ -> CatalogEffects.named(request)));
  }

  Operation changesMembers(Function<Request, MembershipChange> change) {
    return changes((node, request) -> Effects.changeMembers(node, change.apply(request)))
        .onFullNodes()
        .changingMembers()
        .shows("group", "status", "version", "detail")
        .complains((_, _) -> "Some groups were not changed. It is safe to repeat the command.\n");
  }

  /** For a call that each node makes in one of its groups, or in all. */
  Operation changesLocalGroups(
      BiFunction<NodeControl, Integer, CompletableFuture<ControlResult>> call) {
    return changes((node, request) ->
            Effects.onThisNode(
                node, request.groupsOf(node), group -> call.apply(node.control().local(), group)))
        .inEachReplica()
        .shows("group", "node", "status", "detail");
  }
}
