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
  private final BooleanSupplier dependsOnOthers;
  private final RoomLine line;
  private final Executor callbacks;

  /** Guarded by this. */
  private final Queue<CompletableFuture<Void>> waiters = new ArrayDeque<>(0);

  private volatile int count;

  /**
   * Creates an empty queue, whose futures the executor of callbacks completes.
   *
   * @param dependsOnOthers whether only the places of other groups can keep room from this one.
   *     Otherwise a result of the group itself leads to {@link #offerSoon}.
   */
  public RoomWaiters(
      BooleanSupplier hasRoom, BooleanSupplier dependsOnOthers, RoomLine line, Executor callbacks) {
    this.hasRoom = hasRoom;
    this.dependsOnOthers = dependsOnOthers;
    this.line = line;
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
    line.advance(); // The groups that wait for the places of others come first.
    if (count > 0 && hasRoom.getAsBoolean()) {
      callbacks.execute(() -> offer(false));
    } else {
      joinLineIfNeeded(false);
    }
  }

  /** Called when the group has left the line. */
  void takeTurn() {
    callbacks.execute(() -> {
      offer(true);
      line.advance();
    });
  }

  /** Completes the present waiters in turn, while their actions leave room. */
  private void offer(boolean isTurn) {
    boolean hasServed = false;
    for (int left = count; left > 0 && hasRoom.getAsBoolean(); left--) {
      CompletableFuture<Void> next = next();
      if (next != null) {
        hasServed = true;
        next.complete(null);
      }
    }
    joinLineIfNeeded(isTurn && !hasServed);
  }

  private void joinLineIfNeeded(boolean isFirst) {
    if (count > 0 && dependsOnOthers.getAsBoolean()) {
      line.join(this, isFirst);
      line.advance(); // The places may have been freed in the meantime.
    }
  }

  private synchronized @Nullable CompletableFuture<Void> next() {
    CompletableFuture<Void> next = waiters.poll();
    count = waiters.size();
    return next;
  }
}
