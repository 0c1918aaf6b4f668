package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.core.Message.Accept;
import io.github.skywalker.paxos.protocol.core.Message.Accepted;
import io.github.skywalker.paxos.protocol.core.Message.Behind;
import io.github.skywalker.paxos.protocol.core.Message.Canvass;
import io.github.skywalker.paxos.protocol.core.Message.Confirm;
import io.github.skywalker.paxos.protocol.core.Message.Confirmed;
import io.github.skywalker.paxos.protocol.core.Message.Favour;
import io.github.skywalker.paxos.protocol.core.Message.Leased;
import io.github.skywalker.paxos.protocol.core.Message.Prepare;
import io.github.skywalker.paxos.protocol.core.Message.Promise;
import io.github.skywalker.paxos.protocol.core.Message.Reject;
import io.github.skywalker.paxos.protocol.core.Message.Report;
import io.github.skywalker.paxos.protocol.core.Message.Untaught;
import io.github.skywalker.paxos.protocol.heartbeats.GrantStamp;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.Rare;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The acceptor: promises ballots and votes for values (PMS 2.2, phases 1b and 2b). It answers every
 * node, member or not. The proposer decides which answers count: Rule P8.
 */
final class Acceptor {

  /** The most bytes of values in one part of a promise, unless a single value has more. */
  static final int MAX_PART_BYTES = 1 << 20;

  private final int self;
  private final boolean election;
  private final Grants grants;
  private final BuiltInState state;
  private final Instances instances;
  private final StepOutput out;
  private final Lease lease;
  private final FastFailover failover;

  private @Nullable LargeAnswers largePromises;
  private Ballot promised;

  /** The serial of the write of {@link #promised}. */
  private long promisedSerial;

  private boolean released;
  private boolean suspended;

  /** Whether the log takes no writes at present. */
  private boolean stalled;

  /** For each node, the highest ballot of its newest boot that it has released. */
  private Map<Integer, Ballot> releasedBallots = Collections.emptyMap();

  Acceptor(ReplicaState replica, Ballot promised, Lease lease, FastFailover failover) {
    this.self = replica.self();
    this.election = replica.options().election();
    this.promised = promised;
    this.grants = replica.grants();
    this.state = replica.builtIn();
    this.instances = replica.instances();
    this.lease = lease;
    this.failover = failover;
    this.out = replica.out();
  }

  Ballot promised() {
    return promised;
  }

  /**
   * The ballot that this acceptor confirms, if it is of the executed epoch; otherwise {@link
   * Ballot#ZERO}.
   */
  Ballot presentPromise() {
    return isSuspended() || promised.epoch() != state.membership().version()
        ? Ballot.ZERO
        : promised;
  }

  /**
   * Stops promising, voting and confirming, because this node may have lost votes, or another node
   * holds a different chosen value. Rules X1, X3, V2.
   */
  void suspend() {
    suspended = true;
  }

  /** Promises and votes again. */
  void resume() {
    suspended = false;
  }

  /** Whether this acceptor neither promises nor votes at present. */
  boolean isSuspended() {
    return suspended || stalled;
  }

  /**
   * Stops promising, voting and confirming while the log takes no writes: the answers could not
   * leave anyway. Rule L14.
   */
  void setStalled(boolean nowStalled) {
    stalled = nowStalled;
  }

  /**
   * Writes the promise again. A suspended acceptor does not, since a higher promise may be in its
   * damaged log. Rule D4.
   */
  void keepPromise() {
    if (!suspended) {
      out.write(new Write.Promised(promised, false, instances.chosenUpTo()));
    }
  }

  /** Whether the owner of the promised ballot has released it. */
  boolean isReleased() {
    return released;
  }

  /**
   * For how long this acceptor may not promise a ballot of a node; 0 if it may. With election,
   * grants and the waiting time after a restart forbid it: Rules L1, L6. Without election, it is
   * forbidden while the owner of the promised ballot is heard from: Rule L13.
   */
  long protectedFor(int by, long now) {
    if (failover.mayOverride(promised, now)) {
      return 0;
    }
    if (election) {
      return promised.node() == self && by != self
          ? Math.max(grants.protectedFor(promised, released, by, now), lease.confirmedNanos(now))
          : grants.protectedFor(promised, released, by, now);
    }
    boolean heard =
        !promised.isZero()
            && !released
            && promised.node() != by
            && grants.hears(promised.node(), promised.boot(), now);
    return heard ? 1 : 0;
  }

  /** Whether only fast failover lets the promise pass to this node at present. Rule F1. */
  boolean overridesGrant(long now) {
    return failover.mayOverride(promised, now)
        && grants.protectedFor(promised, released, self, now) > 0;
  }

