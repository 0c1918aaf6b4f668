package io.github.skywalker.machine.rocksdb;

import com.google.common.primitives.Longs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All records of a small database that is closed, for a digest. A normal opening writes and syncs
 * several files, and closes another database. This reading changes no file, and needs no place
 * among the {@link OpenDatabases}. Not thread-safe.
 */
final class SmallState {
  private static final Logger log = LoggerFactory.getLogger(SmallState.class);

  /** The most bytes in the files, and in the changes. The reading delays commands. */
  static final int MAX_BYTES = 256 << 10;

  private static final int RECORD_OVERHEAD = 128;

  private final NavigableMap<byte[], byte[]> records = new TreeMap<>(Arrays::compareUnsigned);

  /**
   * Reads the files of a database that stays closed meanwhile.
   *
   * @param instance the last one in the files
   * @return null if they are too large, or have any flaw. A normal opening reports the flaw.
   */
  static @Nullable SmallState read(Path directory, Budget budget, long instance) {
    try (NativePath path = NativePath.of(directory);
        Options options = budget.options();
        ReadOptions reading =
            new ReadOptions()
                .setFillCache(false)
                .setMaxSkippableInternalKeys(MAX_BYTES / RECORD_OVERHEAD);
        RocksDB db = RocksDB.openReadOnly(options, path.toString());
        RocksIterator disk = db.newIterator(reading)) {
      SmallState state = new SmallState();
      long bytes = 0;
      for (disk.seekToFirst(); disk.isValid(); disk.next()) {
        byte[] key = disk.key();
        bytes += (long) RECORD_OVERHEAD + key.length + disk.value(new byte[0]);
        if (bytes > MAX_BYTES) {
          return null;
        }
        state.records.put(key, disk.value());
      }
      disk.status();
      byte[] applied = state.records.get(RocksFiles.APPLIED);
      return Arrays.equals(applied, Longs.toByteArray(instance)) ? state : null;
    } catch (IOException | RocksDBException failure) {
      log.debug("The database {} is opened for a digest", directory, failure);
      return null;
    }
  }

  /** Returns the rows of a {@link RocksMachine} after further changes. */
  NavigableMap<byte[], byte[]> rowsAfter(Changes changes) {
    changes.ranges().forEach(range -> records.subMap(range.from(), range.to()).clear());
    changes.records().forEach(change -> records.compute(change.key, (_, _) -> change.value));
    return records.subMap(Transaction.FIRST, true, Transaction.END, false);
  }
}
