package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.paxos.protocol.Times;
import java.util.SplittableRandom;

/**
 * Decides when this node contends, and in which ballot. The random delay makes it unlikely that two
 * nodes contend at once, and it grows with each ballot that fails.
 */
final class ElectionTimer implements ElectionLimit.Candidate {

  /** The delay grows with each failed ballot in a row, up to this number. */
  private static final int MAX_FAILURES = 4;

  /**
   * For how many retry periods without progress this node waits to learn before it contends anyway.
   */
  private static final int MAX_FRUITLESS_WAITS = 20;

  /** For how many retry periods a request of another node is a reason to contend. */
  private static final int DEMAND_PERIODS = 16;

  /** With this step, seeds give the sequence of one generator, which no replica has to keep. */
  static final long SEED_STEP = 0x9e3779b97f4a7c15L;

  private final Replica.Options options;
  private final BuiltInState state;
  private final Instances instances;
  private final Learner learner;
  private final ElectionLimit electionLimit;

  /** The seed of the next random delay. */
  private long seed;

  private Ballot seen;
  private long round;
  private long at = Times.NEVER;
  private long demandedUntil = Times.NEVER;

  /** The delay before the first canvass; -1 if it is random, or was used. */
  private long firstDelay = -1;

  /** The first master of a new group, while this node may wait for its election; else 0. */
  private int awaited;

  /** When the wait for {@link #awaited} ends. */
  private long awaitedUntil;

  /** Steps the replica when the {@link ElectionLimit} gives this group its turn. */
  private Runnable wake = () -> {};

  /** Whether the {@link ElectionLimit} counts this group. */
  private boolean contends;

  /**
   * Whether this group is in the queue of the {@link ElectionLimit}, or has its turn after waiting
   * there.
   */
  private boolean waits;

  /**
   * Whether this group has its turn after waiting in the queue. Set by the thread of another group.
   */
  private volatile boolean turnBegun;

  /** How many ballots have failed in a row. */
  private int failures;

  private long learnedUpTo;
  private int fruitlessWaits;

  ElectionTimer(
      ReplicaState replica, Ballot promised, Learner learner, ElectionLimit electionLimit) {
    this.options = replica.options();
    this.seed = options.seed();
    this.seen = promised;
    this.round = promised.round();
    this.state = replica.builtIn();
    this.instances = replica.instances();
    this.learner = learner;
    this.electionLimit = electionLimit;
  }

  /** This node has seen a ballot. Its own next one will be of a higher round. Rule P2. */
  void see(Ballot other) {
    if (other.above(seen)) {
      seen = other;
    }
    round = Math.max(round, other.round());
  }

  /** The highest round that this node has seen. */
  long round() {
    return round;
  }

  /** The ballot to contend in. Rule P2. */
  Ballot next() {
    return new Ballot(state.membership().version(), round + 1, options.self(), options.boot());
  }

  /** A random delay of at most {@code maxElectionDelayNanos}. */
  long delay() {
    long delay = new SplittableRandom(seed).nextLong(options.maxElectionDelayNanos() + 1);
    seed += SEED_STEP;
    return delay;
  }

  /** See {@link Replica#setFirstTurn}. */
  void setFirstTurn(int turn, int firstMaster) {
    firstDelay = turn * options.maxElectionDelayNanos();
    awaited = turn == 0 ? 0 : firstMaster;
  }

  /** Whether this node is the first master of a new group. Returns true only once. Rule N10. */
  boolean takeFirstTurn() {
    boolean isFirst = firstDelay == 0 && seen.isZero();
    firstDelay = isFirst ? -1 : firstDelay;
    return isFirst;
  }

  /**
   * Sets a later time to contend if the first master of a new group may still be elected. Rule N10.
   *
   * @return whether it has done so
   */
  boolean yieldsToFirstMaster(Deliveries deliveries, long now) {
    boolean yields =
        awaited != 0
            && awaitedUntil - now > 0
            && instances.chosenUpTo() == 0
            && learner.lack() == 0
            && deliveries.isWorthAwaiting(awaited);
    if (yields) {
      set(options.retryNanos() + delay(), now);
    }
    return yields;
  }

