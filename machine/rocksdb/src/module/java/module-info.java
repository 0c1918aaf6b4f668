/** State machines that keep their state in RocksDB. */
module io.github.skywalker.machine.rocksdb {
  requires transitive io.github.skywalker.api;
  requires transitive io.github.skywalker.api.typed;
  requires com.google.common;
  requires io.github.skywalker.paxos;
  requires org.slf4j;
  requires rocksdbjni;
  requires static org.jspecify;

  exports io.github.skywalker.machine.rocksdb;
}
