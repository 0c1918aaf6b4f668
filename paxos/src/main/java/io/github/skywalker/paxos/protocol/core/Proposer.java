package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.api.GroupReport.Phase;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.paxos.protocol.core.Message.Favour;
import io.github.skywalker.paxos.protocol.core.Message.Promise;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.NotInlined;
import org.jspecify.annotations.Nullable;

/**
 * The proposer: contends, canvasses, prepares a ballot, leads in it, and hands over. It has at most
 * one ballot at a time.
 */
final class Proposer {

  private final ReplicaState replica;
  private final Requests requests;
  private final int self;
  private final Replica.Options options;
  private final BuiltInState state;
  private final Instances instances;
  private final Acceptor acceptor;
  private final Learner learner;
  private final Lease lease;
  private final FastFailover failover;
  private final ElectionTimer electionTimer;
  private final BallotReleases releases;
  private final GroupTime time;
  private final StepOutput out;
  private final LeaseMonitor leaseMonitor;
  private final Handover handover;
  private final boolean isWitness;

  private Phase phase = Phase.IDLE;
  private Voters voters;
  private Ballot ballot = Ballot.ZERO;

  /** The last ballot in which this node has asked for promises. */
  private Ballot lastPrepared = Ballot.ZERO;

  private @Nullable CanvassRound canvass;
  private @Nullable Phase1 phase1;
  private @Nullable Phase2 phase2;

  Proposer(
      ReplicaState replica,
      Acceptor acceptor,
      Learner learner,
      Election election,
      Requests requests) {
    this.replica = replica;
    this.requests = requests;
    this.self = replica.options().self();
    this.options = replica.options();
    this.state = replica.builtIn();
    this.instances = replica.instances();
    this.acceptor = acceptor;
    this.learner = learner;
    this.lease = election.lease();
    this.failover = election.failover();
    this.electionTimer = election.timer();
    this.releases = election.releases();
    this.time = replica.time();
    this.out = replica.out();
    this.leaseMonitor = new LeaseMonitor(options.leaseNanos(), options.retryNanos(), lease, out);
    this.handover = new Handover(replica, learner);
    this.isWitness = learner.isWitness(self);
    this.voters = lease.voters();
  }

  Phase phase() {
    return phase;
  }

  private void become(Phase next) {
    phase = next;
    if (next != Phase.CANVASSING && next != Phase.PREPARING) {
      electionTimer.leave();
    }
  }

  boolean isPrepared() {
    return phase == Phase.PREPARED || phase == Phase.RETIRING;
  }

  private boolean isBallotOpen() {
    return phase == Phase.PREPARING || isPrepared();
  }

  Ballot ballot() {
    return ballot;
  }

  /**
   * Whether an answer counts: it is to the present ballot, and from a member of its epoch. Rules
   * P8, M6.
   */
  private boolean isAnswer(int from, Ballot answered) {
    return answered.equals(ballot) && voters.contains(from);
  }

  @Nullable Phase2 phase2() {
    return phase2;
  }

  /** The read index, without the open instances that have learners. Rule R1. */
  long readIndex() {
    return phase2 == null ? instances.chosenUpTo() : phase2.readIndex();
  }

  /* Phase IDLE: waiting to contend. */

  /**
   * Ends a ballot that cannot continue, and decides whether this node contends; at the end of each
   * step. A node contends when neither a lease, nor the waiting time after a restart, nor a working
   * proposer forbids it. In a group without election, it also needs a request that only a leader
   * can answer. Rules L1, L4, L13.
   */
  void consider(boolean hasWork, long now) {
    if (isBallotOpen() && !acceptor.promised().equals(ballot)) {
      end(now, "another ballot was promised");
    }
    if (isBallotOpen() && acceptor.isSuspended()) {
      phase2 = null; // Its count may be wrong and is not announced.
      end(now, "this node does not vote at present");
    } else if (phase == Phase.CANVASSING && acceptor.isSuspended()) {
      closeCanvass();
    }
    if (isPrepared() && options.election()) {
      leaseMonitor.watch(now);
    }
    if (phase != Phase.IDLE) {
      return;
    }
    boolean needed = hasWork || needsLeader(now);
    if (!mayLead() || !needed || acceptor.protectedFor(self, now) > 0) {
      electionTimer.stop(); // An event comes when one of these conditions changes.
      electionTimer.leave();
      return;
    }
    if (hasWork) {
      electionTimer.hurry();
    }
    if (electionTimer.hasTurn() || electionTimer.takeFirstTurn()) {
      contend(now);
    }
    if (phase == Phase.IDLE && !electionTimer.isQueued()) {
      if (acceptor.overridesGrant(now)) {
        electionTimer.ensureSet(failover.turnNanos(), now);
      }
      electionTimer.ensureSet(now);
    }
  }

