package io.github.skywalker.examples.kubernetes;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CountDownLatch;

/**
 * Runs one pod from its start to its deletion, and reports its readiness. The test fails in each
 * case in which a kubelet would kill or restart the container. Thread: any.
 */
final class PodWorker {
  final Json pod;
  final Path log;

  private final ControlPlane api;
  private final int number;
  private final Path directory;
  private final CountDownLatch deleted = new CountDownLatch(1);

  PodWorker(ControlPlane api, Json pod, int number, Path directory) {
    this.api = api;
    this.pod = pod;
    this.number = number;
    this.directory = directory.resolve(number + "-" + pod.name());
    this.log = directory.resolve(number + "-" + pod.name() + ".log");
  }

  void delete() {
    deleted.countDown();
  }

  void run() throws IOException, InterruptedException {
    ProcessBuilder command = Container.create(api, pod, number, directory);
    Process process = command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    report(false);
    probeUntilDeleted(process);
    long peak = peakMemory(process);
    assertTrue(peak < Container.memoryLimit(pod), log + " has used " + peak + " bytes");
    Scenario.note(pod.name() + " stops, and has used " + (peak >> 20) + " MiB");
    process.destroy();
    assertTrue(
        process.waitFor(pod.number("spec.terminationGracePeriodSeconds"), SECONDS),
        "The grace period is over: " + log);
    Container.disconnect(number);
    reportEnd();
  }

  void reportEnd() throws IOException, InterruptedException {
    api.send(
        "DELETE",
        "pods/" + pod.name(),
        "{\"gracePeriodSeconds\": 0, \"preconditions\": {\"uid\": \"%s\"}}"
            .formatted(pod.text("metadata.uid")));
  }

  private void probeUntilDeleted(Process process) throws IOException, InterruptedException {
    Json container = pod.list("spec.containers").get(0);
    Probe startup = new Probe(container, "startupProbe", Container.address(number));
    Probe liveness = new Probe(container, "livenessProbe", Container.address(number));
    Probe readiness = new Probe(container, "readinessProbe", Container.address(number));
    boolean isReady = false;
    while (!deleted.await(100, MILLISECONDS)) {
      assertTrue(process.isAlive(), "The container has ended: " + log);
      if (!startup.isPassing()) {
        startup.runIfDue();
        assertFalse(startup.hasFailed(), "The startup probe has failed: " + log);
        continue;
      }
      liveness.runIfDue();
      assertFalse(liveness.hasFailed(), "The liveness probe has failed: " + log);
      readiness.runIfDue();
      if (readiness.isPassing() != isReady) {
        isReady = !isReady;
        report(isReady);
      }
    }
  }

  private static long peakMemory(Process process) throws IOException {
    return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
        .filter(line -> line.startsWith("VmHWM"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
        .sum();
  }

  void report(boolean isReady) throws IOException, InterruptedException {
    Scenario.note(
        pod.name() + " on " + pod.text("spec.nodeName") + (isReady ? " is ready" : " is unready"));
    api.send(
        "PATCH",
        "pods/" + pod.name() + "/status",
        """
        {"status": {"phase": "Running", "podIP": "%1$s", "podIPs": [{"ip": "%1$s"}],
          "conditions": [{"type": "Ready", "status": "%2$s", "lastTransitionTime": "%3$s"}]}}
        """
            .formatted(
                Container.address(number),
                isReady ? "True" : "False",
                Instant.now().truncatedTo(ChronoUnit.SECONDS)));
  }
}
