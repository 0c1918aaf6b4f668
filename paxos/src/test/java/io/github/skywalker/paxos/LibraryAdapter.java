package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ReleasedNodes.bytes;
import static io.github.skywalker.paxos.ReleasedNodes.text;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import io.github.skywalker.paxos.ReleasedNodes.History;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.node.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** The library of this class's loader. It may use only members that the last release has too. */
public final class LibraryAdapter implements AnyLibrary {

  @Override
  public String version() {
    return PaxosNode.version();
  }

  @Override
  public AnyNode start(List<String> addresses, int place, int nodeId, Path data)
      throws IOException {
    Map<Integer, History> histories = new ConcurrentHashMap<>();
    NodeOptions options = ReleasedNodes.options(addresses, place, data, histories);
    if (!Files.exists(data)) {
      byte[] dataId = bytes(UUID.randomUUID().toString());
      NodeDirectory.open(new FileDisk(), data, options.clusterName(), nodeId, dataId).close();
    }
    return new NodeAdapter(PaxosNode.start(options), histories);
  }

  @Override
  public AnyNode startStatic(List<String> addresses, int nodeId, Path data) throws IOException {
    List<Member> all =
        IntStream.rangeClosed(1, addresses.size())
            .mapToObj(id -> Member.parse(id + "=" + addresses.get(id - 1)))
            .toList();
    List<Member> founders = all.subList(0, 3);
    GroupOptions.Builder group = GroupOptions.builder(0).machine(new History());
    NodeOptions options =
        NodeOptions.builder()
            .self(all.get(nodeId - 1))
            .dataDirectory(data)
            .lease(Duration.ofSeconds(1))
            .segmentBytes(4 << 20)
            .diskReserveBytes(0)
            .group((nodeId <= 3 ? group.foundingMembers(founders) : group.follow(founders)).build())
            .build();
    return new NodeAdapter(PaxosNode.start(options), Map.of());
  }

  @Override
  public Sender connect(List<String> addresses) throws IOException {
    return new ClientAdapter(
        Client.builder(addresses.toArray(String[]::new)).timeout(Duration.ofMinutes(1)).connect());
  }

  private static void requireOk(ProposeResult result) {
    if (result.status() != Status.OK) {
      throw new IllegalStateException("Version " + PaxosNode.version() + " has got " + result);
    }
  }

  private record ClientAdapter(Client client) implements Sender {
    @Override
    public CompletableFuture<Void> propose(String group, String value) {
      return client.group(group).propose(bytes(value)).thenAccept(LibraryAdapter::requireOk);
    }

    @Override
    public String query(String group, String question) {
      return text(client.group(group).query(bytes(question)).join());
    }

    @Override
    public void close() {
      client.close();
    }
  }

  private record NodeAdapter(Node node, Map<Integer, History> histories) implements AnyNode {
    private Catalog catalog() {
      return node.control().catalog();
    }

    private int id(String group) {
      return catalog().findGroup(group).join();
    }

    @Override
    public CompletableFuture<Void> propose(String group, String value) {
      return node.propose(id(group), bytes(value)).thenAccept(LibraryAdapter::requireOk);
    }

    @Override
    public String query(String group, String question) {
      return text(node.query(id(group), bytes(question), ReadConsistency.LINEARIZABLE).join());
    }

    @Override
    public boolean isReady() {
      return node.health().isReady();
    }

    @Override
    public int format() {
      return node.formats().used();
    }

    @Override
    public void finalizeUpgrade() {
      node.control().finalizeUpgrade().join();
    }

    @Override
    public List<String> placement() {
      return ReleasedNodes.placement(catalog().layout());
    }

    @Override
    public boolean isSettled(int nodes) {
      Layout layout = catalog().layout();
      return ReleasedNodes.isSettled(layout)
          && layout.nodes().stream().filter(Layout.Host::isUp).count() == nodes;
    }

    @Override
    public List<Integer> members(String group) {
      return ReleasedNodes.members(catalog().layout().group(group).orElseThrow());
    }

    @Override
    public List<String> replica(String group) {
      return histories.getOrDefault(id(group), new History()).values();
    }

    @Override
    public boolean hasReplicas() {
      return node.groups().stream().anyMatch(group -> group != Catalog.GROUP);
    }

    @Override
    public boolean leadCatalog() {
      if (!LocalReplica.of(node, Catalog.GROUP).isMaster()) {
        node.control().moveMaster(Catalog.GROUP, node.self().nodeId()).join();
      }
      return LocalReplica.of(node, Catalog.GROUP).isMaster();
    }

    @Override
    public void checkpointCatalog() {
      node.control().local().checkpoint(Catalog.GROUP).join();
    }

    @Override
    public void createGroup(String name, int replicas) {
      catalog().createGroup(name, ReleasedNodes.TYPE, replicas).join();
    }

    @Override
    public void deleteGroup(String name) {
      catalog().deleteGroup(name).join();
    }

    @Override
    public void setReplicas(String name, int replicas) {
      catalog().setReplicas(name, replicas).join();
    }

    @Override
    public void drain(int nodeId) {
      catalog().drain(nodeId).join();
    }

    @Override
    public void undrain(int nodeId) {
      catalog().undrain(nodeId).join();
    }

    @Override
    public boolean hasOutage(String group) {
      return catalog().outages().join().stream().anyMatch(outage -> outage.name().equals(group));
    }

    @Override
    public void recoverGroup(String name) {
      catalog().recoverGroup(id(name)).join();
    }

    @Override
    public int backUp(Path directory) throws IOException {
      return ClusterBackup.of(node).writeTo(directory).groups().size() - 1;
    }

    @Override
    public void close() {
      node.close();
    }

    @Override
    public String toString() {
      return "node " + node.self() + " of " + PaxosNode.version() + ": " + node.health();
    }
  }
}
