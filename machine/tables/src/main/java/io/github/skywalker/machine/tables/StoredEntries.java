package io.github.skywalker.machine.tables;

import java.util.function.BiPredicate;

/**
 * The stored entries of a state with tables, for tools. {@link TableJson} decodes them. The {@link
 * io.github.skywalker.api.MachineTypes} of a {@link TableMachine} and of a {@link
 * RocksTableMachine} implement this interface. Thread: apply loop.
 */
public interface StoredEntries {

  /**
   * Passes the entries of a range to a reader, in the order of their unsigned keys.
   *
   * @param to the first key that is excluded
   * @param reader gets a key and its value, must not change them, and returns whether it wants more
   */
  void scan(byte[] from, byte[] to, BiPredicate<byte[], byte[]> reader);
}
