package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.paxos.runtime.GroupContext;
import java.util.SplittableRandom;

/**
 * The claim of a replica to the next long trial of its group. Rule C29. Thread: group loop, unless
 * a method says otherwise.
 */
final class TrialClaim {
  /** The longest pause between two requests. */
  private static final long RETRY_NANOS = 1_000_000_000;

  /** An urgent checkpoint waits no longer, because the trial of another member may hang. */
  private static final long URGENT_WAIT_NANOS = 60_000_000_000L;

  private enum Phase {
    NONE,
    ASKING,
    PAUSING,
    GRANTED,
    /** The trial runs, or the machines execute the commands that have waited for it. */
    IN_USE
  }

  private final GroupContext context;
  private final TrialTurns turns;
  private final SplittableRandom random;
  private final Runnable changed;
  private volatile Phase phase = Phase.NONE;
  private boolean wasUrgent;
  private long urgentSince;

  /** Creates a claim, which calls {@code changed} when {@link #acquire} may have another result. */
  TrialClaim(GroupContext context, TrialTurns turns, long seed, Runnable changed) {
    this.context = context;
    this.turns = turns;
    this.random = new SplittableRandom(seed);
    this.changed = changed;
  }

  /** Returns whether the other members must wait with their trials. Thread: any. */
  boolean isHeld() {
    Phase now = phase;
    return now != Phase.NONE && now != Phase.PAUSING;
  }

  /** Returns true if the trial may begin now; otherwise asks for the turn, if that can succeed. */
  boolean acquire(boolean isUrgent) {
    long now = context.clock().nanos();
    urgentSince = wasUrgent && isUrgent ? urgentSince : now;
    wasUrgent = isUrgent;
    if (phase == Phase.GRANTED || (phase == Phase.NONE && now - urgentSince > URGENT_WAIT_NANOS)) {
      phase = Phase.IN_USE;
      wasUrgent = false;
      return true;
    }
    if (phase == Phase.NONE && (isUrgent || turns.doAllWork())) {
      phase = Phase.ASKING;
      turns.ask(isUrgent, isGranted -> context.loop().execute(() -> answered(isGranted)));
    }
    return false;
  }

  private void answered(boolean isGranted) {
    if (isGranted) {
      phase = Phase.GRANTED;
      changed.run();
      end(Phase.GRANTED); // The checkpoint may not be wanted any more.
    } else {
      pause(random.nextLong(RETRY_NANOS / 10, RETRY_NANOS));
    }
  }

  private void pause(long nanos) {
    phase = Phase.PAUSING;
    context.loop().at(context.clock().nanos() + nanos, () -> end(Phase.PAUSING));
  }

  /** Ends the turn that {@link #acquire} has begun, if there is one. */
  void release() {
    if (phase == Phase.IN_USE) {
      pause(RETRY_NANOS); // Each member that waits asks meanwhile, and so gets the next turn.
    }
  }

  private void end(Phase ended) {
    if (phase == ended) {
      phase = Phase.NONE;
      changed.run();
      wasUrgent &= phase != Phase.NONE;
    }
  }
}
