package io.github.skywalker.paxos.tool;

import static io.github.skywalker.paxos.tool.DrawersCluster.SHARDS;
import static io.github.skywalker.paxos.tool.DrawersCluster.neighbourOf;
import static io.github.skywalker.paxos.tool.DrawersCluster.now;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Mirror;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.machine.tables.RocksTableMachine;
import io.github.skywalker.machine.tables.undo.Restore;
import io.github.skywalker.paxos.admin.data.Json;
import io.github.skywalker.paxos.tool.Drawers.Clear;
import io.github.skywalker.paxos.tool.Drawers.Fill;
import io.github.skywalker.paxos.tool.Drawers.Put;
import io.github.skywalker.util.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Restores beside restarts, moves, conversions and load. */
@Tag("real-time")
@Tag("extended")
@Timeout(600)
class HardRestoresTest {
  @TempDir Path directory;

  private DrawersCluster cluster;
  private final List<RocksEngine> engines = new ArrayList<>();

  @BeforeEach
  void prepare() throws IOException {
    cluster = new DrawersCluster(directory, 6);
  }

  @AfterEach
  void stop() {
    cluster.close();
    engines.forEach(RocksEngine::close);
  }

  /** Puts the first nodes on RocksDB. The others stay in memory, and must compute the same. */
  private void useRocksDb(int nodes) throws IOException {
    RocksEngine engine = RocksEngine.builder().build();
    engines.add(engine);
    cluster.type =
        place ->
            place >= nodes
                ? group -> group.machine(Drawers::first)
                : RocksGroupType.of(
                    engine,
                    directory.resolve("state-" + place),
                    database -> new RocksTableMachine(database, Drawers::first));
  }

  private static void assertHas(String text, String part) {
    assertTrue(text.contains(part), text);
  }

  private Optional<String> refusalOf(Command<?> command) {
    try {
      cluster.call(command);
      return Optional.empty();
    } catch (CompletionException failed) {
      return Optional.ofNullable(
          assertInstanceOf(RefusedException.class, failed.getCause()).getMessage());
    }
  }

  /** Returns a key for single steps, as the tool makes them. */
  private RemoteKey keyOf(String tenant) throws IOException {
    HistoryCommand command = new HistoryCommand();
    List<String> words = new ArrayList<>(List.of("office", tenant));
    words.addAll(cluster.access());
    new CommandLine(command).parseArgs(words.toArray(String[]::new));
    return new RemoteKey(command, "office", tenant);
  }

  /** Does all that the tool does before its decision. */
  private Restore.Commit stage(RemoteKey key, Instant time) throws IOException {
    KeyRestore restore = new KeyRestore(key, time.toEpochMilli(), true);
    restore.preview();
    var _ = key.propose(new Restore.Begin(key.bytes, 7));
    for (int done = 0; done < restore.changes.size(); done += 1000) {
      List<Restore.Slice> rows =
          restore.changes.stream()
              .skip(done)
              .limit(1000)
              .map(it -> new Restore.Slice(it.key(), 0, Optional.ofNullable(it.wanted()), true))
              .toList();
      var _ = key.propose(new Restore.Stage(key.bytes, 7, done / 1000 + 1, rows));
    }
    return new Restore.Commit(key.bytes, 7, 0, "a test");
  }

