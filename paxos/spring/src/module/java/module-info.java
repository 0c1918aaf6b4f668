/** The starter for Spring Boot. */
module io.github.skywalker.spring {
  requires transitive io.github.skywalker.api;
  requires transitive io.github.skywalker.client;
  requires transitive io.github.skywalker.coordination;
  requires io.github.skywalker.api.metrics;
  requires io.github.skywalker.paxos;
  requires org.slf4j;
  requires spring.beans;
  requires spring.boot;
  requires spring.boot.autoconfigure;
  requires spring.context;
  requires spring.core;
  requires static io.github.skywalker.api.records;
  requires static io.github.skywalker.paxos.admin;
  requires static net.javacrumbs.shedlock.core;
  requires static org.jspecify;

  exports io.github.skywalker.spring;

  opens io.github.skywalker.spring;
}
