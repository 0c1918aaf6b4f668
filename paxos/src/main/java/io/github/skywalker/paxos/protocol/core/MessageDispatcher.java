package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.util.NotInlined;

/**
 * Checks each message of a peer, and hands it to the roles that it concerns. A message that no
 * correct peer can send is dropped.
 */
final class MessageDispatcher {

  /**
   * The highest instance, round or epoch that is accepted from a peer. At a million instances in a
   * second, it would be reached after a hundred thousand years. Sums with it do not overflow.
   */
  static final long MAX_NUMBER = 1L << 62;

  /** How far the round of a peer's ballot may be above the highest known round. */
  static final long MAX_JUMP_ROUNDS = 1L << 40;

  /** How far an instance from a peer may be above {@code chosenUpTo}. */
  static final long MAX_JUMP_INSTANCES = 1L << 20;

  private final int self;
  private final int boot;
  private final BuiltInState state;
  private final Instances instances;
  private final Disagreement disagreement;
  private final Acceptor acceptor;
  private final Learner learner;
  private final DirectVotes directVotes;
  private final ElectionTimer electionTimer;
  private final Proposer proposer;
  private final EntryQueues entryQueues;
  private final Requests requests;
  private final Lease lease;
  private final EntryForwarder forwarder;
  private final StepOutput out;
  private long now;

  MessageDispatcher(
      ReplicaState replica,
      Disagreement disagreement,
      Acceptor acceptor,
      Learner learner,
      DirectVotes directVotes,
      Proposer proposer,
      Election election,
      Requests requests) {
    this.self = replica.options().self();
    this.boot = replica.options().boot();
    this.state = replica.builtIn();
    this.instances = replica.instances();
    this.disagreement = disagreement;
    this.acceptor = acceptor;
    this.learner = learner;
    this.directVotes = directVotes;
    this.electionTimer = election.timer();
    this.proposer = proposer;
    this.entryQueues = requests.entryQueues();
    this.requests = requests;
    this.lease = election.lease();
    this.forwarder = requests.forwarder();
    this.out = replica.out();
  }

  @NotInlined
  void take(int from, Message message, long nowNanos) {
    now = nowNanos;
    if (from == self) {
      return;
    }
    switch (message) { // The cases are tested in order, so the frequent ones come first.
      case Message.Accept it -> accept(from, it);
      case Message.Accepted it -> accepted(from, it);
      case Message.Chosen it -> chosen(from, it);
      case Message.Forward it -> forward(from, it);
      case Message.Canvass it -> canvass(from, it);
      case Message.Favour it -> favour(from, it);
      case Message.Prepare it -> prepare(from, it);
      case Message.Promise it -> promise(from, it);
      case Message.Reject it -> reject(from, it);
      case Message.Leased it -> leased(from, it);
      case Message.Behind it -> behind(from, it);
      case Message.Untaught it -> untaught(from, it);
      case Message.Voted it -> voted(from, it);
      case Message.Learn it -> learn(from, it);
      case Message.Learned it -> learned(from, it);
      case Message.Change it -> change(from, it);
      case Message.ChangeRefused it -> changeRefused(from, it);
      case Message.Confirm it -> confirm(from, it);
      case Message.Confirmed it -> confirmed(from, it);
      case Message.Release it -> release(from, it);
      case Message.Released it -> released(from, it);
      case Message.Read it -> read(from, it);
      case Message.Leads it -> leads(from, it);
      case Message.ReadAt it -> readAt(from, it);
      case Message.Succeed it -> succeed(from, it);
    }
  }

  /** Whether a ballot belongs to the sender and has plausible numbers. If so, records its round. */
  private boolean isOwnedBy(int from, Ballot ballot) {
    if (ballot.node() != from || !isPlausible(ballot)) {
      return false;
    }
    electionTimer.see(ballot);
    if (ballot.epoch() > state.membership().version()) {
      // The sender has executed the change that made the epoch.
      learner.heard(from, ballot.epoch(), now);
    }
    return true;
  }

  /** Whether a ballot belongs to this node and boot count. Rule P8. */
  private boolean isMine(Ballot ballot) {
    return ballot.node() == self && ballot.boot() == boot;
  }

  private boolean isPlausible(Ballot ballot) {
    return isNumber(ballot.epoch())
        && isNumber(ballot.round())
        && ballot.round() - electionTimer.round() <= MAX_JUMP_ROUNDS
        && ballot.node() > 0
        && ballot.boot() > 0;
  }

  /** Whether a number can be a {@code chosenUpTo}. It may be far above that of this node. */
  private static boolean isNumber(long number) {
    return number >= 0 && number <= MAX_NUMBER;
  }

