/**
 * The format in which Redis stores values: RDB files, and the payloads of DUMP and RESTORE.
 *
 * <p>The readers pass a value to a {@link io.github.skywalker.examples.journey.rdb.ValueSink} one
 * element at a time, and check each length before they allocate memory for it. RESTORE runs them on
 * every replica, so a change of the payloads that they accept needs a new format of the log.
 *
 * <p>The library redis-replicator does not fit these needs. It loads each string as a whole,
 * allocates the length that a damaged value states, and has no way to count its work.
 */
@NullMarked
package io.github.skywalker.examples.journey.rdb;

import org.jspecify.annotations.NullMarked;
