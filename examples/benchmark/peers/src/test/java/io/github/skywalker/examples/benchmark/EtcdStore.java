package io.github.skywalker.examples.benchmark;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.github.skywalker.examples.benchmark.load.Durations;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.store.Put;
import io.github.skywalker.examples.benchmark.store.StoreWorker;
import io.github.skywalker.examples.benchmark.store.WatchedStore;
import io.github.skywalker.examples.benchmark.system.FreePorts;
import io.github.skywalker.examples.benchmark.system.SystemUnderTest;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** etcd with its default options and a client at the leader, for {@code benchmark store}. */
final class EtcdStore implements WatchedStore {
  // The numbers of fields in the messages of etcd's API.
  private static final int KEY = 1;
  private static final int PUT_VALUE = 2;
  private static final int TXN_SUCCESS = 2;
  private static final int OPERATION_PUT = 2;
  private static final int RANGE_ROWS = 2;
  private static final int ROW_VALUE = 5;
  private static final int STATUS_HEADER = 1;
  private static final int STATUS_LEADER = 4;
  private static final int HEADER_MEMBER = 2;

  private static final Duration LONGEST_START = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(100);

  private final int leaderPort;
  private final GrpcConnection leader;

  private EtcdStore(Path directory, List<Closeable> servers) throws IOException {
    List<Integer> ports = FreePorts.find(2 * SystemUnderTest.NODES);
    List<Integer> clientPorts = ports.subList(0, SystemUnderTest.NODES);
    List<Integer> peerPorts = ports.subList(SystemUnderTest.NODES, ports.size());
    for (int i = 0; i < clientPorts.size(); i++) {
      Process server = startServer(clientPorts.get(i), peerPorts.get(i), peerPorts, directory);
      Runtime.getRuntime().addShutdownHook(new Thread(server::destroyForcibly));
      servers.add(() -> server.destroyForcibly().onExit().join());
    }
    leaderPort = awaitLeader(clientPorts);
    leader = new GrpcConnection(leaderPort);
  }

  public static void main(String[] arguments) throws IOException {
    StoreWorker.serve(EtcdStore::new, List.of(arguments), System.out);
  }

  private static Process startServer(
      int clientPort, int peerPort, List<Integer> peerPorts, Path directory) throws IOException {
    String members =
        peerPorts.stream().map(port -> port + "=" + url(port)).collect(Collectors.joining(","));
    try {
      return new ProcessBuilder(
              System.getProperty(StoreCommand.ETCD),
              "--name=" + peerPort,
              "--data-dir=" + directory.resolve("node-" + peerPort),
              "--initial-cluster=" + members,
              "--listen-client-urls=" + url(clientPort),
              "--advertise-client-urls=" + url(clientPort),
              "--listen-peer-urls=" + url(peerPort),
              "--initial-advertise-peer-urls=" + url(peerPort),
              "--logger=zap",
              "--log-level=error")
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .redirectError(ProcessBuilder.Redirect.INHERIT)
          .start();
    } catch (IOException missing) {
      throw new IOException(
          missing.getMessage() + ". Install etcd, or name its program with --etcd.", missing);
    }
  }

  private static String url(int port) {
    return "http://" + GrpcConnection.HOST + ":" + port;
  }

  private static int awaitLeader(List<Integer> ports) throws IOException {
    long begun = System.nanoTime();
    String problem = "no member leads";
    while (System.nanoTime() - begun < LONGEST_START.toNanos()) {
      for (int port : ports) {
        try (GrpcConnection member = new GrpcConnection(port)) {
          ByteString status =
              Waiting.result(
                  "The status of etcd",
                  member.call("/etcdserverpb.Maintenance/Status", ByteString.EMPTY));
          if (field(status, STATUS_LEADER)
              .getVarintList()
              .equals(field(bytes(status, STATUS_HEADER), HEADER_MEMBER).getVarintList())) {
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
      return leader.call("/etcdserverpb.KV/Put", encode(puts.get(0)));
    }
    return leader.call(
        "/etcdserverpb.KV/Txn",
        ByteString.copyFrom(
            puts.stream()
                .map(put -> encode(TXN_SUCCESS, encode(OPERATION_PUT, encode(put))))
                .toList()));
  }

  @Override
  public CompletableFuture<byte[]> get(byte[] key) {
    return leader
        .call("/etcdserverpb.KV/Range", encode(KEY, ByteString.copyFrom(key)))
        .thenApply(range -> bytes(bytes(range, RANGE_ROWS), ROW_VALUE).toByteArray());
  }

  @Override
  public Watches connect() throws IOException {
    return new EtcdWatches(new GrpcConnection(leaderPort));
  }

  private static ByteString encode(Put put) {
    return encode(KEY, ByteString.copyFrom(put.key()))
        .concat(encode(PUT_VALUE, ByteString.copyFrom(put.value())));
  }

  static ByteString encode(int number, ByteString content) {
    return UnknownFieldSet.Field.newBuilder()
        .addLengthDelimited(content)
        .build()
        .toByteString(number);
  }

  /** Returns the content of a field that occurs at most once; empty if it is missing. */
  private static ByteString bytes(ByteString message, int number) {
    return ByteString.copyFrom(field(message, number).getLengthDelimitedList());
  }

  private static UnknownFieldSet.Field field(ByteString message, int number) {
    try {
      return UnknownFieldSet.parseFrom(message).getField(number);
    } catch (InvalidProtocolBufferException malformed) {
      throw new UncheckedIOException(malformed);
    }
  }

  @Override
  public void close() {
    leader.close();
  }
}
