package io.github.skywalker.examples.torture.node;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shards;
import io.github.skywalker.client.Client;
import io.github.skywalker.paxos.PaxosNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A node of a managed cluster, and a {@link Client} of that cluster. The client shares only the
 * process with the node. It runs here because the connections of this process pass the proxy, so
 * that the faults of the network also reach clients.
 */
public final class ManagedGroups implements Groups {
  /** The number of replicas of each group. */
  public static final int REPLICAS = 3;

  static final String SHARDS = "shards";

  private static final String TYPE = "keys";

  /** Some restarts take longer, so that nodes return while their replicas are being replaced. */
  private static final int REPLACE_AFTER_LEASES = 4;

  /** Covers the largest zone. */
  private static final int MAX_DOWN_PERCENT = 50;

  private static final int MAX_CLIENTS = 64;

  private final Map<Integer, KeyValueMachine> machines = new ConcurrentHashMap<>();
  private final Node node;
  private final Client client;

  ManagedGroups(NodeSettings settings) throws IOException {
    String[] join = settings.seeds().stream().map(ManagedGroups::address).toArray(String[]::new);
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(address(settings.self()))
            .zone(settings.zone())
            .join(join)
            .replaceAfter(settings.lease().multipliedBy(REPLACE_AFTER_LEASES))
            .maxDownPercent(MAX_DOWN_PERCENT)
            .maxClients(MAX_CLIENTS)
            .groupType(TYPE, type(settings))
            .build();
    node = PaxosNode.start(settings.nodeOptions().managed(managed).build());
    client =
        Client.builder(join)
            .clusterName(NodeSettings.CLUSTER_NAME)
            .timeout(settings.proposeTimeout().multipliedBy(2))
            .start();
  }

  private static String address(Member member) {
    return member.host() + ":" + member.port();
  }

  private GroupType type(NodeSettings settings) {
    return new GroupType() {
      @Override
      public void configure(GroupOptions.Builder group) {
        KeyValueMachine machine = new KeyValueMachine();
        machines.put(group.id(), machine);
        settings.configure(group, machine);
      }

      @Override
      public void removed(int group) {
        machines.remove(group);
      }
    };
  }

  /** Returns the name of the group with a number. */
  public static String name(int number) {
    return "group-" + number;
  }

  /** Creates the group with a number, and returns its id. */
  static CompletableFuture<Integer> create(Catalog catalog, int number) {
    return catalog.createGroup(name(number), TYPE, REPLICAS);
  }

  static CompletableFuture<Void> createShards(Node node) {
    return node.shards(SHARDS).create(TYPE, 1, REPLICAS);
  }

  @Override
  public Node node() {
    return node;
  }

  @Override
  public @Nullable KeyValueMachine machine(int id) {
    return machines.get(id);
  }

  @Override
  public int idOf(NodeRequest ask) {
    return node.control().catalog().findGroup(name(ask.group())).join();
  }

  @Override
  public Route route(NodeRequest ask) {
    if (ask.group() == NodeRequest.SHARDS) {
      Shards shards = ask.usesClient() ? client.shards(SHARDS) : node.shards(SHARDS);
      return routeOf(shards.of(ask.command().key()));
    }
    return ask.usesClient() ? routeOf(client.group(name(ask.group()))) : routeOfNode(idOf(ask));
  }

  private static Route routeOf(GroupHandle group) {
    return new Route() {
      @Override
      public void propose(byte[] value, ProposeOptions options, ProposeCallback callback) {
        group.propose(value, options, callback);
      }

      @Override
      public String read(String key) {
        return new String(
            group.query(key.getBytes(StandardCharsets.UTF_8)).join(), StandardCharsets.UTF_8);
      }
    };
  }

  private Route routeOfNode(int group) {
    return new Route() {
      @Override
      public void propose(byte[] value, ProposeOptions options, ProposeCallback callback) {
        node.propose(group, value, options, callback);
      }

      @Override
      public String read(String key) {
        return new String(
            node.query(group, key.getBytes(StandardCharsets.UTF_8), ReadConsistency.LINEARIZABLE)
                .join(),
            StandardCharsets.UTF_8);
      }
    };
  }

  @Override
  public void close() {
    client.close();
    node.close();
  }
}
