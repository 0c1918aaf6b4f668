package io.github.skywalker.examples.benchmark.sites;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Holds the bytes of all pipes of a {@link Relay} for a fixed time, and then writes them. All bytes
 * have the same delay, so one queue keeps them in the order in which they are due.
 */
final class DelayLine {

  /** The time after which a full socket is written again. */
  private static final long RETRY_NANOS = 100_000;

  private record Chunk(Pipe pipe, ByteBuffer bytes, long dueNanos) {}

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /** Guarded by {@code lock}. */
  private final Queue<Chunk> chunks = new ArrayDeque<>();

  /** Guarded by {@code lock}. */
  private boolean stopped;

  private volatile long delayNanos;

  /** The pipes with bytes that are due. Thread: the writer. */
  private final Set<Pipe> unwritten = new LinkedHashSet<>();

  DelayLine(Duration delay) {
    this.delayNanos = delay.toNanos();
  }

  /** Changes the delay of later bytes. They never pass earlier ones. Thread: any. */
  void setDelay(Duration delay) {
    delayNanos = delay.toNanos();
  }

  /** Starts the delay of some bytes. An empty buffer ends the pipe. Thread: any. */
  void add(Pipe pipe, ByteBuffer bytes) {
    lock.lock();
    try {
      chunks.add(new Chunk(pipe, bytes, System.nanoTime() + delayNanos));
      if (chunks.size() == 1) {
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Ends {@link #writeUntilStopped}. Thread: any. */
  void stop() {
    lock.lock();
    try {
      stopped = true;
      changed.signal();
    } finally {
      lock.unlock();
    }
  }

  /** Thread: the writer. */
  void writeUntilStopped() {
    try {
      while (awaitDueChunks()) {
        for (Iterator<Pipe> pipes = unwritten.iterator(); pipes.hasNext(); ) {
          if (pipes.next().flush()) {
            pipes.remove();
          }
        }
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (InterruptedException e) {
      throw new IllegalStateException("The writer of the relay was interrupted.", e);
    }
  }

  /** Waits for due chunks or a retry. Passes the chunks to their pipes; false after a stop. */
  private boolean awaitDueChunks() throws InterruptedException {
    lock.lock();
    try {
      long untilRetry = unwritten.isEmpty() ? Long.MAX_VALUE : RETRY_NANOS;
      while (!stopped && untilRetry > 0 && nanosUntilDue() > 0) {
        long wait = Math.min(untilRetry, nanosUntilDue());
        untilRetry -= wait - changed.awaitNanos(wait);
      }
      while (nanosUntilDue() <= 0) {
        Chunk chunk = chunks.remove();
        chunk.pipe().add(chunk.bytes());
        unwritten.add(chunk.pipe());
      }
      return !stopped;
    } finally {
      lock.unlock();
    }
  }

  private long nanosUntilDue() {
    Chunk first = chunks.peek();
    return first == null ? Long.MAX_VALUE : first.dueNanos() - System.nanoTime();
  }
}
