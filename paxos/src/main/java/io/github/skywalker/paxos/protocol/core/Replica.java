package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.api.GroupReport.Phase;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.protocol.heartbeats.Shortages;
import io.github.skywalker.paxos.protocol.heartbeats.WallClocks;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.NotInlined;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A replica: one group on one node, as a pure function of events and time.
 *
 * <p>{@link #step} takes an {@link Event} and the time, and returns a {@link Ready}. The replica
 * has no other input or output, except that it shares {@link Grants}, {@link WallClocks}, {@link
 * ElectionLimit} and {@link LagBudget} with the other groups of its node.
 *
 * <p>{@link Proposer}, {@link Acceptor} and {@link Learner} are the roles of Paxos. {@link
 * MessageDispatcher} checks each message and hands it to the roles that it concerns.
 *
 * <p>Thread: group loop.
 */
public final class Replica {

  /**
   * The settings of a replica.
   *
   * @param self the node's id
   * @param boot the node's boot count
   * @param election whether the group elects a master
   * @param windowInstances how many instances above {@code chosenUpTo} may be open: Rule Q2
   * @param maxValueBytes the most bytes of entries in one value, unless a single entry has more
   * @param retryNanos the first pause before an unanswered message is sent again
   * @param maxElectionDelayNanos the longest random delay before the node contends
   * @param leaseNanos the length of a lease, for the master entry
   * @param tailShare the most bytes of chosen values that the group may keep in memory for nodes
   *     that lag a little; it changes with the number of groups
   * @param seed the seed of the random delays
   * @param group the id of the group
   * @param fastFailover whether the grant to a master that is gone may be overridden: Rule F1
   * @param raisesTokens whether all nodes can read a master entry with a base for tokens
   * @param lacksFeed whether the node has machines, and none of them has a feed: Rule O19
   */
  public record Options(
      int self,
      int boot,
      boolean election,
      int windowInstances,
      int maxValueBytes,
      long retryNanos,
      long maxElectionDelayNanos,
      long leaseNanos,
      LongSupplier tailShare,
      long seed,
      int group,
      boolean fastFailover,
      int originBoot,
      boolean raisesTokens,
      boolean lacksFeed) {}

  /**
   * How many windows of chosen values stay in memory. Two are enough for a node that lags by a
   * window.
   */
  static final int TAIL_WINDOWS = 2;

  /**
   * A node that lags by no more than this many instances has caught up. In a busy group, the last
   * heartbeat of every peer lags by some instances.
   */
  public static final int NEAR_INSTANCES = 1_000;

  private final Options options;
  private final BuiltInState state;
  final Instances instances;
  private final Disagreement disagreement;
  private final StepOutput out;
  private final Lease lease;
  private final FastFailover failover;
  private final Acceptor acceptor;
  private final Learner learner;
  private final DirectVotes directVotes;
  private final Requests requests;
  private final BallotReleases releases;
  private final GroupTime time;
  private final ElectionTimer electionTimer;
  private final Proposer proposer;

  private final ValueExecutor executor;
  private final MessageDispatcher dispatcher;
  private final StepInvariants invariants;

  private long now;
  private boolean isStarted;
  private boolean startsWithoutRoom;

  /**
   * Why the log may lack votes; null if it is complete. If it may lack some, this node only learns.
   */
  private @Nullable String damage;

  /**
   * The last instance whose chosen value the log has lost; 0 if it has lost none. This node votes
   * when it has learned all values up to that instance again.
   */
  private long lostUpTo;

  /** Whether the replica was opened without the state with which its group begins. */
  private boolean hasLackedState;

  /** Why the log of this node takes no writes at present; null if it does. */
  private @Nullable String stall;

  /** A checkpoint that arrived while a disagreement was open; null if there is none. */
  private Event.@Nullable Install postponed;

  /** Why the group has halted or stopped on this node; null while it runs. */
  private @Nullable String haltReason;

  /** Whether the group was removed from this node. It then answers nothing. */
  private boolean isDropped;

  /** The status of requests that come after the group has halted or stopped. */
  private Status lastStatus = Status.STOPPED;

  /**
   * Makes a replica. {@link #replayCheckpoint}, {@link #replayChosen} and {@link #replayVote} then
   * restore its state from the disk, before the first step.
   *
   * @param promised the promise on disk; {@link Ballot#ZERO} if there is none
   * @param founding the founding membership; without members on a node that joins the group
   * @param grants the grants of the node
   * @param clocks the time of day on the nodes
   * @param shortages gives the marks of new batches
   * @param electionLimit limits how many groups of the node contend at the same time
   */
  public Replica(
      Options options,
      Ballot promised,
      Membership founding,
      Grants grants,
      WallClocks clocks,
      Shortages shortages,
      ElectionLimit electionLimit,
      Labels labels) {
    this.options = options;
    int self = options.self();

    this.state = new BuiltInState(founding);
    this.instances =
        new Instances(0, TAIL_WINDOWS * options.windowInstances(), options.tailShare());
    this.out = new StepOutput(self, labels);
    this.time = new GroupTime(self, clocks, state);
    ReplicaState shared = new ReplicaState(options, state, instances, time, grants, shortages, out);
    this.disagreement = new Disagreement(shared);

    this.lease = new Lease(self, options.fastFailover(), grants, new Voters(founding));
    this.failover = new FastFailover(options, promised, grants, state);
    this.acceptor = new Acceptor(shared, promised, lease, failover);
    this.learner = new Learner(shared, disagreement, execution);
    this.directVotes = new DirectVotes(self, state, learner, out);
    this.releases = new BallotReleases(options.retryNanos(), state, grants, out);

    this.electionTimer = new ElectionTimer(shared, promised, learner, electionLimit);

    Election election = new Election(electionTimer, lease, failover, releases);
    this.requests = new Requests(shared, acceptor);
    this.proposer = new Proposer(shared, acceptor, learner, election, requests);
    this.executor = new ValueExecutor(shared, proposer, requests);
    this.dispatcher =
        new MessageDispatcher(
            shared, disagreement, acceptor, learner, directVotes, proposer, election, requests);
    this.invariants = new StepInvariants(shared, acceptor, proposer);
  }

  /* Before the first step. */

  /** Sets the source of the measurements that repetitions depend on. */
  public void setDeliveries(Deliveries deliveries) {
    out.setDeliveries(deliveries);
  }

  /**
   * Sets the task that steps this replica after it has waited for the {@link ElectionLimit}.
   *
   * @param wake called on any thread; causes a step with {@link Event.GrantsChanged} soon
   */
  public void onTurn(Runnable wake) {
    electionTimer.onTurn(wake);
  }

  /**
   * Replaces the random delay before the first canvass of a new group. Rule N10.
   *
   * @param turn the number of founders that contend before this node
   * @param firstMaster the founder that contends first; 0 if this node does not wait for it
   */
  public void setFirstTurn(int turn, int firstMaster) {
    electionTimer.setFirstTurn(turn, firstMaster);
  }

  /** Sets the budget that this replica shares with the other groups of its node. */
  public void setLagBudget(LagBudget budget) {
    instances.setLagBudget(budget);
  }

  /**
   * Restores the state from a checkpoint, before anything from the log.
   *
   * @return the outcomes, for the user's machines
   */
  public List<Outcome> replayCheckpoint(GroupImage image) {
    executor.load(image, now);
    return out.take().outcomes;
  }

  /**
   * Executes the next value of the log that is known to be chosen.
   *
   * @return the outcomes, for the user's machines
   */
  public List<Outcome> replayChosen(long instance, Value value) {
    instances.choose(instance, value);
    executor.execute(instance, value, now);
    return out.take().outcomes;
  }

  /** Restores a vote for a value that is not known to be chosen. */
  public void replayVote(long instance, Ballot ballot, Value value) {
    instances.accept(instance, ballot, value);
  }

  /** Notes before the first step that the disk may lack the room to write the votes again. */
  public void startWithoutRoom() {
    startsWithoutRoom = true;
  }

  /**
   * Notes the checksum of a value that was executed before the start: the last value of the
   * checkpoint, or a vote that a machine has applied. Rules V1, V6.
   */
  public void replayExecuted(long instance, int checksum) {
    instances.noteExecuted(instance, checksum);
  }

  /**
   * Makes this node only learn in the group, because the log may lack promises or votes. It writes
   * no promise either, since a higher one may still be in the log. Rule X1.
   *
   * @param why describes the damage to the log
   */
  public void learnOnly(String why) {
    damage = why;
    acceptor.suspend();
  }

  /**
   * Makes this node only learn in the group until it knows all values up to an instance again. The
   * log has lost some of them, and all were known to be chosen. The promise and the votes above the
   * instance are complete. Rules X2, X3.
   *
   * @param upTo the last instance that was known to be chosen
   */
  public void learnAgain(long upTo) {
    Invariant.check(
        upTo > instances.chosenUpTo(),
        "No values are lost up to %d: all up to %d are known",
        upTo,
        instances.chosenUpTo());
    lostUpTo = upTo;
    acceptor.suspend();
  }

  /**
   * Makes an empty replica only learn until it has instance 1, which is the state with which its
   * group begins. Rule G30.
   */
  public void awaitState() {
    learnAgain(1);
    hasLackedState = true;
  }

  /** Whether the replica still waits as {@link #awaitState} has ordered. */
  public boolean awaitsState() {
    return hasLackedState && lostUpTo > 0;
  }

  /**
   * Stops protecting the promise of a replica that returns to this node. That ballot has ended with
   * the change that removed the node, and its owner does not release it again. Rule D9.
   */
  public void releaseKeptPromise() {
    if (!acceptor.promised().isZero()) {
      acceptor.release(acceptor.promised());
    }
  }

  /**
   * Suspends the acceptor while a disagreement is open, and resumes it when no votes are lost and
   * no disagreement is open.
   */
  private void considerVoting() {
    if (lostUpTo > 0 && instances.chosenUpTo() >= lostUpTo) {
      lostUpTo = 0;
    }
    if (disagreement.isOpen()) {
      acceptor.suspend();
    } else if (lostUpTo == 0 && damage == null) {
      acceptor.resume();
    }
  }

  /* The step. */

  /**
   * Handles an event.
   *
   * @param nowNanos the time by the node's clock; never less than in the step before
   * @return the output of the step, which the caller owns and must carry out
   * @throws RuntimeException for a fault in the code; the caller must then halt the group with
   *     {@link Event.Halt}
   */
  @NotInlined
  public Ready step(Event event, long nowNanos) {
    now = nowNanos;
    try {
      if (!isStarted) {
        isStarted = true;
        learner.start();
      }
      take(event);
      settle();
      return out.take();
    } catch (Invariant.Breach breach) {
      out.discard();
      halt("a rule of the protocol is broken: " + breach.getMessage());
      return out.take();
    } catch (RuntimeException | Error fault) {
      out.discard(); // The step for Event.Halt returns the outcomes of this one.
      throw fault;
    }
  }

  /**
   * Takes the progress of a known peer without a step, if the step would only store the number.
   *
   * @return false if the replica needs a step with {@link Event.PeerChosen}
   */
  public boolean notePeer(int node, long chosenUpTo) {
    boolean isNoEvent =
        isSteady()
            && chosenUpTo <= instances.chosenUpTo()
            && learner.peers().upToAt(node) >= 0
            && !disagreement.isOutvoted(node);
    if (isNoEvent) {
      learner.note(node, chosenUpTo);
      learner.forgetShared();
    }
    return isNoEvent;
  }

  /**
   * Whether the present grants call for a step with {@link Event.GrantsChanged}. Rule Q6.
   *
   * @param areSettled whether the stamps of the grants have stopped changing
   */
  public boolean needsGrants(boolean areSettled, long nowNanos) {
    return haltReason == null
        && (disagreement.isOpen()
            || requests.isWaiting()
            || proposer.needsGrants(areSettled, nowNanos));
  }

  /** Whether a tick would drop chosen values from memory, because their share has shrunk. */
  public boolean exceedsTailShare() {
    return instances.exceedsShare();
  }

  /** Whether the replica runs, and waits for no value, lease or answer to a disagreement. */
  public boolean isSteady() {
    return haltReason == null
        && learner.isIdle()
        && !proposer.awaitsLease()
        && !disagreement.isOpen();
  }

  /**
   * Ends every step: contends, proposes, confirms reads and sends requests to the leader, as far as
   * the new state allows it.
   */
  @NotInlined
  private void settle() {
    if (haltReason != null) {
      return;
    }
    if (disagreement.settle(now)) {
      agreed();
    }
    String reason = reasonToHalt();
    if (reason != null) {
      out.discard();
      halt(reason);
      return;
    }
    considerVoting();
    releases.settle(now);
    proposer.consider(requests.isWaiting(), now);
    if (stall != null || startsWithoutRoom) {
      startsWithoutRoom = false;
      countOwnVotes();
    }
    requests.pumpReads(lease, proposer, now);
    proposer.pump(now);
    Ballot leading = leading();
    if (requests.forwarder().follow(leading)) {
      requests.reroute();
      requests.pumpReads(lease, proposer, now);
    }
    requests.pump(leading, now);
    invariants.check();
  }

  /**
   * Takes the synced votes of a sole member as chosen, although their ballot has ended. Rule A12. A
   * membership change is left to the next ballot.
   */
  private void countOwnVotes() {
    if (state.membership().members().size() != 1
        || !state.membership().contains(options.self())
        || proposer.phase() != Phase.IDLE
        || damage != null
        || lostUpTo > 0
        || !out.isAllDurable()) {
      return;
    }
    while (!disagreement.isOpen()) {
      long next = instances.chosenUpTo() + 1;
      Instances.Slot vote = instances.get(next);
      if (vote == null
          || vote.accepted == null
          || vote.accepted.epoch() != state.membership().version()
          || vote.value.kind() == Value.Kind.CHANGE) {
        return;
      }
      learner.counted(next, vote.value);
    }
  }

  private void agreed() {
    Event.Install checkpoint = postponed;
    postponed = null;
    if (checkpoint != null) {
      install(checkpoint);
    }
    learner.agreed(now);
  }

  /** Why the group must halt on this node; null if it need not. Rules V3, V5. */
  private @Nullable String reasonToHalt() {
    String found = requests.ownEntries().otherProcess();
    return found != null ? found : disagreement.reasonToHalt();
  }

  /** The ballot of the leader, as far as this node knows. Requests go to its owner. */
  private Ballot leading() {
    return requests.forwarder().leading(acceptor);
  }

  /** When {@link Event.Tick} has to come; {@link Times#NEVER} if it need not. */
  @NotInlined
  public long nextDeadline() {
    if (haltReason != null) {
      return Times.NEVER;
    }
    long next = Math.min(proposer.deadline(), learner.deadline());
    next = Math.min(next, Math.min(releases.deadline(), requests.deadline()));
    return Math.min(next, disagreement.deadline());
  }

  /* Execution and checkpoints. */

  private final Learner.Execution execution =
      new Learner.Execution() {
        @Override
        public void execute(long instance, Value value) {
          executor.execute(instance, value, now);
        }

        @Override
        public void founded() {
          acceptor.keepPromise();
          proposer.membershipChanged(now);
          out.report(new Outcome.MembershipChanged(state.membership()));
        }
      };

  /**
   * Replaces the executed state by a checkpoint of another node. The promise and the votes above
   * the checkpoint stay. Rules C4, D4.
   */
  private void install(Event.Install checkpoint) {
    GroupImage image = checkpoint.image();
    if (haltReason != null || image.instance() <= instances.chosenUpTo()) {
      return;
    }
    if (disagreement.isOpen()) {
      postponed = checkpoint;
      return;
    }
    if (!state.canPrecede(image)) {
      disagreement.replaced();
      return;
    }
    proposer.checkpointLoaded(now);
    executor.load(image, now);
    checkpoint.lastChecksum().ifPresent(last -> instances.noteExecuted(image.instance(), last));
    out.installed(image.instance());
    out.write(new Write.Covered(image.instance(), instances.chosenUpTo()));
    acceptor.keepPromise();
    requests.ownEntries().covered(state.origins().row(options.self()));
    requests.forwarder().progressed(now);
    requests.changes().covered();
    learner.covered(checkpoint.node(), now);
  }

  /* Halting and stopping. */

  private void halt(String reason) {
    if (haltReason == null) {
      try {
        end(Status.HALTED, reason);
      } finally {
        out.report(new Outcome.Halted(reason));
      }
    }
  }

  private void stop(boolean writesHint) {
    if (writesHint && haltReason == null && !disagreement.isOpen()) {
      acceptor.keepPromise(); // The record of the promise holds the hint.
    }
    instances.setLagBudget(null); // Not at a halt: a halted group keeps its votes in memory.
    if (haltReason == null) {
      end(Status.STOPPED, "the group was closed");
    }
  }

  private void end(Status status, String reason) {
    haltReason = reason;
    lastStatus = status;
    proposer.stop(status == Status.HALTED, now);
    requests.end(status, reason);
  }

  /* Events. */

  private void take(Event event) {
    switch (event) {
      case Event.Received(int from, Message message) -> received(from, message);
      case Event.Synced(long serial) -> synced(serial);
      case Event.Propose(var proposals) -> propose(proposals);
      case Event.Tick _ -> tick();
      // A replica that has ended ignores these events.
      case Event.Read _,
          Event.GrantsChanged _,
          Event.PeerChosen _,
          Event.Connected _,
          Event.Recalled _,
          Event.Deleted _,
          Event.PeerChecksum _,
          Event.Contradicted _,
          Event.WriteHint _
          when haltReason != null -> {}
      case Event.Read read -> requests.reads().read(read);
      case Event.ReadsGivenUp(var reads) -> requests.reads().giveUp(reads, now);
      case Event.WakeUp asked -> time.wakeUp(asked);
      case Event.ChangeMembership asked -> changeMembership(asked);
      case Event.Retire asked -> proposer.retire(asked, now);
      case Event.GrantsChanged _ -> {
        lease.grantsChanged();
        proposer.confirmLease(now);
      }
      case Event.PeerChosen told -> peerChosen(told);
      case Event.Connected(int node) -> connected(node);
      case Event.Recalled(long first, var values) -> learner.recalled(first, values, now);
      case Event.Deleted(int node) -> disagreement.deleted(node);
      case Event.PeerChecksum(int node, long at, int sum) -> learner.checksum(node, at, sum, now);
      case Event.Contradicted(int node) -> disagreement.contradicted(node);
      case Event.Install checkpoint -> install(checkpoint);
      case Event.LogStalled stalled -> logStalled(stalled.reason());
      case Event.WriteHint _ -> {
        acceptor.keepPromise(); // The record of the promise holds the hint.
        var _ = out.awaitDurable();
      }
      case Event.Halt(String reason) -> halt(reason);
      case Event.Drop _ -> drop();
      case Event.Stop(boolean writesHint) -> stop(writesHint);
    }
  }

  private void received(int from, Message message) {
    if (haltReason == null) {
      dispatcher.take(from, message, now);
    } else if (!isDropped && message instanceof Message.Release given) {
      // The peer repeats the release until it is acknowledged.
      out.send(from, new Message.Released(given.ballot()));
    }
  }

  private void tick() {
    instances.fitShare();
    if (haltReason == null) {
      releases.due(now);
      proposer.due(now);
      learner.due(now);
      disagreement.due(now);
      if (requests.due(now)) {
        proposer.requireValue();
      }
    }
  }

  private void synced(long serial) {
    out.synced(serial);
    if (haltReason == null) {
      proposer.synced(now);
      directVotes.synced(now);
    }
  }

  private void propose(List<Event.Proposal> proposals) {
    proposals.forEach(requests.ownEntries()::propose);
    if (haltReason != null) {
      requests.ownEntries().end(lastStatus, haltReason);
    }
  }

  private void changeMembership(Event.ChangeMembership asked) {
    requests.changes().change(asked);
    if (haltReason != null) {
      requests.changes().stop(lastStatus, haltReason);
    }
  }

  private void peerChosen(Event.PeerChosen told) {
    int node = told.node();
    failover.told(node, told.boot(), told.fastFailover());
    learner.votes(node, told.participation() == Participation.VOTES);
    proposer.peerReported(now);
    if (told.participation() == Participation.ENDED) {
      disagreement.ended(node);
      dispatcher.ended(node, told.boot(), told.chosenUpTo(), now);
    } else {
      disagreement.tell(node); // The node has not halted, so the last message may be lost.
      dispatcher.heard(node, told.boot(), told.chosenUpTo(), now);
    }
  }

  private void connected(int node) {
    releases.connected(node, now);
    learner.connected(node, now);
    disagreement.connected(node);
    requests.connected(node);
    Phase2 present = proposer.phase2();
    if (present != null) {
      present.connected(node);
    }
  }

  private void logStalled(@Nullable String reason) {
    stall = reason;
    acceptor.setStalled(stall != null);
    if (haltReason == null && stall == null) {
      learner.askAgain(now);
    }
  }

  private void drop() {
    isDropped = true;
    stop(false);
    // Rule D9: the instance that a returning replica must learn before it votes.
    long known = state.membership().contains(options.self()) ? instances.top() : 0;
    known = Math.max(known, Math.max(lostUpTo, instances.chosenUpTo()));
    out.write(new Write.Promised(acceptor.promised(), true, known));
  }

  /* State for the node and for reports. */

  /** The bytes of the votes above {@code chosenUpTo}. */
  public long voteBytes() {
    return instances.openBytes();
  }

  /** The replicated state; not to be changed. */
  public BuiltInState state() {
    return state;
  }

  /** {@code HALTED} or {@code LEARNING} if that applies, else the phase of the proposer. */
  public Phase phase() {
    if (haltReason != null) {
      return Phase.HALTED;
    }
    return onlyLearns() ? Phase.LEARNING : proposer.phase();
  }

  /** This node knows the values of all instances up to this one. */
  public long chosenUpTo() {
    return instances.chosenUpTo();
  }

  /** The promised ballot. */
  public Ballot promised() {
    return acceptor.promised();
  }

  /** Whether the owner of the promised ballot has released it. */
  public boolean isReleased() {
    return acceptor.isReleased();
  }

  /** This node's lease. Thread: any. */
  public Lease lease() {
    return lease;
  }

  /** The ballot in which this node is prepared, or {@link Ballot#ZERO}. */
  public Ballot prepared() {
    return haltReason == null && proposer.isPrepared() ? proposer.ballot() : Ballot.ZERO;
  }

  /** How many instances the proposer of this node has open. */
  public int openInstances() {
    Phase2 present = proposer.phase2();
    return present == null ? 0 : present.openInstances();
  }

  /** How many proposals of this node are not executed yet. */
  public int pendingProposals() {
    return requests.ownEntries().size();
  }

  /** The boot count of each peer that has fast failover in the group; never changed. */
  public Map<Integer, Integer> fastPeers() {
    return failover.peers();
  }

  /** The ids of the peers that do not vote; never changed. */
  public Set<Integer> notVoting() {
    return learner.notVoting();
  }

  /** The {@code chosenUpTo} of each peer, as far as this node knows, by node id. */
  public PeerProgress peers() {
    return learner.peers();
  }

  /** Whether this node neither promises nor votes at present. */
  public boolean onlyLearns() {
    return acceptor.isSuspended();
  }

  /** Describes the open disagreement about a chosen value; null if there is none. Rule V2. */
  public @Nullable String disagreement() {
    return disagreement.description();
  }

  /** The checksum of the value at {@link #chosenUpTo}; empty if it is unknown. */
  public OptionalInt lastChecksum() {
    return instances.lastChecksum();
  }

  /** The last instance whose value this node has lost and must learn again; 0 if there is none. */
  public long lostUpTo() {
    return lostUpTo;
  }

  /**
   * This node has never voted above this instance; {@link Long#MAX_VALUE} if votes may be lost.
   * Rule X2.
   */
  public long votedUpTo() {
    return damage != null ? Long.MAX_VALUE : Math.max(instances.top(), lostUpTo);
  }

  /** Whether a skip may still make the state at {@link #chosenUpTo} invalid. Rule K5. */
  public boolean hasVoteForSkip() {
    return instances.hasVoteForSkip();
  }

  /** Why this node only learns for good; null if it votes, or will vote again. */
  public @Nullable String damage() {
    return damage;
  }

  /** Why this node does not vote at present because of its log; null if the log takes writes. */
  public @Nullable String stall() {
    return stall;
  }

  /** Why the group has halted or stopped on this node; null while it runs. */
  public @Nullable String haltReason() {
    return haltReason;
  }

  /** Whether the replica has ended at a fault, and was not just closed. */
  public boolean hasHalted() {
    return lastStatus == Status.HALTED;
  }
}
