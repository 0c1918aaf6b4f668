package io.github.skywalker.machine;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A few periods that contain the times of all forgotten request ids. After a reset of the group's
 * time, some lie in the future, and the gaps between them leave room for new requests. Rule E9.
 *
 * <p>Thread: one at a time.
 */
@NullMarked
final class ForgottenTimes {
  /** Beyond this number, the two closest periods are joined. The log relies on it. */
  static final int MAX_PERIODS = 32;

  /** Both ends are included, in milliseconds since 1970. */
  private record Period(long first, long last) {}

  /** Sorted, and without overlaps. */
  private final List<Period> periods = new ArrayList<>(0);

  /** Returns the number of periods that begin at or before a time. Most times are recent. */
  private int countUpTo(long millis) {
    int count = periods.size();
    while (count > 0 && periods.get(count - 1).first() > millis) {
      count--;
    }
    return count;
  }

  boolean contains(long millis) {
    int count = countUpTo(millis);
    return count > 0 && millis <= periods.get(count - 1).last();
  }

  void add(long millis) {
    if (contains(millis)) {
      return;
    }
    periods.add(countUpTo(millis), new Period(millis, millis));
    if (periods.size() > MAX_PERIODS) {
      int closest = 0;
      for (int i = 1; i < MAX_PERIODS; i++) {
        closest = gapAfter(i) < gapAfter(closest) ? i : closest;
      }
      long last = periods.remove(closest + 1).last();
      periods.set(closest, new Period(periods.get(closest).first(), last));
    }
  }

  private long gapAfter(int index) {
    return periods.get(index + 1).first() - periods.get(index).last();
  }

  boolean isEmpty() {
    return periods.isEmpty();
  }

  void clear() {
    periods.clear();
  }

  /* Checkpoints. */

  ForgottenTimes copy() {
    ForgottenTimes copy = new ForgottenTimes();
    copy.periods.addAll(periods);
    return copy;
  }

  void write(DataOutputStream out) throws IOException {
    out.writeInt(periods.size());
    for (Period period : periods) {
      out.writeLong(period.first());
      out.writeLong(period.last());
    }
  }

  /** Fills an empty object with the bytes of {@link #write}. */
  void read(DataInputStream in) throws IOException {
    for (int left = in.readInt(); left > 0; left--) {
      periods.add(new Period(in.readLong(), in.readLong()));
    }
  }
}
