package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.core.Message.Canvass;

/**
 * One canvass: asks the members whether they would promise a ballot, and counts their answers. Rule
 * P1.
 */
final class CanvassRound {

  /** The canvass is given up when the pause has doubled this often without a majority. */
  private static final int MAX_DOUBLINGS = 4;

  private final Ballot ballot;
  private final Voters voters;
  private final Instances instances;
  private final StepOutput out;
  private final RetryTimer retry;
  private long favours;
  private long refusals;

  /** Begins with the favour of this node. */
  CanvassRound(Ballot ballot, Voters voters, ReplicaState replica) {
    this.ballot = ballot;
    this.voters = voters;
    this.instances = replica.instances();
    this.out = replica.out();
    this.retry =
        new RetryTimer(
            replica.retryNanos(),
            out,
            () -> voters.stream().filter(node -> (favours & voters.bit(node)) == 0));
    this.favours = voters.bit(replica.self());
  }

  /** Asks all members. */
  void open(long now) {
    retry.start(now);
    out.sendAll(voters, new Canvass(ballot, instances.chosenUpTo() + 1));
  }

  /** A member would promise the ballot. */
  void favoured(int from) {
    favours |= voters.bit(from);
  }

  /** A member refuses. It may still favour the ballot when it is asked again. */
  void refused(int from) {
    refusals |= voters.bit(from);
  }

  /** Whether a majority would promise the ballot. */
  boolean isWon() {
    return voters.isMajority(favours);
  }

  /** Whether so many members have refused that the others are no majority. */
  boolean isLost() {
    return !voters.isMajority(voters.all() & ~refusals);
  }

  long deadline() {
    return retry.at();
  }

  boolean isDue(long now) {
    return retry.due(now);
  }

  /**
   * Asks the members again that do not favour the ballot.
   *
   * @return false if the canvass has to be given up
   */
  boolean askAgain() {
    if (retry.doublings() >= MAX_DOUBLINGS) {
      return false;
    }
    for (int node : voters.nodes()) {
      if ((favours & voters.bit(node)) == 0 && retry.mayRepeat(node)) {
        out.send(node, new Canvass(ballot, instances.chosenUpTo() + 1));
      }
    }
    return true;
  }
}
