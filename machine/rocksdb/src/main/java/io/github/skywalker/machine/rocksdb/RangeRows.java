package io.github.skywalker.machine.rocksdb;

import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Collects the result of {@link KeyValueReader#range} within its limits. */
final class RangeRows {
  private final List<Row> rows = new ArrayList<>();
  private final int limit;
  private long bytes;

  RangeRows(int limit) {
    if (limit < 0) {
      throw new RefusedException("The limit of a range must not be negative; got " + limit);
    }
    this.limit = limit;
  }

  /** Returns the number of rows up to the limit. */
  int missing() {
    return limit - rows.size();
  }

  /** Adds a row, whose value belongs to the caller of the range from now on. */
  void add(byte[] storedKey, byte[] value) {
    byte[] key = Arrays.copyOfRange(storedKey, 1, storedKey.length);
    bytes += (long) Transaction.ROW_BYTES + key.length + value.length;
    if (bytes > Transaction.MAX_BYTES) {
      throw new RefusedException("The rows of a range exceed 16 MiB; use a lower limit");
    }
    rows.add(new Row(key, value));
  }

  List<Row> all() {
    return rows;
  }
}
