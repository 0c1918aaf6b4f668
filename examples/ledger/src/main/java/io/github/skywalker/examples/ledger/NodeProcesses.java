package io.github.skywalker.examples.ledger;

import io.github.skywalker.examples.service.cluster.AdminPages;
import io.github.skywalker.examples.service.cluster.ClusterPlan;
import io.github.skywalker.examples.service.cluster.NodeLauncher;
import io.github.skywalker.examples.service.process.JavaProcess;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The nodes of a cluster on this machine, with one process for each. The nodes 1, 4, 7, ... are in
 * zone a, the next ones in zone b, and the others in zone c. Thread: any.
 */
final class NodeProcesses implements AutoCloseable {
  /** Much shorter than the default, so that a user can watch the replacement. */
  private static final int REPLACE_AFTER_SECONDS = 10;

  private static final List<String> ZONES = List.of("a", "b", "c");
  private static final int READY_SECONDS = 120;
  private static final int DEPLOY_SECONDS = 60;
  private static final int POLL_MILLIS = 200;
  private static final int PROBE_MILLIS = 5_000;

  private final ClusterPlan plan;
  private final AdminPages pages;
  private final RolloutFlags rollout;
  private final NodeLauncher launcher;

  /** The nodes that were given another release than that of the options. Guarded by this. */
  private final Map<Integer, Release> deployed = new HashMap<>();

  NodeProcesses(ClusterPlan plan, RolloutFlags rollout) throws IOException {
    this.rollout = rollout;
    this.plan = plan;
    this.pages = new AdminPages(plan);
    this.launcher = new NodeLauncher(plan, Map.of());
  }

  private String addressOf(int node) {
    return "127.0.0.1:" + (plan.basePort() + node - 1);
  }

  /** Starts a node. It joins the cluster if its directory is empty. */
  synchronized void start(int node) throws IOException {
    if (launcher.runs(node)) {
      System.out.println("Node " + node + " runs already.");
      return;
    }
    String zone = ZONES.get((node - 1) % ZONES.size());
    List<String> words =
        new ArrayList<>(
            List.of(
                "server",
                "--address=" + addressOf(node),
                "--zone=" + zone,
                "--join=" + String.join(",", addressOf(1), addressOf(2), addressOf(3)),
                "--data=" + plan.dataOf(node),
                "--replace-after=" + REPLACE_AFTER_SECONDS,
                "--release=" + deployed.getOrDefault(node, rollout.release)));
    if (rollout.raisesManually) {
      words.add("--manual-raise");
    }
    words.addAll(pages.words(node));
    var _ = launcher.start(node, words, ended -> reportExit(node, ended));
    System.out.println("Node " + node + " starts in zone " + zone + " at " + addressOf(node) + ".");
  }

  private void reportExit(int node, JavaProcess ended) {
    System.out.println(
        "Node "
            + node
            + " has exited with code "
            + ended.exitValue()
            + ". See "
            + plan.logOf(node)
            + ".");
  }

  /** Ends a node with SIGKILL. */
  synchronized void kill(int node) {
    System.out.println("Node " + node + (launcher.kill(node) ? " is killed." : " does not run."));
  }

  /** Takes one step of a rollout: restarts a node with a release, and waits until it is ready. */
  void deploy(int node, Release release) throws IOException, InterruptedException {
    synchronized (this) {
      launcher.stop(node);
      deployed.put(node, release);
      start(node);
    }
    if (becomesReady(node, deadlineIn(DEPLOY_SECONDS), () -> launcher.runs(node))) {
      System.out.println("Node " + node + " is ready with release " + release + ".");
    } else {
      System.out.println(
          "Node " + node + " is not ready. Stop the rollout, and run \"skywalker status\".");
    }
  }

  /**
   * Waits until all nodes that have an admin page are ready.
   *
   * @throws IOException if a node has exited, or is not ready in time
   */
  void awaitReady() throws IOException, InterruptedException {
    long deadline = deadlineIn(READY_SECONDS);
    for (int node : launcher.processes().keySet()) {
      if (!becomesReady(node, deadline, this::allRun)) {
        throw new IOException(
            allRun()
                ? "Node "
                    + node
                    + " is not ready after "
                    + READY_SECONDS
                    + " s. See "
                    + plan.logOf(node)
                    + "."
                : "A node cannot start. If its port is in use, choose another --base-port.");
      }
    }
    System.out.println("The cluster is ready.");
  }

  private static long deadlineIn(int seconds) {
    return System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
  }

  private boolean allRun() {
    return launcher.processes().values().stream().allMatch(JavaProcess::isAlive);
  }

  /**
   * Polls the probe of a node. A node without an admin page counts as ready.
   *
   * @return false if the deadline has passed, or {@code mayWait} has become false
   */
  private boolean becomesReady(int node, long deadlineNanos, BooleanSupplier mayWait)
      throws IOException, InterruptedException {
    while (!pages.words(node).isEmpty() && !isReady(node)) {
      if (!mayWait.getAsBoolean() || System.nanoTime() - deadlineNanos > 0) {
        return false;
      }
      Thread.sleep(POLL_MILLIS);
    }
    return true;
  }

  private boolean isReady(int node) throws IOException {
    HttpURLConnection probe =
        (HttpURLConnection)
            URI.create(pages.show(node) + "/health/ready").toURL().openConnection(Proxy.NO_PROXY);
    probe.setConnectTimeout(PROBE_MILLIS);
    probe.setReadTimeout(PROBE_MILLIS);
    try {
      return probe.getResponseCode() == HttpURLConnection.HTTP_OK;
    } catch (IOException notListeningYet) {
      return false;
    } finally {
      probe.disconnect();
    }
  }

  String explainPages() {
    return pages.explain();
  }

  /** Stops all nodes at the same time, and waits until they have exited. */
  @Override
  public synchronized void close() {
    launcher.close();
  }
}