  @Test
  void anyEarlierStateOfRandomCommandsComesBack() throws IOException {
    useRocksDb(2);
    cluster.found();
    Random random = new Random(Long.getLong("seed", 1));
    Map<Instant, List<String>> states = new TreeMap<>();
    cluster.call(new Put("ann", "a", "first"));
    for (int round = 0; round < 25; round++) {
      List<String> state = cluster.dump("ann");
      states.put(now(), state);
      String name = "abc".charAt(random.nextInt(3)) + "" + random.nextInt(3);
      for (int i = 0; i < 2; i++) {
        var _ =
            refusalOf(
                switch (random.nextInt(7)) {
                  case 0, 1 -> new Fill("ann", name, 1 + random.nextInt(1200));
                  case 2 -> new Clear("ann", name.substring(0, 1 + random.nextInt(2)));
                  case 3 ->
                      new Put(
                          "ann",
                          name + "0",
                          random.nextBoolean() ? "" : "text" + random.nextInt(3));
                  case 4 -> new Drawers.Expire("ann", name + "0", Duration.ofDays(1 + round));
                  case 5 -> new Drawers.Append("ann", name + "0", random.nextInt(700_000));
                  default -> new Drawers.Erase("ann");
                });
      }
      var _ = keyOf("ann").awaitRest(); // Overlapping deletions have a test of their own.
      if (round % 3 == 2) {
        state = cluster.dump("ann");
        states.put(now(), state);
        Instant time = List.copyOf(states.keySet()).get(random.nextInt(states.size()));
        cluster.restore("ann", time);
        assertEquals(states.get(time), cluster.dump("ann"), "round " + round);
      }
    }
    var _ = cluster.run("check-stop " + cluster.nodes.address(2)); // Compares the digests.
  }

  @Test
  void aNodeWithoutAMajoritySaysThatItsHistoryMayLackTheNewestCommands() throws IOException {
    cluster.found().call(new Put("ann", "a", "first"));
    assertEquals("", cluster.attempt(null, "history office ann").errors());
    cluster.stop(1);
    cluster.stop(2);

    DrawersCluster.Run run = cluster.attempt(null, "history office ann");

    assertTrue(run.errors().contains("the newest commands may be missing"), run::toString);
  }

  @Test
  void readersSeeAllOrNothingWhileOtherKeysServe() throws IOException {
    useRocksDb(3);
    cluster.found();
    String other = neighbourOf("big", "small");
    cluster.call(new Fill("big", "a", 20_000));
    cluster.call(new Drawers.Append("big", "large", 9 << 20));
    List<String> earlier = cluster.dump("big");
    Instant time = now();
    cluster.call(new Drawers.Erase("big"));
    cluster.call(new Fill("big", "b", 3000));
    cluster.call(new Drawers.Append("big", "large", 8 << 20));
    RemoteKey key = keyOf("big");

    CompletableFuture<String> restored =
        CompletableFuture.supplyAsync(() -> cluster.restore("big", time));
    Set<List<Long>> seen = ConcurrentHashMap.newKeySet();
    int whileApplying = 0;
    for (int i = 0; !restored.isDone(); i++) {
      cluster.call(new Put(other, "a", "text" + i));
      seen.add(cluster.office().query(new Drawers.Count("big")).join());
      whileApplying +=
          key.propose(new Restore.Look(key.bytes))
                  .running()
                  .filter(it -> it.phase() == Restore.Phase.APPLYING)
                  .isPresent()
              ? 1
              : 0;
    }

    assertFalse(restored.join().isEmpty());
    assertTrue(whileApplying > 1, "no query has met the restore");
    assertTrue(
        Set.of(List.of(3001L, 3001L), List.of(20_001L, 20_001L)).containsAll(seen), seen::toString);
    assertEquals(earlier, cluster.dump("big"));
  }

  @Test
  void aKeyThatKeepsWritingAndSendingIsRestoredWhileItsMasterStops() throws IOException {
    cluster.found();
    cluster.call(new Fill("ann", "a", 5000));
    Instant time = now();
    cluster.call(new Clear("ann", "a"));
    int master = cluster.nodes.placeOf(group(cluster.nodes.catalog(0).layout()).master());
    ServiceShards office =
        Drawers.SERVICE.on(cluster.nodes.node((master + 1) % 3).shards("office"));

    CompletableFuture<String> restored =
        CompletableFuture.supplyAsync(() -> cluster.restore("ann", time));
    boolean hasStopped = false;
    for (int i = 0; !restored.isDone(); i++) {
      var _ = office.call(new Put("ann", "n" + i, "text" + i));
      Throwable failure =
          office.call(new Drawers.Give("ann", "n" + i, "bob")).handle((_, it) -> it).join();
      if (!hasStopped && String.valueOf(failure).contains(RefusedException.BEING_RESTORED)) {
        cluster.stop(master);
        hasStopped = true;
      }
    }

    assertFalse(restored.join().isEmpty());
    assertTrue(hasStopped);
    assertEquals(
        5000, cluster.dump("ann").stream().filter(line -> line.matches("a\\d+=.*")).count());
  }

