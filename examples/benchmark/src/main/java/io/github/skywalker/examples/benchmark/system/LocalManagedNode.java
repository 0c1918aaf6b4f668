package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.paxos.PaxosNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** A node of a managed cluster in this process. Each group has a replica on each node. */
final class LocalManagedNode extends LoadedEndpoint {

  private static final String TYPE = "counter";

  private final Node node;

  /** The machines, by the ids of their groups. */
  private final Map<Integer, CountingMachine> machines = new ConcurrentHashMap<>();

  /** The id of each group of the load; 0 until it is known. */
  private volatile int[] ids;

  /**
   * Starts a node. The last one also creates the groups.
   *
   * @param index the position of the node among the addresses
   */
  LocalManagedNode(int index, List<String> addresses, Workload work, Path directory)
      throws IOException {
    super(work.groups());
    if (work.reads() > 0 || !work.sync()) {
      throw new IOException("A managed cluster is measured on disk and without --reads");
    }
    this.ids = new int[work.groups()];
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(addresses.get(index))
            .zone(zoneOf(index))
            .join(addresses.toArray(String[]::new))
            .maxClients(1)
            .groupType(
                TYPE,
                group -> {
                  CountingMachine machine = new CountingMachine();
                  machines.put(group.id(), machine);
                  group.machine(machine).balanceMaster(work.proposeAt() == Workload.ProposeAt.ANY);
                })
            .build();
    NodeOptions.Builder options = NodeOptions.builder().managed(managed).dataDirectory(directory);
    LocalNode.tune(options, work.tuning());
    this.node = PaxosNode.start(options.build());
    if (index == addresses.size() - 1) {
      try {
        createGroups();
      } catch (IOException | CompletionException failed) {
        node.close();
        throw new IOException("The groups were not created: " + failed.getMessage(), failed);
      }
    }
  }

  private static String zoneOf(int index) {
    return "zone-" + index;
  }

  private Catalog catalog() {
    return node.control().catalog();
  }

  private void createGroups() throws IOException {
    ManagedNodes.await(
        "the nodes have not joined",
        () ->
            catalog().layout().nodes().stream().filter(Layout.Host::isUp).count()
                == SystemUnderTest.NODES);
    IntStream.range(0, ids.length)
        .mapToObj(
            group -> catalog().createGroup(ManagedNodes.nameOf(group), TYPE, SystemUnderTest.NODES))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Looks up the ids of the groups. Returns whether this node has opened all of them. */
  private boolean findGroups() {
    Map<String, Integer> found = new HashMap<>();
    catalog().layout().groups().forEach(group -> found.put(group.name(), group.id()));
    ids =
        IntStream.range(0, ids.length)
            .map(group -> found.getOrDefault(ManagedNodes.nameOf(group), 0))
            .toArray();
    return node.groups().containsAll(Arrays.stream(ids).boxed().toList());
  }

  @Override
  public List<Integer> ledGroups() throws IOException {
    ManagedNodes.await("a node has not opened its groups", this::findGroups);
    return IntStream.range(0, ids.length)
        .filter(group -> node.isMaster(ids[group]))
        .boxed()
        .toList();
  }

  @Override
  public void handOverToFirst() {
    for (Layout.Host host : catalog().layout().nodes()) {
      if (host.zone().equals(zoneOf(0))) {
        // The caller checks the effect.
        var unused = node.control().local().moveMaster(ids[0], host.member().nodeId()).join();
      }
    }
  }

  @Override
  public void propose(int group, byte[] value, Done done) {
    node.propose(ids[group], value, result -> done.done(LocalNode.fateOf(result)));
  }

  @Override
  public void read(int group, Done done) {
    throw new UnsupportedOperationException("A managed cluster is measured without reads");
  }

  @Override
  public List<List<Digest>> digests() {
    return List.of(
        Arrays.stream(ids)
            .mapToObj(id -> Objects.requireNonNull(machines.get(id)).digest())
            .toList());
  }

  @Override
  public void close() {
    node.close();
  }
}
