package io.github.skywalker.machine.tables;

import static io.github.skywalker.machine.tables.Shops.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Shards;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.machine.tables.Diaries.Fill;
import io.github.skywalker.paxos.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures how long the calls to a shard on RocksDB wait in its split, and the rate of other shards
 * on the same three nodes.
 *
 * <p>The property {@code split.megabytes} sets the size of the shard. Only with it does the test
 * check the figures, which needs an idle machine.
 */
@Tag("extended")
@Tag("real-time")
final class SplitPauseTest {
  private static final Integer MEGABYTES = Integer.getInteger("split.megabytes");
  private static final Duration PHASE = Duration.ofSeconds(MEGABYTES == null ? 1 : 10);
  private static final int ROW_BYTES = 1024;
  private static final int TENANTS = 64;
  private static final int CALLERS = 8;

  @TempDir Path directory;

  /** Callers that each make one call after the other. */
  private static final class Load implements AutoCloseable {
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong longestNanos = new AtomicLong();
    private final List<CompletableFuture<Void>> callers;
    private long since = System.nanoTime();
    private volatile boolean isClosed;

    record Figures(double seconds, double perSecond, long longestMillis) {}

    Load(Shards shards) {
      ServiceShards service = Diaries.SERVICE.on(shards);
      callers =
          IntStream.range(0, CALLERS)
              .mapToObj(tenant ->
                  CompletableFuture.runAsync(
                      () -> call(service, new Fill("t" + tenant, 0, 1, ROW_BYTES)),
                      Thread.ofPlatform()::start))
              .toList();
    }

    private void call(ServiceShards service, Fill command) {
      while (!isClosed) {
        long began = System.nanoTime();
        service.call(command).join();
        longestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
        calls.incrementAndGet();
      }
    }

    /** Returns the figures since the last call. */
    Figures take() {
      double seconds = (System.nanoTime() - since) / 1e9;
      since = System.nanoTime();
      return new Figures(
          seconds, calls.getAndSet(0) / seconds, longestNanos.getAndSet(0) / 1_000_000);
    }

    /** Throws if a call has failed. */
    @Override
    public void close() {
      isClosed = true;
      callers.forEach(CompletableFuture::join);
    }
  }

  private record Phase(Load.Figures split, Load.Figures others) {
    static Phase end(String name, Load ofSplit, Load ofOthers) {
      Phase phase = new Phase(ofSplit.take(), ofOthers.take());
      System.out.printf(
          "%-8s %6.1f s; split shard: %6.0f calls/s, longest %5d ms; others: %6.0f calls/s%n",
          name,
          phase.split.seconds,
          phase.split.perSecond,
          phase.split.longestMillis,
          phase.others.perSecond);
      return phase;
    }
  }

  @Test
  @Timeout(3600)
  void callsWaitLessThanASecondAndOtherShardsKeepTheirRate()
      throws IOException, InterruptedException {
    try (Shops shops = new Shops(directory, true)) {
      shops.cluster.nodeOptions =
          node ->
              node.lease(Duration.ofSeconds(2))
                  .heartbeatPeriod(Duration.ofMillis(200))
                  .segmentBytes(64 << 20);
      shops.startThree(Diaries::new);
      Shards shards = shops.cluster.node(1).shards(NAME);
      Shards others = shops.cluster.node(1).shards("others");
      shards.create(NAME, 1, 3).join();
      others.create(NAME, 2, 3).join();
      long rows = fill(Diaries.SERVICE.on(shards), MEGABYTES == null ? 8 : MEGABYTES);
      Catalog catalog = shops.cluster.catalog(1);

      try (Load ofSplit = new Load(shards);
          Load ofOthers = new Load(others)) {
        Thread.sleep(PHASE.multipliedBy(2));
        var _ = Phase.end("warm-up", ofSplit, ofOthers);
        Thread.sleep(PHASE);
        Phase before = Phase.end("before", ofSplit, ofOthers);
        assertEquals(2, catalog.splitShards(NAME).join());
        Thread.sleep(Duration.ofSeconds(1)); // The calls that have waited end now.
        Phase during = Phase.end("split", ofSplit, ofOthers);
        Thread.sleep(PHASE);
        Wait.slowly(3000, "the deletion of the other shard's rows")
            .until(
                () -> catalog.shardsOf(NAME).stream().noneMatch(id -> shops.isConverting(1, id)));
        Phase deleting = Phase.end("deletion", ofSplit, ofOthers);

        for (Phase phase : MEGABYTES == null ? List.<Phase>of() : List.of(during, deleting)) {
          assertTrue(phase.split.longestMillis <= 1000, phase::toString);
          assertTrue(phase.others.perSecond >= 0.7 * before.others.perSecond, phase::toString);
        }
      }
      assertEquals(rows, DiaryWriters.total(shards));
    }
  }

  /** Writes random rows, which cannot be compressed, and returns their number. */
  private static long fill(ServiceShards service, int megabytes) {
    int rowsOfTenant = (int) (((long) megabytes << 20) / ROW_BYTES / TENANTS);
    for (int tenant = 0; tenant < TENANTS; tenant++) {
      for (int first = 0; first < rowsOfTenant; first += 1024) {
        int rows = Math.min(1024, rowsOfTenant - first);
        service.call(new Fill("t" + tenant, first, rows, ROW_BYTES)).join();
      }
    }
    return (long) rowsOfTenant * TENANTS;
  }
}
