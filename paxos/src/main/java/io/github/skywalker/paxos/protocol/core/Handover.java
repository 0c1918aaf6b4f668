package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.Times;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The hand-over of a mastership, at the request of a user: Rule L10. The proposer takes no more
 * proposals, and releases its ballot when the window is empty. When a majority and the successor
 * have acknowledged the release, the successor is told to contend. There is at most one hand-over
 * at a time.
 */
final class Handover {

  private record Asked(ProposeCallback caller, long deadline, int successor) {}

  private final int self;
  private final Instances instances;
  private final Learner learner;
  private final StepOutput out;

  /** The seed of the next random choice. */
  private long seed;

  private @Nullable Asked asked;
  private boolean released;
  private Ballot given = Ballot.ZERO;
  private long acknowledged;

  Handover(ReplicaState replica, Learner learner) {
    this.self = replica.self();
    this.instances = replica.instances();
    this.learner = learner;
    this.out = replica.out();
    this.seed = replica.options().seed();
  }

  /**
   * A user asks for a hand-over.
   *
   * @param mayRetire whether this node is prepared, in a group with election
   * @return whether the hand-over begins; if not, the user is answered
   */
  boolean ask(Event.Retire request, boolean mayRetire, Voters voters, long now) {
    ProposeCallback caller = request.caller();
    if (asked != null) {
      answer(caller, Status.CONFLICT, "another hand-over is in progress");
    } else if (!mayRetire) {
      answer(caller, Status.NOT_MASTER, "this node is not master");
    } else if (request.successor() == self) {
      answer(caller, Status.OK, "this node is master already");
    } else {
      int successor = request.successor() == 0 ? successor(voters, now) : request.successor();
      if (successor == 0) {
        answer(caller, Status.INVALID_NODE, "no other member is connected and votes");
      } else if (request.successor() <= 0 || isSuitable(caller, successor, voters, now)) {
        asked = new Asked(caller, request.deadlineNanos(), successor);
        released = false;
        return true;
      }
    }
    return false;
  }

  /** Checks the successor that a user has named. If it cannot lead now, answers the user. */
  private boolean isSuitable(ProposeCallback caller, int successor, Voters voters, long now) {
    String node = "node " + out.labels.ofNode(successor);
    Long knows = learner.reachable(now).get(successor);
    if (!voters.contains(successor)) {
      answer(caller, Status.INVALID_NODE, node + " is not a member of the group");
    } else if (learner.isWitness(successor)) {
      answer(caller, Status.INVALID_NODE, node + " is a witness, which never leads");
    } else if (learner.notVoting().contains(successor)) {
      answer(caller, Status.INVALID_NODE, node + " does not vote in the group at present");
    } else if (knows == null) {
      answer(caller, Status.INVALID_NODE, node + " is not connected");
    } else if (!isNear(knows)) {
      long lack = instances.chosenUpTo() - knows;
      answer(caller, Status.NOT_CAUGHT_UP, node + " is behind by " + lack + " instances");
    } else {
      return true;
    }
    return false;
  }

  private boolean isNear(long chosenUpTo) {
    return instances.chosenUpTo() - chosenUpTo <= Replica.NEAR_INSTANCES;
  }

  /**
   * Chooses a successor at random from the members that are connected, vote, and lag by little. The
   * random choice spreads the groups of a node over the others. If all members lag by more, returns
   * the one that lags least, or 0 if there is none.
   */
  int successor(Voters voters, long now) {
    Map<Integer, Long> others = new TreeMap<>(learner.reachable(now));
    others.keySet().removeIf(node -> node == self || !voters.contains(node));
    others.keySet().removeIf(learner::isWitness);
    List<Integer> suitable = new ArrayList<>();
    int best = 0;
    long most = -1;
    for (Map.Entry<Integer, Long> peer : others.entrySet()) {
      if (peer.getValue() > most) {
        best = peer.getKey();
        most = peer.getValue();
      }
      if (isNear(peer.getValue())) {
        suitable.add(peer.getKey());
      }
    }
    if (suitable.isEmpty()) {
      return best;
    }
    int chosen = suitable.get(new SplittableRandom(seed).nextInt(suitable.size()));
    seed += ElectionTimer.SEED_STEP;
    return chosen;
  }

  /** The ballot is being released for the hand-over. */
  void release(Ballot ballot, Voters voters) {
    released = true;
    given = ballot;
    acknowledged = voters.bit(self);
  }

  /**
   * A member has acknowledged the release of a ballot. Names the successor if enough members have.
   */
  void heard(int from, Ballot ballot, Voters voters) {
    Asked pending = asked;
    if (pending == null || !released || !ballot.equals(given)) {
      return;
    }
    acknowledged |= voters.bit(from);
    if (!voters.isMajority(acknowledged)) {
      return;
    }
    if (isWithdrawal()) {
      end(Status.OK, "");
    } else if ((acknowledged & voters.bit(pending.successor)) != 0) {
      out.send(pending.successor, new Message.Succeed(ballot));
      end(Status.OK, "");
    }
  }

  /** Whether the successor of the present hand-over cannot be told. */
  boolean isWithdrawal() {
    return asked != null && asked.successor == Event.Retire.UNREACHABLE;
  }

  /** The ballot has ended before it was released for the hand-over. */
  void abandon(String why) {
    if (!released) {
      end(Status.NOT_MASTER, why);
    }
  }

  /** This node is prepared in a new ballot, so a hand-over that still waits has failed. */
  void elected() {
    end(Status.TIMEOUT, "the successor has not answered, and this node is master again");
  }

  /** Ends the hand-over without a successor, and answers the user. */
  void end(Status status, String why) {
    Asked pending = asked;
    if (pending != null) {
      asked = null;
      answer(pending.caller, status, why);
    }
  }

  private void answer(ProposeCallback caller, Status status, String detail) {
    out.report(new Outcome.Answered(caller, status, 0, detail));
  }

  long deadline() {
    Asked pending = asked;
    return pending == null ? Times.NEVER : pending.deadline;
  }

  /** Whether the deadline of the hand-over has passed. */
  boolean isLate(long now) {
    Asked pending = asked;
    return pending != null && pending.deadline - now <= 0;
  }
}
