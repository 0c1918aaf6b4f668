package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs servers of the last release and of this build in one cluster. */
@Tag("upgrade")
@Tag("real-time")
class UpgradeTest {

  /** A build of journey, with the newest format that it knows. */
  private record Program(String classPath, String version, int format) {}

  private static final Program PRESENT =
      new Program(
          System.getProperty("java.class.path"), PaxosNode.version(), NodeDirectory.NEWEST_FORMAT);

  /** Without a new format, the finalization changes nothing, and the release can always return. */
  private static final boolean HAS_NEW_FORMAT = NodeDirectory.NEWEST_FORMAT > Releases.LAST_FORMAT;

  private static final int MILLIS = 30_000;

  private static Program released;

  @TempDir Path directory;

  private ServerProcesses processes;
  private Servers servers;
  private ClusterState state;

  @BeforeAll
  static void findRelease() throws IOException, InterruptedException {
    released = new Program(Releases.jar(), Releases.LAST_VERSION, Releases.LAST_FORMAT);
  }

  @BeforeEach
  void findAddresses() throws IOException {
    processes = new ServerProcesses(directory, 4);
    processes.lease = Duration.ofSeconds(3); // A starting JVM can keep the others from running.
    servers = new Servers(processes.addresses(1, 2, 3), RedisClient::connect);
    state = new ClusterState(processes, servers);
  }

  @AfterEach
  void stopServers() {
    servers.close();
    processes.close();
  }

  @Test
  void threeServersGoForwardBackAndForwardAgainUnderLoadAndStayEqual() throws Exception {
    found();
    try (Load load = new Load(processes.addresses(1, 2, 3), AllTypes::round)) {
      awaitWrites(load);
      for (Program program : List.of(PRESENT, released, PRESENT)) {
        for (int node = 1; node <= 3; node++) {
          restart(load, node, program);
          assertReplicasAreEqual(load);
        }
        assertTrue(allUse(released.format(), 1, 2, 3), processes::logs);
      }

      ask(1, "JOURNEY", "FINALIZE");
      processes.await("the newest format", () -> allUse(PRESENT.format(), 1, 2, 3));
      awaitWrites(load);
      restart(load, 2, HAS_NEW_FORMAT ? PRESENT : released);
      assertReplicasAreEqual(load);
      load.stop();
      assertEquals(List.of(), load.failures(), processes::logs);
      load.assertThere(servers);
    }

    if (HAS_NEW_FORMAT) {
      processes.stop(3);
      start(released, 3);
      processes.await(
          "the refusal",
          () -> processes.logs().contains("reads formats up to " + released.format()));
    }
  }

  @Test
  void aNewServerFollowsAClusterOfTheRelease() throws Exception {
    found();
    processes.start(4, "--follow", processes.joined(3), "--address", address(4));
    processes.await("node 4 to use the format", () -> allUse(released.format(), 1, 2, 3, 4));
    state.awaitCaughtUp(4, 1);
  }

  /** The release runs on the data of version 0.2.0, and its upgrade is not finalized. */
  @Test
  void aServerChangesNoFileWhileAnotherOneRunsInAnOldFormat() throws Exception {
    Releases.unpack(Path.of("src/test/resources/released-cluster/0.2.0.zip"), directory);
    start(released, 1);
    processes.await("node 1", () -> allUse(2, 1));
    Map<Path, HashCode> before = filesOf(3);

    start(PRESENT, 3);

    assertNotEquals(0, processes.awaitExit(3));
    assertTrue(processes.log(3).contains("finalize-upgrade"), processes::logs);
    assertEquals(before, filesOf(3));
  }

  private Map<Path, HashCode> filesOf(int node) throws IOException {
    Map<Path, HashCode> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.walk(processes.dataOf(node))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        hashes.put(file, MoreFiles.asByteSource(file).hash(Hashing.sha256()));
      }
    }
    return hashes;
  }

  private String address(int node) {
    return processes.member(node).host() + ":" + processes.member(node).port();
  }

  /** Starts a new cluster of the release, and waits until it has all commands. */
  private void found() throws Exception {
    for (int node = 1; node <= 3; node++) {
      start(released, node);
    }
    processes.await(
        "hash slots",
        () ->
            IntStream.of(1, 2, 3).allMatch(node -> ask(node, "CLUSTER", "SLOTS").startsWith("[")));
  }

  private void start(Program program, int node) throws IOException {
    processes.start(program.classPath(), node, "--members", processes.joined(1, 2, 3));
  }

  /**
   * Restarts a node as an operator does: clients use the other nodes until the new program has
   * caught up.
   */
  private void restart(Load load, int node, Program program) throws Exception {
    int next = node % 3 + 1;
    int last = next % 3 + 1;
    load.use(processes.addresses(next, last));
    processes.stop(node);
    start(program, node);
    state.awaitCaughtUp(node, next);
    load.use(processes.addresses(1, 2, 3));
    awaitWrites(load);
    for (Fields line : state.report(node)) {
      assertEquals(program.version(), line.get("libraryVersion").orElse(""));
      assertTrue(line.get("halted").isEmpty(), processes::logs);
    }
  }

  private void awaitWrites(Load load) throws InterruptedException {
    long written = load.written();
    processes.await("writes", () -> load.written() > written + 20);
    assertEquals(List.of(), load.failures(), processes::logs);
  }

  /** Pauses the load, and compares the keys that each server reads from its own state. */
  private void assertReplicasAreEqual(Load load) throws Exception {
    load.use(List.of());
    state.assertEqual(1, 2, 3);
    load.use(processes.addresses(1, 2, 3));
  }

  private boolean allUse(int format, int... nodes) {
    return IntStream.of(nodes)
        .allMatch(node -> ask(node, "JOURNEY", "FORMATS").contains(" format=" + format + " "));
  }

  /** Returns the answer of a server, or the reason why there is none. */
  private String ask(int node, String... words) {
    try (RedisClient client = RedisClient.connect(processes.address(node), MILLIS)) {
      return KeyDump.text(KeyDump.send(client, words));
    } catch (IOException unreachable) {
      return unreachable.toString();
    }
  }
}
