package io.github.skywalker.paxos.operations;

import com.google.common.primitives.Ints;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import io.github.skywalker.util.Labels;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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

  private RowLabels() {}

  /** Returns the labels in a catalog, which may be a wrapper of the application. */
  static Labels of(Catalog catalog) {
    Map<Integer, String> nodes = new HashMap<>();
    for (Layout.Host host : catalog.overview().nodes()) {
      Member node = host.member();
      boolean isLost = host.state() == Layout.State.LOST; // Its successor has its address.
      nodes.put(node.nodeId(), (isLost ? node : Address.of(node)).toString());
    }
    return new Known(catalog, nodes);
  }

  private record Known(Catalog catalog, Map<Integer, String> nodes) implements Labels {
    @Override
    public @Nullable String group(int id) {
      return catalog.nameOf(id).orElse(null);
    }

    @Override
    public @Nullable String node(int id) {
      return nodes.get(id);
    }
  }

  /** Returns a report with labels. The rows of the catalog have their own. */
  static Report add(Report report, Operation operation, Labels labels) {
    return operation.needsCatalog()
        ? report
        : new Report(
            report.rows().stream().map(row -> add(row, labels)).toList(), report.missing());
  }

  private static Row add(Row plain, Labels labels) {
    Row row = new Row(new LinkedHashMap<>(plain.fields()));
    if (plain.has("group")) {
      nameOf((int) plain.number("group"), labels).ifPresent(name -> row.with(GROUP_NAME, name));
    }
    plain
        .fields()
        .forEach((field, value) -> {
          if (NODES.contains(field)) {
            List<String> labeled =
                plain.all(field).stream().map(word -> addressOf(word, labels)).toList();
            if (!labeled.equals(plain.all(field))) {
              row.with(field + ADDRESS, value instanceof List ? labeled : labeled.get(0));
            }
          }
        });
    return row;
  }

  /** Some rows have a whole member in place of its id. */
  private static String addressOf(String word, Labels labels) {
    Integer id = Ints.tryParse(word);
    return id == null ? word : labels.ofNode(id);
  }

  /** Returns the name of a group whose number the cluster has chosen. */
  static Optional<String> nameOf(int group, Labels labels) {
    return Optional.ofNullable(group < Labels.CATALOG ? null : labels.group(group))
        .map(name -> name.isEmpty() ? Labels.CATALOG_NAME : name);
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
