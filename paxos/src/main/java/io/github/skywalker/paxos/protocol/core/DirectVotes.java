package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.paxos.protocol.core.Message.Accept;
import io.github.skywalker.paxos.protocol.core.Message.Voted;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * At a member that does not lead: sends its votes to the learners that an {@link Accept} names, and
 * counts the votes if it is one of them. Rules A10, A11.
 *
 * <p>Nothing here is repeated. If a message is lost, the leader's count arrives as usual.
 */
final class DirectVotes {

  /** A vote of this node that counts when the writes up to a serial are synced. */
  private record OwnVote(long upTo, long serial) {}

  /** The votes in one ballot. */
  private static final class Tally {
    final Voters voters;

    /** For each other member, the highest {@link Voted#upTo} that it has sent. */
    final long[] votedUpTo;

    final ArrayDeque<OwnVote> unsynced = new ArrayDeque<>();
    long ownUpTo;

    Tally(Voters voters) {
      this.voters = voters;
      this.votedUpTo = new long[voters.nodes().length];
    }

    /** The count of a majority that includes this node, which therefore holds the values. */
    long count() {
      long[] sorted = votedUpTo.clone();
      Arrays.sort(sorted);
      int others = Math.max(1, voters.majority() - 1);
      return Math.min(ownUpTo, sorted[sorted.length - others]);
    }
  }

  private final int self;
  private final BuiltInState state;
  private final Learner learner;
  private final StepOutput out;

  /** The highest ballot in which this node has seen a vote. */
  private Ballot ballot = Ballot.ZERO;

  /** The highest count that the leader has sent in an Accept of the ballot. */
  private long counted;

  /** The newest instances without a gap for which this process has voted in the ballot. */
  private long votedFrom;

  private long votedUpTo;

  /** Null until the ballot has a learner. */
  private @Nullable Tally tally;

  DirectVotes(int self, BuiltInState state, Learner learner, StepOutput out) {
    this.self = self;
    this.state = state;
    this.learner = learner;
    this.out = out;
  }

  /** The acceptor has voted for a value in this step. */
  void voted(Accept accept) {
    if (!follows(accept.ballot())) {
      return;
    }
    counted = Math.max(counted, accept.upTo());
    if (accept.instance() <= votedUpTo) {
      return;
    }
    votedFrom = accept.instance() == votedUpTo + 1 ? votedFrom : accept.instance();
    votedUpTo = accept.instance();
    boolean hasGap = votedFrom > counted + 1;
    Tally present = accept.learners() == 0 || hasGap ? null : tally();
    if (present != null) {
      share(accept.learners(), present);
    }
  }

  private void share(long learners, Tally present) {
    Voters voters = present.voters;
    for (int node : voters.nodes()) {
      if ((learners & voters.bit(node)) == 0) {
        continue;
      }
      if (node == self) {
        present.unsynced.add(new OwnVote(votedUpTo, out.awaitDurable()));
      } else if (!voters.isMajorityOf(2)) { // Otherwise the leader's vote is enough for it.
        out.sendWhenDurable(node, new Voted(ballot, votedUpTo));
      }
    }
  }

  /** Another node has sent its votes. */
  void received(int from, Voted votes, long now) {
    Tally present = follows(votes.ballot()) ? tally() : null;
    int voter = present == null ? -1 : Arrays.binarySearch(present.voters.nodes(), from);
    if (present != null && voter >= 0) {
      present.votedUpTo[voter] = Math.max(present.votedUpTo[voter], votes.upTo());
      learner.voted(ballot, present.count(), now);
    }
  }

  /** More writes of this node are synced, so its own votes may count now. Rule D3. */
  void synced(long now) {
    Tally present = tally;
    if (present == null || present.unsynced.isEmpty()) {
      return;
    }
    while (!present.unsynced.isEmpty() && out.isDurable(present.unsynced.element().serial)) {
      present.ownUpTo = present.unsynced.remove().upTo;
    }
    learner.voted(ballot, present.count(), now);
  }

  /** Whether votes in a ballot count. A higher ballot replaces the present one. */
  private boolean follows(Ballot seen) {
    if (seen.above(ballot)) {
      ballot = seen;
      counted = 0;
      votedFrom = 1;
      votedUpTo = 0;
      tally = null;
    }
    return seen.equals(ballot);
  }

  /** Returns the tally; null if this node does not know the members of the ballot's epoch. */
  private @Nullable Tally tally() {
    if (tally == null && ballot.epoch() == state.membership().version()) {
      tally = new Tally(new Voters(state.membership()));
    }
    return tally;
  }
}
