/**
 * Java records as commands, queries, results, rows and events.
 *
 * <p>A {@link io.github.skywalker.api.records.Service} lists the records of a service once. Its
 * machine and its callers both use it. A {@link io.github.skywalker.api.records.RecordCodec}
 * encodes any other declared type.
 *
 * <p>The {@code Shape} of a declared type passes each part of a value to a {@code CborWriter}, and
 * gets it from a {@code CborReader}. The bytes never select a class: {@code Shapes} finds all
 * classes from the declaration, before the first value.
 */
@NullMarked
package io.github.skywalker.api.records;

import org.jspecify.annotations.NullMarked;
