package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.paxos.protocol.Times;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The timer of a message that is sent again until it is answered. The first pause is one period,
 * and each later one is twice as long, up to a bound. Two round trips are added to each: Rule A6.
 *
 * <p>During each pause, the timer has a probe sent behind the messages. A node is sent a repetition
 * only if such a probe has returned from it: Rule A9.
 */
final class RetryTimer {
  /** The pause is doubled at most this often. */
  private static final int MAX_DOUBLINGS = 4;

  /** The most bytes that are repeated with an older message although they may still be queued. */
  private static final int MAX_LATER_BYTES = 32 << 10;

  private final long periodNanos;
  private final StepOutput out;
  private final Supplier<IntStream> receivers;
  private long at = Times.NEVER;
  private long probeAt = Times.NEVER;
  private int doublings;

  /** When the messages were sent, or the last progress was made. */
  private long sentAt;

  /** The size of the messages since {@link #sentAt}. */
  private long laterBytes;

  /** When the last pause has ended. */
  private long dueAt;

  /** When each node was sent a repetition since {@link #sentAt}; null if none was. */
  private @Nullable Map<Integer, Long> repeatedAt;

  /** Creates a stopped timer; {@code receivers} returns the nodes whose answers are missing. */
  RetryTimer(long periodNanos, StepOutput out, Supplier<IntStream> receivers) {
    this.receivers = receivers;
    this.periodNanos = periodNanos;
    this.out = out;
  }

  /** Creates a timer in its first pause. A part that rarely waits has no timer meanwhile. */
  static RetryTimer started(
      long periodNanos, StepOutput out, Supplier<IntStream> receivers, long now) {
    RetryTimer timer = new RetryTimer(periodNanos, out, receivers);
    timer.start(now);
    return timer;
  }

  /** Like {@link #at}, for a timer that may be absent. */
  static long deadlineOf(@Nullable RetryTimer timer) {
    return timer == null ? Times.NEVER : timer.at();
  }

  /** Starts the first pause: a message was sent, or there was progress. */
  void start(long now) {
    doublings = 0;
    beginPause(now);
    markSent(now);
  }

  /** Starts the first pause unless the timer runs. */
  void ensure(long now) {
    if (at == Times.NEVER) {
      start(now);
    }
  }

  /**
   * A further message was sent. Starts the first pause unless the timer runs. A few small messages
   * may be repeated together with an older one, so that a steady trickle does not delay its
   * repetition.
   */
  void sent(long bytes, long now) {
    ensure(now);
    laterBytes += bytes;
    if (laterBytes > MAX_LATER_BYTES) {
      markSent(now);
    }
  }

  private void markSent(long now) {
    sentAt = now;
    laterBytes = 0;
    repeatedAt = null;
  }

  void stop() {
    at = Times.NEVER;
    probeAt = Times.NEVER;
    doublings = 0;
    repeatedAt = null;
  }

  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  private void beginPause(long now) {
    long pause = periodNanos << doublings;
    long roundTrip = out.deliveries().roundTripNanos();
    at = now + pause + 2 * roundTrip;
    probeAt = out.deliveries() == Deliveries.UNKNOWN ? Times.NEVER : now + pause / 2;
  }

  /** Whether the pause is over. If it is, the next one begins. */
  boolean due(long now) {
    if (probeAt != Times.NEVER && probeAt - now <= 0) {
      at += now - probeAt; // A late probe gets the same time to return.
      probeAt = Times.NEVER;
      receivers.get().forEach(out::probe);
    }
    if (at == Times.NEVER || at - now > 0) {
      return false;
    }
    doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
    dueAt = now;
    beginPause(now);
    return true;
  }

  /**
   * Whether a node may be sent the messages again, because neither they nor their answers are still
   * queued. Called once for each node when a pause is over; the caller then sends them.
   */
  boolean mayRepeat(int node) {
    if (isQueued(node)) {
      out.probe(node); // The earlier probe may be lost.
      return false;
    }
    if (repeatedAt == null) {
      repeatedAt = new HashMap<>();
    }
    repeatedAt.put(node, dueAt);
    return true;
  }

  /** Whether the messages to a node, or their answers, may still be queued. */
  boolean isQueued(int node) {
    return out.deliveries().isQueued(node, leftAt(node));
  }

  /** See {@link Deliveries#isAnswerComing}. */
  boolean isAnswerComing(int node) {
    return at != Times.NEVER && out.deliveries().isAnswerComing(node, leftAt(node));
  }

  /** A time at which the last message to a node has left its step. */
  private long leftAt(int node) {
    long step = repeatedAt == null ? sentAt : repeatedAt.getOrDefault(node, sentAt);
    return step + periodNanos / Ready.PROBE_SHARE;
  }

  /** How often the pause was doubled since the start. */
  int doublings() {
    return doublings;
  }

  /** When {@link #due} has to be called next. */
  long at() {
    return Math.min(at, probeAt);
  }
}
