package io.github.skywalker.examples.files;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/** Three processes of the server. Each one ends by a kill. */
final class Servers implements AutoCloseable {
  private static final String TOKEN = "0123456789abcdef0123456789abcdef";

  private final int basePort = FreePorts.findBase(0, 1, 2, 100, 101, 102);
  final String addresses =
      IntStream.range(0, 3)
          .mapToObj(node -> "127.0.0.1:" + (basePort + node))
          .collect(joining(","));
  private final Map<Integer, Process> processes = new HashMap<>();
  private final HttpClient http = HttpClient.newHttpClient();
  private final Path directory;

  Servers(Path directory) throws IOException {
    this.directory = directory;
    Files.writeString(directory.resolve("token"), TOKEN);
  }

  void start(int node) throws IOException {
    Jvm jvm =
        Jvm.of(Main.class, "--nodes", addresses, "serve", basePort + node)
            .options("-DLOG_LEVEL=WARN");
    processes.put(node, jvm.start(logOf(node)));
  }

  void kill(int node) {
    requireNonNull(processes.remove(node)).destroyForcibly().onExit().join();
  }

  void awaitReady() {
    for (int node = 0; node < 3; node++) {
      HttpRequest probe = request(node, "/health/ready").build();
      await(probe.toString(), () -> send(probe).statusCode() == 200);
    }
  }

  /** Waits for a condition. Throws if a process has ended by itself. */
  void await(String what, Callable<Boolean> condition) {
    Await.slowly(600, what)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> !areAllAlive() || condition.call());
    assertTrue(areAllAlive(), "A server has ended; see the logs in " + directory);
  }

  private boolean areAllAlive() {
    return processes.values().stream().allMatch(Process::isAlive);
  }

  /** Begins or continues a split, and returns whether it has ended. Waits while it is refused. */
  boolean split(int count) {
    HttpRequest split =
        request(0, "/operations/split-shards?name=files&count=" + count)
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    AtomicBoolean hasEnded = new AtomicBoolean();
    await(
        "a split",
        () -> {
          HttpResponse<String> response = send(split);
          assertTrue(Set.of(200, 503, 504).contains(response.statusCode()), response.body());
          hasEnded.set(!response.body().contains("\"awaits\""));
          return response.statusCode() == 200;
        });
    return hasEnded.get();
  }

  /** Returns the options with which the tool reaches the servers. */
  List<String> adminOptions() {
    return List.of(
        "--admin=127.0.0.1:" + (basePort + 100),
        "--admin-token-file=" + directory.resolve("token"));
  }

  /** Returns whether the history of a tenant has a command. */
  boolean hasHistory(String tenant, String command) throws IOException, InterruptedException {
    String path = "/data/history?name=files&key=" + tenant + "&command=" + command;
    return send(request(0, path).POST(HttpRequest.BodyPublishers.noBody()).build())
        .body()
        .contains(command);
  }

  /** Different digests are such an error. */
  void assertNoErrorIsLogged() throws IOException {
    for (int node = 0; node < 3; node++) {
      String log = Files.readString(logOf(node));
      assertFalse(log.contains(" ERROR "), log);
    }
  }

  private Path logOf(int node) {
    return directory.resolve("node-" + node + ".log");
  }

  private HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
    return http.send(request, HttpResponse.BodyHandlers.ofString());
  }

  private HttpRequest.Builder request(int node, String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (basePort + 100 + node) + path))
        .header("Authorization", "Bearer " + TOKEN)
        .timeout(Duration.ofSeconds(60));
  }

  @Override
  public void close() {
    List.copyOf(processes.keySet()).forEach(this::kill);
    http.close();
  }
}
