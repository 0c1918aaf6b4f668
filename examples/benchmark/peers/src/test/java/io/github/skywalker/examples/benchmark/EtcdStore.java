package io.github.skywalker.examples.benchmark;

import static io.github.skywalker.examples.benchmark.EtcdMessages.bytes;
import static io.github.skywalker.examples.benchmark.EtcdMessages.encode;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.github.skywalker.examples.benchmark.load.Durations;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.store.Put;
import io.github.skywalker.examples.benchmark.store.Server;
import io.github.skywalker.examples.benchmark.store.StoreWorker;
import io.github.skywalker.examples.benchmark.store.WatchedStore;
import io.github.skywalker.examples.benchmark.system.FreePorts;
import io.github.skywalker.examples.benchmark.system.SystemUnderTest;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** etcd with its default options and a client at the leader, for {@code benchmark store}. */
final class EtcdStore implements WatchedStore {
  // The numbers of fields in the messages of etcd's API.
  private static final int KEY = 1;
  private static final int PUT_VALUE = 2;
  private static final int TXN_SUCCESS = 2;
  private static final int OPERATION_PUT = 2;
  private static final int RANGE_END = 2;
  private static final int KEYS_ONLY = 8;
  private static final int RANGE_ROWS = 2;
  private static final int ROW_VALUE = 5;

  private static final Duration LONGEST_START = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(100);

  private final int leaderPort;
  private final GrpcConnection leader;

  private EtcdStore(Path directory, List<Closeable> servers) throws IOException {
    leaderPort = startServers(directory, servers);
    leader = new GrpcConnection(leaderPort);
  }

  /** Starts three members, and returns the port of their leader. */
  static int startServers(Path directory, List<Closeable> servers) throws IOException {
    List<Integer> ports = FreePorts.find(2 * SystemUnderTest.NODES);
    List<Integer> clientPorts = ports.subList(0, SystemUnderTest.NODES);
    List<Integer> peerPorts = ports.subList(SystemUnderTest.NODES, ports.size());
    for (int i = 0; i < clientPorts.size(); i++) {
      int port = peerPorts.get(i);
      int clientPort = clientPorts.get(i);
      servers.add(
          new Server(
              () ->
                  new EtcdServer(
                      clientPort, port, port, peerPorts, directory.resolve("node-" + port))));
    }
    int leader = awaitLeader(clientPorts);
    Collections.swap(servers, 0, clientPorts.indexOf(leader)); // The last server may be killed.
    return leader;
  }

  public static void main(String[] arguments) throws IOException {
    StoreWorker.serve(EtcdStore::new, List.of(arguments), System.out);
  }

  private static int awaitLeader(List<Integer> ports) throws IOException {
    long begun = System.nanoTime();
    String problem = "no member leads";
    while (System.nanoTime() - begun < LONGEST_START.toNanos()) {
      for (int port : ports) {
        try (GrpcConnection member = new GrpcConnection(port)) {
          if (EtcdServer.isLeader(member)) {
            return port;
          }
        } catch (IOException starting) {
          problem = starting.getMessage();
        }
      }
      Waiting.sleep(POLL);
    }
    throw new IOException(
        "etcd has not started in " + Durations.show(LONGEST_START) + ": " + problem);
  }

  @Override
  public CompletableFuture<?> put(List<Put> puts) {
    if (puts.size() == 1) {
      return leader.call("/etcdserverpb.KV/Put", encodePut(puts.get(0)));
    }
    return leader.call(
        "/etcdserverpb.KV/Txn",
        ByteString.copyFrom(
            puts.stream()
                .map(put -> encode(TXN_SUCCESS, encode(OPERATION_PUT, encodePut(put))))
                .toList()));
  }

  @Override
  public CompletableFuture<byte[]> get(byte[] key) {
    return leader
        .call("/etcdserverpb.KV/Range", encode(KEY, ByteString.copyFrom(key)))
        .thenApply(range -> bytes(bytes(range, RANGE_ROWS), ROW_VALUE).toByteArray());
  }

  @Override
  public CompletableFuture<?> range(byte[] from, int limit) {
    // With an open end, etcd would count all further keys. Like the library, it returns no values.
    ByteString end = ByteString.copyFrom(Longs.toByteArray(Longs.fromByteArray(from) + limit));
    return leader.call(
        "/etcdserverpb.KV/Range",
        encode(KEY, ByteString.copyFrom(from))
            .concat(encode(RANGE_END, end))
            .concat(encode(KEYS_ONLY, 1)));
  }

  @Override
  public Watches connect() throws IOException {
    return new EtcdWatches(new GrpcConnection(leaderPort));
  }

  private static ByteString encodePut(Put put) {
    return encode(KEY, ByteString.copyFrom(put.key()))
        .concat(encode(PUT_VALUE, ByteString.copyFrom(put.value())));
  }

  @Override
  public void close() {
    leader.close();
  }
}
