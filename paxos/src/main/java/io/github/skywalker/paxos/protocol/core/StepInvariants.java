package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.util.Invariant;

/**
 * Checks the state of a replica at the end of each step, before any output of the step leaves. A
 * breach halts the group. The checks take constant time.
 */
final class StepInvariants {

  private final int self;
  private final BuiltInState state;
  private final Instances instances;
  private final Acceptor acceptor;
  private final Proposer proposer;

  /* The values at the end of the last step. */
  private Ballot promised;
  private Ballot master = Ballot.ZERO;
  private long chosenUpTo;
  private long epoch;
  private long time;

  StepInvariants(ReplicaState replica, Acceptor acceptor, Proposer proposer) {
    this.self = replica.self();
    this.state = replica.builtIn();
    this.instances = replica.instances();
    this.acceptor = acceptor;
    this.proposer = proposer;
    this.promised = acceptor.promised();
  }

  @SuppressWarnings("ReferenceEquality") // Most steps replace no ballot.
  void check() {
    if (promised != acceptor.promised() || master != state.masterBallot()) {
      Invariant.check(!promised.above(acceptor.promised()), "The promise has fallen");
      Invariant.check(!master.above(state.masterBallot()), "The ballot of the master has fallen");
      promised = acceptor.promised();
      master = state.masterBallot();
    }
    chosenUpTo = risen("chosenUpTo has fallen from %d to %d", chosenUpTo, instances.chosenUpTo());
    epoch = risen("The epoch has fallen from %d to %d", epoch, state.membership().version());
    time = risen("The time of the group has fallen from %d to %d", time, state.time());
    Invariant.check(
        state.executedUpTo() == chosenUpTo,
        "Instance %d was executed last, but all up to %d are chosen",
        state.executedUpTo(),
        chosenUpTo);
    Invariant.check(
        instances.top() > chosenUpTo || instances.openBytes() == 0,
        "Votes of %d bytes remain, but all up to %d are chosen",
        instances.openBytes(),
        chosenUpTo);
    if (proposer.isPrepared()) {
      checkLeader(proposer.ballot());
    }
  }

  private static long risen(String sentence, long before, long now) {
    Invariant.check(now >= before, sentence, before, now);
    return now;
  }

  /**
   * A leader is a voting member, in its own promised ballot of the present epoch. Rules L4, M3, M6,
   * V2.
   */
  private void checkLeader(Ballot ballot) {
    Invariant.check(ballot.node() == self, "This node leads in the ballot of another one");
    Invariant.check(ballot.equals(promised), "This node leads in a ballot that is not its promise");
    Invariant.check(
        ballot.epoch() == epoch, "A ballot of epoch %d leads in epoch %d", ballot.epoch(), epoch);
    Invariant.check(proposer.mayLead(), "This node leads although it does not vote");
  }
}
