package io.github.skywalker.examples.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.client.Client;
import io.github.skywalker.examples.files.Request.Delete;
import io.github.skywalker.examples.files.Request.GetTenant;
import io.github.skywalker.examples.files.Request.ListFolder;
import io.github.skywalker.examples.files.Request.ListOwned;
import io.github.skywalker.examples.files.Request.MakeFolder;
import io.github.skywalker.examples.files.Request.Put;
import io.github.skywalker.examples.files.Request.Read;
import io.github.skywalker.examples.files.Request.SetTenant;
import io.github.skywalker.util.Jvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The tool against the store on three processes. */
@Tag("extended")
@Tag("real-time")
@Timeout(900)
final class UndoPageTest {
  private static final String TIME = "\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z";
  private static final String QUESTION = "Continue? [y/N] y\n";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private Servers servers;
  private Client client;
  private ServiceShards files;

  @BeforeEach
  void start() throws IOException {
    servers = new Servers(directory);
    startAll();
    client = Client.connect(servers.addresses.split(","));
    client.shards("files").create("files", 4, 3).join();
    files = Request.SERVICE.on(client.shards("files")).withTimeout(Duration.ofMinutes(5));
    for (String tenant : List.of("acme", "globex")) {
      files.call(new SetTenant(tenant, 1_000_000, Duration.ofDays(1))).join();
      files.call(new MakeFolder(tenant, "/docs")).join();
      files.call(new Put(tenant, "/docs/plan", "ann", "Ship it".getBytes(UTF_8))).join();
    }
  }

  private void startAll() throws IOException {
    for (int node = 0; node < 3; node++) {
      servers.start(node);
    }
    servers.awaitReady();
  }

  @AfterEach
  void stop() {
    client.close();
    servers.close();
  }

  private Process startTool(String line) throws Exception {
    // By its name, because only the tool's command line is an interface for users.
    return Jvm.of(Class.forName("io.github.skywalker.paxos.tool.Main"))
        .arguments(List.of(line.split(" ")))
        .arguments(servers.adminOptions())
        .builder()
        .redirectError(directory.resolve("tool.log").toFile())
        .start();
  }

  private String skywalker(String line) throws Exception {
    Process tool = startTool(line);
    String output = new String(tool.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, tool.waitFor(), output + Files.readString(directory.resolve("tool.log")));
    return output;
  }

  /** Returns the time of the oldest command in the output of {@code history}. */
  private static String oldestTimeIn(String history) {
    return Pattern.compile("(?m)^" + TIME).matcher(history).results().toList().getLast().group();
  }

  private static String withoutNumbers(String text) {
    return text.replaceAll(TIME, "T").replaceAll("\\d[\\d.]*", "N").replaceAll(" +", " ");
  }

  @Test
  void theCommandsOfTheManualFindTheTenantAndGetItsFolderBack() throws Exception {
    files.call(new Delete("acme", "/docs/plan")).join();
    files.call(new Delete("acme", "/docs")).join();
    for (int i = 0; i < 300; i++) {
      var _ = files.query(new ListFolder("acme", "/docs", "")).exceptionally(_ -> List.of()).join();
    }
    files.call(new Put("globex", "/docs/later", "bob", new byte[1])).join();
    String page = Files.readString(Path.of("../../api/docs/undo.md"));
    String shown = page.substring(page.indexOf("$ skywalker"), page.indexOf("```\n"));

    StringBuilder printed = new StringBuilder();
    Matcher commands = Pattern.compile("(?m)^\\$ skywalker (.*)").matcher(shown);
    int count = 0;
    for (String output = ""; commands.find(); count++) {
      String line = commands.group(1);
      if (line.startsWith("restore-key")) {
        line = line.replaceFirst(TIME, oldestTimeIn(output)) + " --yes";
      }
      output = skywalker(line);
      printed.append(commands.group()).append('\n').append(output);
    }

    assertTrue(count <= 5);
    assertEquals(withoutNumbers(shown.replace(QUESTION, "")), withoutNumbers(printed.toString()));
    assertEquals("Ship it", new String(files.query(new Read("acme", "/docs/plan")).join(), UTF_8));
    assertEquals(1, files.query(new ListOwned("acme", "ann", "")).join().size());
    assertEquals(2, files.query(new ListFolder("globex", "/docs", "")).join().size());
  }

  @Test
  void aDeletedTenantComesBackAlthoughAllProcessesAreKilledBeforeAndDuringTheRestore()
      throws Exception {
    int count = 8000;
    for (int from = 0; from < count; from += 500) {
      IntStream.range(from, from + 500)
          .mapToObj(i -> files.call(new Put("acme", "/docs/" + i, "bob", new byte[10])))
          .toList()
          .forEach(CompletableFuture::join);
    }
    Request.Tenant before = files.query(new GetTenant("acme")).join();
    files.call(new Request.DeleteTenant("acme")).join();
    IntStream.range(0, 3).forEach(servers::kill);
    startAll();
    String time = oldestTimeIn(skywalker("history files acme --command DeleteTenant"));

    Process tool = startTool("restore-key files acme --yes --before " + time);
    try (BufferedReader _ = tool.inputReader()) {
      servers.await("the decision", () -> servers.hasHistory("acme", "restore-key"));
      tool.destroyForcibly().onExit().join();
      IntStream.range(0, 3).forEach(servers::kill);
    }
    startAll();

    servers.await(
        "the tenant",
        () -> files.query(new GetTenant("acme")).handle((found, _) -> before.equals(found)).join());
    Request.Sums sums =
        files.queryAll(new Request.Audit("acme")).join().stream()
            .reduce(Request.Sums.ZERO, Request.Sums::plus);
    assertEquals(
        new Request.Sums(count + 1, 0, 0, before.used(), before.used(), before.used()), sums);
    servers.assertNoErrorIsLogged();
  }
}
