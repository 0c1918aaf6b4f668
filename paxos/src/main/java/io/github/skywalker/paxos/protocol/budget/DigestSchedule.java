package io.github.skywalker.paxos.protocol.budget;

/**
 * Chooses the rounds in which the groups of a node compute digests, so that these take a twentieth
 * of the time at most. Round {@code n} follows instance {@code n * digestInstances}. Rule Q19.
 *
 * <p>The <i>stride</i> of a round is the highest power of two that divides its number. A group
 * takes a round if so many rounds last long enough for the cost of its digests. So the rounds of
 * the slowest replica are also rounds of all others, and the nodes need no agreement.
 *
 * <p>Requests for digests have the same budget. A replica asks less often than it answers, so that
 * the others are ready for its request. Rule H23. Not thread-safe.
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

  /** The time from a change to the turn of its group. */
  private static final long TURN_AFTER_NANOS = 2_000_000_000L;

  /** The least time between two turns, which bounds the messages of a node with many groups. */
  private static final long TURN_GAP_NANOS = 1_000_000;

  /** Regular rounds take no turns, so their work must not delay these without a bound. */
  private static final long MAX_TURN_DELAY_NANOS = 60_000_000_000L;

  /** Any number of shorter digests may wait for a thread. */
  private static final long CHEAP_NANOS = 1_000_000;

  /** Shorter digests delay the turns, so that the debt of long ones does not hold them up. */
  private static final long SHORT_NANOS = 10_000_000;

  /** Captures hold up commands, and after a start each may have to open a database. */
  private static final int TIME_FOR_EACH_CAPTURE = 4;

  /** The time that captures can save up, and the most that they can owe. */
  private static final long CAPTURE_CREDIT_NANOS = 200_000_000;

  private long lastTurn;

  /** The time at which pauses have made up for all captures. */
  private long capturesPaidAt;

  /** The time that digests may still take; negative if they have taken more. */
  private long creditNanos = MAX_CREDIT_NANOS;

  private long creditAt;

  /** Each debt of this size doubles all intervals. It is the highest cost since the full credit. */
  private long scaleNanos = LEAST_SCALE_NANOS;

  public DigestSchedule(long now) {
    creditAt = now;
    lastTurn = now;
    capturesPaidAt = now;
  }

  /** Notes the time for which a capture has held up an apply loop. */
  public void captured(long nanos, long now) {
    long owed = Math.max(0, capturesPaidAt - now) + TIME_FOR_EACH_CAPTURE * nanos;
    capturesPaidAt = now + Math.min(owed, 2 * TIME_FOR_EACH_CAPTURE * CAPTURE_CREDIT_NANOS);
  }

  /** Returns whether this node may capture a state for a request of its own. */
  public boolean mayCapture(long now) {
    return capturesPaidAt - now < TIME_FOR_EACH_CAPTURE * CAPTURE_CREDIT_NANOS;
  }

  /** Returns when a group that is not compared may next ask for digests. */
  public long nextTurn(long now) {
    lastTurn = now + Math.max(TURN_AFTER_NANOS, lastTurn + TURN_GAP_NANOS - now);
    return lastTurn;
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

    /* The last digests, of a round or a request. */
    private boolean hasBegun;
    private long capturedAt;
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
      boolean isCheap = !wasSlow && isSpare(credit);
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
      wasSlow = false;
      begin(now);
      return true;
    }

    private boolean isSpare(long credit) {
      return credit - costNanos >= MAX_CREDIT_NANOS / 2;
    }

    /** Notes that the group has captured its state. */
    public void begin(long now) {
      hasBegun = true;
      capturedAt = now;
      costNanos = 0;
    }

    /** Returns the time between two requests of this replica, if the node has no spare credit. */
    public long pauseNanos(long now) {
      if (costNanos <= SHORT_NANOS) {
        return 0;
      }
      double shortage = Math.pow(2, (double) Math.max(0, -credit(now)) / scaleNanos);
      return (long) (2 * TIME_FOR_EACH * costNanos * shortage);
    }

    /** Returns whether the budget allows digests for a request of another replica. */
    public boolean mayAnswer(long now) {
      return isSpare(credit(now)) || now - capturedAt >= pauseNanos(now) / 2;
    }

    /** Returns whether the budget allows a request of this replica. */
    public boolean mayAsk(long now) {
      return isSpare(credit(now)) || now - capturedAt >= pauseNanos(now);
    }

    /**
     * Returns whether the last digests took very little time.
     *
     * @param otherwise the result if there were none
     */
    public boolean isCheap(boolean otherwise) {
      return hasBegun ? costNanos <= CHEAP_NANOS : otherwise;
    }

    /** Notes a piece of work for the present round. */
    public void worked(long nanos, long now) {
      creditNanos = credit(now) - nanos;
      costNanos += nanos;
      scaleNanos = Math.max(scaleNanos, costNanos);
      if (costNanos <= SHORT_NANOS && !isSpare(creditNanos)) {
        long delay = Math.max(0, lastTurn - now) + 2 * TIME_FOR_EACH * nanos;
        lastTurn = now + Math.max(lastTurn - now, Math.min(delay, MAX_TURN_DELAY_NANOS));
      }
    }
  }
}