  @Test
  void aToolThatDiesBeforeItsDecisionChangesNothingAndTimersWaitMeanwhile() throws IOException {
    cluster.found();
    cluster.call(new Put("ann", "a", "1"));
    cluster.call(new Put("ann", "brief", "2"));
    Instant time = now();
    cluster.call(new Put("ann", "a", "3"));
    RemoteKey key = keyOf("ann");
    cluster.call(new Drawers.Expire("ann", "brief", Duration.ofSeconds(8)));

    Restore.Commit tooLate = stage(key, time);

    assertHas(refusalOf(new Put("ann", "b", "4")).orElseThrow(), RefusedException.BEING_RESTORED);
    Await.seconds(60).until(() -> cluster.dump("ann").size() == 2);
    assertEquals(Optional.empty(), key.propose(tooLate).last());
    assertEquals(List.of("a=3", "a"), cluster.dump("ann"));
    assertEquals(Optional.empty(), refusalOf(new Put("ann", "b", "4")));
  }

  @Test
  void aDecidedRestoreEndsAfterTheStopOfAllNodes() throws IOException {
    useRocksDb(3);
    cluster.found();
    cluster.call(new Fill("ann", "a", 15_000));
    List<String> earlier = cluster.dump("ann");
    Instant time = now();
    cluster.call(new Drawers.Erase("ann"));
    RemoteKey key = keyOf("ann");

    Restore.State decided = key.propose(stage(key, time));
    for (int place = 0; place < 3; place++) {
      cluster.stop(place);
    }
    cluster.found();

    assertEquals(Restore.Phase.APPLYING, decided.running().orElseThrow().phase());
    Await.seconds(120).until(() -> cluster.dump("ann").equals(earlier));
    cluster.restore("ann", Instant.ofEpochMilli(decided.millis()));
    assertEquals(List.of(), cluster.dump("ann"));
  }

  @Test
  void theHistoryIsJoinedFromTheNodesThatHaveItsParts() throws IOException {
    cluster.type = _ -> group -> group.machine(Drawers::first).keptInstances(0).keptCheckpoints(1);
    cluster.found();
    cluster.call(new Put("ann", "a", "1"));
    Instant first = now();
    cluster.call(new Put("ann", "a", "2"));
    cluster.run("checkpoint office");
    for (int place = 3; place < 6; place++) {
      cluster.start(place);
      cluster.nodes.node(place).ready().join();
    }
    for (int place = 0; place < 3; place++) {
      var _ = cluster.nodes.catalog(3).drain(cluster.nodes.id(place)).join();
    }
    cluster.nodes.awaitLayout(
        3,
        layout ->
            group(layout).replicas().stream()
                .allMatch(it -> cluster.nodes.placeOf(it.nodeId()) >= 3));
    Instant second = now();
    cluster.call(new Put("ann", "b", "3"));

    String undo = cluster.restore("ann", first);
    assertEquals(List.of("a=1", "a"), cluster.dump("ann"));
    cluster.restore("ann", undo);

    cluster.nodes.awaitSettled(
        3, layout -> layout.nodes().stream().filter(host -> host.replicas() > 0).count() == 3);
    for (int place = 0; place < 3; place++) {
      cluster.stop(place);
    }
    assertHas(
        cluster.refusal(1, "restore-key office ann -y --before " + first), "The earliest time is");
    cluster.restore("ann", second);
    assertEquals(List.of("a=2", "a"), cluster.dump("ann"));
  }

