package io.github.skywalker.examples.benchmark.failover;

import io.github.skywalker.examples.benchmark.load.Target;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.examples.benchmark.system.Endpoint;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The clients in the process of one node. They write to each group without a pause, and note their
 * longest wait. A system that does not forward proposals refuses them on all nodes but the leader.
 * The wait is then the time until this node leads, as if clients found a new leader at once.
 *
 * <p>Thread: any.
 */
public final class WaitingClients {

  private static final int WRITERS_FOR_EACH_GROUP = 4;
  private static final byte[] VALUE = new byte[100];
  private static final Executor AFTER_REFUSAL =
      CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS, Runnable::run);

  /** A client with one proposal in flight. Guarded by the {@link WaitingClients}. */
  private static final class Writer {
    final int group;
    long waitsSince;
    boolean wasRefused;

    Writer(int group) {
      this.group = group;
    }
  }

  private final Target target;
  private final List<Writer> writers = new ArrayList<>();

  /** The groups that have executed a proposal that was made after {@link #askedAt}. */
  private final BitSet answered = new BitSet();

  private long askedAt;
  private long longestNanos;
  private volatile boolean stopped;

  private WaitingClients(Target target, int groups) {
    this.target = target;
    for (int i = 0; i < groups * WRITERS_FOR_EACH_GROUP; i++) {
      writers.add(new Writer(i % groups));
    }
  }

  /**
   * Runs the clients of a node, and answers the lines of {@link FailoverBenchmark} until they end.
   */
  public static <N extends Endpoint & Target> void serve(
      N node, int groups, InputStream in, PrintStream out) throws IOException {
    WaitingClients clients = new WaitingClients(node, groups);
    clients.writers.forEach(clients::write);
    BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
    out.println(ChildProcess.READY);
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      out.println(
          line.equals("led") ? String.valueOf(node.ledGroups().size()) : clients.answer(line));
    }
    clients.stopped = true;
  }

  private synchronized String answer(String request) {
    long now = System.nanoTime();
    switch (request) {
      case "begin" -> {
        writers.forEach(writer -> writer.waitsSince = now);
        longestNanos = 0;
      }
      case "ask" -> {
        askedAt = now;
        answered.clear();
      }
      case "answered" -> {
        return answered.stream().mapToObj(String::valueOf).collect(Collectors.joining(" "));
      }
      case "longest" -> {
        writers.stream()
            .filter(writer -> !writer.wasRefused)
            .forEach(writer -> noteWait(writer, now));
      }
      default -> {
        return ChildProcess.TROUBLE + "unknown request: " + request;
      }
    }
    return String.valueOf(longestNanos);
  }

  private void write(Writer writer) {
    long sent = System.nanoTime();
    if (!stopped) {
      target.propose(
          writer.group,
          VALUE,
          fate -> {
            boolean isDone = fate == Target.Fate.DONE;
            noteAnswer(writer, sent, isDone);
            if (isDone) {
              write(writer);
            } else {
              AFTER_REFUSAL.execute(() -> write(writer));
            }
          });
    }
  }

  private synchronized void noteAnswer(Writer writer, long sent, boolean isDone) {
    writer.wasRefused = !isDone;
    if (isDone) {
      long now = System.nanoTime();
      noteWait(writer, now);
      writer.waitsSince = now;
      if (sent - askedAt > 0) {
        answered.set(writer.group);
      }
    }
  }

  private void noteWait(Writer writer, long now) {
    longestNanos = Math.max(longestNanos, now - writer.waitsSince);
  }
}
