package io.github.skywalker.paxos.operations;

import static io.github.skywalker.paxos.operations.RowLabels.cell;

import com.google.common.collect.ObjectArrays;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the rows of operations into texts for people. */
final class Views {

  private static final Pattern FIELD = Pattern.compile("\\{(\\w+)}");

  private Views() {}

  /**
   * Returns a table.
   *
   * @param columns the names of fields. A colon and a heading may follow a name. The field "detail"
   *     has no heading.
   */
  static String table(List<Row> rows, String... columns) {
    TextTable table =
        new TextTable(
            Stream.of(columns)
                .map(column -> column.equals("detail") ? "" : column.replaceFirst(".*:", ""))
                .toArray(String[]::new));
    List<String> fields = Stream.of(columns).map(column -> column.replaceFirst(":.*", "")).toList();
    boolean hasAddress = fields.contains("address");
    for (Row row : rows) {
      table.add(
          fields.stream().map(field -> hasAddress ? row.text(field) : cell(row, field)).toArray());
    }
    return table.toString();
  }

  private static Row copy(Row row) {
    return new Row(new LinkedHashMap<>(row.fields()));
  }

  /**
   * Returns a table of nodes with a line for each problem and warning, and at least one for each
   * row. If there is a witness, the roles follow the other columns.
   */
  static String withProblems(List<Row> rows, String... columns) {
    List<Row> lines = new ArrayList<>();
    Comparator<Row> byName = Comparator.comparing(row -> cell(row, "node"), Layout.NAME_ORDER);
    for (Row row : rows.stream().sorted(byName).toList()) {
      List<String> problems = new ArrayList<>(row.all("problem"));
      row.all("warning").forEach(warning -> problems.add("warning: " + warning));
      for (String problem : problems.isEmpty() ? List.of("") : problems) {
        lines.add(
            copy(row).with("problem", problem).with("role", isWitness(row) ? "witness" : "full"));
      }
    }
    boolean hasWitness = rows.stream().anyMatch(Views::isWitness);
    return table(
        lines,
        ObjectArrays.concat(
            hasWitness ? ObjectArrays.concat(columns, "role") : columns, "problem"));
  }

  static boolean isWitness(Row node) {
    return node.is("witness", true);
  }

  static String members(List<Row> rows) {
    String[] columns = {"group", "version", "member:members", "follower:followers"};
    boolean hasWitness = rows.stream().anyMatch(row -> !row.all("witnesses").isEmpty());
    return table(rows, hasWitness ? ObjectArrays.concat(columns, "witnesses") : columns);
  }

  static String masters(List<Row> rows) {
    TextTable table = new TextTable("group", "master", "address", "version");
    for (Row row : byName(rows, each -> cell(each, "group"))) {
      String master = row.has("master") ? "node " + row.text("master") : "none yet";
      table.add(cell(row, "group"), master, withoutId(row.text("address")), row.text("version"));
    }
    return table.toString();
  }

  /** Orders the rows of a table. The rows in JSON keep the order of the ids, for scripts. */
  static List<Row> byName(List<Row> rows, Function<Row, String> name) {
    return rows.stream().sorted(Comparator.comparing(name, Layout.NAME_ORDER)).toList();
  }

  static String checkpoints(List<Row> rows) {
    TextTable table = new TextTable("group", "node", "checkpoint", "");
    for (Row row : rows) {
      String instance = row.has("checkpoint") ? row.text("checkpoint") : "none";
      table.add(cell(row, "group"), cell(row, "node"), instance, row.text("failed"));
    }
    return table.toString();
  }

  static String withoutId(String member) {
    return member.substring(member.indexOf('=') + 1);
  }

  static String stopCheck(Request request, List<Row> rows) {
    String id = request.text(Parameter.ID);
    List<String> obstacles = rows.stream().flatMap(row -> row.all("obstacle").stream()).toList();
    return obstacles.isEmpty()
        ? "Node " + id + " can be stopped.\n"
        : "Do not stop node " + id + " now:\n" + String.join("\n", obstacles) + "\n";
  }

