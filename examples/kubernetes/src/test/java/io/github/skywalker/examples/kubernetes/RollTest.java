package io.github.skywalker.examples.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.github.skywalker.util.Await;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code roll} and {@code kubectl} against a scripted API server with one outdated pod. */
@Tag("extended")
@Tag("real-time")
final class RollTest {
  private static final String PODS = "/api/v1/namespaces/default/pods";

  @TempDir Path directory;
  private HttpServer api;
  private @Nullable Process roll;
  private final AtomicInteger questions = new AtomicInteger();
  private volatile String adminPort = "db-0:9001";
  private volatile int status = 200;
  private volatile String disputes = "0";
  private volatile boolean isReady = true;
  private volatile boolean isRunning = true;
  private volatile boolean isEvicted;

  @BeforeEach
  void startApiServer() throws IOException {
    api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    api.createContext("/", this::answer);
    api.start();
    assumeTrue(
        Stream.of(System.getenv("PATH").split(File.pathSeparator, 0))
            .anyMatch(each -> Files.isExecutable(Path.of(each, "kubectl"))),
        "The test needs kubectl");
  }

  @AfterEach
  void stop() {
    if (roll != null) {
      roll.descendants().forEach(ProcessHandle::destroy);
      roll.destroy();
    }
    api.stop(0);
  }

  private void answer(HttpExchange call) throws IOException {
    String path = call.getRequestURI().getPath();
    if (call.getRequestURI().toString().equals(PODS + "/" + adminPort + "/proxy/health/disputes")) {
      send(call, status, "text/plain", disputes + "\n");
      questions.incrementAndGet();
    } else if (path.contains("/proxy/")) {
      send(call, 503, "text/plain", "connection refused");
    } else {
      isEvicted |= path.equals(PODS + "/db-0/eviction");
      send(call, 200, "application/json", resource(path).replace('\'', '"'));
    }
  }

  private String resource(String path) {
    return switch (path) {
      case "/api" -> "{'kind': 'APIVersions', 'versions': ['v1']}";
      case "/apis" ->
          """
          {'kind': 'APIGroupList', 'groups': [
            {'name': 'apps', 'versions': [{'groupVersion': 'apps/v1', 'version': 'v1'}]}]}\
          """;
      case "/api/v1" -> kindIn("v1", "pod", "Pod");
      case "/apis/apps/v1" -> kindIn("apps/v1", "statefulset", "StatefulSet");
      case "/apis/apps/v1/namespaces/default/statefulsets/db" ->
          """
          {'apiVersion': 'apps/v1', 'kind': 'StatefulSet',
           'metadata': {'name': 'db', 'namespace': 'default', 'uid': 'set', 'generation': 2},
           'spec': {'replicas': 1, 'updateStrategy': {'type': 'OnDelete'},
                    'selector': {'matchLabels': {'app': 'db'}}},
           'status': {'observedGeneration': 2, 'updateRevision': 'new'}}\
          """;
      case PODS ->
          """
          {'apiVersion': 'v1', 'kind': 'PodList', 'items': [
            {'metadata': {'name': 'db-0', 'uid': 'pod', 'ownerReferences': [{'uid': 'set'}],
                          'labels': {'controller-revision-hash': '%s'}},
             'status': {'conditions': [{'type': 'Ready', 'status': '%s'}],
                        'containerStatuses': [{'state': {'%s': {'reason': 'test'}}}]}}]}\
          """
              .formatted(
                  isEvicted ? "new" : "old",
                  isReady || isEvicted ? "True" : "False",
                  isRunning ? "running" : "waiting");
      default -> "{}";
    };
  }

  private static String kindIn(String version, String name, String kind) {
    return """
    {'kind': 'APIResourceList', 'groupVersion': '%s', 'resources': [
      {'name': '%ss', 'singularName': '%2$s', 'namespaced': true, 'kind': '%s'}]}\
    """
        .formatted(version, name, kind);
  }

  private static void send(HttpExchange call, int code, String type, String text)
      throws IOException {
    try (call) {
      call.getRequestBody().readAllBytes();
      byte[] body = text.getBytes(UTF_8);
      call.getResponseHeaders().set("Content-Type", type);
      call.sendResponseHeaders(code, body.length);
      call.getResponseBody().write(body);
    }
  }

  private Process start(String... options) throws IOException {
    List<String> words = new ArrayList<>(List.of("bash", "roll", "db"));
    words.addAll(List.of(options));
    words.add("--server=http://127.0.0.1:" + api.getAddress().getPort());
    words.add("--cache-dir=" + directory);
    words.add("--kubeconfig=" + Files.createFile(directory.resolve("config")));
    roll =
        new ProcessBuilder(words)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile())
            .start();
    return roll;
  }

  private String output() throws IOException {
    return Files.readString(directory.resolve("output"));
  }

  private void assertEnds(Process process) throws Exception {
    assertTrue(process.waitFor(60, TimeUnit.SECONDS), output());
    assertEquals(0, process.exitValue(), output());
    assertTrue(isEvicted, output());
  }

  private void assertWaits(String advice) throws Exception {
    Await.seconds(60).until(() -> questions.get() >= 2 || isEvicted);
    assertFalse(isEvicted, output());
    assertTrue(output().contains(advice), output());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPodWithARunningReplicaInDisputeIsRestartedOnlyAfterTheDecision(boolean ready)
      throws Exception {
    isReady = ready;
    disputes = "2";
    Process process = start();
    assertWaits("resolve-dispute");

    disputes = "0";

    assertEnds(process);
  }

  @Test
  void anAdminPortWithHttpsNeedsNoOption() throws Exception {
    adminPort = "https:db-0:9001";
    assertEnds(start());
  }

  @Test
  void theOperatorCanIgnoreADispute() throws Exception {
    disputes = "1";
    assertEnds(start("--ignore-disputes"));
  }

  @Test
  void aPodThatCannotBeAskedIsRestartedOnlyWhenNothingRunsInIt() throws Exception {
    isReady = false;
    adminPort = "https:db-0:9443";
    status = 503;
    Process process = start("--admin-port=https:9443");
    assertWaits("pods/proxy");

    isRunning = false;

    assertEnds(process);
  }

  @ParameterizedTest
  @ValueSource(ints = {404, 421})
  void aReadyPodThatRefusesTheQuestionIsNotRestarted(int refusal) throws Exception {
    status = refusal;
    disputes = "This server has no such address.";
    start();
    assertWaits("--ignore-disputes");
  }
}
