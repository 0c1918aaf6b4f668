package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.Router;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.client.Shell;
import io.github.skywalker.examples.journey.client.ShellCommands;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the life of a cluster with real processes and under load. A node is down until the other
 * nodes have deleted the part of the log that it lacks. Then every node is replaced.
 */
@Tag("long")
@Tag("real-time")
class LifetimeTest {

  @TempDir Path directory;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  void aRestartedNodeAndThreeNewNodesCatchUpUnderLoadAndNoRequestFails() throws Exception {
    try (ServerProcesses processes = new ServerProcesses(directory, 6)) {
      for (int node = 1; node <= 3; node++) {
        processes.start(node, "--members", processes.joined(1, 2, 3));
      }
      try (Load load = new Load(processes.addresses(1, 2, 3));
          Servers servers = new Servers(processes.addresses(1, 2, 3), RedisClient::connect)) {
        ClusterState state = new ClusterState(processes, servers);
        processes.await("a first write", () -> load.written() > 0);

        load.use(processes.addresses(1, 2));
        long known = state.applied(3);
        processes.kill(3);
        processes.await(
            "deletion of the log that node 3 lacks", () -> state.oldestInLogs(1, 2) > known);
        processes.start(3, "--members", processes.joined(1, 2, 3));
        state.awaitCaughtUp(3, 1);

        for (int oldNode = 1; oldNode <= 3; oldNode++) {
          replace(processes, servers, load, oldNode);
        }

        long written = load.written();
        processes.await("writes on the new nodes", () -> load.written() > written + 100);
        load.stop();
        assertEquals(List.of(), load.failures());
        state.assertEqual(4, 5, 6);
        load.assertThere(servers);
      }
    }
  }

  /**
   * Replaces a node as an operator does: starts the new node, replaces the old one, and stops the
   * old one.
   */
  private void replace(ServerProcesses processes, Servers servers, Load load, int oldNode)
      throws Exception {
    int newNode = oldNode + 3;
    String node = processes.member(newNode).toString();
    processes.start(
        newNode,
        "--follow",
        processes.joined(oldNode, oldNode + 1, oldNode + 2),
        "--address",
        "127.0.0.1:" + processes.member(newNode).port());
    ClusterState state = new ClusterState(processes, servers);
    processes.await("report of node " + newNode, () -> !state.report(newNode).isEmpty());
    execute(processes, servers, "add-follower", node);
    execute(processes, servers, "replace-member", Integer.toString(oldNode), node);
    load.use(processes.addresses(oldNode + 1, oldNode + 2, oldNode + 3));
    processes.stop(oldNode);
  }

  private void execute(ServerProcesses processes, Servers servers, String... words) {
    PrintWriter toOut = new PrintWriter(out);
    PrintWriter toErr = new PrintWriter(err);
    Router router = new Router(servers, System::nanoTime, Thread::sleep);
    Shell shell = new Shell(new ShellCommands(servers, router, toOut, toErr), toOut, toErr);
    assertEquals(
        0, shell.execute(List.of(words)), () -> out + "\n" + err + "\n" + processes.logs());
  }
}
