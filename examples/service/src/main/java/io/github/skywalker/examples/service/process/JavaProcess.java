package io.github.skywalker.examples.service.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A JVM that an example has started. Its standard input is a pipe from this process, which ends
 * when this process exits. Thread: any.
 */
public final class JavaProcess {

  private final Process process;

  private JavaProcess(ProcessBuilder builder, Map<String, String> environment) throws IOException {
    builder.environment().putAll(environment);
    this.process = builder.start();
  }

  /** Returns the program that starts a JVM like this one. */
  public static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  /** Returns the start of a command: a JVM with the class path of this one. */
  public static List<String> command() {
    return command(System.getProperty("java.class.path"));
  }

  /** Returns the start of a command: a JVM with the given class path. */
  public static List<String> command(String classPath) {
    return List.of(java(), "-cp", classPath);
  }

  /** Starts a process that writes its output and its errors to a log. */
  public static JavaProcess startWithLog(
      List<String> command, Map<String, String> environment, Redirect log) throws IOException {
    return new JavaProcess(
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log), environment);
  }

  /** Starts a process whose {@link #output} the caller reads. */
  public static JavaProcess start(
      List<String> command, Map<String, String> environment, Redirect errors) throws IOException {
    return new JavaProcess(new ProcessBuilder(command).redirectError(errors), environment);
  }

  public Writer input() {
    return process.outputWriter(UTF_8);
  }

  public BufferedReader output() {
    return process.inputReader(UTF_8);
  }

  /** Returns the standard error, which is empty unless it was redirected to a pipe. */
  public BufferedReader errors() {
    return process.errorReader(UTF_8);
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Returns the code of a process that has exited. */
  public int exitValue() {
    return process.exitValue();
  }

  public CompletableFuture<?> onExit() {
    return process.onExit();
  }

  /** Waits until the process has exited, and returns its code. */
  public int awaitExit() throws InterruptedException {
    return process.waitFor();
  }

  /** Returns whether the process exits within a time. */
  public boolean exitsWithin(Duration limit) throws InterruptedException {
    return process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Ends the standard input, and returns whether the process then exits within a time. */
  public boolean stopsAtEndOfInput(Duration limit) throws InterruptedException {
    try {
      process.getOutputStream().close();
    } catch (IOException disconnected) {
      // The process has exited already.
    }
    return exitsWithin(limit);
  }

  /**
   * Sends a signal, unless the process has exited.
   *
   * @param name for example STOP, CONT or QUIT
   */
  public void signal(String name) throws IOException {
    try {
      if (process.isAlive()) {
        // The shell has this command also where the program "kill" is not installed.
        SystemCommand.run("sh", "-c", "kill -" + name + " " + process.pid());
      }
    } catch (IOException failure) {
      if (process.toHandle().isAlive()) {
        throw failure;
      }
    }
  }

  /** Sends SIGKILL, and does not wait. The output that is not read yet stays in the pipes. */
  public void sendKill() {
    process.toHandle().destroyForcibly();
  }

  /** Sends SIGKILL, and waits until the process has exited. */
  public void kill() {
    sendKill();
    process.onExit().join();
  }

  /**
   * Sends SIGTERM to several processes at once, and waits until they have exited.
   *
   * @param limit the time after which the remaining ones are killed
   */
  public static void terminate(List<JavaProcess> all, Duration limit) {
    all.forEach(each -> each.process.destroy());
    waitFor(limit, all.stream().map(JavaProcess::onExit).toArray(CompletableFuture<?>[]::new));
    all.forEach(JavaProcess::sendKill);
    all.forEach(JavaProcess::kill);
  }

  /**
   * Sends SIGTERM to each descendant in turn and then to the process, and waits until it has
   * exited.
   *
   * @param limit the time that each gets before it is killed
   */
  public void terminateWithDescendants(Duration limit) {
    List<ProcessHandle> all = new ArrayList<>(process.descendants().toList());
    all.add(process.toHandle());
    for (ProcessHandle each : all) {
      each.destroy();
      waitFor(limit, each.onExit());
      each.destroyForcibly();
    }
    kill();
  }

  private static void waitFor(Duration limit, CompletableFuture<?>... exits) {
    CompletableFuture.allOf(exits)
        .thenApply(exited -> true)
        .completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }
}
