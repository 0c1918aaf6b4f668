package io.github.skywalker.examples.benchmark.features;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.io.Closer;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.MachineVersion;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.examples.benchmark.meter.ProcessorMeter;
import io.github.skywalker.examples.benchmark.meter.ProcessorTimes;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.examples.benchmark.system.ManagedNodes;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.machine.tables.RocksTableMachine;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.GroupImport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The process of a node. It answers each {@link Order} on its standard input with a line. */
public final class FeatureNode {
  /** The first word of a request. The rest of the line is its argument. */
  enum Order {
    /** Waits for the cluster, and returns the address of a new admin port. */
    AWAIT,

    /** Returns the {@link ProcessorTimes} since the last such request. */
    LAP,

    /** Takes nanoseconds and a case, and returns its {@link Timing}. */
    TIME,

    /** Takes the name of shards. */
    DELETE,

    /** Restarts the node with the next release. */
    UPGRADE,

    /** Gives the groups that are created from now on the first release again. */
    DOWNGRADE
  }

  static final String COORDINATION = "coordination";
  static final String TOKEN_FILE = "token";
  static final String JOB_FILES = "job";

  private static final Duration POLL = Duration.ofMillis(2);

  private final Path shared;
  private final Path directory;
  private final ManagedOptions options;
  private final ProcessorMeter meter = new ProcessorMeter();
  private volatile boolean isNextRelease;
  private Node node;

  /** Closes the node, and everything that uses it. */
  private Closer running = Closer.create();

  private @Nullable JavaCaller caller;

  private FeatureNode(Path directory, String address, List<String> all, RocksEngine engine)
      throws IOException {
    this.directory = directory;
    this.shared = requireNonNull(directory.getParent());
    ManagedOptions.Builder managed =
        ManagedOptions.builder()
            .address(address)
            .join(all.toArray(String[]::new))
            .foundingDelay(Duration.ZERO)
            .maxClients(2)
            .clientsMaySubscribe(true);
    add(managed, RawMachine.GROUP, group -> group.machine(RawMachine::new));
    add(managed, Coordination.TYPE, Coordination.groupType());
    for (Storage storage : List.of(Storage.MEMORY, Storage.ROCKSDB)) {
      for (boolean hasFeed : List.of(false, true)) {
        String name = typeOf(storage, hasFeed);
        Supplier<Items> machine =
            () -> hasFeed ? new Items.WithFeed(storage) : new Items(isNextRelease);
        add(
            managed,
            name,
            storage == Storage.MEMORY
                ? group -> group.machine(machine::get)
                : RocksGroupType.of(
                    engine,
                    directory.resolve(name),
                    database -> new RocksTableMachine(database, machine)));
      }
    }
    options = managed.build();
    node = start(directory, options, running);
  }

  private static Node start(Path directory, ManagedOptions options, Closer closer)
      throws IOException {
    Node node = PaxosNode.start(directory, options);
    closer.register(node::close);
    return node;
  }

  private static void add(ManagedOptions.Builder managed, String name, GroupType type) {
    managed.groupType(name, type).clientsMayCreate(name, Catalog.MAX_GROUPS);
  }

  static String typeOf(Storage storage, boolean hasFeed) {
    return storage.name().toLowerCase(Locale.ROOT) + (hasFeed ? "-feed" : "");
  }

  /** Takes the data directory, the own address, and the addresses of all nodes. */
  public static void main(String[] arguments) throws IOException {
    List<String> all = List.of(arguments).subList(2, arguments.length);
    try (RocksEngine engine = RocksEngine.builder().build()) {
      new FeatureNode(Path.of(arguments[0]), arguments[1], all, engine).serve();
    }
  }

  private void serve() throws IOException {
    System.out.println(ChildProcess.READY);
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    try {
      for (String line; (line = in.readLine()) != null; ) {
        String[] words = line.split(" ", 2);
        try {
          System.out.println(answer(Order.valueOf(words[0]), words[1]));
        } catch (IOException failure) {
          System.out.println(ChildProcess.trouble(failure));
        }
      }
    } finally {
      running.close();
    }
  }

  private String answer(Order order, String argument) throws IOException {
    return switch (order) {
      case AWAIT -> await();
      case LAP -> meter.lap().toString();
      case TIME -> {
        String[] words = argument.split(" ", 2);
        yield time(Case.parse(words[1]), Duration.ofNanos(Long.parseLong(words[0]))).toString();
      }
      case DELETE -> {
        Waiting.result("The deletion", node.control().catalog().deleteShards(argument));
        yield ChildProcess.READY;
      }
      case UPGRADE -> upgrade();
      case DOWNGRADE -> {
        isNextRelease = false;
        yield ChildProcess.READY;
      }
    };
  }

  private String await() throws IOException {
    Waiting.result("The start of the node", node.ready());
    ManagedNodes.await(
        "the nodes have not joined",
        () -> node.control().catalog().overview().nodes().size() == FeatureCluster.NODES);
    AdminOptions admin = AdminOptions.onLoopback(0).withTokenFile(shared.resolve(TOKEN_FILE));
    AdminServer server = AdminServer.start(node, admin);
    running.register(server::close);
    return "127.0.0.1:" + server.address().getPort();
  }

  private String upgrade() throws IOException {
    running.close();
    running = Closer.create();
    caller = null;
    isNextRelease = true;
    node = start(directory, options, running);
    Waiting.result("The start of the node", node.ready());
    return ChildProcess.READY;
  }

  private Timing time(Case subject, Duration time) throws IOException {
    if (!subject.isJob()) {
      return caller().time(subject, time);
    }
    Catalog catalog = node.control().catalog();
    if (subject.feature() == Feature.MIGRATION) {
      awaitVersion(subject, version -> version.groupVersion() > 0);
    }
    Path files = shared.resolve(JOB_FILES);
    return Timing.of(() -> {
      switch (subject.feature()) {
        case IMPORT ->
            GroupImport.of(node, files)
                .createShards(subject.shards(), subject.type(), 1, FeatureCluster.NODES);
        case BACKUP -> ClusterBackup.of(node).bytesPerSecond(1L << 40).writeTo(files);
        case SPLIT -> Waiting.result("The split", catalog.splitShards(subject.shards()));
        case MIGRATION -> {
          JavaCaller.awaitCommand(node, subject); // The machine then knows the new version.
          awaitVersion(subject, version -> version.conversion().isEmpty());
        }
        default -> throw new IllegalStateException("No job of a node: " + subject);
      }
      return subject.rows();
    });
  }

  private void awaitVersion(Case subject, Predicate<MachineVersion> condition) throws IOException {
    int group = Waiting.result("The search", node.control().catalog().findGroup(subject.group()));
    var hasTime = ClosedLoop.during(Duration.ofMinutes(1));
    while (node.control().versions(group).stream().noneMatch(condition)) {
      if (!hasTime.getAsBoolean()) {
        throw new IOException("The migration does not end: " + node.control().versions(group));
      }
      Waiting.sleep(POLL);
    }
  }

  private JavaCaller caller() throws IOException {
    if (caller == null) {
      Coordination coordination = Coordination.open(node.group(COORDINATION), "node");
      running.register(coordination::close);
      Waiting.result("The lease", coordination.ready());
      caller = new JavaCaller(node, coordination);
    }
    return caller;
  }
}
