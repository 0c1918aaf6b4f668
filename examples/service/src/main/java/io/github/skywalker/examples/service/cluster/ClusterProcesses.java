package io.github.skywalker.examples.service.cluster;

import io.github.skywalker.examples.service.cli.LaunchCommand;
import io.github.skywalker.examples.service.files.DataLock;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.examples.service.process.JavaProcess;
import io.github.skywalker.paxos.DataPaths;
import io.github.skywalker.paxos.operations.TextTable;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Runs a cluster on this machine, with one process for each node. All nodes stop when this process
 * stops.
 */
public final class ClusterProcesses {

  private final ClusterPlan plan;
  private final ClusterService service;
  private final PrintStream out;
  private final AdminPages pages;
  private final NodeLauncher launcher;

  /** One future for each node. It completes when the exit of the node has been reported. */
  private final List<CompletableFuture<Void>> exits = new ArrayList<>();

  private volatile boolean stopping;

  public ClusterProcesses(ClusterPlan plan, ClusterService service, PrintStream out)
      throws IOException {
    this.plan = plan;
    this.service = service;
    this.out = out;
    this.pages = new AdminPages(plan);
    this.launcher = new NodeLauncher(plan, service.environment());
  }

  /**
   * Starts the nodes, prints their addresses, and waits until all have exited or this process is
   * stopped.
   *
   * @return the exit code, which is always 1: nodes exit by themselves only after an error
   */
  public int run() throws IOException, InterruptedException {
    DataLock lock = DataLock.take(plan.data());
    try {
      Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop"));
      for (int node = 1; node <= plan.nodes(); node++) {
        start(node);
      }
      describe();
      if (new StartupMonitor(plan, service, out).await(this::isAnyAlive)) {
        explain();
      }
      waitForAll();
      return 1;
    } finally {
      lock.close();
    }
  }

  private void waitForAll() {
    CompletableFuture.allOf(exits.toArray(CompletableFuture<?>[]::new)).join();
    if (!stopping) {
      out.println("All nodes have exited.");
    }
  }

  private void start(int node) throws IOException {
    DataPaths.create(plan.dataOf(node));
    exits.add(launcher.start(node, serverArguments(node), ended -> reportExit(node, ended)));
  }

  private List<String> serverArguments(int node) {
    List<String> words = new ArrayList<>(service.serverArguments(node));
    words.addAll(pages.words(node));
    return words;
  }

  private void reportExit(int node, JavaProcess ended) {
    out.printf(
        "Node %d (process %d) has exited with code %d. The last line of its log %s:%n  %s%nThe"
            + " cluster works as long as a majority of its nodes runs. To start the node again,"
            + " run in another terminal:%n  %s%n",
        node,
        ended.pid(),
        ended.exitValue(),
        plan.logOf(node),
        lastLine(plan.logOf(node)),
        LaunchCommand.line(serverArguments(node)));
    service
        .environment()
        .keySet()
        .forEach(name -> out.printf("Set the environment variable %s for that command.%n", name));
  }

  private static String lastLine(Path log) {
    try (Stream<String> lines = Files.lines(log)) {
      return lines.reduce((earlier, later) -> later).orElse("(empty)");
    } catch (IOException | UncheckedIOException unreadable) {
      return "(cannot be read: " + unreadable.getMessage() + ")";
    }
  }

  private boolean isAnyAlive() {
    return launcher.processes().values().stream().anyMatch(JavaProcess::isAlive);
  }

  private void describe() {
    TextTable table = new TextTable("node", "process", "clients", "admin page", "data", "log");
    launcher
        .processes()
        .forEach((node, process) ->
            table.add(
                node,
                process.pid(),
                Addresses.show(plan.clientAddressOf(node)),
                pages.show(node),
                plan.dataOf(node),
                plan.logOf(node)));
    out.print(table);
  }

  private void explain() {
    out.println(
        service.instructions() + pages.explain() + "Ctrl-C stops all nodes. Their data is kept.");
  }

  /** Stops all nodes at the same time, and waits until they have exited. */
  private void stop() {
    stopping = true;
    launcher.close();
    out.println("All nodes have stopped.");
  }
}
