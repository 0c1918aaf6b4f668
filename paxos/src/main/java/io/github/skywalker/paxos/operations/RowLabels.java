package io.github.skywalker.paxos.operations;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Node;
import io.github.skywalker.util.Labels;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Adds the names of managed groups and the addresses of managed nodes to the rows of operations.
 * The fields with numbers stay, because scripts read them. Thread: any.
 */
final class RowLabels {

  private static final String GROUP_NAME = "groupName";
  private static final String ADDRESS = "Address";

  /** The fields with ids of nodes. Their addresses are in a field with the suffix "Address". */
  private static final Set<String> NODES =
      Set.of("node", "master", "members", "witnesses", "origin", "fetchingFrom");

  /** The fields with sentences. */
  private static final Set<String> TEXTS =
      Set.of("detail", "problem", "warning", "obstacle", "note", "halted", "failed");

  private RowLabels() {}

  /** Returns a report with the labels that a node knows. */
  static Report add(Report report, Operation operation, Node node) {
    return LayoutRows.catalogOf(node)
        .map(
            catalog ->
                new Report(
                    report.rows().stream().map(row -> add(row, operation, catalog)).toList(),
                    report.missing().stream().map(catalog::withNames).toList()))
        .orElse(report);
  }

  private static Row add(Row plain, Operation operation, Catalog catalog) {
    Row row = new Row(new LinkedHashMap<>(plain.fields()));
    // The rows of the catalog have names and addresses of their own.
    boolean addsFields = !operation.needsCatalog();
    if (addsFields && plain.has("group")) {
      nameOf((int) plain.number("group"), catalog).ifPresent(name -> row.with(GROUP_NAME, name));
    }
    plain
        .fields()
        .forEach(
            (field, value) -> {
              if (TEXTS.contains(field) || (addsFields && NODES.contains(field))) {
                List<String> labeled = plain.all(field).stream().map(catalog::withNames).toList();
                if (!labeled.equals(plain.all(field))) {
                  row.with(
                      TEXTS.contains(field) ? field : field + ADDRESS,
                      value instanceof List ? labeled : labeled.get(0));
                }
              }
            });
    return row;
  }

  /** Returns the name of a group whose number the cluster has chosen. */
  static Optional<String> nameOf(int group, Catalog catalog) {
    return group < Catalog.GROUP
        ? Optional.empty()
        : catalog.nameOf(group).map(name -> name.isEmpty() ? Labels.CATALOG_NAME : name);
  }

  /** Returns a value for a table: the name or the address, if the row has one for the field. */
  static String cell(Row row, String field) {
    String label = field.equals("group") ? GROUP_NAME : field + ADDRESS;
    return row.text(row.has(label) ? label : field);
  }

  /** Like {@link #cell}, for a sentence. */
  static String word(Row row, String field) {
    return field.equals("group") && row.has(GROUP_NAME)
        ? '"' + row.text(GROUP_NAME) + '"'
        : cell(row, field);
  }
}
