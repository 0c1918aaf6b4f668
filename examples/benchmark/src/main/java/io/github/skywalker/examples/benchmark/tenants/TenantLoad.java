package io.github.skywalker.examples.benchmark.tenants;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Keeps a number of writes to random groups in flight, on a thread of its own. */
final class TenantLoad {
  static final int VALUE_BYTES = 100;

  /** The writes of one load. */
  record Figures(long executed, double perSecond, double longestSeconds, long failures) {}

  private final AtomicLong executed = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private final AtomicLong longestNanos = new AtomicLong();
  private final CompletableFuture<Figures> result;
  private volatile boolean isOver;

  /** Begins to write to the first groups. */
  TenantLoad(TenantSystem.Tenants client, int groups, int inFlight) {
    this.result =
        CompletableFuture.supplyAsync(
            () -> write(client, groups, inFlight), task -> new Thread(task, "load").start());
  }

  private Figures write(TenantSystem.Tenants client, int groups, int inFlight) {
    Semaphore window = new Semaphore(inFlight);
    long began = System.nanoTime();
    while (!isOver) {
      window.acquireUninterruptibly();
      byte[] value = new byte[VALUE_BYTES];
      ThreadLocalRandom.current().nextBytes(value);
      long sent = System.nanoTime();
      client.propose(
          ThreadLocalRandom.current().nextInt(groups),
          value,
          isExecuted -> {
            (isExecuted ? executed : failures).incrementAndGet();
            longestNanos.accumulateAndGet(System.nanoTime() - sent, Math::max);
            window.release();
          });
    }
    window.acquireUninterruptibly(inFlight);
    return new Figures(
        executed.get(),
        executed.get() * 1e9 / (System.nanoTime() - began),
        longestNanos.get() / 1e9,
        failures.get());
  }

  /** Ends the load, and waits for the writes in flight. */
  Figures end() {
    isOver = true;
    return result.join();
  }
}
