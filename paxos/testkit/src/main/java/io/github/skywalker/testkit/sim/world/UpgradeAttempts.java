package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.proto.Envelope;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.storage.node.NodeDirectory;

/**
 * Checks that a process pauses between its attempts to finalize a new cluster, and that each pause
 * is twice as long as the one before. An attempt fails as long as a node does not answer.
 */
final class UpgradeAttempts {

  /** The time that an attempt may take, which is also the length of the first pause. */
  private static final long STEP_NANOS = 5 * Scheduler.SECONDS;

  private final SimProcess process;
  private final Judge judge;
  private final long openedNanos;

  /** The call id in the messages of the last attempt. */
  private long call;

  /** The earliest time of the next attempt, counted from the start of the process. */
  private long earliestNanos;

  private long pauseNanos = STEP_NANOS;

  /** Begins the check. Called when the process opens its network. */
  UpgradeAttempts(SimProcess process, Judge judge) {
    this.process = process;
    this.judge = judge;
    this.openedNanos = process.clock().nanos();
  }

  /** Checks a message that the process sends. */
  void sends(Envelope message) {
    if (!message.hasUpgrade() || message.getUpgrade().getCall() == call) {
      return;
    }
    if (process.host().swarm().has(Feature.OLDER_FORMAT)
        && message.getUpgrade().getFormat() == NodeDirectory.NEWEST_FORMAT) {
      return; // The operator has asked for this attempt.
    }
    call = message.getUpgrade().getCall();
    long nanos = process.clock().nanos() - openedNanos;
    if (nanos < earliestNanos) {
      judge.fail(
          "pauses between attempts to finalize a cluster",
          "node %d begins another attempt %d ms after its start, and must wait until %d ms",
          process.host().id(),
          nanos / Scheduler.MILLIS,
          earliestNanos / Scheduler.MILLIS);
    }
    earliestNanos += STEP_NANOS + pauseNanos;
    pauseNanos *= 2;
  }
}
