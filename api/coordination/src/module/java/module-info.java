/** Leader election, locks and a small map. */
module io.github.skywalker.coordination {
  requires transitive io.github.skywalker.api;
  requires org.slf4j;
  requires static org.jspecify;

  exports io.github.skywalker.coordination;
}
