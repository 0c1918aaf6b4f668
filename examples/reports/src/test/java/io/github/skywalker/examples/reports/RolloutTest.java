package io.github.skywalker.examples.reports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.util.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Rollouts to new addresses and empty disks, by an orchestrator that knows only readiness. */
@Tag("long")
@Tag("real-time")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "It has no SIGTERM")
class RolloutTest {
  private static final Duration LONGEST_GAP = Duration.ofSeconds(2);

  @TempDir Path directory;

  private final Jobs jobs = new Jobs();

  // Guarded by `this`.
  private final Map<String, Long> lastEnds = new HashMap<>();
  private Duration longestGap = Duration.ZERO;

  @Test
  @Timeout(1200)
  void aDeploymentKeepsItsJobsAndItsMapThroughThreeRollouts() throws Exception {
    check("deployment.yaml", 3, warning -> false);
  }

  @Test
  @Timeout(600)
  void aStatefulSetKeepsItsJobsAndItsMapWhenEachDiskIsRenewed() throws Exception {
    // The nodes report that the address of a lost disk has a new node, also that node itself.
    check("statefulset.yaml", 1, warning -> warning.contains("but it has reached"));
  }

  private void check(String manifest, int rollouts, Predicate<String> isExpected) throws Exception {
    try (Store store = new Store(0, this::work);
        Pods pods = new Pods(new Manifest(manifest), directory, store.port())) {
      try {
        pods.startAll();
        var _ = pods.withMap(map -> map.put("kept", "from the first pods").join());
        awaitBothJobs(store);
        takeLongestGap();
        for (int i = 0; i < rollouts; i++) {
          pods.rollOut();
        }
        awaitBothJobs(store);
        Duration gap = takeLongestGap();

        System.out.println(manifest + ": the longest gap between two runs of a job is " + gap);
        assertEquals(List.of(), jobs.overlaps());
        assertTrue(store.outcomes().stream().allMatch(Store.Outcome::isAccepted), "tokens rise");
        assertEquals(
            "from the first pods",
            pods.withMap(map -> map.get("kept").join().orElseThrow().value()));
        assertTrue(gap.compareTo(LONGEST_GAP) <= 0, gap::toString);
        assertEquals(
            List.of(),
            pods.processes
                .logs()
                .lines()
                .filter(line -> line.matches(".* (WARN|ERROR) .*] i[.a-z]*\\.s(kywalker)?\\..*"))
                .filter(isExpected.negate())
                .toList());
      } catch (Exception | AssertionError failure) {
        failure.addSuppressed(new AssertionError(pods.processes.logs()));
        throw failure;
      }
    }
  }

  private static void awaitBothJobs(Store store) {
    int known = store.outcomes().size();
    Await.slowly(60, "both jobs")
        .until(() ->
            store.outcomes().stream()
                    .skip(known)
                    .map(each -> each.request().job())
                    .distinct()
                    .count()
                == 2);
  }

  private void work(Store.Request request) {
    synchronized (this) {
      long now = System.nanoTime();
      Duration gap = Duration.ofNanos(now - lastEnds.getOrDefault(request.job(), now));
      longestGap = gap.compareTo(longestGap) > 0 ? gap : longestGap;
    }
    jobs.accept(request);
    synchronized (this) {
      lastEnds.put(request.job(), System.nanoTime());
    }
  }

  private synchronized Duration takeLongestGap() {
    Duration gap = longestGap;
    longestGap = Duration.ZERO;
    return gap;
  }
}
