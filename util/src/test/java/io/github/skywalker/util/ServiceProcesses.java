package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The processes of a service in a test, by the numbers of their nodes. The test starts each node
 * itself, or lets the service's command {@code cluster} start them. {@link #close} kills all
 * processes. Thread: any.
 */
public final class ServiceProcesses implements AutoCloseable {

  /** A row in the table of the command {@code cluster}. It begins with a node and its process. */
  private static final Pattern NODE_ROW = Pattern.compile(" *([0-9]+) +([0-9]+) .*");

  private final IntFunction<Path> logOf;

  /** The newest process that the test has started for each node. */
  private final Map<Integer, Process> started = new ConcurrentSkipListMap<>();

  /** The nodes that the newest command {@code cluster} has started. */
  private final SortedMap<Integer, ProcessHandle> launched = new ConcurrentSkipListMap<>();

  private final List<Process> launchers = new CopyOnWriteArrayList<>();
  private final List<Process> children = new CopyOnWriteArrayList<>();

  /** Creates an empty set. The function names the file for the output of a node. */
  public ServiceProcesses(IntFunction<Path> logOf) {
    this.logOf = logOf;
  }

  /** Starts a node in the directory of its log. */
  public Process start(int node, Jvm program) throws IOException {
    return start(
        node, program.builder().directory(logOf.apply(node).toAbsolutePath().getParent().toFile()));
  }

  /** Starts a node, and appends all its output to its log. */
  public Process start(int node, ProcessBuilder command) throws IOException {
    Process process =
        run(command.redirectOutput(ProcessBuilder.Redirect.appendTo(logOf.apply(node).toFile())));
    started.put(node, process);
    return process;
  }

  /** Starts the command {@code cluster}, and waits until each group has a master. */
  public Process launch(ProcessBuilder command) throws IOException {
    Process launcher = run(command);
    launchers.add(launcher);
    StringBuilder output = new StringBuilder();
    BufferedReader lines = launcher.inputReader();
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      output.append(line).append('\n');
      Matcher row = NODE_ROW.matcher(line);
      if (row.matches()) {
        int node = Integer.parseInt(row.group(1));
        started.remove(node);
        launched.put(node, ProcessHandle.of(Long.parseLong(row.group(2))).orElseThrow());
      } else if (line.startsWith("Every group has a master")) {
        return launcher;
      }
    }
    throw new AssertionError("The cluster did not start: " + output + logs());
  }

  private Process run(ProcessBuilder command) throws IOException {
    Process process = command.redirectErrorStream(true).start();
    children.add(process);
    return process;
  }

  /** Returns the newest process that the test has started for a node. */
  public Process process(int node) {
    Process process = started.get(node);
    if (process == null) {
      throw new AssertionError("The test has not started node " + node);
    }
    return process;
  }

  /** Returns the processes that the command {@code cluster} has started. */
  public SortedMap<Integer, ProcessHandle> launched() {
    return Collections.unmodifiableSortedMap(launched);
  }

  /** Stops a node that the test has started, and requires that it exits in time. */
  public void stop(int node, int seconds) throws InterruptedException {
    process(node).destroy();
    assertTrue(process(node).waitFor(seconds, TimeUnit.SECONDS), "node " + node + " does not stop");
  }

  /** Kills the newest process of a node. The future completes when it has exited. */
  public CompletableFuture<?> kill(int node) {
    ProcessHandle handle = launched.get(node);
    if (handle == null || started.containsKey(node)) {
      return process(node).destroyForcibly().onExit();
    }
    handle.destroyForcibly();
    return handle.onExit();
  }

  /** Sends a signal, such as {@code STOP}, to a node that the test has started. */
  public void signal(int node, String name) throws IOException, InterruptedException {
    String command = "kill -" + name + " " + process(node).pid();
    assertEquals(0, new ProcessBuilder("sh", "-c", command).start().waitFor());
  }

  public String log(int node) throws IOException {
    return Files.readString(logOf.apply(node));
  }

  /** Returns the logs of all nodes, for the message of a failure. */
  public String logs() {
    SortedSet<Integer> nodes = new TreeSet<>(started.keySet());
    nodes.addAll(launched.keySet());
    StringBuilder logs = new StringBuilder();
    for (int node : nodes) {
      logs.append("\nnode ").append(node).append('\n');
      try {
        logs.append(log(node));
      } catch (IOException none) {
        logs.append("cannot read the log: ").append(none);
      }
    }
    return logs.toString();
  }

  /** Ends the nodes before their launcher, because an orphan may never be reported as ended. */
  @Override
  public void close() {
    launched.values().forEach(ProcessHandle::destroyForcibly);
    if (launchers.stream().anyMatch(Process::isAlive)) {
      launched.values().forEach(node -> node.onExit().join());
    }
    // For a process that has ended long ago, onExit can wait for another one with the same id.
    children.stream()
        .filter(Process::isAlive)
        .forEach(process -> process.destroyForcibly().onExit().join());
  }
}
