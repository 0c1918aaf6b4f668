package io.github.skywalker.network.requests;

import io.github.skywalker.network.requests.RequestRouter.Limits;
import io.github.skywalker.util.ShardedLimit;

/**
 * The {@link Places} of all shards, in one or more routers. Its monitor guards the use of the
 * reserve. Thread: any.
 */
public final class Bounds {
  final Limits limits;
  final ShardedLimit requests;
  final ShardedLimit bytes;

  /** Creates bounds of which nothing is taken. */
  public Bounds(Limits limits) {
    this.limits = limits;
    this.requests = new ShardedLimit(limits.requests());
    this.bytes = new ShardedLimit(limits.bytes());
  }
}
