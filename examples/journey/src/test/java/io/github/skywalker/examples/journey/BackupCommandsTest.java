package io.github.skywalker.examples.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Member;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the commands backup, restore and recover with servers in this process. */
@Tag("extended")
@Tag("real-time")
class BackupCommandsTest {

  private static final int GROUPS = 3;
  private static final int KEYS = 60;
  private static final int MILLIS = 30_000;

  /** Returns the value of the first pending entry of a group. */
  private static final String PENDING_VALUE =
      "return redis.call('XREADGROUP', 'GROUP', ARGV[1], 'consumer', 'STREAMS', KEYS[1], 0)"
          + "[1][2][1][2][2]";

  @TempDir Path directory;

  private final List<Server> servers = new ArrayList<>();
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @AfterEach
  void closeServers() throws IOException {
    for (Server server : servers) {
      server.close();
    }
    servers.clear();
  }

  private static List<String> members(int... ids) throws IOException {
    List<String> members = new ArrayList<>();
    for (int id : ids) {
      int port = FreePorts.findBase(0, Addresses.CLIENT_PORT_OFFSET);
      members.add(new Member(id, "127.0.0.1", port).toString());
    }
    return members;
  }

  private void start(int id, List<String> members, Path data, String cluster) throws IOException {
    servers.add(
        Server.start(
            ServerOptions.of(id, members, data, GROUPS, 0, Duration.ofSeconds(1)).withName(cluster),
            PaxosNode::start));
  }

  private int run(String... words) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    return Main.program()
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(words);
  }

  private static Answer call(RedisClient client, String... words) throws IOException {
    return client.call(Stream.of(words).map(word -> word.getBytes(UTF_8)).toList(), MILLIS);
  }

  /** Sends a command until the groups have masters. */
  private static void set(RedisClient client, String key, String value) throws IOException {
    Answer answer = call(client, "SET", key, value);
    while (answer instanceof Answer.Failure failure && failure.mayBeRepeated()) {
      answer = call(client, "SET", key, value);
    }
    assertEquals(new Answer.Simple("OK"), answer);
  }

  private void write(String value) throws IOException {
    try (RedisClient client = RedisClient.connect(servers.get(0).clientAddress(), MILLIS)) {
      for (int i = 0; i < KEYS; i++) {
        set(client, "key " + i, value + i);
      }
      call(client, "XGROUP", "CREATE", "stream", value, "$", "MKSTREAM");
      call(client, "XADD", "stream", "*", "field", value);
      call(client, "XREADGROUP", "GROUP", value, "consumer", "STREAMS", "stream", ">");
    }
  }

  private void assertKeys(Server server, String value) throws IOException {
    try (RedisClient client = RedisClient.connect(server.clientAddress(), MILLIS)) {
      set(client, "new", "written by the new cluster");
      for (int i = 0; i < KEYS; i++) {
        Answer.Bulk found = assertInstanceOf(Answer.Bulk.class, call(client, "GET", "key " + i));
        assertEquals(value + i, found.text());
      }
      Answer pending = call(client, "EVAL", PENDING_VALUE, "1", "stream", value);
      assertEquals(value, assertInstanceOf(Answer.Bulk.class, pending).text());
    }
  }

  private void startFormerCluster() throws IOException {
    List<String> members = members(1, 2, 3);
    for (int id = 1; id <= 3; id++) {
      start(id, members, directory.resolve("node-" + id), "");
    }
  }

  @Test
  void aRestoredClusterHasEveryKeyOfTheBackup() throws IOException {
    startFormerCluster();
    write("saved ");
    String backup = directory.resolve("backup").toString();
    assertEquals(
        0,
        run("backup", "--to", backup, "--servers", Addresses.show(servers.get(1).clientAddress())),
        err::toString);
    assertTrue(out.toString().contains("3 groups, "), out.toString());
    write("later ");

    List<String> members = members(1, 2);
    for (int id = 1; id <= 2; id++) {
      String data = directory.resolve("restored-" + id).toString();
      assertEquals(0, run(words("restore", backup, "second", id, members, data)), err::toString);
      assertTrue(out.toString().contains("server --cluster second --id " + id), out.toString());
    }
    for (int id = 1; id <= 2; id++) {
      start(id, members, directory.resolve("restored-" + id), "second");
    }
    assertKeys(servers.get(3), "saved ");
    assertKeys(servers.get(4), "saved ");
    assertKeys(servers.get(0), "later ");
  }

  private static String[] words(
      String command, String from, String cluster, int id, List<String> members, String data) {
    return new String[] {
      command,
      "--from",
      from,
      "--cluster",
      cluster,
      "--id",
      Integer.toString(id),
      "--members",
      String.join(",", members),
      "--data",
      data
    };
  }

  @Test
  void aRecoveredClusterHasEveryKeyOfTheSurvivor() throws IOException {
    startFormerCluster();
    write("first ");
    write("second ");
    assertKeys(servers.get(2), "second "); // Node 3 has learned everything.
    String survivor = directory.resolve("node-3").toString();
    List<String> members = members(1);
    String data = directory.resolve("recovered").toString();
    String[] words = words("recover", survivor, "again", 1, members, data);
    assertEquals(1, run(words));
    assertTrue(err.toString().contains("lock"), err.toString());
    closeServers();

    assertEquals(1, run(words));
    assertTrue(
        out.toString().contains("are lost, even if they were acknowledged."), out.toString());
    assertTrue(err.toString().contains("add --accept-data-loss"), err.toString());
    assertFalse(Files.exists(Path.of(data)));

    String[] accepting =
        Stream.concat(Stream.of(words), Stream.of("--accept-data-loss")).toArray(String[]::new);
    assertEquals(0, run(accepting), err::toString);
    start(1, members, Path.of(data), "again");
    assertKeys(servers.get(0), "second ");
  }

  private static String[] server(String cluster, String data) {
    return new String[] {
      "server", "--id", "1", "--members", "1=127.0.0.1:7001", "--cluster", cluster, "--data", data
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"backup", "restore", "recover"})
  void eachCommandHasHelp(String command) {
    assertEquals(0, run(command, "--help"));
    assertTrue(out.toString().startsWith("Usage: journey " + command), out.toString());
    assertEquals(0, run(command, "--version"));
    assertTrue(out.toString().startsWith("journey "), out.toString());
  }

  @Test
  void wrongInputIsRefusedBeforeAnythingIsWritten() throws IOException {
    String nothing = directory.resolve("nothing").toString();
    List<String> members = List.of("1=127.0.0.1:7001");
    String data = directory.resolve("data").toString();
    assertEquals(1, run(words("restore", nothing, "x", 1, members, data)));
    assertEquals(nothing + " does not exist.", err.toString().strip());
    assertEquals(1, run(words("recover", nothing, "x", 1, members, data)));
    assertTrue(err.toString().contains("is not a directory"), err.toString());
    assertEquals(1, run(server("two words", data)));
    assertTrue(err.toString().startsWith("--cluster must have at most 100"), err.toString());
    assertEquals(1, run("backup", "--to", nothing, "--servers", "127.0.0.1:" + FreePorts.find()));
    assertTrue(err.toString().startsWith("No server answers (127.0.0.1:"), err.toString());
    assertFalse(Files.exists(Path.of(data)));
    assertFalse(Files.exists(Path.of(nothing)));
  }
}
