package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.core.Message.Confirm;
import io.github.skywalker.paxos.protocol.core.Message.Leads;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * At a member that does not lead: confirms the leader's ballot while the request for the read index
 * is on its way. Rule R6.
 *
 * <p>Nothing here is repeated. If a message is lost, the leader's confirmed answer arrives as
 * usual.
 */
final class DirectReads {

  private final int self;
  private final Supplier<Ballot> promise;
  private final LongSupplier chosenUpTo;
  private final Distance distance;
  private final StepOutput out;

  /** The ballot that the {@link #confirmed} members have confirmed. */
  private Ballot ballot = Ballot.ZERO;

  /** For each node, the last request that it has confirmed. That confirms all earlier requests. */
  private Map<Integer, Long> confirmed = Map.of();

  /**
   * Creates the confirmations of a replica.
   *
   * @param promise returns {@link Acceptor#presentPromise}
   */
  DirectReads(
      int self,
      Supplier<Ballot> promise,
      LongSupplier chosenUpTo,
      Distance distance,
      StepOutput out) {
    this.self = self;
    this.promise = promise;
    this.chosenUpTo = chosenUpTo;
    this.distance = distance;
    this.out = out;
  }

  /** A request is sent to the leader. Asks the others if the two nodes are no majority. */
  void asked(long id, int leader, Voters members, long now) {
    if (members.isMajorityOf(2) || !members.contains(self)) {
      return;
    }
    Ballot promised = promise.get();
    boolean isFar =
        distance.isFar(members, now)
            || out.deliveries().roundTripNanos(leader) >= Distance.FAR_NANOS;
    if (!isFar || promised.node() != leader) {
      return;
    }
    if (!promised.equals(ballot)) {
      ballot = promised;
      confirmed = new TreeMap<>();
    }
    for (int node : members.nodes()) {
      if (node != leader) {
        out.send(node, new Confirm(ballot, id));
      }
    }
  }

  /** A node has confirmed a ballot, after a request was made. */
  void confirmed(int from, Ballot itsPromise, long id) {
    if (!ballot.isZero() && itsPromise.equals(ballot)) {
      confirmed.merge(from, id, Math::max);
    }
  }

  /**
   * Whether a majority has confirmed the ballot of an answer, and its index is chosen. Otherwise
   * the ballot may end first, and an idle group would never reach the index.
   */
  boolean completes(Leads answer, Voters members) {
    if (answer.index() > chosenUpTo.getAsLong() || !answer.ballot().equals(promise.get())) {
      return false;
    }
    long votes = members.bit(self) | members.bit(answer.ballot().node());
    if (answer.ballot().equals(ballot)) {
      for (Map.Entry<Integer, Long> each : confirmed.entrySet()) {
        votes |= each.getValue() >= answer.id() ? members.bit(each.getKey()) : 0;
      }
    }
    return members.isMajority(votes);
  }
}
