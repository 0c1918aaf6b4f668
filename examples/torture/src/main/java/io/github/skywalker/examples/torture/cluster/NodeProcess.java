package io.github.skywalker.examples.torture.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.service.process.JavaProcess;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The process of a node, from one start to the next exit. */
public final class NodeProcess {

  private static final int THREADS_SECONDS = 10;

  /** The beginning of the last line of a thread dump. */
  private static final String END_OF_THREADS = "JNI global refs";

  private final int node;
  private final JavaProcess process;
  private final PrintStream log;
  private final CountDownLatch ready = new CountDownLatch(1);
  private final CountDownLatch threadsLogged = new CountDownLatch(1);
  private final CountDownLatch openStreams = new CountDownLatch(2);

  /** Guarded by {@code this}. */
  private final Deque<String> lastLines = new ArrayDeque<>();

  /** Guarded by {@code this}. */
  private String crash = "";

  private volatile Exit.Request request = Exit.Request.NOTHING;

  /**
   * Starts the process.
   *
   * @param isReady tests whether a line says that the node is ready
   * @param listener receives each line that the process prints, on separate threads, and returns
   *     whether the line belongs in the log file
   */
  NodeProcess(
      int node,
      List<String> command,
      Map<String, String> environment,
      Path logFile,
      Predicate<String> isReady,
      Predicate<String> listener)
      throws IOException {
    this.node = node;
    this.log = new PrintStream(new FileOutputStream(logFile.toFile(), true), true, UTF_8);
    this.process = JavaProcess.start(command, environment, Redirect.PIPE);
    Consumer<String> anyLine =
        line -> {
          findCrash(line);
          if (listener.test(line)) {
            log.println(line);
          }
          if (isReady.test(line)) {
            ready.countDown();
          }
          if (line.startsWith(END_OF_THREADS)) {
            threadsLogged.countDown();
          }
        };
    startReader(process.output(), anyLine);
    startReader(process.errors(), anyLine.andThen(this::remember));
  }

  private void startReader(BufferedReader stream, Consumer<String> receiver) {
    Thread reader = new Thread(() -> read(stream, receiver), "node-" + node);
    reader.setDaemon(true);
    reader.start();
  }

  private void read(BufferedReader stream, Consumer<String> receiver) {
    try (stream) {
      for (String line = stream.readLine(); line != null; line = stream.readLine()) {
        receiver.accept(line);
      }
    } catch (IOException failure) {
      receiver.accept("The rest of the output cannot be read: " + failure.getMessage());
    } finally {
      openStreams.countDown();
      if (openStreams.getCount() == 0) {
        log.close();
      }
    }
  }

  private synchronized void findCrash(String line) {
    if (crash.isEmpty() && Exit.showsCrash(line)) {
      crash = line;
    }
  }

  private synchronized void remember(String line) {
    if (!line.isBlank()) {
      lastLines.add(line);
      if (lastLines.size() > Exit.LAST_LINES) {
        lastLines.remove();
      }
    }
  }

  /** Returns the last lines that the process has printed on standard error, as one line. */
  public synchronized String lastLines() {
    return String.join(" | ", lastLines);
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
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
    return ready.getCount() == 0 && process.isAlive();
  }

  /** Makes a JVM that may hang print the stacks of its threads, and waits for them. */
  public void logThreads() throws IOException, InterruptedException {
    signal("QUIT");
    if (!threadsLogged.await(THREADS_SECONDS, TimeUnit.SECONDS)) {
      log.println("The process has not printed its threads in " + THREADS_SECONDS + " s.");
    }
  }

  /** Kills the process with SIGKILL. */
  public void kill() {
    if (process.isAlive()) {
      request = Exit.Request.KILL;
      process.sendKill();
    }
  }

  /** Waits until a killed process has exited. */
  public void awaitEnd() throws InterruptedException {
    process.awaitExit();
  }

  /** Waits until the process has exited and its output is read, and returns how it has ended. */
  Exit exit() throws InterruptedException {
    int code = process.awaitExit();
    openStreams.await();
    synchronized (this) {
      return new Exit(code, request, crash, List.copyOf(lastLines));
    }
  }

  /**
   * Stops the process normally, and kills it after the time limit. Returns whether it stopped in
   * time.
   */
  boolean stop(long millis) throws InterruptedException {
    if (process.isAlive()) {
      request = Exit.Request.STOP;
    }
    if (process.stopsAtEndOfInput(Duration.ofMillis(millis))) {
      return true;
    }
    kill();
    awaitEnd();
    return false;
  }

  /**
   * Sends a signal, unless the process has exited.
   *
   * @param name STOP, CONT or QUIT
   */
  public void signal(String name) throws IOException {
    process.signal(name);
  }

  @Override
  public String toString() {
    return "node " + node + " (process " + process.pid() + ")";
  }
}
