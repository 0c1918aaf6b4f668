package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.core.Message.Accept;
import io.github.skywalker.paxos.protocol.core.Message.Learn;
import io.github.skywalker.paxos.protocol.core.Message.Learned;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.util.Rare;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares the chosen values of other nodes with those of this node, and settles a difference.
 * Rules V1, V2, V3, V4, V6.
 *
 * <p>A member that does not answer is asked again. A member that has deleted the instance from its
 * log offers a checkpoint instead, which does not show the value. It counts as a member that does
 * not hold this node's value. So does a member that cannot answer, because it was excluded or has
 * halted the group.
 */
final class Disagreement {

  /** The most instances that the reason to halt names. */
  private static final int MAX_NAMED = 10;

  private static final String RECOVER =
      "stop all nodes, choose the data directory with the values to keep, and make a new cluster"
          + " from it with \"skywalker recover\" or Restore.fromSurvivors";

  private enum Phase {
    /** No difference is open. */
    NONE,
    /** Another node holds a different value, and the members are asked for theirs. */
    ASKING,
    /** No majority can hold this node's value, and the group must halt here. */
    LOST
  }

  /**
   * The value of another node at the instance of the disagreement, compared with the value of this
   * node.
   */
  private enum Answer {
    SAME,
    OTHER,
    DELETED,
    ENDED
  }

  private final int self;
  private final Grants grants;
  private final BuiltInState state;
  private final Instances instances;
  private final StepOutput out;
  private final long retryNanos;

  /** Null unless the members are being asked. */
  private @Nullable RetryTimer asking;

  private Phase phase = Phase.NONE;

  /**
   * The instance that the members are asked for. Its value stays in memory while the difference is
   * open.
   */
  private long instance;

  /** The last answer of each node. This map and the next set exist while a difference is open. */
  private Map<Integer, Answer> answers = Collections.emptyMap();

  /** All instances at which a different value was seen since the difference was opened. */
  private SortedSet<Long> differing = Collections.emptySortedSet();

  /** The nodes that hold a different value than a majority, each with the instance. */
  private Map<Integer, Long> outvoted = Collections.emptyMap();

  /**
   * The highest ballot that has proposed a different value for an instance that is known to be
   * chosen.
   */
  private Ballot rival = Ballot.ZERO;

  /** The lowest instance for which {@link #rival} has done so. */
  private long rivalInstance;

  /** The last ballot that has proposed two values for one instance. */
  private Ballot reused = Ballot.ZERO;

  Disagreement(ReplicaState replica) {
    this.self = replica.self();
    this.grants = replica.grants();
    this.state = replica.builtIn();
    this.instances = replica.instances();
    this.out = replica.out();
    this.retryNanos = replica.retryNanos();
  }

  /** Whether a difference is open, so that the executed values may be wrong. Rule V2. */
  boolean isOpen() {
    return phase != Phase.NONE;
  }

  /** Whether a majority has contradicted a node. This node learns nothing more from it: Rule V3. */
  boolean isOutvoted(int node) {
    return !outvoted.isEmpty() && outvoted.containsKey(node);
  }

  /* Finding a difference. */

  /**
   * Compares a value that a node reports as chosen with the value of this node, if that is still in
   * memory. Rule V1.
   *
   * @param from the node that reports the value; this node for its own count and its own log
   */
  void compare(int from, long at, Value value) {
    note(from, at, instances.differs(at, value));
  }

  /** Takes the result of a comparison with the chosen value of a node. */
  void note(int from, long at, boolean differs) {
    if (differs && !isOpen() && !isOutvoted(from)) {
      open(at, from);
    }
    if (isOpen() && differs) {
      differing.add(at);
    }
    if (isOpen() && at == instance && from != self) {
      answers.put(from, differs ? Answer.OTHER : Answer.SAME);
    }
  }

  private void open(long at, int from) {
    phase = Phase.ASKING;
    instance = at;
    answers = new TreeMap<>();
    differing = new TreeSet<>();
    Rare.reached("V2: another node holds a different value");
    out.report(new Outcome.Disagreed(at, from));
  }

