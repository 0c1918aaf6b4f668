package io.github.skywalker.examples.benchmark.features;

/** The subject of a row in the report, or of a floor. */
enum Feature {
  PUT("table: put a row"),
  PUT_WITH_KEY("table: put a row with an Idempotency-Key"),
  GET("table: get a row"),
  PUT_PAGE("table: put 1,000 rows"),
  GET_PAGE("table: list 1,000 rows"),
  QUEUE("table: take the first row"),
  INDEX_PUT("index: put a row"),
  INDEX_GET("index: find a row"),
  TIMER("timer: set and fire"),
  MESSAGE("message: send, execute and reply"),
  EVENT("feed: emit and receive"),
  LOCK("lock: take and release"),
  MAP_PUT("map: put"),
  MAP_GET("map: get"),

  IMPORT("import"),
  BACKUP("backup"),
  SPLIT("split"),
  COUNT("count of the rows"),
  MIGRATION("migration"),

  PROPOSAL("raw proposal"),
  TWO_PROPOSALS("two raw proposals"),
  QUERY("raw query"),
  PLAIN_PUT("plain store: put 1,000 rows three times"),
  PLAIN_GET("plain store: list 1,000 rows"),
  FILL("calls that put these rows");

  private final String title;

  Feature(String title) {
    this.title = title;
  }

  @Override
  public String toString() {
    return title;
  }
}
