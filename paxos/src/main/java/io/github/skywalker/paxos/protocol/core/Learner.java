package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.core.Message.Learn;
import io.github.skywalker.paxos.protocol.core.Message.Learned;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.NotInlined;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The learner: finds out which values are chosen (PMS 2.3), and has them executed. It learns them
 * from the announcements of a proposer whose values this node has accepted, and otherwise asks
 * other nodes: Rule C1.
 */
final class Learner {

  /** The most bytes of values in one {@link Learned}, unless a single value has more. */
  static final int MAX_LEARNED_BYTES = 1 << 20;

  /** Executes chosen values. */
  interface Execution {
    void execute(long instance, Value value);

    /** The founding membership has arrived at a node that has joined the group. */
    void founded();
  }

  private final int self;
  private final Grants grants;
  private final BuiltInState state;
  private final Instances instances;
  private final Disagreement disagreement;
  private final StepOutput out;
  private final Execution execution;

  /** The highest {@code chosenUpTo} that each peer has reported. */
  private PeerProgress chosenAt = PeerProgress.NONE;

  private Set<Integer> notVoting = Collections.emptySet();
  private final long retryNanos;

  /** Null unless this node asks or waits for values. */
  private @Nullable RetryTimer asking;

  private final LogComparison comparison;

  /** The highest ballot with a known count, and that count. Rules A5, A11. */
  private Ballot announced = Ballot.ZERO;

  private long announcedUpTo;

  /** The node that was asked last; 0 if there is none. */
  private int asked;

  /** Whether an answer of {@link #asked} is being handled. */
  private boolean isAnswering;

  /**
   * The {@code chosenUpTo} at which this node has begun to wait for the Accepts of the leader
   * instead of asking; -1 if it does not wait.
   */
  private long waitsAt = -1;

  /** The highest instance that a read of this node has waited for; 0 if none has. */
  private long wanted;

  /** The node that has named {@link #wanted}. */
  private int wantedBy;

  /** The latest deadline of the reads that wait for {@link #wanted}. */
  private long wantedUntil;

  Learner(ReplicaState replica, Disagreement disagreement, Execution execution) {
    this.self = replica.self();
    this.grants = replica.grants();
    this.state = replica.builtIn();
    this.instances = replica.instances();
    this.disagreement = disagreement;
    this.out = replica.out();
    this.execution = execution;
    this.retryNanos = replica.retryNanos();
    this.comparison = new LogComparison(retryNanos, instances, disagreement, out);
  }

  /** Called before the first step, when the log was replayed. */
  void start() {
    comparison.start(
        Arrays.stream(new Voters(state.membership()).nodes()).filter(node -> node != self));
  }

  /** A proposer announces that its count has reached an instance. Rule A5. */
  @NotInlined
  void announced(int from, Ballot ballot, long upTo, long now) {
    if (upTo <= 0 || disagreement.contradicts(from, ballot, upTo)) {
      return;
    }
    raiseCount(ballot, upTo);
    comparison.announced(from, now);
    heard(from, upTo, now);
  }

  /** This node has counted the votes of another node's ballot up to an instance. Rule A11. */
  void voted(Ballot ballot, long upTo, long now) {
    int leader = ballot.node();
    if (upTo > 0
        && !disagreement.contradicts(leader, ballot, upTo)
        && !disagreement.isOutvoted(leader)) {
      raiseCount(ballot, upTo);
      take(now);
    }
  }

  private void raiseCount(Ballot ballot, long upTo) {
    if (ballot.equals(announced)) {
      announcedUpTo = Math.max(announcedUpTo, upTo);
    } else if (ballot.above(announced)) {
      announced = ballot;
      announcedUpTo = upTo;
    }
  }

  /**
   * Takes the instances of the newest announcement as chosen, as long as this node has accepted
   * them in exactly that ballot. Rules A5, V1.
   */
  private void take(long now) {
    if (state.isFoundingUnknown()) {
      return; // A founder may vote without knowing it, and learns the founders first. Rule W5.
    }
    boolean may = !disagreement.isOpen() && !disagreement.isReused(announced);
    while (may && instances.chosenUpTo() < announcedUpTo) {
      long next = instances.chosenUpTo() + 1;
      Instances.Slot slot = instances.get(next);
      if (slot == null || !announced.equals(slot.accepted)) {
        return;
      }
      comparison.announced(announced.node(), now); // The last value may be from another source.
      choose(next, slot.value);
    }
  }

