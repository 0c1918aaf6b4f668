package io.github.skywalker.spring;

import io.github.skywalker.api.Shards;

/** The shards of the cluster, in a node and in a client. Thread: any. */
@FunctionalInterface
interface ShardFinder {
  String BEAN = "skywalkerShardFinder";

  Shards shards(String name);
}
