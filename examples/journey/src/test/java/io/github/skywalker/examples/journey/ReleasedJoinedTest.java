package io.github.skywalker.examples.journey;

import static io.github.skywalker.examples.journey.KeyDump.call;
import static io.github.skywalker.examples.journey.ReleasedTypesWriter.BACKUP;
import static io.github.skywalker.examples.journey.ReleasedTypesWriter.DATA;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.server.managed.JoinOptions;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that this version finds all keys in the data directories and backups of released servers
 * with {@code --join}. {@link ReleasedTypesWriter} describes and writes the data.
 */
@Tag("extended")
@Tag("real-time")
class ReleasedJoinedTest {

  private static final int MILLIS = 30_000;

  @TempDir Path directory;

  /** A new address, because the stored one may be in use. The server has no peers. */
  private Address address;

  static Stream<Path> releases() throws IOException {
    return Releases.archives("released-joined");
  }

  @BeforeEach
  void findAddress() throws IOException {
    address = new Address("127.0.0.1", FreePorts.find());
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theDirectoryHoldsEveryKeyAndGetsThePresentBehaviour(Path release) throws Exception {
    Releases.unpack(release, directory);
    List<String> changed;
    try (Server server = start(DATA);
        RedisClient client = connect(server)) {
      assertHolds(client, DATA);
      ReleasedTypesTest.assertScriptsHadTheirMemory(client, release);
      ReleasedTypesTest.awaitNewestMachineVersion(client);
      ReleasedTypesTest.changeEveryType(client);
      changed = KeyDump.of(client);
      assertTrue(server.node().control().finalizeUpgrade().get(30, SECONDS).isFinalized());
    }

    try (Server server = start(DATA);
        RedisClient client = connect(server)) {
      assertEquals("", KeyDump.difference(changed, KeyDump.of(client)));
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theSlotsOfTheDirectoryMove(Path release) throws Exception {
    Releases.unpack(release, directory);

    try (Server server = start(DATA);
        RedisClient client = connect(server)) {
      String servers = "127.0.0.1:" + server.clientAddress().getPort();
      run("reshard", "--groups", "2", "--servers", servers);
      assertHolds(client, DATA);
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aRestoredBackupHoldsEveryKey(Path release) throws Exception {
    Releases.unpack(release, directory);
    run(
        "restore-managed",
        "--from=" + directory.resolve(BACKUP),
        "--nodes=" + address,
        "--address=" + address,
        "--data=" + directory.resolve("new"));

    try (Server server = start("new");
        RedisClient client = connect(server)) {
      assertHolds(client, BACKUP);
      ReleasedTypesTest.changeEveryType(client);
    }
  }

  private static void run(String... words) {
    assertEquals(0, Main.program().execute(words));
  }

  private void assertHolds(RedisClient client, String part) throws Exception {
    ReleasedTypesTest.assertHolds(client, directory, part);
    Await.slowly(60, "the setting")
        .until(
            () -> call(client, "CONFIG", "GET", "maxmemory-policy"),
            setting -> setting.contains(ReleasedTypesWriter.POLICY));
  }

  private Server start(String data) throws IOException {
    ServerOptions options =
        ServerOptions.joining(
            address, directory.resolve(data), 1, FreePorts.find(), Duration.ofSeconds(2));
    JoinOptions join =
        new JoinOptions(List.of(address), "default", 1, Duration.ofMinutes(5), false);
    return Server.join(options, join, ClientOptions.DEFAULT, PaxosNode::start);
  }

  /** Connects, and waits until the server reaches the groups of all slots. */
  private static RedisClient connect(Server server) throws Exception {
    server.node().ready().get(60, SECONDS);
    RedisClient client = RedisClient.connect(server.clientAddress(), MILLIS);
    Await.slowly(60, "all groups")
        .until(() -> KeyDump.send(client, "DBSIZE") instanceof Answer.Count);
    return client;
  }
}
