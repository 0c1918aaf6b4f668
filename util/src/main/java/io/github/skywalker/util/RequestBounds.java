package io.github.skywalker.util;

/**
 * Bounds the waiting requests of many groups together, in count and bytes (Rule Q1). The {@link
 * Quota} of any group may use the places within the limits. Beyond them can lie a reserve of a
 * quarter, for groups that hold few places (Rule Q9).
 *
 * <p>Thread: any.
 */
public final class RequestBounds {

  /** The reserve is the limits divided by this number. */
  private static final int RESERVE_DIVISOR = 4;

  /** A group may hold the free part of the reserve divided by this number. */
  private static final int SHARE_DIVISOR = 8;

  /** A group that has room can propose a value of the limit divided by this number. */
  private static final int MARGIN_DIVISOR = 8;

  private final RoomLine line = new RoomLine(this::hasRoomForFirst);
  private final String what;
  private final boolean hasReserve;
  private final ShardedLimit requests;
  private final ShardedLimit bytes;

  /** Creates bounds without a reserve. */
  public RequestBounds(String what, int maxRequests, long maxBytes) {
    this(what, maxRequests, maxBytes, false);
  }

  /**
   * Creates bounds of which nothing is taken.
   *
   * @param what the kind of requests, for refusals
   * @param maxBytes 0 for requests without bytes
   */
  public RequestBounds(String what, int maxRequests, long maxBytes, boolean hasReserve) {
    this.what = what;
    this.hasReserve = hasReserve;
    this.requests = new ShardedLimit(maxRequests);
    this.bytes = new ShardedLimit(maxBytes);
  }

  /** Takes places within the limits for requests with {@code size} bytes together, or none. */
  boolean take(int shard, int count, long size) {
    if (!requests.take(shard, count)) {
      return false;
    }
    if (!bytes.take(shard, size)) {
      requests.giveBack(shard, count);
      return false;
    }
    return true;
  }

  /**
   * Takes places that {@link #take} has refused. A group gets a single request, or its share of the
   * reserve.
   *
   * @param held the requests of the group that wait already
   * @param heldBytes their size
   */
  boolean takeReserve(int count, long size, long held, long heldBytes) {
    return hasReserve && takeFromReserve(count, size, held, heldBytes);
  }

  private synchronized boolean takeFromReserve(int count, long size, long held, long heldBytes) {
    boolean fits =
        fitsReserve(requests, count, held, held == 0 && count == 1)
            && fitsReserve(bytes, size, heldBytes, held == 0 && count == 1);
    if (fits) {
      requests.takeAnyway(count);
      bytes.takeAnyway(size);
    }
    return fits;
  }

  /** A limit that is not reached does not restrict the share. */
  private static boolean fitsReserve(ShardedLimit of, long amount, long held, boolean isSingle) {
    long limit = of.limit();
    long taken = of.taken();
    long free = withReserve(limit) - taken;
    return taken + amount <= limit || held + amount <= (isSingle ? free : free / SHARE_DIVISOR);
  }

  private static long withReserve(long limit) {
    return Math.min(limit, Long.MAX_VALUE / 2) + limit / RESERVE_DIVISOR;
  }

  /**
   * Whether a group holds less than its share of the free places, including the reserve. Without a
   * reserve, half of the limits must be free.
   *
   * @param held the requests of the group that wait
   * @param heldBytes their size
   * @param mayUseReserve if false, the group must also stay clear of the limits
   */
  boolean isBelowShare(long held, long heldBytes, boolean mayUseReserve) {
    if (!hasReserve) {
      return taken() < requests.limit() / 2 && takenBytes() < bytes.limit() / 2;
    }
    return isBelowShare(requests, held, mayUseReserve)
        && isBelowShare(bytes, heldBytes, mayUseReserve);
  }

  /** Near the limit, the share must leave room for as much again as the group holds. */
  private static boolean isBelowShare(ShardedLimit of, long held, boolean mayUseReserve) {
    long taken = of.taken();
    long share = (withReserve(of.limit()) - taken) / SHARE_DIVISOR;
    return taken < of.limit() - of.limit() / MARGIN_DIVISOR
        ? held < share
        : mayUseReserve && held <= share / 2;
  }

  /** Whether a group that holds no place can take one, also for a large request. */
  public boolean hasRoomForFirst() {
    return leavesMargin(requests) && leavesMargin(bytes);
  }

  private boolean leavesMargin(ShardedLimit of) {
    long all = hasReserve ? withReserve(of.limit()) : of.limit();
    return of.taken() < all - of.limit() / MARGIN_DIVISOR;
  }

  /** Returns the groups that hold no place, and wait for room. */
  public RoomLine line() {
    return line;
  }

  /** Frees the places of requests with {@code size} bytes together. */
  void takeAnyway() {
    requests.takeAnyway(1);
  }

  void giveBack(int shard, int count, long size) {
    requests.giveBack(shard, count);
    bytes.giveBack(shard, size);
  }

  /** Returns the number of requests that wait. Too slow to be called for each request. */
  public int taken() {
    return (int) requests.taken();
  }

  /** Returns the size of the requests that wait. Too slow to be called for each request. */
  public long takenBytes() {
    return bytes.taken();
  }

  /** Describes the present use and the bounds. */
  String refusal() {
    return Quota.describe(what, taken(), takenBytes(), requests.limit(), bytes.limit());
  }

  public long maxBytes() {
    return bytes.limit();
  }
}
