package io.github.skywalker.examples.benchmark.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.service.process.Processes;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
  private static final long LONGEST_TERMINATION_SECONDS = 5;

  private final Process process;
  private final Writer in;
  private final BufferedReader out;

  private ChildProcess(Process process) {
    this.process = process;
    this.in = new OutputStreamWriter(process.getOutputStream(), UTF_8);
    this.out = new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8));
  }

  /** Returns the start of a command: a JVM with the class path of this one. */
  public static List<String> java() {
    return java(System.getProperty("java.class.path"));
  }

  /** Returns the start of a command: a JVM with the given class path. */
  public static List<String> java(String classPath) {
    return List.of(Processes.java(), "-cp", classPath);
  }

  /** Returns the answer that reports a failure. */
  public static String trouble(Exception failure) {
    return TROUBLE + String.valueOf(failure.getMessage()).replaceAll("\\R", " ");
  }

  /** Starts a process, and waits until it is ready. */
  public static ChildProcess start(List<String> command) throws IOException {
    ChildProcess child =
        new ChildProcess(
            new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start());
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
    in.write(line + "\n");
    in.flush();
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
    String answer = out.readLine();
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
    in.close();
  }

  /** Stops the process with SIGSTOP. */
  public void pause() throws IOException {
    Processes.signal(process, "STOP");
  }

  /**
   * Ends the process and its descendants, and waits until it has exited. They get some time for
   * their shutdown hooks, which remove shared memory.
   */
  public synchronized void terminate() {
    List<ProcessHandle> all = new ArrayList<>(process.descendants().toList());
    all.add(process.toHandle());
    for (ProcessHandle each : all) {
      each.destroy();
      each.onExit().completeOnTimeout(each, LONGEST_TERMINATION_SECONDS, TimeUnit.SECONDS).join();
      each.destroyForcibly();
    }
    kill();
  }

  /** Kills the process, and waits until it has exited. */
  public void kill() {
    process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() throws IOException {
    try {
      if (!Processes.stopsAtEndOfInput(process, LONGEST_END)) {
        process.destroyForcibly();
        throw new IOException("A child process did not exit in time, and was killed.");
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
