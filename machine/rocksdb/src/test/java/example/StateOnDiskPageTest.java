package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.testkit.Simulation;
import io.github.skywalker.testkit.SimulationOptions;
import io.github.skywalker.testkit.SimulationReport;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.Descriptors;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of {@code api/docs/state-on-disk.md}. */
@Tag("real-time")
class StateOnDiskPageTest {

  private static final Path MODULE = Path.of(System.getProperty("basedir", "")).toAbsolutePath();

  @TempDir Path data;

  private final String address = "127.0.0.1:" + FreePorts.find();

  @Test
  void thePageShowsTheClassesThatTheBuildRuns() throws IOException {
    String page = Files.readString(MODULE.resolve("../../api/docs/state-on-disk.md"), UTF_8);

    for (String name : List.of("Bank", "Transfer", "Payday")) {
      Path source = MODULE.resolve("src/test/java/example/" + name + ".java");
      assertTrue(page.contains("```java\n" + Files.readString(source, UTF_8) + "```"), name);
    }
    assertTrue(page.contains("<version>" + PaxosNode.version() + "</version>"));
  }

  @Test
  void theTableOfTheEngineHasEachDefaultOfItsBuilder() throws Exception {
    String page = Files.readString(MODULE.resolve("../../api/docs/state-on-disk.md"), UTF_8);
    Map<String, String> stated = new TreeMap<>();
    page.lines()
        .dropWhile(line -> !line.startsWith("| `RocksEngine.Builder` |"))
        .skip(2)
        .takeWhile(line -> line.startsWith("|"))
        .map(row -> row.replaceAll("[`,]", "").split(" *\\| *", -1))
        .forEach(cells -> stated.put(cells[1], cells[2]));
    long half = Descriptors.knownLimit().orElse(8_192) / 2;
    stated.replace("openFiles", "half of the limit of the process", Long.toString(half));

    Map<String, String> defaults = new TreeMap<>();
    for (Field option : RocksEngine.Builder.class.getDeclaredFields()) {
      option.setAccessible(true);
      Object value = option.get(RocksEngine.builder());
      if (value != null && !Modifier.isStatic(option.getModifiers())) {
        defaults.put(
            option.getName(), value instanceof Long bytes ? (bytes >> 20) + " MiB" : "" + value);
      }
    }
    assertEquals(defaults, stated);
  }

  @Test
  @Tag("extended")
  void theStateSurvivesARestartAndTheLossOfItsDatabaseAndEndsWithItsGroup() throws Exception {
    assertEquals(100, Payday.run(data, address));

    try (RocksEngine engine = RocksEngine.builder().build()) {
      Path database;
      try (Node node = start(engine)) {
        int group = node.control().catalog().findGroup("north").get();
        database = data.resolve("banks/group-" + group);
        assertEquals(101, pay(node, group, transfer("bank", 1)));
        assertTrue(node.control().local().checkpoint(group).get() > 0);
        assertEquals(
            "bob lacks 5",
            assertThrows(RefusedException.class, () -> pay(node, group, transfer("bob", 5)))
                .getMessage());
        assertThrows(RefusedException.class, () -> pay(node, group, new byte[] {1}));
        assertEquals(102, pay(node, group, transfer("bank", 1)));
      }

      RocksEngine.delete(database);
      try (Node node = start(engine)) {
        int group = node.control().catalog().findGroup("north").get();
        assertEquals(103, pay(node, group, transfer("bank", 1)));
        assertTrue(Files.exists(database));
        node.control().catalog().deleteGroup("north").get();
        Await.slowly(60, "the deletion of the database").until(() -> Files.notExists(database));
      }
    }
  }

  private Node start(RocksEngine engine) throws IOException {
    RocksGroupType banks =
        new RocksGroupType(
            engine, data.resolve("banks"), (group, disk) -> group.machine(new Bank(disk)));
    ManagedOptions managed =
        ManagedOptions.builder().address(address).join(address).groupType("bank", banks).build();
    Node node = PaxosNode.start(NodeOptions.builder().dataDirectory(data).managed(managed).build());
    node.ready().join();
    return node;
  }

  private static byte[] transfer(String from, int amount) {
    return Bank.CODECS.command(new Transfer(from, "ann", amount));
  }

  private static long pay(Node node, int group, byte[] command) throws Exception {
    return Bank.CODECS.result(node.propose(group, command).get()).getValue();
  }

  @Test
  @Tag("extended")
  void replicasThatCrashAndLagHaveEqualStates() throws IOException {
    try (RocksEngine engine = RocksEngine.builder().build()) {
      SimulationReport report =
          Simulation.run(
              1,
              SimulationOptions.builder(
                      directory -> new Bank(engine.open(directory.resolve("bank"))),
                      StateOnDiskPageTest::draw)
                  .queries(random -> Bank.CODECS.query(account(random)))
                  .operations(200)
                  .faults(6)
                  .build());

      assertTrue(report.checkpointsLoaded() > 0, report::toString);
      assertEquals(List.of(), report.unchecked());
    }
  }

  private static byte[] draw(RandomGenerator random) {
    return random.nextInt(20) == 0
        ? new byte[random.nextInt(3)]
        : Bank.CODECS.command(new Transfer(account(random), account(random), random.nextInt(100)));
  }

  private static String account(RandomGenerator random) {
    return random.nextInt(5) == 0 ? "bank" : "user " + random.nextInt(20);
  }
}