  /**
   * Checks an Accept before this node votes for it. A different value at a chosen instance opens no
   * difference yet, because the Accept may be a late message of a ballot that can choose nothing
   * any more.
   *
   * @return whether this node may vote: not while a difference is open, nor in a ballot that has
   *     proposed two values for one instance (Rule V4), nor if the vote would replace the record of
   *     a value that a machine has applied (Rule V6)
   */
  boolean allows(int from, Accept asked) {
    boolean differs = instances.differs(asked.instance(), asked.value());
    if (differs && !rival.above(asked.ballot())) {
      boolean known = asked.ballot().equals(rival) && rivalInstance < asked.instance();
      rivalInstance = known ? rivalInstance : asked.instance();
      rival = asked.ballot();
    }
    if (isSecondValue(asked) && !isReused(asked.ballot())) {
      reused = asked.ballot();
      out.report(new Outcome.BallotReused(asked.instance(), from));
    }
    boolean replacesApplied = differs && !instances.isChosen(asked.instance());
    return !contradicts(from, asked.ballot(), asked.upTo())
        && !isReused(asked.ballot())
        && !replacesApplied;
  }

  private boolean isSecondValue(Accept asked) {
    Instances.Slot slot = instances.get(asked.instance());
    return slot != null
        && asked.ballot().equals(slot.accepted)
        && !slot.value.equals(asked.value());
  }

  /**
   * Whether two processes have used a ballot, so that a vote in it does not show which of their
   * values was chosen. Rule V4.
   */
  boolean isReused(Ballot ballot) {
    return ballot.equals(reused) && !ballot.isZero();
  }

  /**
   * A ballot has counted all instances up to one as chosen. This opens a difference if the ballot
   * has proposed a different value for one of them.
   *
   * @return whether a difference is open
   */
  boolean contradicts(int from, Ballot ballot, long upTo) {
    boolean counted = ballot.equals(rival) && rivalInstance > 0 && rivalInstance <= upTo;
    if (counted && instances.canCompare(rivalInstance) && !isOpen() && !isOutvoted(from)) {
      open(rivalInstance, from);
      differing.add(rivalInstance);
      answers.put(from, Answer.OTHER);
    }
    return isOpen();
  }

  /** The checkpoint of a node lacks a value that this node has executed. */
  void contradicted(int from) {
    if (!isOpen() && !isOutvoted(from)) {
      open(instances.chosenUpTo(), from);
      differing.add(instance);
      answers.put(from, Answer.OTHER);
    }
  }

  /**
   * A node says that a majority has contradicted a value of this node. If this node can compare the
   * value, it asks the members itself. Otherwise the group must halt.
   */
  void outvotedBy(int from, Learned told) {
    boolean canAsk = !told.values().isEmpty() && instances.canCompare(told.first());
    if (!canAsk && instances.isChosen(told.first()) && !isOutvoted(from)) {
      lose(told.first(), from);
      answers.put(from, Answer.OTHER);
    }
  }

  /**
   * A received checkpoint lacks a value that this node has executed. The group must halt: the
   * checkpoint is on disk, so the next start would continue from it.
   */
  void replaced() {
    lose(instances.chosenUpTo(), self);
  }

  private void lose(long at, int from) {
    if (!isOpen()) {
      open(at, from);
    }
    phase = Phase.LOST;
    instance = at;
    differing.add(at);
  }

  /* Settling a difference. */

  /** A node has deleted the instance that this node has asked for. */
  void deleted(int from) {
    if (isOpen()) {
      answers.putIfAbsent(from, Answer.DELETED);
    }
  }

  /** The group has halted on a node, or was removed from it. */
  void ended(int from) {
    if (isOpen()) {
      answers.putIfAbsent(from, Answer.ENDED);
    }
  }

  /**
   * Settles the difference if the answers are enough, and else asks the members; at the end of each
   * step. Rule V3.
   *
   * @return whether a majority has just confirmed this node's value
   */
  boolean settle(long now) {
    if (phase != Phase.ASKING) {
      return false;
    }
    Voters voters = new Voters(state.membership());
    long same = voters.bit(self);
    long possible = voters.all();
    for (int node : excluded()) {
      possible &= ~voters.bit(node);
    }
    for (Map.Entry<Integer, Answer> each : answers.entrySet()) {
      long bit = voters.bit(each.getKey());
      same |= each.getValue() == Answer.SAME ? bit : 0;
      possible &= each.getValue() == Answer.SAME ? -1 : ~bit;
    }
    if (voters.isMajority(same)) {
      confirmed();
      return true;
    }
    if (!voters.isMajority(possible)) {
      phase = Phase.LOST;
    } else if (asking == null) {
      ask();
      asking =
          RetryTimer.started(
              retryNanos, out, () -> silent().stream().mapToInt(Integer::intValue), now);
    }
    return false;
  }

