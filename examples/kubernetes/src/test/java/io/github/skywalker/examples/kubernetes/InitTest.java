package io.github.skywalker.examples.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code init} and {@code certify} with the real command {@code skywalker} and a real node. A
 * script takes the place of {@code kubectl}, and keeps each Secret as a directory.
 */
@Tag("extended")
@Tag("real-time")
@DisabledOnOs(OS.WINDOWS)
final class InitTest {
  private static final String KUBECTL =
      """
      case "$1 $2" in
        "get services") echo "db-peers shop" ;;
        "get secret")
          if [[ -d "secrets/$3" && "$*" =~ \\"(.*)\\" ]]; then cat "secrets/$3/${BASH_REMATCH[1]}"
          elif [[ -d "secrets/$3" ]]; then echo "secret/$3"; fi ;;
        "create secret")
          mkdir -p "secrets/$4"
          for word in "$@"; do
            [[ "$word" != --from-file=* ]] || find "${word#*=}" -type f -exec cp {} "secrets/$4" ';'
          done ;;
        "apply --server-side") cat ;;
        "get pods") [[ ! -f port ]] || echo pod/db-0 ;;
        "port-forward --address=127.0.0.1")
          echo $$ > forwarder
          echo "Forwarding from 127.0.0.1:$(< port) -> 9001"
          exec sleep 300 ;;
        *) exit 1 ;;
      esac\
      """;

  @TempDir Path directory;

  private final List<Process> scripts = new ArrayList<>();

  @BeforeEach
  void writeCommands() throws IOException {
    Commands.writeTool(directory);
    Commands.writeScript(directory.resolve("kubectl"), KUBECTL);
  }

  @AfterEach
  void stop() {
    scripts.forEach(Process::destroy);
  }

  private Process start(String script, String... options) throws IOException {
    List<String> words =
        new ArrayList<>(List.of("bash", Path.of(script).toAbsolutePath().toString(), "db"));
    words.addAll(List.of(options));
    ProcessBuilder command = new ProcessBuilder(words).directory(directory.toFile());
    command.environment().put("PATH", directory + File.pathSeparator + System.getenv("PATH"));
    Process process =
        command.redirectErrorStream(true).redirectOutput(directory.resolve("out").toFile()).start();
    scripts.add(process);
    return process;
  }

  private String output() throws IOException {
    return Files.readString(directory.resolve("out"));
  }

  @Test
  void oneCommandCreatesTheSecretsAndFoundsTheCluster() throws Exception {
    Process init = start("init");
    Await.seconds(60).until(this::output, text -> text.contains("No pod with the label app=db"));
    Path secret = directory.resolve("secrets/db-tls");
    TlsOptions tls = TlsOptions.inFolder(secret);
    assertEquals(Optional.of("db-shop"), tls.clusterName());
    try (Stream<Path> files = Files.list(directory.resolve("secrets/db-read"))) {
      assertEquals(
          List.of("ca.pem", "read-token"),
          files.map(file -> file.getFileName().toString()).sorted().toList());
    }

    String address = "127.0.0.1:" + FreePorts.find();
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(address)
            .join(address)
            .foundingDelay(Duration.ZERO)
            .build();
    NodeOptions options =
        NodeOptions.builder()
            .dataDirectory(directory.resolve("data"))
            .managed(managed)
            .tls(tls)
            .mayFound(false)
            .build();
    AdminOptions port =
        AdminOptions.onLoopback(0).withTls(tls).withTokenFile(secret.resolve("admin-token"));
    try (Node node = PaxosNode.start(options);
        AdminServer admin = AdminServer.start(node, port)) {
      Files.move(
          Files.writeString(directory.resolve("draft"), "" + admin.address().getPort()),
          directory.resolve("port"));
      assertEquals(0, init.waitFor(), output());
      Await.seconds(60).until(() -> node.health().isReady());
    }
    long forwarder = Long.parseLong(Files.readString(directory.resolve("forwarder")).strip());
    assertFalse(ProcessHandle.of(forwarder).isPresent());
  }

  @Test
  void aCertificateIsRenewedOnlyByItsAuthority() throws Exception {
    assertEquals(1, start("init", "--wait=0").waitFor(), output());
    assertTrue(output().contains("The cluster is not founded"), output());
    Path certificate = directory.resolve("secrets/db-tls/cert.pem");
    String first = Files.readString(certificate);

    assertEquals(1, start("certify", "--dir=other").waitFor(), output());
    assertTrue(output().contains("its authority is not the one in other"), output());
    assertEquals(first, Files.readString(certificate));

    assertEquals(0, start("certify").waitFor(), output());
    assertNotEquals(first, Files.readString(certificate));
  }
}
