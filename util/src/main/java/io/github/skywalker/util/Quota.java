package io.github.skywalker.util;

import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;

/**
 * Bounds the requests that wait for an answer, in count and bytes (Rule Q1). Requests above the
 * bound are refused. This is the quota of one group. It lies within the {@link RequestBounds}.
 *
 * <p>Thread: any.
 */
public final class Quota {

  private static final AtomicIntegerFieldUpdater<Quota> TAKEN =
      AtomicIntegerFieldUpdater.newUpdater(Quota.class, "taken");
  private static final AtomicLongFieldUpdater<Quota> TAKEN_BYTES =
      AtomicLongFieldUpdater.newUpdater(Quota.class, "takenBytes");

  private final RequestBounds within;
  private final int shard;
  private volatile int taken;
  private volatile long takenBytes;
  private volatile int most;
  private volatile long mostBytes;

  /**
   * Creates a quota of which nothing is taken.
   *
   * @param most the greatest count
   * @param mostBytes the greatest size; 0 for requests without bytes
   * @param within the bounds of all groups, from which each request is taken, too
   */
  public Quota(int group, int most, long mostBytes, RequestBounds within) {
    this(ShardedLimit.shardOf(group), within);
    setBounds(most, mostBytes);
  }

  /** Creates a quota that has only the bounds of all groups, until {@link #setBounds}. */
  public Quota(int shard, RequestBounds within) {
    this.shard = shard;
    this.within = within;
    this.most = Integer.MAX_VALUE;
    this.mostBytes = Long.MAX_VALUE;
  }

  /** Sets the bounds for later requests. */
  public void setBounds(int count, long bytes) {
    if (most != count || mostBytes != bytes) {
      most = count;
      mostBytes = bytes;
    }
  }

  /** Takes a place for a request of a size; returns false if there is no room. */
  public boolean take(int bytes) {
    return take(1, bytes);
  }

  /** Takes several places with {@code bytes} together, or none. */
  public boolean take(int count, long bytes) {
    return take(count, bytes, true);
  }

  /** Like the other {@code take}, for a group that may be denied the reserve of all groups. */
  public boolean take(int count, long bytes, boolean mayUseReserve) {
    int all = TAKEN.addAndGet(this, count);
    if (all > most) {
      TAKEN.addAndGet(this, -count);
      return false;
    }
    long allBytes = addBytes(bytes);
    if (allBytes > mostBytes
        || !(within.take(shard, count, bytes)
            || (mayUseReserve
                && within.takeReserve(count, bytes, all - count, allBytes - bytes)))) {
      addBytes(-bytes);
      TAKEN.addAndGet(this, -count);
      return false;
    }
    return true;
  }

  /** Takes a place beyond all bounds, for a request without bytes that the others wait for. */
  public void takeAnyway() {
    TAKEN.incrementAndGet(this);
    within.takeAnyway();
  }

  /** Frees the place of a request of a size. */
  public void giveBack(int bytes) {
    giveBack(1, bytes);
  }

  /** Gives back several places with {@code bytes} together. */
  public void giveBack(int count, long bytes) {
    TAKEN.addAndGet(this, -count);
    addBytes(-bytes);
    within.giveBack(shard, count, bytes);
  }

  /** Adds to the used bytes and returns the total. Skips the atomic update for 0, as for reads. */
  private long addBytes(long bytes) {
    return bytes == 0 ? takenBytes : TAKEN_BYTES.addAndGet(this, bytes);
  }

  /**
   * Whether the waiting requests are far from all bounds. A group without any depends only on the
   * places that the other groups hold.
   */
  public boolean isFarFromBounds(boolean mayUseReserve) {
    int held = taken();
    return (held == 0 && mayUseReserve)
        ? within.hasRoomForFirst()
        : held < most / 2
            && takenBytes() < mostBytes / 2
            && within.isBelowShare(held, takenBytes(), mayUseReserve);
  }

  /** See {@link RequestBounds#line}. */
  public RoomLine line() {
    return within.line();
  }

  /** Returns the number of requests that wait. */
  public int taken() {
    return taken;
  }

  /** Returns the size of the requests that wait. */
  public long takenBytes() {
    return takenBytes;
  }

  /** Explains a refusal. {@code what} names the requests, and {@code options} their limits. */
  public String refusal(String what, String options) {
    String own = describe(what, taken(), takenBytes(), most, mostBytes);
    String advice = "Send fewer at once, or raise " + options;
    return "too many requests are pending: " + own + ", and " + within.refusal() + ". " + advice;
  }

  static String describe(String what, int taken, long bytes, long most, long mostBytes) {
    String count = taken + " " + what + (most == Integer.MAX_VALUE ? "" : " (limit " + most + ")");
    String limit = mostBytes == Long.MAX_VALUE ? "" : " (limit " + mostBytes + ")";
    return mostBytes == 0 ? count : count + " with " + bytes + " bytes" + limit;
  }
}