  /** Notes the {@code chosenUpTo} that a peer has reported, and asks for missing values. */
  @NotInlined
  void heard(int from, long chosenUpTo, long now) {
    if (disagreement.isOutvoted(from)) {
      return;
    }
    note(from, chosenUpTo);
    comparison.heard(from, chosenUpTo, now);
    take(now);
    askIfLacking(now);
  }

  /** Notes the {@code chosenUpTo} of a peer, and does nothing else. */
  @SuppressWarnings("ReferenceEquality") // Only a new peer causes another object.
  void note(int peer, long chosenUpTo) {
    PeerProgress raised = chosenAt.with(peer, chosenUpTo);
    if (raised != chosenAt) {
      chosenAt = raised;
    }
  }

  /** Frees the memory of the values that all voting peers have, except for the last one. */
  void forgetShared() {
    instances.forgetBelow(chosenAt.lowestExcept(notVoting));
  }

  /** Whether this node lacks no value, and has no comparison of the logs to begin. */
  boolean isIdle() {
    return lack() == 0 && asking == null && !comparison.isUnasked();
  }

  /** Notes whether a peer votes. */
  void votes(int peer, boolean votes) {
    if (notVoting.contains(peer) == votes) {
      Set<Integer> changed = new TreeSet<>(notVoting);
      var _ = votes ? changed.remove(peer) : changed.add(peer);
      notVoting = changed.isEmpty() ? Collections.emptySet() : changed;
    }
  }

  /** Whether this node or a peer is a witness, and so never leads. Rule W2. */
  boolean isWitness(int node) {
    return grants.isWitness(node);
  }

  /** The peers that do not vote; never changed. */
  Set<Integer> notVoting() {
    return notVoting;
  }

  /**
   * The {@code chosenUpTo} of the peers that vote, are connected and were heard from within the
   * lease, by node id.
   */
  Map<Integer, Long> reachable(long now) {
    Map<Integer, Long> reachable = new TreeMap<>(chosenAt);
    reachable.keySet().removeAll(notVoting);
    reachable.keySet().removeIf(peer -> grants.isDisconnected(peer) || !grants.hears(peer, now));
    return reachable;
  }

  /**
   * Asks for an instance that a read waits for. Called on a node that is not a voting member, to
   * which no proposer sends chosen values. The request is repeated until the value is known or the
   * read times out, because the node that is asked may lack the instance too.
   *
   * @param from the node that has named the instance
   * @param until when the read gives up
   */
  void wanted(int from, long instance, long until, long now) {
    if (instance > instances.chosenUpTo()) {
      wantedUntil = isWanting(now) ? Math.max(wantedUntil, until) : until;
      wanted = Math.max(wanted, instance);
      wantedBy = from;
      heard(from, 0, now);
    }
  }

  /** Whether a read waits for an instance that this node has to ask for. */
  private boolean isWanting(long now) {
    return wanted > instances.chosenUpTo() && wantedUntil - now > 0;
  }

  /** The proposer of this node has counted an instance as chosen. */
  void counted(long instance, Value value) {
    Invariant.check(
        instance <= instances.chosenUpTo() + 1 || disagreement.isOpen(),
        "Instance %d is counted, but only those up to %d are chosen",
        instance,
        instances.chosenUpTo());
    if (isNext(instance)) {
      comparison.counted();
      choose(instance, value);
      if (asking != null && lack() == 0) {
        asking = null; // As a new leader, this node has counted the instances that it asked for.
      }
    } else {
      disagreement.compare(self, instance, value);
    }
  }

  /**
   * Compares the values that a ballot of this node would propose again with those that a machine
   * has applied before the start. Rule V6.
   *
   * @return whether they are equal, so that the ballot can continue
   */
  boolean allows(ReportedValues reported) {
    for (long at = instances.chosenUpTo() + 1; at <= instances.executedUpTo(); at++) {
      disagreement.compare(self, at, reported.pick(at));
    }
    return !disagreement.isOpen();
  }

