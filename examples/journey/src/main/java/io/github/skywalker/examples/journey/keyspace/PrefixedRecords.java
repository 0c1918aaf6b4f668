package io.github.skywalker.examples.journey.keyspace;

import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The records whose keys begin with a prefix, shown without that prefix. */
final class PrefixedRecords implements Records {

  private final Records all;
  private final byte[] prefix;

  PrefixedRecords(Records all, byte[] prefix) {
    this.all = all;
    this.prefix = prefix;
  }

  /** Returns the key under which a record is stored. */
  byte[] stored(byte[] key) {
    byte[] whole = Arrays.copyOf(prefix, prefix.length + key.length);
    System.arraycopy(key, 0, whole, prefix.length, key.length);
    return whole;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return all.get(stored(key));
  }

  @Override
  public void put(byte[] key, byte[] value) {
    all.put(stored(key), value);
  }

  @Override
  public void delete(byte[] key) {
    all.delete(stored(key));
  }

  @Override
  public void deleteRange(byte[] from, byte[] to) {
    all.deleteRange(stored(from), stored(to));
  }

  @Override
  public void beforeDiskAccess() {
    all.beforeDiskAccess();
  }

  @Override
  public void beforeReading(int length) {
    all.beforeReading(length);
  }

  @Override
  public List<Row> page(byte[] from, byte[] to, int limit) {
    return all.page(stored(from), stored(to), limit).stream()
        .map(row ->
            new Row(Arrays.copyOfRange(row.key(), prefix.length, row.key().length), row.value()))
        .toList();
  }
}
