package io.github.skywalker.paxos.core;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the rules of the protocol on clusters of replicas, with random messages and faults. */
class RandomClusterTest {

  private static final long FIRST_SEED = Long.getLong("seed", 1);
  private static final long AGAIN_SEEDS = Boolean.getBoolean("long") ? 3_000 : 60;
  private static final long SEEDS = Long.getLong("seeds", 500);

  @Test
  void repeatedOldMessagesBreakNoRule() {
    RandomCluster.Figures figures = new RandomCluster.Figures();
    for (long seed = FIRST_SEED; seed < FIRST_SEED + AGAIN_SEEDS; seed++) {
      try {
        RandomCluster cluster = new RandomCluster(seed, figures);
        cluster.remember();
        cluster.runWithFaults();
        cluster.endFaults();
        cluster.again();
        cluster.endFaults();
      } catch (AssertionError | RuntimeException found) {
        throw new AssertionError("seed " + seed + ": " + found.getMessage(), found);
      }
    }
    assertTrue(
        figures.counts.getOrDefault("again", 0L) > 100 * AGAIN_SEEDS, figures.counts::toString);
    assertTrue(
        figures.counts.getOrDefault("MembershipChanged", 0L) > AGAIN_SEEDS / 10,
        figures.counts::toString);
  }

  @Test
  void theRulesHoldInRandomRunsAndEveryRequestIsAnswered() {
    run(FIRST_SEED, SEEDS);
  }

  @Test
  @Tag("extended")
  void theRulesHoldInManyMoreRuns() {
    run(FIRST_SEED + SEEDS, 3_500);
  }

  private static void run(long first, long seeds) {
    RandomCluster.Figures figures = new RandomCluster.Figures();
    for (long seed = first; seed < first + seeds; seed++) {
      try {
        RandomCluster cluster = new RandomCluster(seed, figures);
        cluster.runWithFaults();
        cluster.endFaults();
      } catch (AssertionError | RuntimeException found) {
        throw new AssertionError("seed " + seed + ": " + found.getMessage(), found);
      }
    }
    if (Boolean.getBoolean("figures")) {
      System.out.println(figures.counts);
    }
    for (String what : List.of("crash", "ok", "cancelled", "ReadIndex", "MembershipChanged")) {
      assertTrue(
          figures.counts.getOrDefault(what, 0L) > seeds / 10,
          () -> "too little happened: " + figures.counts);
    }
  }
}
