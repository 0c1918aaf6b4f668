package io.github.skywalker.examples.files;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.examples.files.Request.Audit;
import io.github.skywalker.examples.files.Request.Delete;
import io.github.skywalker.examples.files.Request.Entry;
import io.github.skywalker.examples.files.Request.ListOwned;
import io.github.skywalker.examples.files.Request.Move;
import io.github.skywalker.examples.files.Request.Put;
import io.github.skywalker.examples.files.Request.SetTenant;
import io.github.skywalker.examples.files.Request.Sums;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Clients that store files for new tenants, and then keep, delete or move each one. They count the
 * files that must remain. No call may fail, and none is repeated.
 */
final class Load implements AutoCloseable {
  private static final int TENANTS = 64;
  private static final String OWNER = "load";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /**
   * The state after all moves have ended, and the trash is empty.
   *
   * @param indexed the files that the index by owner has
   */
  record Report(Sums expected, Sums found, long indexed, long slowestCallMillis) {
    boolean isRight() {
      return expected.equals(found) && indexed == expected.files();
    }

    @Override
    public String toString() {
      return isRight()
          ? "The sums are right: %d files, %d bytes. The slowest call took %d ms."
              .formatted(found.files(), found.bytes(), slowestCallMillis)
          : "The sums are wrong. Expected %s; found %s, and %d files in the index."
              .formatted(expected, found, indexed);
    }
  }

  private final ServiceShards files;
  private final String prefix = "load-" + UUID.randomUUID().toString().substring(0, 8) + "-";
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final LongAdder calls = new LongAdder();
  private final LongAccumulator slowestNanos = new LongAccumulator(Math::max, 0);
  private final List<Future<Sums>> clients;
  private volatile boolean isEnding;

  Load(ServiceShards shards, int count) {
    this.files = shards.withTimeout(TIMEOUT);
    for (int i = 0; i < TENANTS; i++) {
      files.call(new SetTenant(prefix + i, Long.MAX_VALUE, Duration.ofSeconds(2))).join();
    }
    this.clients = IntStream.range(0, count).mapToObj(i -> threads.submit(() -> work(i))).toList();
  }

  /** Returns the number of calls so far. Throws the failure of a client. */
  long calls() throws ExecutionException, InterruptedException {
    for (Future<Sums> client : clients) {
      if (client.isDone()) {
        var _ = client.get();
      }
    }
    return calls.sum();
  }

  private Sums work(int client) {
    RandomGenerator random = ThreadLocalRandom.current();
    Sums kept = Sums.ZERO;
    for (long number = 0; !isEnding; number++) {
      String tenant = prefix + random.nextInt(TENANTS);
      String path = "/" + client + "-" + number;
      int size = random.nextInt(1, 1_000);
      call(new Put(tenant, path, OWNER, new byte[size]));
      int fate = random.nextInt(3);
      if (fate == 0) {
        call(new Delete(tenant, path));
        continue;
      } else if (fate == 1) { // One in nine goes to a tenant that does not exist, and is refused.
        call(new Move(tenant, path, prefix + random.nextInt(TENANTS + TENANTS / 8), path));
      }
      kept = kept.plus(new Sums(1, 0, 0, size, size, size));
    }
    return kept;
  }

  private void call(Command<Void> command) {
    long start = System.nanoTime();
    files.call(command).join();
    slowestNanos.accumulate(System.nanoTime() - start);
    calls.increment();
  }

  /** Stops the clients, and waits for the moves and the trash. */
  Report finish() throws ExecutionException, InterruptedException {
    isEnding = true;
    Sums expected = Sums.ZERO;
    for (Future<Sums> client : clients) {
      expected = expected.plus(client.get());
    }
    long start = System.nanoTime();
    for (Sums now = audit();
        now.moves() + now.trashed() > 0 && System.nanoTime() - start < TIMEOUT.toNanos();
        now = audit()) {
      Thread.sleep(200);
    }
    // The shards answer at different moments, so only an audit after the last move is exact.
    long indexed = IntStream.range(0, TENANTS).mapToLong(i -> countOwned(prefix + i)).sum();
    return new Report(expected, audit(), indexed, slowestNanos.get() / 1_000_000);
  }

  private Sums audit() {
    return files.queryAll(new Audit(prefix)).join().stream().reduce(Sums.ZERO, Sums::plus);
  }

  private long countOwned(String tenant) {
    long count = 0;
    List<Entry> page = files.query(new ListOwned(tenant, OWNER, "")).join();
    while (!page.isEmpty()) {
      count += page.size();
      page = files.query(new ListOwned(tenant, OWNER, page.getLast().path())).join();
    }
    return count;
  }

  @Override
  public void close() {
    isEnding = true;
    threads.close();
  }
}
