package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.proto.Envelope;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that a process votes only after it was connected with each founder, or after an election
 * timeout has passed since its start. Before that, a founder that knows a later start could not
 * refuse the process.
 */
final class EarlyVotes {

  private final SimProcess process;
  private final Judge judge;
  private final long openedNanos;
  private final Set<Integer> missing = new TreeSet<>();

  /** Begins the check. Called when the process opens its network. */
  EarlyVotes(SimProcess process, Judge judge) {
    this.process = process;
    this.judge = judge;
    this.openedNanos = process.clock().nanos();
    Swarm swarm = process.host().swarm();
    Scenario scenario = swarm.seed.scenario();
    // If the membership changes, founders need not be members.
    if (!swarm.has(Fault.CHANGES) && !scenario.isManaged() && !scenario.hasManagedScript()) {
      for (int id = 1; id <= swarm.founders; id++) {
        missing.add(id);
      }
      missing.remove(process.host().id());
    }
  }

  /** Notes that the process and another node are connected in both directions. */
  void connected(int node) {
    missing.remove(node);
  }

  /** Checks a message that the process sends. */
  void sends(Envelope message) {
    boolean isEarly =
        !missing.isEmpty()
            && process.clock().nanos() - openedNanos < process.host().swarm().electionNanos;
    if (isEarly && binds(message)) {
      judge.fail(
          "no vote before the founders can refuse the process",
          "node %d sends %s, and was not connected with %s yet",
          process.host().id(),
          message.getMessageCase(),
          missing);
    }
  }

  /** Returns whether a message tells others of a promise or vote of its sender. */
  private static boolean binds(Envelope message) {
    return switch (message.getMessageCase()) {
      case PREPARE, PROMISE, ACCEPT, ACCEPTED, VOTED, CONFIRMED, LEADS -> true;
      case CONFIRMATIONS -> message.getConfirmations().getAreAnswersList().contains(true);
      default -> false;
    };
  }
}
