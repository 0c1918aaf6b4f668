package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.examples.service.process.JavaProcess;
import java.io.Closeable;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** A child process that answers each line with a line. It exits when its standard input ends. */
public final class ChildProcess implements Closeable {

  /** The first line that the process prints. */
  public static final String READY = "ready";

  /** The prefix of an answer that reports an error. */
  public static final String TROUBLE = "trouble: ";

  private static final Duration LONGEST_END = Duration.ofMinutes(1);
  private static final Duration LONGEST_TERMINATION = Duration.ofSeconds(5);

  private final JavaProcess process;

  private ChildProcess(JavaProcess process) {
    this.process = process;
  }

  /** Returns the answer that reports a failure. */
  public static String trouble(Exception failure) {
    return TROUBLE + String.valueOf(failure.getMessage()).replaceAll("\\R", " ");
  }

  /** Starts a process, and waits until it is ready. */
  public static ChildProcess start(List<String> command) throws IOException {
    ChildProcess child = new ChildProcess(JavaProcess.start(command, Map.of(), Redirect.INHERIT));
    try {
      String first = child.read();
      if (!first.equals(READY)) {
        throw new IOException(
            "The process printed \"" + first + "\" instead of \"" + READY + "\": " + command);
      }
      return child;
    } catch (IOException failed) {
      child.close();
      throw failed;
    }
  }

  /** Sends a line, and waits for the answer. */
  public String ask(String line) throws IOException {
    process.input().append(line + "\n").flush();
    return read();
  }

  /**
   * Like {@link #ask(String)}, but terminates the process if the answer takes longer than the given
   * time.
   */
  public String ask(String line, Duration longest) throws IOException {
    AtomicBoolean late = new AtomicBoolean();
    CompletableFuture<Void> alarm =
        CompletableFuture.runAsync(
            () -> {
              late.set(true);
              terminate();
            },
            CompletableFuture.delayedExecutor(longest.toMillis(), TimeUnit.MILLISECONDS));
    try {
      return ask(line);
    } catch (IOException failed) {
      if (late.get()) {
        throw new IOException("no answer within " + longest.toMillis() + " ms", failed);
      }
      throw failed;
    } finally {
      alarm.cancel(false);
    }
  }

  private String read() throws IOException {
    String answer = process.output().readLine();
    if (answer == null) {
      throw new IOException("A child process has exited unexpectedly; see its output.");
    }
    if (answer.startsWith(TROUBLE)) {
      throw new IOException(answer.substring(TROUBLE.length()));
    }
    return answer;
  }

  /** Ends the standard input, so that the process exits. */
  void endInput() throws IOException {
    process.input().close();
  }

  /** Stops the process with SIGSTOP. */
  public void pause() throws IOException {
    process.signal("STOP");
  }

  /**
   * Ends the process and its descendants, and waits until it has exited. They get some time for
   * their shutdown hooks, which remove shared memory.
   */
  public synchronized void terminate() {
    process.terminateWithDescendants(LONGEST_TERMINATION);
  }

  /** Kills the process, and waits until it has exited. */
  public void kill() {
    process.kill();
  }

  @Override
  public void close() throws IOException {
    try {
      if (!process.stopsAtEndOfInput(LONGEST_END)) {
        process.sendKill();
        throw new IOException("A child process did not exit in time, and was killed.");
      }
    } catch (InterruptedException e) {
      process.sendKill();
      Thread.currentThread().interrupt();
    }
  }
}
