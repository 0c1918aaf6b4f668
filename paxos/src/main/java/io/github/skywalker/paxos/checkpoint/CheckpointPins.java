package io.github.skywalker.paxos.checkpoint;

import io.github.skywalker.util.Clock;
import java.util.HashMap;
import java.util.Map;

/**
 * The checkpoints of one group that must not be deleted yet: machines are about to load them, or
 * another node is fetching them.
 *
 * <p>Thread: any.
 */
public final class CheckpointPins {

  /** The time for which a checkpoint is kept after the last request of another node for it. */
  static final long SENDING_NANOS = 30_000_000_000L;

  private final Clock clock;
  private final Map<Long, Integer> held = new HashMap<>();
  private final Map<Long, Long> sentUntil = new HashMap<>();

  public CheckpointPins(Clock clock) {
    this.clock = clock;
  }

  /** Keeps a checkpoint until {@link #release} is called as often as this method. */
  synchronized void hold(long instance) {
    held.merge(instance, 1, Integer::sum);
  }

  synchronized void release(long instance) {
    held.computeIfPresent(instance, (same, count) -> count == 1 ? null : count - 1);
  }

  /** Keeps a checkpoint for a limited time, because another node has asked for a piece of it. */
  void sending(long instance) {
    keep(instance, SENDING_NANOS);
  }

  /** Keeps a checkpoint for a time, in place of the time of earlier requests. */
  synchronized void keep(long instance, long nanos) {
    sentUntil.put(instance, clock.nanos() + nanos);
  }

  /** Returns whether a checkpoint must be kept now. */
  synchronized boolean mustKeep(long instance) {
    long now = clock.nanos();
    sentUntil.values().removeIf(until -> until - now <= 0);
    return held.containsKey(instance) || sentUntil.containsKey(instance);
  }
}