  /** Sets a time to contend, after a random delay, unless one is set. */
  void ensureSet(long now) {
    if (at == Times.NEVER) {
      at = now + (firstDelay >= 0 && seen.isZero() ? firstDelay : delay());
      firstDelay = -1;
      awaitedUntil = now + options.leaseNanos();
    }
  }

  /** Sets a time to contend, unless one is set. */
  void ensureSet(long nanos, long now) {
    if (at == Times.NEVER) {
      at = now + nanos;
    }
  }

  /** Sets the time to contend, in place of the one that was set. */
  void set(long nanos, long now) {
    at = now + nanos;
  }

  /** Clears the time to contend. */
  void stop() {
    at = Times.NEVER;
    awaited = 0;
  }

  boolean isDue(long now) {
    return at != Times.NEVER && at - now <= 0;
  }

  long deadline() {
    return at;
  }

  /** Another node has a request for a leader. Without election, this is a reason to contend. */
  void demand(long now) {
    demandedUntil = now + DEMAND_PERIODS * options.retryNanos();
  }

  boolean isDemanded(long now) {
    return demandedUntil != Times.NEVER && demandedUntil - now > 0;
  }

  /** Sets the task that steps the replica when this group may contend after it has waited. */
  void onTurn(Runnable task) {
    wake = task;
  }

  /**
   * Enters the node's {@link ElectionLimit}. If that is reached, the group waits in its queue.
   *
   * @return whether the group may contend now
   */
  boolean begin() {
    if (contends) {
      return true;
    }
    if (waits) {
      contends = turnBegun;
    } else {
      turnBegun = false;
      contends = electionLimit.enter(this);
    }
    waits = !contends;
    return contends;
  }

  /** Whether this node waits for its time to contend, or for the {@link ElectionLimit}. */
  boolean isWaiting() {
    return at != Times.NEVER || waits;
  }

  /** A request waits for the election, so the group need not wait for idle ones. */
  void hurry() {
    if (isQueued()) {
      electionLimit.hurry(this);
    }
  }

  /** Whether this group waits for the {@link ElectionLimit}. */
  boolean isQueued() {
    return waits && !turnBegun;
  }

  /** Whether this group has waited for the {@link ElectionLimit}, and may contend now. */
  boolean hasTurn() {
    return waits && turnBegun;
  }

  /** Called by the {@link ElectionLimit}. Thread: any. */
  @Override
  public void turnBegins() {
    turnBegun = true;
    wake.run();
  }

  /** This node leads, or does not contend any more: leaves the {@link ElectionLimit}. */
  void leave() {
    boolean counted = contends || (waits && !electionLimit.giveUp(this));
    contends = false;
    waits = false;
    if (counted) {
      electionLimit.leave();
    }
  }

  /** A ballot has failed. The delay until the next one grows with each failure in a row. */
  void failed(long now) {
    electionLimit.failed();
    failures = Math.min(failures + 1, MAX_FAILURES);
    set(options.retryNanos() + (delay() << (failures - 1)), now);
  }

  /** A ballot is prepared. */
  void succeeded() {
    failures = 0;
  }

  /**
   * Whether this node has to learn before it contends, because it lags by more than a window or has
   * seen a higher epoch. It stops waiting when it makes no progress for long: the nodes that know
   * more may be gone for good, and then Phase 1 finds the chosen values at a majority. Rule P2.
   */
  boolean learnsFirst() {
    boolean behind =
        seen.epoch() > state.membership().version() || learner.lack() > options.windowInstances();
    if (!behind || instances.chosenUpTo() > learnedUpTo) {
      learnedUpTo = instances.chosenUpTo();
      fruitlessWaits = 0;
    }
    return behind && fruitlessWaits++ < MAX_FRUITLESS_WAITS;
  }
}
