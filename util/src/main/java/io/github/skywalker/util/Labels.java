package io.github.skywalker.util;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The names of managed groups and the addresses of managed nodes. A node passes {@link #ofGroup}
 * and {@link #ofNode} to its log lines. The core, the stored files and other nodes know only the
 * numbers, so their sentences pass through {@link #in} where they leave the library. Thread: any.
 */
public interface Labels {

  /** The id of the catalog. A cluster gives its groups higher ids, and operators lower ones. */
  int CATALOG = 1_000_000;

  /** Random ids have nine digits, so they differ from the ids that operators have assigned. */
  int LEAST_RANDOM_NODE = 100_000_000;

  /** The word for the catalog, whose name is empty. */
  String CATALOG_NAME = "(catalog)";

  /** Knows no group and no node. */
  Labels NONE =
      new Labels() {
        @Override
        public @Nullable String group(int id) {
          return null;
        }

        @Override
        public String in(String text) {
          return text;
        }
      };

  /** Returns the name of a group, which is empty for the catalog; null if it is unknown. */
  @Nullable String group(int id);

  /** Returns the address of a node; null if it is unknown. */
  default @Nullable String node(int id) {
    return null;
  }

  /**
   * Returns a group for a sentence: its name in quotes, or its number if it is static or unknown.
   */
  default String ofGroup(int id) {
    String name = id < CATALOG ? null : group(id);
    return name == null ? Integer.toString(id) : name.isEmpty() ? CATALOG_NAME : '"' + name + '"';
  }

  /** Returns a node for a sentence: its address, or its number if it is static or unknown. */
  default String ofNode(int id) {
    String address = id < LEAST_RANDOM_NODE ? null : node(id);
    return address == null ? Integer.toString(id) : address;
  }

  /** Applies {@link #ofNode} to each id. */
  default List<String> ofNodes(Collection<Integer> ids) {
    return ids.stream().map(this::ofNode).toList();
  }

  /**
   * Returns a text with names and addresses in place of the numbers that the cluster has chosen.
   * The number of a group must follow the word "group" or "groups", or the name of an operation,
   * because instances and sizes have such numbers too.
   */
  default String in(String text) {
    return new Labeling(this, text).result();
  }

  /** Returns a name in the form of an argument, or the id if a shell would need quotes. */
  static String argument(String name, long id) {
    return name.matches("[A-Za-z][\\w./-]*") ? name : Long.toString(id);
  }
}
