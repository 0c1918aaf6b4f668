package io.github.skywalker.examples.benchmark.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Closer;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.examples.benchmark.system.FreePorts;
import io.github.skywalker.examples.benchmark.system.ManagedNodes;
import io.github.skywalker.examples.service.process.JavaProcess;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.paxos.PaxosNode;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The process of a node with shards. Its own main method serves a {@link ShardComparison} or a
 * {@link QueryComparison}.
 */
public final class ShardNode {
  private ShardNode() {}

  /** Starts three processes whose main method calls {@link #serve}, and returns their addresses. */
  public static String[] startAll(
      Class<?> main, List<String> javaOptions, Path directory, Closer closer) throws IOException {
    List<String> addresses = freeAddresses();
    for (ChildProcess node : start(main, javaOptions, directory, addresses, closer)) {
      node.ask("ready?");
    }
    return addresses.toArray(String[]::new);
  }

  /** Returns addresses for three nodes. */
  public static List<String> freeAddresses() {
    return FreePorts.find(3).stream().map(port -> "127.0.0.1:" + port).toList();
  }

  /** Starts a process for each address, with the arguments of {@link #serve}. */
  public static List<ChildProcess> start(
      Class<?> main,
      List<String> javaOptions,
      Path directory,
      List<String> addresses,
      Closer closer)
      throws IOException {
    List<ChildProcess> nodes = new ArrayList<>();
    for (String address : addresses) {
      List<String> command = new ArrayList<>(JavaProcess.command());
      command.add("--enable-native-access=ALL-UNNAMED");
      command.addAll(javaOptions);
      command.addAll(
          List.of(main.getName(), directory.resolve("node-" + nodes.size()).toString(), address));
      command.addAll(addresses);
      ChildProcess node = ChildProcess.start(command);
      closer.register(node::kill);
      nodes.add(node);
    }
    return nodes;
  }

  public static void main(String[] arguments) throws IOException {
    serve(arguments, ShardNode::types);
  }

  private static Map<String, GroupType> types(RocksEngine engine, Path directory) {
    Map<String, GroupType> types = new HashMap<>();
    types.put(QueryComparison.TYPE, group -> group.machine(new QueryComparison.Echo()));
    for (ShardComparison.State state : ShardComparison.State.values()) {
      types.put(state.name(), typeOf(state, engine, directory));
    }
    return types;
  }

  /**
   * Runs a node until its standard input ends. It answers each line when the cluster is complete.
   *
   * @param arguments the data directory, the own address, and the addresses of all nodes
   * @param types returns the group types by their names, for the engine and the data directory
   */
  public static void serve(
      String[] arguments, BiFunction<RocksEngine, Path, Map<String, GroupType>> types)
      throws IOException {
    Path directory = Path.of(arguments[0]);
    String[] all = Arrays.copyOfRange(arguments, 2, arguments.length);
    try (RocksEngine engine = RocksEngine.builder().build()) {
      ManagedOptions.Builder managed =
          ManagedOptions.builder()
              .address(arguments[1])
              .join(all)
              .foundingDelay(Duration.ZERO)
              .maxClients(1);
      types
          .apply(engine, directory)
          .forEach((name, type) ->
              managed.groupType(name, type).clientsMayCreate(name, Catalog.MAX_GROUPS));
      try (Node node =
          PaxosNode.start(
              NodeOptions.builder().managed(managed.build()).dataDirectory(directory).build())) {
        System.out.println(ChildProcess.READY);
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        while (in.readLine() != null) {
          Waiting.result("The start of the node", node.ready());
          ManagedNodes.await(
              "the nodes have not joined",
              () -> node.control().catalog().overview().nodes().size() == all.length);
          System.out.println(ChildProcess.READY);
        }
      }
    }
  }

  private static GroupType typeOf(ShardComparison.State state, RocksEngine engine, Path directory) {
    return switch (state) {
      case MEMORY -> group -> group.machine(new WriteCounter());
      case ROCKSDB ->
          new RocksGroupType(
              engine,
              directory.resolve("databases"),
              (group, database) -> group.machine(new StoreMachine(database)));
    };
  }

  /**
   * Counts the writes of each tenant, in memory. A command is one put of a {@link StoreMachine}.
   */
  private static final class WriteCounter implements StateMachine, StreamCheckpoint {
    private final Map<String, Long> writes = new HashMap<>();

    @Override
    public byte[] execute(Execution execution) {
      ByteBuffer put = execution.value().duplicate();
      byte[] tenant = new byte[put.getInt()];
      put.get(tenant);
      writes.merge(new String(tenant, UTF_8), 1L, Long::sum);
      return StoreMachine.EMPTY;
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      Map<String, Long> copy = new HashMap<>(writes);
      return out -> {
        out.writeInt(copy.size());
        for (Map.Entry<String, Long> tenant : copy.entrySet()) {
          out.writeUTF(tenant.getKey());
          out.writeLong(tenant.getValue());
        }
      };
    }

    @Override
    public boolean needsTrial() {
      return false; // The measurement includes no trials.
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      writes.clear();
      for (int left = in.readInt(); left > 0; left--) {
        writes.put(in.readUTF(), in.readLong());
      }
    }
  }
}
