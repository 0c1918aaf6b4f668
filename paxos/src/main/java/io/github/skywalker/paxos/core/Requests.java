package io.github.skywalker.paxos.core;

import io.github.skywalker.api.Status;
import java.util.function.IntPredicate;

/**
 * The requests of users that wait in a replica.
 *
 * @param ownEntries the proposals of this node
 * @param forwarder sends them to the leader
 * @param entryQueues the proposals of all nodes, at the leader
 * @param learners the members that need not wait for the count, at the leader
 */
record Requests(
    OwnEntries ownEntries,
    EntryForwarder forwarder,
    EntryQueues entryQueues,
    Reads reads,
    PendingChanges changes,
    DirectLearners learners,
    Distance distance) {

  static Requests of(ReplicaState state, Acceptor acceptor, IntPredicate isWitness) {
    Replica.Options options = state.options();
    int self = options.self();
    long retry = options.retryNanos();
    StepOutput out = state.out();
    OwnEntries own = new OwnEntries(self, options.originBoot(), out);
    Distance distance = new Distance(self, out);
    DirectLearners learners = new DirectLearners(distance);
    DirectReads direct =
        new DirectReads(
            self, acceptor::presentPromise, state.instances()::chosenUpTo, distance, out);
    Voters voters = new Voters(state.builtIn().membership());
    return new Requests(
        own,
        new EntryForwarder(retry, own, out),
        new EntryQueues(own, state.builtIn().origins(), options.maxValueBytes()),
        new Reads(self, options.originBoot(), retry, voters, distance, learners, direct, out),
        new PendingChanges(self, retry, state.builtIn(), isWitness, out),
        learners,
        distance);
  }

  /** Whether a request of this node needs a leader. */
  boolean isWaiting() {
    return !ownEntries.isEmpty() || reads.isWaiting() || changes.isWaiting();
  }

  /** Sends the reads and changes again, since there is another leader. */
  void reroute() {
    reads.reroute();
    changes.reroute();
  }

  long deadline() {
    return Math.min(
        Math.min(ownEntries.deadline(), forwarder.deadline()),
        Math.min(reads.deadline(), changes.deadline()));
  }

  /** Ends all requests, because the group has halted or stopped on this node. */
  void end(Status status, String reason) {
    ownEntries.end(status, reason);
    reads.stop();
    changes.stop(status, reason);
  }
}
