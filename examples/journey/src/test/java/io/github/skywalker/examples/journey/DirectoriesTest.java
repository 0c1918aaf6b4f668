package io.github.skywalker.examples.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.service.cluster.AdminPages;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.storage.disk.SmallMount;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Platform;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands with directories as operators provide them. */
@Tag("real-time")
class DirectoriesTest {

  private static final int MILLIS = 30_000;

  @TempDir Path directory;

  private final Closer mounts = Closer.create();
  private final int port =
      FreePorts.findBase(0, Addresses.CLIENT_PORT_OFFSET, AdminPages.PORT_OFFSET);
  private final InetSocketAddress clients =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), port + Addresses.CLIENT_PORT_OFFSET);
  private final String node = " --id 1 --members 1=127.0.0.1:" + port;
  private final StringWriter said = new StringWriter();

  enum Kind {
    MOUNT_POINT,
    LINK_WITH_TRAILING_SLASH,
    PARENT_OF_LINK
  }

  @AfterEach
  void unmount() throws IOException {
    mounts.close();
  }

  /** Makes the empty directory {@code volumes/NAME}, and returns the operator's path for it. */
  private String provide(Kind kind, String name) throws IOException {
    Path real = Files.createDirectories(volume(name));
    Path link = Platform.symbolicLink(directory.resolve("link-" + name), real);
    if (kind == Kind.MOUNT_POINT) {
      mounts.register(SmallMount.at(real, 1024));
      Files.createDirectory(real.resolve("lost+found"));
    }
    return switch (kind) {
      case MOUNT_POINT -> real + "/.";
      case LINK_WITH_TRAILING_SLASH -> link + "/";
      case PARENT_OF_LINK -> link + "/../" + name;
    };
  }

  private Path volume(String name) {
    return directory.resolve("volumes").resolve(name);
  }

  @Tag("extended")
  @ParameterizedTest
  @EnumSource
  void aKeySurvivesBackupRestoreAndRecovery(Kind kind) throws Exception {
    String backup = provide(kind, "backup");
    String local = provide(kind, "local");
    try (ProgramRun cluster =
        ProgramRun.start(
            directory, "cluster --nodes 1 --groups 1 --base-port " + port + " --data " + local)) {
      cluster.awaitOutput("Every group has a master");
      awaitAnswer("OK", "SET", "key", "value");
    }
    assertTrue(Files.exists(volume("local").resolve("node-1/paxos/node.meta")));

    String first = provide(kind, "first");
    try (ProgramRun server =
        ProgramRun.start(directory, "server --groups 1 --data " + first + node)) {
      server.awaitOutput("listens for clients");
      awaitAnswer("OK", "SET", "key", "value");
      assertRuns(0, "backup --servers " + Addresses.show(clients) + " --to " + backup);
    }
    assertTrue(Files.exists(volume("first").resolve("paxos/node.meta")));
    assertTrue(Files.exists(volume("backup").resolve("backup.manifest")));

    String second = provide(kind, "second");
    assertRuns(0, "restore --cluster b --from " + backup + " --data " + second + node);
    String third = provide(kind, "third");
    assertRuns(
        0, "recover --accept-data-loss --cluster c --from " + second + " --data " + third + node);
    assertTrue(Files.exists(volume("third").resolve("paxos/node.meta")));

    String relative = kind == Kind.MOUNT_POINT ? "." : third.replace(directory + "/", "../../");
    try (ProgramRun server =
        ProgramRun.start(
            volume("third"), "server --groups 1 --cluster c --data " + relative + node)) {
      server.awaitOutput("listens for clients");
      awaitAnswer("value", "GET", "key");
    }
  }

  @Test
  void aNewNodeMayHaveItsLogAndItsDatabasesOnDifferentVolumes() throws Exception {
    Path backup = directory.resolve("backup");
    ServerOptions options =
        ServerOptions.of(
            1, List.of("1=127.0.0.1:" + port), volume("old"), 1, 0, Duration.ofSeconds(1));
    try (Server server = Server.start(options, PaxosNode::start)) {
      server.node().ready().join();
      assertRuns(0, "backup --servers " + Addresses.show(clients) + " --to " + backup);
    }
    Path data = Files.createDirectory(directory.resolve("data"));
    Files.createDirectory(data.resolve("lost+found"));
    for (String name : List.of("paxos", "journey")) {
      Files.createDirectories(volume(name).resolve("lost+found"));
      Platform.symbolicLink(data.resolve(name), volume(name));
    }
    String restore = "restore --cluster b --from " + backup + " --data " + data + node;

    Path database = Files.createDirectory(volume("journey").resolve("0"));
    assertRuns(1, restore);
    assertTrue(said.toString().contains("is not empty"), said.toString());

    Files.delete(database);
    assertRuns(0, restore);
    assertTrue(Files.exists(volume("paxos").resolve("node.meta")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "server --id 1 --members 1=127.0.0.1:7001 --data",
        "cluster --data",
        "restore --cluster b --id 1 --members 1=127.0.0.1:7001 --data unused --from",
        "recover --cluster b --id 1 --members 1=127.0.0.1:7001 --data unused --from"
      })
  @Tag("extended")
  void aLinkToAMissingVolumeAndAFileAreNamedInTheError(String command) throws IOException {
    Path link = Platform.symbolicLink(directory.resolve("link"), volume("missing"));
    assertRuns(1, command + " " + link.resolve("data"));
    assertTrue(said.toString().contains(link + " is a symbolic link to "), said.toString());
    assertFalse(Files.exists(volume("missing")));

    Path file = Files.createFile(directory.resolve("file"));
    assertRuns(1, command + " " + file);
    assertTrue(said.toString().contains(file + " is not a directory"), said.toString());
  }

  private void assertRuns(int status, String line) {
    said.getBuffer().setLength(0);
    PrintWriter to = new PrintWriter(said, true);
    assertEquals(
        status, Main.program().setOut(to).setErr(to).execute(line.split(" ", 0)), said::toString);
  }

  private void awaitAnswer(String expected, String... words) throws Exception {
    List<byte[]> command = Stream.of(words).map(word -> word.getBytes(UTF_8)).toList();
    try (RedisClient client = RedisClient.connect(clients, MILLIS)) {
      Conditions.await(
          expected,
          () -> {
            Answer answer = client.call(command, MILLIS);
            return answer instanceof Answer.Bulk bulk
                ? bulk.text().equals(expected)
                : answer.equals(new Answer.Simple(expected));
          });
    }
  }
}
