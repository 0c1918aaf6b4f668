package io.github.skywalker.network.requests;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Begins the calls of a node or a client, and holds them between two attempts. Thread: any. */
public final class RepeatedCalls {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);

  /** A group remembers a request id for no longer. Rule E9. */
  private static final Duration MAX_TIMEOUT = Duration.ofMinutes(10);

  /** The most memory of the calls that pause. They have no place in the bounds of proposals. */
  static final long MAX_PAUSED_BYTES = 16 << 20;

  /** The approximate memory of a call without its value. */
  static final int OVERHEAD_BYTES = 512;

  final Clock clock;

  private final RunLoop loop;
  private final Executor callbacks;

  /** The time of the last group that has refused an id, minus the time of this process. */
  private volatile long correctionMillis;

  /** Guarded by `this`, like the fields below. */
  private final SplittableRandom random;

  private final Map<Call, RunLoop.Timer> paused = new LinkedHashMap<>();
  private long pausedBytes;
  private @Nullable RequestId lastId;
  private @Nullable UUID caller;
  private long lastNumber;
  private boolean isClosed;

  RepeatedCalls(RunLoop loop, Clock clock, Executor callbacks, long seed) {
    this.loop = loop;
    this.clock = clock;
    this.callbacks = callbacks;
    this.random = new SplittableRandom(seed).split(); // The sessions use the same seed.
  }

  /**
   * See {@link GroupHandle#call}.
   *
   * @param timeout that of the handle; null if the program has set none
   */
  public CompletableFuture<ProposeResult> begin(
      GroupHandle group, byte[] value, ProposeOptions options, @Nullable Duration timeout) {
    Duration wanted = options.timeout().orElse(timeout == null ? DEFAULT_TIMEOUT : timeout);
    long deadline = clock.nanos() + Math.min(wanted.toNanos(), MAX_TIMEOUT.toNanos());
    Call call = new Call(this, group, value.clone(), options, deadline);
    call.attempt();
    return call.result;
  }

  /**
   * Lets later ids follow the time of a group, so that a caller needs no correct clock.
   *
   * @param groupMillis 0 if a reply has no time
   */
  void noteTime(long groupMillis) {
    if (groupMillis > 0) {
      correctionMillis = groupMillis - clock.wallMillis();
    }
  }

  /** The ids of one millisecond ascend, because a group adds such ids to its table faster. */
  synchronized RequestId newId() {
    long millis = Math.max(1, clock.wallMillis() + correctionMillis);
    long number =
        lastId != null && lastId.millis() == millis
            ? lastId.random() + 1
            : random.nextLong(1L << 62);
    lastId = new RequestId(millis, number);
    return lastId;
  }

  /** Returns an id for a group that refuses its own time, as it can after a reset. Rule E19. */
  synchronized RequestId newIdWithoutTime() {
    caller = caller != null ? caller : new UUID(random.nextLong(), random.nextLong());
    lastNumber = Math.max(lastNumber + 1, MILLISECONDS.toMicros(newId().millis()));
    return RequestId.ofCaller(caller, lastNumber);
  }

  /**
   * Makes the next attempt of a call after a random time, so that calls do not return together.
   *
   * @return false if the sender is closed, or too many calls pause
   */
  synchronized boolean pause(Call call, long maxNanos) {
    if (isClosed || pausedBytes + memoryOf(call) > MAX_PAUSED_BYTES) {
      return false;
    }
    long nanos = maxNanos / 2 + random.nextLong(maxNanos / 2);
    paused.put(call, loop.at(clock.nanos() + nanos, () -> resume(call, call::attempt)));
    pausedBytes += memoryOf(call);
    return true;
  }

  private static long memoryOf(Call call) {
    return (long) OVERHEAD_BYTES + call.bytes();
  }

  /** Uses the thread of the callbacks, because the step can complete the future of the call. */
  private void resume(Call call, Runnable step) {
    RunLoop.Timer timer;
    synchronized (this) {
      timer = paused.remove(call);
    }
    if (timer != null) {
      timer.cancel();
      callbacks.execute(() -> {
        release(call);
        step.run();
      });
    }
  }

  private synchronized void release(Call call) {
    pausedBytes -= memoryOf(call);
  }

  /** Lets no further call pause. */
  synchronized void close() {
    isClosed = true;
  }

  /** Ends the calls that pause, because the sender closes or follows another cluster. */
  void endPauses() {
    List<Call> all;
    synchronized (this) {
      all = List.copyOf(paused.keySet());
    }
    all.forEach(call -> resume(call, call::giveUp));
  }
}
