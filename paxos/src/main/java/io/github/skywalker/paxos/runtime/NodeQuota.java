package io.github.skywalker.paxos.runtime;

import io.github.skywalker.util.ShardedLimit;

/**
 * Bounds the waiting requests of all groups of a node together, in count and bytes (Rule Q1). Each
 * {@link Quota} takes its places from here, too.
 *
 * <p>Thread: any.
 */
public final class NodeQuota {

  private final String what;
  private final ShardedLimit requests;
  private final ShardedLimit bytes;

  /**
   * Creates a quota of which nothing is taken.
   *
   * @param what the kind of requests, for refusals
   * @param most the greatest count
   * @param mostBytes the greatest size; 0 for requests without bytes
   */
  public NodeQuota(String what, int most, long mostBytes) {
    this.what = what;
    this.requests = new ShardedLimit(most);
    this.bytes = new ShardedLimit(mostBytes);
  }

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

  void giveBack(int shard, int count, long size) {
    requests.giveBack(shard, count);
    bytes.giveBack(shard, size);
  }

  /** Returns the number of requests that wait. Too slow to be called for each request. */
  public int taken() {
    return (int) requests.taken();
  }

  /** Returns the size of the requests that wait. */
  public long takenBytes() {
    return bytes.taken();
  }

  String refusal() {
    return Quota.describe(what, taken(), takenBytes(), requests.limit(), bytes.limit());
  }
}
