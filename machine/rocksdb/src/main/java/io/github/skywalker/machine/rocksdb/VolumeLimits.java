package io.github.skywalker.machine.rocksdb;

import com.google.common.primitives.Longs;
import java.nio.file.Path;
import org.rocksdb.Options;

/**
 * Scales the files and compactions of a database to its volume. With the defaults of RocksDB, the
 * backlog and a single compaction can each take gigabytes.
 *
 * @param bytes the capacity of the volume
 */
record VolumeLimits(long bytes) {
  static VolumeLimits of(Path directory) {
    long bytes = directory.toFile().getTotalSpace();
    return new VolumeLimits(bytes > 0 ? bytes : Long.MAX_VALUE);
  }

  /** Returns the size of a table; the default of RocksDB from a volume of 16 GiB on. */
  long tableBytes() {
    return Longs.constrainToRange(bytes / 256, 1 << 20, 64 << 20);
  }

  /** Returns the size of the tables that a compaction should not exceed. */
  long compactionBytes() {
    return 10 * tableBytes();
  }

  /** Returns the size from which the changes of several instances are written. */
  long batchBytes() {
    return tableBytes() / 16;
  }

  long baseLevelBytes() {
    return 4 * tableBytes();
  }

  /** Returns the free space into which any compaction fits. */
  long ampleBytes() {
    return Math.min(bytes / 2, 8L << 30);
  }

  Options applyTo(Options options) {
    return options
        .setWriteBufferSize(Math.min(options.writeBufferSize(), tableBytes()))
        .setTargetFileSizeBase(tableBytes())
        .setMaxBytesForLevelBase(baseLevelBytes())
        .setMaxCompactionBytes(compactionBytes());
  }
}
