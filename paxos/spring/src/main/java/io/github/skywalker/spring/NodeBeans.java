package io.github.skywalker.spring;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.metrics.NodeMetrics;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * The beans of a process that is a node. Spring closes each bean before those that it was made
 * from. So the node closes before its group types and their engines.
 */
@Configuration(proxyBeanMethods = false)
@Conditional(Role.IsNode.class)
class NodeBeans {
  private static final Logger log = LoggerFactory.getLogger(NodeBeans.class);

  /** The longest start of a process that runs alone. */
  private static final int START_SECONDS = 60;

  private static final String ADMIN_SERVER = "io.github.skywalker.paxos.admin.AdminServer";

  private final SkywalkerProperties properties;
  private final Setup setup;

  NodeBeans(SkywalkerProperties properties, Environment environment) {
    Role.require(false, environment);
    this.properties = properties;
    this.setup = new Setup(properties);
  }

  @Bean(destroyMethod = "deleteIfTemporary")
  DataDirectory skywalkerDataDirectory() throws IOException {
    return setup.dataDirectory();
  }

  @Bean
  NodeOptions skywalkerNodeOptions(
      DataDirectory data,
      Map<String, GroupType> types,
      ObjectProvider<SkywalkerCustomizer> customizers)
      throws IOException {
    return setup.node(data.path(), types, customizers.orderedStream().toList());
  }

  @Bean
  Node skywalkerNode(NodeOptions options) throws IOException {
    if (setup.isAlone()) {
      log.warn(
          "skywalker.join is \"alone\", so this process runs alone: it wins every election and"
              + " gets every lock, and its data ends with it.");
    }
    try {
      return PaxosNode.start(options);
    } catch (IOException failed) {
      throw new IOException(
          "The node cannot start with its skywalker.data-directory, skywalker.address,"
              + " skywalker.listen and skywalker.tls: "
              + Property.reasonOf(failed),
          failed);
    }
  }

  @Bean
  Groups skywalkerGroups(Node node) {
    return node::group;
  }

  /** The creator is a parameter only so that it starts first. */
  @Bean(ShardFinder.BEAN)
  ShardFinder skywalkerShardFinder(Node node, GroupCreator creator) {
    return node::shards;
  }

  /** A node of a cluster does not wait, because the others may start only after it. */
  @Bean
  GroupCreator skywalkerGroupCreator(Node node, NodeOptions options) throws InterruptedException {
    int replicas = setup.replicas();
    SortedMap<String, Supplier<CompletableFuture<?>>> creations = new TreeMap<>();
    setup
        .groups(options)
        .forEach(
            (name, type) -> creations.put(name, () -> node.group(name).create(type, replicas)));
    for (Setup.NewShards each : setup.shards(options)) {
      creations.put(
          each.name(), () -> node.shards(each.name()).create(each.type(), each.count(), replicas));
    }
    GroupCreator creator = GroupCreator.start(creations);
    if (setup.isAlone()) {
      try {
        creator.created().get(START_SECONDS, TimeUnit.SECONDS);
      } catch (ExecutionException | TimeoutException failed) {
        creator.close();
        throw new IllegalStateException("The node has not started: " + creator.problems(), failed);
      }
    }
    return creator;
  }

  /** The creator is a parameter only so that it starts first. */
  @Bean
  @Primary
  Coordination skywalkerCoordination(Node node, GroupCreator creator) {
    return setup.openCoordination(node::group, Address.of(node.self()).toString());
  }

  @Bean
  @ConditionalOnMissingBean
  NodeMetrics skywalkerMetrics(Node node) {
    return new NodeMetrics(node);
  }

  /** Has no condition, because AOT processing would decide it before the address is set. */
  @Bean
  @Lazy(false)
  @Nullable AutoCloseable skywalkerAdminServer(Node node) {
    String address = properties.admin().address();
    if (address == null || address.equalsIgnoreCase("false")) {
      return null;
    }
    if (!ClassUtils.isPresent(ADMIN_SERVER, NodeBeans.class.getClassLoader())) {
      throw Property.invalid(
          "admin.address", address, "Add the dependency io.github.skywalker:skywalker-admin.");
    }
    return Admin.start(node, address, setup);
  }

  /** Is loaded only if the application has the admin server. */
  private static final class Admin {
    static AutoCloseable start(Node node, String address, Setup setup) {
      InetSocketAddress local = Property.parse("admin.address", address, Property::localAddress);
      try {
        try {
          return AdminServer.start(node, options(local, setup));
        } catch (IOException failed) {
          if (!setup.isAlone() || !(failed.getCause() instanceof BindException)) {
            throw failed;
          }
          // Spring keeps the contexts of earlier tests open.
          AdminServer server =
              AdminServer.start(node, options(new InetSocketAddress(local.getAddress(), 0), setup));
          log.info(
              "skywalker.admin.address is in use, so this process takes the port {}.",
              server.address().getPort());
          return server;
        }
      } catch (IOException failed) {
        throw Property.invalid("admin.address", address, String.valueOf(failed.getMessage()));
      }
    }

    private static AdminOptions options(InetSocketAddress address, Setup setup) {
      SkywalkerProperties.Admin admin = setup.properties().admin();
      AdminOptions options =
          Property.parse("admin.address", address, own -> AdminOptions.at(own))
              .withHostNames(Objects.requireNonNullElse(admin.hostNames(), List.of()));
      options = withToken(options, "admin.token-file", admin.tokenFile(), options::withTokenFile);
      options =
          withToken(
              options, "admin.read-token-file", admin.readTokenFile(), options::withReadTokenFile);
      if (!admin.tls() || setup.isAlone()) {
        return options;
      }
      return options.withTls(
          Property.required("tls.folder", setup.tls(), "skywalker.admin.tls needs a certificate."));
    }

    private interface TokenSetter {
      AdminOptions read(Path file) throws IOException;
    }

    private static AdminOptions withToken(
        AdminOptions without, String property, @Nullable Path file, TokenSetter setter) {
      try {
        return file == null ? without : setter.read(file);
      } catch (IOException | IllegalArgumentException failed) {
        throw Property.invalid(property, file, failed.toString());
      }
    }
  }
}
