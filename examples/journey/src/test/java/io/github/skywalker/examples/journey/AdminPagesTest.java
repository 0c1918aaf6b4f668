package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.service.cluster.AdminPages;
import io.github.skywalker.examples.service.cluster.ClusterPlan;
import io.github.skywalker.util.FreePorts;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The admin pages that the command line starts. */
@Tag("extended")
@Tag("real-time")
final class AdminPagesTest {

  @TempDir Path directory;

  private final HttpClient http = HttpClient.newHttpClient();

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void eachNodeOfALocalClusterHasAPageWithActions() throws Exception {
    try (LocalCluster cluster = new LocalCluster(directory, null, true)) {
      cluster.start();
      String token = Files.readString(directory.resolve("admin-token")).strip();
      for (int node = 1; node <= 3; node++) {
        cluster.awaitLogged(node, "has an admin page on");
        String page =
            "http://127.0.0.1:" + (cluster.plan().basePort() + AdminPages.PORT_OFFSET + node - 1);
        assertTrue(send(HttpRequest.newBuilder(URI.create(page))).body().contains("<title>"));
        HttpRequest.Builder action =
            HttpRequest.newBuilder(URI.create(page + "/actions/balance"))
                .POST(HttpRequest.BodyPublishers.noBody());
        assertEquals(401, send(action).statusCode());
        assertEquals(200, send(action.header("Authorization", "Bearer " + token)).statusCode());
      }
    }
  }

  @Test
  void aNodeWhosePortIsInUseHasNoPage() throws Exception {
    int base = FreePorts.findBase(0, 1, 1500, 1501);
    ClusterPlan plan =
        JourneyCluster.plan(
            directory,
            OptionalInt.of(2),
            OptionalInt.empty(),
            OptionalInt.of(base),
            false,
            false,
            null);
    try (ServerSocket other = new ServerSocket()) {
      other.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), base + 1500));
      AdminPages pages = new AdminPages(plan);
      assertEquals("-", pages.show(1));
      assertEquals(List.of(), pages.words(1));
      assertEquals("http://127.0.0.1:" + (base + 1501), pages.show(2));
    }
    Path token = directory.resolve("admin-token");
    if (!OS.WINDOWS.isCurrentOs()) {
      assertEquals(
          "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(token)));
    }
    String first = Files.readString(token);
    var again = new AdminPages(plan);
    assertEquals(first, Files.readString(token), again.explain());
  }

  /** Returns the error of a server that does not start. */
  private String error(String... options) {
    CommandLine program = Main.program();
    StringWriter err = new StringWriter();
    program.setErr(new PrintWriter(err, true));
    String data = directory.resolve("data").toString();
    String[] words = {"server", "--id", "1", "--members", "1=127.0.0.1:7001", "--data", data};
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of(options));
    assertEquals(1, program.execute(all.toArray(String[]::new)));
    return err.toString();
  }

  @Test
  void wrongOptionsAreRefusedBeforeTheNodeStarts() throws Exception {
    assertTrue(error("--admin-port", "70000").contains("got \"70000\""));
    assertTrue(error("--admin-port", "host:x").contains("PORT or HOST:PORT"));
    assertTrue(error("--admin-read-token-file", "x").contains("-token-file needs --admin-port"));
    assertTrue(error("--admin-host-names", "x").contains("--admin-host-names needs --admin-port"));
    Path token = Files.writeString(directory.resolve("short"), "secret");
    String weak = error("--admin-port", "9001", "--admin-token-file", token.toString());
    assertTrue(weak.startsWith(token + ": The token"), weak);
    assertTrue(Files.notExists(directory.resolve("data")));
  }
}
