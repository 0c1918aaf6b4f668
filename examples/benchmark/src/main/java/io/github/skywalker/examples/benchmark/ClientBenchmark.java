package io.github.skywalker.examples.benchmark;

import io.github.skywalker.api.Node;
import io.github.skywalker.client.Client;
import io.github.skywalker.client.RemoteGroup;
import io.github.skywalker.examples.benchmark.load.Generator;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.meter.Figures;
import io.github.skywalker.examples.benchmark.system.ManagedNodes;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/**
 * Compares the throughput of a client with that of proposals on the master, in alternating rounds.
 */
final class ClientBenchmark {
  private static final int STATIC_GROUP = 0;
  private static final double NANOS_PER_SECOND = 1e9;

  /** The proposals per second of one round. */
  private record Round(double onStaticMaster, double onMaster, double ofClient) {}

  private final ManagedNodes cluster;
  private final int window;
  private final int rounds;
  private final Duration duration;
  private final PrintStream out;

  /** The answers to all proposals so far, by the id of the group. */
  private final Map<Integer, LoadTotals> totals = new TreeMap<>();

  ClientBenchmark(
      ManagedNodes cluster, int window, int rounds, Duration duration, PrintStream out) {
    this.cluster = cluster;
    this.window = window;
    this.rounds = rounds;
    this.duration = duration;
    this.out = out;
  }

  void run() throws IOException, InterruptedException {
    out.printf(
        "client: starting %d nodes; proposals per second with %d in flight%n",
        ManagedNodes.ZONES, window);
    cluster.found(ManagedNodes.ZONES);
    cluster.createStaticGroup(STATIC_GROUP);
    int group = cluster.createGroup(0).join();
    List<Round> all = new ArrayList<>();
    try (Client client = cluster.connect()) {
      RemoteGroup remote = client.group(ManagedNodes.nameOf(0));
      for (int i = 0; i <= rounds; i++) {
        Round round =
            new Round(
                measureOnMaster(STATIC_GROUP),
                measureOnMaster(group),
                measure(group, (index, value, callback) -> remote.propose(value, callback)));
        print(i == 0 ? "warm-up" : "round " + i, round);
        all.add(round);
      }
    }
    report(all.subList(1, all.size()));
    for (Map.Entry<Integer, LoadTotals> each : totals.entrySet()) {
      cluster.compareReplicas(List.of(each.getKey()), each.getValue());
    }
  }

  private double measureOnMaster(int group) throws IOException, InterruptedException {
    Node master = cluster.masterOf(group);
    return measure(group, (index, value, callback) -> master.propose(group, value, callback));
  }

  private double measure(int group, ManagedLoad.Sender sender) throws InterruptedException {
    ManagedLoad load = new ManagedLoad(sender);
    long begun = System.nanoTime();
    Generator generator = load.beginWindow(window);
    Thread.sleep(duration.toMillis());
    LoadTotals answers = generator.finish();
    double seconds = (System.nanoTime() - begun) / NANOS_PER_SECOND;
    load.printFailure(out);
    totals.merge(group, answers, LoadTotals::plus);
    return answers.done()[0] / seconds;
  }

  private void print(String label, Round round) {
    out.printf(
        Locale.ROOT,
        "%-9s static group on its master %,9.0f, managed group on its master %,9.0f, client"
            + " %,9.0f%n",
        label,
        round.onStaticMaster,
        round.onMaster,
        round.ofClient);
  }

  private void report(List<Round> measured) {
    print(
        "median",
        new Round(
            median(measured, Round::onStaticMaster),
            median(measured, Round::onMaster),
            median(measured, Round::ofClient)));
    out.printf(
        Locale.ROOT,
        "client / master: %.2f (target: at least 0.5)%n",
        median(measured, round -> round.ofClient / round.onMaster));
    out.printf(
        Locale.ROOT,
        "master / master of a static group: %.2f (target: at least 0.9)%n"
            + "client / master of a static group: %.2f (target: at least 0.7)%n",
        median(measured, round -> round.onMaster / round.onStaticMaster),
        median(measured, round -> round.ofClient / round.onStaticMaster));
  }

  private static double median(List<Round> measured, ToDoubleFunction<Round> figure) {
    return Figures.median(measured.stream().mapToDouble(figure));
  }
}
