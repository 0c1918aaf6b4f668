package io.github.skywalker.examples.benchmark;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.system.ManagedNodes;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Measures the time until many new groups exist, and each has executed a proposal. */
final class CreationBenchmark {
  private static final int NODES = 6;
  private static final double NANOS_PER_SECOND = 1e9;

  private final ManagedNodes cluster;
  private final int groups;
  private final PrintStream out;
  private final AtomicInteger created = new AtomicInteger();
  private final AtomicInteger executed = new AtomicInteger();

  CreationBenchmark(ManagedNodes cluster, int groups, PrintStream out) {
    this.cluster = cluster;
    this.groups = groups;
    this.out = out;
  }

  void run() throws IOException, InterruptedException {
    out.printf("creation: starting %d nodes%n", NODES);
    cluster.found(NODES);
    long begun = System.nanoTime();
    List<CompletableFuture<Integer>> ids =
        IntStream.range(0, groups).mapToObj(this::createAndPropose).toList();
    CountDownLatch open = new CountDownLatch(groups);
    ids.forEach(id -> {
      var _ = id.whenComplete((result, failure) -> open.countDown());
    });
    while (!open.await(1, TimeUnit.SECONDS)) { // Each call has a timeout.
      out.printf(
          "%d groups are in the catalog, %d have executed a proposal%n",
          created.get(), executed.get());
    }
    double seconds = (System.nanoTime() - begun) / NANOS_PER_SECOND;
    long[] once = new long[groups];
    Arrays.fill(once, 1);
    try {
      cluster.compareReplicas(
          ids.stream().map(CompletableFuture::join).toList(),
          new LoadTotals(once, new long[groups]));
    } catch (CompletionException failed) {
      throw new IOException(
          (groups - executed.get())
              + " groups have failed, the first with: "
              + Objects.requireNonNull(failed.getCause()).getMessage(),
          failed);
    }
    out.printf(
        Locale.ROOT,
        "%d groups are created and have executed a proposal: %.2f s (target for 1,000: at most 10"
            + " s)%n",
        groups,
        seconds);
  }

  /** Returns the id of a new group when it has executed a proposal. */
  private CompletableFuture<Integer> createAndPropose(int index) {
    Node node = cluster.nodes().get(0);
    return cluster
        .createGroup(index)
        .thenCompose(id -> {
          created.incrementAndGet();
          return node.propose(id, new byte[] {1})
              .thenApply(result -> {
                if (result.status() != Status.OK) {
                  throw new NodeException(
                      result.status(), result.status() + ", " + result.detail());
                }
                executed.incrementAndGet();
                return id;
              });
        });
  }
}
