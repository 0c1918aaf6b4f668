package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.server.managed.JoinOptions;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.examples.journey.store.DatabaseDirectory;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that this version reads the data of version 0.1.0. {@link ReleasedStoreWriter} has written
 * the data.
 */
@Tag("extended")
@Tag("real-time")
class ReleasedStoreTest {

  private static final int MILLIS = 30_000;

  @TempDir Path directory;

  static Stream<Path> releases() throws IOException {
    return Releases.archives("released-store");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theDatabasesHoldEveryKey(Path release) throws IOException {
    Releases.unpack(release, directory);

    assertEveryKeyIsThere(directory, "");
    assertTrue(new DatabaseDirectory(directory.resolve("journey"), 2).wasConverted());
  }

  /**
   * Deletes the databases. The keys must then come from the checkpoints and from the commands in
   * the log.
   */
  @ParameterizedTest
  @MethodSource("releases")
  void deletedDatabasesAreRebuiltFromCheckpointsAndLog(Path release) throws IOException {
    Releases.unpack(release, directory);
    MoreFiles.deleteRecursively(directory.resolve("journey"));

    assertEveryKeyIsThere(directory, "");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aNewClusterThatIsMadeFromTheDirectoryHoldsEveryKey(Path release) throws IOException {
    Releases.unpack(release, directory);
    Path recovered = directory.resolve("recovered");
    String[] words = {
      "recover",
      "--accept-data-loss",
      "--from",
      directory.toString(),
      "--cluster",
      "new",
      "--id",
      "1",
      "--members",
      ReleasedStoreWriter.MEMBER,
      "--data",
      recovered.toString()
    };
    assertEquals(0, Main.program().execute(words));

    assertEveryKeyIsThere(recovered, "new");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void everyKeyIsThereBeforeAndAfterResharding(Path release) throws IOException {
    Releases.unpack(release, directory);
    try (Server server = start(directory, "");
        RedisClient client = RedisClient.connect(server.clientAddress(), MILLIS)) {
      server.node().ready().join();
      assertEquals(new Answer.Count(1), call(client, "INCR", "counter"));
      assertInstanceOf(Answer.Failure.class, call(client, "CLUSTER", "SLOTS"));
      assertEveryKeyIsThere(client);

      assertTrue(reshard(server).contains("The cluster uses hash slots"));
      assertInstanceOf(Answer.Many.class, call(client, "CLUSTER", "SLOTS"));
      assertEquals(new Answer.Count(2), call(client, "INCR", "counter"));
      assertEveryKeyIsThere(client);
    }
    MoreFiles.deleteRecursively(directory.resolve("journey"));
    assertEveryKeyIsThere(directory, "");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aRefusedConversionOfTheOldDirectoryKeepsEveryKey(Path release) throws IOException {
    Releases.unpack(release, directory);
    Address own = Address.of(Member.parse(ReleasedStoreWriter.MEMBER));
    ServerOptions options =
        ServerOptions.joining(own, directory, 1, FreePorts.find(), Duration.ofSeconds(2))
            .withListen("127.0.0.1:" + FreePorts.find());
    JoinOptions join = new JoinOptions(List.of(own), "default", 1, Duration.ofMinutes(5), true);

    ConversionTest.assertRefused(
        "journey reshard",
        () -> Server.join(options, join, ClientOptions.DEFAULT, PaxosNode::start).close());

    assertEveryKeyIsThere(directory, "");
  }

  /** The converted groups execute their logs again, with the move of the keys to their slots. */
  @ParameterizedTest
  @MethodSource("releases")
  void theConversionNeedsHashSlotsAndKeepsEveryKey(Path release) throws Exception {
    Path old = directory.resolve("old");
    Releases.unpack(release, old);
    Files.copy(old.resolve(ReleasedStoreWriter.KEYS), directory.resolve(ReleasedStoreWriter.KEYS));
    try (ConvertedServers servers = new ConvertedServers(directory, 1, 1)) {
      servers.name = "new";
      ConvertedServers.run(
          "recover --accept-data-loss --cluster new --id 1 --from %s --members 1=%s --data %s"
              .formatted(old, servers.address(1), servers.data(1)));
      servers.startWithMembers(1, ReleasedStoreWriter.GROUPS);

      ConversionTest.assertRefused("journey reshard", () -> servers.join(1));
      servers.startWithMembers(1, ReleasedStoreWriter.GROUPS);
      servers.connect(1).close();
      ConvertedServers.run("reshard --servers 127.0.0.1:" + servers.clientAddress(1).getPort());
      servers.join(1);
      servers.stop(1);
      MoreFiles.deleteRecursively(servers.data(1).resolve("journey"));
      servers.join(1);

      servers.connect(1).close();
      try (RedisClient client = RedisClient.connect(servers.clientAddress(1), MILLIS)) {
        assertEveryKeyIsThere(client);
      }
    }
  }

  private static String reshard(Server server) {
    StringWriter said = new StringWriter();
    PrintWriter to = new PrintWriter(said, true);
    String address = "127.0.0.1:" + server.clientAddress().getPort();
    assertEquals(
        0,
        Main.program().setOut(to).setErr(to).execute("reshard", "--servers", address),
        said::toString);
    return said.toString();
  }

  /** Starts the only server of a cluster that a released version has founded. */
  static Server start(Path data, String cluster) throws IOException {
    ServerOptions options =
        ServerOptions.of(
            1,
            List.of(ReleasedStoreWriter.MEMBER),
            data,
            ReleasedStoreWriter.GROUPS,
            FreePorts.find(),
            Duration.ofSeconds(2));
    return Server.start(options.withName(cluster), ReleasedStoreTest::startElsewhere);
  }

  private void assertEveryKeyIsThere(Path data, String cluster) throws IOException {
    try (Server server = start(data, cluster);
        RedisClient client = RedisClient.connect(server.clientAddress(), MILLIS)) {
      assertEveryKeyIsThere(client);
    }
  }

  private void assertEveryKeyIsThere(RedisClient client) throws IOException {
    Properties keys = new Properties();
    try (InputStream from = Files.newInputStream(directory.resolve(ReleasedStoreWriter.KEYS))) {
      keys.load(from);
    }
    assertTrue(keys.size() > 70, "keys: " + keys.size());
    for (String key : keys.stringPropertyNames()) {
      String expected = keys.getProperty(key);
      Answer answer = call(client, "GET", key);
      if (expected.isEmpty()) {
        assertInstanceOf(Answer.Nil.class, answer, key);
      } else {
        Answer.Bulk found = assertInstanceOf(Answer.Bulk.class, answer, key);
        assertEquals(expected, "=" + new String(found.bytes(), ReleasedStoreWriter.BYTES), key);
      }
    }
    assertInstanceOf(Answer.Simple.class, call(client, "SET", "new", "by this build"));
  }

  /**
   * Starts the node on a free port, because the port in the stored membership may be in use. The
   * node has no peers that would need the stored port.
   */
  private static Node startElsewhere(NodeOptions given) throws IOException {
    NodeOptions.Builder options =
        NodeOptions.builder()
            .self(given.self())
            .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.find()))
            .dataDirectory(given.dataDirectory())
            .clusterName(given.clusterName())
            .lease(given.lease());
    given.groups().forEach(options::group);
    return PaxosNode.start(options.build());
  }

  private static Answer call(RedisClient client, String... words) throws IOException {
    return client.call(
        Stream.of(words).map(word -> word.getBytes(ReleasedStoreWriter.BYTES)).toList(), MILLIS);
  }
}
