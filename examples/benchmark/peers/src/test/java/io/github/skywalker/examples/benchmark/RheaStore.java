package io.github.skywalker.examples.benchmark;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.client.RheaKVStore;
import com.alipay.sofa.jraft.rhea.options.PlacementDriverOptions;
import com.alipay.sofa.jraft.rhea.options.RegionEngineOptions;
import com.alipay.sofa.jraft.rhea.options.RegionRouteTableOptions;
import com.alipay.sofa.jraft.rhea.options.RheaKVStoreOptions;
import com.alipay.sofa.jraft.rhea.options.RocksDBOptions;
import com.alipay.sofa.jraft.rhea.options.StoreEngineOptions;
import com.alipay.sofa.jraft.rhea.storage.KVEntry;
import com.google.common.primitives.Longs;
import io.github.skywalker.examples.benchmark.store.Put;
import io.github.skywalker.examples.benchmark.store.Store;
import io.github.skywalker.examples.benchmark.store.StoreWorker;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** RheaKV with one region and its own client, for the command {@code benchmark store compare}. */
final class RheaStore implements Store {
  /** The system property that tells a server the number of regions. */
  private static final String REGIONS = "benchmark.regions";

  private final RheaKVStore client;

  /** The work of a process, which prints its answers to a stream. */
  interface Program {
    void run(PrintStream answers) throws IOException;
  }

  private RheaStore(Path directory, List<Closeable> servers) throws IOException {
    client = connect(directory, servers, 1);
  }

  /** Starts three servers, and returns their client. See {@link #startOf} for the regions. */
  static RheaKVStore connect(Path directory, List<Closeable> servers, int regions)
      throws IOException {
    RheaKVStoreOptions options =
        options(
            StoreWorker.startServers(
                RheaStore.class, directory, servers, "-D" + REGIONS + "=" + regions));
    List<RegionRouteTableOptions> routes = new ArrayList<>();
    for (int region = 0; region < regions; region++) {
      RegionRouteTableOptions route = new RegionRouteTableOptions();
      route.setRegionId(region + 1L);
      route.setStartKey(region == 0 ? null : startOf(region));
      route.setEndKey(region + 1 == regions ? null : startOf(region + 1));
      route.setInitialServerList(options.getInitialServerList());
      routes.add(route);
    }
    options.getPlacementDriverOptions().setRegionRouteTableOptionsList(routes);
    return start(options);
  }

  /** Returns a prefix of keys that belong to a region. */
  static String startOf(int region) {
    return Character.toString('a' + region);
  }

  public static void main(String[] arguments) {
    exitAfter(answers ->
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
    List<RegionEngineOptions> all = new ArrayList<>();
    for (int region = 0, regions = Integer.getInteger(REGIONS); region < regions; region++) {
      RegionEngineOptions one = new RegionEngineOptions();
      one.setRegionId(region + 1L);
      one.setStartKey(region == 0 ? null : startOf(region));
      one.setEndKey(region + 1 == regions ? null : startOf(region + 1));
      all.add(one);
    }
    engine.setRegionEngineOptionsList(all);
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
