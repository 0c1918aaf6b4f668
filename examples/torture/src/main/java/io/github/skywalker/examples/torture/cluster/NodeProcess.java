package io.github.skywalker.examples.torture.cluster;

import io.github.skywalker.examples.torture.node.NodeOutput;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The process of a node, from one start to the next exit. */
public final class NodeProcess {

  private final int node;
  private final Process process;
  private final CountDownLatch ready = new CountDownLatch(1);
  private volatile boolean endIsExpected;

  /**
   * Starts the process.
   *
   * @param listener receives each line that the process prints, on a separate thread
   */
  NodeProcess(
      int node,
      List<String> command,
      Map<String, String> environment,
      Path logFile,
      Consumer<String> listener)
      throws IOException {
    this.node = node;
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.appendTo(logFile.toFile()));
    builder.environment().putAll(environment);
    this.process = builder.start();
    Thread reader = new Thread(() -> read(listener), "node-" + node);
    reader.setDaemon(true);
    reader.start();
  }

  private void read(Consumer<String> listener) {
    try (BufferedReader out = process.inputReader()) {
      for (String line = out.readLine(); line != null; line = out.readLine()) {
        if (line.equals(NodeOutput.READY)) {
          ready.countDown();
        }
        listener.accept(line);
      }
    } catch (IOException disconnected) {
      // The process has exited.
    }
  }

  long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  boolean isReady() {
    return ready.getCount() == 0;
  }

  public int exitCode() {
    return process.exitValue();
  }

  /** Marks an exit of the process as expected, so that it is not reported as an error. */
  public void expectEnd() {
    endIsExpected = true;
  }

  /** Whether the process has exited unexpectedly. */
  boolean hasFailed() {
    return !endIsExpected && !process.isAlive();
  }

  /**
   * Waits until the node is ready, the process has exited, or {@code millis} have passed. Returns
   * whether the node is ready.
   */
  public boolean awaitReady(long millis) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (process.isAlive() && System.nanoTime() < end) {
      if (ready.await(20, TimeUnit.MILLISECONDS)) {
        return true;
      }
    }
    return isReady() && process.isAlive();
  }

  /** Kills the process with SIGKILL. */
  public void kill() {
    expectEnd();
    process.destroyForcibly();
  }

  /** Waits until a killed process has exited. */
  public void awaitEnd() throws InterruptedException {
    process.waitFor();
  }

  /**
   * Stops the process normally, and kills it after the time limit. Returns whether it stopped in
   * time.
   */
  boolean stop(long millis) throws InterruptedException {
    expectEnd();
    try {
      process.getOutputStream().close();
    } catch (IOException disconnected) {
      // The process has exited already.
    }
    if (process.waitFor(millis, TimeUnit.MILLISECONDS)) {
      return true;
    }
    kill();
    awaitEnd();
    return false;
  }

  /**
   * Sends a signal.
   *
   * @param name STOP or CONT
   */
  public void signal(String name) throws IOException {
    if (process.isAlive()) {
      SystemCommand.run("kill", "-" + name, Long.toString(process.pid()));
    }
  }

  @Override
  public String toString() {
    return "node " + node + " (process " + process.pid() + ")";
  }
}
