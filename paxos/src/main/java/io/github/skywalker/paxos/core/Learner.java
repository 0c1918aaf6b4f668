package io.github.skywalker.paxos.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.GroupState;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.core.Message.Learn;
import io.github.skywalker.paxos.core.Message.Learned;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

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
  private final GroupState state;
  private final Instances instances;
  private final Disagreement disagreement;
  private final StepOutput out;
  private final Execution execution;

  /** The highest {@code chosenUpTo} that each peer has reported. */
  private PeerProgress chosenAt = PeerProgress.NONE;

  private Set<Integer> notVoting = new TreeSet<>();
  private final RetryTimer asking;

  private static final int[] NOBODY = new int[0];

  /**
   * The peers whose log was not compared with this node's since they were connected: see {@link
   * #startsComparing}. An array saves memory in thousands of idle groups.
   */
  private int[] uncompared = NOBODY;

  /** The highest ballot that has announced a count, and that count. Rule A5. */
  private Ballot announced = Ballot.ZERO;

  private long announcedUpTo;

  /** The node that was asked last; 0 if there is none. */
  private int asked;

  /** The highest instance that a read of this node has waited for; 0 if none has. */
  private long wanted;

  /** The node that has named {@link #wanted}. */
  private int wantedBy;

  /** The latest deadline of the reads that wait for {@link #wanted}. */
  private long wantedUntil;

  Learner(
      int self,
      long retryNanos,
      Grants grants,
      GroupState state,
      Instances instances,
      Disagreement disagreement,
      StepOutput out,
      Execution execution) {
    this.self = self;
    this.grants = grants;
    this.state = state;
    this.instances = instances;
    this.disagreement = disagreement;
    this.out = out;
    this.execution = execution;
    this.asking = new RetryTimer(retryNanos);
  }

  /** A proposer announces that its count has reached an instance. Rule A5. */
  void announced(int from, Ballot ballot, long upTo, long now) {
    if (upTo <= 0 || disagreement.contradicts(from, ballot, upTo)) {
      return;
    }
    if (ballot.equals(announced)) {
      announcedUpTo = Math.max(announcedUpTo, upTo);
    } else if (ballot.above(announced)) {
      announced = ballot;
      announcedUpTo = upTo;
    }
    heard(from, upTo, now);
    if (startsComparing(from)) {
      out.send(from, new Learn(instances.chosenUpTo()));
    }
  }

  /**
   * Whether the next {@link Learn} to a peer asks for the last instance that this node knows,
   * instead of the one after it. It does so once for each connection. The answer shows whether the
   * peer's log continues from the same value: Rule V1. Without this comparison, the node would not
   * notice that a majority of the data directories was put back to earlier copies while it was
   * down.
   */
  private boolean startsComparing(int peer) {
    if (!isUncompared(peer)
        || disagreement.isOpen()
        || instances.get(instances.chosenUpTo()) == null) {
      return false;
    }
    int[] others = Arrays.stream(uncompared).filter(each -> each != peer).toArray();
    uncompared = others.length == 0 ? NOBODY : others;
    return true;
  }

  private boolean isUncompared(int peer) {
    for (int each : uncompared) {
      if (each == peer) {
        return true;
      }
    }
    return false;
  }

  /**
   * Takes the instances of the newest announcement as chosen, as long as this node has accepted
   * them in exactly that ballot. Rule A5.
   */
  private void take() {
    boolean may = !disagreement.isOpen() && !disagreement.isReused(announced);
    while (may && instances.chosenUpTo() < announcedUpTo) {
      long next = instances.chosenUpTo() + 1;
      Instances.Slot slot = instances.get(next);
      if (slot == null || !announced.equals(slot.accepted)) {
        return;
      }
      choose(next, slot.value);
    }
  }

  /** Notes the {@code chosenUpTo} that a peer has reported, and asks for missing values. */
  void heard(int from, long chosenUpTo, long now) {
    if (disagreement.isOutvoted(from)) {
      return;
    }
    chosenAt = chosenAt.with(from, chosenUpTo);
    take();
    askIfLacking(now);
  }

  /** Notes whether a peer votes. */
  void votes(int peer, boolean votes) {
    if (notVoting.contains(peer) == votes) {
      Set<Integer> changed = new TreeSet<>(notVoting);
      var unused = votes ? changed.remove(peer) : changed.add(peer);
      notVoting = changed;
    }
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
    if (isNext(instance)) {
      choose(instance, value);
      if (asking.at() != Grants.NEVER && lack() == 0) {
        asking.stop(); // As a new leader, this node has counted the instances that it asked for.
      }
    } else {
      disagreement.compare(self, instance, value);
    }
  }

  /** Whether the value of an instance can be executed now. Rule V2. */
  private boolean isNext(long instance) {
    return instance == instances.chosenUpTo() + 1 && !disagreement.isOpen();
  }

  /** Chosen values have arrived. */
  void learned(int from, Learned answer, long now) {
    if (state.isFoundingUnknown() && answer.founding() != null) {
      state.setFounding(answer.founding());
      execution.founded();
    }
    if (state.isFoundingUnknown()) {
      return; // Values can be executed only when the founding membership is known.
    }
    if (disagreement.isOutvoted(from) && !disagreement.isOpen()) {
      return;
    }
    long instance = answer.first();
    for (Value value : answer.values()) {
      if (isNext(instance)) {
        learn(instance, value);
      } else {
        disagreement.compare(from, instance, value);
      }
      instance++;
    }
    if (from == asked) {
      asking.stop();
    }
    heard(from, answer.chosenUpTo(), now);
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
    take();
    askIfLacking(now);
  }

  private void learn(long instance, Value value) {
    Instances.Slot slot = instances.get(instance);
    // If the vote on disk is for the same value, the disk holds the value already. Otherwise, Rule
    // D5 applies.
    if (slot == null || !slot.value.equals(value)) {
      out.write(new Write.Chosen(instance, value, instances.chosenUpTo()));
    }
    choose(instance, value);
  }

  private void choose(long instance, Value value) {
    instances.choose(instance, value);
    execution.execute(instance, value);
  }

  /** A checkpoint was loaded: continues with the instance after it. */
  void covered(long now) {
    asking.stop();
    take();
    askIfLacking(now);
  }

  /**
   * A disagreement is settled: continues without the nodes that a majority has contradicted. Rule
   * V3.
   */
  void agreed(long now) {
    Map<Integer, Long> others = new TreeMap<>(chosenAt);
    others.keySet().removeIf(disagreement::isOutvoted);
    chosenAt = PeerProgress.of(others);
    take();
    askIfLacking(now);
  }

  private void askIfLacking(long now) {
    if (!isLacking(now)) {
      asking.stop();
    } else if (asking.at() == Grants.NEVER) {
      ask(lack() > 0 ? nextToAsk() : wantedBy);
      asking.start(now);
    }
  }

  private boolean isLacking(long now) {
    return !disagreement.isOpen() && (lack() > 0 || isWanting(now));
  }

  /**
   * The next node to ask, in turn: one that knows more than this node or, if none does, any that
   * was heard from. 0 if there is none.
   */
  private int nextToAsk() {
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
    if (node != 0) {
      long last = instances.chosenUpTo();
      out.send(node, new Learn(startsComparing(node) ? last : last + 1));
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
    if (!isUncompared(peer)) {
      uncompared = Arrays.copyOf(uncompared, uncompared.length + 1);
      uncompared[uncompared.length - 1] = peer;
    }
    askAgain(now);
  }

  /** Repeats the request for missing instances now, because messages may have been lost. */
  void askAgain(long now) {
    if (isLacking(now)) {
      ask(nextToAsk());
      asking.start(now);
    }
  }

  /** The {@code chosenUpTo} of each peer, as far as this node knows, by node id; never changed. */
  Map<Integer, Long> peers() {
    return chosenAt;
  }

  long deadline() {
    return asking.at();
  }

  void due(long now) {
    if (asking.due(now)) {
      if (isLacking(now)) {
        ask(nextToAsk());
      } else {
        asking.stop(); // The read has given up, or a disagreement has to be settled first.
      }
    }
  }
}
