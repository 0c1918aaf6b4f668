package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.journey.client.Servers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a cluster of processes with the commands that a user has. */
@Tag("extended")
@Tag("real-time")
class ClusterProcessesTest {

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aClusterWorksWithoutAKilledNodeWhichCatchesUpAfterARestart(boolean isManaged)
      throws Exception {
    try (LocalCluster cluster = new LocalCluster(directory, null, isManaged)) {
      Process process = cluster.start();
      Process back;
      try (Servers servers = cluster.servers()) {
        cluster.put(servers, "before");

        int master = cluster.masterOf(servers, 1);
        cluster.kill(master);
        cluster.put(servers, "without");
        cluster.expect(servers, "before");

        back = cluster.startNode(master);
        cluster.put(servers, "after");
        cluster.awaitCaughtUp(servers, master);
        for (String key : List.of("before", "without", "after")) {
          cluster.expect(servers, key);
        }
      }

      process.destroy();
      assertTrue(process.waitFor(60, TimeUnit.SECONDS), "the cluster does not stop");
      for (Map.Entry<Integer, ProcessHandle> node : cluster.nodes().entrySet()) {
        assertFalse(node.getValue().isAlive(), "node " + node.getKey() + " is still running");
      }
      back.destroy();
      back.waitFor();

      cluster.start();
      try (Servers servers = cluster.servers()) {
        for (String key : List.of("before", "without", "after")) {
          cluster.expect(servers, key);
        }
      }
    }
  }

  @Test
  void thePrintedOptionsForRedisCanBeUsedInAShell() {
    TlsOptions tls =
        new TlsOptions(Path.of("/my keys/a.pem"), Path.of("/k.pem"), Path.of("/c'.pem"));
    assertEquals(
        " --tls --cert '/my keys/a.pem' --key /k.pem --cacert '/c'\\''.pem'",
        JourneyCluster.redisOptions(tls));
    assertEquals("", JourneyCluster.redisOptions(null));
  }

  @Test
  void nodesStopWhenTheProcessThatStartedThemIsKilled() throws Exception {
    try (LocalCluster cluster = new LocalCluster(directory, null, true)) {
      cluster.start().destroyForcibly();
      for (ProcessHandle node : cluster.nodes().values()) {
        node.onExit().get(60, TimeUnit.SECONDS);
      }
    }
  }
}
