/** The commands of {@code skywalker}. */
module io.github.skywalker.paxos.tool {
  requires transitive info.picocli;
  requires transitive io.github.skywalker.api;
  requires transitive io.github.skywalker.paxos;
  requires transitive io.github.skywalker.paxos.admin;
  requires ch.qos.logback.classic;
  requires ch.qos.logback.core;
  requires com.google.gson;
  requires io.github.skywalker.api.records;
  requires io.github.skywalker.client;
  requires io.github.skywalker.machine.tables;
  requires io.github.skywalker.storage;
  requires io.github.skywalker.storage.disk;
  requires java.net.http;
  requires org.bouncycastle.pkix;
  requires org.bouncycastle.provider;
  requires org.slf4j;
  requires static org.jspecify;

  exports io.github.skywalker.paxos.tool;

  opens io.github.skywalker.paxos.tool to
      info.picocli;

  provides ch.qos.logback.classic.spi.Configurator with
      io.github.skywalker.paxos.tool.logging.LogSetup;
}
