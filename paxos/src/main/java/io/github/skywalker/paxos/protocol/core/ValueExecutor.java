package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.Caller;
import io.github.skywalker.machine.Callers;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.Value;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.NotInlined;
import java.util.List;

/**
 * Executes chosen values with the built-in machines, in the step that learns them. Updates the
 * proposer, the pending changes and the forwarder when the membership or the master changes, and
 * reports the outcomes.
 */
final class ValueExecutor {

  private final int self;
  private final BuiltInState state;
  private final Instances instances;
  private final GroupTime groupTime;
  private final Proposer proposer;
  private final OwnEntries ownEntries;
  private final EntryForwarder forwarder;
  private final Requests requests;
  private final StepOutput out;

  ValueExecutor(ReplicaState replica, Proposer proposer, Requests requests) {
    this.self = replica.options().self();
    this.state = replica.builtIn();
    this.instances = replica.instances();
    this.groupTime = replica.time();
    this.proposer = proposer;
    this.ownEntries = requests.ownEntries();
    this.forwarder = requests.forwarder();
    this.requests = requests;
    this.out = replica.out();
  }

  /** Executes the next chosen value. */
  @NotInlined
  void execute(long instance, Value value, long now) {
    Membership before = state.membership();
    Ballot masterBefore = state.masterBallot();
    List<Verdict> verdicts = state.execute(instance, value);
    groupTime.executed(now);
    Callers callers = callers(value, verdicts, now);
    out.report(new Outcome.Decided(instance, value, state.time(), verdicts, callers));
    if (value.kind() == Value.Kind.CHANGE) {
      boolean tookEffect = before.version() != state.membership().version();
      proposer.membershipChanged(now);
      requests.changes().executed(instance, value.change(), tookEffect);
      if (tookEffect) {
        out.report(new Outcome.MembershipChanged(state.membership()));
      }
    } else if (!state.masterBallot().equals(masterBefore)) {
      forwarder.proposes(state.masterBallot());
      out.report(new Outcome.MasterChanged());
    }
  }

  /** The callers of this node's proposals in a value that was executed. */
  @NotInlined
  private Callers callers(Value value, List<Verdict> verdicts, long now) {
    List<Entry> entries = value.entries();
    Invariant.check(
        verdicts.size() == entries.size(),
        "%d verdicts for %d entries",
        verdicts.size(),
        entries.size());
    Callers callers = Callers.NONE;
    boolean own = false;
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (entry.node() != self || verdicts.get(i) == Verdict.SKIP) {
        continue;
      }
      Caller caller = ownEntries.executed(entry);
      if (caller != null) {
        callers = callers == Callers.NONE ? Callers.of(entries.size()) : callers;
        callers.put(i, caller);
      }
      own = true;
    }
    if (own) {
      forwarder.progressed(now);
    }
    return callers;
  }

  /** Replaces the executed state by a checkpoint. */
  void load(GroupImage image, long now) {
    Membership membershipBefore = state.membership();
    Ballot masterBefore = state.masterBallot();
    state.restore(image);
    groupTime.executed(now);
    instances.cover(image.instance());
    out.report(new Outcome.Installed(image.instance(), image.time()));
    if (!state.membership().equals(membershipBefore)) {
      proposer.membershipChanged(now);
      out.report(new Outcome.MembershipChanged(state.membership()));
    }
    if (!state.masterBallot().equals(masterBefore)) {
      forwarder.proposes(state.masterBallot());
      out.report(new Outcome.MasterChanged());
    }
  }
}
