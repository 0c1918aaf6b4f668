/** The client of a managed cluster. */
module io.github.skywalker.client {
  requires transitive io.github.skywalker.api;
  requires io.github.skywalker.network;
  requires io.github.skywalker.util;
  requires static org.jspecify;

  exports io.github.skywalker.client;
}
