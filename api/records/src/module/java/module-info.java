/** Java records as commands, queries, results, rows and events. */
module io.github.skywalker.api.records {
  requires transitive io.github.skywalker.api;
  requires transitive io.github.skywalker.api.typed;
  requires static com.google.gson;
  requires static org.jspecify;

  exports io.github.skywalker.api.records;
}
