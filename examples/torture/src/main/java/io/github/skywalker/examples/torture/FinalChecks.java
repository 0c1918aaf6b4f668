package io.github.skywalker.examples.torture;

import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.MembershipClient;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.fault.NodeRecovery;
import io.github.skywalker.examples.torture.history.OperationKind;
import io.github.skywalker.examples.torture.history.Step;
import io.github.skywalker.examples.torture.node.Command;
import io.github.skywalker.examples.torture.node.NodeAnswer;
import io.github.skywalker.examples.torture.node.NodeClient;
import io.github.skywalker.examples.torture.node.NodeRequest;
import io.github.skywalker.examples.torture.node.NodeStatus;
import io.github.skywalker.examples.torture.workload.Keys;
import io.github.skywalker.examples.torture.workload.Workload;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;

/** The checks after all faults have ended. */
final class FinalChecks {

  /** The time after the last fault within which every node must execute commands again. */
  private static final long BACK_SECONDS = 60;

  /** The time within which all nodes must reach the same state. */
  private static final long EQUAL_SECONDS = 60;

  private static final int ASK_MILLIS = 5000;
  private static final int POLL_MILLIS = 50;
  private static final int MAX_MORE_THREADS = 16;
  private static final int MAX_MORE_FILES = 24;
  private static final long MAX_HEAP_BYTES = 96L << 20;

  private final RunSettings settings;
  private final Cluster cluster;
  private final MembershipClient membership;
  private final NodeRecovery recovery;
  private final Results results;

  FinalChecks(
      RunSettings settings,
      Cluster cluster,
      MembershipClient membership,
      NodeRecovery recovery,
      Results results) {
    this.settings = settings;
    this.cluster = cluster;
    this.membership = membership;
    this.recovery = recovery;
    this.results = results;
  }

  /** The resources that a node uses: the number of threads and of open files. */
  record Measure(int threads, int files) {}

  /** Returns the highest resource use of any node. Called before the first fault. */
  Measure measure() throws IOException {
    int threads = 0;
    int files = 0;
    for (int node : cluster.nodes()) {
      NodeStatus status = status(node, NodeRequest.Verb.MEASURE);
      threads = Math.max(threads, status.threads());
      files = Math.max(files, status.files());
    }
    return new Measure(threads, files);
  }

  private NodeStatus status(int node, NodeRequest.Verb verb) throws IOException {
    return NodeClient.status(cluster.addresses.clients(node), verb, ASK_MILLIS);
  }

  /** Makes all running nodes members of all groups, and removes all others. */
  void correctMembership() throws InterruptedException {
    Set<Integer> removed = new HashSet<>();
    for (NodeStatus status : membership.statuses().values()) {
      for (NodeStatus.Group group : status.groups()) {
        removed.addAll(group.members());
      }
    }
    removed.removeAll(cluster.nodes());
    long millis = TimeUnit.SECONDS.toMillis(BACK_SECONDS);
    for (int node : removed) {
      reportFailure(node, membership.change(node, 0, millis));
    }
    for (int node : cluster.nodes()) {
      reportFailure(node, membership.change(0, node, millis));
    }
  }

  /** Reports a failed membership change. Does nothing if {@code why} is empty. */
  private void reportFailure(int node, String why) {
    if (!why.isEmpty()) {
      results.wrong("the final membership change has failed: node " + node + ", " + why);
    }
  }

  /**
   * Checks that each node executes a command in each group within a minute. Restarts a node on
   * which a group halts in this time. Returns the duration in seconds.
   */
  double awaitCommandsOnAllNodes(long healedNanos) throws IOException, InterruptedException {
    long deadline = healedNanos + TimeUnit.SECONDS.toNanos(BACK_SECONDS);
    for (int node : cluster.nodes()) {
      for (int group = 0; group < settings.groups(); group++) {
        String why;
        do {
          why = execute(node, group);
          if (!why.isEmpty()) {
            Thread.sleep(POLL_MILLIS);
            recovery.restartHalted();
          }
        } while (!why.isEmpty() && System.nanoTime() < deadline);
        if (!why.isEmpty()) {
          results.wrong(
              "node "
                  + node
                  + " does not execute commands in group "
                  + group
                  + " after "
                  + BACK_SECONDS
                  + " s: "
                  + why);
        }
      }
    }
    return (System.nanoTime() - healedNanos) / 1e9;
  }

