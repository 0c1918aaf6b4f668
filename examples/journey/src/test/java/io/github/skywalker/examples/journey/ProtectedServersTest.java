package io.github.skywalker.examples.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.io.Closer;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.protocol.Utf8;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.service.cluster.AdminPages;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the protection of servers that run as processes, with the commands of the manual. */
@Tag("extended")
@Tag("real-time")
@EnabledOnOs(OS.LINUX)
class ProtectedServersTest {

  private static final String PASSWORD = " --requirepass secret --tls-nodes-only";

  /** An address that exists only in the network namespace of a test. */
  private static final String REMOTE = "10.77.0.1";

  private final Closer closer = Closer.create();

  @TempDir Path directory;

  @AfterEach
  void stopAll() throws IOException {
    closer.close();
  }

  private static int findPort() {
    return FreePorts.findBase(0, Addresses.CLIENT_PORT_OFFSET, AdminPages.PORT_OFFSET);
  }

  private static String servers(int port) {
    return " --servers 127.0.0.1:" + (port + Addresses.CLIENT_PORT_OFFSET) + " ";
  }

  private ProgramRun start(String line) throws IOException {
    ProgramRun run =
        ProgramRun.start(directory, Map.of("TEST_LOG_LEVEL", "INFO"), Main.class, line);
    closer.register(run::close);
    return run;
  }

  private void run(String line, int status, String part) throws Exception {
    try (ProgramRun run = ProgramRun.start(directory, line)) {
      run.assertExit(status, part);
    }
  }

  private static String call(int port, String password, String command) throws IOException {
    try (RawClient client = RawClient.local(port + Addresses.CLIENT_PORT_OFFSET)) {
      var _ = client.call("AUTH default " + password);
      return client.call(command);
    }
  }

  private static void await(int port, String command, String part) throws Exception {
    Conditions.await(command, () -> call(port, "secret", command).contains(part));
  }

  /** Returns the words after the program in the command that a server prints for its founding. */
  private static String foundingCommand(ProgramRun server) throws Exception {
    server.awaitOutput("listens for clients");
    String line =
        server.output().lines().filter(each -> each.endsWith(" init")).findFirst().orElseThrow();
    return line.substring(line.indexOf("shell --servers"));
  }