  private void confirmed() {
    outvoted = new TreeMap<>(outvoted);
    for (int node : nodesWith(Answer.OTHER)) {
      outvoted.put(node, instance);
      tell(node);
    }
    Rare.reached("V3: a majority confirms the value of a replica that has disagreed");
    out.report(new Outcome.Agreed(instance, nodesWith(Answer.OTHER)));
    phase = Phase.NONE;
    answers = Collections.emptyMap();
    differing = Collections.emptySortedSet();
    asking = null;
  }

  /** The other members that have not answered. */
  private List<Integer> silent() {
    return Arrays.stream(new Voters(state.membership()).nodes())
        .filter(node -> node != self && !answers.containsKey(node))
        .boxed()
        .toList();
  }

  /** The members that have not answered, and whose data directories were refused. */
  private List<Integer> excluded() {
    return silent().stream().filter(grants::isExcluded).toList();
  }

  private List<Integer> nodesWith(Answer answer) {
    return answers.keySet().stream().filter(node -> answers.get(node) == answer).toList();
  }

  /**
   * Sends this node's value to a node that a majority has contradicted, so that it notices the
   * difference and settles it as well.
   */
  void tell(int node) {
    Long at = outvoted.get(node);
    if (at != null) {
      Instances.Slot slot = instances.get(at);
      List<Value> value = slot == null ? List.of() : List.of(slot.value);
      out.send(
          node,
          new Learned(at, value, instances.chosenUpTo(), at == 1 ? state.founding() : null, true));
    }
  }

  private void ask() {
    silent().forEach(node -> out.send(node, new Learn(instance)));
  }

  /** A connection was made. Messages over the former one may be lost. */
  void connected(int node) {
    if (phase == Phase.ASKING && !answers.containsKey(node)) {
      out.send(node, new Learn(instance));
    }
    tell(node);
  }

  long deadline() {
    return RetryTimer.deadlineOf(asking);
  }

  void due(long now) {
    if (asking != null && asking.due(now)) {
      for (int node : silent()) {
        if (asking.mayRepeat(node)) {
          out.send(node, new Learn(instance));
        }
      }
    }
  }

  /** Describes the open difference for an operator; null if there is none. */
  @Nullable String description() {
    return !isOpen()
        ? null
        : "another value than this node has executed was reported for instance "
            + instance
            + ". This node waits for the values of nodes "
            + out.labels.ofNodes(silent())
            + ": start them. If they are lost or their data directories are refused, "
            + RECOVER;
  }

  /** Why the group must halt on this node; null if it need not. */
  @Nullable String reasonToHalt() {
    if (phase != Phase.LOST) {
      return null;
    }
    StringJoiner others =
        new StringJoiner(", and ").setEmptyValue("the checkpoint of a peer lacks them");
    describe(others, nodesWith(Answer.OTHER), "hold others");
    describe(others, nodesWith(Answer.DELETED), "have deleted that part of their log");
    describe(others, nodesWith(Answer.ENDED), "have halted");
    describe(others, excluded(), "are refused because of their data directories");
    return "this node has executed other values than were chosen at "
        + named(differing)
        + ", and perhaps at earlier ones. No majority of the members holds its values: "
        + others
        + ". The data directories of some nodes were put back to earlier copies. Keep the data"
        + " directory of this node, because it may hold values that the others have lost. "
        + (leavesMajority()
            ? "Replace the node by a new one with a new id and an empty data directory, with"
                + " \"skywalker replace-member\" or control().changeEverywhere. If more members"
                + " halt, and the others are no majority, "
            : "The remaining members are no majority, so no node can be replaced: ")
        + RECOVER;
  }

  private void describe(StringJoiner text, List<Integer> nodes, String predicate) {
    if (!nodes.isEmpty()) {
      text.add("nodes " + out.labels.ofNodes(nodes) + " " + predicate);
    }
  }

  /** Whether a majority of the members may continue without the values of this node. */
  private boolean leavesMajority() {
    Voters voters = new Voters(state.membership());
    int left = 0;
    for (int node : voters.nodes()) {
      Answer answer = answers.get(node);
      boolean halts = node == self || answer == Answer.SAME || answer == Answer.ENDED;
      left += halts || grants.isExcluded(node) ? 0 : 1;
    }
    return voters.isMajorityOf(left);
  }

  private static String named(SortedSet<Long> instances) {
    List<Long> some = instances.stream().limit(MAX_NAMED).toList();
    int more = instances.size() - some.size();
    return "instances "
        + some
        + (more == 0 ? "" : " and " + more + " more up to " + instances.last());
  }
}
