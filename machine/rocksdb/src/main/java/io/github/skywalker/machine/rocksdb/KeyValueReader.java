package io.github.skywalker.machine.rocksdb;

import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@link RocksMachine}: keys with values, sorted by the unsigned bytes of the keys.
 * Any bytes are allowed in both. Returned arrays belong to the caller.
 *
 * <p>It is valid only during the call that has received it. Its methods throw {@link
 * java.io.UncheckedIOException} if the disk fails. Thread: apply loop.
 */
public interface KeyValueReader {

  /** Returns the value of a key; null if it has none. */
  byte @Nullable [] get(byte[] key);

  /**
   * Returns the first rows of a range, in ascending order. To continue after a row, append a zero
   * byte to its key.
   *
   * @param from the first key of the range
   * @param to the first key after the range; null for a range without an end
   * @param limit the highest number of rows. Fewer are returned only if the range has no more.
   * @throws RefusedException if the limit is negative, or the rows have more than 16 MiB. Each row
   *     counts as its key, its value and 128 bytes.
   */
  List<Row> range(byte[] from, byte @Nullable [] to, int limit);

  /**
   * Like {@link #range}, but returns the last rows of the range, in descending order. To continue
   * after a row, pass its key as {@code to}. The default, for test doubles, reads the whole range.
   */
  default List<Row> descendingRange(byte[] from, byte @Nullable [] to, int limit) {
    List<Row> rows = new ArrayList<>(range(from, to, limit < 0 ? limit : Integer.MAX_VALUE));
    Collections.reverse(rows);
    return rows.subList(0, Math.min(limit, rows.size()));
  }
}
