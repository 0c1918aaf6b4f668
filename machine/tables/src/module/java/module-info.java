/** State machines whose state is typed tables and timers, in memory or in RocksDB. */
module io.github.skywalker.machine.tables {
  requires transitive io.github.skywalker.api;
  requires transitive io.github.skywalker.api.records;
  requires transitive io.github.skywalker.api.typed;
  requires com.google.common;
  requires io.github.skywalker.util;
  requires org.slf4j;
  requires static io.github.skywalker.machine.rocksdb;
  requires static org.jspecify;

  exports io.github.skywalker.machine.tables;
  exports io.github.skywalker.machine.tables.undo to
      io.github.skywalker.paxos.admin,
      io.github.skywalker.paxos.tool;

  opens io.github.skywalker.machine.tables.undo to
      io.github.skywalker.api.records;
}
