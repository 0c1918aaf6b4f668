package io.github.skywalker.machine;

import org.jspecify.annotations.Nullable;

/**
 * A ballot: the number of a proposal (PMS 2.2). Ballots are compared by epoch, round, node and boot
 * count, in this order.
 *
 * <p>The epoch is compared first, so every ballot under a newer membership is higher than every
 * ballot under an older one. The node id and the boot count ensure that no other proposer, and no
 * other start of the same proposer, uses an equal ballot: Rule P2. This record is in the package of
 * the built-in state machines because they compare masterships by ballot.
 *
 * @param epoch the version of the membership that the proposer had executed
 * @param round the number of the attempt to lead; higher for each new attempt
 */
public record Ballot(long epoch, long round, int node, int boot) implements Comparable<Ballot> {

  /** Lower than every ballot that a proposer uses. Stands for "no promise yet". */
  public static final Ballot ZERO = new Ballot(0, 0, 0, 0);

  private static final int RECENT_BITS = 10;

  /** Needs no lock, because a ballot is immutable, and any element may be replaced. */
  private static final @Nullable Ballot[] RECENT = new Ballot[1 << RECENT_BITS];

  /**
   * Returns a ballot that was decoded. It is usually the same object as in an earlier call, because
   * the groups of a master have few different ballots. Thread: any.
   */
  public static Ballot shared(long epoch, long round, int node, int boot) {
    int slot = (hashOf(epoch, round, node, boot) * 0x9E3779B1) >>> (Integer.SIZE - RECENT_BITS);
    Ballot known = RECENT[slot];
    if (known == null
        || known.round != round
        || known.node != node
        || known.epoch != epoch
        || known.boot != boot) {
      known = new Ballot(epoch, round, node, boot);
      RECENT[slot] = known;
    }
    return known;
  }

  @Override
  public int compareTo(Ballot other) {
    int order = Long.compare(epoch, other.epoch);
    if (order == 0) {
      order = Long.compare(round, other.round);
    }
    if (order == 0) {
      order = Integer.compare(node, other.node);
    }
    return order != 0 ? order : Integer.compare(boot, other.boot);
  }

  /**
   * Compares all components. Each step calls this method several times, and the generated one is
   * slow until the JVM has fully compiled it.
   */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Ballot that
        && round == that.round
        && node == that.node
        && epoch == that.epoch
        && boot == that.boot;
  }

  @Override
  public int hashCode() {
    return hashOf(epoch, round, node, boot);
  }

  private static int hashOf(long epoch, long round, int node, int boot) {
    return ((Long.hashCode(epoch) * 31 + Long.hashCode(round)) * 31 + node) * 31 + boot;
  }

  public boolean above(Ballot other) {
    return compareTo(other) > 0;
  }

  public boolean isZero() {
    return node == 0;
  }

  /** Returns {@code epoch.round@node.boot}, or {@code 0} for {@link #ZERO}. */
  @Override
  public String toString() {
    return isZero() ? "0" : epoch + "." + round + "@" + node + "." + boot;
  }
}
