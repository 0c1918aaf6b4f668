package io.github.skywalker.spring;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.PasswordFile;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.client.Client;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.coordination.CoordinationOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Turns the properties into the options of the library. */
record Setup(SkywalkerProperties properties) {
  /** The value of {@code join} with which a process runs without others. */
  static final List<String> ALONE = List.of("alone");

  private static final int DEFAULT_REPLICAS = 3;

  /** Allows values of the default size, and keeps the temporary directory small. */
  private static final int SEGMENT_BYTES_ALONE = 8 << 20;

  /**
   * Refuses a missing or empty {@code join}: if that meant alone, each process would run each job.
   */
  boolean isAlone() {
    List<String> join = properties.join();
    if (join == null || join.isEmpty() || join.stream().anyMatch(String::isBlank)) {
      throw Property.invalid(
          "join",
          null,
          "It is missing or empty, or has an empty entry. Name the same three nodes in all"
              + " processes. In a test or on your own computer, set skywalker.join=alone: the"
              + " process then gets every lock, whatever other processes do.");
    }
    return join.equals(ALONE);
  }

  /**
   * A process that runs alone never uses the configured directory. That would then belong to a
   * cluster of one node, also after {@code join} is set.
   */
  DataDirectory dataDirectory() throws IOException {
    return isAlone() || (properties.ephemeral() && properties.dataDirectory() == null)
        ? DataDirectory.temporary()
        : DataDirectory.at(
            Property.required(
                "data-directory",
                properties.dataDirectory(),
                "A node needs a directory of its own that outlasts restarts. A process without"
                    + " one can set skywalker.ephemeral=true or skywalker.client=true."));
  }

  NodeOptions node(Path data, Map<String, GroupType> types, List<SkywalkerCustomizer> customizers)
      throws IOException {
    NodeOptions.Builder node = NodeOptions.builder().dataDirectory(data);
    ManagedOptions.Builder managed = ManagedOptions.builder();
    if (isAlone()) {
      String address = freeAddress();
      managed.address(address).join(address).foundingDelay(Duration.ZERO);
      node.segmentBytes(SEGMENT_BYTES_ALONE);
    } else {
      String why = "A node needs the host and port at which the other nodes reach it.";
      String address = properties.address();
      if (properties.ephemeral() && address != null && address.isEmpty()) {
        address = null; // An empty value overrides the address in a file.
      }
      Property.set(
          "address",
          properties.ephemeral() ? address : Property.required("address", address, why),
          managed::address);
      managed.ephemeral(properties.ephemeral()).foundingNodes(replicas());
      Property.set("join", join(), all -> managed.join(all));
      Property.set("listen", properties.listen(), own -> node.listen(Property.localAddress(own)));
      Property.set("tls", tls(), node::tls);
      node.trustedNetwork(properties.trustedNetwork());
      node.tlsAllowPlain(properties.tls() != null && properties.tls().allowPlain());
      Property.set("may-found", properties.mayFound(), node::mayFound);
    }
    Property.set("cluster-name", properties.clusterName(), node::clusterName);
    Property.set("zone", properties.zone(), managed::zone);
    Property.set("max-clients", properties.maxClients(), managed::maxClients);
    managed.clientsMaySubscribe(properties.maxClients() > 0);
    Duration longestLease =
        Objects.requireNonNullElse(
            properties.coordination().longestLease(), coordinationOptions().lease());
    managed.groupType(
        Coordination.TYPE,
        Property.parse(
            "coordination.longest-lease", longestLease, time -> Coordination.groupType(time)));
    types.forEach(managed::groupType);
    managed.requireGroup(coordinationGroup());
    customizers.forEach(each -> each.node(node, managed));
    return node.managed(managed.build()).build();
  }

