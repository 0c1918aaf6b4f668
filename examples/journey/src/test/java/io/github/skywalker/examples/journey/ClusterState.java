package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.protocol.Fields;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Reads the state of the servers of {@link ServerProcesses}, from their reports and keys. */
final class ClusterState {

  private static final int MILLIS = 30_000;

  private final ServerProcesses processes;
  private final Servers servers;

  ClusterState(ServerProcesses processes, Servers servers) {
    this.processes = processes;
    this.servers = servers;
  }

  /** Returns a line for each group; none if the node does not answer. */
  List<Fields> report(int node) {
    try {
      return servers.inspect(processes.address(node), "REPORT");
    } catch (IOException unreachable) {
      return List.of();
    }
  }

  /** Returns the highest instance that a node has applied in any group. */
  long applied(int node) {
    return report(node).stream()
        .mapToLong(line -> number(line, "appliedUpTo"))
        .max()
        .orElse(Long.MAX_VALUE);
  }

  /** Returns the lowest instance in the logs of these nodes. */
  long oldestInLogs(int... nodes) {
    long oldest = Long.MAX_VALUE;
    for (int node : nodes) {
      for (Fields line : report(node)) {
        oldest = Math.min(oldest, number(line, "chosenUpTo") - number(line, "log") + 1);
      }
    }
    return oldest == Long.MAX_VALUE ? 0 : oldest;
  }

  /** Waits until a node has applied what another node has applied now, in each group. */
  void awaitCaughtUp(int node, int other) throws InterruptedException {
    List<Fields> goals = report(other);
    assertEquals(ServerProcesses.GROUPS, goals.size());
    processes.await(
        "node " + node + " to catch up",
        () -> {
          List<Fields> lines = report(node);
          boolean caughtUp = lines.size() == goals.size();
          for (int group = 0; caughtUp && group < lines.size(); group++) {
            caughtUp =
                number(lines.get(group), "appliedUpTo") >= number(goals.get(group), "appliedUpTo");
          }
          return caughtUp;
        });
  }

  private static long number(Fields line, String name) {
    return line.number(name).orElse(0L);
  }

  /** Compares the keys that each server reads from its own state. No client may write meanwhile. */
  void assertEqual(int... nodes) throws IOException {
    // A server may still lag, or show keys that are about to expire.
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    String difference = difference(nodes);
    while (!difference.isEmpty() && System.nanoTime() - end < 0) {
      difference = difference(nodes);
    }
    assertEquals("", difference);
  }

  private String difference(int... nodes) throws IOException {
    List<String> first = dump(nodes[0]);
    assertFalse(first.isEmpty());
    StringBuilder all = new StringBuilder();
    for (int i = 1; i < nodes.length; i++) {
      all.append(KeyDump.difference(first, dump(nodes[i])));
    }
    return all.toString();
  }

  private List<String> dump(int node) throws IOException {
    try (RedisClient client = RedisClient.connect(processes.address(node), MILLIS)) {
      KeyDump.call(client, "READONLY");
      return KeyDump.of(client);
    }
  }
}
