package io.github.skywalker.examples.ledger;

import static io.github.skywalker.examples.ledger.TextFormat.CODECS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import io.github.skywalker.client.RemoteGroup;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import io.github.skywalker.util.Releases;
import io.github.skywalker.util.ServiceProcesses;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes real servers from a release to this build, with their data, backups and clients. The tool
 * of this build runs the commands of the manual, also against the nodes of the release.
 */
@Tag("upgrade")
@Tag("real-time")
final class UpgradeTest {
  private static final int PATIENCE_SECONDS = 120;
  private static final String TOKEN = "0123456789abcdef";
  private static final Class<?> TOOL = io.github.skywalker.paxos.tool.Main.class;
  private static final int RESTORED = 4;

  @TempDir Path directory;

  private final int basePort = FreePorts.findBase(IntStream.range(0, 2 * RESTORED).toArray());
  private final ServiceProcesses nodes =
      new ServiceProcesses(node -> directory.resolve(node + ".log"));
  private long deposited;

  @AfterEach
  void killTheNodes() {
    nodes.close();
  }

  @Test
  void theAccountsAndEventsOfTheLastReleaseSurviveARollbackARolloutAndARestore() throws Exception {
    String released = Releases.jar("--ledger");
    found(released);
    try (Client client = connect(1)) {
      RemoteGroup acme = client.group("acme");
      awaitNewVersion(acme);
      upgradeAllButNode3(released, acme);
      finishUpgrade(released, client);
    }
    nodes.close();
    restore();
    assertEquals(List.of("a0 1"), restoredBalances());
  }

  /**
   * Version 0.3.0 has the machine in version 0, which keeps its accounts in memory. Its stopped
   * cluster reaches version 1 without a command of the operator.
   */
  @Test
  void theAccountsOfVersion030SurviveAStartOfThisBuildAndARestore() throws Exception {
    String founder = Releases.jar("--ledger", Releases.COMMIT_OF_0_3_0);
    found(founder);
    run(founder, Main.class, "open", "acme", "a0", "--nodes=" + address(1));
    operate("checkpoint");
    run(founder, Main.class, "deposit", "acme", "a0", 1, "--nodes=" + address(1));
    run(founder, TOOL, "backup", "--to=backup", "--admin=" + admin(1), "--admin-token-file=token");
    run(founder, Main.class, "deposit", "acme", "a0", 1, "--nodes=" + address(1));
    deposited = 2;
    for (int node = 1; node <= 3; node++) {
      nodes.stop(node, PATIENCE_SECONDS);
    }

    for (int node = 1; node <= 3; node++) {
      start(node, Jvm.CLASS_PATH);
    }
    try (Client client = connect(1)) {
      awaitNewVersion(client.group("acme"));
      checkpointAndDeposit(client.group("acme"));
      // The feed begins with version 1, so its first event is that deposit.
      assertRefundIsWatched(client, deposited);
    }

    nodes.close();
    restore();
    try (Client client = connect(RESTORED)) {
      awaitNewVersion(client.group("acme"));
      open(client.group("acme"), 1, Ledger.MAX_AT_ONCE + 1);
    }
    List<String> balances = restoredBalances();
    assertEquals("a0 1", balances.get(0));
    assertEquals(Ledger.MAX_AT_ONCE + 1, balances.size());
  }

  private void found(String released) throws IOException {
    Files.writeString(directory.resolve("token"), TOKEN);
    for (int node = 1; node <= 3; node++) {
      start(node, released);
    }
    operate("create-group?name=acme&type=ledger&replicas=3");
  }

  /** Takes a backup, upgrades the nodes 1 and 2 with a step back, and empties node 3. */
  private void upgradeAllButNode3(String released, RemoteGroup acme) throws Exception {
    checkpointAndDeposit(acme);
    run(released, TOOL, "backup", "--to=backup", "--admin=" + admin(1), "--admin-token-file=token");
    deposit(acme);

    restart(1, Jvm.CLASS_PATH);
    checkpointAndDeposit(acme);
    restart(1, released);
    deposit(acme);
    restart(1, Jvm.CLASS_PATH);
    restart(2, Jvm.CLASS_PATH);

    // An empty node of the release gets a checkpoint of the new nodes, whose logs are short.
    checkpointAndDeposit(acme);
    checkpointAndDeposit(acme);
    nodes.stop(3, PATIENCE_SECONDS);
    Files.move(directory.resolve("node-3"), directory.resolve("lost"));
    start(3, released);
    Await.slowly(PATIENCE_SECONDS, "a checkpoint on node 3")
        .ignoreExceptions()
        .until(this::node3HasCheckpoint);
    await(3, "GET", "/health/ready");
  }

  private void finishUpgrade(String released, Client client) throws Exception {
    RemoteGroup acme = client.group("acme");
    restart(3, Jvm.CLASS_PATH);
    awaitTool(2, commandOfManual("releases.md", "finalize-upgrade") + " --yes");
    awaitNewVersion(acme);
    checkpointAndDeposit(acme);
    assertRefundIsWatched(client, 0);
    assertEquals(
        "more 0",
        run(released, Main.class, "open", "acme", "more", "--nodes=" + address(1)).strip());
  }

  private static void transferToNobody(RemoteGroup tenant) {
    byte[] transfer = CODECS.command(new Change.Transfer("a0", "nobody/a0", 1));
    assertEquals(1, CODECS.result(tenant.propose(transfer).join()).get(0).outgoing());
  }

