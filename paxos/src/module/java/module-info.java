/** Nodes, with their backups and operations. */
module io.github.skywalker.paxos {
  requires transitive io.github.skywalker.api;
  requires com.google.common;
  requires com.google.protobuf;
  requires io.github.skywalker.machine;
  requires io.github.skywalker.network;
  requires io.github.skywalker.proto;
  requires io.github.skywalker.storage;
  requires io.github.skywalker.storage.disk;
  requires io.github.skywalker.util;
  requires org.slf4j;
  requires static java.management;
  requires static org.jspecify;

  exports io.github.skywalker.paxos;
  exports io.github.skywalker.paxos.backup;
  exports io.github.skywalker.paxos.operations;
  exports io.github.skywalker.paxos.group.services to
      io.github.skywalker.testkit;
  exports io.github.skywalker.paxos.group.checkpoint to
      io.github.skywalker.testkit;
  exports io.github.skywalker.paxos.group.copy to
      io.github.skywalker.testkit;
  exports io.github.skywalker.paxos.group.life to
      io.github.skywalker.testkit;
  exports io.github.skywalker.paxos.protocol.core to
      io.github.skywalker.testkit;
  exports io.github.skywalker.paxos.runtime.codec to
      io.github.skywalker.testkit;
  exports io.github.skywalker.paxos.simulation to
      io.github.skywalker.testkit;

  uses io.github.skywalker.api.NodeExtension;
}
