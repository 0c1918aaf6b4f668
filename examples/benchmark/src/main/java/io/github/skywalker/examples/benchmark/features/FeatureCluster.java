package io.github.skywalker.examples.benchmark.features;

import static java.util.Objects.requireNonNull;

import com.google.common.io.Closer;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.github.skywalker.client.Client;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.examples.benchmark.features.FeatureNode.Order;
import io.github.skywalker.examples.benchmark.meter.ProcessorMeter;
import io.github.skywalker.examples.benchmark.meter.ProcessorTimes;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.store.ShardNode;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.tables.RocksTableMachine;
import io.github.skywalker.machine.tables.TableStateBuilder;
import io.github.skywalker.paxos.admin.gateway.Gateway;
import io.github.skywalker.paxos.admin.gateway.GatewayOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes in processes of their own, and all interfaces to them. The client, the gateway and
 * the starter run in this process. Thread: one.
 */
final class FeatureCluster {
  static final int NODES = 3;

  private final Path directory;
  private final Closer closer;
  private final List<String> addresses = ShardNode.freeAddresses();
  private final List<ChildProcess> nodes;
  private final ProcessorMeter meter = new ProcessorMeter();
  private final Client client;
  private final JavaCaller caller;
  private final GatewayCaller http;
  private final Tool tool;
  private final Map<String, PlainStores> plainStores = new HashMap<>();

  /** The names of the shards that exist. */
  private final Set<String> shards = new LinkedHashSet<>();

  private @Nullable JavaCaller starter;

  /** Starts the processes, and lets a closer end them. */
  FeatureCluster(Path directory, List<String> javaOptions, Closer closer) throws IOException {
    this.directory = directory;
    this.closer = closer;
    Path token =
        Files.writeString(directory.resolve(FeatureNode.TOKEN_FILE), "" + UUID.randomUUID());
    nodes = ShardNode.start(FeatureNode.class, javaOptions, directory, addresses, closer);
    String admin = "";
    for (ChildProcess node : nodes) {
      admin = ask(node, Order.AWAIT, "");
    }
    tool = new Tool(admin, token, directory.resolve("tool.log"));
    client = Client.connect(addresses.toArray(String[]::new));
    closer.register(client::close);
    created(client.group(RawMachine.GROUP).create(RawMachine.GROUP, NODES));
    created(client.group(FeatureNode.COORDINATION).create(Coordination.TYPE, NODES));
    Coordination coordination = Coordination.open(client.group(FeatureNode.COORDINATION), "client");
    closer.register(coordination::close);
    caller = new JavaCaller(client, coordination);
    Gateway gateway = Gateway.start(client, GatewayOptions.onLoopback(0));
    closer.register(gateway::close);
    http = new GatewayCaller(gateway.address());
  }

  private static String ask(ChildProcess node, Order order, String argument) throws IOException {
    return node.ask(order + " " + argument);
  }

  private static void created(CompletableFuture<?> creation) throws IOException {
    Waiting.result("The creation of a group", creation);
  }

  /** Creates the groups, rows and interfaces that some cases need. None of them is a job. */
  void prepare(List<Case> cases) throws IOException {
    Set<String> filled = new HashSet<>();
    for (Case each : cases) {
      if (each.via() == Via.DIRECT) {
        if (!plainStores.containsKey(each.shards())) {
          plainStores.put(each.shards(), closer.register(new PlainStores(each, directory)));
        }
      } else if (each.storage() != Storage.NONE) {
        create(each.shards(), each.type());
        boolean isRanked =
            each.feature() == Feature.INDEX_PUT || each.feature() == Feature.INDEX_GET;
        if (each.feature() == Feature.MESSAGE) {
          create(Items.WithFeed.INBOX + each.storage(), each.type());
        } else if (each.feature() != Feature.EVENT && filled.add(each.shards() + isRanked)) {
          caller.fill(each, isRanked);
        }
      } else if (each.feature() == Feature.MAP_GET && filled.add("map " + each.bytes())) {
        caller.fillMap(each);
      } else if (each.feature() == Feature.LOCK && filled.add("lock")) {
        caller.time(each, Duration.ZERO); // A new group grants no lock for one lease.
      }
    }
    if (cases.stream().anyMatch(each -> each.via() == Via.STARTER)) {
      List<String> names = shards.stream().filter(name -> name.startsWith("memory")).toList();
      starter = closer.register(new Starter(addresses, names)).caller();
    }
  }

  private void create(String name, String type) throws IOException {
    if (shards.add(name)) {
      created(client.shards(name).create(type, 1, NODES));
    }
  }

