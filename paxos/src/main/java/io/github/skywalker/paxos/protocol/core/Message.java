package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.heartbeats.GrantStamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message between two replicas of one group. A table in PROTOCOL.md lists the messages, with
 * their senders, their occasions and what must be on disk before.
 */
public sealed interface Message {

  /**
   * A message of Phase 1 or the answer of an acceptor. It holds no new value, and overtakes
   * messages that do: Rule Q8.
   */
  sealed interface Urgent extends Message {}

  /* Phase 1. */

  /**
   * Asks whether the receiver would promise a ballot for all instances from {@code first} on. It
   * changes nothing at the receiver. Rule P1.
   */
  record Canvass(Ballot ballot, long first) implements Urgent {}

  /** Answers {@link Canvass}: the acceptor would promise the ballot. */
  record Favour(Ballot ballot, long chosenUpTo) implements Urgent {}

  /**
   * Phase 1a: asks for a promise of the ballot for all instances from {@code first} on.
   *
   * @param from the first instance that the acceptor has not reported to this ballot yet
   */
  record Prepare(Ballot ballot, long first, long from) implements Urgent {

    /** The first request, which asks for a report of all instances. */
    Prepare(Ballot ballot, long first) {
      this(ballot, first, first);
    }
  }

  /**
   * Phase 1b: promises the ballot, and reports the values that the acceptor holds at the instances
   * from {@code from} to {@code next} - 1. The last part has {@code next} = 0. A promise is
   * complete when its parts cover everything from {@code first} on. Rule P7.
   *
   * @param waitNanos for how long the lease of a lower ballot may still rely on the acceptor: Rule
   *     F2
   */
  record Promise(
      Ballot ballot,
      long first,
      long from,
      long next,
      List<Report> reports,
      GrantStamp stamp,
      long waitNanos)
      implements Urgent {

    Promise withWait(long nanos) {
      return new Promise(ballot, first, from, next, reports, stamp, nanos);
    }
  }

  /**
   * The value that an acceptor holds at one instance.
   *
   * @param accepted the ballot in which it accepted the value; null if it knows that the value is
   *     chosen
   */
  record Report(long instance, @Nullable Ballot accepted, Value value) {}

  /** The acceptor has promised a higher ballot. Rule P4. */
  record Reject(Ballot ballot, Ballot promised) implements Urgent {}

  /**
   * The acceptor may not promise the ballot yet: a grant protects its promise, or it waits after a
   * restart. Rules L1, L6.
   *
   * @param leftNanos for how long it may not
   */
  record Leased(Ballot ballot, long leftNanos) implements Urgent {}

  /**
   * The acceptor no longer holds all instances from {@code first} on. The proposer has to learn
   * them, and to prepare another ballot. Rule P6.
   */
  record Behind(Ballot ballot, long chosenUpTo) implements Urgent {}

  /** The acceptor has not executed the change that made the ballot's epoch. Rule P5. */
  record Untaught(Ballot ballot, long chosenUpTo) implements Urgent {}

  /* Phase 2. */

  /**
   * Phase 2a: asks to accept a value.
   *
   * @param upTo the highest instance that is chosen by the count of this ballot: Rule A5
   * @param learners the members that are sent the votes for the value: Rule A10. Bit 0 stands for
   *     the member of the ballot's epoch with the lowest id.
   */
  record Accept(Ballot ballot, long instance, Value value, long upTo, long learners)
      implements Message {}

  /** Phase 2b: the acceptor has accepted the value. */
  record Accepted(Ballot ballot, long instance, GrantStamp stamp) implements Urgent {}

  /**
   * Tells the members {@code upTo}, as an {@link Accept} does, when no Accept is about to leave.
   */
  record Chosen(Ballot ballot, long upTo) implements Message {}

  /**
   * Tells a learner that each instance of the ballot up to {@code upTo} has a synced vote of the
   * sender, or is chosen by the proposer's count. Rule A10.
   */
  record Voted(Ballot ballot, long upTo) implements Urgent {}

  /* Learning. */

  /** Asks for the chosen values from an instance on. */
  record Learn(long from) implements Message {}

  /**
   * The chosen values of {@code first} and the instances after it.
   *
   * @param chosenUpTo the sender knows the values of all instances up to this one
   * @param founding the founding membership, which no instance holds; null unless {@code first} is
   *     1
   * @param outvotes whether a majority holds another value at {@code first} than the receiver has
   *     reported. The message may then have no values. Rule V3.
   */
  record Learned(
      long first,
      List<Value> values,
      long chosenUpTo,
      @Nullable Membership founding,
      boolean outvotes)
      implements Message {

    /** Creates the answer to a {@link Learn}. */
    public Learned(long first, List<Value> values, long chosenUpTo, @Nullable Membership founding) {
      this(first, values, chosenUpTo, founding, false);
    }
  }

  /* Proposals of nodes that do not lead. */

  /** Entries of the sender, to be proposed in this order. */
  record Forward(List<Entry> entries) implements Message {}

  /**
   * A membership change of the sender's user, for the node that is prepared in this ballot. Rule
   * M5.
   *
   * @param id the sender's number for the request
   * @param force whether to propose it even if no majority of the new members has caught up
   */
  record Change(Ballot ballot, long id, Value value, boolean force) implements Message {}

  /**
   * The change will not be proposed, and never takes effect unless another ballot was asked as
   * well. Rule M5.
   */
  record ChangeRefused(Ballot ballot, long id, Status status, String detail) implements Message {}

  /* Lease and reads. */

  /**
   * Asks whether the receiver's promise is exactly this ballot.
   *
   * @param ticket comes back with the answer
   */
  record Confirm(Ballot ballot, long ticket) implements Urgent {}

  /** Answers {@link Confirm}: the acceptor's promise is exactly this ballot. */
  record Confirmed(Ballot ballot, long ticket, GrantStamp stamp) implements Urgent {}

  /**
   * The sender is not, or no longer, prepared in this ballot of its own, and counts no lease in it.
   * Rule L7.
   */
  record Release(Ballot ballot) implements Message {}

  /** Acknowledges {@link Release}. */
  record Released(Ballot ballot) implements Message {}

  /**
   * Asks the prepared node for the read index.
   *
   * @param majority whether a majority must confirm the ballot; if not, a live lease is enough
   */
  record Read(long id, boolean majority) implements Message {}

  /**
   * Answers {@link Read} at once: the sender is prepared in the ballot, and has this read index.
   * The reader may use it if a majority confirms the ballot. Rule R6.
   */
  record Leads(Ballot ballot, long id, long index) implements Message {}

  /** The read index: the read completes when the reader's machines have applied this instance. */
  record ReadAt(long id, long index) implements Message {}

  /**
   * The master hands over, and the receiver is to contend at once. Rule L10.
   *
   * @param ballot the ballot that the master has released
   */
  record Succeed(Ballot ballot) implements Message {}
}
