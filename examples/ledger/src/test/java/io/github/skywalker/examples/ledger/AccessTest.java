package io.github.skywalker.examples.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The options for TLS, the name of the cluster and its founding. */
@Tag("extended")
@Tag("real-time")
final class AccessTest {
  @TempDir Path directory;

  private final String address = "127.0.0.1:" + FreePorts.find();
  private final List<Process> servers = new ArrayList<>();

  @AfterEach
  void kill() {
    servers.forEach(server -> server.destroyForcibly().onExit().join());
  }

  private Process server(String own, String... more) throws IOException {
    Process server =
        Jvm.of(
                Main.class,
                "server",
                "--zone=a",
                "--address=" + own,
                "--join=" + address,
                "--data=" + directory.resolve("data"))
            .arguments(List.of(more))
            .start(directory.resolve("log"));
    servers.add(server);
    return server;
  }

  private String log() throws IOException {
    return Files.readString(directory.resolve("log"));
  }

  private void skywalker(Object... arguments) throws Exception {
    Jvm.of(io.github.skywalker.paxos.tool.Main.class, arguments).run(directory.resolve("tool"));
  }

  @Test
  void aServerBeyondLoopbackNamesTheOptionsThatItNeeds() throws Exception {
    assertEquals(1, server("192.0.2.1:7501").waitFor());
    for (String option : List.of("--tls", "--trusted-network", "--cluster")) {
      assertTrue(log().contains(option), log());
    }
  }

  @Test
  void aClusterWithCertificatesServesOnlyClientsThatHaveOne() throws Exception {
    Path tls = directory.resolve("tls");
    skywalker("certificates", "--dir=" + tls, "--cluster=bank", "--node=db", "--client=teller");
    int adminPort = FreePorts.find();
    String token = "--admin-token-file=" + tls.resolve("admin-token");
    server(
        address,
        "--join-only",
        "--tls=" + tls.resolve("nodes/db"),
        "--admin-port=" + adminPort,
        "--admin-tls",
        token);
    Await.seconds(60).until(() -> log().contains("skywalker init") && log().contains("admin page"));
    String admin = "--admin=127.0.0.1:" + adminPort;
    String authority = "--admin-ca=" + tls.resolve("ca.pem");
    skywalker("init", admin, authority, token);
    skywalker("create-group", "acme", "ledger", "1", admin, authority, token);

    String nodes = "--nodes=" + address;
    String teller = "--tls=" + tls.resolve("clients/teller");
    assertEquals(0, Main.program().execute("open", "acme", "alice", nodes, teller));
    assertEquals(1, Main.program().execute("balance", "acme", nodes, "--cluster=bank"));
  }
}
