package io.github.skywalker.machine;

import io.github.skywalker.api.RequestId;
import io.github.skywalker.machine.RequestRows.Row;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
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
  private RequestRows young;

  private RequestRows old;

  /** The highest number of all callers in dropped generations. */
  private OptionalLong droppedUpTo = OptionalLong.empty();

  IdleCallers(RequestPages pages) {
    this(new RequestRows(pages), new RequestRows(pages));
  }

  private IdleCallers(RequestRows young, RequestRows old) {
    this.young = young;
    this.old = old;
  }

  private static RequestId keyOf(long caller) {
    return new RequestId(caller, 0);
  }

  /** Returns the highest number that a caller may have used; empty if the caller is surely new. */
  OptionalLong highestOf(long caller) {
    Row row = young.get(keyOf(caller));
    row = row != null ? row : old.get(keyOf(caller));
    return row != null ? OptionalLong.of(row.instance()) : droppedUpTo;
  }

  /** Removes a caller that has a new call, and returns its {@link #highestOf highest number}. */
  OptionalLong remove(long caller) {
    OptionalLong highest = highestOf(caller);
    List.of(young, old).forEach(rows -> rows.remove(keyOf(caller)));
    return highest;
  }

  void add(long caller, long highest) {
    if (young.size() >= GENERATION) {
      OptionalLong ofOld = old.all().mapToLong(Row::instance).max();
      if (ofOld.isPresent() && ofOld.getAsLong() >= droppedUpTo.orElse(Long.MIN_VALUE)) {
        droppedUpTo = ofOld;
      }
      RequestRows emptied = old;
      emptied.clear();
      old = young;
      young = emptied;
    }
    young.put(new Row(keyOf(caller), highest, 0));
  }

  boolean isEmpty() {
    return young.isEmpty() && old.isEmpty() && droppedUpTo.isEmpty();
  }

  /** Forgets all callers, and frees their pages. */
  void clear() {
    young.clear();
    old.clear();
    droppedUpTo = OptionalLong.empty();
  }

  /* Checkpoints. */

  IdleCallers copy() {
    IdleCallers copy = new IdleCallers(young.copy(), old.copy());
    copy.droppedUpTo = droppedUpTo;
    return copy;
  }

  void write(DataOutputStream out) throws IOException {
    out.writeBoolean(droppedUpTo.isPresent());
    out.writeLong(droppedUpTo.orElse(0));
    for (RequestRows rows : List.of(young, old)) {
      out.writeInt(rows.size());
      for (Row row = rows.after(null); row != null; row = rows.after(row.request())) {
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
    for (RequestRows rows : List.of(young, old)) {
      for (int left = in.readInt(); left > 0; left--) {
        rows.put(new Row(keyOf(in.readLong()), in.readLong(), 0));
      }
    }
  }
}
