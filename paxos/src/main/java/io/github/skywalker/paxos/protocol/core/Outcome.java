package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.api.Membership;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.Caller;
import io.github.skywalker.machine.Callers;
import io.github.skywalker.machine.Value;
import java.util.List;

/**
 * A result of a step for this node: a decision, or the answer to a request. Answers are given in
 * the order of the outcomes.
 */
public sealed interface Outcome {

  /**
   * An instance was chosen, and the built-in machines have executed it. The user's machines are to
   * apply it.
   *
   * @param time the time of the group after the value: Rule T1
   * @param verdicts whether each entry of the value is executed, skipped or fenced; empty for
   *     values of other kinds
   * @param callers the callers of this node's proposals among the entries that wait for an answer
   */
  record Decided(long instance, Value value, long time, List<Verdict> verdicts, Callers callers)
      implements Outcome {}

  /**
   * A checkpoint has taken the place of the executed state up to its instance. The user's machines
   * are to load it after they have applied all earlier decisions.
   */
  record Installed(long instance, long time) implements Outcome {}

  /**
   * A loaded checkpoint covers a proposal of this node. It was executed, and its result is unknown.
   * Rule E6.
   */
  record Covered(Caller caller) implements Outcome {}

  /** A proposal of this node ends without a result. */
  record Ended(Caller caller, Status status, String detail) implements Outcome {}

  /** The answer to a request for a membership change or a hand-over. Such answers have no order. */
  record Answered(ProposeCallback caller, Status status, long instance, String detail)
      implements Outcome {}

  /** A read barrier may complete when the machines have applied this instance. Rule R4. */
  record ReadIndex(WaitingReads reads, long index) implements Outcome {}

  /** A master entry was executed. The state of the replica names the new master. */
  record MasterChanged() implements Outcome {}

  /** The membership has changed. */
  record MembershipChanged(Membership membership) implements Outcome {}

  /** The proposer of this node has become prepared, or has ceased to be. */
  record Prepared(boolean prepared, long round) implements Outcome {}

  /**
   * A node asks for chosen values that are no longer in memory. They are to be sent to it from the
   * log.
   */
  record Serve(int node, long from, long upTo) implements Outcome {}

  /**
   * Another node holds a different value at an instance that is known to be chosen here. This node
   * does not vote in the group until a majority of the members has confirmed its value. Rule V2.
   *
   * @param node the other node; this node if its own log or count shows the different value
   */
  record Disagreed(long instance, int node) implements Outcome {}

  /**
   * A majority of the members holds the value of this node, which votes again. Rule V3.
   *
   * @param outvoted the nodes that hold a different value; this node learns nothing more from them
   */
  record Agreed(long instance, List<Integer> outvoted) implements Outcome {}

  /**
   * A node has proposed two values for one instance in one ballot. This node votes for nothing more
   * in that ballot. Rule V4.
   */
  record BallotReused(long instance, int node) implements Outcome {}

  /** The group has halted on this node. */
  record Halted(String reason) implements Outcome {}
}
