package io.github.skywalker.examples.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.client.Client;
import io.github.skywalker.machine.rocksdb.KeyValueReader;
import io.github.skywalker.machine.rocksdb.KeyValueStore;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.machine.rocksdb.RocksMachine;
import io.github.skywalker.paxos.PaxosNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Managed nodes with one group, whose machine has a feed and stores its state in RocksDB. This
 * class also runs with the jar of version 0.4.0, so it uses only the API of that version.
 */
final class FeedNodes implements AutoCloseable {
  static final String GROUP = "tenant";
  static final String CONSUMER = "search";
  static final Codecs<String, String, String> CODECS =
      new Codecs<>(Codec.text(), Codec.text(), Codec.text());

  private static final int WAVES = 10;
  private static final int CLIENTS_OF_WAVE = 10;

  /** The number of commands that {@link #serveClients} proposes. */
  static final int COMMANDS = 2 * WAVES * CLIENTS_OF_WAVE;

  /** Counts its commands, and emits an event for each. */
  private static final class Counter extends RocksMachine<String, String, String> {
    private static final byte[] KEY = {1};

    Counter(RocksDatabase database) {
      super(database, CODECS);
    }

    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    protected String apply(String command, KeyValueStore state, Execution execution) {
      String count = Integer.toString(Integer.parseInt(answer("", state)) + 1);
      state.put(KEY, count.getBytes(UTF_8));
      execution.effects().emit(KEY, count.getBytes(UTF_8));
      return count;
    }

    @Override
    protected String answer(String query, KeyValueReader state) {
      byte[] count = state.get(KEY);
      return count == null ? "0" : new String(count, UTF_8);
    }
  }

  private final Path directory;
  private final List<String> addresses;
  private final Duration replaceAfter;
  private final RocksEngine engine = RocksEngine.builder().build();
  private final SortedMap<Integer, Node> running = new TreeMap<>();

  /** Starts no node. The nodes are numbered from 0, and the first three are the founders. */
  FeedNodes(Path directory, List<String> addresses, Duration replaceAfter) throws IOException {
    this.directory = directory;
    this.addresses = addresses;
    this.replaceAfter = replaceAfter;
  }

  static Path dataOf(Path directory, int node) {
    return directory.resolve("node-" + node);
  }

  void start(int node) throws IOException {
    Path data = dataOf(directory, node);
    RocksGroupType type =
        new RocksGroupType(
            engine, data.resolve("rocks"), (group, disk) -> group.machine(new Counter(disk)));
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(addresses.get(node))
            .join(addresses.subList(0, 3).toArray(String[]::new))
            .foundingDelay(Duration.ZERO)
            .replaceAfter(replaceAfter)
            .maxClients(100)
            .clientsMaySubscribe(true)
            .groupType("counter", type)
            .build();
    NodeOptions options =
        NodeOptions.builder()
            .dataDirectory(data)
            .lease(Duration.ofSeconds(1))
            .segmentBytes(4 << 20)
            .diskReserveBytes(0)
            .managed(managed)
            .build();
    running.put(node, PaxosNode.start(options));
  }

  /** Closes a node in order, and starts it again. */
  void restart(int node) throws IOException {
    running.remove(node).close();
    start(node);
  }

  Node node(int node) {
    return running.get(node);
  }

  /** Starts the founders, and creates the group on them. */
  void found() throws Exception {
    for (int node = 0; node < 3; node++) {
      start(node);
    }
    for (Node node : running.values()) {
      node.ready().get(60, SECONDS);
    }
    node(0).control().catalog().createGroup(GROUP, "counter", 3).get(60, SECONDS);
  }

  /** Returns the group as a node sees it; empty while that node has not read the catalog. */
  Optional<Layout.Group> group(int node) {
    return node(node).control().catalog().layout().group(GROUP);
  }

  /** Returns the notes of the catalog, which name failed replicas. */
  List<String> notes(int node) {
    return node(node).control().catalog().layout().notes();
  }

  /** Returns the report of the replica on a node; empty while the node has none. */
  Optional<GroupReport> report(int node) {
    return group(node)
        .filter(group -> node(node).groups().contains(group.id()))
        .map(group -> LocalReplica.of(node(node), group.id()).report());
  }

  /** Returns the count of the replica on a node, after all acknowledged commands. */
  int count(int node) throws Exception {
    int id = group(node).orElseThrow().id();
    LocalReplica.of(node(node), id).readBarrier(ReadConsistency.LINEARIZABLE).get();
    byte[] answer = node(node).query(id, CODECS.query(""), ReadConsistency.LOCAL).get();
    return Integer.parseInt(CODECS.result(answer));
  }

  Client connect() throws IOException {
    return Client.connect(addresses.get(running.firstKey()));
  }

  /**
   * Serves short-lived clients while a consumer commits, so that steps of the feed share instances
   * with the openings of sessions. Returns when all commands are acknowledged.
   */
  void serveClients() throws Exception {
    try (Client steady = connect()) {
      GroupFeed feed = steady.feeds().group(GROUP);
      feed.commit(CONSUMER, FeedPosition.START).get(60, SECONDS);
      for (int wave = 0; wave < WAVES; wave++) {
        List<Client> brief = new ArrayList<>();
        try {
          while (brief.size() < CLIENTS_OF_WAVE) {
            brief.add(connect());
            brief.get(brief.size() - 1).group(GROUP).query(CODECS.query("")).get(60, SECONDS);
          }
          proposeAndCommit(steady, brief);
        } finally {
          brief.forEach(Client::close);
        }
      }
    }
  }

  private static void proposeAndCommit(Client steady, List<Client> brief) throws Exception {
    GroupFeed feed = steady.feeds().group(GROUP);
    FeedPosition newest = feed.status().get(60, SECONDS).newest();
    List<CompletableFuture<ProposeResult>> results = new ArrayList<>();
    List<CompletableFuture<Void>> commits = new ArrayList<>();
    for (Client each : brief) {
      results.add(steady.group(GROUP).propose(CODECS.command("steady")));
      commits.add(feed.commit(CONSUMER, newest));
      results.add(each.group(GROUP).propose(CODECS.command("brief")));
    }
    results.forEach(result -> CODECS.result(result.join()));
    commits.forEach(CompletableFuture::join);
  }

  @Override
  public void close() {
    running.values().parallelStream().forEach(Node::close);
    running.clear();
    engine.close();
  }
}
