package io.github.skywalker.machine.tables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ServiceGroup;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command of one tenant throws on three nodes, while another tenant writes. Rules K8, K9. */
@VirtualTime
final class ThrowingCommandTest {

  record Add(boolean throwsAfterwards) implements Command<Long> {}

  record Total() implements Query<Long> {}

  private static final Service SERVICE = Service.of(Add.class, Total.class);
  private static final String NAME = "counter";

  private int machines;

  private final class Counter extends TableMachine {
    Counter() {
      super(SERVICE);
      machines++;
      Table<Integer, Long> totals = table("totals", Integer.class, Long.class);
      onCommand(
          Add.class,
          add -> {
            long total = totals.get(0).orElse(0L) + 1;
            totals.put(0, total);
            effects().emit(new byte[0], Long.toString(total).getBytes(UTF_8));
            if (add.throwsAfterwards()) {
              throw new NullPointerException("no such account");
            }
            return total;
          });
      onQuery(Total.class, _ -> totals.get(0).orElse(0L));
    }

    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }
  }

  @TempDir Path directory;

  private Consumer<GroupOptions.Builder> options = _ -> {};
  private RocksEngine engine;
  private ManagedCluster cluster;
  private VirtualClient client;
  private VirtualClient other;
  private ServiceGroup counter;
  private int group;
  private long added;

  private void found(boolean isOnDisk) throws IOException {
    engine = isOnDisk ? RocksEngine.builder().build() : null;
    cluster = new ManagedCluster(directory, 3);
    for (int place = 0; place < 3; place++) {
      start(place);
    }
    cluster.runningNodes().forEach(node -> node.ready().join());
    group = cluster.node(0).group(NAME).create(NAME, 3).join();
    client = VirtualClient.connect(cluster.address(0), cluster.address(1), cluster.address(2));
    other = VirtualClient.connect(cluster.address(0), cluster.address(1), cluster.address(2));
    counter = SERVICE.on(client.handle(NAME));
    assertEquals(++added, counter.call(new Add(false)).join());
    IntStream.range(0, 3).forEach(place -> assertEquals(added, totalOn(place)));
  }

  private void start(int place) throws IOException {
    cluster.managedOptions =
        managed ->
            managed
                .clientsMaySubscribe(true)
                .groupType(
                    NAME,
                    engine != null
                        ? RocksGroupType.of(
                            engine,
                            cluster.dataDirectory(place).resolve("tables"),
                            database -> new RocksTableMachine(database, Counter::new),
                            options)
                        : builder -> options.accept(builder.machine(Counter::new)));
    cluster.start(place);
  }

  @AfterEach
  void close() {
    client.close();
    other.close();
    cluster.close();
    if (engine != null) {
      engine.close();
    }
  }

  private long totalOn(int place) {
    byte[] question = SERVICE.codecs().query(new Total());
    return SERVICE.resultOf(
        new Total(),
        cluster.node(place).query(group, question, ReadConsistency.LINEARIZABLE).join());
  }

  private static long now() {
    return VirtualBed.current().clock().nanos();
  }

  private static void assertThrown(CompletableFuture<?> call) {
    NodeException thrown =
        assertInstanceOf(
            NodeException.class, assertThrows(CompletionException.class, call::join).getCause());
    assertEquals(Status.CONFLICT, thrown.status(), thrown::toString);
    assertTrue(thrown.getMessage().contains("NullPointerException"), thrown::toString);
    assertTrue(thrown.getMessage().contains("no such account"), thrown::toString);
  }

  @Test
  void theOtherTenantLosesNoCallAndWaitsForLessThanASecond() throws IOException {
    writeBesideExceptions(false);
  }

  @Test
  @Tag("extended")
  void theSameHoldsOnRocksDb() throws IOException {
    writeBesideExceptions(true);
  }

  private void writeBesideExceptions(boolean isOnDisk) throws IOException {
    found(isOnDisk);
    int machinesBefore = machines;
    ServiceGroup faulty = SERVICE.on(other.handle(NAME));
    List<CompletableFuture<Long>> good = new ArrayList<>();
    List<CompletableFuture<Long>> bad = new ArrayList<>();
    long[] longest = {0};
    for (int turn = 0; turn < 200; turn++) {
      long began = now();
      good.add(counter.call(new Add(false)));
      var _ = good.getLast().thenRun(() -> longest[0] = Math.max(longest[0], now() - began));
      if (turn % 50 == 10) {
        bad.add(faulty.call(new Add(true)));
      }
      VirtualBed.pass(Duration.ofMillis(turn % 2 * 5L));
    }

    good.forEach(call -> assertEquals(++added, call.join()));
    bad.forEach(ThrowingCommandTest::assertThrown);
    assertTrue(longest[0] < 1_000_000_000, longest[0] + " ns");
    assertEquals(machinesBefore, machines);
    List<Long> events = new ArrayList<>();
    FeedSubscription feed =
        client
            .feeds()
            .group(NAME)
            .fromOldest()
            .listen(event -> events.add(Long.valueOf(new String(event.value(), UTF_8))));
    Wait.seconds(10).until(() -> events.contains(added));
    feed.close();
    assertEquals(LongStream.rangeClosed(1, added).boxed().toList(), events);
    for (int place = 0; place < 3; place++) {
      Node node = cluster.node(place);
      assertEquals(added, totalOn(place));
      assertEquals(4, node.statistics().repairs().skippedCommands());
      assertTrue(node.health().isReady());
      String warnings = node.health().warnings().toString();
      assertTrue(warnings.contains("4 commands have thrown and were skipped"), warnings);
    }

    cluster.close();
    for (int place = 0; place < 3; place++) {
      start(place);
    }
    assertEquals(++added, counter.call(new Add(false)).join());
    cluster
        .runningNodes()
        .forEach(node -> assertEquals(0, node.statistics().repairs().skippedCommands()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void theOtherCommandsOfTheSameEntryAreExecutedInOrder(boolean isOnDisk) throws IOException {
    found(isOnDisk);
    List<Boolean> throwing = List.of(true, false, true, true, false, false, true);
    // The window of the session grows, so that the next proposals share an entry.
    IntStream.range(0, 50).mapToObj(_ -> propose(false)).toList().forEach(CompletableFuture::join);
    added += 50;

    List<CompletableFuture<ProposeResult>> calls = throwing.stream().map(this::propose).toList();

    List<ProposeResult> results = calls.stream().map(CompletableFuture::join).toList();
    assertEquals(throwing, results.stream().map(each -> each.status() == Status.CONFLICT).toList());
    assertEquals(results.get(1).instance(), results.get(5).instance());
    for (int index : List.of(1, 4, 5)) {
      assertEquals(++added, SERVICE.resultOf(new Add(false), results.get(index).outputBytes()));
    }
    for (int place = 0; place < 3; place++) {
      assertEquals(added, totalOn(place));
      assertTrue(cluster.node(place).control().local().checkpoint(group).join() > 0);
    }
  }

  private CompletableFuture<ProposeResult> propose(boolean throwsAfterwards) {
    return client.group(NAME).propose(SERVICE.codecs().command(new Add(throwsAfterwards)));
  }

  @Test
  @Tag("extended")
  void aSkipFindsRoomWhileTheWaitingProposalsHaveTakenAllPlaces() throws IOException {
    options = builder -> builder.maxPendingProposals(1);
    found(false);
    long began = now();

    assertThrown(counter.call(new Add(true)));

    assertTrue(now() - began < 1_000_000_000);
  }

  @Test
  @Tag("extended")
  void checkpointsThatAreDueBetweenACommandAndItsSkipAreTakenAfterwards() throws IOException {
    options = builder -> builder.checkpointInstances(1).keptInstances(1).keptCheckpoints(1);
    found(false);
    int machinesBefore = machines;
    for (int turn = 0; turn < 20; turn++) {
      assertThrown(counter.call(new Add(true)));
      assertEquals(++added, counter.call(new Add(false)).join());
      VirtualBed.pass(Duration.ofMillis(500));
    }

    assertEquals(machinesBefore, machines);
    for (Node node : cluster.runningNodes()) {
      assertEquals(0, node.statistics().checkpoints().failed());
      assertTrue(node.statistics().checkpoints().written() > 10);
    }
    cluster.stop(0);
    start(0);
    assertEquals(added, totalOn(0));
  }
}
