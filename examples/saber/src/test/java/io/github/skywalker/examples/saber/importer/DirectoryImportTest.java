package io.github.skywalker.examples.saber.importer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.github.skywalker.examples.saber.testing.ApacheServer;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.LocalCluster;
import io.github.skywalker.examples.saber.testing.TreeDump;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.ProviderRegistry;
import org.apache.zookeeper.server.auth.SASLAuthenticationProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** Tests imports from the files that Apache ZooKeeper has written. */
@Tag("extended")
@Tag("real-time")
class DirectoryImportTest {

  private static final List<ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;
  private static final byte[] ADA = "ada:pw".getBytes(UTF_8);

  @TempDir Path directory;

  private Path data;
  private LocalCluster saber;
  private ZooKeeper target;

  @BeforeEach
  void start() throws Exception {
    data = directory.resolve("apache");
    saber =
        LocalCluster.start(
            directory.resolve("saber"),
            1,
            LocalCluster.LONG_LEASE,
            "znode.container.checkIntervalMs=100");
    target = saber.connect();
    target.addAuthInfo("digest", ADA);
  }

  @AfterEach
  void stop() throws IOException {
    saber.close();
  }

  private void expect(int code, String text, String... options) {
    List<String> words =
        new ArrayList<>(List.of("--from-dir", data.toString(), "--to", saber.connectString()));
    words.addAll(List.of(options));
    StringWriter said = new StringWriter();
    PrintWriter out = new PrintWriter(said);
    CommandLine command = new CommandLine(new ImportCommand()).setOut(out).setErr(out);
    assertEquals(code, command.execute(words.toArray(String[]::new)), said::toString);
    assertTrue(said.toString().contains(text), said::toString);
  }

  /** Runs ZooKeeper for one new node. Each start writes a snapshot, and begins a log. */
  private void runToCreate(String path) throws Exception {
    try (ApacheServer apache = ApacheServer.start(data)) {
      apache.connect().create(path, "some data".getBytes(UTF_8), OPEN, CreateMode.PERSISTENT);
    }
  }

  private List<Path> files(String prefix) throws IOException {
    try (Stream<Path> all = Files.list(data.resolve("version-2"))) {
      return all.filter(file -> file.getFileName().toString().startsWith(prefix)).sorted().toList();
    }
  }

  @Test
  void theSnapshotAndTheLogsAreCopiedWithContainersAndTtlNodes() throws Exception {
    try (ApacheServer apache = ApacheServer.start(data)) {
      ZooKeeper source = apache.connect();
      source.create("/grün", null, OPEN, CreateMode.PERSISTENT);
      source.create("/grün/box", null, OPEN, CreateMode.CONTAINER);
      source.create("/grün/box/n", null, OPEN, CreateMode.PERSISTENT);
      source.create(
          "/grün/day", new byte[1], OPEN, CreateMode.PERSISTENT_WITH_TTL, null, 86_400_000);
    }
    List<String> expected;
    try (ApacheServer apache = ApacheServer.start(data)) {
      ZooKeeper source = apache.connect();
      source.addAuthInfo("digest", ADA);
      source.create(
          "/grün/own", new byte[900_000], ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
      source.setData("/grün/box", new byte[2], -1);
      source.create("/short", null, OPEN, CreateMode.PERSISTENT_WITH_TTL, null, 5000);
      source.create("/lock", null, OPEN, CreateMode.EPHEMERAL);
      expected = TreeDump.of(source, "/grün");
      expect(0, "left out 1 ephemeral");
    }

    assertEquals(expected, TreeDump.of(target, "/grün"));
    target.delete("/grün/box/n", -1);
    Await.until("the container is deleted", () -> target.exists("/grün/box", false) == null);
    Await.until("the TTL node is deleted", () -> target.exists("/short", false) == null);
    assertEquals(
        List.of("day", "own"), target.getChildren("/grün", false).stream().sorted().toList());
  }

  @Test
  @DisabledIfEnvironmentVariable(named = "LOG_LEVEL", matches = ".*")
  void theClassesThatReadTheFilesLogNothing() throws Exception {
    runToCreate("/a");
    Logger apache = (Logger) LoggerFactory.getLogger("org.apache.zookeeper");
    Logger readers = (Logger) LoggerFactory.getLogger("org.apache.zookeeper.server.persistence");
    Level configured = apache.getLevel();
    ListAppender<ILoggingEvent> recorder = new ListAppender<>();
    recorder.start();
    readers.addAppender(recorder);
    apache.setLevel(Level.INFO); // As in the program.
    try {
      expect(0, "Copied 1 nodes");
    } finally {
      apache.setLevel(configured);
      readers.detachAppender(recorder);
    }
    assertEquals(List.of(), recorder.list);
  }

  @Test
  void aSeparateLogDirectoryIsRequiredAndRead() throws Exception {
    runToCreate("/a");
    Path logs = Files.createDirectories(directory.resolve("logs/version-2"));
    for (Path log : files("log.")) {
      Files.move(log, logs.resolve(log.getFileName()));
    }
    expect(1, "give it as --from-log-dir");
    expect(0, "Copied 1 nodes as of zxid 0x3", "--from-log-dir", logs.getParent().toString());
    assertNotNull(target.exists("/a", false));
  }

  @Test
  void anOlderSnapshotReplacesADamagedOneOnlyIfNoTransactionIsMissing() throws Exception {
    for (String path : List.of("/a", "/b", "/c")) {
      runToCreate(path);
    }
    for (Path snapshot : files("snapshot.").subList(1, 3)) {
      Files.write(snapshot, Arrays.copyOf(Files.readAllBytes(snapshot), 100));
    }
    Path second = files("log.").get(1);
    byte[] bytes = Files.readAllBytes(second);
    Files.delete(second);
    expect(1, "lack the transactions between the zxids 0x3 and 0x7");

    int inData = new String(bytes, ISO_8859_1).indexOf("some data");
    bytes[inData]++;
    Files.write(second, bytes);
    expect(1, "Cannot read the logs");
    assertEquals(List.of("zookeeper"), target.getChildren("/", false));

    bytes[inData]--;
    Files.write(second, bytes);
    expect(0, "Copied 3 nodes");
  }

  @Test
  void nothingIsCopiedIfTheTargetLacksASchemeOfAnAcl() throws Exception {
    System.setProperty("zookeeper.authProvider.import", SASLAuthenticationProvider.class.getName());
    try (ApacheServer apache = ApacheServer.start(data)) {
      ProviderRegistry.initialize();
      List<ACL> acl = Arrays.asList(new ACL(ZooDefs.Perms.ALL, new Id("sasl", "kafka")));
      apache.connect().create("/a", null, acl, CreateMode.PERSISTENT);
    } finally {
      System.clearProperty("zookeeper.authProvider.import");
      ProviderRegistry.removeProvider("sasl");
    }
    expect(1, "The ACL of /a has the scheme sasl");
    assertEquals(List.of("zookeeper"), target.getChildren("/", false));
  }
}
