package io.github.skywalker.paxos.protocol.budget;

import static io.github.skywalker.api.BackgroundJob.BACKUP;
import static io.github.skywalker.api.BackgroundJob.DIGEST;
import static io.github.skywalker.api.BackgroundJob.TRANSFER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.BackgroundJob;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Jobs that always have a next piece of a millisecond. Rule Q18. */
class WorkBudgetTest {

  private static final long MILLI = 1_000_000;

  private long now = -3_000 * MILLI; // A monotonic clock has any origin.
  private final WorkBudget budget = new WorkBudget(now);

  private void idle(long unusedTime) {}

  private void calm(long time) {
    budget.synced(MILLI, time);
  }

  private void lateLoop(long time) {
    budget.loopDelayed(20 * MILLI, time);
  }

  /** Returns the part of the time in which each job has worked. */
  private Map<BackgroundJob, Double> run(int millis, LongConsumer requests, BackgroundJob... jobs) {
    Map<BackgroundJob, Double> parts = new EnumMap<>(BackgroundJob.class);
    for (int i = 0; i < millis; i++) {
      requests.accept(now);
      for (BackgroundJob job : jobs) {
        boolean works = budget.pauseNanos(job, now) == 0;
        parts.merge(job, works ? 1.0 / millis : 0, Double::sum);
        if (works) {
          budget.worked(job, MILLI, now + MILLI);
        }
      }
      now += MILLI;
    }
    return parts;
  }

  @Test
  void anIdleNodeRunsAllJobsAtFullSpeed() {
    run(1_000, this::idle, BackgroundJob.values())
        .values()
        .forEach(part -> assertEquals(1, part, 0.001));
  }

  @ParameterizedTest
  @EnumSource
  void aJobKeepsItsMinimumWhileTheLoopsAreLate(BackgroundJob job) {
    run(2_000, this::lateLoop, BackgroundJob.values());

    double part = run(10_000, this::lateLoop, BackgroundJob.values()).get(job);

    assertEquals(WorkBudget.minimum(job), part, 0.005);
  }

  @Test
  void syncsAreJudgedByTheirUsualTime() {
    LongConsumer slowDisk = time -> budget.synced(15 * MILLI, time);
    assertEquals(1, run(3_000, slowDisk, BACKUP).get(BACKUP), 0.001);

    LongConsumer stalls = time -> budget.synced((time / MILLI % 50 == 0 ? 80 : 15) * MILLI, time);
    run(1_000, stalls, BACKUP);

    assertEquals(0.05, run(2_000, stalls, BACKUP).get(BACKUP), 0.005);
  }

  @Test
  void workThatRestoresACopyGetsTheSpareTimeFirst() {
    run(2_000, this::lateLoop, TRANSFER, BACKUP);

    Map<BackgroundJob, Double> both = run(4_000, this::calm, TRANSFER, BACKUP);
    assertEquals(0.4, both.get(TRANSFER), 0.02);
    assertEquals(0.05, both.get(BACKUP), 0.005);

    run(1_100, this::calm, BACKUP);
    assertTrue(run(1_000, this::calm, BACKUP).get(BACKUP) > 0.55);
  }

  @Test
  void fullSpeedReturnsSoonAfterTheLastRequest() {
    run(2_000, this::lateLoop, DIGEST);
    run(1_200, this::idle);

    assertEquals(1, run(100, this::idle, DIGEST).get(DIGEST), 0.001);
  }

  @Test
  void aPieceThatHasHungDelaysItsJobForASecondAtMost() {
    run(60_000, this::lateLoop);
    budget.worked(BACKUP, 60_000 * MILLI, now);

    assertEquals(1_000, budget.pauseNanos(BACKUP, now) / (double) MILLI, 1);
  }
}
