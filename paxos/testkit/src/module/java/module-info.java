/** The test kit, which runs a program's state machines in the simulator. */
module io.github.skywalker.testkit {
  requires transitive io.github.skywalker.api;
  requires transitive io.github.skywalker.paxos;
  requires com.google.protobuf;
  requires io.github.skywalker.machine;
  requires io.github.skywalker.network;
  requires io.github.skywalker.proto;
  requires io.github.skywalker.simulation;
  requires io.github.skywalker.storage;
  requires io.github.skywalker.storage.disk;
  requires io.github.skywalker.util;
  requires static io.github.skywalker.api.records;
  requires static io.github.skywalker.api.typed;
  requires static org.jspecify;

  exports io.github.skywalker.testkit;
}
