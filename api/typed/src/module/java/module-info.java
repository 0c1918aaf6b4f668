/** Typed commands, queries and results. */
module io.github.skywalker.api.typed {
  requires transitive com.google.protobuf;
  requires transitive io.github.skywalker.api;
  requires org.slf4j;
  requires static org.jspecify;

  exports io.github.skywalker.api.typed;
}
