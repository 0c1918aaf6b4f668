/** The metrics of a node for Micrometer. */
module io.github.skywalker.api.metrics {
  requires transitive io.github.skywalker.api;
  requires transitive micrometer.core;
  requires transitive micrometer.observation;
  requires static io.prometheus.metrics.model;
  requires static micrometer.registry.prometheus;
  requires static org.jspecify;

  exports io.github.skywalker.api.metrics;
}
