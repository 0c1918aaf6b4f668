package io.github.skywalker.examples.benchmark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.load.Sample;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.load.WorkloadOptions;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.system.Deployment;
import io.github.skywalker.examples.benchmark.system.Endpoint;
import io.github.skywalker.examples.benchmark.system.Endpoints;
import io.github.skywalker.examples.benchmark.system.RemoteNode;
import io.github.skywalker.examples.benchmark.system.SkywalkerSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three processes propose through typed handles to 200 groups, as fast as they can. */
@Tag("long")
@Tag("real-time")
final class TypedLoadTest {
  private static final int MINUTES = 15;
  private static final int FIRST_MINUTES = 5;

  /** At 16 bytes for each proposal, the last million would exceed it. */
  private static final long MAX_GROWTH = 12 << 20;

  @TempDir private Path data;

  @Test
  @Timeout(value = 2 * MINUTES, unit = TimeUnit.MINUTES)
  void theHeapIsFlatAfterTheFirstMinutes() throws IOException {
    Workload work =
        WorkloadOptions.parse(
            List.of(
                "--managed",
                "--call=typed",
                "--mode=processes",
                "--propose-at=any",
                "--groups=200",
                "--window=4800"));
    try (Deployment deployment =
        new Deployment(new SkywalkerSystem(), Main.class, List.of("-Xmx256m"))) {
      List<Endpoint> nodes = deployment.start(work, data);
      int[] masters = Endpoints.awaitLeaders(nodes, work.groups(), Duration.ofMinutes(2));
      List<Load> loads = Load.spread(work, nodes.size(), masters);
      for (int i = 0; i < nodes.size(); i++) {
        nodes.get(i).begin(loads.get(i));
      }

      List<Long> heaps = new ArrayList<>();
      Sample all = Sample.nothing();
      long refusedWhileCold = 0; // The full window overloads new JVMs on few cores.
      for (int minute = 1; minute <= MINUTES; minute++) {
        Waiting.sleep(Duration.ofMinutes(1));
        all = all.plus(Endpoints.take(nodes));
        refusedWhileCold = minute == 1 ? all.errors() : refusedWhileCold;
        heaps.add(largestHeap(nodes));
        System.out.printf(
            "minute %d: %d proposals, %d failed, %d MiB%n",
            minute, all.proposals().getTotalCount(), all.errors(), heaps.get(minute - 1) >> 20);
      }
      LoadTotals answers = LoadTotals.none(work.groups());
      for (Endpoint node : nodes) {
        answers = answers.plus(node.finish());
      }
      Endpoints.check(nodes, answers, Duration.ofMinutes(2));

      assertEquals(refusedWhileCold, all.errors());
      assertTrue(all.proposals().getTotalCount() > 3_000_000, "the load was too small to tell");
      long early = Collections.max(heaps.subList(0, FIRST_MINUTES));
      long late = Collections.min(heaps.subList(MINUTES - 3, MINUTES));
      assertTrue(late - early < MAX_GROWTH, heaps::toString);
    }
  }

  private static long largestHeap(List<Endpoint> nodes) throws IOException {
    long largest = 0;
    for (Endpoint node : nodes) {
      largest = Math.max(largest, ((RemoteNode) node).heapBytes());
    }
    return largest;
  }
}
