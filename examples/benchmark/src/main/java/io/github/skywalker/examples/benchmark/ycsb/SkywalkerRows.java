package io.github.skywalker.examples.benchmark.ycsb;

import com.google.common.io.Closer;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Shards;
import io.github.skywalker.client.Client;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.store.ShardComparison.State;
import io.github.skywalker.examples.benchmark.store.ShardNode;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.machine.tables.RocksTableMachine;
import java.io.Closeable;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The library in a {@link YcsbWorker}: three nodes, and a client with shards for each layout. */
public final class SkywalkerRows {
  /** The layout of {@link ByteTable}, with the first number of shards. */
  public static final String BYTES = "hand-written bytes";

  private static final int REPLICAS = 3;

  private SkywalkerRows() {}

  /** Returns the name of the layout of {@link UserTable} with a number of shards. */
  public static String tables(int shards) {
    return "tables in " + shards + (shards == 1 ? " shard" : " shards");
  }

  /**
   * Runs the worker. The arguments are a {@link State}, the numbers of shards with commas, and its
   * own ones.
   */
  public static void main(String[] arguments) throws IOException {
    State state = State.valueOf(arguments[0]);
    List<Integer> counts = Stream.of(arguments[1].split(",", -1)).map(Integer::valueOf).toList();
    YcsbWorker.serve(
        (directory, started) -> start(state, counts, directory, started),
        List.of(arguments).subList(2, arguments.length),
        System.out);
  }

  private static Map<String, YcsbWorker.Layout> start(
      State state, List<Integer> counts, Path directory, List<Closeable> started)
      throws IOException {
    Closer processes = Closer.create();
    started.add(processes);
    List<String> options =
        new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
    options.add("-Djava.io.tmpdir=" + directory); // A killed node leaves RocksDB's library there.
    Client client = Client.connect(ShardNode.startAll(Node.class, options, directory, processes));
    processes.register(client::close);
    Map<String, YcsbWorker.Layout> layouts = new HashMap<>();
    for (int count : counts) {
      layouts.put(
          tables(count),
          () -> new UserTable.Caller(UserTable.SERVICE.on(create(client, tablesIn(state), count))));
    }
    layouts.put(
        BYTES, () -> new ByteTable.Caller(create(client, bytesIn(state), counts.getFirst())));
    return layouts;
  }

  private static Shards create(Client client, String type, int count) throws IOException {
    Shards shards = client.shards(type + "-" + count);
    Waiting.result("The creation of the shards", shards.create(type, count, REPLICAS));
    return shards;
  }

  private static String tablesIn(State state) {
    return "tables-" + state;
  }

  private static String bytesIn(State state) {
    return "bytes-" + state;
  }

  /** The process of a node. */
  public static final class Node {
    private Node() {}

    public static void main(String[] arguments) throws IOException {
      ShardNode.serve(arguments, Node::types);
    }

    private static Map<String, GroupType> types(RocksEngine engine, Path directory) {
      return Map.of(
          tablesIn(State.MEMORY),
          group -> group.machine(UserTable::new),
          tablesIn(State.ROCKSDB),
          RocksGroupType.of(
              engine,
              directory.resolve("tables"),
              database -> new RocksTableMachine(database, UserTable::new)),
          bytesIn(State.MEMORY),
          group -> group.machine(ByteTable.InMemory::new),
          bytesIn(State.ROCKSDB),
          RocksGroupType.of(engine, directory.resolve("bytes"), ByteTable.OnDisk::new));
    }
  }
}