  /** Whether the value of an instance can be executed now. Rule V2. */
  private boolean isNext(long instance) {
    return instance == instances.chosenUpTo() + 1 && !disagreement.isOpen();
  }

  /** Chosen values have arrived. */
  void learned(int from, Learned answer, long now) {
    if (answer.outvotes()) {
      disagreement.outvotedBy(from, answer);
    }
    if (state.isFoundingUnknown() && answer.founding() != null) {
      state.setFounding(answer.founding());
      execution.founded();
    }
    if (state.isFoundingUnknown()) {
      return; // Values can be executed only when the founding membership is known.
    }
    long before = instances.chosenUpTo();
    if ((disagreement.isOutvoted(from) && !disagreement.isOpen())
        || (answer.first() > before && comparison.needsLast(from))) {
      return;
    }
    long instance = answer.first();
    for (Value value : answer.values()) {
      disagreement.compare(from, instance, value);
      if (isNext(instance)) {
        learn(instance, value);
      }
      instance++;
    }
    comparison.learned(from, answer.first(), instance - 1, before);
    if (from == asked) {
      asking = null;
      isAnswering = true;
    }
    heard(from, answer.chosenUpTo(), now);
    isAnswering = false;
  }

  /** A peer has reported the checksum of a chosen value, in place of the value. */
  void checksum(int from, long instance, int checksum, long now) {
    disagreement.note(from, instance, instances.differs(instance, checksum));
    if (comparison.learned(from, instance, instance, instances.chosenUpTo())) {
      askAgain(now); // The request for the comparison may also have been one for the later values.
    }
  }

  /** Chosen values were read from the log. They need not be written again. */
  void recalled(long first, List<Value> values, long now) {
    long instance = first;
    for (Value value : values) {
      if (isNext(instance)) {
        choose(instance, value);
      } else {
        disagreement.compare(self, instance, value);
      }
      instance++;
    }
    take(now);
    askIfLacking(now);
  }

  private void learn(long instance, Value value) {
    Instances.Slot slot = instances.get(instance);
    // If the vote on disk is for the same value, the disk holds the value already. Otherwise, Rule
    // D5 applies.
    if (slot == null || !slot.value.equals(value)) {
      out.overwrite(slot, value);
      out.write(new Write.Chosen(instance, value, instances.chosenUpTo()));
    }
    choose(instance, value);
  }

  @NotInlined
  private void choose(long instance, Value value) {
    Invariant.check(!disagreement.isOpen(), "A value is executed while a difference is open");
    instances.choose(instance, value);
    execution.execute(instance, value);
  }

  /** The checkpoint of a peer was loaded: continues with the instance after it. */
  void covered(int sender, long now) {
    comparison.covered(sender, chosenAt.keySet());
    asking = null;
    take(now);
    askIfLacking(now);
    if (lack() == 0) {
      comparison.askPeerAtSameInstance(chosenAt, now);
    }
  }

  /**
   * A disagreement is settled: continues without the nodes that a majority has contradicted. Rule
   * V3.
   */
  void agreed(long now) {
    Map<Integer, Long> others = new TreeMap<>(chosenAt);
    others.keySet().removeIf(disagreement::isOutvoted);
    chosenAt = PeerProgress.of(others);
    take(now);
    askIfLacking(now);
  }

  private void startPause(long now) {
    asking =
        RetryTimer.started(
            retryNanos, out, () -> IntStream.of(waitsAt >= 0 ? announced.node() : asked), now);
  }

  private void askIfLacking(long now) {
    boolean waits = waitsAt >= 0;
    if (!isLacking(now)) {
      asking = null;
      waitsAt = -1;
    } else if (waits || asking == null) {
      if (isAnswering || !mayComeFromLeader(now)) {
        ask(lack() > 0 ? nextToAsk() : wantedBy);
        startPause(now);
      } else if (waitsAt != instances.chosenUpTo() || asking == null) {
        waitsAt = instances.chosenUpTo();
        startPause(now);
      }
    }
  }

