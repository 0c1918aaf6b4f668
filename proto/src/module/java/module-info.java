/** The messages between nodes. Internal. */
module io.github.skywalker.proto {
  requires com.google.protobuf;

  exports io.github.skywalker.proto to
      io.github.skywalker.machine,
      com.google.protobuf,
      io.github.skywalker.network,
      io.github.skywalker.paxos,
      io.github.skywalker.testkit;
}
