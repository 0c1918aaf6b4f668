package io.github.skywalker.examples.torture;

import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.Connection;
import io.github.skywalker.examples.torture.cluster.GroupStatus;
import io.github.skywalker.examples.torture.cluster.MembershipClient;
import io.github.skywalker.examples.torture.cluster.Resources;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.fault.NodeRecovery;
import io.github.skywalker.examples.torture.history.OperationKind;
import io.github.skywalker.examples.torture.history.Step;
import io.github.skywalker.examples.torture.node.Command;
import io.github.skywalker.examples.torture.node.NodeAnswer;
import io.github.skywalker.examples.torture.service.Retry;
import io.github.skywalker.examples.torture.workload.Keys;
import io.github.skywalker.examples.torture.workload.Workload;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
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

  /**
   * Returns the highest numbers of threads and files of any node. Called before the first fault.
   */
  Resources measure() throws IOException {
    int threads = 0;
    int files = 0;
    for (int node : cluster.nodes()) {
      Resources used = measure(node);
      threads = Math.max(threads, used.threads());
      files = Math.max(files, used.files());
    }
    return new Resources(threads, files, OptionalLong.empty());
  }

  private Resources measure(int node) throws IOException {
    return cluster.service.measure(node, cluster.process(node).pid(), cluster.data(node));
  }

  /** Makes all running nodes members of all groups, and removes all others. */
  void correctMembership() throws InterruptedException {
    Set<Integer> removed = new HashSet<>();
    for (List<GroupStatus> status : membership.statuses().values()) {
      for (GroupStatus group : status) {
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
          // A node with damaged files may have been replaced meanwhile.
          why = cluster.nodes().contains(node) ? execute(node, group) : "";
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
    try (Connection client = cluster.service.connect(node, ASK_MILLIS)) {
      Command command =
          new Command(OperationKind.WRITE, "back-" + node + "-" + group, "yes", "", 0);
      NodeAnswer answer = client.execute(group, command);
      return answer.type() == Step.Type.OK ? "" : answer.text();
    } catch (IOException disconnected) {
      return String.valueOf(disconnected.getMessage());
    }
  }

  /**
   * Checks that all nodes reach the same state in every group, and that every proposal has been
   * answered once.
   */
  void awaitEqual() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(EQUAL_SECONDS);
    String difference = difference();
    while (!difference.isEmpty() && System.nanoTime() < deadline) {
      Thread.sleep(POLL_MILLIS);
      recovery.restart(cluster.nodes());
      difference = difference();
    }
    if (!difference.isEmpty()) {
      results.wrong("after " + EQUAL_SECONDS + " s the nodes have different states: " + difference);
    }
  }

  private String difference() throws InterruptedException {
    SortedMap<Integer, List<GroupStatus>> statuses = membership.statuses();
    if (!statuses.keySet().equals(cluster.nodes())) {
      return "only " + statuses.keySet() + " of " + cluster.nodes() + " answer";
    }
    for (Map.Entry<Integer, List<GroupStatus>> status : statuses.entrySet()) {
      for (GroupStatus group : status.getValue()) {
        if (group.pending() != 0) {
          return "node " + status.getKey() + " has unanswered proposals: " + group;
        }
      }
    }
    try {
      return cluster.service.difference(cluster.nodes());
    } catch (IOException failed) {
      return "the states cannot be read: " + failed.getMessage();
    }
  }

  /**
   * Checks that no node uses many more threads and files than before the faults, or too much heap.
   */
  void compare(Resources before) throws IOException {
    for (int node : cluster.nodes()) {
      if (!cluster.process(node).isAlive()) {
        results.wrong("node " + node + " is not running at the end");
        continue;
      }
      Resources used = measure(node);
      checkMost(node, "threads", used.threads(), before.threads() + MAX_MORE_THREADS);
      checkMost(
          node,
          "open files outside its data directory",
          used.files(),
          before.files() + MAX_MORE_FILES);
      OptionalLong heap = used.heapBytes();
      heap.ifPresent(bytes -> checkMost(node, "bytes of heap", bytes, MAX_HEAP_BYTES));
      results.note(
          String.format(
              Locale.ROOT,
              "node %d at the end: %d threads, %d open files outside its data directory%s",
              node,
              used.threads(),
              used.files(),
              heap.isPresent() ? ", " + (heap.getAsLong() >> 20) + " MiB of heap" : ""));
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
      int first = i;
      Retry.Attempt reads =
          () -> {
            try (Connection client = cluster.service.connect(nodes.get(first), ASK_MILLIS)) {
              for (int key = first; key < keys.size(); key += nodes.size()) {
                String state = workload.readLast(client, keys.get(key));
                if (keys.get(key).onlyAppends()) {
                  last.put(keys.get(key).name(), state);
                }
              }
            }
          };
      try {
        if (settings.service().kind().isManaged()) {
          // On a busy machine, one of the many processes may stall for longer than a query waits.
          Retry.untilDone("read the keys", reads);
        } else {
          reads.run();
        }
      } catch (IOException failed) {
        results.wrong("node " + nodes.get(i) + " does not answer the final reads: " + failed);
      }
    }
    return last;
  }
}
