package io.github.skywalker.examples.benchmark;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.client.RheaKVStore;
import com.alipay.sofa.jraft.rhea.options.PlacementDriverOptions;
import com.alipay.sofa.jraft.rhea.options.RegionRouteTableOptions;
import com.alipay.sofa.jraft.rhea.options.RheaKVStoreOptions;
import com.alipay.sofa.jraft.rhea.options.RocksDBOptions;
import com.alipay.sofa.jraft.rhea.options.StoreEngineOptions;
import com.alipay.sofa.jraft.rhea.storage.KVEntry;
import com.alipay.sofa.jraft.rhea.util.Constants;
import com.google.common.primitives.Longs;
import io.github.skywalker.examples.benchmark.store.Put;
import io.github.skywalker.examples.benchmark.store.Store;
import io.github.skywalker.examples.benchmark.store.StoreWorker;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** RheaKV with one region and its own client, for the command {@code benchmark store compare}. */
final class RheaStore implements Store {
  private final RheaKVStore client;

  /** The work of a process, which prints its answers to a stream. */
  interface Program {
    void run(PrintStream answers) throws IOException;
  }

  private RheaStore(Path directory, List<Closeable> servers) throws IOException {
    client = connect(directory, servers);
  }

  /** Starts three servers, and returns their client. */
  static RheaKVStore connect(Path directory, List<Closeable> servers) throws IOException {
    RheaKVStoreOptions options =
        options(StoreWorker.startServers(RheaStore.class, directory, servers));
    RegionRouteTableOptions route = new RegionRouteTableOptions();
    route.setRegionId(Constants.DEFAULT_REGION_ID);
    route.setInitialServerList(options.getInitialServerList());
    options.getPlacementDriverOptions().setRegionRouteTableOptionsList(List.of(route));
    return start(options);
  }

  public static void main(String[] arguments) {
    exitAfter(
        answers ->
            StoreWorker.serve(RheaStore::new, RheaStore::startServer, List.of(arguments), answers));
  }

  static void exitAfter(Program program) {
    PrintStream answers = System.out;
    System.setOut(System.err); // SOFAJRaft also prints to the standard output.
    // Without an exit, some threads of SOFAJRaft would keep the process alive.
    try {
      program.run(answers);
      System.exit(0);
    } catch (IOException | RuntimeException | LinkageError failure) {
      failure.printStackTrace();
      System.exit(1);
    }
  }

  private static Closeable startServer(String address, List<String> addresses, Path directory)
      throws IOException {
    // As in the library, only the replicated log is synced.
    RocksDBOptions database = new RocksDBOptions();
    database.setDbPath(directory.resolve("database").toString());
    database.setSync(false);
    database.setDisableWAL(true);
    database.setOpenStatisticsCollector(false);
    StoreEngineOptions engine = new StoreEngineOptions();
    engine.setRocksDBOptions(database);
    engine.setRaftDataPath(directory.resolve("raft").toString());
    engine.setServerAddress(JRaftUtils.getEndPoint(address));
    RheaKVStoreOptions options = options(addresses);
    options.setStoreEngineOptions(engine);
    return start(options)::shutdown;
  }

  private static RheaKVStoreOptions options(List<String> addresses) {
    PlacementDriverOptions placement = new PlacementDriverOptions();
    placement.setFake(true);
    RheaKVStoreOptions options = new RheaKVStoreOptions();
    options.setPlacementDriverOptions(placement);
    options.setInitialServerList(String.join(",", addresses));
    return options;
  }

  private static RheaKVStore start(RheaKVStoreOptions options) throws IOException {
    RheaKVStore store = new DefaultRheaKVStore();
    if (!store.init(options)) {
      throw new IOException("RheaKV cannot start with " + options);
    }
    return store;
  }

  /** The client combines concurrent calls only if each has a single key. */
  @Override
  public CompletableFuture<?> put(List<Put> puts) {
    try {
      CompletableFuture<Boolean> answer =
          puts.size() == 1
              ? client.put(puts.get(0).key(), puts.get(0).value())
              : client.put(puts.stream().map(put -> new KVEntry(put.key(), put.value())).toList());
      return answer.thenAccept(RheaStore::checkIsStored);
    } catch (RuntimeException noLeader) {
      return CompletableFuture.failedFuture(noLeader);
    }
  }

  static void checkIsStored(boolean isStored) {
    if (!isStored) {
      throw new IllegalStateException("RheaKV has refused a put");
    }
  }

  @Override
  public CompletableFuture<byte[]> get(byte[] key) {
    return client.get(key).thenApply(value -> value == null ? new byte[0] : value);
  }

  @Override
  public CompletableFuture<?> range(byte[] from, int limit) {
    return client.scan(from, Longs.toByteArray(Longs.fromByteArray(from) + limit), true, false);
  }

  @Override
  public void close() {
    client.shutdown();
  }
}
