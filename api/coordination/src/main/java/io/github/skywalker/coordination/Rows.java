package io.github.skywalker.coordination;

import io.github.skywalker.api.Effects;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The replicated rows: the entries of the map, and the leader of each election. Each change emits
 * an event. Rule Y6. Thread: apply loop.
 */
final class Rows {
  private static final int PAGE_BYTES = 256 << 10;
  private static final byte[] NONE = new byte[0];

  /**
   * An immutable row.
   *
   * @param expiresAt on the machine's clock; 0 if the row does not expire by time
   * @param lease 0 if the row does not end with a lease
   */
  record Row(byte[] key, byte[] value, long version, long expiresAt, long lease) {
    /** The bytes that the row counts towards {@link SharedMap#MAX_BYTES}. */
    long size() {
      return key[0] == Protocol.ENTRY ? sizeOf(key, value) : 0;
    }

    byte[] encode() {
      return new Bytes().number(version).array(value).toArray();
    }

    Bytes save() {
      return new Bytes().array(key).array(value).number(version).number(expiresAt).number(lease);
    }

    static Row load(ByteBuffer in) {
      return new Row(Bytes.array(in), Bytes.array(in), in.getLong(), in.getLong(), in.getLong());
    }
  }

  private final TreeMap<byte[], Row> byKey = new TreeMap<>(Arrays::compareUnsigned);
  private final TreeSet<Row> byExpiry =
      new TreeSet<>(Comparator.comparingLong(Row::expiresAt).thenComparingLong(Row::version));
  private final TreeMap<Long, TreeMap<Long, Row>> byLease = new TreeMap<>();
  private long size;

  static long sizeOf(byte[] key, byte[] value) {
    return key.length - 1L + value.length + SharedMap.ENTRY_OVERHEAD_BYTES;
  }

  long size() {
    return size;
  }

  @Nullable Row get(byte[] key) {
    return byKey.get(key);
  }

  List<Row> all() {
    return List.copyOf(byKey.values());
  }

  int countOf(long lease) {
    TreeMap<Long, Row> rows = byLease.get(lease);
    return rows == null ? 0 : rows.size();
  }

  void put(Row row, Effects effects) {
    forget(byKey.put(row.key, row));
    size += row.size();
    if (row.expiresAt != 0) {
      byExpiry.add(row);
    }
    if (row.lease != 0) {
      byLease.computeIfAbsent(row.lease, none -> new TreeMap<>()).put(row.version, row);
    }
    effects.emit(row.key, row.encode());
  }

  void delete(byte[] key, Effects effects) {
    forget(byKey.remove(key));
    effects.emit(key, NONE);
  }

  private void forget(@Nullable Row row) {
    if (row != null) {
      size -= row.size();
      byExpiry.remove(row);
      TreeMap<Long, Row> rows = byLease.get(row.lease);
      if (rows != null && rows.remove(row.version) != null && rows.isEmpty()) {
        byLease.remove(row.lease);
      }
    }
  }

  void deleteAllOf(long lease, Effects effects) {
    TreeMap<Long, Row> rows = byLease.remove(lease);
    if (rows != null) {
      rows.values().forEach(row -> delete(row.key, effects));
    }
  }

  long nextExpiry() {
    return byExpiry.isEmpty() ? Long.MAX_VALUE : byExpiry.first().expiresAt;
  }

  /** Deletes a bounded number of the rows whose time is over. */
  void expire(long now, Effects effects) {
    for (int i = 0; i < Protocol.MAX_PER_LEASE && nextExpiry() <= now; i++) {
      delete(byExpiry.first().key, effects);
    }
  }

  Bytes writeRow(byte[] key, Bytes out) {
    Row row = byKey.get(key);
    return out.array(row == null ? NONE : row.encode());
  }

  Bytes writePage(byte[] prefix, byte[] from, Bytes out) {
    for (Row row : byKey.tailMap(from).values()) {
      if (!Protocol.startsWith(row.key, prefix)) {
        break;
      } else if (out.size() >= PAGE_BYTES) {
        return out.flag(false).array(row.key);
      }
      out.flag(true).array(row.key).array(row.encode());
    }
    return out.flag(false).array(NONE);
  }
}
