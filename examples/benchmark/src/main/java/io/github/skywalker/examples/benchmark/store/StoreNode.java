package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.system.ManagedNodes;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.paxos.PaxosNode;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** A managed node for a {@link StoreMachine}, with the default options of the library. */
final class StoreNode implements Closeable {
  static final String GROUP = "store";

  private final RocksEngine engine;
  private final Node node;

  StoreNode(String address, List<String> founders, Path directory) throws IOException {
    this(address, founders, directory, StoreMachine::new);
  }

  StoreNode(
      String address,
      List<String> founders,
      Path directory,
      Function<RocksDatabase, StoreMachine> machine)
      throws IOException {
    engine = RocksEngine.builder().build();
    ManagedOptions.Builder managed =
        ManagedOptions.builder()
            .address(address)
            .join(founders.toArray(String[]::new))
            .maxClients(1 + FeedComparison.MAX_CONNECTIONS)
            .clientsMaySubscribe(true);
    managed.groupType(
        GROUP,
        RocksGroupType.of(engine, directory.resolve("databases").resolve(GROUP), machine::apply));
    try {
      node =
          PaxosNode.start(
              NodeOptions.builder().managed(managed.build()).dataDirectory(directory).build());
    } catch (IOException | RuntimeException failed) {
      engine.close();
      throw failed;
    }
  }

  /** Waits for a number of nodes, creates the group on them, and returns its id. */
  int createGroupOrClose(int replicas) throws IOException {
    try {
      Waiting.result("The start of the node", node.ready());
      Catalog catalog = node.control().catalog();
      ManagedNodes.await(
          "the nodes have not joined",
          () -> catalog.layout().nodes().stream().filter(Layout.Host::isUp).count() == replicas);
      return Waiting.result(
          "The creation of the group", catalog.createGroup(GROUP, GROUP, replicas));
    } catch (IOException | RuntimeException failed) {
      close();
      throw failed;
    }
  }

  Node node() {
    return node;
  }

  @Override
  public void close() {
    node.close();
    engine.close();
  }
}
