package io.github.skywalker.examples.benchmark.features;

/** The interface through which a feature is called. */
enum Via {
  NODE,
  CLIENT,
  GATEWAY,
  STARTER,
  TOOL,

  /** The store is called without the library. */
  DIRECT
}
