/** Connections between nodes, and the requests of clients. Internal. */
module io.github.skywalker.network {
  requires com.google.protobuf;
  requires io.github.skywalker.api;
  requires io.github.skywalker.proto;
  requires io.github.skywalker.util;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires io.netty.transport.classes.epoll;
  requires org.bouncycastle.pkix; // For TlsFiles.
  requires org.slf4j;
  requires static org.jspecify;

  exports io.github.skywalker.network to
      io.github.skywalker.client,
      io.github.skywalker.paxos,
      io.github.skywalker.testkit;
  exports io.github.skywalker.network.feed to
      io.github.skywalker.client,
      io.github.skywalker.paxos;
  exports io.github.skywalker.network.shards to
      io.github.skywalker.client,
      io.github.skywalker.paxos;
  exports io.github.skywalker.network.requests to
      io.github.skywalker.client,
      io.github.skywalker.paxos;
}
