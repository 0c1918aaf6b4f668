package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.api.NodeStatistics;
import io.github.skywalker.paxos.protocol.budget.WorkBudget;
import io.github.skywalker.util.Clock;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The {@link WorkBudget} of a node, with its clock. Thread: any. */
public final class BackgroundWork {

  /** A job that pauses asks again after this time, because its share may have grown. */
  private static final long MAX_WAIT_NANOS = 100_000_000;

  private final Clock clock;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Guarded by this object. */
  private final WorkBudget budget;

  public BackgroundWork(Clock clock) {
    this.clock = clock;
    this.budget = new WorkBudget(clock.nanos());
  }

  /** See {@link WorkBudget#synced}. */
  synchronized void synced(long nanos) {
    budget.synced(nanos, clock.nanos());
  }

  /** Notes that a group loop runs a task now that was due at an earlier time. */
  public synchronized void ranTaskDueAt(long due) {
    long now = clock.nanos();
    budget.loopDelayed(now - due, now);
  }

  /** See {@link WorkBudget#worked}. */
  public synchronized void worked(BackgroundJob job, long nanos) {
    budget.worked(job, nanos, clock.nanos());
  }

  /** See {@link WorkBudget#pauseNanos}. */
  public synchronized long pauseNanos(BackgroundJob job) {
    return ended.isDone() ? 0 : budget.pauseNanos(job, clock.nanos());
  }

  /** Returns the time after which a job must ask again; 0 if it may begin its next piece. */
  long waitNanos(BackgroundJob job) {
    return Math.min(MAX_WAIT_NANOS, pauseNanos(job));
  }

  /** See {@link WorkBudget#share}. */
  public synchronized double share(BackgroundJob job) {
    return ended.isDone() ? 1 : budget.share(job, clock.nanos());
  }

  /** Runs a piece of a job at once, and counts its time. */
  public void run(BackgroundJob job, Runnable piece) {
    long begun = clock.nanos();
    try {
      piece.run();
    } finally {
      worked(job, clock.nanos() - begun);
    }
  }

  /** Returns an executor whose tasks count as pieces of a job, and do not wait for the budget. */
  public Executor counting(BackgroundJob job, Executor executor) {
    return piece -> executor.execute(() -> run(job, piece));
  }

  /** Ends all pauses, because the node closes. */
  public void end() {
    ended.complete(null);
  }

  public boolean hasEnded() {
    return ended.isDone();
  }

  /** Returns a future that completes with {@link #end}. */
  CompletableFuture<Void> ended() {
    return ended;
  }

  /** Blocks until a job may begin its next piece. */
  public void await(BackgroundJob job, Loops loops) {
    for (long wait = waitNanos(job); wait > 0; wait = waitNanos(job)) {
      var _ = loops.awaitUninterruptibly(ended, wait);
    }
  }

  public synchronized Map<BackgroundJob, NodeStatistics.Job> statistics() {
    Map<BackgroundJob, NodeStatistics.Job> all = new EnumMap<>(BackgroundJob.class);
    for (BackgroundJob job : BackgroundJob.values()) {
      all.put(job, new NodeStatistics.Job(Duration.ofNanos(budget.workedNanos(job)), share(job)));
    }
    return all;
  }
}
