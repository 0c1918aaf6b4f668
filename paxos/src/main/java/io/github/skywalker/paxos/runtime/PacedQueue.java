package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/**
 * Runs the pieces of background jobs in order on one loop, each when the {@link BackgroundWork} of
 * the node allows it. An option can also limit their bytes per second.
 *
 * <p>Thread: any.
 */
public final class PacedQueue {

  private record Piece(BackgroundJob job, Runnable task) {}

  private final RunLoop loop;
  private final Clock clock;
  private final BackgroundWork work;
  private final long maxBytesPerSecond;

  /* The fields below are guarded by this object. */

  /** The pieces that have not ended. The first one is running or scheduled. */
  private final ArrayDeque<Piece> pieces = new ArrayDeque<>();

  /** The time at which the limit of bytes allows the next piece. */
  private long freeAt;

  /** Whether the first piece waits for a timer. */
  private boolean isPaused;

  /** Creates a queue without a limit of bytes. */
  public PacedQueue(RunLoop loop, Clock clock, BackgroundWork work) {
    this(loop, clock, work, Long.MAX_VALUE);
  }

  public PacedQueue(RunLoop loop, Clock clock, BackgroundWork work, long maxBytesPerSecond) {
    this.loop = loop;
    this.clock = clock;
    this.work = work;
    this.maxBytesPerSecond = maxBytesPerSecond;
    this.freeAt = clock.nanos();
    var _ = work.ended().thenRun(this::hurry);
  }

  /** Returns an executor for the pieces of one job. */
  public Executor of(BackgroundJob job) {
    return task -> execute(job, task);
  }

  public synchronized void execute(BackgroundJob job, Runnable task) {
    pieces.add(new Piece(job, task));
    if (pieces.size() == 1) {
      schedule();
    }
  }

  private void schedule() {
    if (!pause()) {
      loop.execute(this::runFirst);
    }
  }

  /** Sets a timer if the first piece must wait. Returns whether it must. */
  private boolean pause() {
    long now = clock.nanos();
    long wait = Math.max(freeAt - now, work.waitNanos(pieces.element().job));
    isPaused = wait > 0;
    if (isPaused) {
      loop.at(now + wait, this::resume);
    }
    return isPaused;
  }

  private void resume() {
    synchronized (this) {
      if (!isPaused || pause()) {
        return;
      }
    }
    runFirst();
  }

  /** A loop that closes drops its timers, and callers may wait for the pieces. */
  private synchronized void hurry() {
    if (isPaused) {
      loop.execute(this::resume);
    }
  }

  private void runFirst() {
    Piece first;
    synchronized (this) {
      first = pieces.element();
    }
    try {
      work.run(first.job, first.task);
    } finally {
      ended();
    }
  }

  private synchronized void ended() {
    pieces.remove();
    if (!pieces.isEmpty()) {
      schedule();
    }
  }

  /** Called by a piece with the number of bytes that it has sent. */
  public synchronized void sent(long bytes) {
    long now = clock.nanos();
    long from = freeAt - now > 0 ? freeAt : now;
    freeAt = from + (long) (bytes * 1e9 / maxBytesPerSecond);
  }
}