  /** See {@link Replica#needsGrants}. No request of this node waits. */
  boolean needsGrants(boolean areSettled, long now) {
    Phase2 present = phase2;
    if (present != null) {
      return present.needsClocks(now)
          || (options.election() && leaseMonitor.needsGrants(voters, areSettled, now));
    }
    boolean mayContend = mayLead() && needsLeader(now) && acceptor.protectedFor(self, now) == 0;
    return phase == Phase.IDLE && mayContend != electionTimer.isWaiting();
  }

  /** Whether the group needs a leader, also if no request of this node waits. Rule M9. */
  private boolean needsLeader(long now) {
    return options.election() || electionTimer.isDemanded(now) || instances.hasOpenChange();
  }

  /** Whether this node may contend: it is a full member, and votes. Rules M6, W2. */
  boolean mayLead() {
    return !isWitness && voters.contains(self) && !acceptor.isSuspended();
  }

  /**
   * The owner of the promised ballot has released it. This node contends after a delay, so that a
   * successor that the owner names can contend first.
   */
  void released(long now) {
    if (phase == Phase.IDLE) {
      electionTimer.set(options.retryNanos() + successorNanos() + electionTimer.delay(), now);
    }
  }

  /** The time from a release until the Prepare of the most distant successor arrives. Rule L10. */
  private long successorNanos() {
    return 3 * voters.stream().mapToLong(out.deliveries()::roundTripNanos).max().orElse(0);
  }

  /** A master has named this node its successor. Rule L10. */
  void succeed(long now) {
    if (phase == Phase.IDLE && mayLead()) {
      contend(now);
    }
  }

  private void contend(long now) {
    electionTimer.stop();
    if (electionTimer.learnsFirst()) {
      electionTimer.leave();
      electionTimer.set(options.retryNanos(), now);
      return;
    }
    ballot = electionTimer.next();
    if (!acceptor.wouldPromise(ballot, now)) {
      electionTimer.leave();
      return;
    }
    if (!electionTimer.begin()) {
      return; // The group waits for others to finish.
    }
    become(Phase.CANVASSING);
    CanvassRound begun = new CanvassRound(ballot, voters, replica);
    canvass = begun;
    if (begun.isWon()) {
      prepare(now);
    } else {
      begun.open(now);
    }
  }

  /* Phase CANVASSING. */

  /**
   * An acceptor would promise the ballot. If it knows much more than this node, this node learns
   * first.
   */
  void favour(int from, Favour answer, long now) {
    CanvassRound present = canvass;
    if (present == null || !isAnswer(from, answer.ballot())) {
      return;
    }
    if (answer.chosenUpTo() - instances.chosenUpTo() > options.windowInstances()) {
      giveUpCanvass(options.retryNanos(), now);
      return;
    }
    present.favoured(from);
    if (present.isWon()) {
      prepare(now);
    }
  }

  /**
   * An acceptor refuses the canvass.
   *
   * @param wait for how long it will refuse every ballot of this node; 0 if that is not known
   */
  void refused(int from, Ballot answered, long wait, long now) {
    CanvassRound present = canvass;
    if (present == null || !isAnswer(from, answered)) {
      return;
    }
    present.refused(from);
    if (present.isLost()) {
      giveUpCanvass(Math.max(wait, options.retryNanos()) + electionTimer.delay(), now);
    }
  }

  /** Gives the canvass up, and contends again after a delay. Nothing has to be released. */
  private void giveUpCanvass(long delay, long now) {
    closeCanvass();
    electionTimer.set(delay, now);
  }

