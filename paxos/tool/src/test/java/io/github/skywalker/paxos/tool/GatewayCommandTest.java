package io.github.skywalker.paxos.tool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonParser;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.paxos.admin.gateway.Bank;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The gateway as a process of its own, with callers in other languages. */
@Tag("extended")
@Tag("real-time")
final class GatewayCommandTest {
  private static final String TOKEN = "the-token-of-the-gateway";

  /** Uses the generated client. The compiler checks it against the generated types. */
  @SuppressWarnings("InlineFormatString") // The program is too long for the test that runs it.
  private static final String PROGRAM =
      """
      import { client } from "./bank/client.gen.js";
      import { accountsInAll, balance, deposit, echo, events, withdraw, type EchoSample } from "./bank/index.js";

      client.setConfig({ baseUrl: "%s/shards/bank", auth: "%s" });
      const body = { owner: "ann", amount: "9007199254740993" };
      for (let i = 0; i < 2; i++) console.log((await deposit({ body, headers: { "Idempotency-Key": "k" } })).data);
      console.log((await withdraw({ body: { owner: "ann", amount: "1" } })).response?.status);
      const refused = (await withdraw({ body })).error;
      console.log(refused?.status, refused?.refusal?.TooLittle.balance);
      console.log((await balance({ body: { owner: "bob" } })).data);
      console.log((await accountsInAll({ body: {} })).data?.reduce((sum, count) => sum + count));
      const sample: EchoSample = {
        at: "2030-12-31T23:59:00Z", byName: { a: "-1" }, byNumber: [{ key: 7, value: true }], bytes: "AP8=", colour: "RED",
        figure: { Square: { side: 2 } }, huge: "123456789012345678901234567890", id: "123e4567-e89b-12d3-a456-426614174000",
        note: null, price: "0.10", tree: { children: [{ children: [] }] },
      };
      console.log(JSON.stringify((await echo({ body: { owner: "ann", sample } })).data) === JSON.stringify(sample));
      const stop = new AbortController();
      for await (const event of (await events({ query: { key: "ann", after: "oldest" }, signal: stop.signal })).stream) {
        console.log(event.key, event.value?.balance);
        break;
      }
      stop.abort();
      """;

  @TempDir Path directory;

  private final int port = FreePorts.find();
  private ManagedCluster cluster;
  private Process gateway;

  GatewayCommandTest() throws IOException {}

  @BeforeEach
  void start() throws Exception {
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions =
        managed ->
            managed
                .groupType(Bank.TYPE, group -> group.machine(Bank::new))
                .clientsMaySubscribe(true);
    Node node = cluster.startFirst(3).node(0);
    Await.seconds(60).until(() -> node.formats().isFinalized());
    node.shards("bank").create(Bank.TYPE, 2, 3).join();
  }

  @AfterEach
  void close() throws Exception {
    if (gateway != null) {
      gateway.destroyForcibly().waitFor();
    }
    cluster.close();
  }

  private void startGateway(String... options) throws Exception {
    Path token = Files.writeString(directory.resolve("token"), TOKEN);
    Path log = Files.createTempFile(directory, "gateway", ".log");
    // Without the classes of the tests, the process lacks those of the service.
    String classPath =
        String.join(
            File.pathSeparator,
            List.of(Jvm.CLASS_PATH.split(File.pathSeparator)).stream()
                .filter(entry -> !entry.endsWith("test-classes") && !entry.endsWith("-tests.jar"))
                .toList());
    gateway =
        Jvm.of(Main.class, "gateway", cluster.address(0), "--listen", port, "--token-file", token)
            .arguments(List.of(options))
            .classPath(classPath)
            .start(log);
    Await.seconds(120).until(() -> Files.readString(log).contains("listens") || !gateway.isAlive());
    assertTrue(gateway.isAlive(), Files.readString(log));
  }