  private static Layout.Group group(Layout layout) {
    String name = Shard.of("office", SHARDS, "ann").group();
    return layout.groups().stream().filter(it -> it.name().equals(name)).findFirst().orElseThrow();
  }

  @Test
  void theHistoryReachesAcrossTwoSplits() throws IOException {
    useRocksDb(3);
    cluster.found();
    List<String> tenants = List.of("ann", "bob", "eve", "kim");
    tenants.forEach(tenant -> cluster.call(new Fill(tenant, "a", 100)));
    List<List<String>> earlier = tenants.stream().map(cluster::dump).toList();
    cluster.run("backup --to " + directory.resolve("backup"));
    Instant time = now();
    for (String name : List.of("a1", "a2")) {
      tenants.forEach(tenant -> cluster.call(new Clear(tenant, name)));
      var _ = cluster.nodes.catalog(0).splitShards("office").join();
    }

    for (String tenant : tenants) {
      assertEquals(3, Json.objects(cluster.json("history office " + tenant), "rows").size());
      cluster.restore(tenant, time);
    }

    assertEquals(earlier, tenants.stream().map(cluster::dump).toList());
    assertHas(
        cluster.run("restore-key office bob --backup " + directory.resolve("backup")), "already");
  }

  @Test
  void aRestoreContinuesInTheShardThatGetsItsKey() throws IOException {
    cluster.found();
    cluster.call(new Fill("ann", "a", 15_000));
    List<String> earlier = cluster.dump("ann");
    Instant time = now();
    cluster.call(new Drawers.Erase("ann"));
    RemoteKey key = keyOf("ann");
    Restore.Commit commit = stage(key, time);

    var split = cluster.nodes.catalog(0).splitShards("office");
    for (int step = 16; !split.isDone(); step++) { // Keeps the lock.
      var _ = key.propose(new Restore.Stage(key.bytes, 7, step, List.of()));
    }
    assertEquals(2 * SHARDS, split.join());
    assertTrue(key.propose(commit).last().isPresent());
    assertEquals(4 * SHARDS, cluster.nodes.catalog(0).splitShards("office").join());

    Await.seconds(120).until(() -> cluster.dump("ann").equals(earlier));
    for (int i = 0; i < 40; i++) { // No other shard keeps the lock.
      var shard = cluster.office().of("tenant" + i);
      Await.seconds(60)
          .ignoreExceptions()
          .until(() -> shard.call(new Drawers.Purge("none")).join() == null);
    }
  }

  @Test
  void theRowsOfAnEarlierVersionAreConverted() throws IOException {
    cluster.found();
    cluster.call(new Fill("ann", "a", 600));
    cluster.call(new Put("bob", "a", "#1"));
    cluster.call(new Put("bob", "b", "#2"));
    List<String> earlier = cluster.dump("ann");
    cluster.run("backup --to " + directory.resolve("backup"));
    Instant time = now();
    cluster.call(new Clear("ann", "a1"));
    cluster.call(new Clear("bob", "b"));
    cluster.call(new Put("ann", "a2", "old types"));
    cluster.type = _ -> group -> group.machine(Drawers::second);
    for (int place = 0; place < 3; place++) {
      cluster.restart(place);
    }
    Await.seconds(120).until(() -> cluster.office().of("ann").version().join() == 1);
    cluster.call(new Put("ann", "a3", "new types"));
    assertHas(
        cluster.refusal(1, "restore-key office bob -y --before " + time),
        "unique index \"items/by-length\"");
    List<String> later = cluster.dump("ann");

    String out = cluster.run("restore-key office ann -y --before " + time);

    assertHas(out, "111 added, 2 changed, 0 deleted");
    assertHas(out, "add goods {\"tenant\":\"ann\",\"name\":\"a1\"} {\"text\":\"a1");
    assertEquals(earlier, cluster.dump("ann"));
    assertHas(
        cluster.run("restore-key office ann --backup " + directory.resolve("backup")), "already");
    cluster.restore("ann", out.strip().replaceFirst("(?s).* --before ", ""));
    assertEquals(later, cluster.dump("ann"));
  }

