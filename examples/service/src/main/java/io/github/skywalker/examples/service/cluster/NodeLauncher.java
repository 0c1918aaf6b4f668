package io.github.skywalker.examples.service.cluster;

import io.github.skywalker.examples.service.cli.LaunchCommand;
import io.github.skywalker.examples.service.process.JavaProcess;
import io.github.skywalker.paxos.tool.ServerLifetime;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * Starts and stops the nodes of a cluster on this machine, with one process for each. The nodes
 * also stop when this process ends. Thread: any.
 */
public final class NodeLauncher implements AutoCloseable {

  /** The time in which a node can hand its groups over, before it is killed. */
  private static final Duration LONGEST_STOP = Duration.ofSeconds(15);

  private final ClusterPlan plan;
  private final Map<String, String> environment;

  /** The processes that were started, and are not meant to exit. */
  private final SortedMap<Integer, JavaProcess> processes = new ConcurrentSkipListMap<>();

  /** Creates a launcher, whose nodes get further environment variables. */
  public NodeLauncher(ClusterPlan plan, Map<String, String> environment) {
    this.plan = plan;
    this.environment = environment;
  }

  /**
   * Starts this program as a node, and appends its output to the log of the node.
   *
   * @param onFailure is called if the process exits although this launcher has not ended it
   * @return a future that completes after the exit and that call
   */
  public synchronized CompletableFuture<Void> start(
      int node, List<String> arguments, Consumer<JavaProcess> onFailure) throws IOException {
    List<String> words = new ArrayList<>(arguments);
    // The standard input of the node is a pipe from this process. It ends when this process exits,
    // even if it is killed. Then the node stops.
    words.add(ServerLifetime.STOP_AT_END_OF_INPUT);
    Redirect log = Redirect.appendTo(plan.logOf(node).toFile());
    JavaProcess process = JavaProcess.startWithLog(LaunchCommand.command(words), environment, log);
    processes.put(node, process);
    return process
        .onExit()
        .thenRun(() -> {
          if (process.equals(processes.get(node))) {
            onFailure.accept(process);
          }
        });
  }

  /** Returns a view of the nodes that should run. It includes those that have failed. */
  public SortedMap<Integer, JavaProcess> processes() {
    return Collections.unmodifiableSortedMap(processes);
  }

  /** Whether a node should run, and its process is alive. */
  public boolean runs(int node) {
    JavaProcess process = processes.get(node);
    return process != null && process.isAlive();
  }

  /** Ends a node with SIGKILL, and waits until it has exited. Returns false if it did not run. */
  public synchronized boolean kill(int node) {
    JavaProcess process = processes.remove(node);
    if (process == null || !process.isAlive()) {
      return false;
    }
    process.kill();
    return true;
  }

  /** Stops a node if it runs, and waits until it has exited. */
  public synchronized void stop(int node) {
    JavaProcess process = processes.remove(node);
    if (process != null) {
      JavaProcess.terminate(List.of(process), LONGEST_STOP);
    }
  }

  /** Stops all nodes at the same time, and waits until they have exited. */
  @Override
  public synchronized void close() {
    List<JavaProcess> all = List.copyOf(processes.values());
    processes.clear();
    JavaProcess.terminate(all, LONGEST_STOP);
  }
}
