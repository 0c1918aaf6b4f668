package io.github.skywalker.util;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The callers that wait for room in a group, in the order of their calls. Thread: any. */
public final class RoomWaiters {
  private final BooleanSupplier hasRoom;
  private final Executor callbacks;

  /** Guarded by this. */
  private final Queue<CompletableFuture<Void>> waiters = new ArrayDeque<>(0);

  private volatile int count;

  /** Creates an empty queue, whose futures the executor of callbacks completes. */
  public RoomWaiters(BooleanSupplier hasRoom, Executor callbacks) {
    this.hasRoom = hasRoom;
    this.callbacks = callbacks;
  }

  /** Adds a waiter. Call {@link #offerSoon} afterwards. */
  public synchronized void add(CompletableFuture<Void> room) {
    waiters.add(room);
    count = waiters.size();
  }

  public boolean isEmpty() {
    return count == 0;
  }

  /** Call it after places were freed. */
  public void offerSoon() {
    if (count > 0 && hasRoom.getAsBoolean()) {
      callbacks.execute(this::offer);
    }
  }

  /** Completes the present waiters in turn, while their actions leave room. */
  private void offer() {
    for (int left = count; left > 0 && hasRoom.getAsBoolean(); left--) {
      CompletableFuture<Void> next = next();
      if (next != null) {
        next.complete(null);
      }
    }
  }

  private synchronized @Nullable CompletableFuture<Void> next() {
    CompletableFuture<Void> next = waiters.poll();
    count = waiters.size();
    return next;
  }
}