  /**
   * A heartbeat has told the {@code chosenUpTo} of a peer. If it has executed a change, its ballots
   * of earlier epochs have ended. Rule L12.
   */
  void heard(int from, int fromBoot, long chosenUpTo, long nowNanos) {
    if (!isNumber(chosenUpTo)) {
      return;
    }
    learner.heard(from, chosenUpTo, nowNanos);
    Ballot promised = acceptor.promised();
    long epoch = state.membership().version();
    if (promised.node() == from
        && promised.boot() == fromBoot
        && promised.epoch() < epoch
        && epoch <= chosenUpTo
        && !acceptor.isReleased()) {
      now = nowNanos;
      releaseBallot(promised);
    }
  }

  private static boolean isInstance(long instance) {
    return instance >= 1 && isNumber(instance);
  }

  private boolean isPlausible(long instance) {
    return instance >= 1 && instance - instances.chosenUpTo() <= MAX_JUMP_INSTANCES;
  }

  private void canvass(int from, Message.Canvass asked) {
    if (isInstance(asked.first()) && isOwnedBy(from, asked.ballot())) {
      acceptor.canvass(from, asked, now);
      Phase2 present = proposer.phase2();
      if (present != null) {
        // The candidate may have missed the election. Rule A7.
        present.canvassed(from);
      }
    }
  }

  private void favour(int from, Message.Favour answer) {
    if (isMine(answer.ballot()) && isNumber(answer.chosenUpTo())) {
      learner.heard(from, answer.chosenUpTo(), now);
      proposer.favour(from, answer, now);
    }
  }

  private void prepare(int from, Message.Prepare asked) {
    boolean canBe = isInstance(asked.first()) && isNumber(asked.from());
    if (canBe && asked.from() >= asked.first() && isOwnedBy(from, asked.ballot())) {
      acceptor.prepare(from, asked, now);
    }
  }

  private void promise(int from, Message.Promise part) {
    for (Message.Report report : part.reports()) {
      if (!isPlausible(report.instance()) && report.instance() > instances.chosenUpTo()) {
        return;
      }
    }
    if (isMine(part.ballot())) {
      proposer.promised(from, part, now);
    }
  }

  private void reject(int from, Message.Reject answer) {
    if (isMine(answer.ballot()) && isPlausible(answer.promised())) {
      if (answer.promised().epoch() > state.membership().version()) {
        learner.heard(from, answer.promised().epoch(), now);
      }
      proposer.rejected(from, answer.ballot(), answer.promised(), now);
    }
  }

  private void leased(int from, Message.Leased answer) {
    if (isMine(answer.ballot()) && answer.leftNanos() >= 0) {
      proposer.refused(from, answer.ballot(), Math.min(answer.leftNanos(), MAX_WAIT), now);
    }
  }

  /**
   * The longest lease, and so the longest wait that a peer can ask for. Asking again costs little.
   */
  static final long MAX_WAIT = 60_000_000_000L;

  private void behind(int from, Message.Behind answer) {
    if (isMine(answer.ballot()) && isNumber(answer.chosenUpTo())) {
      learner.heard(from, answer.chosenUpTo(), now);
      proposer.behind(from, answer.ballot(), now);
    }
  }

  private void untaught(int from, Message.Untaught answer) {
    // The acceptor has seen the epoch in the ballot, and learns the missing instances by itself.
    if (isMine(answer.ballot())) {
      proposer.refused(from, answer.ballot(), 0, now);
    }
  }

  @NotInlined
  private void accept(int from, Message.Accept asked) {
    boolean canBe = isPlausible(asked.instance()) && isNumber(asked.upTo());
    if (!canBe || !isOwnedBy(from, asked.ballot())) {
      return;
    }
    if (!disagreement.allows(from, asked)) {
      learner.heard(from, asked.upTo(), now);
      return;
    }
    if (acceptor.accept(from, asked, now)) {
      directVotes.voted(asked);
    }
    learner.announced(from, asked.ballot(), asked.upTo(), now);
    noteLeader(asked.ballot());
  }

  private void noteLeader(Ballot ballot) {
    forwarder.proposes(ballot);
    if (forwarder.leading(acceptor).equals(ballot)) {
      forwarder.follow(ballot);
      if (forwarder.proposed(ballot)) {
        requests.reroute();
      }
    }
  }

  private void accepted(int from, Message.Accepted vote) {
    if (isMine(vote.ballot())) {
      proposer.accepted(from, vote, now);
    }
  }

  private void chosen(int from, Message.Chosen news) {
    if (isNumber(news.upTo()) && isOwnedBy(from, news.ballot())) {
      learner.announced(from, news.ballot(), news.upTo(), now);
      noteLeader(news.ballot());
      rejectIfBelowPromise(from, news.ballot());
    }
  }

  /**
   * Rejects a ballot below the promise, as the answer to an Accept would. The owner may send no
   * Accept, and must hear that it does not lead any more.
   */
  private void rejectIfBelowPromise(int from, Ballot ballot) {
    if (!acceptor.isSuspended() && acceptor.promised().above(ballot)) {
      out.send(from, new Message.Reject(ballot, acceptor.promised()));
    }
  }

