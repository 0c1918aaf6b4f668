package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.paxos.PaxosNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three servers one by one from the last release to this build, and downgrades them again,
 * while clients write and read.
 */
@Tag("upgrade")
class UpgradeTest {

  /** A build of journey. */
  private record Program(String classPath, String version) {}

  private static final Program PRESENT =
      new Program(System.getProperty("java.class.path"), PaxosNode.version());

  private static Program released;

  @TempDir Path directory;

  /** Builds the last release if necessary, which takes minutes. */
  @BeforeAll
  static void findRelease() throws IOException, InterruptedException {
    Path script = Path.of("..", "..", ".ci", "released-build");
    Process build =
        new ProcessBuilder(script.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (BufferedReader output = build.inputReader()) {
      released =
          new Program(output.readLine(), ""); // The last release does not report its version.
    }
    assertEquals(
        0, build.waitFor(), "The last release cannot be built; see the output of the build");
  }

  @Test
  void threeServersAreUpgradedAndDowngradedAndNoRequestFails() throws Exception {
    try (ServerProcesses processes = new ServerProcesses(directory, 3)) {
      for (int node = 1; node <= 3; node++) {
        processes.start(released.classPath(), node, "--members", processes.joined(1, 2, 3));
      }
      try (Load load = new Load(processes.addresses(1, 2, 3));
          Servers servers = new Servers(processes.addresses(1, 2, 3), RedisClient::connect)) {
        ClusterState state = new ClusterState(processes, servers);
        for (int node : List.of(1, 2, 3)) {
          processes.await("node " + node, () -> !state.report(node).isEmpty());
        }
        processes.await("a first write", () -> load.written() > 0);
        for (Program program : List.of(PRESENT, released)) {
          for (int node = 1; node <= 3; node++) {
            restart(processes, state, load, node, program);
          }
        }
        load.stop();
        assertEquals(List.of(), load.failures());
        load.assertThere(servers);
        state.assertEqual(1, 2, 3);
      }
    }
  }

  /**
   * Restarts a node as an operator does: clients use the other nodes until the new program has
   * caught up.
   */
  private static void restart(
      ServerProcesses processes, ClusterState state, Load load, int node, Program program)
      throws Exception {
    int next = node % 3 + 1;
    int last = next % 3 + 1;
    load.use(processes.addresses(next, last));
    processes.stop(node);
    processes.start(program.classPath(), node, "--members", processes.joined(1, 2, 3));
    state.awaitCaughtUp(node, next);
    load.use(processes.addresses(1, 2, 3));
    long written = load.written();
    processes.await("writes with all three", () -> load.written() > written + 100);
    for (Fields line : state.report(node)) {
      assertEquals(program.version(), line.get("libraryVersion").orElse(""));
      assertTrue(line.get("halted").isEmpty(), processes::logs);
    }
  }
}