  /**
   * Ends the canvass. The next one has another ballot, so that late answers to this one do not
   * count for it.
   */
  private void closeCanvass() {
    electionTimer.see(ballot);
    become(Phase.IDLE);
    canvass = null;
  }

  /* Phase PREPARING: Phase 1. */

  private void prepare(long now) {
    if (ballot.round() <= electionTimer.round()) {
      ballot = electionTimer.next();
    }
    if (!acceptor.prepareOwn(ballot, now)) {
      giveUpCanvass(options.retryNanos() + electionTimer.delay(), now);
      return;
    }
    electionTimer.see(ballot);
    lastPrepared = ballot;
    Invariant.check(voters.contains(self), "A ballot of a node that is not a member");
    become(Phase.PREPARING);
    canvass = null;
    lease.begin(ballot, voters);
    lease.delay(failover.waitNanos(now), now);
    Phase1 begun = new Phase1(ballot, voters, replica, acceptor);
    phase1 = begun;
    begun.open(now);
  }

  /** More writes of this node are synced: its own promise and votes may count now. Rule D3. */
  @NotInlined
  void synced(long now) {
    Phase1 present = phase1;
    if (present != null) {
      if (present.synced()) {
        leadIfComplete(present, now);
      } else {
        end(now, "newer values were learned before the ballot was prepared");
      }
    }
    count(now);
  }

  /** An acceptor has promised a ballot of this node. */
  void promised(int from, Promise part, long now) {
    if (!part.ballot().equals(ballot) || !isBallotOpen()) {
      releaseAgain(from, part.ballot(), now);
      return;
    }
    lease.confirm(from, part.ballot(), part.stamp());
    Phase1 present = phase1;
    if (present != null) {
      lease.delay(Math.min(part.waitNanos(), MessageDispatcher.MAX_WAIT), now);
      present.promised(from, part);
      leadIfComplete(present, now);
    }
  }

  /**
   * Releases a ballot again to an acceptor that still answers it after its end. A ballot in which
   * no promise was asked for yet is not released, since the acceptor would then not protect its
   * lease. Rule L7.
   */
  private void releaseAgain(int from, Ballot answered, long now) {
    boolean used = answered.node() == self && !answered.above(lastPrepared);
    boolean open = isBallotOpen() && answered.equals(ballot);
    if (used && !open && !releases.awaits(from, answered)) {
      releases.release(answered, from, now);
    }
  }

  /** An acceptor has promised a higher ballot. Rule P4. */
  void rejected(int from, Ballot answered, Ballot promised, long now) {
    electionTimer.see(promised);
    if (!isAnswer(from, answered) || !promised.above(ballot)) {
      return;
    }
    if (isBallotOpen()) {
      end(now, "another node has promised a higher ballot");
    } else {
      refused(from, answered, 0, now);
    }
  }

  /** An acceptor no longer holds the instances that it would have to report. Rule P6. */
  void behind(int from, Ballot answered, long now) {
    Phase1 present = phase1;
    if (present != null && isAnswer(from, answered) && !present.hasPromised(from)) {
      end(now, "a member has deleted instances that the ballot needs");
    }
    refused(from, answered, 0, now);
  }

  /* Phase PREPARED: Phase 2. */

  private void leadIfComplete(Phase1 present, long now) {
    if (!present.isComplete() || !learner.allows(present.reported())) {
      return;
    }
    become(Phase.PREPARED);
    phase1 = null;
    electionTimer.succeeded();
    handover.elected();
    requests.begin(ballot);
    Phase2 begun = begin(present, now);
    phase2 = begun;
    if (begun.recoversChange()) {
      lease.end();
      requests.endReads();
    } else {
      if (options.election()) {
        lease.prepared(); // Without election, no grant protects the ballot.
        leaseMonitor.askAgainIfLacking(voters, now);
      }
      requests.beginReads(voters);
    }
    out.report(new Outcome.Prepared(true, ballot.round()));
  }

