package io.github.skywalker.examples.service.relay;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** Holds the bytes of all pipes of a {@link Relay} until they are due, and then writes them. */
final class DelayLine {

  private record Chunk(Pipe pipe, ByteBuffer bytes, long dueNanos) {}

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /** Guarded by {@code lock}. */
  private final Queue<Chunk> chunks =
      new PriorityQueue<>((one, other) -> Long.signum(one.dueNanos() - other.dueNanos()));

  /** Guarded by {@code lock}. */
  private boolean stopped;

  /** The pipes with bytes that are due. Thread: the writer. */
  private final Set<Pipe> unwritten = new LinkedHashSet<>();

  /** Starts the delay of some bytes. An empty buffer ends the pipe. Thread: any. */
  void add(Pipe pipe, ByteBuffer bytes, long dueNanos) {
    lock.lock();
    try {
      boolean isFirst = chunks.isEmpty() || dueNanos - chunks.element().dueNanos() < 0;
      chunks.add(new Chunk(pipe, bytes, dueNanos));
      if (isFirst) {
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
      long untilRetry = Long.MAX_VALUE;
      for (Pipe pipe : unwritten) {
        untilRetry = Math.min(untilRetry, pipe.retryNanos());
      }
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
