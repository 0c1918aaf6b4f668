package io.github.skywalker.paxos.operations;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Turns the rows of {@link LayoutRows} into texts for people. */
final class LayoutViews {

  private LayoutViews() {}

  static String nodes(List<Row> rows) {
    TextTable table =
        new TextTable(
            "zone", "node", "address", "state", "replicas", "masters", "arriving", "leaving", "");
    for (Row row : rows) {
      table.add(
          row.text("zone"),
          row.text("node"),
          row.text("address"),
          state(row),
          row.text("replicas"),
          row.text("masters"),
          row.text("arriving"),
          row.text("leaving"),
          String.join("; ", row.all("obstacle")));
    }
    return table.toString();
  }

  static String disks(List<Row> rows) {
    TextTable table =
        new TextTable("zone", "node", "address", "state", "groups", "free", "capacity", "");
    for (Row row : rows) {
      table.add(
          row.text("zone"),
          row.text("node"),
          row.text("address"),
          state(row),
          size(row, "groupBytes"),
          row.has("freeBytes") ? bytes(row.number("freeBytes")) : "-",
          size(row, "capacityBytes"),
          row.is("fillingUp", true) ? "filling up" : "");
    }
    return table.toString();
  }

  /** Returns a dash for a size that was not reported. */
  private static String size(Row row, String field) {
    return row.has(field) && row.number(field) > 0 ? bytes(row.number(field)) : "-";
  }

  private static String bytes(long bytes) {
    int unit = Math.max(1, (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10);
    return String.format(
        Locale.ROOT, "%.1f %ciB", bytes / Math.pow(1024, unit), "KMGTPE".charAt(unit - 1));
  }

  private static String state(Row node) {
    String life =
        (node.is("up", true) ? "up" : "down") + (Views.isWitness(node) ? ", witness" : "");
    if (node.is("state", Layout.State.DRAINING)) {
      return life + (node.number("replicas") == 0 ? ", drained" : ", draining");
    }
    return node.is("state", Layout.State.LOST) ? "lost" : life;
  }

  static String placement(Request request, List<Row> rows) {
    if (rows.isEmpty()) {
      String which =
          request.text(Parameter.SEARCH).isEmpty() ? "No group" : "No group with this name";
      return which
          + (request.text(Parameter.LACKING).equals("true") ? " lacks replicas.\n" : " exists.\n");
    }
    TextTable table = new TextTable("group", "name", "type", "replicas", "nodes", "size", "");
    for (Row row : Views.byName(rows, LayoutViews::name)) {
      table.add(
          row.text("group"),
          name(row),
          row.text("type"),
          row.text("voting") + " of " + row.text("wanted"),
          IntStream.range(0, row.all("members").size())
              .mapToObj(i -> member(row, i))
              .collect(Collectors.joining("  ")),
          size(row, "bytes"),
          remarks(row));
    }
    return table.toString();
  }

  static String name(Row group) {
    return group.is("group", Catalog.GROUP) ? Labels.CATALOG_NAME : group.text("name");
  }

  private static String member(Row group, int position) {
    String id = group.all("members").get(position);
    String role =
        group.all("absent").contains(id) ? ", absent" : group.is("master", id) ? ", master" : "";
    return group.all("addresses").get(position)
        + " ("
        + group.all("zones").get(position)
        + (group.all("witnesses").contains(id) ? ", witness" : "")
        + role
        + ")";
  }

  private static String remarks(Row group) {
    List<String> remarks = new ArrayList<>();
    long lacking = group.number("wanted") - group.number("voting");
    if (lacking > 0) {
      remarks.add("lacks " + lacking);
    }
    if (group.is("majority", false)) {
      remarks.add("no majority");
    }
    if (group.is("pinned", true)) {
      remarks.add("pinned");
    }
    if (group.has("preferredZone")) {
      remarks.add("prefers " + group.text("preferredZone"));
    }
    if (group.has("from")) {
      remarks.add("leaves " + group.text("fromAddress"));
    }
    if (group.has("to")) {
      remarks.add("moves to " + group.text("toAddress"));
    }
    return String.join(", ", remarks);
  }

  static String preference(Row group) {
    String zone =
        group.has("preferredZone") ? "the zone \"" + group.text("preferredZone") + '"' : "no zone";
    return "Group \"" + group.text("name") + "\" prefers " + zone + " for its master.\n";
  }

  static String drain(List<Row> rows) {
    boolean isEmpty = rows.stream().allMatch(row -> row.is("replicas", 0));
    return Views.sentences(
        "Node {node} at {address} is "
            + (isEmpty ? "empty, and can be stopped for good." : "draining."),
        rows);
  }

  static String moves(List<Row> rows) {
    if (rows.isEmpty()) {
      return "No move is in progress.\n";
    }
    TextTable table = new TextTable("group", "name", "from", "to", "progress");
    for (Row row : rows) {
      table.add(
          row.text("group"),
          name(row),
          row.has("from") ? row.text("fromAddress") : "-",
          row.has("to") ? row.text("toAddress") : "-",
          progress(row));
    }
    return table.toString();
  }

  static String progress(Row move) {
    return switch (move.text("step")) {
      case "CHECKPOINT" ->
          String.format(
              Locale.ROOT,
              "%d%% of a checkpoint of %,d KiB",
              move.number("percent"),
              move.number("totalBytes") >> 10);
      case "LOG" ->
          String.format(
              Locale.ROOT,
              "%d%% of %,d instances",
              move.number("percent"),
              move.number("chosenUpTo"));
      default -> "changing the members";
    };
  }
}
