package io.github.skywalker.paxos.group;

import io.github.skywalker.util.CallbackFuture;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The callers that wait for room in a static group, in the order of their calls. Thread: any. */
final class RoomWaiters {
  private final BooleanSupplier hasRoom;
  private final Executor callbacks;

  /** Guarded by this. */
  private final Queue<CompletableFuture<Void>> waiters = new ArrayDeque<>(0);

  private volatile int count;

  RoomWaiters(BooleanSupplier hasRoom, Executor callbacks) {
    this.hasRoom = hasRoom;
    this.callbacks = callbacks;
  }

  CompletableFuture<Void> add() {
    CompletableFuture<Void> room = CallbackFuture.completedBy(callbacks);
    synchronized (this) {
      waiters.add(room);
      count = waiters.size();
    }
    offerSoon();
    return room;
  }

  /** Call it after places were freed. */
  void offerSoon() {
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
