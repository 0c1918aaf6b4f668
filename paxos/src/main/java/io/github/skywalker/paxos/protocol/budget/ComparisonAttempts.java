package io.github.skywalker.paxos.protocol.budget;

/**
 * Chooses the instances for which one replica asks for digests. A request must arrive before the
 * replicas pass its instance, and they must reach that instance soon. So an idle group is asked for
 * its last instance, and a busy one for an instance a short time ahead. Rules H23, I10. Not
 * thread-safe.
 */
public final class ComparisonAttempts {

  /** The time ahead, in addition to two round trips. Each request without a result doubles it. */
  private static final long LEAD_NANOS = 50_000_000;

  private static final int MAX_DOUBLINGS = 5;

  /** The wait of a move for members that lag, in addition to the time for digests. */
  static final long MOVE_PATIENCE_NANOS = 60_000_000_000L;

  /** A move that has not asked for this time begins again. */
  private static final long MOVE_SILENCE_NANOS = 10_000_000_000L;

  /* The progress of the group at the last request, or at the creation. */
  private long newest;
  private long newestAt;

  /** The instance of the last request; 0 before the first one. */
  private long asked;

  private int doublings;

  /** The instance that a move waits for; 0 if none waits. */
  private long moveGoal;

  private long moveBegunAt;
  private long moveSeenAt;

  /** Creates the attempts of a replica that knows of an instance as the newest one. */
  public ComparisonAttempts(long newest, long now) {
    this.newest = newest;
    this.newestAt = now;
  }

  private long lead(long roundTripNanos) {
    return (LEAD_NANOS + 2 * roundTripNanos) << doublings;
  }

  public long asked() {
    return asked;
  }

  /** Returns whether the last request has had the time for its answers. */
  public boolean mayRepeat(long now, long roundTripNanos) {
    return asked == 0 || now - newestAt >= 2 * lead(roundTripNanos);
  }

  /**
   * Returns the instance of the next request.
   *
   * @param chosen the highest instance that a member is known to have learned
   * @param hasResult whether all members have answered the last request
   */
  public long next(long chosen, boolean hasResult, long now, long roundTripNanos) {
    doublings = hasResult ? 0 : Math.min(doublings + 1, MAX_DOUBLINGS);
    long lead = lead(roundTripNanos);
    // A short burst must not count as a high rate.
    double share = (double) lead / Math.max(lead, now - newestAt);
    asked = chosen + (long) (Math.max(0, chosen - newest) * share);
    newest = chosen;
    newestAt = now;
    return asked;
  }

  /** Returns the instance that a move waits for. It stays, so that the wait ends under load. */
  public long goalOfMove(long chosen, long now) {
    if (moveGoal == 0 || now - moveSeenAt > MOVE_SILENCE_NANOS) {
      moveGoal = chosen;
      moveBegunAt = now;
    }
    moveSeenAt = now;
    return moveGoal;
  }

  /**
   * Returns whether a move has waited long enough.
   *
   * @param digestNanos the time between two digests of the group
   */
  public boolean hasMoveWaited(long digestNanos, long now) {
    return now - moveBegunAt - MOVE_PATIENCE_NANOS >= digestNanos;
  }

  public void endMove() {
    moveGoal = 0;
  }
}
