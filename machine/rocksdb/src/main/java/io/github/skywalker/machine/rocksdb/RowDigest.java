package io.github.skywalker.machine.rocksdb;

import static java.util.Objects.requireNonNull;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.SortedMap;

/** The SHA-256 of all rows of a {@link RocksMachine}. All releases must compute it alike. */
record RowDigest(RocksSnapshot snapshot) implements StateDigest {
  private static final int PAGE_ROWS = 512;

  /** Returns the digest of rows that are in memory. */
  static byte[] of(SortedMap<byte[], byte[]> rows) {
    Hasher hash = Hashing.sha256().newHasher();
    rows.forEach((key, value) -> add(hash, key, value));
    return hash.hash().asBytes();
  }

  private static void add(Hasher hash, byte[] key, byte[] value) {
    hash.putInt(key.length).putInt(value.length).putBytes(key).putBytes(value);
  }

  @Override
  public byte[] compute() throws IOException {
    return compute(() -> {});
  }

  @Override
  public byte[] compute(Runnable pause) throws IOException {
    Hasher hash = Hashing.sha256().newHasher();
    try {
      List<Row> page = snapshot.page(Transaction.FIRST, Transaction.END, PAGE_ROWS);
      while (!page.isEmpty()) {
        for (Row row : page) {
          add(hash, row.key(), row.value());
          pause.run();
        }
        byte[] next = Keys.after(page.get(page.size() - 1).key());
        page = snapshot.page(next, Transaction.END, PAGE_ROWS);
      }
    } catch (UncheckedIOException failure) {
      throw requireNonNull(failure.getCause());
    }
    return hash.hash().asBytes();
  }

  @Override
  public void close() {
    snapshot.close();
  }
}
