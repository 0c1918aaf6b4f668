package io.github.skywalker.util;

import org.jspecify.annotations.Nullable;

/**
 * The names of managed groups and the addresses of managed nodes. The library builds its texts with
 * numbers, which are the same on all replicas. It passes them through {@link #in} where they leave
 * it: in the logger, in errors, and in reports. Thread: any.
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
        public @Nullable String node(int id) {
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
  @Nullable String node(int id);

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
