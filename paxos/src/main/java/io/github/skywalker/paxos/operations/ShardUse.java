package io.github.skywalker.paxos.operations;

/** The behaviour of an operation if its parameter GROUP is the name of shards. */
enum ShardUse {
  /** Each node selects its own shards, with {@link Request#groupsOf}. */
  ON_EACH_NODE,
  /** The operation runs once for each shard. */
  EACH,
  /** Likewise, but a shard may answer with a conflict, as long as another one has a result. */
  WHERE_IT_APPLIES,
  REFUSED;

  boolean runsForEach() {
    return this == EACH || this == WHERE_IT_APPLIES;
  }
}
