package io.github.skywalker.machine.rocksdb;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.common.hash.Hashing;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** The steps by which a {@link RocksMachine} replaces an earlier machine. Thread: apply loop. */
record MachineReplacement(EarlierCheckpoints earlier) {

  /**
   * The key that exists once the earlier machine can no longer run the group. It is stored, because
   * only a command tells the version of the group. It is outside the keys of a {@link Transaction}.
   */
  private static final byte[] COMPLETE = {'t'};

  private static final int PAGE_ROWS = 4096;

  boolean isPending(RocksDatabase database) {
    return earlier.lastVersion() >= 0 && database.get(COMPLETE) == null;
  }

  /** Records the version of an instance, before its commit. */
  void recordVersion(RocksDatabase database, int version) {
    if (version > earlier.lastVersion() && isPending(database)) {
      database.put(COMPLETE, new byte[0]);
    }
  }

  /** Adds the rows of an earlier checkpoint to an empty database. The caller commits them. */
  void load(Path directory, RocksDatabase database) throws IOException {
    try {
      earlier.read(
          directory,
          row -> {
            RocksMachine.limitPendingChanges(database);
            database.put(Transaction.stored(row.key()), row.value().clone());
          });
    } catch (IOException | RuntimeException | Error failure) {
      database.abandon(failure);
      throw failure;
    }
  }

  /** Captures the rows for a checkpoint of the earlier machine. */
  Checkpoint.Snapshot capture(RocksDatabase database) {
    RocksSnapshot snapshot = database.snapshot();
    return new Checkpoint.Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        Iterable<List<Row>> pages = () -> pages(snapshot).iterator();
        Iterable<Row> rows =
            Iterables.transform(Iterables.concat(pages), MachineReplacement::withoutPrefix);
        try {
          earlier.write(rows, directory);
          requireComplete(rows, directory);
        } catch (UncheckedIOException failure) {
          throw requireNonNull(failure.getCause());
        }
      }

      @Override
      public void close() {
        snapshot.close();
      }
    };
  }

  /** Reads a checkpoint back, and compares the sums of the hashes of the rows. Rule C25. */
  private void requireComplete(Iterable<Row> rows, Path directory) throws IOException {
    LongAdder difference = new LongAdder();
    rows.forEach(row -> difference.add(hashOf(row)));
    earlier.read(directory, row -> difference.add(-hashOf(row)));
    if (difference.sum() != 0) {
      throw new IOException(
          earlier.getClass().getName() + " reads other rows from a checkpoint than it has written");
    }
  }

  private static long hashOf(Row row) {
    return Hashing.murmur3_128()
        .newHasher()
        .putInt(row.key().length)
        .putBytes(row.key())
        .putBytes(row.value())
        .hash()
        .asLong();
  }

  private static Stream<List<Row>> pages(RocksSnapshot snapshot) {
    return Stream.iterate(
        snapshot.page(Transaction.FIRST, Transaction.END, PAGE_ROWS),
        page -> !page.isEmpty(),
        page ->
            snapshot.page(Keys.after(page.get(page.size() - 1).key()), Transaction.END, PAGE_ROWS));
  }

  private static Row withoutPrefix(Row stored) {
    byte[] key = stored.key();
    return new Row(Arrays.copyOfRange(key, Transaction.FIRST.length, key.length), stored.value());
  }
}
