package io.github.skywalker.paxos.operations;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** The parts of the table {@link Operations} that call the catalog of a managed cluster. */
final class CatalogEffects {

  private CatalogEffects() {}

  /**
   * Returns the catalog of a node.
   *
   * @throws NodeException if the node is not managed, or does not know its cluster yet
   */
  static Catalog joinedCatalog(Node node) {
    Catalog catalog = node.control().catalog();
    if (!node.groups().contains(Catalog.GROUP)) {
      throw new NodeException(
          Status.UNAVAILABLE,
          "This node has not opened the catalog: "
              + String.join("; ", catalog.layout().notes())
              + ". Wait, or use the admin port of another node");
    }
    return catalog;
  }

  /** Returns a managed group; empty if the node is not managed, or knows no such group. */
  static Optional<Layout.Group> group(Node node, int id) {
    return LayoutRows.of(node)
        .flatMap(
            rows -> rows.layout().groups().stream().filter(group -> group.id() == id).findFirst());
  }

  /** On a managed node, adds a note that the rows cover only the groups of that node. */
  static List<Row> notingOwnGroups(Node node, List<Row> rows) {
    return LayoutRows.of(node).isEmpty()
        ? rows
        : Effects.withNotes(
            rows,
            List.of(
                String.format(
                    "These are only the groups of node %s. \"placement\" lists all managed groups,"
                        + " and --node selects another node.",
                    Names.of(node))));
  }

  static Row named(Request request) {
    return new Row().with("name", request.text(Parameter.NAME));
  }

  static CompletableFuture<List<Row>> createShards(Node node, Request request) {
    var _ = joinedCatalog(node);
    String name = request.text(Parameter.SHARDS_NAME);
    int count = request.number(Parameter.COUNT);
    return node.shards(name)
        .create(request.text(Parameter.TYPE), count, request.number(Parameter.REPLICAS))
        .thenApply(done -> List.of(new Row().with("name", name).with("count", count)));
  }

  /**
   * Begins or continues a split. Command lines repeat the operation while its row awaits shards.
   */
  static CompletableFuture<Row> splitShards(Catalog catalog, Request request) {
    String name = request.text(Parameter.SHARDS_NAME);
    return catalog
        .beginSplit(name, request.argument(Parameter.ANY_COUNT).map(Integer::parseInt).orElse(0))
        .thenApply(split -> {
          Row row =
              new Row()
                  .with("name", name)
                  .with("count", split.count())
                  .with("serving", split.serving());
          return split.isDone() ? row : row.with("awaits", "shards");
        });
  }

  /** Sets or ends the preferred zone of a group, and returns a row that describes it. */
  static CompletableFuture<Row> preferZone(Catalog catalog, Request request) {
    Optional<String> zone =
        Optional.of(request.text(Parameter.ANY_ZONE)).filter(text -> !text.isEmpty());
    Row row = named(request);
    zone.ifPresent(name -> row.with("preferredZone", name));
    return catalog.preferZone(request.text(Parameter.NAME), zone).thenApply(done -> row);
  }

  /** Makes a call for the node with an id or an address, and returns a row that names it. */
  static CompletableFuture<Row> onNode(
      Catalog catalog, String target, IntFunction<CompletableFuture<Void>> call) {
    Member node = find(catalog.layout(), target).member();
    Row row = new Row().with("node", node.nodeId()).with("address", Address.of(node));
    return call.apply(node.nodeId()).thenApply(_ -> row);
  }

  /** Begins a manual move, and returns a row that describes it. */
  static CompletableFuture<Row> move(Catalog catalog, Request request) {
    Layout layout = catalog.layout();
    String name = groupName(layout, request.text(Parameter.NAMED_GROUP));
    Member from = find(layout, request.text(Parameter.FROM)).member();
    Member to = find(layout, request.text(Parameter.TO)).member();
    return catalog
        .moveReplica(name, from.nodeId(), to.nodeId())
        .thenApply(done ->
            new Row()
                .with("name", name)
                .with("from", from.nodeId())
                .with("fromAddress", Address.of(from))
                .with("to", to.nodeId())
                .with("toAddress", Address.of(to)));
  }

  /** A word stands for a number only if no group has it as its name. */
  private static String groupName(Layout layout, String word) {
    Stream<Layout.Group> numbered =
        layout.groups().stream().filter(group -> word.equals(Integer.toString(group.id())));
    Optional<Layout.Group> found = layout.group(word).or(numbered::findFirst);
    if (found.isPresent() && found.get().id() == Catalog.GROUP) {
      throw new NodeException(
          Status.CONFLICT,
          "The catalog chooses its members itself. \"drain\" moves it away from a node");
    }
    return found.map(Layout.Group::name).orElse(word);
  }

  private static Layout.Host find(Layout layout, String target) {
    // A lost node has the address of its successor.
    Layout.Host found =
        layout.nodes().stream()
            .filter(host -> Names.isNamed(host.member(), target))
            .min(Comparator.comparing(host -> host.state() == Layout.State.LOST))
            .orElseThrow(() -> Names.unknownNode(target));
    if (found.state() == Layout.State.LOST) {
      throw new NodeException(
          Status.CONFLICT,
          "Node "
              + found.member().nodeId()
              + " is lost: a new node was started at "
              + Address.of(found.member())
              + ", and takes over its replicas");
    }
    return found;
  }
}
