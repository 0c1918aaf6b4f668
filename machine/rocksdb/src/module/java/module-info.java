/** State machines that keep their state in RocksDB. */
module io.github.skywalker.machine.rocksdb {
  requires transitive io.github.skywalker.api;
  requires transitive io.github.skywalker.api.typed;
  requires com.google.common;
  requires io.github.skywalker.machine;
  requires io.github.skywalker.paxos;
  requires io.github.skywalker.util;
  requires org.slf4j;
  requires static org.jspecify;
  // Only the name of a file. Gradle puts such a jar on the class path; see NativeLibrary.
  requires static rocksdbjni;

  exports io.github.skywalker.machine.rocksdb;
}
