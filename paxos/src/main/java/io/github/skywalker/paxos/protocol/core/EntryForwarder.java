package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's entries to the leader, and repeats those that may be lost. A new leader does
 * not know the entries that the former one was sent.
 *
 * <p>The allowance limits the bytes that are sent and not executed. It is small at first, and
 * doubles with each sign that entries arrive: Rule A6. Otherwise a slow leader would receive all
 * entries again at each repetition, and become slower.
 */
final class EntryForwarder {

  /** The most bytes of entries in one message, unless a single entry has more. */
  static final int MAX_FORWARD_BYTES = 256 << 10;

  /** The largest allowance. */
  static final int MAX_ON_THE_WAY_BYTES = 8 << 20;

  /**
   * An allowance for a single entry of any size. That entry asks a node that does not lead yet to
   * contend.
   */
  private static final int ASKING_BYTES = 1;

  private final OwnEntries ownEntries;
  private final StepOutput out;
  private final long retryNanos;

  /** Null unless entries are on their way to another node. */
  private @Nullable RetryTimer retry;

  /** The ballot to whose owner entries are sent. */
  private Ballot followed = Ballot.ZERO;

  /** The highest ballot that has proposed a value and was not released. */
  private Ballot proposing = Ballot.ZERO;

  /** Whether {@link #followed} has proposed a value, so that its owner is prepared. */
  private boolean active;

  private long allowance = ASKING_BYTES;

  /**
   * Whether a pause is over while entries are still queued. No more are sent then: each one would
   * delay the repetition of a lost one further.
   */
  private boolean isOverdue;

  EntryForwarder(long retryNanos, OwnEntries ownEntries, StepOutput out) {
    this.ownEntries = ownEntries;
    this.out = out;
    this.retryNanos = retryNanos;
  }

  /**
   * A ballot has proposed a value, or its master entry was executed: its owner leads, unless there
   * is a higher one.
   */
  void proposes(Ballot ballot) {
    if (ballot.above(proposing)) {
      proposing = ballot;
    }
  }

  /** A ballot was released, and with it the lower ballots of the same boot. Rule L7. */
  void released(Ballot ballot) {
    boolean same = ballot.node() == proposing.node() && ballot.boot() == proposing.boot();
    if (same && !proposing.above(ballot)) {
      proposing = Ballot.ZERO;
    }
  }

  /**
   * The ballot of the leader, as far as this node knows: the promised ballot, or a higher one that
   * has proposed. The promise of an acceptor that does not vote counts only if nothing else is
   * known, because it may stay above the leader's ballot for good.
   */
  Ballot leading(Acceptor acceptor) {
    if (acceptor.isSuspended() && !proposing.isZero()) {
      return proposing;
    }
    Ballot promised = acceptor.isReleased() ? Ballot.ZERO : acceptor.promised();
    return proposing.above(promised) ? proposing : promised;
  }

  /**
   * Sends all entries again if another ballot leads.
   *
   * @return whether another one leads than before
   */
  boolean follow(Ballot leading) {
    if (leading.equals(followed)) {
      return false;
    }
    followed = leading;
    active = false;
    restart(ASKING_BYTES);
    return true;
  }

  /**
   * The ballot that leads has proposed a value, so its owner is prepared. Sends everything again,
   * since the owner may have dropped earlier entries.
   *
   * @return whether this is the first value of the ballot that this node has heard of
   */
  boolean proposed(Ballot ballot) {
    if (active || !ballot.equals(followed)) {
      return false;
    }
    active = true;
    restart(MAX_FORWARD_BYTES);
    return true;
  }

  private void restart(int bytes) {
    ownEntries.rewind();
    retry = null;
    isOverdue = false;
    allowance = bytes;
  }

  /** Entries of this node were executed, or a checkpoint covers them: doubles the allowance. */
  void progressed(long now) {
    isOverdue = false;
    if (active) {
      allowance = Math.min(2 * allowance, MAX_ON_THE_WAY_BYTES);
    }
    if (ownEntries.isEmpty()) {
      retry = null;
    } else if (retry != null) {
      retry.start(now);
    }
  }

  /** Sends waiting entries to the leader, if that is another node. */
  void pump(Ballot leading, int self, long now) {
    if (leading.isZero() || leading.node() == self) {
      retry = null;
      isOverdue = false;
      return;
    }
    while (!isOverdue && ownEntries.hasMore() && ownEntries.onTheWayBytes() < allowance) {
      List<Entry> entries = new ArrayList<>();
      long before = ownEntries.onTheWayBytes();
      ownEntries.handOut(
          entries, Math.min(allowance - ownEntries.onTheWayBytes(), MAX_FORWARD_BYTES));
      out.send(leading.node(), new Message.Forward(entries));
      if (retry == null) {
        retry = RetryTimer.started(retryNanos, out, () -> IntStream.of(followed.node()), now);
      }
      retry.sent(ownEntries.onTheWayBytes() - before, now);
    }
  }

  long deadline() {
    return RetryTimer.deadlineOf(retry);
  }

  void due(long now) {
    if (retry == null || !retry.due(now)) {
      return;
    }
    isOverdue = !retry.mayRepeat(followed.node());
    if (!isOverdue) {
      ownEntries.rewind();
      allowance = active ? MAX_FORWARD_BYTES : ASKING_BYTES;
    }
  }
}