  private void voted(int from, Message.Voted votes) {
    if (isPlausible(votes.ballot()) && isPlausible(votes.upTo())) {
      directVotes.received(from, votes, now);
    }
  }

  private void learn(int from, Message.Learn asked) {
    if (isInstance(asked.from())) {
      learner.heard(from, asked.from() - 1, now);
      learner.serve(from, asked.from());
    }
  }

  private void learned(int from, Message.Learned answer) {
    if (isInstance(answer.first()) && isNumber(answer.chosenUpTo())) {
      learner.learned(from, answer, now);
    }
  }

  private void forward(int from, Message.Forward asked) {
    Phase2 present = proposer.phase2();
    if (present == null) {
      electionTimer.demand(now);
      return;
    }
    present.forwardedBy(from, now);
    if (entryQueues.forward(from, asked.entries())) {
      present.sendCount(from);
    }
  }

  private void change(int from, Message.Change asked) {
    Phase2 present = proposer.phase2();
    if (present == null) {
      electionTimer.demand(now);
    } else if (asked.ballot().equals(proposer.ballot())) {
      requests.changes().asked(from, asked);
    } else {
      present.sendCount(from); // The request was made to a ballot that has ended.
    }
  }

  private void changeRefused(int from, Message.ChangeRefused answer) {
    if (isOwnedBy(from, answer.ballot())) {
      requests.changes().refused(answer);
      // The owner then contends in a higher ballot, and a refusal in that ballot counts.
      rejectIfBelowPromise(from, answer.ballot());
    }
  }

  private void confirm(int from, Message.Confirm asked) {
    int leader = asked.ballot().node();
    if (leader != from && leader != self && state.membership().contains(from)) {
      acceptor.confirm(from, asked); // A member reads: Rule R6.
    } else if (isOwnedBy(from, asked.ballot()) && !acceptor.confirm(from, asked)) {
      rejectIfBelowPromise(from, asked.ballot());
      askForAccept(from, asked.ballot());
    }
  }

  /**
   * A member that has missed an election sends the leader a canvass, only to get an Accept that
   * raises its promise. Rules A7, W2.
   */
  private void askForAccept(int leader, Ballot ballot) {
    if (!acceptor.isSuspended() && ballot.above(acceptor.promised())) {
      out.send(leader, new Message.Canvass(electionTimer.next(), instances.chosenUpTo() + 1));
    }
  }

  private void confirmed(int from, Message.Confirmed answer) {
    if (isMine(answer.ballot())) {
      lease.confirm(from, answer.ballot(), answer.stamp());
      requests.ifReads(reads -> reads.confirmed(from, answer.ballot(), answer.ticket(), now));
    } else {
      requests.ifReads(reads -> reads.confirmedDirectly(from, answer.ballot(), answer.ticket()));
    }
  }

  private void release(int from, Message.Release given) {
    if (given.ballot().node() != from || !isPlausible(given.ballot())) {
      return;
    }
    releaseBallot(given.ballot());
    out.send(from, new Message.Released(given.ballot()));
  }

  private void releaseBallot(Ballot ballot) {
    boolean mayMatter = !acceptor.promised().isZero() && !acceptor.isReleased();
    acceptor.release(ballot);
    forwarder.released(ballot);
    if (mayMatter && acceptor.isReleased()) {
      proposer.released(now);
    }
  }

  /**
   * The group has halted on a peer or was removed from it. Releases the ballots of this boot of the
   * peer in all epochs that it has executed. Rule L12.
   */
  void ended(int from, int fromBoot, long chosenUpTo, long nowNanos) {
    now = nowNanos;
    releaseBallot(new Ballot(chosenUpTo, Long.MAX_VALUE, from, fromBoot));
  }

  private void released(int from, Message.Released heard) {
    if (isMine(heard.ballot())) {
      proposer.releaseAcknowledged(from, heard.ballot());
    }
  }

  private void read(int from, Message.Read asked) {
    if (proposer.isPrepared() && proposer.phase2() != null) {
      requests.reads().asked(from, asked, lease, proposer.phase2().readIndex(), now);
    } else {
      electionTimer.demand(now);
    }
  }

  private void leads(int from, Message.Leads answer) {
    if (isNumber(answer.index()) && isOwnedBy(from, answer.ballot())) {
      requests.reads().leads(answer);
    }
  }

  private void readAt(int from, Message.ReadAt answer) {
    // Rule V2: while a disagreement is open, executed values may be wrong. The request is repeated.
    if (isNumber(answer.index()) && !disagreement.isOpen()) {
      Long until = requests.reads().readAt(answer.id(), answer.index(), now);
      if (until != null && (acceptor.isSuspended() || !state.membership().contains(self))) {
        learner.wanted(from, answer.index(), until, now);
      }
    }
  }

  private void succeed(int from, Message.Succeed named) {
    if (named.ballot().node() == from && isPlausible(named.ballot())) {
      acceptor.release(named.ballot());
      forwarder.released(named.ballot());
      proposer.succeed(now);
    }
  }
}
