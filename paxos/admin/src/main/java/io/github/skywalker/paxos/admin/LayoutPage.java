package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.operations.LayoutRows;
import io.github.skywalker.paxos.operations.Row;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Describes a managed cluster for the page: all nodes, but only some of the groups and moves,
 * because there can be thousands. Thread: any.
 */
final class LayoutPage {

  /** The most zones whose round trips are shown, since their number grows with the square. */
  private static final int MAX_ZONES = 8;

  private LayoutPage() {}

  /** Answers a request with the parameters search, lacking, node (0 for all) and first. */
  static CompletableFuture<Response> answer(Node node, Parameters given) {
    Catalog catalog =
        LayoutRows.catalogOf(node)
            .orElseThrow(
                () -> new IllegalArgumentException("This node is not part of a managed cluster."));
    int host = given.number("node");
    int first = given.number("first");
    if (first < 0) {
      throw new IllegalArgumentException(
          "The parameter \"first\" must be at least 0; got " + first);
    }
    String search = given.text("search");
    boolean onlyLacking = given.text("lacking").equals("true");
    boolean needsAll = host != 0 || !search.isBlank();
    // An excerpt has all groups that lack replicas or move, and these come first.
    Layout.Excerpt excerpt =
        needsAll
            ? Layout.Excerpt.of(catalog.layout())
            : catalog.excerpt(Math.min(first, Catalog.MAX_GROUPS) + Routes.PAGE);
    LayoutRows rows = new LayoutRows(excerpt);
    List<Layout.Group> known = rows.layout().groups();
    List<Layout.Group> found =
        rows.find(search, onlyLacking)
            .filter(group ->
                host == 0
                    || group.hasMember(host)
                    || group.move().filter(move -> move.to() == host).isPresent())
            .sorted(
                Comparator.comparingInt(LayoutPage::urgency)
                    .reversed()
                    .thenComparing(Layout.Group::name, Layout.NAME_ORDER))
            .toList();
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("notes", rows.notes());
    json.put("nodes", rows.nodes().stream().map(Row::fields).toList());
    json.put("roundTrips", roundTrips(rows.layout()));
    json.put("all", excerpt.groups());
    json.put("lacking", known.stream().filter(Layout.Group::lacksReplicas).count());
    json.put("moving", known.stream().filter(group -> group.move().isPresent()).count());
    json.put("found", needsAll || onlyLacking ? found.size() : excerpt.groups());
    json.put("page", Routes.PAGE);
    json.put(
        "groups",
        found.stream()
            .skip(first)
            .limit(Routes.PAGE)
            .map(group -> rows.placement(group).fields())
            .toList());
    return rows.moves(node.control(), Routes.PAGE)
        .thenApply(moves -> {
          json.put("moves", moves.stream().map(Row::fields).toList());
          return Response.json(json);
        });
  }

  /** Returns the first zones, and the round trips between them. */
  private static Map<String, Object> roundTrips(Layout layout) {
    List<String> zones =
        layout.nodes().stream().map(Layout.Host::zone).distinct().limit(MAX_ZONES).toList();
    List<Map<String, Object>> times =
        layout.roundTrips().stream()
            .filter(trip -> zones.contains(trip.zone()) && zones.contains(trip.otherZone()))
            .map(trip ->
                new Row()
                    .with("zone", trip.zone())
                    .with("otherZone", trip.otherZone())
                    .with("micros", trip.time().toNanos() / 1_000)
                    .fields())
            .toList();
    return Map.of("zones", zones, "times", times);
  }

  private static int urgency(Layout.Group group) {
    return (group.hasMajority() ? 0 : 4)
        + (group.lacksReplicas() ? 2 : 0)
        + (group.move().isPresent() ? 1 : 0);
  }
}
