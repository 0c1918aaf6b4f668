package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.proto.CheckpointOffer;
import java.util.HashSet;
import java.util.Set;

/**
 * The offers of further checkpoints to a replica that has received one. Only the sender has kept
 * the log after that checkpoint for certain, and the other nodes offer their newer states. Rule
 * C23.
 *
 * <p>Thread: the loop for transfers.
 */
final class RepeatedOffers {
  /** The nodes that have deleted the instance after {@link #chosenUpTo}. */
  private final Set<Integer> lacking = new HashSet<>();

  private long chosenUpTo = -1;
  private long firstOfferAt;

  /** Notes an offer. Returns whether another node may still send the values from its log. */
  boolean mayLearnElsewhere(int node, CheckpointOffer offer, CheckpointReceiver replica, long now) {
    long present = replica.chosenUpTo();
    if (present != chosenUpTo) {
      chosenUpTo = present;
      firstOfferAt = now;
      lacking.clear();
    }
    if (offer.getAskedInstance() != present) { // Otherwise it answers a comparison. Rule V1.
      lacking.add(node);
    }
    return !lacking.containsAll(replica.peersAhead())
        && now - firstOfferAt < CheckpointPins.SENDING_NANOS;
  }
}
