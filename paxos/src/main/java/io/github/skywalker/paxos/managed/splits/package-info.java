/**
 * Splits shards while they serve. {@link io.github.skywalker.paxos.managed.splits.ShardSplits}
 * makes the steps on each node, and the rules Z of the protocol say why they are safe.
 */
@NullMarked
package io.github.skywalker.paxos.managed.splits;

import org.jspecify.annotations.NullMarked;
