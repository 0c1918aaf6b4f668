package io.github.skywalker.paxos.protocol.heartbeats;

/**
 * Computes for how long a node counts a grant. The node that gives it and the node that holds it
 * use different clocks, and the grant must end at the holder first: Rule L2.
 *
 * <p>If the clock of the giver runs fast, the grant binds it for {@code granted / fast} of true
 * time. If the clock of the holder runs slow, the holder relies on the grant for {@code counted /
 * slow} of true time. So {@code counted} may be {@code granted} divided by the greatest ratio of
 * the two rates. Suspensions that the holder does not notice are subtracted as well.
 *
 * @param maxDriftPpm by how much the faster of two clocks may run ahead of the slower one, in
 *     millionths
 * @param unseenNanos the length up to which a suspension may not be noticed
 */
public record LeaseTime(int maxDriftPpm, long unseenNanos) {

  private static final long MILLION = 1_000_000;

  /**
   * For how long the holder counts a grant, by its own clock; 0 or less if the grant is too short.
   */
  long counted(long grantedNanos) {
    long units = MILLION + maxDriftPpm;
    return grantedNanos / units * MILLION + grantedNanos % units * MILLION / units - unseenNanos;
  }
}