  private String execute(int node, int group) {
    try (NodeClient client = new NodeClient(cluster.addresses.clients(node), ASK_MILLIS)) {
      Command command = new Command(OperationKind.WRITE, "back-" + node, "yes", "", 0);
      NodeAnswer answer = client.ask(NodeRequest.execute(group, command));
      return answer.type() == Step.Type.OK ? "" : answer.text();
    } catch (IOException disconnected) {
      return String.valueOf(disconnected.getMessage());
    }
  }

  /**
   * Checks that all nodes reach the same state in every group, and that every proposal has been
   * answered once.
   */
  void awaitEqual() throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(EQUAL_SECONDS);
    String difference = difference();
    while (!difference.isEmpty() && System.nanoTime() < deadline) {
      Thread.sleep(POLL_MILLIS);
      difference = difference();
    }
    if (!difference.isEmpty()) {
      results.wrong("after " + EQUAL_SECONDS + " s the nodes have different states: " + difference);
    }
  }

  private String difference() {
    SortedMap<Integer, NodeStatus> statuses = membership.statuses();
    if (!statuses.keySet().equals(cluster.nodes())) {
      return "only " + statuses.keySet() + " of " + cluster.nodes() + " answer";
    }
    NodeStatus first = statuses.values().iterator().next();
    for (NodeStatus status : statuses.values()) {
      if (status.proposals() != status.callbacks() || status.doubled() != 0) {
        return "node "
            + status.node()
            + " received "
            + status.proposals()
            + " proposals, answered "
            + status.callbacks()
            + ", and sent additional answers for "
            + status.doubled();
      }
      for (NodeStatus.Group group : status.groups()) {
        NodeStatus.Group other = first.groups().get(group.group());
        if (group.appliedUpTo() != other.appliedUpTo()
            || group.chosenUpTo() != other.chosenUpTo()
            || group.pending() != 0
            || !group.digest().equals(other.digest())
            || group.stateHash() != other.stateHash()) {
          return "node " + first.node() + " " + other + ", node " + status.node() + " " + group;
        }
      }
    }
    return "";
  }

  /**
   * Checks that no node uses many more threads and files than before the faults, or too much heap.
   */
  void compare(Measure before) throws IOException {
    for (int node : cluster.nodes()) {
      NodeStatus status = status(node, NodeRequest.Verb.MEASURE);
      checkMost(node, "threads", status.threads(), before.threads() + MAX_MORE_THREADS);
      checkMost(
          node,
          "open files outside its data directory",
          status.files(),
          before.files() + MAX_MORE_FILES);
      checkMost(node, "bytes of heap", status.heapBytes(), MAX_HEAP_BYTES);
      results.note(
          String.format(
              Locale.ROOT,
              "node %d at the end: %d threads, %d open files outside its data directory, %d MiB of"
                  + " heap",
              node,
              status.threads(),
              status.files(),
              status.heapBytes() >> 20));
    }
  }

  private void checkMost(int node, String what, long number, long most) {
    if (number > most) {
      results.wrong("node " + node + " has " + number + " " + what + "; expected: at most " + most);
    }
  }

  /** Reads every key once more. Returns the values of the keys to which clients only appended. */
  Map<String, String> readAll(Workload workload, List<Keys.Key> keys) throws InterruptedException {
    Map<String, String> last = new HashMap<>();
    List<Integer> nodes = List.copyOf(cluster.nodes());
    for (int i = 0; i < nodes.size(); i++) {
      try (NodeClient client =
          new NodeClient(cluster.addresses.clients(nodes.get(i)), ASK_MILLIS)) {
        for (int key = i; key < keys.size(); key += nodes.size()) {
          String state = workload.readLast(client, keys.get(key));
          if (keys.get(key).onlyAppends()) {
            last.put(keys.get(key).name(), state);
          }
        }
      } catch (IOException failed) {
        results.wrong("node " + nodes.get(i) + " does not answer the final reads: " + failed);
      }
    }
    return last;
  }
}
