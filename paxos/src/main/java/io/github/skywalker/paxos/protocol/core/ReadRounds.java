package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.core.Message.Confirm;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Confirms reads at the prepared node: asks the members whether their promise still is this node's
 * ballot. If a majority confirms it, nothing was chosen in a higher ballot before the members were
 * asked: Rule R2. One round of requests serves all reads that arrived before it was sent.
 */
final class ReadRounds {

  /** The most unconfirmed rounds. Rounds that no read waits for do not count. */
  private static final int MAX_OPEN = 32;

  /** Receives the confirmed reads. */
  interface Confirmations {

    /**
     * A majority has confirmed a read.
     *
     * @param node the node that reads
     * @param id the number that this node gave to the read
     * @param index the read index when the read arrived
     */
    void confirmed(int node, long id, long index);
  }

  private record Key(int node, long id) {}

  /** A read that waits for this round or a later one. */
  private record Pending(Key key, long index, long round) {}

  private final int self;
  private final StepOutput out;
  private final RetryTimer retry;
  private final Pace pace;
  private final Confirmations confirmations;
  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private final Set<Key> keys = new HashSet<>();

  private Ballot ballot = Ballot.ZERO;
  private Voters voters;

  /** The number of the last round in this ballot; 0 if there was none. */
  private long sent;

  /** A majority has confirmed all rounds up to this one. */
  private long complete;

  /** The last chosen instance. */
  private long settledUpTo;

  /** For each member, the last round that it has confirmed. That confirms all earlier rounds. */
  private long[] confirmed = {};

  ReadRounds(
      int self,
      long retryNanos,
      Voters voters,
      Distance distance,
      StepOutput out,
      Confirmations confirmations) {
    this.self = self;
    this.out = out;
    this.retry = new RetryTimer(retryNanos, out, this::silent);
    this.pace = new Pace(distance, MAX_OPEN);
    this.voters = voters;
    this.confirmations = confirmations;
  }

  /** This node is prepared in a ballot, and can confirm reads. */
  void begin(Ballot itsBallot, Voters itsVoters) {
    end();
    ballot = itsBallot;
    voters = itsVoters;
    sent = 0;
    complete = 0;
    settledUpTo = 0;
    confirmed = new long[itsVoters.nodes().length];
  }

  /** The ballot has ended, or must confirm no more reads. Forgets the waiting reads. */
  void end() {
    ballot = Ballot.ZERO;
    pending.clear();
    keys.clear();
    retry.stop();
  }

  /** Whether this node can confirm reads. */
  boolean isActive() {
    return !ballot.isZero();
  }

  Ballot ballot() {
    return ballot;
  }

  /** The number of waiting reads. */
  int size() {
    return pending.size();
  }

  /** Adds a read, unless it waits already. A round that is sent after this call confirms it. */
  void add(int node, long id, long index, long now) {
    Key key = new Key(node, id);
    if (keys.add(key)) {
      pending.add(new Pending(key, index, sent + 1));
      advance(now);
    }
  }

  /**
   * Sets the last chosen instance. A read with a higher index waits until that is chosen too: the
   * ballot may end before, and an idle group would then never reach the index.
   */
  void settle(long index, long now) {
    if (index > settledUpTo) {
      settledUpTo = index;
      if (!pending.isEmpty()) {
        advance(now);
      }
    }
  }

  private void advance(long now) {
    do {
      reportConfirmed(now);
    } while (sendsRound(now));
  }

  /** Reports the reads that a majority has confirmed since the last call. */
  private void reportConfirmed(long now) {
    long upTo = confirmedByMajority();
    if (upTo <= complete && !isFirstConfirmed()) {
      return;
    }
    complete = Math.max(complete, upTo);
    while (isFirstConfirmed()) {
      Pending read = pending.remove();
      keys.remove(read.key);
      confirmations.confirmed(read.key.node, read.key.id, read.index);
    }
    if (pending.isEmpty()) {
      retry.stop();
    } else {
      retry.start(now);
    }
  }

  private boolean isFirstConfirmed() {
    Pending first = pending.peek();
    return first != null && first.round <= complete && first.index <= settledUpTo;
  }

  /**
   * Sends the next round if a read waits for it.
   *
   * @return whether it was sent
   */
  private boolean sendsRound(long now) {
    boolean wanted = !pending.isEmpty() && pending.getLast().round > sent;
    if (!wanted
        || (pending.element().round <= sent && !pace.allows(sent - complete, voters, now))) {
      return false;
    }
    sent++;
    pace.begun(now);
    out.sendAll(voters, new Confirm(ballot, sent));
    retry.ensure(now);
    return true;
  }

  /** The last round that a majority has confirmed. This node's own vote counts for every round. */
  private long confirmedByMajority() {
    int[] nodes = voters.nodes();
    long[] sorted = confirmed.clone();
    for (int i = 0; i < nodes.length; i++) {
      sorted[i] = nodes[i] == self ? sent : sorted[i];
    }
    Arrays.sort(sorted);
    return sorted[nodes.length - (nodes.length / 2 + 1)];
  }

  /** A member has confirmed a ballot, in answer to the request with this ticket. */
  void confirmed(int from, Ballot itsPromise, long ticket, long now) {
    int voter = Arrays.binarySearch(voters.nodes(), from);
    boolean counts = voter >= 0 && isActive() && itsPromise.equals(ballot) && ticket <= sent;
    if (counts && ticket > confirmed[voter]) {
      confirmed[voter] = ticket;
      advance(now);
    }
  }

  /**
   * A member has just raised its promise to the ballot by voting. It could not confirm the earlier
   * rounds, and is asked again.
   */
  void joined(int member) {
    if (!pending.isEmpty()) {
      out.send(member, new Confirm(ballot, sent));
    }
  }

  /** Forgets a read of this node. */
  void forget(long id, long now) {
    if (keys.remove(new Key(self, id))) {
      pending.removeIf(read -> read.key.node == self && read.key.id == id);
      advance(now); // The later reads need not wait for its round.
    }
  }

  long deadline() {
    return Math.min(retry.at(), pace.deadline());
  }

  /**
   * Asks the members again that have not confirmed the last round.
   *
   * @return whether requests were repeated
   */
  boolean due(long now) {
    pace.due(now);
    if (!pending.isEmpty()) {
      advance(now);
    }
    if (!retry.due(now)) {
      return false;
    }
    if (pending.isEmpty()) {
      retry.stop();
      return false;
    }
    int[] nodes = voters.nodes();
    for (int i = 0; i < nodes.length; i++) {
      if (confirmed[i] < sent && retry.mayRepeat(nodes[i])) {
        out.send(nodes[i], new Confirm(ballot, sent));
      }
    }
    return true;
  }

  /** The members that have not confirmed the last round. */
  private IntStream silent() {
    int[] nodes = voters.nodes();
    return IntStream.range(0, nodes.length).filter(i -> confirmed[i] < sent).map(i -> nodes[i]);
  }
}
