package io.github.skywalker.util;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Bounds an amount that many threads take and give back. The free part is divided among shards, so
 * that the users of different shards share no counter. If a shard has too little, the free part is
 * divided anew. So each shard can use the whole limit.
 *
 * <p>Thread: any.
 */
public final class ShardedLimit {

  /** The number of shards. */
  public static final int SHARDS = 16;

  /** The distance of two counters, which puts them into different cache lines. */
  private static final int STRIDE = 16;

  private final long limit;
  private final AtomicLongArray free = new AtomicLongArray(SHARDS * STRIDE);

  /** Whether a counter may be negative, so that the others say nothing by themselves. */
  private volatile boolean isExceeded;

  /** Creates a limit of which nothing is taken. */
  public ShardedLimit(long limit) {
    this.limit = limit;
    free.set(0, limit);
  }

  /** Returns the shard for the id or the hash code of a user. */
  public static int shardOf(int user) {
    return Math.floorMod(user, SHARDS);
  }

  /** Takes an amount; returns false if that would exceed the limit. */
  public boolean take(int shard, long amount) {
    int at = shard * STRIDE;
    for (long own = free.get(at); own >= amount && !isExceeded; own = free.get(at)) {
      if (amount == 0 || free.compareAndSet(at, own, own - amount)) {
        return true;
      }
    }
    return takeFromAll(amount);
  }

  private synchronized boolean takeFromAll(long amount) {
    if (limit - taken() < amount) {
      return false; // Leaves the counters alone, since refusals are frequent under overload.
    }
    long all = collect();
    boolean fits = all >= amount;
    divide(fits ? all - amount : all);
    return fits;
  }

  /** Takes an amount even if it exceeds the limit. */
  public synchronized void takeAnyway(long amount) {
    divide(collect() - amount);
  }

  private long collect() {
    long all = 0;
    for (int shard = 0; shard < SHARDS; shard++) {
      all += free.getAndSet(shard * STRIDE, 0);
    }
    return all;
  }

  private void divide(long all) {
    isExceeded = all < 0;
    for (int shard = 0; shard < SHARDS; shard++) {
      free.addAndGet(shard * STRIDE, all / SHARDS + (shard == 0 ? all % SHARDS : 0));
    }
  }

  /** Gives an amount back that was taken. */
  public void giveBack(int shard, long amount) {
    if (amount != 0) {
      free.addAndGet(shard * STRIDE, amount);
    }
  }

  /** Returns the amount that is taken. It reads all shards. */
  public synchronized long taken() {
    long taken = limit;
    for (int shard = 0; shard < SHARDS; shard++) {
      taken -= free.get(shard * STRIDE);
    }
    return taken;
  }

  public long limit() {
    return limit;
  }
}
