/** The admin server of a node, and the HTTP gateway. */
module io.github.skywalker.paxos.admin {
  requires transitive io.github.skywalker.api;
  requires transitive io.github.skywalker.api.metrics;
  requires transitive io.github.skywalker.client;
  requires transitive io.github.skywalker.paxos;
  requires transitive micrometer.core;
  requires transitive micrometer.registry.prometheus;
  requires com.google.gson;
  requires io.github.skywalker.api.records;
  requires io.github.skywalker.api.typed;
  requires io.github.skywalker.coordination;
  requires io.github.skywalker.machine.tables;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.codec.http;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires org.slf4j;
  requires static org.jspecify;

  exports io.github.skywalker.paxos.admin;
  exports io.github.skywalker.paxos.admin.gateway;
  exports io.github.skywalker.paxos.admin.data to
      io.github.skywalker.paxos.tool;

  provides io.github.skywalker.api.NodeExtension with
      io.github.skywalker.paxos.admin.data.FailedRecords,
      io.github.skywalker.paxos.admin.data.LoadExtension,
      io.github.skywalker.paxos.admin.data.StateExtension,
      io.github.skywalker.paxos.admin.data.UndoExtension;
}
