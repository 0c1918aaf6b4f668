package io.github.skywalker.examples.benchmark.locks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.benchmark.locks.LockSystem.Contender;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.examples.benchmark.system.Endpoints;
import io.github.skywalker.examples.service.process.JavaProcess;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The process with the clients of one system. It starts the servers, and answers each line with a
 * figure.
 */
public final class LockWorker {
  /** Followed by milliseconds. The answer is the number of hand-overs per second. */
  public static final String CONTEND = "contend ";

  /** The answer is the time from the kill of a leader until its successor leads, in seconds. */
  public static final String KILL = "kill";

  /** The first argument of a process that leads until it is killed. */
  private static final String LEADER = "leader";

  private final LockSystem system;
  private final String address;
  private final Duration lease;
  private final List<Contender> contenders = new ArrayList<>();
  private int elections;

  private LockWorker(LockSystem system, String address, Duration lease) {
    this.system = system;
    this.address = address;
    this.lease = lease;
  }

  /**
   * Runs until the standard input ends, and then ends the process.
   *
   * @param system its class has the method {@code main} that calls this one
   * @param arguments the directory, the lease in milliseconds, and the number of contenders
   */
  public static void serve(LockSystem system, String... arguments) throws Exception {
    Duration lease = Duration.ofMillis(Long.parseLong(arguments[1]));
    if (arguments[0].equals(LEADER)) {
      system.connect(arguments[2], lease).lead(arguments[3]);
      System.out.println(ChildProcess.READY);
      System.in.transferTo(OutputStream.nullOutputStream());
      System.exit(0);
    }
    List<Closeable> servers = new ArrayList<>();
    try {
      String address = system.start(Files.createDirectories(Path.of(arguments[0])), servers);
      new LockWorker(system, address, lease).answerLines(Integer.parseInt(arguments[2]));
    } catch (Exception failure) {
      System.out.println(ChildProcess.trouble(failure));
    } finally {
      Endpoints.close(servers);
    }
    System.exit(0);
  }

  /** Returns the start of a command for a JVM with the class path and the options of this one. */
  public static List<String> sameJava() {
    List<String> command = new ArrayList<>(JavaProcess.command());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    return command;
  }

  private void answerLines(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      contenders.add(system.connect(address, lease));
    }
    System.out.println(ChildProcess.READY);
    BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      System.out.println(
          line.equals(KILL)
              ? killLeader()
              : contend(Duration.ofMillis(Long.parseLong(line.substring(CONTEND.length())))));
    }
    Endpoints.close(contenders);
  }

  private static <T> FutureTask<T> inThread(Callable<T> task) {
    FutureTask<T> result = new FutureTask<>(task);
    new Thread(result, "contender").start();
    return result;
  }

  /** Counts only the grants that go to another contender than the last one. */
  private double contend(Duration time) throws Exception {
    AtomicBoolean isOver = new AtomicBoolean();
    AtomicBoolean isHeld = new AtomicBoolean();
    AtomicReference<Contender> last = new AtomicReference<>();
    AtomicLong handOvers = new AtomicLong();
    List<FutureTask<Boolean>> threads = new ArrayList<>();
    long begun = System.nanoTime();
    for (Contender contender : contenders) {
      Runnable turn =
          () -> {
            if (isHeld.getAndSet(true)) {
              throw new IllegalStateException("Two contenders hold the lock.");
            }
            handOvers.addAndGet(contender.equals(last.getAndSet(contender)) ? 0 : 1);
            isHeld.set(false);
          };
      threads.add(
          inThread(() -> {
            while (!isOver.get()) {
              contender.underLock(turn);
            }
            return true;
          }));
    }
    Waiting.sleep(time);
    double rate = handOvers.get() * 1e9 / (System.nanoTime() - begun);
    isOver.set(true);
    for (FutureTask<Boolean> thread : threads) {
      thread.get();
    }
    return rate;
  }

  private double killLeader() throws Exception {
    String election = "election-" + ++elections;
    List<String> command = sameJava();
    command.addAll(
        List.of(
            system.getClass().getName(),
            LEADER,
            Long.toString(lease.toMillis()),
            address,
            election));
    try (ChildProcess leader = ChildProcess.start(command)) {
      FutureTask<Long> successor =
          inThread(() -> {
            contenders.get(0).lead(election);
            return System.nanoTime();
          });
      // The kill comes at any moment between two renewals.
      long half = lease.toMillis() / 2;
      Waiting.sleep(
          Duration.ofMillis(ThreadLocalRandom.current().nextLong(half / 2, half / 2 + half)));
      if (successor.isDone()) {
        successor.get();
        throw new IllegalStateException("The successor leads beside the leader.");
      }
      long killedAt = System.nanoTime();
      leader.kill();
      return (successor.get() - killedAt) / 1e9;
    }
  }
}
