package io.github.skywalker.examples.journey;

import static io.github.skywalker.examples.journey.KeyDump.call;
import static io.github.skywalker.examples.journey.ReleasedTypesWriter.BACKUP;
import static io.github.skywalker.examples.journey.ReleasedTypesWriter.DATA;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that this version finds all data types in the data directories and backups of released
 * versions. {@link ReleasedTypesWriter} describes and writes the data. The keys are checked only
 * through the client port.
 */
@Tag("extended")
@Tag("real-time")
class ReleasedTypesTest {

  private static final int MILLIS = 30_000;

  @TempDir Path directory;

  static Stream<Path> releases() throws IOException {
    return Releases.archives("released-types");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theDirectoryHoldsEveryKeyAndGetsThePresentBehaviour(Path release) throws Exception {
    Releases.unpack(release, directory);
    List<String> changed;
    try (Server server = start(DATA, "");
        RedisClient client = connect(server)) {
      assertHolds(client, DATA);
      Path old = directory.resolve(DATA).resolve("journey/0");
      Conditions.await("the deletion of the old database", () -> !Files.exists(old));
      String member = "m".repeat(2 << 20);
      Conditions.await(
          "the limits of format 3",
          () -> KeyDump.text(KeyDump.send(client, "SISMEMBER", "none", member)).equals("0"));
      awaitNewestMachineVersion(client);
      assertHolds(client, DATA);
      changeEveryType(client);
      changed = KeyDump.of(client);
    }

    try (Server server = start(DATA, "");
        RedisClient client = connect(server)) {
      assertEquals("", KeyDump.difference(changed, KeyDump.of(client)));
    }
  }

  /** The commands in the log must have the same effects as in the released version. */
  @ParameterizedTest
  @MethodSource("releases")
  void deletedDatabasesAreRebuiltFromCheckpointsAndLog(Path release) throws Exception {
    Releases.unpack(release, directory);
    MoreFiles.deleteRecursively(directory.resolve(DATA).resolve("journey"));

    try (Server server = start(DATA, "");
        RedisClient client = connect(server)) {
      assertHolds(client, DATA);
      assertScriptsHadTheirMemory(client, release);
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aRestoredBackupHoldsEveryKeyAlsoAfterResharding(Path release) throws Exception {
    Releases.unpack(release, directory);
    createCluster(BACKUP, "restore");

    try (Server server = start("new", "new");
        RedisClient client = connect(server)) {
      assertHolds(client, BACKUP);
      String address = "127.0.0.1:" + server.clientAddress().getPort();
      assertEquals(0, Main.program().execute("reshard", "--servers", address));
      assertHolds(client, BACKUP);
      changeEveryType(client);
    }
  }

  /** With four servers, the groups are on different ones while their keys move to their slots. */
  @ParameterizedTest
  @MethodSource("releases")
  void aBackupIsRestoredAsAManagedCluster(Path release) throws Exception {
    Releases.unpack(release, directory);
    try (ConvertedServers servers = new ConvertedServers(directory, 3, 4)) {
      servers.restore(directory.resolve(BACKUP), 4);
      servers.connect(4).close();
      try (RedisClient client = RedisClient.connect(servers.clientAddress(4), MILLIS)) {
        assertHolds(client, BACKUP);
        changeEveryType(client);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aNewClusterThatIsMadeFromTheDirectoryHoldsEveryKey(Path release) throws Exception {
    Releases.unpack(release, directory);
    createCluster(DATA, "recover", "--accept-data-loss");

    try (Server server = start("new", "new");
        RedisClient client = connect(server)) {
      assertHolds(client, DATA);
    }
  }

  private void createCluster(String from, String... command) {
    List<String> words = new ArrayList<>(List.of(command));
    words.addAll(List.of("--from", directory.resolve(from).toString(), "--cluster", "new"));
    words.addAll(List.of("--id", "1", "--members", ReleasedStoreWriter.MEMBER));
    words.addAll(List.of("--data", directory.resolve("new").toString()));
    assertEquals(0, Main.program().execute(words.toArray(String[]::new)));
  }

  private void assertHolds(RedisClient client, String part) throws Exception {
    assertHolds(client, directory, part);
  }

  /** Compares the keys and scripts of a server with a part of the unpacked data of a release. */
  static void assertHolds(RedisClient client, Path directory, String part) throws Exception {
    List<String> expected = Files.readAllLines(ReleasedTypesWriter.dump(directory, part));
    assertTrue(expected.size() > 5000, "lines: " + expected.size());
    assertEquals("", KeyDump.difference(expected, KeyDump.of(client)));
    for (int round = 1; round <= (part.equals(BACKUP) ? 1 : 3); round++) {
      byte[] script = (ReleasedTypesWriter.SCRIPT + round).getBytes(UTF_8);
      String hash = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(script));
      for (int i = 0; i < 8; i++) { // These keys are in both groups.
        assertEquals(
            "value " + i + " and script " + round,
            call(client, "EVALSHA", hash, "1", "plain 1 " + i));
      }
    }
  }

  /** In each round, the large script has added 70, and the write of the other one is undone. */
  static void assertScriptsHadTheirMemory(RedisClient client, Path release) throws IOException {
    String expected = Releases.formatOf(release) >= 6 ? "70" : "(nil)";
    for (int round = 1; round <= 3; round++) {
      assertEquals(expected, call(client, "GET", ReleasedTypesWriter.scriptKey(round)));
    }
  }

  /** Only the newest version undoes the write of a script that reaches a limit. */
  static void awaitNewestMachineVersion(RedisClient client) {
    for (String key : List.of("{1}undone", "{2}undone")) { // These keys are in different groups.
      Await.slowly(60, "the newest version of the machine")
          .until(() -> {
            KeyDump.send(client, "EVAL", ReleasedTypesWriter.UNDONE_SCRIPT, "1", key);
            return call(client, "DEL", key).equals("0");
          });
    }
  }

  static void changeEveryType(RedisClient client) throws IOException {
    assertEquals("1", call(client, "SETBIT", "{1}bitmap", "8388607", "0"));
    for (String name : List.of("{1}small", "{1}large")) {
      assertGrowsByOne(client, "HLEN", "HSET", name + " hash", "new", "value");
      assertGrowsByOne(client, "LLEN", "LPUSH", name + " list", "new");
      assertGrowsByOne(client, "SCARD", "SADD", name + " set", "new");
      assertGrowsByOne(client, "ZCARD", "ZADD", name + " zset", "-100", "new");
      assertEquals("0", call(client, "ZRANK", name + " zset", "new"));
      assertEquals("1", call(client, "HDEL", name + " hash", "field 7"));
      assertEquals("(nil)", call(client, "HGET", name + " hash", "field 7"));
    }
  }

  private static void assertGrowsByOne(RedisClient client, String size, String... command)
      throws IOException {
    long before = Long.parseLong(call(client, size, command[1]));
    call(client, command);
    assertEquals(before + 1, Long.parseLong(call(client, size, command[1])));
  }

  private Server start(String data, String cluster) throws IOException {
    return ReleasedStoreTest.start(directory.resolve(data), cluster);
  }

  private static RedisClient connect(Server server) throws Exception {
    server.node().ready().get(60, SECONDS);
    return RedisClient.connect(server.clientAddress(), MILLIS);
  }
}