  /** Tells a node whether this acceptor would promise its ballot. Changes no state. Rule P1. */
  void canvass(int from, Canvass asked, long now) {
    if (isSuspended()) {
      return;
    }
    Message refusal = refusal(asked.ballot(), asked.first(), from, true, now);
    out.send(from, refusal != null ? refusal : new Favour(asked.ballot(), instances.chosenUpTo()));
  }

  /** Whether this acceptor would promise its own node the ballot. */
  boolean wouldPromise(Ballot ballot, long now) {
    return !isSuspended() && refusal(ballot, instances.chosenUpTo() + 1, self, true, now) == null;
  }

  /**
   * The reason to refuse a ballot, or null. Rules P4, P5, P6.
   *
   * @param mayBeProtected whether {@link #protectedFor} can refuse the ballot; without election, it
   *     can refuse only a canvass
   */
  private @Nullable Message refusal(
      Ballot ballot, long first, int from, boolean mayBeProtected, long now) {
    if (ballot.epoch() > state.membership().version()) {
      Rare.reached("P5: a ballot is of a membership that the acceptor has not learned");
      return new Untaught(ballot, instances.chosenUpTo());
    }
    if (!ballot.above(promised)) {
      return new Reject(ballot, promised);
    }
    long left = mayBeProtected ? protectedFor(from, now) : 0;
    if (left > 0) {
      return new Leased(ballot, left);
    }
    if (first <= instances.floor()) {
      Rare.reached("P6: an acceptor has deleted the first instance of a ballot");
      return new Behind(ballot, instances.chosenUpTo());
    }
    return null;
  }

  /** Phase 1b: promises the ballot, or refuses it. */
  void prepare(int from, Prepare asked, long now) {
    if (isSuspended()) {
      return;
    }
    Ballot ballot = asked.ballot();
    if (ballot.equals(promised)) {
      promise(from, asked, now);
      return;
    }
    Message refusal = refusal(ballot, asked.first(), from, election, now);
    if (refusal != null) {
      out.send(from, refusal);
      return;
    }
    if (election) {
      long left = pass(from, now);
      if (left > 0) {
        out.send(from, new Leased(ballot, left));
        return;
      }
    }
    raise(ballot);
    promise(from, asked, now);
  }

  /** Lets the promise pass to a node. Returns 0, or for how long a grant forbids that. */
  private long pass(int to, long now) {
    if (!failover.mayOverride(promised, now)) {
      return grants.pass(promised, released, to, now);
    }
    failover.passed(grants.override(promised, released, to, now), now);
    return 0;
  }

  /**
   * Promises a ballot of this node's own proposer. Grants forbid it as they forbid others: Rule L1.
   *
   * @return whether it has promised; the promise counts once it is synced, Rule D3
   */
  boolean prepareOwn(Ballot ballot, long now) {
    if (isSuspended() || !ballot.above(promised)) {
      return false;
    }
    if (election && pass(self, now) > 0) {
      return false;
    }
    raise(ballot);
    return true;
  }

  private void raise(Ballot ballot) {
    Invariant.check(!isSuspended(), "A promise of an acceptor that is suspended");
    Invariant.check(ballot.above(promised), "A promise of a ballot that is not above the last one");
    Invariant.check(
        ballot.epoch() <= state.membership().version(),
        "A promise of a ballot of epoch %d in epoch %d",
        ballot.epoch(),
        state.membership().version());
    promised = ballot;
    released = wasReleased(ballot);
    out.write(new Write.Promised(ballot, false, instances.chosenUpTo()));
    promisedSerial = out.awaitDurable();
  }

  /** Sends the parts of the promise that the proposer still lacks, when the promise is synced. */
  private void promise(int from, Prepare asked, long now) {
    if (asked.first() <= instances.floor()) {
      out.send(from, new Behind(asked.ballot(), instances.chosenUpTo()));
      return;
    }
    GrantStamp stamp = grants.stampFor(from);
    List<Promise> parts = promise(asked.ballot(), asked.first(), asked.from(), stamp);
    long bytes =
        parts.get(0).reports().stream().mapToLong(each -> each.value().bytes().length).sum();
    if (largePromises == null && bytes >= LargeAnswers.MIN_BYTES) {
      largePromises = new LargeAnswers(out);
    }
    if (largePromises == null || largePromises.maySend(from, asked.ballot(), bytes, now)) {
      for (Promise part : parts) {
        out.sendWhenDurable(from, part.withWait(failover.waitNanos(now)));
      }
    }
  }

