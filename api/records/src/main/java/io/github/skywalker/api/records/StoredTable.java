package io.github.skywalker.api.records;

import java.lang.reflect.Type;
import java.util.Optional;

/**
 * A table or a set of timers, for the description of a {@link Service}. A machine with tables adds
 * its own ones.
 *
 * @param name the name in the stored keys
 * @param key a class, or a {@link TypeOf#type}
 * @param row empty for timers
 * @param since the first version that stores rows under this name
 * @param until the first version that stores no more rows under it; 0 if there is none
 */
public record StoredTable(String name, Type key, Optional<Type> row, int since, int until) {}
