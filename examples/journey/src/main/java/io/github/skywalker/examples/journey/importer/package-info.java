/**
 * The program behind {@code journey import}, which is a client of the source and of the cluster.
 *
 * <p>A running source is first saved as RDB files. Each file is then read three times: to check it,
 * to write its keys, and to compare the cluster with it. No step holds a whole large value.
 */
@NullMarked
package io.github.skywalker.examples.journey.importer;

import org.jspecify.annotations.NullMarked;
