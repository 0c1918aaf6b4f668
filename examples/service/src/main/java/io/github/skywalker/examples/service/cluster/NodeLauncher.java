package io.github.skywalker.examples.service.cluster;

import io.github.skywalker.examples.service.cli.LaunchCommand;
import io.github.skywalker.paxos.tool.ServerLifetime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Starts and stops the nodes of a cluster on this machine, with one process for each. The nodes
 * also stop when this process ends. Thread: any.
 */
public final class NodeLauncher implements AutoCloseable {

  private static final int STOP_SECONDS = 15;

  private final ClusterPlan plan;
  private final Map<String, String> environment;

  /** The processes that were started, and are not meant to exit. */
  private final SortedMap<Integer, Process> processes = new ConcurrentSkipListMap<>();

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
      int node, List<String> arguments, Consumer<Process> onFailure) throws IOException {
    List<String> words = new ArrayList<>(arguments);
    // The standard input of the node is a pipe from this process. It ends when this process exits,
    // even if it is killed. Then the node stops.
    words.add(ServerLifetime.STOP_AT_END_OF_INPUT);
    ProcessBuilder builder =
        new ProcessBuilder(LaunchCommand.command(words))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(plan.logOf(node).toFile()));
    builder.environment().putAll(environment);
    Process process = builder.start();
    processes.put(node, process);
    return process
        .onExit()
        .thenRun(
            () -> {
              if (process.equals(processes.get(node))) {
                onFailure.accept(process);
              }
            });
  }

  /** Returns a view of the nodes that should run. It includes those that have failed. */
  public SortedMap<Integer, Process> processes() {
    return Collections.unmodifiableSortedMap(processes);
  }

  /** Whether a node should run, and its process is alive. */
  public boolean runs(int node) {
    Process process = processes.get(node);
    return process != null && process.isAlive();
  }

  /** Ends a node with SIGKILL, and waits until it has exited. Returns false if it did not run. */
  public synchronized boolean kill(int node) throws InterruptedException {
    Process process = processes.remove(node);
    if (process == null || !process.isAlive()) {
      return false;
    }
    process.destroyForcibly().waitFor();
    return true;
  }

  /** Stops a node if it runs, and waits until it has exited. */
  public synchronized void stop(int node) {
    Process process = processes.remove(node);
    if (process != null) {
      end(List.of(process));
    }
  }

  /** Stops all nodes at the same time, and waits until they have exited. */
  @Override
  public synchronized void close() {
    List<Process> all = List.copyOf(processes.values());
    processes.clear();
    end(all);
  }

  /** Lets nodes hand their groups over, and kills those that take too long. */
  private static void end(List<Process> all) {
    all.forEach(Process::destroy);
    CompletableFuture.allOf(all.stream().map(Process::onExit).toArray(CompletableFuture<?>[]::new))
        .thenApply(exited -> true)
        .completeOnTimeout(false, STOP_SECONDS, TimeUnit.SECONDS)
        .join();
    all.forEach(Process::destroyForcibly);
    all.forEach(process -> process.onExit().join());
  }
}
