package io.github.skywalker.machine;

import java.util.Arrays;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The callers on this node that wait for the results of the entries of one value. Most values have
 * none, or one for each entry.
 */
public final class Callers {

  public static final Callers NONE = new Callers(new Caller[0]);

  private final @Nullable Caller[] waiting;

  private final AtomicBoolean claimed = new AtomicBoolean();

  private Callers(@Nullable Caller[] waiting) {
    this.waiting = waiting;
  }

  /**
   * Returns room for the callers of a value with this number of entries. Call {@link #put} before
   * another thread gets the result.
   */
  public static Callers of(int entries) {
    return new Callers(new @Nullable Caller[entries]);
  }

  public void put(int entry, Caller caller) {
    waiting[entry] = caller;
  }

  /** Returns the caller of the entry at this index, or null if no caller waits for it. */
  public @Nullable Caller at(int entry) {
    return entry < waiting.length ? waiting[entry] : null;
  }

  /** Returns the time of the last proposal; empty if no caller waits. */
  OptionalLong lastSubmittedNanos() {
    return Arrays.stream(waiting)
        .filter(Objects::nonNull)
        .mapToLong(Caller::submittedNanos)
        .reduce((one, other) -> one - other > 0 ? one : other);
  }

  /** Returns whether the value has entries, and a caller on this node waits for each of them. */
  public boolean coversAllEntries() {
    for (Caller caller : waiting) {
      if (caller == null) {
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
