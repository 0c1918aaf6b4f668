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

/** Three instances, each with another kind of scheduler, from their first start to their stop. */
class ApplicationTest {
  private static final String JDK = System.getProperty("java.home");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final List<String> addresses =
      Stream.generate(() -> "127.0.0.1:" + FreePorts.find()).limit(3).toList();
  private final List<Instance> all = new ArrayList<>();

  @AfterEach
  void kill() throws InterruptedException {
    for (Instance instance : all) {
      instance.kill();
    }
  }

  private Instance node(String name, String jdk, String... properties) {
    Jvm jvm =
        Jvm.of(
            Application.class,
            "--skywalker.join=" + String.join(",", addresses),
            "--skywalker.address=" + addresses.get(all.size()),
            "--skywalker.data-directory=data-" + name,
            "--skywalker.coordination.lease=10m"); // Only a hand-over gives a successor in time.
    Instance instance = new Instance(name, directory, jdk, jvm.arguments(List.of(properties)));
    all.add(instance);
    return instance;
  }

  @Test
  void theStarterChangesNoAnswerAndNoShutdownLetsJobsOverlap() throws Exception {
    Map<String, String> expected = answersWithoutStarter();
    Instance pooled = node("pooled", JDK);
    Instance awaiting =
        node(
            "awaiting",
            JDK,
            "--spring.task.scheduling.shutdown.await-termination=true",
            "--spring.task.scheduling.shutdown.await-termination-period=1m");
    Instance virtual =
        node("virtual", System.getProperty("newer.jdk"), "--spring.threads.virtual.enabled=true");

    for (Instance instance : all) {
      instance.start();
    }
    for (Instance instance : all) {
      instance.awaitUp("readiness");
      instance.awaitUp("skywalker");
      instance.awaitUp("skywalkerLiveness");
      assertEquals(expected, answersOf(instance), instance.name);
      String meter =
          instance.get(instance.management, "/actuator/metrics/skywalker.groups.broken", true);
      assertTrue(meter.startsWith("200"), meter);
    }

    restartDuringJob(virtual, pooled, "election");
    restartDuringJob(virtual, pooled, "lock");
    restartDuringJob(virtual, pooled, "shedlock");
    restartDuringJob(awaiting, virtual, "election");
    stopDuringJob(pooled, awaiting, "shedlock");

    all.forEach(Instance::stop);
    List<String> warnings = new ArrayList<>();
    for (Instance instance : all) {
      instance.awaitExit();
      warnings.addAll(instance.lines(" (WARN|ERROR) |(Managed|Node)Options"));
    }

    pooled.start(); // Without a majority.
    pooled.awaitUp("readinessState");
    assertEquals("503 {\"status\":\"OUT_OF_SERVICE\"}", pooled.get(pooled.web, "/readyz", false));
    assertEquals("", String.join("\n", warnings));
  }

  @Test
  void aStartWithTheCodeOfAotProcessingHasTheIndicatorsAndKeepsItsRole() throws Exception {
    Instance node = processed("node", "--skywalker.client=false");
    node.start();
    node.awaitUp("readinessState");
    assertEquals("503 {\"status\":\"OUT_OF_SERVICE\"}", node.get(node.web, "/readyz", false));
    node.awaitUp("skywalkerLiveness");

    Instance client = processed("client", "--skywalker.client=true");
    client.start();
    client.awaitExit();
    assertFalse(client.lines("AOT processing has built this application as a node").isEmpty());
  }

  private Instance processed(String name, String property) {
    Jvm jvm =
        Jvm.of(
                Application.class,
                "--skywalker.join=" + String.join(",", addresses),
                "--skywalker.address=" + addresses.get(all.size()),
                "--skywalker.data-directory=data-" + name,
                property)
            .options("-Dspring.aot.enabled=true");
    Instance instance = new Instance(name, directory, JDK, jvm);
    all.add(instance);
    return instance;
  }

  private Map<String, String> answersWithoutStarter() throws Exception {
    String classPath =
        Stream.of(Jvm.CLASS_PATH.split(File.pathSeparator, -1))
            .filter(entry -> !new File(entry).getName().startsWith("skywalker-"))
            .collect(Collectors.joining(File.pathSeparator));
    Instance plain =
        new Instance("plain", directory, JDK, Jvm.of(Application.class).classPath(classPath));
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

  private static Map<String, String> answersOf(Instance instance) throws IOException {
    Map<String, String> answers = new TreeMap<>();
    answers.put("health", instance.get(instance.management, "/actuator/health", false));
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
      int port = path.startsWith("/actuator") ? instance.management : instance.web;
      answers.put(path, instance.get(port, path, false));
      answers.put(path + " with the password", instance.get(port, path, true));
    }
    answers.replaceAll(
        (path, answer) -> answer.replaceAll("\"(timestamp|requestId)\":\"[^\"]*\"", ""));
    return answers;
  }

  private void restartDuringJob(Instance leaving, Instance next, String protection)
      throws Exception {
    stopDuringJob(leaving, next, protection);
    leaving.start();
    leaving.awaitUp("readiness");
  }

  private void stopDuringJob(Instance leaving, Instance next, String protection) throws Exception {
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
    // That outlasts the shutdown of the web servers, and some attempts of the next instance.
    Await.slowly(20, job)
        .during(Duration.ofSeconds(8))
        .until(() -> Files.readAllLines(steps), expected.subList(0, 1)::equals);
    Files.createFile(directory.resolve(job + ".end"));
    Await.slowly(60, job).until(() -> Files.readAllLines(steps), expected::equals);
    leaving.awaitExit();

    order(leaving, "");
    order(next, "");
  }

  private void order(Instance instance, String text) throws IOException {
    Files.writeString(directory.resolve("order-" + instance.name), text);
  }
}
