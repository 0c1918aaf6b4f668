package io.github.skywalker.examples.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.skywalker.util.CiScripts;
import io.github.skywalker.util.Jvm;
import java.io.BufferedReader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes each manifest through a rollout, a drained host and scaling, under load. Each {@link
 * Scenario} has namespaces of its own, from which it reaches no other network.
 */
@Tag("long")
@Tag("real-time")
@Timeout(1200)
@EnabledOnOs(OS.LINUX)
final class ControlPlaneTest {
  private static final List<String> ISOLATED =
      List.of("unshare", "--net", "--mount", "--pid", "--mount-proc", "--kill-child");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void theDeploymentOfReportsLosesNothing() throws Exception {
    run("deployment");
  }

  @Test
  void theStatefulSetOfReportsLosesNothing() throws Exception {
    run("statefulset");
  }

  @Test
  void theStatefulSetOfTheLedgerLosesNothing() throws Exception {
    run("ledger");
  }

  @Test
  void aRolloutLeavesThePodsOfOtherStatefulSets() throws Exception {
    run("zones");
  }

  @Test
  void aRolloutWaitsForTheEndOfADispute() throws Exception {
    run("dispute");
  }

  @Test
  void theManifestsReplaceStatefulSetsWithARollingUpdate() throws Exception {
    run("strategy");
  }

  private void run(String name) throws Exception {
    String check = String.join(" ", ISOLATED) + " ip link add pods type bridge";
    assumeTrue(
        new ProcessBuilder("sh", "-c", check).start().waitFor() == 0,
        "The test needs root, namespaces, and the programs unshare and ip");
    String programs = CiScripts.pathFrom("rare-programs", "kubernetes");
    Process scenario =
        Jvm.of(Scenario.class, name, programs, directory)
            .options(
                "-XX:-UsePerfData", // Its file is named after the process id, which is always 1.
                "-Djdk.net.hosts.file=" + Kubelet.HOSTS,
                "-Dsun.net.inetaddr.ttl=1",
                "-Dsun.net.inetaddr.negative.ttl=0")
            .wrapper(ISOLATED)
            .builder()
            .redirectErrorStream(true)
            .start();
    try {
      BufferedReader output = scenario.inputReader();
      // Another thread reads, so that the timeout can interrupt this one.
      CompletableFuture.runAsync(() -> output.lines().forEach(System.out::println)).get();
      assertEquals(0, scenario.waitFor(), "See the output, and the logs in " + directory);
    } finally {
      scenario.destroyForcibly().waitFor();
    }
  }
}
