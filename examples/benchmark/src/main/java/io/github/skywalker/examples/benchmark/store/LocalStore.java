package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.api.NodeStatistics;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.system.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A store with a single node, in this process. */
final class LocalStore implements Store {
  private final StoreNode server;
  private final int group;

  LocalStore(Path directory) throws IOException {
    String address = "127.0.0.1:" + FreePorts.find(1).get(0);
    server = new StoreNode(address, List.of(address), directory);
    group = server.createGroupOrClose(1);
  }

  @Override
  public CompletableFuture<?> put(List<Put> puts) {
    return server
        .node()
        .propose(group, StoreMachine.CODECS.command(puts))
        .thenApply(StoreMachine.CODECS::result);
  }

  @Override
  public CompletableFuture<byte[]> get(byte[] key) {
    return server
        .node()
        .query(group, StoreMachine.CODECS.query(key), ReadConsistency.LINEARIZABLE)
        .thenApply(StoreMachine.CODECS::result);
  }

  /** Takes a checkpoint, and waits until it is durable. */
  void checkpoint() throws IOException {
    var _ = Waiting.result("A checkpoint", server.node().control().local().checkpoint(group));
  }

  NodeStatistics statistics() {
    return server.node().statistics();
  }

  @Override
  public void close() {
    server.close();
  }
}
