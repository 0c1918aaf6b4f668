package io.github.skywalker.examples.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.VersionTooLowException;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.examples.queue.Request.Acknowledge;
import io.github.skywalker.examples.queue.Request.Count;
import io.github.skywalker.examples.queue.Request.Enqueue;
import io.github.skywalker.examples.queue.Request.Lease;
import io.github.skywalker.examples.queue.Request.Leased;
import io.github.skywalker.examples.queue.Request.State;
import io.github.skywalker.util.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Producers and workers that repeat no call themselves, and the checks of their results. */
final class Workload implements AutoCloseable {
  private static final int TENANTS = 6;
  private static final int TRIES = 3;
  private static final Duration LEASE = Duration.ofSeconds(2);

  final AtomicInteger refusedPriorities = new AtomicInteger();
  final AtomicInteger acceptedPriorities = new AtomicInteger();

  private final ServiceShards queues;
  private final AtomicInteger ids = new AtomicInteger();
  private final AtomicLong longestCallNanos = new AtomicLong();
  private final Set<String> enqueued = ConcurrentHashMap.newKeySet();

  /** The times of the acknowledgements, by the ids of the jobs. */
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

  private final Map<String, Set<Integer>> attempts = new ConcurrentHashMap<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<CompletableFuture<Void>> loops = new ArrayList<>();
  private volatile boolean isProducing = true;
  private volatile boolean isWorking = true;

  Workload(ServiceShards queues) {
    this.queues = queues;
    repeat(() -> isProducing, this::produce);
    for (int worker = 0; worker < 3; worker++) {
      repeat(() -> isWorking, this::work);
    }
  }

  private void repeat(BooleanSupplier goesOn, Consumer<Random> step) {
    Random random = new Random(loops.size());
    Runnable loop =
        () -> {
          while (goesOn.getAsBoolean()) {
            step.accept(random);
            LockSupport.parkNanos(20_000_000); // Limits the rate.
          }
        };
    loops.add(CompletableFuture.runAsync(loop, threads));
  }

  private <R> R call(String tenant, Command<R> command) {
    long start = System.nanoTime();
    try {
      return queues.of(tenant).call(command).join();
    } finally {
      longestCallNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
    }
  }

  /** Returns the time of the longest call that has ended since the last use of this method. */
  Duration takeLongestCall() {
    return Duration.ofNanos(longestCallNanos.getAndSet(0));
  }

  /** A repeated lease must return a payload of this size too. */
  private static String payloadOf(String id) {
    return id + "x".repeat(2000);
  }

  private void produce(Random random) {
    String tenant = "tenant-" + random.nextInt(TENANTS);
    String id = "job-" + ids.incrementAndGet();
    Duration delay = Duration.ofMillis(random.nextInt(3) * 400L);
    int priority = random.nextInt(3);
    try {
      call(tenant, new Enqueue(tenant, id, delay, TRIES, payloadOf(id), priority));
      acceptedPriorities.addAndGet(Integer.signum(priority));
    } catch (CompletionException failed) {
      if (!(failed.getCause() instanceof VersionTooLowException)) {
        throw failed;
      }
      refusedPriorities.incrementAndGet();
      call(tenant, new Enqueue(tenant, id, delay, TRIES, payloadOf(id), 0));
    }
    enqueued.add(id);
  }

  private void work(Random random) {
    String tenant = "tenant-" + random.nextInt(TENANTS);
    long start = System.nanoTime();
    Optional<Leased> leased = call(tenant, new Lease(tenant, LEASE));
    if (leased.isEmpty()) {
      return;
    }
    Leased job = leased.get();
    assertEquals(payloadOf(job.id()), job.payload());
    assertFalse(
        acknowledged.getOrDefault(job.id(), start) - start < 0,
        "a lease after the acknowledgement");
    assertTrue(
        attempts.computeIfAbsent(job.id(), id -> ConcurrentHashMap.newKeySet()).add(job.attempt()),
        "two leases with one attempt");
    if (job.id().endsWith("13") || random.nextInt(10) == 0) {
      return; // The worker fails.
    }
    try {
      call(tenant, new Acknowledge(tenant, job.id(), job.attempt()));
      assertNull(acknowledged.put(job.id(), System.nanoTime()), "two acknowledgements");
    } catch (CompletionException failed) {
      if (!(failed.getCause() instanceof RefusedException)) { // Otherwise the lease has ended.
        throw failed;
      }
    }
  }

  /** Waits for a condition. Throws if a producer or a worker has failed. */
  void await(String what, BooleanSupplier condition) {
    Await.slowly(120, what)
        .until(() ->
            loops.stream().anyMatch(CompletableFuture::isCompletedExceptionally)
                || condition.getAsBoolean());
    loops.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
  }

  void awaitProgress() {
    int before = acknowledged.size();
    await("further jobs", () -> acknowledged.size() >= before + 20);
  }

  /** Lets all jobs end. Each must be done once, or dead after all its attempts. */
  void finishAndCheck() {
    isProducing = false;
    loops.get(0).join();
    for (long left = openJobs(); left > 0; left = openJobs()) { // A long run leaves a backlog.
      long before = left;
      await("the last jobs", () -> openJobs() < before);
    }
    isWorking = false;
    loops.forEach(CompletableFuture::join);

    long done = acknowledged.size();
    assertEquals(Map.of(State.DONE, done, State.DEAD, enqueued.size() - done), counts());
    assertEquals(enqueued, attempts.keySet());
    attempts.forEach((id, seen) -> {
      int last = acknowledged.containsKey(id) ? seen.size() : TRIES;
      assertEquals(Set.copyOf(List.of(1, 2, 3).subList(0, last)), seen, "the leases of " + id);
    });
  }

  private long openJobs() {
    Map<State, Long> open = counts();
    open.keySet().removeAll(Set.of(State.DONE, State.DEAD));
    return open.values().stream().mapToLong(Long::longValue).sum();
  }

  private Map<State, Long> counts() {
    Map<State, Long> sum = new EnumMap<>(State.class);
    for (int i = 0; i < TENANTS; i++) {
      String tenant = "tenant-" + i;
      queues
          .of(tenant)
          .query(new Count(tenant))
          .join()
          .forEach((state, count) -> sum.merge(state, count, Long::sum));
    }
    return sum;
  }

  @Override
  public void close() {
    isProducing = false;
    isWorking = false;
    threads.shutdown();
  }
}
