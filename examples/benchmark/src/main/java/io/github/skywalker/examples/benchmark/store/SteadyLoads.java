package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.examples.benchmark.meter.Waiting;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * The loads of a {@link SteadyComparison}, in the process of a {@link StoreWorker}.
 *
 * @param servers the last one is killed, so a client with a single connection must use another one
 */
record SteadyLoads(Store store, DataSet data, List<Closeable> servers) {

  /** The first word of each request. */
  static final String REQUEST = "steady";

  /** The request to write all keys. The answer has the time and the longest wait in nanoseconds. */
  static final String LOAD = REQUEST + " load";

  static final int RANGE_ROWS = 5_000;
  static final Duration RANGE_PAUSE = Duration.ofMillis(100);

  /** The events beside the puts of a phase. */
  enum Beside {
    NOTHING,
    RANGES,
    KILL,
    RESTART
  }

  /** Returns the request for a phase. Its answer is a {@link SteadyPhase}. */
  static String request(Beside beside, int rate, int seconds) {
    return REQUEST + " " + beside + " " + rate + " " + seconds;
  }

  String answer(String line) throws IOException {
    if (line.equals(LOAD)) {
      BulkWriter.Outcome load = new BulkWriter(store, data, System.err::println).fillScattered();
      return load.time().toNanos() + " " + load.longestWait().toNanos() + " " + load.failures();
    }
    String[] words = line.split(" ", -1);
    AtomicBoolean isRunning = new AtomicBoolean(true);
    CompletableFuture<Void> beside =
        CompletableFuture.runAsync(
            () -> run(Beside.valueOf(words[1]), isRunning), task -> new Thread(task).start());
    SteadyPhase phase = put(Integer.parseInt(words[2]), Integer.parseInt(words[3]));
    isRunning.set(false);
    Waiting.result("The work beside the puts", beside);
    return phase.toString();
  }

  private void run(Beside beside, AtomicBoolean isRunning) {
    Server last = (Server) servers.get(servers.size() - 1);
    try {
      switch (beside) {
        case NOTHING -> {}
        case KILL -> last.close();
        case RESTART -> last.restart();
        case RANGES -> {
          while (isRunning.get()) {
            Waiting.result("A range", store.range(data.randomPut().key(), RANGE_ROWS));
            Waiting.sleep(RANGE_PAUSE);
          }
        }
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Overwrites random keys at a fixed rate. Each wait counts from the scheduled start. */
  private SteadyPhase put(int rate, int seconds) throws IOException {
    long[] waits = new long[Math.multiplyExact(rate, seconds)];
    AtomicInteger open = new AtomicInteger(waits.length);
    AtomicInteger failures = new AtomicInteger();
    CompletableFuture<Boolean> answered = new CompletableFuture<>();
    long begun = System.nanoTime();
    for (int i = 0; i < waits.length; i++) {
      int slot = i;
      long due = begun + i * 1_000_000_000L / rate;
      while (due - System.nanoTime() > 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      var _ =
          store
              .put(List.of(data.randomPut()))
              .whenComplete((result, failure) -> {
                waits[slot] = System.nanoTime() - due;
                failures.addAndGet(failure == null ? 0 : 1);
                if (open.decrementAndGet() == 0) {
                  answered.complete(true);
                }
              });
    }
    var _ = Waiting.result("The puts", answered);
    return SteadyPhase.of(waits, rate, failures.get());
  }
}
