package io.github.skywalker.paxos.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.machine.tables.RocksTableMachine;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
@Tag("real-time")
class BackupRowsTest {
  private static final String TOKEN = "0123456789abcdef";
  private static final List<String> COMMANDS =
      List.of("tables shop", "rows shop --key ann", "rows shop --key bob --json", "rows shop");

  @TempDir private Path directory;

  private static String run(int code, String line) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    int result = Main.program(null).setOut(out).setErr(out).execute(line.split(" "));
    assertEquals(code, result, text::toString);
    return text.toString();
  }

  private static List<String> filesOf(Path backup) throws IOException {
    try (Stream<Path> all = Files.walk(backup)) {
      return all.map(file -> file + " " + file.toFile().lastModified()).sorted().toList();
    }
  }

  @Test
  void aStaticGroupHasItsNumberAndItsReplayIsNoLoad() throws Exception {
    Member self = new Member(1, "127.0.0.1", FreePorts.find());
    Path backup = directory.resolve("monday");
    for (boolean isFirstStart : List.of(true, false)) {
      GroupOptions group =
          GroupOptions.builder(0)
              .membership(Membership.founding(List.of(self)))
              .useMaster(true)
              .machine(Shelves::new)
              .build();
      NodeOptions.Builder options =
          NodeOptions.builder().self(self).dataDirectory(directory.resolve("node")).group(group);
      try (Node node = PaxosNode.start(options.build());
          AdminServer server =
              AdminServer.start(node, AdminOptions.onLoopback(0).withToken(TOKEN))) {
        node.ready().join();
        String access = accessTo(server);
        if (isFirstStart) {
          node.propose(0, Shelves.SERVICE.codecs().command(new Shelves.Put("ann", "Emma", 1, "")))
              .join();
        }
        assertTrue(run(0, "rows 0 books" + access).contains("Emma"));
        assertEquals(isFirstStart, run(0, "top 0" + access).contains("ann "));
        if (!isFirstStart) {
          assertTrue(run(1, "rows 7" + access).contains("The group 7 cannot be read"));
          run(0, "backup --to " + backup + access);
          String earliest = run(0, "history 0 ann" + access).replaceAll("(?s).* is |\\.\n", "");
          assertTrue(
              run(0, "restore-key 0 ann -y --before " + earliest + access).contains("2 deleted"));
          assertTrue(
              run(0, "restore-key 0 ann -y --backup " + backup + access).contains("2 added"));
        }
      }
    }
    assertTrue(run(0, "rows 0 --key ann --backup " + backup).contains("Emma"));
  }

  @Test
  void eachRowIsShownOnceWhileNewShardsStillStoreThoseOfTheirSiblings() throws Exception {
    Path backup = directory.resolve("monday");
    List<String> commands = List.of("tables shop", "rows shop books tenant-3 00007");
    List<String> expected;
    try (ManagedCluster cluster = new ManagedCluster(directory, 1)) {
      cluster.managedOptions =
          managed -> managed.groupType("shelves", group -> group.machine(Shelves::new));
      cluster.startFirst(1).node(0).shards("shop").create("shelves", 1, 1).join();
      ServiceShards shelves = Shelves.SERVICE.on(cluster.node(0).shards("shop"));
      for (int i = 0; i < 10; i++) {
        shelves.call(new Shelves.Fill("tenant-" + i, 10_000)).join();
      }
      try (AdminServer server =
          AdminServer.start(cluster.node(0), AdminOptions.onLoopback(0).withToken(TOKEN))) {
        String access = accessTo(server);
        assertEquals(2, cluster.catalog(0).splitShards("shop").join());
        run(0, "backup --to " + backup + access);
        expected = commands.stream().map(line -> result(line + access)).toList();
      }
    }
    assertTrue(expected.getFirst().matches("(?s).*books +table +100000 .*"), expected::toString);
    assertTrue(
        expected.getLast().contains(Shard.of("shop", 2, "tenant-3").group()), expected::toString);
    assertEquals(
        expected, commands.stream().map(line -> result(line + " --backup " + backup)).toList());
  }

  @Test
  void rowsThatOnlyTheLogOfABackupChangesAreNotShownWithoutANote() throws Exception {
    Path backup = directory.resolve("monday");
    List<String> tenants =
        IntStream.range(0, DrawersCluster.SHARDS)
            .mapToObj(shard ->
                Stream.iterate("t", name -> name + "t")
                    .filter(
                        name -> Shard.of("office", DrawersCluster.SHARDS, name).index() == shard)
                    .findFirst()
                    .orElseThrow())
            .toList();
    AtomicInteger gifts = new AtomicInteger();
    try (DrawersCluster cluster = new DrawersCluster(directory, 3)) {
      // The guard runs after each checkpoint, so the later one has a gift that the earlier lacks.
      Supplier<String> exchange =
          () -> {
            for (List<String> pair : List.of(tenants, tenants.reversed())) {
              String gift = "gift-" + gifts.incrementAndGet();
              cluster.call(new Drawers.Put(pair.getFirst(), gift, gift));
              cluster.call(new Drawers.Give(pair.getFirst(), gift, pair.getLast()));
              Await.seconds(30).until(() -> cluster.dump(pair.getLast()).contains(gift));
            }
            return "unchanged";
          };
      cluster.nodes.nodeOptions =
          node ->
              node.backupGuard(
                  () -> CompletableFuture.supplyAsync(exchange, Thread::startVirtualThread));
      cluster.found().run("backup --to " + backup);

      for (String command : List.of("tables office", "rows office", "rows office --json")) {
        String text = run(0, command + " --backup " + backup);
        assertTrue(text.contains("later instances, which only a restore executes"), text);
      }
      String previews =
          tenants.stream()
              .map(tenant -> "restore-key office " + tenant + " --dry-run --backup " + backup)
              .map(line -> cluster.attempt(null, line).errors())
              .collect(Collectors.joining());
      assertTrue(previews.contains("later instances"), previews);
    }
  }

  /** Returns the output without the lines on the progress. */
  private static String result(String line) {
    return run(0, line).replaceAll("Counted .*\\R", "");
  }

  /** Stores tables without a description, as version 0.8.0 does. */
  private record Undescribed(Shelves shelves) implements StateMachine {
    @Override
    public Object execute(Execution execution) throws Exception {
      return shelves.execute(execution);
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return shelves.checkpoint();
    }
  }

  @Test
  void aBackupWithoutADescriptionIsReadWithOneFromAFile() throws Exception {
    String command = "rows old books --backup " + directory.resolve("monday");
    try (ManagedCluster cluster = new ManagedCluster(directory, 1)) {
      cluster.managedOptions =
          managed ->
              managed.groupType(
                  "old", group -> group.machine(() -> new Undescribed(new Shelves())));
      GroupHandle group = cluster.startFirst(1).node(0).group("old");
      group.create("old", 1).join();
      Shelves.SERVICE.on(group).call(new Shelves.Fill("ann", 1)).join();
      try (AdminServer server =
          AdminServer.start(cluster.node(0), AdminOptions.onLoopback(0).withToken(TOKEN))) {
        run(0, "backup --to " + directory.resolve("monday") + accessTo(server));
      }
    }
    assertTrue(run(1, command).contains("--types FILE"));
    Path types = Files.writeString(directory.resolve("types"), new Shelves().service().describe());
    assertTrue(run(0, command + " --types " + types).contains("\"title\":\"00000\""));
  }

  private String accessTo(AdminServer server) throws IOException {
    return " --admin=127.0.0.1:%s --admin-token-file=%s"
        .formatted(server.address().getPort(), Files.writeString(directory.resolve("t"), TOKEN));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBackupShowsWhatItsClusterHasShown(boolean isOnDisk) throws Exception {
    Path backup = directory.resolve("monday");
    List<String> expected;
    try (RocksEngine engine = RocksEngine.builder().build();
        ManagedCluster cluster = new ManagedCluster(directory, 1)) {
      GroupType type =
          isOnDisk
              ? RocksGroupType.of(
                  engine, directory.resolve("rocks"), db -> new RocksTableMachine(db, Shelves::new))
              : group -> group.machine(Shelves::new);
      cluster.managedOptions = managed -> managed.groupType("shelves", type);
      cluster.startFirst(1).node(0).shards("shop").create("shelves", 4, 1).join();
      ServiceShards shelves = Shelves.SERVICE.on(cluster.node(0).shards("shop"));
      shelves.call(new Shelves.Put("ann", "Emma", Long.MAX_VALUE, "é")).join();
      shelves.call(new Shelves.Fill("eve", 3000)).join();
      shelves.call(new Shelves.Fill("bob", 20_000)).join();
      shelves.call(new Shelves.Clear("bob")).join(); // Its rows are deleted in the background.
      shelves.call(new Shelves.Fill("bob", 2)).join();
      try (AdminServer server =
          AdminServer.start(cluster.node(0), AdminOptions.onLoopback(0).withToken(TOKEN))) {
        String access = accessTo(server);
        expected = COMMANDS.stream().map(line -> result(line + access)).toList();
        run(0, "backup --to " + backup + access);
      }
    }
    assertTrue(expected.getFirst().matches("(?s).*books +table +3003 .*"), expected::toString);
    List<String> files = filesOf(backup);
    assertEquals(
        expected, COMMANDS.stream().map(line -> result(line + " --backup " + backup)).toList());
    assertEquals(files, filesOf(backup));

    assertTrue(run(2, "rows shp --backup " + backup).contains("shop/shard-0-of-4"));
    assertTrue(run(1, "rows shop --backup " + directory).contains("it is not a backup"));
    try (Stream<Path> all = Files.walk(backup)) {
      for (Path file : all.filter(each -> each.toString().matches(".*(tables|sst)")).toList()) {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.delete(file);
        Files.write(file, bytes);
      }
    }
    assertTrue(run(1, "rows shop --key eve --backup " + backup).contains("is damaged"));
  }
}