  private Phase2 begin(Phase1 completed, long now) {
    time.begin();
    long delay = lease.delayNanos(now);
    long mark = state.executedUpTo() > 0 ? BuiltInState.IS_COPY : 0;
    long tokenBase = state.master() == null && options.raisesTokens() ? time.tokenBase() | mark : 0;
    Value masterEntry =
        options.election()
            ? Value.mastership(new Value.Mastership(self, options.leaseNanos(), ballot, tokenBase))
            : null;
    return new Phase2(
        completed,
        masterEntry,
        delay == 0 ? Times.NEVER : now + delay,
        replica,
        acceptor,
        learner,
        requests);
  }

  /** A grant has another stamp: asks for the confirmations that the lease lacks. Rule L3. */
  void confirmLease(long now) {
    leaseMonitor.confirm(ballot, voters, now);
  }

  /** See {@link LeaseMonitor#isWaiting}. */
  boolean awaitsLease() {
    return leaseMonitor.isWaiting();
  }

  /** See {@link LeaseMonitor#reported}. */
  void peerReported(long now) {
    leaseMonitor.reported(ballot, voters, now);
  }

  /** Proposes as many values as the window allows; at the end of each step. */
  @NotInlined
  void pump(long now) {
    Phase2 present = phase2;
    if (present == null) {
      return;
    }
    if (present.endsDelay(lease, now) && state.masterBallot().equals(ballot)) {
      out.report(new Outcome.MasterChanged()); // isMaster has been false until now.
    }
    boolean counted;
    do {
      if (present.pump(phase == Phase.PREPARED, now)) {
        lease.end();
        requests.endReads();
      }
      // This node's vote for a value that is known to be chosen needs no sync. If this node is the
      // only member, the vote is counted here.
      counted = count(now);
    } while (counted && present == phase2);
    if (present != phase2) {
      return;
    }
    present.announce();
    present.announceToFollowers(now);
    present.planWakeUp(phase == Phase.PREPARED, now);
    if (requests.hasTooManyRefusals()) {
      end(now, "the ballot has refused too many membership changes");
    } else if (phase == Phase.RETIRING && present.isEmpty()) {
      handOver(now);
    }
  }

  /**
   * Makes sure that each member is sent a value, because reads wait for a majority to confirm the
   * ballot. Rule R5.
   */
  void requireValue() {
    Phase2 present = phase2;
    if (present != null && !lease.isConfirmedByAll()) {
      present.requireValue();
    }
  }

  /** An acceptor has accepted a value in a ballot of this node. */
  @NotInlined
  void accepted(int from, Message.Accepted vote, long now) {
    Phase2 present = phase2;
    if (present == null || !vote.ballot().equals(ballot)) {
      releaseAgain(from, vote.ballot(), now);
      return;
    }
    if (!lease.isConfirmedBy(from)) {
      requests.ifReads(reads -> reads.joined(from));
    }
    lease.confirm(from, vote.ballot(), vote.stamp());
    present.accepted(vote.instance(), from);
    count(now);
  }

  /**
   * Executes the values that are chosen by the count, in order.
   *
   * @return whether there were any
   */
  @NotInlined
  private boolean count(long now) {
    boolean counted = false;
    Phase2 present = phase2;
    while (present != null) {
      Window.Open chosen = present.pollChosen(now);
      if (chosen == null) {
        return counted;
      }
      learner.counted(chosen.instance, chosen.value);
      counted = true;
      present = phase2; // Executing a change has ended the ballot.
    }
    return counted;
  }

  /* Phase RETIRING. */

  /**
   * Begins to hand over: no new value is proposed. {@link #handOver} follows when the window is
   * empty. Rule L10.
   */
  void retire(Event.Retire asked, long now) {
    if (handover.ask(asked, phase == Phase.PREPARED && options.election(), voters, now)) {
      become(Phase.RETIRING);
    }
  }

  private void handOver(long now) {
    handover.release(ballot, voters);
    release(voters, now);
    close();
    long others = 2 * options.retryNanos() + options.maxElectionDelayNanos();
    if (handover.isWithdrawal()) { // The successor has been refused, and tries again after a lease.
      others += 2 * options.leaseNanos();
    }
    electionTimer.set(others + successorNanos() + electionTimer.delay(), now);
  }

