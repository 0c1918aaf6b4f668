package io.github.skywalker.examples.benchmark;

import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.client.Client;
import io.github.skywalker.client.RemoteGroup;
import io.github.skywalker.examples.benchmark.load.Generator;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.load.Sample;
import io.github.skywalker.examples.benchmark.meter.Figures;
import io.github.skywalker.examples.benchmark.system.ManagedNodes;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Adds a seventh node to six nodes under load. Counts the moves, and times the requests. */
final class GrowthBenchmark {
  private static final int NODES = 6;
  private static final Duration PATIENCE = Duration.ofSeconds(40);
  private static final Duration STEP = Duration.ofSeconds(1);
  private static final double NANOS_PER_SECOND = 1e9;

  private final ManagedNodes cluster;
  private final int groups;
  private final int rate;
  private final Duration warmup;
  private final PrintStream out;

  GrowthBenchmark(ManagedNodes cluster, int groups, int rate, Duration warmup, PrintStream out) {
    this.cluster = cluster;
    this.groups = groups;
    this.rate = rate;
    this.warmup = warmup;
    this.out = out;
  }

  void run() throws IOException, InterruptedException {
    out.printf("growth: starting %d nodes with %d groups%n", NODES, groups);
    cluster.found(NODES);
    List<Integer> ids =
        IntStream.range(0, groups).mapToObj(cluster::createGroup).toList().stream()
            .map(CompletableFuture::join)
            .toList();
    ManagedNodes.await("the groups have not settled", cluster::isSettled);
    try (Client client = cluster.connect()) {
      ManagedLoad load = new ManagedLoad(inTurn(client, ids));
      Generator generator = load.beginRate(groups, rate);
      int before = cluster.openedReplicas();
      Sample measured;
      LoadTotals totals;
      double seconds;
      try {
        var _ = observe("warm-up", warmup, generator);
        long begun = System.nanoTime();
        cluster.add();
        measured = observeMoves(generator);
        seconds = (System.nanoTime() - begun) / NANOS_PER_SECOND;
        // Masters are still handed over, and further moves would be wasted ones.
        measured = measured.plus(observe("afterwards", warmup, generator));
      } finally {
        totals = generator.finish();
      }
      load.printFailure(out);
      report(cluster.openedReplicas() - before, seconds, measured.plus(generator.take()));
      cluster.compareReplicas(ids, totals);
    }
  }

  /** Sends the proposals to each group through the client and through the first nodes, in turn. */
  private ManagedLoad.Sender inTurn(Client client, List<Integer> ids) {
    List<Node> nodes = cluster.nodes();
    List<RemoteGroup> remote =
        IntStream.range(0, groups).mapToObj(i -> client.group(ManagedNodes.nameOf(i))).toList();
    int[] sent = new int[groups]; // Used only by the thread that paces the load.
    return (group, value, callback) -> {
      if ((group + sent[group]++) % 2 == 0) {
        remote.get(group).propose(value, callback);
      } else {
        nodes.get(group % NODES).propose(ids.get(group), value, callback);
      }
    };
  }

  private Sample observeMoves(Generator generator) throws IOException, InterruptedException {
    Sample all = Sample.nothing();
    long begun = System.nanoTime();
    while (!cluster.isSettled()) {
      if (System.nanoTime() - begun > PATIENCE.toNanos()) {
        throw new IOException(
            "After "
                + PATIENCE.toSeconds()
                + " s, the new node lacks its share. Use fewer --groups.");
      }
      all = all.plus(observe("moving", STEP, generator));
    }
    return all;
  }

  /** Lets the load run, and prints a line for each second. */
  private Sample observe(String phase, Duration time, Generator generator)
      throws InterruptedException {
    Sample all = Sample.nothing();
    for (long left = time.toMillis(); left > 0; left -= STEP.toMillis()) {
      Thread.sleep(Math.min(left, STEP.toMillis()));
      Sample sample = generator.take();
      Layout layout = cluster.layout();
      out.printf(
          Locale.ROOT,
          "%-10s %6d answered, %d failed, longest wait %.3f s, replicas %s%n",
          phase,
          sample.proposals().getTotalCount(),
          sample.errors(),
          longestWait(sample),
          cluster.nodes().stream()
              .map(node -> ManagedNodes.replicasOn(layout, node.self().nodeId()))
              .toList());
      all = all.plus(sample);
    }
    return all;
  }

  private static double longestWait(Sample sample) {
    return sample.proposals().getMaxValue() / NANOS_PER_SECOND;
  }

  private void report(int moves, double seconds, Sample measured) {
    // Each zone holds one replica of each group, and the zone of the new node has three nodes.
    int necessary = groups / 3;
    out.printf(
        Locale.ROOT,
        "moves / necessary replicas: %d / %d = %s (target: at most 1.2), within %.0f s%n",
        moves,
        necessary,
        Figures.ratio(moves, necessary),
        seconds);
    out.printf(
        Locale.ROOT,
        "failed requests: %d of %d (target: 0)%n",
        measured.errors(),
        measured.errors() + measured.proposals().getTotalCount());
    out.printf(
        Locale.ROOT, "longest wait: %.3f s (target: at most 0.5 s)%n", longestWait(measured));
  }
}