  private String run(List<String> words) throws Exception {
    Process process =
        new ProcessBuilder(words).directory(directory.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), words + ": " + output);
    return output.strip();
  }

  private String curl(String... words) throws Exception {
    List<String> all =
        new ArrayList<>(
            List.of("curl", "-sS", "--noproxy", "*", "--ipv4", "--oauth2-bearer", TOKEN));
    all.addAll(List.of(words));
    return run(all);
  }

  @Test
  void curlRepeatsACommandOverHttpsAfterAKillOfTheGateway() throws Exception {
    String tls = directory.resolve("web").toString();
    assertEquals(
        0,
        Main.program(null)
            .execute("certificates", "--dir", tls, "--cluster", "web", "--node", "localhost"));
    Path https = Path.of(tls, "nodes", "localhost");
    String ca = https.resolve("ca.pem").toString();
    String bank = "https://localhost:" + port + "/shards/bank";
    String[] deposit = {
      "--cacert",
      ca,
      "-H",
      "Idempotency-Key: 7f3a",
      "--json",
      "{\"owner\":\"ann\",\"amount\":5}",
      bank + "/commands/Deposit"
    };
    startGateway("--https", https.toString());
    assertEquals("\"5\"", curl(deposit));

    gateway.destroyForcibly().waitFor();
    startGateway("--https", https.toString());

    assertEquals("\"5\"", curl(deposit));
    assertEquals(
        "\"5\"", curl("--cacert", ca, "--json", "{\"owner\":\"ann\"}", bank + "/queries/Balance"));
    Files.write(directory.resolve("large"), new byte[50 << 20]);
    assertEquals(
        "413 0",
        curl(
            "--cacert",
            ca,
            "--json",
            "@large",
            "-o",
            "problem",
            "-w",
            "%{http_code} %{size_upload}",
            "--expect100-timeout",
            "60",
            bank + "/commands/Deposit"));
  }

  @Test
  void aStreamTellsOfARestoredKey() throws Exception {
    startGateway();
    String bank = "http://127.0.0.1:" + port + "/shards/bank";
    String[] deposit = {"--json", "{\"owner\":\"ann\",\"amount\":5}", bank + "/commands/Deposit"};
    curl(deposit);
    curl(deposit);
    Process stream =
        new ProcessBuilder(
                "curl",
                "-sN",
                "--noproxy",
                "*",
                "--max-time",
                "120",
                "--oauth2-bearer",
                TOKEN,
                bank + "/events?key=ann&after=oldest")
            .start();
    try (AdminServer admin =
            AdminServer.start(cluster.node(0), AdminOptions.onLoopback(0).withToken(TOKEN));
        BufferedReader reader = stream.inputReader()) {
      Iterator<String> lines =
          reader.lines().filter(line -> line.matches("(data|event):.*")).iterator();
      String time =
          JsonParser.parseString(lines.next().substring(5))
              .getAsJsonObject()
              .get("time")
              .getAsString();
      assertTrue(lines.next().endsWith("{\"balance\":\"10\"}}"));

      int code =
          Main.program(null)
              .execute(
                  "restore-key",
                  "bank",
                  "ann",
                  "--before",
                  time,
                  "--yes",
                  "--admin",
                  "127.0.0.1:" + admin.address().getPort(),
                  "--admin-token-file",
                  directory.resolve("token").toString());

      assertEquals(0, code);
      assertEquals("event: restored", lines.next());
      assertTrue(lines.next().endsWith("\"key\":\"ann\"}"));
    } finally {
      stream.destroy();
    }
  }

  @Test
  void aGeneratedTypeScriptClientCallsTheService() throws Exception {
    Path modules = Path.of(run(List.of("npm", "root", "--global")));
    Path generator = modules.resolve("@hey-api/openapi-ts/bin/run.js");
    assumeTrue(
        Files.exists(generator), "This test needs the npm packages that .ci/programs installs");
    String address = "http://127.0.0.1:" + port;
    startGateway();

    curl("--fail", "-o", "openapi.json", address + "/shards/bank/openapi.json");
    Files.writeString(directory.resolve("package.json"), "{\"type\": \"module\"}");
    Files.writeString(
        directory.resolve("tsconfig.json"),
        """
        {"compilerOptions": {"strict": true, "target": "es2022", "module": "nodenext", "outDir": "out", "types": []}}
        """);
    Files.writeString(
        directory.resolve("openapi-ts.config.mjs"),
        "export default {input: './openapi.json', output: {path: 'bank', module: {extension:"
            + " '.js'}}}");
    run(List.of("node", generator.toString()));
    Files.writeString(directory.resolve("main.ts"), PROGRAM.formatted(address, TOKEN));
    run(List.of("node", modules.resolve("typescript/bin/tsc").toString()));

    assertEquals(
        """
        9007199254740993
        9007199254740993
        204
        409 9007199254740992
        null
        1
        true
        ann 9007199254740993\
        """,
        run(List.of("node", "out/main.js")));
  }
}
