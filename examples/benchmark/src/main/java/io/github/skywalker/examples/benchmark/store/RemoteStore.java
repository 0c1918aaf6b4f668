package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.client.Client;
import io.github.skywalker.client.RemoteGroup;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The library's client for three {@link StoreNode}s, and the program of all four processes. */
public class RemoteStore implements Store {
  final Client client;
  private final RemoteGroup group;

  private RemoteStore(Path directory, List<Closeable> servers) throws IOException {
    this(StoreWorker.startServers(RemoteStore.class, directory, servers));
  }

  RemoteStore(List<String> addresses) throws IOException {
    client = Client.connect(addresses.toArray(String[]::new));
    group = client.group(StoreNode.GROUP);
  }

  public static void main(String[] arguments) throws IOException {
    StoreWorker.serve(RemoteStore::new, RemoteStore::startServer, List.of(arguments), System.out);
  }

  /** The servers start one after another, so the last one creates the group. */
  private static Closeable startServer(String address, List<String> addresses, Path directory)
      throws IOException {
    StoreNode node = new StoreNode(address, addresses, directory);
    if (addresses.indexOf(address) == addresses.size() - 1) {
      var _ = node.createGroupOrClose(addresses.size());
    }
    return node;
  }

  @Override
  public CompletableFuture<?> put(List<Put> puts) {
    return group.propose(StoreMachine.CODECS.command(puts)).thenApply(StoreMachine.CODECS::result);
  }

  @Override
  public CompletableFuture<byte[]> get(byte[] key) {
    return group
        .query(StoreMachine.CODECS.query(key), ReadConsistency.LINEARIZABLE)
        .thenApply(StoreMachine.CODECS::result);
  }

  @Override
  public CompletableFuture<?> range(byte[] from, int limit) {
    return get(ByteBuffer.allocate(from.length + Integer.BYTES).put(from).putInt(limit).array());
  }

  @Override
  public void close() {
    client.close();
  }
}