  private static String freeAddress() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return new Address(socket.getInetAddress().getHostAddress(), socket.getLocalPort())
          .toString();
    }
  }

  Client.Builder client(List<SkywalkerCustomizer> customizers) {
    Client.Builder client = Property.parse("join", join(), all -> Client.builder(all));
    Property.set("cluster-name", properties.clusterName(), client::clusterName);
    Property.set("zone", properties.zone(), client::zone);
    Property.set("tls", tls(), client::tls);
    customizers.forEach(each -> each.client(client));
    return client;
  }

  private String join() {
    return String.join(",", Objects.requireNonNull(properties.join()));
  }

  /** Returns null if no property names a file. */
  @Nullable TlsOptions tls() {
    SkywalkerProperties.Tls given = properties.tls();
    if (given == null) {
      return null;
    }
    Path folder = given.folder();
    Path password = given.keyPasswordFile();
    boolean namesFile =
        given.certificate() != null || given.key() != null || given.authority() != null;
    TlsOptions tls;
    if (folder != null) {
      if (namesFile) {
        throw Property.invalid(
            "tls.folder",
            folder,
            "It replaces skywalker.tls.certificate, skywalker.tls.key and skywalker.tls.authority."
                + " Set either the folder or these three.");
      }
      tls = TlsOptions.inFolder(folder);
      List.of(tls.certificate(), tls.key(), tls.authority())
          .forEach(each -> file("tls.folder", each));
    } else if (namesFile || password != null) {
      tls =
          new TlsOptions(
              file("tls.certificate", given.certificate()),
              file("tls.key", given.key()),
              file("tls.authority", given.authority()));
    } else if (given.allowPlain()) {
      throw Property.invalid("tls.allow-plain", true, "It needs skywalker.tls.folder.");
    } else {
      return null;
    }
    return password == null
        ? tls
        : tls.withKeyPassword(new PasswordFile(file("tls.key-password-file", password)));
  }

  private static Path file(String name, @Nullable Path value) {
    Path file =
        Property.required(
            name,
            value,
            "TLS needs skywalker.tls.folder, or a certificate, a key and an authority.");
    if (!Files.isReadable(file)) {
      throw Property.invalid(name, file, "The file does not exist, or cannot be read.");
    }
    return file;
  }

  /** Returns the groups that a node creates, with their types. */
  SortedMap<String, String> groups(NodeOptions node) {
    SortedMap<String, String> groups = new TreeMap<>();
    groups.put(coordinationGroup(), Coordination.TYPE);
    properties
        .groups()
        .forEach((group, type) -> {
          String name = "groups." + group;
          Property.set(name, type, _ -> Catalog.checkName("the name of a group", group));
          requireType(node, name, type);
          if (groups.put(group, type) != null) {
            throw Property.invalid(name, type, "skywalker.coordination.group has this name.");
          }
        });
    return groups;
  }

  private static void requireType(NodeOptions node, String property, String type) {
    Map<String, GroupType> types = node.managed().orElseThrow().groupTypes();
    if (!types.containsKey(type)) {
      throw Property.invalid(
          property,
          type,
          "No GroupType bean has this name. The types are " + new TreeSet<>(types.keySet()));
    }
  }

  record NewShards(String name, String type, int count) {}

  /** Returns the shards that a node creates. */
  List<NewShards> shards(NodeOptions node) {
    List<NewShards> all = new ArrayList<>();
    properties
        .shards()
        .forEach((name, shards) -> {
          String property = "shards." + name + ".count";
          int count = Property.required(property, shards.count(), "A node creates the shards.");
          Property.set(property, count, _ -> new Shard(name, 0, count));
          if (groups(node).containsKey(name)) {
            throw Property.invalid(property, count, "A group in the properties has this name.");
          }
          String type = Objects.requireNonNullElse(shards.type(), name);
          requireType(node, "shards." + name + ".type", type);
          all.add(new NewShards(name, type, count));
        });
    return all;
  }

  int replicas() {
    if (isAlone()) {
      return 1;
    }
    Integer wanted = properties.replicas();
    if (wanted == null && properties.ephemeral()) {
      return DEFAULT_REPLICAS;
    } else if (wanted == null) {
      int nodes = Property.parse("join", join(), all -> Address.parseAll(all)).size();
      return Math.min(DEFAULT_REPLICAS, nodes);
    }
    if (wanted < 1 || wanted > Catalog.MAX_REPLICAS) {
      throw Property.invalid(
          "replicas", wanted, "A group has 1 to " + Catalog.MAX_REPLICAS + " replicas.");
    }
    return wanted;
  }

  String coordinationGroup() {
    return Property.parse(
        "coordination.group",
        properties.coordination().group(),
        name -> Catalog.checkName("the name of a group", name));
  }

  private CoordinationOptions coordinationOptions() {
    SkywalkerProperties.CoordinationProperties own = properties.coordination();
    CoordinationOptions base =
        Property.parse(
            "coordination.tokens-above",
            own.tokensAbove(),
            CoordinationOptions.DEFAULT::withTokensAbove);
    Duration lease = own.lease();
    return lease == null ? base : Property.parse("coordination.lease", lease, base::withLease);
  }

  Coordination openCoordination(Groups groups, String defaultProcess) {
    CoordinationOptions options = coordinationOptions();
    String group = coordinationGroup();
    String process = properties.coordination().process();
    return Property.parse(
        "coordination.process",
        process == null ? defaultProcess : process,
        name -> Coordination.open(groups.group(group), name, options));
  }
}
