package io.github.skywalker.machine;

import static io.github.skywalker.machine.CallerIds.keyOf;

import io.github.skywalker.machine.RequestRows.Row;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * The highest number of each caller that has had no call for a retention period. The callers are in
 * two generations. When the young one is full, a single number replaces the old one. Rule E20.
 *
 * <p>Thread: one at a time. A {@link #copy} may be used by another one.
 */
@NullMarked
final class IdleCallers {
  /** The log relies on this number. A checkpoint has 16 bytes for each caller. */
  static final int GENERATION = 500_000;

  /** Each row has the hash of a caller, and its highest number as the instance. */
  private final Generations callers;

  /** The highest number of all callers in dropped generations. */
  private OptionalLong droppedUpTo = OptionalLong.empty();

  IdleCallers(Generations callers) {
    this.callers = callers;
  }

  /** Returns the highest number that a caller may have used; empty if the caller is surely new. */
  OptionalLong highestOf(long caller) {
    Row row = callers.get(keyOf(caller));
    return row != null ? OptionalLong.of(row.instance()) : droppedUpTo;
  }

  /** Removes a caller that has a new call, and returns its {@link #highestOf highest number}. */
  OptionalLong remove(long caller) {
    OptionalLong highest = highestOf(caller);
    callers.both().forEach(rows -> rows.remove(keyOf(caller)));
    return highest;
  }

  void add(long caller, long highest) {
    if (callers.young.size() >= GENERATION) {
      OptionalLong ofOld = callers.old.all().mapToLong(Row::instance).max();
      if (ofOld.isPresent() && ofOld.getAsLong() >= droppedUpTo.orElse(Long.MIN_VALUE)) {
        droppedUpTo = ofOld;
      }
      callers.age();
    }
    callers.young.put(new Row(keyOf(caller), highest, 0));
  }

  boolean isEmpty() {
    return callers.isEmpty() && droppedUpTo.isEmpty();
  }

  /** Forgets all callers, and frees their pages. */
  void clear() {
    callers.clear();
    droppedUpTo = OptionalLong.empty();
  }

  /* Checkpoints. */

  IdleCallers copy() {
    IdleCallers copy = new IdleCallers(callers.copy());
    copy.droppedUpTo = droppedUpTo;
    return copy;
  }

  void write(DataOutputStream out) throws IOException {
    out.writeBoolean(droppedUpTo.isPresent());
    out.writeLong(droppedUpTo.orElse(0));
    for (RequestRows rows : callers.both()) {
      out.writeInt(rows.size());
      for (Row row : rows) {
        out.writeLong(row.request().millis());
        out.writeLong(row.instance());
      }
    }
  }

  /** Fills empty tables with the bytes of {@link #write}. */
  void read(DataInputStream in) throws IOException {
    boolean hasDropped = in.readBoolean();
    long highest = in.readLong();
    droppedUpTo = hasDropped ? OptionalLong.of(highest) : OptionalLong.empty();
    for (RequestRows rows : callers.both()) {
      for (int left = in.readInt(); left > 0; left--) {
        rows.put(new Row(keyOf(in.readLong()), in.readLong(), 0));
      }
    }
  }
}
