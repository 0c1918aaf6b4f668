/** The log, its index, checkpoints and the data directory. Internal. */
module io.github.skywalker.storage {
  requires io.github.skywalker.storage.disk;
  requires io.github.skywalker.util;
  requires org.slf4j;
  requires static com.google.errorprone.annotations;
  requires static org.jspecify;
  // Only names of files. Gradle puts such jars on the class path; see LevelDbIndex.
  requires static leveldb;
  requires static leveldbjni.all;

  exports io.github.skywalker.storage to
      io.github.skywalker.paxos,
      io.github.skywalker.paxos.tool;
  exports io.github.skywalker.storage.checkpoint to
      io.github.skywalker.machine,
      io.github.skywalker.paxos,
      io.github.skywalker.testkit;
  exports io.github.skywalker.storage.index to
      io.github.skywalker.paxos;
  exports io.github.skywalker.storage.node to
      io.github.skywalker.paxos,
      io.github.skywalker.testkit;
}
