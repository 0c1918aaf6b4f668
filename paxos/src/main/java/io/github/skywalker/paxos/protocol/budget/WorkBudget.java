package io.github.skywalker.paxos.protocol.budget;

import io.github.skywalker.api.BackgroundJob;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Divides the time of a node between its requests and its background jobs. Rule Q18.
 *
 * <p>The <i>share</i> of a job is the part of the time in which it may work. Each job has a
 * minimum. The first job that is active also gets the <i>spare</i> time, which halves when a loop
 * or a sync is late, and grows slowly otherwise. Without requests it grows to the whole time within
 * a second. Not thread-safe.
 */
public final class WorkBudget {

  /** The spare time changes once in this time. */
  static final long PERIOD_NANOS = 100_000_000;

  /** A loop that is later than this delays requests. A sync may exceed its usual time by more. */
  static final long LATE_NANOS = 5_000_000;

  private static final int SLOW_SYNC_FACTOR = 3;

  /** Each rise is a trial that can delay requests, so it must be rare. */
  private static final double GROWTH_WITH_REQUESTS = 0.01;

  private static final double GROWTH_WITHOUT_REQUESTS = 0.1;

  /** A job is active for this time after it has worked or waited. */
  private static final long ACTIVE_NANOS = 1_000_000_000;

  /** Work of this length causes no pause, so that short pieces need no timers. */
  private static final long FREE_NANOS = 2_000_000;

  private static final List<BackgroundJob> JOBS = List.of(BackgroundJob.values());

  private static final class Account {
    /** The work that pauses have not made up for. */
    double owedNanos;

    long paidAt;
    long activeUntil;
    long workedNanos;
  }

  private final Map<BackgroundJob, Account> accounts = new EnumMap<>(BackgroundJob.class);
  private double spare = 1;
  private long periodEnd;
  private boolean hasRequests;
  private boolean isLate;

  /** Follows the median of the syncs; 0 before the first one. */
  private long usualSyncNanos;

  public WorkBudget(long now) {
    periodEnd = now + PERIOD_NANOS;
    for (BackgroundJob job : JOBS) {
      Account account = new Account();
      account.paidAt = now;
      account.activeUntil = now;
      accounts.put(job, account);
    }
  }

  private Account of(BackgroundJob job) {
    return Objects.requireNonNull(accounts.get(job));
  }

  /** Returns the share that a job has under any load. */
  public static double minimum(BackgroundJob job) {
    return switch (job) {
      case CATCH_UP -> 0.5; // It must be faster than the writes.
      case TRANSFER, CHECKPOINT, COMPACTION -> 0.2;
      case BACKUP, DIGEST -> 0.05;
      case VERIFICATION -> 0.01;
    };
  }

  /** A piece that has hung must not stop its job for long. A checkpoint is one long piece. */
  private static long longestPauseNanos(BackgroundJob job) {
    return job == BackgroundJob.CHECKPOINT ? 10_000_000_000L : 1_000_000_000;
  }

  /** Notes the duration of a sync of the log. */
  public void synced(long nanos, long now) {
    advance(now);
    hasRequests = true;
    long usual = usualSyncNanos == 0 ? nanos : usualSyncNanos;
    isLate |= nanos > LATE_NANOS + SLOW_SYNC_FACTOR * usual;
    usualSyncNanos = usual + Long.signum(nanos - usual) * (1 + usual / 32);
  }

  /** Notes for how long a task has waited for a group loop. */
  public void loopDelayed(long nanos, long now) {
    advance(now);
    isLate |= nanos > LATE_NANOS;
  }

  private void advance(long now) {
    if (now - periodEnd < 0) {
      return;
    }
    long emptyPeriods = (now - periodEnd) / PERIOD_NANOS;
    double growth = hasRequests ? GROWTH_WITH_REQUESTS : GROWTH_WITHOUT_REQUESTS;
    spare = isLate ? spare / 2 : spare + growth;
    spare = Math.min(1, spare + emptyPeriods * GROWTH_WITHOUT_REQUESTS);
    periodEnd += (emptyPeriods + 1) * PERIOD_NANOS;
    hasRequests = false;
    isLate = false;
  }

  /** Returns the part of the time in which a job may work now. At 1, it makes no pauses. */
  public double share(BackgroundJob job, long now) {
    advance(now);
    for (int i = 0; JOBS.get(i) != job && spare < 1; i++) {
      if (of(JOBS.get(i)).activeUntil - now > 0) {
        return minimum(job);
      }
    }
    return Math.min(1, minimum(job) + spare);
  }

  /** Notes a piece of work that has just ended. */
  public void worked(BackgroundJob job, long nanos, long now) {
    Account account = of(job);
    double share = share(job, now);
    pay(account, share, now - nanos);
    account.owedNanos += nanos;
    pay(account, share, now);
    account.owedNanos =
        Math.min(account.owedNanos, FREE_NANOS + minimum(job) * longestPauseNanos(job));
    account.workedNanos += nanos;
    account.activeUntil = now + ACTIVE_NANOS;
  }

  /** Returns the time until a job may begin its next piece, if its share stays; 0 for at once. */
  public long pauseNanos(BackgroundJob job, long now) {
    Account account = of(job);
    double share = share(job, now);
    pay(account, share, now);
    if (share == 1 || account.owedNanos <= FREE_NANOS) {
      return 0;
    }
    account.activeUntil = now + ACTIVE_NANOS;
    return (long) Math.ceil((account.owedNanos - FREE_NANOS) / share);
  }

  private static void pay(Account account, double share, long until) {
    if (until - account.paidAt > 0) {
      account.owedNanos = Math.max(0, account.owedNanos - share * (until - account.paidAt));
      account.paidAt = until;
    }
  }

  /** Returns the sum of all pieces of a job. */
  public long workedNanos(BackgroundJob job) {
    return of(job).workedNanos;
  }
}
