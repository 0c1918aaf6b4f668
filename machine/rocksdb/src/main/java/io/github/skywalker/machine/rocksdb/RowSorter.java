package io.github.skywalker.machine.rocksdb;

import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.VectorMemTableConfig;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Sorts the rows of several groups in a temporary database. It never compacts, so each row is
 * written once, and an iterator merges the files. Not thread-safe.
 */
final class RowSorter implements AutoCloseable {
  private static final int GROUP_BYTES = 2;
  private static final int BATCH_BYTES = 256 << 10;
  private static final int BUFFER_BYTES = 64 << 20;

  /** One buffer takes rows while the others are sorted and written. */
  private static final int BUFFERS = 3;

  private static final int BLOCK_BYTES = 64 << 10;

  private final NativePath path;
  private final Options options;
  private final RocksDB db;
  private final WriteOptions unlogged;
  private final WriteBatch batch;
  private long batchBytes;

  RowSorter(Path directory) throws IOException {
    this.path = NativePath.of(directory);
    this.options =
        new Options()
            .setCreateIfMissing(true)
            .setDisableAutoCompactions(true)
            .setLevel0SlowdownWritesTrigger(Integer.MAX_VALUE)
            .setLevel0StopWritesTrigger(Integer.MAX_VALUE)
            .setAllowConcurrentMemtableWrite(false)
            .setMemTableConfig(new VectorMemTableConfig())
            .setWriteBufferSize(BUFFER_BYTES)
            .setMaxWriteBufferNumber(BUFFERS)
            .setMaxBackgroundJobs(4 * (BUFFERS - 1)) // A quarter of the jobs are flushes.
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            .setTableFormatConfig(
                new BlockBasedTableConfig().setBlockSize(BLOCK_BYTES).setNoBlockCache(true))
            .setAllowFAllocate(false)
            .setAvoidFlushDuringShutdown(true)
            .setInfoLogLevel(InfoLogLevel.ERROR_LEVEL);
    try {
      this.db = RocksDB.open(options, path.toString());
    } catch (RocksDBException failure) {
      options.close();
      path.close();
      throw new IOException(directory + " cannot be written: " + failure.getMessage(), failure);
    }
    this.unlogged = new WriteOptions().setDisableWAL(true);
    this.batch = new WriteBatch();
  }

  void put(int group, byte[] key, byte[] value) throws RocksDBException {
    byte[] sorted = Arrays.copyOf(prefixOf(group), GROUP_BYTES + key.length);
    System.arraycopy(key, 0, sorted, GROUP_BYTES, key.length);
    batch.put(sorted, value);
    batchBytes += sorted.length + value.length;
    if (batchBytes >= BATCH_BYTES) {
      writeBatch();
    }
  }

  private static byte[] prefixOf(int group) {
    return new byte[] {(byte) (group >> Byte.SIZE), (byte) group};
  }

  private void writeBatch() throws RocksDBException {
    db.write(unlogged, batch);
    batch.clear();
    batchBytes = 0;
  }

  /** Ends the input. */
  void sort() throws RocksDBException {
    writeBatch();
    try (FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
      db.flush(waiting);
    }
  }

  /** Passes on the last value of each key of a group, in ascending order. */
  void read(int group, StateWriter to) throws RocksDBException {
    byte[] prefix = prefixOf(group);
    try (ReadOptions once = new ReadOptions().setFillCache(false);
        RocksIterator rows = db.newIterator(once)) {
      for (rows.seek(prefix); rows.isValid(); rows.next()) {
        byte[] key = rows.key();
        if (key[0] != prefix[0] || key[1] != prefix[1]) {
          break;
        }
        to.add(new Row(Arrays.copyOfRange(key, GROUP_BYTES, key.length), rows.value()));
      }
      rows.status();
    }
  }

  /** A second call does nothing. */
  @Override
  public void close() {
    batch.close();
    unlogged.close();
    db.close();
    options.close();
    path.close();
  }
}
