package io.github.skywalker.machine;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The callers on this node that wait for the results of the entries of one value.
 *
 * <p>A ticket is the object that identifies one waiting caller. Most values have no ticket, or one
 * for each entry.
 */
public final class Tickets {

  /** No caller waits. */
  public static final Tickets NONE = new Tickets(new Object[0]);

  private final @Nullable Object[] waiting;

  private final AtomicBoolean claimed = new AtomicBoolean();

  private Tickets(@Nullable Object[] waiting) {
    this.waiting = waiting;
  }

  /**
   * Returns room for the tickets of a value with this number of entries. Call {@link #put} before
   * another thread gets the result.
   */
  public static Tickets of(int entries) {
    return new Tickets(new @Nullable Object[entries]);
  }

  /** Sets the ticket of the entry at this index. */
  public void put(int entry, Object ticket) {
    waiting[entry] = ticket;
  }

  /** Returns the ticket of the entry at this index, or null if no caller waits for it. */
  public @Nullable Object at(int entry) {
    return entry < waiting.length ? waiting[entry] : null;
  }

  /** Returns whether the value has entries, and a caller on this node waits for each of them. */
  public boolean coversAllEntries() {
    for (Object ticket : waiting) {
      if (ticket == null) {
        return false;
      }
    }
    return waiting.length > 0;
  }

  /**
   * Returns true for the one thread that may answer the callers. A node that closes reports a value
   * as lost, while the apply loop may report the same value. Rule E5. Thread: any.
   */
  boolean claim() {
    return waiting.length > 0 && claimed.compareAndSet(false, true);
  }

  /** Ends a {@link #claim} after a fault. The callers from this index on are not answered yet. */
  void giveBack(int firstUnanswered) {
    Arrays.fill(waiting, 0, firstUnanswered, null);
    claimed.set(false);
  }

  int size() {
    return waiting.length;
  }
}
