package io.github.skywalker.paxos.protocol.heartbeats;

import org.jspecify.annotations.Nullable;

/**
 * The stamp of a grant or a confirmation. A grant and a confirmation count together only if their
 * stamps are equal: Rule L3.
 *
 * @param boot the boot count of the node that gave it
 * @param number a number that this node keeps for the receiver, and raises whenever the promise of
 *     a group passes from the receiver to another node
 */
public record GrantStamp(int boot, long number) {

  /** The stamp of no grant. */
  public static final GrantStamp NONE = new GrantStamp(0, 0);

  /** Compares both components; written out for the same reason as in {@code Ballot}. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof GrantStamp that && boot == that.boot && number == that.number;
  }

  @Override
  public int hashCode() {
    return boot * 31 + Long.hashCode(number);
  }

  public boolean newerThan(GrantStamp other) {
    return boot != other.boot ? boot > other.boot : number > other.number;
  }
}