  /**
   * Whether the missing values may still be on their way in Accepts, because a heartbeat has
   * overtaken them. The leader's own messages arrive in order, and have shown no gap. Rule C1.
   */
  private boolean mayComeFromLeader(long now) {
    int leader = announced.node();
    return !announced.isZero()
        && announcedUpTo <= instances.chosenUpTo()
        && state.membership().contains(self)
        && !isWanting(now)
        && grants.hears(leader, announced.boot(), now)
        && out.deliveries().isQueued(leader, now + 1);
  }

  private boolean isLacking(long now) {
    return !disagreement.isOpen() && (lack() > 0 || isWanting(now));
  }

  /**
   * The next node to ask, in turn: one that knows more than this node or, if none does, any that
   * was heard from. 0 if there is none.
   */
  private int nextToAsk() {
    if (isAnswering && chosenAt.getOrDefault(asked, 0L) > instances.chosenUpTo()) {
      return asked; // The next values may be on their way from this node already: Rule C9.
    }
    long atLeast = lack() > 0 ? instances.chosenUpTo() + 1 : 0;
    int first = 0;
    for (Map.Entry<Integer, Long> peer : chosenAt.entrySet()) {
      if (peer.getValue() >= atLeast && peer.getKey() != self) {
        if (peer.getKey() > asked) {
          return peer.getKey();
        }
        first = first == 0 ? peer.getKey() : first;
      }
    }
    return first;
  }

  private void ask(int node) {
    asked = node;
    waitsAt = -1;
    if (node != 0) {
      comparison.askForNext(node);
    }
  }

  /** How many instances this node lacks, as far as it knows. */
  long lack() {
    return Math.max(0, chosenAt.highest() - instances.chosenUpTo());
  }

  /** Answers a {@link Learn} from memory, or has it answered from the log. */
  void serve(int from, long first) {
    if (first < 1 || first > instances.chosenUpTo()) {
      return;
    }
    if (first <= instances.floor()) {
      out.report(new Outcome.Serve(from, first, instances.chosenUpTo()));
      return;
    }
    List<Value> values = new ArrayList<>();
    long bytes = 0;
    for (long instance = first; instance <= instances.chosenUpTo(); instance++) {
      Instances.Slot slot = instances.get(instance);
      if (slot == null) {
        throw new IllegalStateException("No value in memory for instance " + instance);
      }
      bytes += slot.value.bytes().length;
      if (!values.isEmpty() && bytes > MAX_LEARNED_BYTES) {
        break;
      }
      values.add(slot.value);
    }
    out.send(
        from,
        new Learned(first, values, instances.chosenUpTo(), first == 1 ? state.founding() : null));
  }

  /** A connection was made. Messages over the former one may be lost. */
  void connected(int peer, long now) {
    comparison.connected(peer);
    boolean isRecent = asking != null && asking.doublings() == 0 && waitsAt < 0;
    boolean isOpen = asked != 0 && asked != peer && !grants.isDisconnected(asked);
    if (!isOpen || !(isRecent || (asking != null && asking.isAnswerComing(asked)))) {
      askAgain(now);
    }
  }

  /** Repeats the request for missing instances now, because messages may have been lost. */
  void askAgain(long now) {
    if (isLacking(now)) {
      ask(nextToAsk());
      startPause(now);
    }
  }

  /** The {@code chosenUpTo} of each peer, as far as this node knows, by node id. */
  PeerProgress peers() {
    return chosenAt;
  }

  long deadline() {
    return Math.min(RetryTimer.deadlineOf(asking), comparison.deadline());
  }

  void due(long now) {
    comparison.due(now);
    if (asking != null && asking.due(now)) {
      int next = nextToAsk();
      if (!isLacking(now)) {
        asking = null; // The read has given up, or a disagreement has to be settled first.
      } else if (waitsAt >= 0) {
        if (!asking.isQueued(announced.node()) || !mayComeFromLeader(now)) {
          ask(next);
          startPause(now);
        }
      } else if (!asking.isAnswerComing(asked) && (asking.mayRepeat(next) || next != asked)) {
        ask(next);
      }
    }
  }
}
