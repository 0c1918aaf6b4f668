/**
 * The keys of one group, with their values and expiry times.
 *
 * <p>Commands work on objects in memory. Caches load these objects from sorted records, and write
 * the changed ones back later. A large value is divided into parts, of which a command loads only
 * those that it needs. Each replica has its own cache and writes at its own times. So no result may
 * depend on the contents of the cache: a value that is loaded again has the same order and the same
 * size.
 */
@NullMarked
package io.github.skywalker.examples.journey.keyspace;

import org.jspecify.annotations.NullMarked;
