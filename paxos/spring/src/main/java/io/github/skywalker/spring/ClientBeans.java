package io.github.skywalker.spring;

import io.github.skywalker.client.Client;
import io.github.skywalker.coordination.Coordination;
import java.io.IOException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;

/** The beans of a process that is a client. It also starts while the cluster is down. */
@Configuration(proxyBeanMethods = false)
@Conditional(Role.IsClient.class)
class ClientBeans {
  private final Setup setup;

  ClientBeans(SkywalkerProperties properties, Environment environment) {
    Role.require(true, environment);
    this.setup = new Setup(properties);
  }

  @Bean
  Client skywalkerClient(ObjectProvider<SkywalkerCustomizer> customizers) throws IOException {
    try {
      return setup.client(customizers.orderedStream().toList()).start();
    } catch (IOException failed) {
      throw new IOException(
          "The client cannot use skywalker.tls: " + Property.reasonOf(failed), failed);
    }
  }

  @Bean
  Groups skywalkerGroups(Client client) {
    return client::group;
  }

  @Bean(ShardFinder.BEAN)
  ShardFinder skywalkerShardFinder(Client client) {
    return client::shards;
  }

  @Bean
  @Primary
  Coordination skywalkerCoordination(Client client, Environment environment) {
    String host = environment.getProperty("HOSTNAME", "client");
    return setup.openCoordination(client::group, host + "/" + ProcessHandle.current().pid());
  }
}
