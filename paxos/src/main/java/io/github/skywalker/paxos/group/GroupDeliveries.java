package io.github.skywalker.paxos.group;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.network.Flow;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.protocol.core.Deliveries;
import org.jspecify.annotations.Nullable;

/**
 * The progress of the messages of one group, from the measurements of its node. Thread: group loop.
 */
record GroupDeliveries(
    GroupOptions options,
    NodeServices.Peers peers,
    Flow flow,
    @Nullable GroupCheckpointing checkpointing)
    implements Deliveries {

  @Override
  public long roundTripNanos() {
    return peers.roundTrips().toMajority();
  }

  @Override
  public long roundTripNanos(int node) {
    return flow.roundTripNanos(node);
  }

  @Override
  public boolean isQueued(int node, long sentNanos) {
    return flow.isQueued(node, Network.Lane.PROMPT, sentNanos);
  }

  /** Only with fast failover is the first report of each process news to the replica. */
  @Override
  public boolean isUnopenedAt(int node) {
    return options.fastFailover() && peers.facts().find(node, options.id()).isAbsent();
  }

  @Override
  public boolean isWorthAwaiting(int node) {
    return peers.founders().isWorthAwaiting(node, options.id());
  }

  @Override
  public boolean isAnswerComing(int node, long sentNanos) {
    return flow.isAnswerComing(node, sentNanos)
        || (checkpointing != null && checkpointing.isArriving());
  }
}
