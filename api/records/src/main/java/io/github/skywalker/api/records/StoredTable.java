package io.github.skywalker.api.records;

import java.lang.reflect.Type;
import java.util.Optional;

/**
 * A table, a set of timers or an index, for the description of a {@link Service}. A machine with
 * tables adds its own ones.
 *
 * @param kind decides the words of the description
 * @param name the name in the stored keys
 * @param key a class, or a {@link TypeOf#type}; the type of the values of an index
 * @param row empty for timers and indexes
 * @param since the first version that stores rows under this name
 * @param until the first version that stores no more rows under it; 0 if there is none
 */
public record StoredTable(
    Kind kind, String name, Type key, Optional<Type> row, int since, int until) {

  /** The kinds of entries. */
  public enum Kind {
    TABLE,
    TIMERS,
    INDEX,
    UNIQUE_INDEX
  }

  /** Describes a table, or timers if there is no row. */
  public StoredTable(String name, Type key, Optional<Type> row, int since, int until) {
    this(row.isPresent() ? Kind.TABLE : Kind.TIMERS, name, key, row, since, until);
  }
}
