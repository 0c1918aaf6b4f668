/** Event loops and clocks. Internal. */
module io.github.skywalker.util {
  requires org.slf4j;
  requires static org.jspecify;

  exports io.github.skywalker.util to
      io.github.skywalker.client,
      io.github.skywalker.machine,
      io.github.skywalker.machine.rocksdb,
      io.github.skywalker.machine.tables,
      io.github.skywalker.network,
      io.github.skywalker.paxos,
      io.github.skywalker.storage,
      io.github.skywalker.storage.disk,
      io.github.skywalker.testkit;
}