  /** Times the calls of a prepared case. */
  Timing time(Case subject, Duration time) throws IOException {
    return switch (subject.via()) {
      case NODE -> onNode(nodes.getFirst(), subject, time);
      case CLIENT -> caller.time(subject, time);
      case STARTER -> requireNonNull(starter).time(subject, time);
      case GATEWAY ->
          subject.feature() == Feature.EVENT
              ? caller.timeEvents(subject, time, http::subscribe)
              : http.time(subject, time, () -> caller.awaitReplies(subject));
      case TOOL -> caller.timeEvents(subject, time, tool::watch);
      case DIRECT -> requireNonNull(plainStores.get(subject.shards())).time(subject, time);
    };
  }

  private static Timing onNode(ChildProcess node, Case subject, Duration time) throws IOException {
    return Timing.parse(ask(node, Order.TIME, time.toNanos() + " " + subject.words()));
  }

  /**
   * Returns the processor time of this process and the nodes since the last call, without that of
   * their compilers.
   */
  double lapNanos() throws IOException {
    ProcessorTimes times = meter.lap();
    for (ChildProcess node : nodes) {
      times = times.plus(ProcessorTimes.parse(ask(node, Order.LAP, "")));
    }
    return times.nanos(ProcessorTimes.Part.APPLICATION)
        + times.nanos(ProcessorTimes.Part.COLLECTOR);
  }

  /** Replaces all shards by new ones for a job, and times the calls that put its rows. */
  Timing fillFor(Case job) throws IOException {
    deleteShards();
    for (ChildProcess node : nodes) {
      ask(node, Order.DOWNGRADE, "");
    }
    create(job.shards(), job.type());
    JavaCaller.awaitCommand(client, job);
    return Timing.of(() -> caller.fill(job, false));
  }

  private void deleteShards() throws IOException {
    for (String name : List.copyOf(shards)) {
      ask(nodes.getFirst(), Order.DELETE, name);
      shards.remove(name);
    }
  }

  /** Times a job on the rows of {@link #fillFor}. A migration closes the admin port of the tool. */
  Timing timeJob(Case job) throws IOException {
    Path files = directory.resolve(FeatureNode.JOB_FILES);
    if (Files.exists(files)) {
      MoreFiles.deleteRecursively(files, RecursiveDeleteOption.ALLOW_INSECURE);
    }
    if (job.feature() == Feature.MIGRATION) {
      return migrate(job);
    } else if (job.feature() == Feature.IMPORT) {
      deleteShards();
      writeState(job, files);
      shards.add(job.shards());
    }
    if (job.via() == Via.NODE) {
      return onNode(nodes.getFirst(), job, Duration.ZERO);
    }
    String name = job.shards();
    return Timing.of(() -> {
      switch (job.feature()) {
        case IMPORT ->
            tool.run("import-group", name, job.type(), "" + NODES, "--shards=1", "--from=" + files);
        case BACKUP -> tool.run("backup", "--to=" + files, "--rate=100000");
        case SPLIT -> tool.run("split-shards", name);
        case COUNT -> tool.run("tables", name);
        default -> throw new IllegalStateException("No job of the tool: " + job);
      }
      return job.rows();
    });
  }

  /** The group's version rises during the last restart, so the first node watches meanwhile. */
  private Timing migrate(Case job) throws IOException {
    for (ChildProcess node : nodes.subList(0, NODES - 1)) {
      ask(node, Order.UPGRADE, "");
    }
    CompletableFuture<String> lastRestart = new CompletableFuture<>();
    Thread.startVirtualThread(() -> {
      try {
        lastRestart.complete(ask(nodes.getLast(), Order.UPGRADE, ""));
      } catch (IOException failure) {
        lastRestart.completeExceptionally(failure);
      }
    });
    try {
      return onNode(nodes.getFirst(), job, Duration.ZERO);
    } finally {
      Waiting.result("The last restart", lastRestart);
    }
  }

  private static void writeState(Case job, Path files) throws IOException {
    Items machine = new Items(false);
    byte[] value = Requests.value(job.bytes());
    try (RocksEngine engine = RocksEngine.builder().build();
        TableStateBuilder state =
            job.storage() == Storage.MEMORY
                ? TableStateBuilder.inMemory(files, 1)
                : RocksTableMachine.stateBuilder(engine.newShardStates(files, 1))) {
      for (int row = 0; row < job.rows(); row++) {
        Items.Key key = new Items.Key(Items.tenantOf(row), row % Items.PAGE);
        state.shardOf(key.tenant()).put(machine.items, key, Items.item(key.id(), key.id(), value));
      }
      state.finish();
    }
  }
}