  @ParameterizedTest
  @CsvSource({"--join, '', localhost", "--id 1 --members, 1=, 1"})
  void onlyTheOperatorFoundsAndCopiesAClusterWithAPassword(String role, String id, String folder)
      throws Exception {
    int port = findPort();
    int admin = port + AdminPages.PORT_OFFSET;
    run("certificates --dir tls --cluster shop --node " + id + "localhost", 0, "is valid");
    Path databases = Files.createDirectories(directory.resolve("data/journey"));
    Files.setPosixFilePermissions(databases, PosixFilePermissions.fromString("rwxr-xr-x"));
    ProgramRun server =
        start(
            "server %s %s127.0.0.1:%d --join-only --data data --tls tls/nodes/%s --admin-port %d"
                    .formatted(role, id, port, folder, admin)
                + " --admin-token-file tls/admin-token --admin-read-token-file tls/read-token"
                + PASSWORD);
    String init = foundingCommand(server);
    server.awaitOutput(":CLIENT-PORT init");
    run("shell --pass secret" + servers(port) + "init", 1, "NOPERM");
    run(init, 0, "belongs to the cluster");
    await(port, "SET payroll 81000", "OK");
    assertTrue(call(port, "secret", "JOURNEY NODE").contains("-shop"));

    run("backup --pass secret" + servers(port) + "--to refused", 1, "NOPERM");
    run("backup --admin-token-file tls/admin-token" + servers(port) + "--to backup", 0, "");
    String reader = Files.readString(directory.resolve("tls/read-token")).strip();
    assertEquals(401, status(admin, "/metrics", "secret"));
    assertEquals(200, status(admin, "/metrics", reader));
    assertEquals(401, status(admin, "/backup/content", "secret"));
    assertEquals(403, status(admin, "/backup/content", reader));
    for (String name : List.of("backup", "data/journey", "data/paxos", "tls")) {
      assertEquals(
          "rwx------",
          PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(name))),
          name);
    }
  }

  private static int status(int port, String path, String token) throws IOException {
    HttpURLConnection request =
        (HttpURLConnection) URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
    request.setRequestMethod(path.startsWith("/backup") ? "POST" : "GET");
    request.setRequestProperty("Authorization", "Bearer " + token);
    try {
      return request.getResponseCode();
    } finally {
      request.disconnect();
    }
  }

  @Test
  void aServerWithoutACertificateOfTheClusterCannotJoinIt() throws Exception {
    int port = findPort();
    run("certificates --dir tls --cluster shop --node localhost", 0, "is valid");
    run("certificates --dir other --cluster shop --node localhost", 0, "is valid");
    String join = "server --join 127.0.0.1:" + port + " --cluster shop";
    ProgramRun owner =
        start(join + " --found-at-once --data data --tls tls/nodes/localhost" + PASSWORD);
    owner.awaitOutput("listens for clients");
    await(port, "SET payroll 81000", "OK");

    Map<String, String> refusals =
        Map.of("", "does not speak TLS", " --tls other/nodes/localhost" + PASSWORD, "certificate");
    for (var refusal : refusals.entrySet()) {
      int own = findPort();
      int logged = owner.output().length();
      try (ProgramRun stranger =
          ProgramRun.start(
              directory,
              join + " --address 127.0.0.1:" + own + " --data " + own + refusal.getKey())) {
        stranger.awaitOutput("listens for clients");
        Conditions.await(
            "the refusal", () -> owner.output().substring(logged).contains(refusal.getValue()));
        assertFalse(call(own, "secret", "GET payroll").contains("81000"));
      }
    }

    int own = findPort();
    start(
            join
                + " --address 127.0.0.1:"
                + own
                + " --data second --tls tls/nodes/localhost"
                + PASSWORD)
        .awaitOutput("listens for clients");
    await(own, "GET payroll", "81000");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " --static"})
  void aClusterOnThisMachineCreatesTheCertificatesForItsPassword(String kind) throws Exception {
    int port = findPort();
    start("cluster --nodes 1 --data data --requirepass secret --base-port " + port + kind)
        .awaitOutput("--admin-token-file");
    await(port, "SET a 1", "OK");
    assertTrue(call(port, "secret", "JOURNEY CHECKPOINT").contains("NOPERM"));
    run("shell --admin-token-file data/admin-token" + servers(port) + "checkpoint", 0, "");
    assertTrue(Files.exists(directory.resolve("data/tls/ca.pem")));
  }

  @Test
  @Tag("upgrade")
  void aReleasedClusterWithAPasswordIsUpgradedByRollingRestarts() throws Exception {
    List<Integer> ports = Stream.generate(ProtectedServersTest::findPort).limit(3).toList();
    String join = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    List<String> lines = new ArrayList<>();
    List<ProgramRun> running = new ArrayList<>();
    for (int port : ports) {
      String line =
          "server --join %s --address 127.0.0.1:%d --data %d --found-at-once --requirepass secret"
              .formatted(join, port, port);
      lines.add(line);
      running.add(ProgramRun.start(directory, Map.of(), Releases.jar(), Main.class, line));
    }
    closer.register(() -> {
      for (ProgramRun server : running) {
        server.close();
      }
    });
    running.get(0).awaitOutput("listens for clients");
    await(ports.get(0), "SET count 0", "OK");
    run("certificates --dir tls --cluster journey-managed --node localhost --client app", 0, "");
    Servers.Connector encrypted =
        RedisClient.connector(
            TlsFiles.read(TlsOptions.inFolder(directory.resolve("tls/clients/app"))), "secret");

    for (String step : List.of("--tls-allow-plain", "--tls-nodes-only")) {
      for (int i = 0; i < ports.size(); i++) {
        running.remove(0).close();
        ProgramRun server =
            ProgramRun.start(directory, lines.get(i) + " --tls tls/nodes/localhost " + step);
        running.add(server);
        server.awaitOutput("listens for clients");
        String value = step + "-" + i;
        await(ports.get(i), "SET count " + value, "OK");
        for (int port : ports) {
          await(port, "GET count", value);
        }
        var address =
            new InetSocketAddress(
                InetAddress.getLoopbackAddress(), ports.get(i) + Addresses.CLIENT_PORT_OFFSET);
        if (step.equals("--tls-allow-plain")) {
          try (Servers.Connection link = encrypted.connect(address, 20_000)) {
            assertEquals(value, KeyDump.text(link.call(Utf8.words("GET", "count"), 20_000)));
          }
        } else {
          assertThrows(IOException.class, () -> encrypted.connect(address, 1000));
        }
      }
    }
    run(
        "shell --admin-token-file tls/admin-token" + servers(ports.get(0)) + "finalize-upgrade",
        0,
        "");
  }

  @Test
  void withoutAPasswordOnlyClientsOnLoopbackOrWithACertificateAreServed() throws Exception {
    assumeTrue(
        new ProcessBuilder("sh", "-c", "unshare --net ip link set lo up").start().waitFor() == 0,
        "The test needs root, namespaces, and the programs unshare and ip");
    Process network =
        new ProcessBuilder(
                "unshare",
                "--net",
                "sh",
                "-c",
                "ip link set lo up && ip address add " + REMOTE + "/32 dev lo && echo && exec cat")
            .start();
    closer.register(network::destroy);
    assertEquals('\n', network.getInputStream().read());
    run("certificates --dir tls --cluster shop --node db --client app", 0, "is valid");
    String remote = "shell --servers " + REMOTE;

    ProgramRun plain = serve(network, 7001, "--trusted-network --cluster shop");
    expect(network, foundingCommand(plain), "belongs to the cluster");
    expect(network, "shell --servers 127.0.0.1:8001 set a 1", "OK");
    expect(network, remote + ":8001 get a", "DENIED journey is running in protected mode");

    ProgramRun open = serve(network, 7002, "--trusted-network --cluster shop --protected-mode no");
    open.awaitOutput("listens for clients");
    expect(network, remote + ":8002 init", "belongs to the cluster");

    serve(network, 7003, "--tls tls/nodes/db --tls-allow-plain").awaitOutput("listens for clients");
    expect(network, remote + ":8003 --tls tls/clients/app init", "NOPERM");
    expect(network, remote + ":8003 --tls tls/nodes/db init", "belongs to the cluster");
    expect(network, remote + ":8003 --tls tls/clients/app set a 1", "OK");
    expect(network, remote + ":8003 get a", "DENIED");
  }

  private ProcessBuilder in(Process network, String line) {
    ProcessBuilder builder = Jvm.of(Main.class).arguments(List.of(line.split(" ", 0))).builder();
    List<String> words = new ArrayList<>(List.of("nsenter", "--net", "--target=" + network.pid()));
    words.addAll(builder.command());
    return builder.command(words).directory(directory.toFile()).redirectErrorStream(true);
  }

  private ProgramRun serve(Process network, int port, String options) throws IOException {
    Path log = directory.resolve(port + ".log");
    String line =
        "server --join %s:%d --listen %d --data %d %s".formatted(REMOTE, port, port, port, options);
    ProgramRun run = new ProgramRun(in(network, line).redirectOutput(log.toFile()).start(), log);
    closer.register(run::close);
    return run;
  }

  private void expect(Process network, String line, String part) throws IOException {
    String output = new String(in(network, line).start().getInputStream().readAllBytes(), UTF_8);
    assertTrue(output.contains(part), line + ": " + output);
  }
}
