package io.github.skywalker.examples.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.protocol.Utf8;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.service.cli.LaunchCommand;
import io.github.skywalker.paxos.tool.TlsFlags;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cluster of processes that uses TLS. */
@Tag("extended")
@Tag("real-time")
class SecureClusterTest {

  private static final int MILLIS = 20_000;
  private static final List<String> NAMES =
      IntStream.rangeClosed(1, 3)
          .mapToObj(node -> TlsOptions.nodeUri("journey-3-groups", node))
          .toList();

  private final TestAuthority first = new TestAuthority("first");
  private final TestAuthority second = new TestAuthority("second");

  @TempDir Path directory;

  @Test
  void onlyClientsWithACertificateAreServedAndNewFilesAreUsedWithoutARestart() throws Exception {
    TlsOptions files = first.issue(directory.resolve("tls"), NAMES);
    try (LocalCluster cluster = new LocalCluster(directory.resolve("data"), files, false)) {
      cluster.start();
      try (Servers servers = cluster.servers()) {
        cluster.put(servers, "before");
      }
      clientsWithoutAValidCertificateAreRefused(cluster, files);
      aNodeWithTheCertificateOfAnotherNodeDoesNotStart(cluster);
      newFilesAreUsed(cluster, files);

      cluster.kill(2); // After the restart, this node can only connect with the new files.
      var _ = cluster.startNode(2);
      try (Servers servers = cluster.servers()) {
        cluster.put(servers, "after");
        cluster.awaitCaughtUp(servers, 2);
        cluster.expect(servers, "before");
        cluster.expect(servers, "after");
      }
    }
  }

  private void clientsWithoutAValidCertificateAreRefused(LocalCluster cluster, TlsOptions files)
      throws IOException {
    InetSocketAddress node = cluster.plan().clientAddressOf(1);
    Instant now = Instant.now();
    Instant hourAgo = now.minusSeconds(3_600);
    TlsOptions expired =
        first.issue(directory.resolve("expired"), List.of(), hourAgo, now.minusSeconds(60));
    TlsOptions unknown = trusting(second.issue(directory.resolve("unknown"), NAMES), files);
    assertThrows(IOException.class, () -> set(RedisClient.connector(null), node));
    assertThrows(IOException.class, () -> set(connector(trusting(expired, files)), node));
    assertThrows(IOException.class, () -> set(connector(unknown), node));
    try (Servers.Connection good = connector(files).connect(node, MILLIS)) {
      assertInstanceOf(Answer.Nil.class, good.call(words("GET", "stranger"), MILLIS));
    }
  }

  private void aNodeWithTheCertificateOfAnotherNodeDoesNotStart(LocalCluster cluster)
      throws Exception {
    TlsOptions another = first.issueNode(directory.resolve("another"), "journey-3-groups", 9);
    List<String> words = new ArrayList<>(JourneyCluster.requiredArguments(cluster.plan(), 3));
    words.set(words.indexOf("--data") + 1, directory.resolve("elsewhere").toString());
    words.addAll(TlsFlags.words(another));
    Process process =
        new ProcessBuilder(LaunchCommand.command(words)).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertTrue(process.waitFor(60, TimeUnit.SECONDS));
    assertNotEquals(0, process.exitValue());
    assertTrue(said.contains(NAMES.get(2)), said);
  }

  /**
   * First all nodes also trust a second authority. Then they present certificates of that
   * authority.
   */
  private void newFilesAreUsed(LocalCluster cluster, TlsOptions files) throws Exception {
    TlsOptions renewed = second.issue(directory.resolve("renewed"), NAMES);
    Servers.Connector newcomer = connector(trusting(renewed, files));
    List<InetSocketAddress> nodes = cluster.plan().clientAddresses();
    assertFalse(nodes.stream().anyMatch(node -> serves(newcomer, node)));
    Files.writeString(
        files.authority(), Files.readString(renewed.authority()), StandardOpenOption.APPEND);
    await(cluster, () -> nodes.stream().allMatch(node -> serves(newcomer, node)));

    Servers.Connector strict = connector(renewed);
    assertFalse(nodes.stream().anyMatch(node -> serves(strict, node)));
    Files.writeString(files.certificate(), Files.readString(renewed.certificate()));
    Files.writeString(files.key(), Files.readString(renewed.key()));
    await(cluster, () -> nodes.stream().allMatch(node -> serves(strict, node)));
  }

  private static void await(LocalCluster cluster, BooleanSupplier condition) throws Exception {
    ProcessHandle node = cluster.nodes().get(1);
    Await.slowly(60, "the new files are used")
        .failFast("the node has ended", () -> !node.isAlive())
        .until(condition::getAsBoolean);
  }

  private static boolean serves(Servers.Connector connector, InetSocketAddress node) {
    try (Servers.Connection link = connector.connect(node, MILLIS)) {
      return link.call(words("PING"), MILLIS) instanceof Answer.Simple;
    } catch (IOException refused) {
      return false;
    }
  }

  private static void set(Servers.Connector connector, InetSocketAddress node) throws IOException {
    try (Servers.Connection link = connector.connect(node, MILLIS)) {
      assertInstanceOf(
          Answer.Simple.class, link.call(words("SET", "stranger", "was here"), MILLIS));
    }
  }

  private static Servers.Connector connector(TlsOptions files) {
    try {
      return RedisClient.connector(TlsFiles.read(files));
    } catch (IOException failure) {
      throw new AssertionError(failure);
    }
  }

  /** Combines one client's certificate with the authorities that another client trusts. */
  private TlsOptions trusting(TlsOptions mine, TlsOptions others) throws IOException {
    Path copy = mine.certificate().resolveSibling("trusted.pem");
    Files.writeString(copy, Files.readString(others.authority()));
    return new TlsOptions(mine.certificate(), mine.key(), copy);
  }

  private static List<byte[]> words(String... words) {
    return Utf8.words(words);
  }

  @Test
  void theToolCreatesAFolderForAServerAndItsClients() throws Exception {
    Process made =
        Jvm.of(
                io.github.skywalker.paxos.tool.Main.class,
                "certificates",
                "--dir",
                directory.resolve("tls"),
                "--cluster",
                Server.MANAGED_NAME,
                "--node",
                "localhost")
            .builder()
            .redirectErrorStream(true)
            .start();
    String said = new String(made.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, made.waitFor(), said);

    TlsOptions files = TlsOptions.inFolder(directory.resolve("tls/nodes/localhost"));
    try (LocalCluster cluster = new LocalCluster(directory.resolve("data"), files, true)) {
      cluster.start();
      set(connector(files), cluster.plan().clientAddressOf(1));
    }
  }
}
