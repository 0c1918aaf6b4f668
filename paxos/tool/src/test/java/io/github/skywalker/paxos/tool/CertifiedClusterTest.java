package io.github.skywalker.paxos.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.client.Client;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a node, its admin port and clients with the folders of {@code skywalker certificates}. */
@Tag("extended")
@Tag("real-time")
class CertifiedClusterTest {

  @TempDir Path directory;

  private void run(String line) {
    run(line, 0, "");
  }

  private void run(String line, int status, String part) {
    StringWriter said = new StringWriter();
    PrintWriter out = new PrintWriter(said);
    String[] words =
        Stream.of(line.split(" "))
            .map(word -> word.startsWith("tls") ? directory.resolve(word).toString() : word)
            .toArray(String[]::new);
    assertEquals(status, Main.program(null).setOut(out).setErr(out).execute(words), said::toString);
    assertTrue(said.toString().contains(part), said::toString);
  }

  private TlsOptions folder(String name) {
    return TlsOptions.inFolder(directory.resolve(name));
  }

  @Test
  void aFolderIsTheOnlySettingAndARevokedOneLosesItsConnection() throws Exception {
    run("certificates --dir tls --cluster shop --node db1 --client app");
    Files.move(directory.resolve("tls/clients/app"), directory.resolve("lost"));
    String address = "127.0.0.1:" + FreePorts.find();
    int adminPort = FreePorts.find();
    NodeOptions options =
        NodeOptions.builder()
            .dataDirectory(directory.resolve("data"))
            .segmentBytes(4 << 20)
            .diskReserveBytes(0)
            .managed(ManagedOptions.builder().address(address).join(address).maxClients(4).build())
            .tls(folder("tls/nodes/db1"))
            .build();
    AdminOptions page =
        AdminOptions.onLoopback(adminPort).withFolder(directory.resolve("tls/nodes/db1"));
    try (Node node = PaxosNode.start(options);
        AdminServer admin = AdminServer.start(node, page)) {
      node.ready().join();
      assertEquals("shop", node.clusterName());
      run(
          "pause-moves --admin-ca tls/ca.pem --admin-token-file tls/admin-token --admin localhost:"
              + admin.address().getPort());

      try (Client lost = Client.builder(address).tls(folder("lost")).connect()) {
        assertEquals(1, lost.nodes().join().size());
        run("certificates --dir tls --revoke clients/app --client app");
        Await.seconds(30)
            .until(() -> lost.nodes().handle((nodes, failure) -> failure != null).join());
      }
      Client.Builder again = Client.builder(address).tls(folder("lost"));
      assertThrows(IOException.class, again.timeout(Duration.ofSeconds(2))::connect);
      try (Client renewed = Client.builder(address).tls(folder("tls/clients/app")).connect()) {
        assertEquals(1, renewed.nodes().join().size());
      }

      Files.copy(directory.resolve("tls/ca.pem"), directory.resolve("tls-old-ca"));
      Files.copy(directory.resolve("tls/admin-token"), directory.resolve("tls-old-token"));
      run("certificates --dir tls --revoke nodes/db1", 0, "tokens of the admin ports");
      String call = "pause-moves --admin localhost:" + adminPort;
      run(call + " --admin-ca tls-old-ca --admin-token-file tls-old-token", 1, "token");
      run(call + " --admin-ca tls/ca.pem --admin-token-file tls/admin-token", 3, "revoked");
    }
  }
}
