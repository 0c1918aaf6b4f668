package io.github.skywalker.machine.rocksdb;

import io.github.skywalker.api.typed.RefusedException;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@link RocksMachine} during one command. Reads see the changes of the command.
 * These changes take effect together when the command returns, and are dropped if it throws. Passed
 * arrays are copied.
 *
 * <p>A change throws {@link RefusedException} if the changes of the command would exceed 16 MiB.
 * Each call counts as its arguments and 128 bytes, and {@link #deleteRange} as its arguments and
 * 256 KiB. Thread: apply loop.
 */
public interface KeyValueStore extends KeyValueReader {

  /** Sets the value of a key. */
  void put(byte[] key, byte[] value);

  /** Deletes a key, if it exists. */
  void delete(byte[] key);

  /**
   * Deletes all keys of a range, however many there are.
   *
   * @param from the first key of the range
   * @param to the first key after the range; null for a range without an end
   */
  void deleteRange(byte[] from, byte @Nullable [] to);
}
