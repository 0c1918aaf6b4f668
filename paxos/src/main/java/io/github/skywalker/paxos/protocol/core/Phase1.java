package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.core.Message.Prepare;
import io.github.skywalker.paxos.protocol.core.Message.Promise;
import io.github.skywalker.paxos.protocol.heartbeats.GrantStamp;
import java.util.stream.IntStream;

/**
 * Phase 1 of one ballot: asks the members for promises, and collects the values that they report.
 */
final class Phase1 {

  /** The ballot is given up when the pause has doubled this often without a majority. */
  private static final int MAX_DOUBLINGS = 4;

  /** The most further pauses for a promise that may still be queued. */
  private static final int MAX_EXTRA_PAUSES = 16;

  private final Ballot ballot;
  private final long first;
  private final Voters voters;
  private final int self;
  private final Instances instances;
  private final Acceptor acceptor;
  private final StepOutput out;
  private final ReportedValues reported;
  private final RetryTimer retry;
  private final long ownSerial;

  /** The members that have sent new parts of their promise since the last request, as bits. */
  private long answering;

  private int extraPauses;

  /** Begins Phase 1, in the step in which this node's own acceptor promises the ballot. */
  Phase1(Ballot ballot, Voters voters, ReplicaState replica, Acceptor acceptor) {
    this.ballot = ballot;
    this.first = replica.instances().chosenUpTo() + 1;
    this.voters = voters;
    this.self = replica.self();
    this.instances = replica.instances();
    this.acceptor = acceptor;
    this.out = replica.out();
    this.reported = new ReportedValues(ballot, first, voters);
    this.retry = new RetryTimer(replica.retryNanos(), out, this::silent);
    this.ownSerial = out.awaitDurable();
  }

  Ballot ballot() {
    return ballot;
  }

  /** The first instance that the promises report. Rule P3. */
  long first() {
    return first;
  }

  Voters voters() {
    return voters;
  }

  int self() {
    return self;
  }

  /** Asks all members, when this node's own promise is synced. Rule D3. */
  void open(long now) {
    for (int node : voters.nodes()) {
      if (node != self) {
        out.sendWhenDurable(node, new Prepare(ballot, first));
      }
    }
    retry.start(now);
  }

  /**
   * More writes of this node are synced: its own promise may count now. Rule D3.
   *
   * @return false if {@code first} is no longer in memory, so that the ballot cannot be prepared:
   *     Rule P6
   */
  boolean synced() {
    if (!out.isDurable(ownSerial) || reported.has(self)) {
      return true;
    }
    if (first <= instances.floor()) {
      return false;
    }
    for (Promise part : acceptor.promise(ballot, first, first, GrantStamp.NONE)) {
      reported.add(self, part);
    }
    return true;
  }

  /** A part of a member's promise has arrived. */
  void promised(int from, Promise part) {
    long missing = reported.missingFrom(from);
    reported.add(from, part);
    if (reported.missingFrom(from) != missing) {
      answering |= voters.bit(from);
    }
  }

  /** Whether the promise of a member is complete. */
  boolean hasPromised(int member) {
    return reported.has(member);
  }

  /** Whether the promises of a majority are complete. */
  boolean isComplete() {
    return reported.isComplete();
  }

  /** The values that the promises report. */
  ReportedValues reported() {
    return reported;
  }

  long deadline() {
    return retry.at();
  }

  boolean isDue(long now) {
    return retry.due(now);
  }

  /**
   * Asks again for the missing parts of promises. As long as parts arrive, the ballot is not given
   * up: a promise can be long, and a connection slow.
   *
   * @return false if the ballot has to be given up
   */
  boolean askAgain(long now) {
    if (answering != 0) {
      retry.start(now);
      extraPauses = 0;
    } else if (retry.doublings() >= MAX_DOUBLINGS
        && !(isPromiseQueued() && ++extraPauses <= MAX_EXTRA_PAUSES)) {
      return false;
    }
    for (int node : voters.nodes()) {
      boolean answers = reported.has(node) || (answering & voters.bit(node)) != 0;
      if (!answers && out.isDurable(ownSerial) && retry.mayRepeat(node)) {
        out.send(node, new Prepare(ballot, first, reported.missingFrom(node)));
      }
    }
    answering = 0;
    return true;
  }

  private boolean isPromiseQueued() {
    return silent().anyMatch(retry::isQueued);
  }

  /** The members whose promise is incomplete. */
  private IntStream silent() {
    return voters.stream().filter(node -> !reported.has(node));
  }
}
