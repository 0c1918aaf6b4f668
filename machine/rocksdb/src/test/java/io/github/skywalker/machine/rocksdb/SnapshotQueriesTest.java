package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.Texts.bytes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import io.github.skywalker.api.CapturedQuery;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.api.typed.TypedGroup;
import io.github.skywalker.client.Client;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Queries that a machine answers from a snapshot. */
@Tag("extended")
@Tag("real-time")
final class SnapshotQueriesTest {
  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(Codec.text(), Codec.text(), Codec.text());

  private final CountDownLatch hasBegun = new CountDownLatch(1);
  private final CountDownLatch mayRead = new CountDownLatch(1);
  @TempDir Path directory;
  private RocksEngine engine;

  /** A command adds a key. Each answer is the number of keys. */
  private final class Counter extends RocksMachine<String, String, String> {
    Counter(RocksDatabase database) {
      super(database, CODECS);
    }

    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    protected String apply(String key, KeyValueStore state, Execution execution) {
      state.put(bytes(key), new byte[600_000]); // A range has several pages.
      if (key.startsWith("event")) {
        execution.effects().emit(bytes(key), new byte[0]);
      }
      return "";
    }

    @Override
    protected boolean answersFromSnapshot(String query) {
      return !query.equals("fast");
    }

    @Override
    protected String answer(String query, KeyValueReader state) throws InterruptedException {
      if (query.equals("slow")) {
        hasBegun.countDown();
        assertTrue(mayRead.await(60, SECONDS));
      }
      int limit = query.equals("invalid") ? -1 : 1_000;
      List<Row> rows = state.range(new byte[0], null, limit);
      assertEquals(
          Lists.reverse(keysOf(rows)), keysOf(state.descendingRange(new byte[0], null, limit)));
      return rows.size() + (state.get(bytes("b")) == null ? "" : "b");
    }

    private static List<String> keysOf(List<Row> rows) {
      return rows.stream().map(row -> String.valueOf(Texts.text(row.key()))).toList();
    }

    void add(String key) throws Exception {
      var _ =
          execute(
              Execution.of(
                  0, executedUpTo() + 1, 1, ByteBuffer.wrap(CODECS.command(key)), Instant.EPOCH));
    }

    CapturedQuery capture(String query) throws IOException {
      return captureQuery(CODECS.query(query)).orElseThrow();
    }
  }

  @BeforeEach
  void open() throws IOException {
    engine = RocksEngine.builder().build();
  }

  @AfterEach
  void close() {
    mayRead.countDown();
    engine.close();
  }

  @Test
  void aCapturedQuerySeesExactlyTheEarlierCommands() throws Exception {
    Counter machine = new Counter(engine.open(directory.resolve("db")));
    machine.add("x");
    machine.add("y");
    machine.add("z");
    try (CapturedQuery before = machine.capture("count");
        CapturedQuery invalid = machine.capture("invalid")) {
      machine.add("b");
      try (CapturedQuery after = machine.capture("count")) {
        assertEquals("4b", CODECS.result(after.answer()));
      }
      assertEquals("3", CODECS.result(before.answer()));
      byte[] refusal = invalid.answer();
      assertThrows(RefusedException.class, () -> CODECS.result(refusal));
    }
    assertEquals(Optional.empty(), machine.captureQuery(CODECS.query("fast")));
  }

  @Test
  void aQueryWhoseDatabaseWasReplacedCanBeRepeated() throws Exception {
    Counter machine = new Counter(engine.open(directory.resolve("db")));
    machine.add("x");
    try (CapturedQuery captured = machine.capture("count")) {
      machine.discardStoredState();

      assertEquals(
          Status.UNAVAILABLE, assertThrows(NodeException.class, captured::answer).status());
    }
    machine.add("b");
    assertEquals("1b", CODECS.result(machine.query(CODECS.query("fast"))));
  }

  @Test
  void aSlowQueryDelaysNoCommandAndKeepsItsPositionInTheFeed() throws Exception {
    List<String> addresses =
        Stream.generate(() -> "127.0.0.1:" + FreePorts.find()).limit(3).toList();
    List<Node> nodes = new ArrayList<>();
    try {
      for (String address : addresses) {
        nodes.add(start(address, addresses));
      }
      nodes.forEach(node -> node.ready().join());
      Await.seconds(30).until(() -> nodes.get(0).control().catalog().layout().nodes().size() == 3);
      nodes.get(0).group("keys").create("counter", 3).join();
      try (Client client =
          Client.builder(addresses.get(0)).timeout(Duration.ofSeconds(60)).connect()) {
        TypedGroup<String, String, String> group = CODECS.on(client.group("keys"));
        group.propose("event 1").join();
        CompletableFuture<GroupFeed.Answer> slow =
            client.group("keys").feed().query(CODECS.query("slow"), ReadConsistency.LINEARIZABLE);
        assertTrue(hasBegun.await(30, SECONDS));

        group.propose("event 2").join();
        assertEquals("2", group.query("fast").join());
        assertFalse(slow.isDone());
        mayRead.countDown();

        assertEquals("1", CODECS.result(slow.join().value()));
        assertEquals(1, slow.join().position().number());
        assertEquals("2", group.query("count").join());
      }
    } finally {
      mayRead.countDown();
      nodes.parallelStream().forEach(Node::close);
    }
  }

  private Node start(String address, List<String> founders) throws IOException {
    Path data = directory.resolve(address.replace(':', '-'));
    RocksGroupType type =
        new RocksGroupType(
            engine, data.resolve("rocks"), (group, disk) -> group.machine(new Counter(disk)));
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(address)
            .join(founders.toArray(String[]::new))
            .foundingDelay(Duration.ZERO)
            .maxClients(1)
            .clientsMaySubscribe(true)
            .groupType("counter", type)
            .build();
    return PaxosNode.start(
        NodeOptions.builder().dataDirectory(data).segmentBytes(8 << 20).managed(managed).build());
  }
}
