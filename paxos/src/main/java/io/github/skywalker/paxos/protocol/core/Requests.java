package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Ballot;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests of users that wait in a replica. The parts for reads and for membership changes are
 * created when they are needed.
 */
final class Requests {
  private static final int[] NOBODY = {};

  private final ReplicaState state;
  private final Acceptor acceptor;
  private final OwnEntries ownEntries;
  private final EntryForwarder forwarder;
  private final EntryQueues entryQueues;
  private final DirectLearners learners;
  private final Distance distance;

  /** Null until the first read. It then stays, because the numbers of its requests must rise. */
  private @Nullable Reads reads;

  /** Null while no change waits, and the present ballot has refused none. */
  private @Nullable PendingChanges changes;

  /** The ballot in which this node is prepared; zero if there is none. */
  private Ballot ballot = Ballot.ZERO;

  /** Whether that ballot may confirm reads. */
  private boolean confirmsReads;

  /** The nodes that were connected without being members, for {@link Reads#connected}. */
  private int[] strangers = NOBODY;

  Requests(ReplicaState state, Acceptor acceptor) {
    Replica.Options options = state.options();
    this.state = state;
    this.acceptor = acceptor;

    this.ownEntries = new OwnEntries(options.self(), options.originBoot(), state.out());
    this.forwarder = new EntryForwarder(options.retryNanos(), ownEntries, state.out());
    this.entryQueues =
        new EntryQueues(ownEntries, state.builtIn().origins(), options.maxValueBytes());
    this.distance = new Distance(options.self(), state.out());
    this.learners = new DirectLearners(distance);
  }

  /** The proposals of this node. */
  OwnEntries ownEntries() {
    return ownEntries;
  }

  /** Sends the proposals of this node to the leader. */
  EntryForwarder forwarder() {
    return forwarder;
  }

  /** The proposals of all nodes, at the leader. */
  EntryQueues entryQueues() {
    return entryQueues;
  }

  /** The members that need not wait for the count, at the leader. */
  DirectLearners learners() {
    return learners;
  }

  Distance distance() {
    return distance;
  }

  /** Returns the reads, and creates that part if necessary. */
  Reads reads() {
    if (reads == null) {
      Replica.Options options = state.options();
      int self = options.self();
      StepOutput out = state.out();
      Voters voters = new Voters(state.builtIn().membership());
      DirectReads direct =
          new DirectReads(
              self, acceptor::presentPromise, state.instances()::chosenUpTo, distance, out);
      reads =
          new Reads(
              self,
              options.originBoot(),
              options.retryNanos(),
              voters,
              distance,
              learners,
              direct,
              state.instances()::chosenUpTo,
              out);
      for (int node : strangers) {
        reads.connected(node);
      }
      if (confirmsReads) {
        reads.begin(ballot, voters);
      }
    }
    return reads;
  }

  /** Calls the part for reads if it exists. */
  void ifReads(Consumer<Reads> action) {
    if (reads != null) {
      action.accept(reads);
    }
  }

  /** Returns the membership changes, and creates that part if necessary. */
  PendingChanges changes() {
    if (changes == null) {
      changes = new PendingChanges(state);
      changes.begin(ballot);
    }
    return changes;
  }

  boolean hasChanges() {
    return changes != null && changes.isWaiting();
  }

  /** See {@link PendingChanges#isFull}. */
  boolean hasTooManyRefusals() {
    return changes != null && changes.isFull();
  }

  /** Whether a request of this node needs a leader. */
  boolean isWaiting() {
    return !ownEntries.isEmpty() || (reads != null && reads.isWaiting()) || hasChanges();
  }

  /** This node is prepared in a ballot, and takes the requests of all nodes. */
  void begin(Ballot prepared) {
    ballot = prepared;
    entryQueues.clear();
    if (changes != null) {
      changes.begin(prepared);
    }
  }

  /** The ballot may confirm reads. */
  void beginReads(Voters voters) {
    confirmsReads = true;
    ifReads(present -> present.begin(ballot, voters));
  }

  /** The ballot must confirm no more reads. */
  void endReads() {
    confirmsReads = false;
    ifReads(Reads::end);
  }

  /** The ballot has ended. The requests of this node go to the next leader. */
  void endBallot() {
    ballot = Ballot.ZERO;
    entryQueues.clear();
    learners.clear();
    endReads();
    if (changes != null) {
      changes.end();
    }
  }

  void connected(int node) {
    if (reads != null) {
      reads.connected(node);
    } else if (!state.builtIn().membership().contains(node)
        && Arrays.stream(strangers).noneMatch(each -> each == node)) {
      strangers = Arrays.copyOf(strangers, strangers.length + 1);
      strangers[strangers.length - 1] = node;
    }
  }

  /** Sends the reads and changes again, since there is another leader. */
  void reroute() {
    ifReads(Reads::reroute);
    if (changes != null) {
      changes.reroute();
    }
  }

  /** See {@link Reads#pump}. */
  void pumpReads(Lease lease, Proposer proposer, long now) {
    if (reads != null) {
      int leader = forwarder.leading(acceptor).node();
      reads.pump(lease, proposer.readIndex(), leader, proposer.mayLead(), now);
    }
  }

  /** Sends the waiting proposals and changes to the leader, if that is another node. */
  void pump(Ballot leading, long now) {
    forwarder.pump(leading, state.options().self(), now);
    if (changes != null) {
      changes.pump(leading, now);
      changes = changes.isUnused() ? null : changes;
    }
  }

  long deadline() {
    long next = Math.min(ownEntries.deadline(), forwarder.deadline());
    next = reads == null ? next : Math.min(next, reads.deadline());
    return changes == null ? next : Math.min(next, changes.deadline());
  }

  /** Returns whether members were asked again to confirm the ballot. */
  boolean due(long now) {
    ownEntries.due(now);
    boolean hasAsked = reads != null && reads.due(now);
    if (changes != null) {
      changes.due(now);
    }
    forwarder.due(now);
    return hasAsked;
  }

  /** Ends all requests, because the group has halted or stopped on this node. */
  void end(Status status, String reason) {
    ownEntries.end(status, reason);
    ifReads(Reads::stop);
    if (changes != null) {
      changes.stop(status, reason);
    }
  }
}