  @Test
  void aTypeWithoutHistoryWritesNoneAndIsRestoredFromABackup() throws IOException {
    cluster.type = _ -> group -> group.machine(Drawers::first).historyTime(Duration.ZERO);
    cluster.found();
    cluster.call(new Put("ann", "a", "1"));
    cluster.run("backup --to " + directory.resolve("backup"));
    Instant time = now();
    cluster.call(new Put("ann", "a", "2"));

    assertHas(cluster.run("history office ann"), "No node has a history");
    assertHas(
        cluster.refusal(1, "restore-key office ann -y --before " + time), "No node has a history");
    assertHas(
        cluster.run("restore-key office ann -y --backup " + directory.resolve("backup")),
        "cannot be undone");
    assertEquals(List.of("a=1", "a"), cluster.dump("ann"));
    assertFalse(Files.exists(cluster.nodes.dataDirectory(0).resolve("history")));
  }

  @Test
  void theBoundOfTheNodeMovesTheEarliestTime() throws IOException {
    cluster.nodes.nodeOptions = node -> node.maxHistoryBytes(1 << 20);
    cluster.found();
    cluster.call(new Put("ann", "a", "1"));
    Instant time = now();
    for (int i = 0; i < 60; i++) {
      cluster.call(new Put("ann", "b", i + "x".repeat(20_000)));
    }

    String earliest = Json.text(cluster.json("history office ann --limit 1"), "earliest");

    assertHas(
        cluster.refusal(1, "restore-key office ann -y --before " + time), "The earliest time is");
    assertTrue(Instant.parse(earliest).isAfter(time));
    try (Stream<Path> files = Files.list(cluster.nodes.dataDirectory(0).resolve("history"))) {
      assertTrue(files.mapToLong(file -> file.toFile().length()).sum() <= 1 << 20);
    }
  }

  @Test
  void aMirrorIsLoadedAgain() throws IOException {
    cluster.found();
    cluster.call(new Put("ann", "a", "1"));
    Instant time = now();
    cluster.call(new Put("ann", "a", "2"));
    AtomicReference<List<String>> copy = new AtomicReference<>(List.of());
    Drawers.Dump dump = new Drawers.Dump("ann");
    Mirror mirror =
        new Mirror() {
          @Override
          public void clear(String group) {}

          @Override
          public byte[] question(String group, byte[] from) {
            return Drawers.SERVICE.codecs().query(dump);
          }

          @Override
          public Optional<byte[]> load(String group, byte[] page) {
            copy.set(Drawers.SERVICE.resultOf(dump, page));
            return Optional.empty();
          }

          @Override
          public void onEvent(FeedEvent event) {}
        };

    try (var _ =
        cluster.nodes.node(1).shards("office").of("ann".getBytes(UTF_8)).feed().mirror(mirror)) {
      Await.seconds(30).until(() -> copy.get().contains("a=2"));
      cluster.restore("ann", time);
      Await.seconds(30).until(() -> copy.get().contains("a=1"));
    }
  }

  @Test
  void aFailedCommandIsPrintedAsARecordOnlyWithTheToken() throws IOException {
    cluster.found();
    cluster.call(new Put("ann", "a", "1"));
    cluster.stop(2); // So that no replica skips the command.
    var _ = cluster.office().call(new Drawers.Explode("ann", "a secret"));
    String line = "failed-command " + Shard.of("office", SHARDS, "ann").group();

    Await.seconds(60).until(() -> cluster.attempt(null, line).code() == 0);

    assertHas(cluster.run(line), " is {\"Explode\":{\"tenant\":\"ann\",\"why\":\"a secret\"}}");
    assertHas(cluster.run(line + " --json"), "\"record\":{\"Explode\":");
    assertFalse(cluster.run(line + " --no-token").contains("a secret"));
  }
}