  /** A member has acknowledged the release of a ballot. */
  void releaseAcknowledged(int from, Ballot given) {
    releases.heard(from, given);
    handover.heard(from, given, voters);
  }

  /* The end of a ballot. */

  /**
   * A membership change was executed, and ends the present ballot or canvass: Rule M3. A leader
   * that was removed names a successor: Rule L10.
   */
  void membershipChanged(long now) {
    Voters former = voters;
    voters = new Voters(state.membership());
    requests.ifReads(reads -> reads.members(voters));
    boolean led = isPrepared();
    Ballot mine = ballot;
    if (isBallotOpen()) {
      release(former, now);
      close();
      handover.abandon("a membership change ended the ballot");
    } else if (phase == Phase.CANVASSING) {
      closeCanvass();
    }
    if (led && voters.contains(self)) {
      electionTimer.set(0, now);
    } else if (led) {
      int successor = handover.successor(voters, now);
      if (successor != 0) {
        out.send(successor, new Message.Succeed(mine));
      }
    }
  }

  /**
   * A checkpoint is being loaded. This node was so far behind that its ballot could not succeed.
   */
  void checkpointLoaded(long now) {
    if (isBallotOpen()) {
      end(now, "a checkpoint was loaded");
    }
  }

  /** Ends the present ballot, and contends again after a delay. */
  private void end(long now, String why) {
    release(voters, now);
    close();
    electionTimer.failed(now);
    handover.abandon(why);
  }

  /** Releases the present ballot to its voters. The lease ends first: Rule L7. */
  private void release(Voters itsVoters, long now) {
    lease.end();
    if (phase2 != null) {
      phase2.announceLast();
    }
    acceptor.release(ballot);
    releases.release(ballot, itsVoters, self, now);
  }

  private void close() {
    boolean led = isPrepared();
    become(Phase.IDLE);
    phase1 = null;
    phase2 = null;
    leaseMonitor.end();
    requests.endBallot();
    if (led) {
      out.report(new Outcome.Prepared(false, ballot.round()));
    }
  }

  /**
   * Ends all ballots for good, because the group halts or stops on this node. A group that halts
   * does not announce its count, because the count may have broken a rule.
   */
  void stop(boolean halts, long now) {
    if (halts) {
      phase2 = null;
    }
    if (isBallotOpen()) {
      release(voters, now);
      close();
    }
    become(Phase.HALTED);
    canvass = null;
    electionTimer.stop();
    handover.end(Status.STOPPED, "the group has halted or stopped on this node");
  }

  /* Time. */

  long deadline() {
    return Math.min(deadlineOfPhase(), handover.deadline());
  }

  private long deadlineOfPhase() {
    if (canvass != null) {
      return canvass.deadline();
    } else if (phase1 != null) {
      return phase1.deadline();
    } else if (phase2 != null) {
      return Math.min(phase2.deadline(), leaseMonitor.deadline());
    }
    return phase == Phase.IDLE ? electionTimer.deadline() : Times.NEVER;
  }

  void due(long now) {
    if (handover.isLate(now)) {
      handover.end(Status.TIMEOUT, "the members have not answered in time");
      if (phase == Phase.RETIRING) {
        become(Phase.PREPARED);
      }
    }
    if (phase == Phase.IDLE && electionTimer.isDue(now)) {
      if (!electionTimer.yieldsToFirstMaster(out.deliveries(), now)) {
        contend(now);
      }
    } else if (canvass != null && canvass.isDue(now)) {
      if (!canvass.askAgain()) {
        giveUpCanvass(electionTimer.delay(), now);
      }
    } else if (phase1 != null && phase1.isDue(now)) {
      if (!phase1.askAgain(now)) {
        end(now, "no majority has promised the ballot");
      }
    } else if (phase2 != null) {
      lead(phase2, now);
    }
  }

  private void lead(Phase2 present, long now) {
    if (options.election()) {
      leaseMonitor.watch(now); // The lease may have become live since the last step.
    }
    if (leaseMonitor.hasExpired(now)) {
      end(now, "no majority has confirmed the lease");
      return;
    }
    present.due(now);
    if (leaseMonitor.isRequestDue(now)) {
      leaseMonitor.askAgain(ballot, voters, now);
    }
  }
}
