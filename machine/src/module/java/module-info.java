/** The built-in state of a group, and the queue of its state machines. Internal. */
module io.github.skywalker.machine {
  requires com.google.protobuf;
  requires io.github.skywalker.api;
  requires io.github.skywalker.proto;
  requires io.github.skywalker.storage;
  requires io.github.skywalker.storage.disk;
  requires io.github.skywalker.util;
  requires org.slf4j;
  requires static org.jspecify;

  exports io.github.skywalker.machine to
      io.github.skywalker.paxos,
      io.github.skywalker.testkit;
  exports io.github.skywalker.machine.feed to
      io.github.skywalker.paxos,
      io.github.skywalker.testkit;
  exports io.github.skywalker.machine.history to
      io.github.skywalker.paxos;
  exports io.github.skywalker.machine.space to
      io.github.skywalker.machine.rocksdb,
      io.github.skywalker.paxos;
}
