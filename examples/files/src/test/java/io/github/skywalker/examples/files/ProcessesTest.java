package io.github.skywalker.examples.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.client.Client;
import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The store on three processes. */
@Tag("extended")
@Tag("real-time")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class ProcessesTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private Servers servers;

  @BeforeEach
  void start() throws IOException {
    servers = new Servers(directory);
    for (int node = 0; node < 3; node++) {
      servers.start(node);
    }
    servers.awaitReady();
  }

  @AfterEach
  void killAll() {
    servers.close();
  }

  @Test
  void theClientPrintsWhatTheReadmeShows() throws Exception {
    String readme = Files.readString(Path.of("README.md"));
    int start = readme.indexOf("$ files init");
    String shown = readme.substring(start, readme.indexOf("```", start));
    StringBuilder printed = new StringBuilder();
    for (String line : shown.lines().filter(each -> each.startsWith("$ ")).toList()) {
      String input = line.startsWith("$ echo ") ? line.substring(7, line.indexOf(" |")) + "\n" : "";
      printed
          .append(line)
          .append('\n')
          .append(files(line.substring(line.indexOf("files ") + 6), input));
    }

    assertEquals(shown, printed.toString());
    String ofLoad = files("load --seconds 1", "");
    assertTrue(ofLoad.contains("The sums are right"), ofLoad);
  }

  private String files(String arguments, String input) throws Exception {
    Process client =
        Jvm.of(Main.class, "--nodes", servers.addresses)
            .arguments(List.of(arguments.split(" ")))
            .builder()
            .redirectErrorStream(true)
            .start();
    try (OutputStream in = client.getOutputStream()) {
      in.write(input.getBytes(UTF_8));
    }
    String output = new String(client.getInputStream().readAllBytes(), UTF_8);
    assertEquals(output.startsWith("Refused") ? 1 : 0, client.waitFor(), output);
    return output;
  }

  @Test
  void theSumsStayRightFromFourToSixteenShardsUnderLoadAndKills() throws Exception {
    try (Client client = Client.connect(servers.addresses.split(","))) {
      client.shards("files").create("files", 4, 3).join();
      try (Load load = new Load(Request.SERVICE.on(client.shards("files")), 8)) {
        awaitProgress(load);
        int kills = 0;
        for (; kills < 4 && !servers.split(16); kills++) {
          servers.kill(kills % 3);
          awaitProgress(load);
          servers.start(kills % 3);
          servers.awaitReady();
        }
        servers.await("16 shards", () -> load.calls() > 0 && servers.split(16));
        awaitProgress(load);

        assertTrue(kills >= 2, "Each call begins at most one doubling, so each had a kill");
        assertEquals(16, client.shards("files").count().join());
        Load.Report report = load.finish();
        assertTrue(report.isRight() && report.found().files() > 0, report::toString);
        System.out.println(kills + " kills. " + report);
      }
    }
    servers.assertNoErrorIsLogged();
  }

  private void awaitProgress(Load load) throws Exception {
    long before = load.calls();
    servers.await("further calls", () -> load.calls() > before + 200);
  }
}