  /** The parts of a promise that report all values from an instance on. Rule P7. */
  List<Promise> promise(Ballot ballot, long first, long begin, GrantStamp stamp) {
    Invariant.check(
        first > instances.floor(),
        "A promise from instance %d, but values up to %d are not in memory",
        first,
        instances.floor());
    List<Promise> parts = new ArrayList<>(1);
    List<Report> reports = new ArrayList<>();
    long bytes = 0;
    long from = begin;
    for (long instance : instances.heldFrom(begin)) {
      Instances.Slot slot = instances.get(instance);
      if (slot == null) {
        continue;
      }
      if (!reports.isEmpty() && bytes + slot.value.bytes().length > MAX_PART_BYTES) {
        parts.add(new Promise(ballot, first, from, instance, reports, stamp, 0));
        reports = new ArrayList<>();
        bytes = 0;
        from = instance;
      }
      reports.add(new Report(instance, slot.accepted, slot.value));
      bytes += slot.value.bytes().length;
    }
    parts.add(new Promise(ballot, first, from, 0, reports, stamp, 0));
    return parts;
  }

  /**
   * Phase 2b: votes for the value, or refuses it. Rule A2.
   *
   * @return whether it has voted
   */
  @NotInlined
  boolean accept(int from, Accept asked, long now) {
    if (isSuspended()) {
      return false;
    }
    Message refusal = refuseVote(asked.ballot());
    if (refusal != null) {
      out.send(from, refusal);
      return false;
    }
    if (!instances.isChosen(asked.instance())
        && !instances.hasRoomFor(asked.instance(), asked.value())) {
      return false; // Rule Q2. The proposer repeats the Accept.
    }
    if (asked.ballot().above(promised)) {
      if (election) { // No grant forbids an Accept.
        failover.passed(grants.override(promised, released, from, now), now);
      }
      raise(asked.ballot());
    }
    vote(asked.ballot(), asked.instance(), asked.value());
    out.sendWhenDurable(
        from, new Accepted(asked.ballot(), asked.instance(), grants.stampFor(from)));
    return true;
  }

  /**
   * Votes for a value of this node's own proposer.
   *
   * @return the serial that must be synced before the vote counts; 0 if the value is known to be
   *     chosen, because the vote then rests on the promise only, which was synced before the
   *     Prepare left
   */
  long acceptOwn(Ballot ballot, long instance, Value value) {
    Invariant.check(
        promised.equals(ballot), "A vote for an own value in a ballot that is not promised");
    vote(ballot, instance, value);
    return instances.isChosen(instance) ? 0 : out.awaitDurable();
  }

  private @Nullable Message refuseVote(Ballot ballot) {
    if (ballot.epoch() > state.membership().version()) {
      return new Untaught(ballot, instances.chosenUpTo());
    }
    return promised.above(ballot) ? new Reject(ballot, promised) : null;
  }

  @NotInlined
  private void vote(Ballot ballot, long instance, Value value) {

    Invariant.check(ballot.equals(promised), "A vote in a ballot that is not the promised one");
    Invariant.check(!isSuspended(), "A vote of an acceptor that is suspended");
    // Another value for a chosen instance is of a ballot that cannot win. Rule A3.
    if (!instances.isChosen(instance) && !isVotedFor(ballot, instance, value)) {
      out.overwrite(instances.get(instance), value);
      instances.accept(instance, ballot, value);
      out.write(new Write.Accepted(instance, ballot, value, instances.chosenUpTo()));
    }
  }

  /** Whether this acceptor has given the same vote before. */
  private boolean isVotedFor(Ballot ballot, long instance, Value value) {
    Instances.Slot slot = instances.get(instance);
    if (slot == null || !ballot.equals(slot.accepted)) {
      return false;
    }
    Invariant.check(slot.value.equals(value), "Two values for one instance in one ballot");
    return true;
  }

  /**
   * The owner of a ballot has released it. The release may arrive before the ballot's Prepare. It
   * covers the lower ballots of the same boot, and no ballot of another boot. Rule L7.
   */
  void release(Ballot ballot) {
    Ballot before = releasedBallots.getOrDefault(ballot.node(), Ballot.ZERO);
    if (ballot.boot() != before.boot() ? ballot.boot() > before.boot() : ballot.above(before)) {
      releasedBallots = new TreeMap<>(releasedBallots);
      releasedBallots.put(ballot.node(), ballot);
    }
    if (wasReleased(promised)) {
      released = true;
    }
  }

  /** Whether the owner has released this ballot, or a higher one of the same boot. */
  private boolean wasReleased(Ballot ballot) {
    Ballot last = releasedBallots.getOrDefault(ballot.node(), Ballot.ZERO);
    return ballot.boot() == last.boot() && !ballot.above(last);
  }

  /**
   * Confirms that a ballot is the promised one, once the promise is synced.
   *
   * @return whether it is the promised one
   */
  boolean confirm(int from, Confirm asked) {
    if (isSuspended() || !promised.equals(asked.ballot())) {
      return false;
    }
    GrantStamp stamp = grants.stampFor(from);
    out.sendWhenDurable(from, new Confirmed(asked.ballot(), asked.ticket(), stamp), promisedSerial);
    return true;
  }
}
