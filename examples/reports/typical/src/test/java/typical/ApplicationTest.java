package typical;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three workers, each with another kind of scheduler, from their first start to their stop. */
class ApplicationTest {
  private static final String JDK = System.getProperty("java.home");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final List<String> addresses =
      Stream.generate(() -> "127.0.0.1:" + FreePorts.find()).limit(3).toList();
  private final List<Worker> all = new ArrayList<>();

  @AfterEach
  void kill() throws InterruptedException {
    for (Worker worker : all) {
      worker.kill();
    }
  }

  private Worker node(String name, String jdk, String... properties) {
    Jvm jvm =
        Jvm.of(
            Application.class,
            "--skywalker.join=" + String.join(",", addresses),
            "--skywalker.address=" + addresses.get(all.size()),
            "--skywalker.data-directory=data-" + name,
            "--skywalker.coordination.lease=10m"); // Only a hand-over gives a successor in time.
    Worker worker = new Worker(name, directory, jdk, jvm.arguments(List.of(properties)));
    all.add(worker);
    return worker;
  }

  @Test
  void theStarterChangesNoAnswerAndNoShutdownLetsJobsOverlap() throws Exception {
    Map<String, String> expected = answersWithoutStarter();
    Worker pooled = node("pooled", JDK);
    Worker awaiting =
        node(
            "awaiting",
            JDK,
            "--spring.task.scheduling.shutdown.await-termination=true",
            "--spring.task.scheduling.shutdown.await-termination-period=1m");
    Worker virtual = node("virtual", JDK, "--spring.threads.virtual.enabled=true");

    for (Worker worker : all) {
      worker.start();
    }
    for (Worker worker : all) {
      worker.awaitUp("readiness");
      worker.awaitUp("skywalker");
      worker.awaitUp("skywalkerLiveness");
      assertEquals(expected, answersOf(worker), worker.name);
      String meter =
          worker.get(worker.management, "/actuator/metrics/skywalker.groups.broken", true);
      assertTrue(meter.startsWith("200"), meter);
    }

    restartDuringJob(virtual, pooled, "election");
    restartDuringJob(virtual, pooled, "lock");
    restartDuringJob(virtual, pooled, "shedlock");
    restartDuringJob(awaiting, virtual, "election");
    stopDuringJob(pooled, awaiting, "shedlock");

    all.forEach(Worker::stop);
    List<String> warnings = new ArrayList<>();
    for (Worker worker : all) {
      worker.awaitExit();
      warnings.addAll(worker.lines(" (WARN|ERROR) |(Managed|Node)Options"));
    }

    pooled.start(); // Without a majority.
    pooled.awaitUp("readinessState");
    assertEquals("503 {\"status\":\"OUT_OF_SERVICE\"}", pooled.get(pooled.web, "/readyz", false));
    assertEquals("", String.join("\n", warnings));
  }

  @Test
  void aStartWithTheCodeOfAotProcessingHasTheIndicatorsAndKeepsItsRole() throws Exception {
    Worker node = processed("node", "--skywalker.client=false");
    node.start();
    node.awaitUp("readinessState");
    assertEquals("503 {\"status\":\"OUT_OF_SERVICE\"}", node.get(node.web, "/readyz", false));
    node.awaitUp("skywalkerLiveness");

    Worker client = processed("client", "--skywalker.client=true");
    client.start();
    client.awaitExit();
    assertFalse(client.lines("AOT processing has built this application as a node").isEmpty());
  }

  private Worker processed(String name, String property) {
    Jvm jvm =
        Jvm.of(
                Application.class,
                "--skywalker.join=" + String.join(",", addresses),
                "--skywalker.address=" + addresses.get(all.size()),
                "--skywalker.data-directory=data-" + name,
                property)
            .options("-Dspring.aot.enabled=true");
    Worker worker = new Worker(name, directory, JDK, jvm);
    all.add(worker);
    return worker;
  }

  private Map<String, String> answersWithoutStarter() throws Exception {
    String classPath =
        Stream.of(Jvm.CLASS_PATH.split(File.pathSeparator, -1))
            .filter(entry -> !new File(entry).getName().startsWith("skywalker-"))
            .collect(Collectors.joining(File.pathSeparator));
    Worker plain =
        new Worker("plain", directory, JDK, Jvm.of(Application.class).classPath(classPath));
    try {
      plain.start();
      plain.awaitUp("readiness");
      assertEquals("200 hello", plain.get(plain.web, "/hello", true));
      assertTrue(plain.get(plain.web, "/hello", false).startsWith("401"));
      assertTrue(plain.get(plain.management, "/actuator/health/skywalker", true).startsWith("404"));
      return answersOf(plain);
    } finally {
      plain.kill();
    }
  }

  private static Map<String, String> answersOf(Worker worker) throws IOException {
    Map<String, String> answers = new TreeMap<>();
    answers.put("health", worker.get(worker.management, "/actuator/health", false));
    for (String path :
        List.of(
            "/hello",
            "/missing",
            "/readyz",
            "/livez",
            "/actuator/info",
            "/actuator/health/db",
            "/actuator/health/readiness",
            "/actuator/health/liveness")) {
      int port = path.startsWith("/actuator") ? worker.management : worker.web;
      answers.put(path, worker.get(port, path, false));
      answers.put(path + " with the password", worker.get(port, path, true));
    }
    answers.replaceAll(
        (path, answer) -> answer.replaceAll("\"(timestamp|requestId)\":\"[^\"]*\"", ""));
    return answers;
  }

  private void restartDuringJob(Worker leaving, Worker next, String protection) throws Exception {
    stopDuringJob(leaving, next, protection);
    leaving.start();
    leaving.awaitUp("readiness");
  }

  private void stopDuringJob(Worker leaving, Worker next, String protection) throws Exception {
    String job = leaving.name + "-" + protection;
    Path steps = Files.createFile(directory.resolve(job));
    List<String> expected =
        List.of(
            leaving.name + " begins",
            leaving.name + " ends",
            next.name + " begins",
            next.name + " ends");
    order(leaving, protection + " " + job);
    Await.slowly(60, job).until(() -> Files.readAllLines(steps), expected.subList(0, 1)::equals);
    order(next, protection + " " + job);

    leaving.stop();
    // That outlasts the shutdown of the web servers, and some attempts of the next worker.
    Await.slowly(20, job)
        .during(Duration.ofSeconds(8))
        .until(() -> Files.readAllLines(steps), expected.subList(0, 1)::equals);
    Files.createFile(directory.resolve(job + ".end"));
    Await.slowly(60, job).until(() -> Files.readAllLines(steps), expected::equals);
    leaving.awaitExit();

    order(leaving, "");
    order(next, "");
  }

  private void order(Worker worker, String text) throws IOException {
    Files.writeString(directory.resolve("order-" + worker.name), text);
  }
}
