package io.github.skywalker.paxos.protocol.budget;

/**
 * Chooses the rounds in which the groups of a node compute digests, so that these take a twentieth
 * of the time at most. Round {@code n} follows instance {@code n * digestInstances}. Rule Q19.
 *
 * <p>The <i>stride</i> of a round is the highest power of two that divides its number. A group
 * takes a round if so many rounds last long enough for the cost of its digests. So the rounds of
 * the slowest replica are also rounds of all others, and the nodes need no agreement. Not
 * thread-safe.
 */
public final class DigestSchedule {

  /** The time that passes for each unit of time that digests may take. */
  private static final int TIME_FOR_EACH = 20;

  /** A digest with its least share of the {@link WorkBudget} must end before the next one. */
  private static final double MARGIN = 1.25;

  /** The most time that digests can save up. Small states never use it up. */
  private static final long MAX_CREDIT_NANOS = 3_000_000_000L;

  /** A shorter digest that has not ended at the next round has only waited for a thread. */
  private static final long LONG_NANOS = 50_000_000;

  /** With less, the groups that reach a round first would take the time of all others. */
  private static final long LEAST_SCALE_NANOS = 500_000_000;

  /** The time that digests may still take; negative if they have taken more. */
  private long creditNanos = MAX_CREDIT_NANOS;

  private long creditAt;

  /** Each debt of this size doubles all intervals. It is the highest cost since the full credit. */
  private long scaleNanos = LEAST_SCALE_NANOS;

  public DigestSchedule(long now) {
    creditAt = now;
  }

  private long credit(long now) {
    long earned = (now - creditAt) / TIME_FOR_EACH;
    creditAt += earned * TIME_FOR_EACH;
    creditNanos = Math.min(MAX_CREDIT_NANOS, creditNanos + earned);
    scaleNanos = creditNanos == MAX_CREDIT_NANOS ? LEAST_SCALE_NANOS : scaleNanos;
    return creditNanos;
  }

  /** The rounds of one group. */
  public final class Rounds {

    /* The last round that was taken. */
    private long last;
    private long begunAt;
    private long costNanos;

    /** Whether its digests were long, and have outlasted a round. */
    private boolean wasSlow;

    /** The credit of the node when the group reached the round before. */
    private long earlierCredit;

    /**
     * Returns whether the group computes digests in a round that it has reached.
     *
     * @param isComputing whether those of an earlier round have not ended
     */
    public boolean take(long round, boolean isComputing, long now) {
      if (isComputing) {
        wasSlow |= costNanos > LONG_NANOS;
        return false;
      }
      long credit = credit(now);
      boolean isCheap = !wasSlow && credit - costNanos >= MAX_CREDIT_NANOS / 2;
      // A replica that executes its log again reaches earlier rounds.
      double roundNanos = (double) (now - begunAt) / Math.max(1, round - last);
      // The groups that have just taken the same round must not keep this one from it.
      long debt = Math.max(0, -Math.max(credit, earlierCredit));
      earlierCredit = credit;
      double shortage = Math.pow(2, (double) debt / scaleNanos);
      if (!isCheap
          && Long.lowestOneBit(round) * roundNanos
              < MARGIN * TIME_FOR_EACH * costNanos * shortage) {
        return false;
      }
      last = round;
      begunAt = now;
      costNanos = 0;
      wasSlow = false;
      return true;
    }

    /** Notes a piece of work for the present round. */
    public void worked(long nanos, long now) {
      creditNanos = credit(now) - nanos;
      costNanos += nanos;
      scaleNanos = Math.max(scaleNanos, costNanos);
    }
  }
}