  /** Checks that the feed has each balance from the given one on, and then a refund. */
  private void assertRefundIsWatched(Client client, long firstBalance) {
    List<String> expected = new ArrayList<>();
    LongStream.rangeClosed(firstBalance, deposited).forEach(amount -> expected.add("a0 " + amount));
    expected.addAll(List.of("a0 " + (deposited - 1) + " outgoing 1", "a0 " + deposited));
    List<String> events = new CopyOnWriteArrayList<>();
    transferToNobody(client.group("acme"));
    FeedSubscription watch =
        client
            .feeds()
            .group("acme")
            .fromOldest()
            .listen(event -> events.add(new String(event.value(), UTF_8)));
    try (watch) {
      Await.slowly(PATIENCE_SECONDS, "the refund").until(() -> events.size() >= expected.size());
    }
    assertEquals(expected, events);
  }

  private void restore() throws Exception {
    String only = address(RESTORED);
    run(
        Jvm.CLASS_PATH,
        TOOL,
        "restore-managed",
        "--from=backup",
        "--nodes=" + only + "=z4",
        "--address=" + only,
        "--data=node-4");
    start(RESTORED, Jvm.CLASS_PATH);
    await(RESTORED, "GET", "/health/ready");
  }

  private List<String> restoredBalances() {
    StringWriter output = new StringWriter();
    assertEquals(
        0,
        Main.program()
            .setOut(new PrintWriter(output))
            .execute("balance", "acme", "--nodes=" + address(RESTORED)));
    return output.toString().lines().toList();
  }

  private boolean node3HasCheckpoint() throws IOException {
    try (var files = Files.walk(directory.resolve("node-3"))) {
      return files.anyMatch(
          file -> file.endsWith("format-3") && file.toString().contains("1000001"));
    }
  }

  /** Also opens the account a0, unless it exists. */
  private static void awaitNewVersion(RemoteGroup tenant) {
    byte[] harmless = CODECS.command(new Change.Open("a0"));
    ProposeOptions how = ProposeOptions.DEFAULT.withRequiredVersion(1);
    Await.slowly(PATIENCE_SECONDS, "version 1")
        .until(() -> tenant.propose(harmless, how).join().status() == Status.OK);
  }

  private static void open(RemoteGroup tenant, int from, int to) {
    var results =
        IntStream.range(from, to)
            .mapToObj(i -> tenant.propose(CODECS.command(new Change.Open("a" + i))))
            .toList();
    results.forEach(result -> assertEquals(0, CODECS.result(result.join()).get(0).amount()));
  }

  private void checkpointAndDeposit(RemoteGroup tenant) {
    operate("checkpoint");
    deposit(tenant);
  }

  private void deposit(RemoteGroup tenant) {
    assertEquals(
        List.of(new Balance("a0", ++deposited, 0)),
        CODECS.result(tenant.propose(CODECS.command(new Change.Deposit("a0", 1))).join()));
  }

  private Client connect(int node) throws IOException {
    return Client.builder(address(node)).timeout(Duration.ofSeconds(PATIENCE_SECONDS)).connect();
  }

  private void restart(int node, String build) throws IOException, InterruptedException {
    String check = commandOfManual("cluster.md", "check-stop db1:7001");
    awaitTool(node % 3 + 1, check.replace("db1:7001", address(node)));
    nodes.stop(node, PATIENCE_SECONDS);
    start(node, build);
    awaitTool(node, commandOfManual("cluster.md", "health"));
  }

  private static String commandOfManual(String page, String command) throws IOException {
    String text = Files.readString(Path.of("../../api/docs", page));
    assertTrue(text.contains("skywalker " + command), page + " lacks the command " + command);
    return command;
  }

  /** Repeats a command of this build's tool, at the admin port of a node, until it succeeds. */
  private void awaitTool(int node, String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
    words.add("--admin=" + admin(node));
    words.add("--admin-token-file=token");
    Await.slowly(PATIENCE_SECONDS, "skywalker " + command)
        .untilAsserted(() -> run(Jvm.CLASS_PATH, TOOL, words.toArray()));
  }

  private void start(int node, String build) throws IOException {
    String join =
        node == RESTORED ? address(node) : String.join(",", address(1), address(2), address(3));
    nodes.start(
        node,
        Jvm.of(
                Main.class,
                "server",
                "--address=" + address(node),
                "--zone=z" + node,
                "--join=" + join,
                "--data=node-" + node,
                "--admin-port=" + admin(node),
                "--admin-token-file=token")
            .arguments(build.equals(Jvm.CLASS_PATH) ? List.of("--kept-instances=0") : List.of())
            .classPath(build));
  }

  private String run(String build, Class<?> main, Object... arguments) throws Exception {
    return Jvm.of(main, arguments).classPath(build).run(directory.resolve(arguments[0] + ".log"));
  }

  private void operate(String operation) {
    await(2, "POST", "/operations/" + operation);
  }

  /** Repeats a request to an admin port until it succeeds. */
  private void await(int node, String method, String path) {
    Await.slowly(PATIENCE_SECONDS, path + " of node " + node)
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> {
          HttpURLConnection request =
              (HttpURLConnection)
                  URI.create("http://" + admin(node) + path).toURL().openConnection(Proxy.NO_PROXY);
          try {
            request.setRequestMethod(method);
            request.setRequestProperty("Authorization", "Bearer " + TOKEN);
            assertEquals(HttpURLConnection.HTTP_OK, request.getResponseCode(), nodes::logs);
          } finally {
            request.disconnect();
          }
        });
  }

  private String address(int node) {
    return "127.0.0.1:" + (basePort + node - 1);
  }

  private String admin(int node) {
    return address(node + RESTORED);
  }
}