  /** Returns a line for each row, in which its values replace the names of fields in braces. */
  static String sentences(String pattern, List<Row> rows) {
    return rows.stream()
        .map(row ->
            FIELD
                    .matcher(pattern)
                    .replaceAll(
                        field -> Matcher.quoteReplacement(RowLabels.word(row, field.group(1))))
                + "\n")
        .collect(Collectors.joining());
  }

  /** Returns a line if all rows are OK. */
  static String ifOk(List<Row> rows, String line) {
    return rows.stream().allMatch(Operation::isOk) ? line + "\n" : "";
  }

  /** The answer of a node of 0.8.0 does not repeat the member that was asked for. */
  static String movedMaster(List<Row> rows, String asked) {
    String node = rows.getFirst().has("node") ? RowLabels.cell(rows.getFirst(), "node") : asked;
    String group = RowLabels.cell(rows.getFirst(), "group");
    String remark = rows.getFirst().text("detail");
    return remark.isEmpty()
        ? ifOk(rows, "node " + node + " takes over group " + group)
        : ifOk(rows, "node " + node + " is the master of group " + group + ": " + remark);
  }

  /** Returns a line for each row, with a prefix and the reason of the refusal. */
  static String refusals(List<Row> rows, String prefix) {
    return rows.stream()
        .map(row -> prefix + ": " + row.text("detail") + " (" + row.text("status") + ")\n")
        .collect(Collectors.joining());
  }

  static String unasked(List<Row> rows) {
    return unaskedMembers(rows).stream()
        .map(node -> "Node " + node + " does not answer. Repeat the command when it runs.\n")
        .collect(Collectors.joining());
  }

  /** Returns the members that the rows name, but that have no row of their own. */
  static SortedSet<Integer> unaskedMembers(List<Row> rows) {
    SortedSet<Integer> members = new TreeSet<>();
    rows.forEach(
        row -> row.all("member").forEach(each -> members.add(Member.parse(each).nodeId())));
    rows.forEach(row -> members.remove((int) row.number("node")));
    return members;
  }

  /** Returns a line for each group on each node, with its lag behind the node that knows most. */
  static String progress(List<Row> rows) {
    Map<Long, Long> chosen = new HashMap<>();
    rows.forEach(row -> chosen.merge(row.number("group"), row.number("chosenUpTo"), Math::max));
    TextTable table =
        new TextTable(
            "group",
            "node",
            "role",
            "chosenUpTo",
            "appliedUpTo",
            "lag",
            "checkpoint",
            "log",
            "pending",
            "version",
            "");
    Comparator<Row> order =
        Comparator.comparingLong((Row row) -> row.number("group"))
            .thenComparingLong(row -> row.number("node"));
    for (Row row : rows.stream().sorted(order).toList()) {
      long applied = row.number("appliedUpTo");
      table.add(
          cell(row, "group"),
          cell(row, "node"),
          role(row),
          row.number("chosenUpTo"),
          applied,
          chosen.getOrDefault(row.number("group"), 0L) - applied,
          row.number("checkpoint"),
          row.number("log"),
          row.number("pending"),
          row.text("libraryVersion"),
          row.has("halted") ? "halted: " + row.text("halted") : fetching(row));
    }
    return table.toString();
  }

  private static String role(Row row) {
    if (row.is("isMember", false)) {
      return isWitness(row) ? "witness, follower" : "follower";
    }
    boolean isStopped = row.text("phase").equals("HALTED") && row.has("state");
    String phase = row.text(isStopped ? "state" : "phase").toLowerCase(Locale.ROOT);
    if (isWitness(row)) {
      return phase.equals("idle") ? "witness" : "witness, " + phase;
    }
    return row.is("isMaster", true) ? "master" : phase.equals("idle") ? "member" : phase;
  }

  static String fetching(Row row) {
    return row.has("fetchingFrom")
        ? String.format(
            Locale.ROOT,
            "fetches a checkpoint from node %s: %d of %d KiB",
            cell(row, "fetchingFrom"),
            row.number("fetchedBytes") >> 10,
            row.number("totalBytes") >> 10)
        : "";
  }

  /** Lists the notes of all nodes, each of them once. */
  static String notes(List<Row> rows) {
    return rows.stream()
        .flatMap(row -> row.all("notes").stream())
        .distinct()
        .map(note -> "Note: " + note + "\n")
        .collect(Collectors.joining());
  }
}
