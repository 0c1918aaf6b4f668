package io.github.skywalker.paxos.runtime;

import io.github.skywalker.util.RequestBounds;

/**
 * Bounds the waiting requests of all groups of a node together, in count and bytes (Rule Q1). Each
 * {@link Quota} takes its places from here, too.
 *
 * <p>Thread: any.
 */
public final class NodeQuota {

  private final String what;
  private final RequestBounds bounds;
  private final boolean hasReserve;

  /** Creates a quota without a reserve. */
  public NodeQuota(String what, int most, long mostBytes) {
    this(what, most, mostBytes, false);
  }

  /**
   * Creates a quota of which nothing is taken.
   *
   * @param what the kind of requests, for refusals
   * @param most the greatest count
   * @param mostBytes the greatest size; 0 for requests without bytes
   * @param hasReserve whether groups with few requests may exceed these limits. Rule Q9.
   */
  public NodeQuota(String what, int most, long mostBytes, boolean hasReserve) {
    this.what = what;
    this.bounds = new RequestBounds(most, mostBytes);
    this.hasReserve = hasReserve;
  }

  /** Takes places for a group that holds {@code held} requests with {@code heldBytes}, or none. */
  boolean take(int shard, int count, long size, int held, long heldBytes) {
    return bounds.take(shard, count, size)
        || (hasReserve && bounds.takeReserve(count, size, held, heldBytes));
  }

  /** See {@link RequestBounds#isBelowShare}. Without a reserve, half of the limits must be free. */
  boolean isBelowShare(int held, long heldBytes) {
    return hasReserve
        ? bounds.isBelowShare(held, heldBytes)
        : taken() < bounds.maxRequests() / 2 && takenBytes() < bounds.maxBytes() / 2;
  }

  void giveBack(int shard, int count, long size) {
    bounds.giveBack(shard, count, size);
  }

  /** Returns the number of requests that wait. Too slow to be called for each request. */
  public int taken() {
    return bounds.taken();
  }

  /** Returns the size of the requests that wait. */
  public long takenBytes() {
    return bounds.takenBytes();
  }

  String refusal() {
    return Quota.describe(what, taken(), takenBytes(), bounds.maxRequests(), bounds.maxBytes());
  }
}
