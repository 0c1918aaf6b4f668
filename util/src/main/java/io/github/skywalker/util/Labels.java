package io.github.skywalker.util;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The names of managed groups and the addresses of managed nodes. A sentence gets them where it is
 * written, from {@link #ofGroup} and {@link #ofNode}. Thread: any.
 */
public interface Labels {

  /** The id of the catalog. A cluster gives its groups higher ids, and operators lower ones. */
  int CATALOG = 1_000_000;

  /** Random ids have nine digits, so they differ from the ids that operators have assigned. */
  int LEAST_RANDOM_NODE = 100_000_000;

  /** The word for the catalog, whose name is empty. */
  String CATALOG_NAME = "(catalog)";

  /** Knows no group and no node. */
  Labels NONE = id -> null;

  /** The most groups that {@link #ofGroups} names. */
  int MAX_NAMES = 10;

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

  /** Returns a subject such as {@code groups "a", "b"}; null if the first groups have no names. */
  default @Nullable String ofGroups(Collection<Integer> ids) {
    List<Integer> first = ids.stream().limit(MAX_NAMES).toList();
    int others = ids.size() - first.size();
    return first.stream().allMatch(id -> id < CATALOG || group(id) == null)
        ? null
        : (ids.size() == 1 ? "group " : "groups ")
            + String.join(", ", first.stream().map(this::ofGroup).toList())
            + (others == 0 ? "" : " and " + others + " more");
  }

  /** Returns a group as the argument of a command. */
  default String asArgument(int id) {
    String name = id < CATALOG ? null : group(id);
    return name == null ? Integer.toString(id) : argument(name, id);
  }

  /** Returns a name in the form of an argument, or the id if a shell would need quotes. */
  static String argument(String name, long id) {
    return name.matches("[A-Za-z][\\w./-]*") ? name : Long.toString(id);
  }
}
