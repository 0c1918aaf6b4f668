package io.github.skywalker.examples.benchmark.features;

/** The place of a machine's tables. */
enum Storage {
  MEMORY,
  ROCKSDB,

  /** The machine has no tables. */
  NONE
}
