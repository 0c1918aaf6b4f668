package io.github.skywalker.spring;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties below {@code skywalker}. An unknown or invalid one stops the start. A {@link
 * SkywalkerCustomizer} sets all other options. Programs do not create these records; later versions
 * add components.
 *
 * @param join the addresses of some nodes, the same in all processes; required. With the value
 *     {@code alone}, the process runs alone, with a free port on the loopback address and a
 *     temporary directory. It then ignores {@code client}, {@code ephemeral}, {@code address},
 *     {@code listen}, {@code dataDirectory}, {@code mayFound}, {@code trustedNetwork}, {@code
 *     replicas} and {@code tls}.
 * @param client whether the process is a client, and not a node. A client uses only {@code join},
 *     {@code clusterName}, {@code zone}, {@code shards}, {@code tls} and {@code coordination}.
 * @param ephemeral whether the process gets a new address and an empty disk at each start; see
 *     {@link io.github.skywalker.api.ManagedOptions#ephemeral}. It then needs neither {@code
 *     address} nor {@code dataDirectory}.
 * @param address the host and port at which others reach this node; required for a node
 * @param listen the local host and port, if they differ from the address
 * @param dataDirectory the directory of this node, which must outlast restarts; required for a node
 * @param clusterName the name of the cluster. Default: the name in the certificate. Without one,
 *     the name is {@code skywalker} on loopback, and a node beyond loopback does not start.
 * @param zone the rack or availability zone of this process
 * @param mayFound see {@link io.github.skywalker.api.NodeOptions#mayFound}
 * @param trustedNetwork see {@link io.github.skywalker.api.NodeOptions#trustedNetwork}
 * @param maxClients the number of clients that this node accepts. They may use all groups and their
 *     feeds.
 * @param replicas the number of replicas of the groups that the starter creates. Default: the
 *     number of addresses in {@code join}, but at most 3; 3 for ephemeral processes, of which this
 *     many found the cluster if they may.
 * @param groups the groups that the nodes create, each with the name of its type's bean
 * @param shards the shards that the nodes create, by their names
 * @param coordination the elections, locks and map
 * @param tls the certificate of this process. Default: no TLS.
 * @param admin the admin port, which needs the artifact {@code skywalker-admin}. Default: none.
 */
@ConfigurationProperties(prefix = "skywalker", ignoreUnknownFields = false)
public record SkywalkerProperties(
    @Nullable List<String> join,
    boolean client,
    boolean ephemeral,
    @Nullable String address,
    @Nullable String listen,
    @Nullable Path dataDirectory,
    @Nullable String clusterName,
    @Nullable String zone,
    @Nullable Boolean mayFound,
    boolean trustedNetwork,
    int maxClients,
    @Nullable Integer replicas,
    @DefaultValue Map<String, String> groups,
    @DefaultValue Map<String, ShardsProperties> shards,
    @DefaultValue CoordinationProperties coordination,
    @Nullable Tls tls,
    @DefaultValue Admin admin) {
  /**
   * The properties below {@code skywalker.shards.NAME}.
   *
   * @param count the number with which the shards are created; required for a node
   * @param type the name of a {@code GroupType} bean. Default: the name of the shards.
   * @param service the name of a {@code Service} bean, for the bean {@code ServiceShards} whose
   *     qualifier is the name of the shards. Default: the only one; without any, there is no bean.
   */
  public record ShardsProperties(
      @Nullable Integer count, @Nullable String type, @Nullable String service) {}

  /**
   * The properties below {@code skywalker.coordination}.
   *
   * @param group the name of the group
   * @param process the name under which others see this process. Default: the address of a node,
   *     and the host and process id of a client.
   * @param lease see {@link io.github.skywalker.coordination.CoordinationOptions}. Default: 10 s.
   * @param longestLease see {@link
   *     io.github.skywalker.coordination.Coordination#groupType(Duration)}. Default: {@code lease}.
   * @param tokensAbove see {@link io.github.skywalker.coordination.CoordinationOptions}
   */
  public record CoordinationProperties(
      @DefaultValue("coordination") String group,
      @Nullable String process,
      @Nullable Duration lease,
      @Nullable Duration longestLease,
      long tokensAbove) {}

  /**
   * The properties below {@code skywalker.tls}: see {@link io.github.skywalker.api.TlsOptions}.
   *
   * @param folder a folder from {@code skywalker certificates}; replaces the three files
   * @param certificate required without a folder
   * @param key required without a folder
   * @param authority required without a folder
   * @param keyPasswordFile the file with the password of an encrypted key
   * @param allowPlain see {@link io.github.skywalker.api.NodeOptions#tlsAllowPlain}; a client
   *     ignores it
   */
  public record Tls(
      @Nullable Path folder,
      @Nullable Path certificate,
      @Nullable Path key,
      @Nullable Path authority,
      @Nullable Path keyPasswordFile,
      boolean allowPlain) {}

  /**
   * The properties below {@code skywalker.admin}.
   *
   * @param address the local host and port of the page and the command {@code skywalker}
   * @param tokenFile the file with the token that actions require. Default: actions are off.
   * @param readTokenFile the file with a token that can only read. Default: on loopback all callers
   *     may read, and elsewhere only those with the token for actions.
   * @param tls whether the port uses HTTPS, with the certificate of the node. A process that runs
   *     alone ignores it.
   * @param hostNames further names under which the port answers, such as that of a service or a
   *     proxy. Default: only IP addresses, {@code localhost} and the host of the node.
   */
  public record Admin(
      @Nullable String address,
      @Nullable Path tokenFile,
      @Nullable Path readTokenFile,
      boolean tls,
      @Nullable List<String> hostNames) {}
}
