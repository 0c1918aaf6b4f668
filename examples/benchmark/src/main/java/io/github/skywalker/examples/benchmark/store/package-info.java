/** A key-value store with its state in RocksDB, and the measurements of such stores. */
@NullMarked
package io.github.skywalker.examples.benchmark.store;

import org.jspecify.annotations.NullMarked;
