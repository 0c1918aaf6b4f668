package io.github.skywalker.util;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The groups whose callers wait for places that other groups hold. They get free places one after
 * the other, so a result does not wake them all. Rule Q9.
 *
 * <p>Thread: any.
 */
public final class RoomLine {
  private final BooleanSupplier hasRoom;

  // Guarded by this.
  private final Deque<RoomWaiters> order = new ArrayDeque<>(0);
  private final Set<RoomWaiters> members = new HashSet<>();

  private volatile boolean isEmpty = true;

  RoomLine(BooleanSupplier hasRoom) {
    this.hasRoom = hasRoom;
  }

  /**
   * Adds a group, unless it waits already. Call {@link #advance} afterwards.
   *
   * @param isFirst whether another group has taken the places that were offered to this one
   */
  synchronized void join(RoomWaiters group, boolean isFirst) {
    if (members.add(group)) {
      var _ = isFirst ? order.offerFirst(group) : order.offerLast(group);
      isEmpty = false;
    }
  }

  /** Gives the first group its turn if there is room. Call it after places were freed. */
  public void advance() {
    RoomWaiters first = isEmpty || !hasRoom.getAsBoolean() ? null : next();
    if (first != null) {
      first.takeTurn();
    }
  }

  private synchronized @Nullable RoomWaiters next() {
    RoomWaiters first = order.poll();
    members.remove(first);
    isEmpty = order.isEmpty();
    return first;
  }
}
