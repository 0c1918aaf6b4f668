package io.github.skywalker.examples.journey.store;

import com.google.common.base.Throwables;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import com.google.common.primitives.Longs;
import io.github.skywalker.paxos.DataPaths;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.CompressionType;
import org.rocksdb.Filter;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteBufferManager;
import org.rocksdb.WriteOptions;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The options of RocksDB. All databases of the process share one block cache, which also accounts
 * for their indexes, filters and write buffers. Thread: any.
 */
final class Rocks {
  private static final Logger log = LoggerFactory.getLogger(Rocks.class);

  private static @Nullable Rocks shared;

  /**
   * Writes skip the log of RocksDB, because the log of the group makes them durable. They fail
   * instead of stalling, because a stall on a full disk could be neither reported nor ended.
   */
  final WriteOptions writes = new WriteOptions().setDisableWAL(true).setNoSlowdown(true);

  final FlushOptions backgroundFlush =
      new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true);

  /** Without the permission to stall writes, a flush would first wait for compactions. */
  final FlushOptions waitingFlush =
      new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true);

  private final Cache cache = new LRUCache(MemoryBudget.NATIVE_BYTES, 2, false, 0.5);
  private final Filter filter = new BloomFilter(10);

  /** It must not stall writes: with several databases, a stall can last forever. */
  private final WriteBufferManager buffers =
      new WriteBufferManager(MemoryBudget.NATIVE_BYTES / 2, cache, false);

  private Rocks() {}

  /**
   * Returns the options of this process. The first call loads the native library.
   *
   * @param library a directory that keeps the library between starts; null for a temporary file
   */
  static synchronized Rocks shared(@Nullable Path library) throws IOException {
    if (shared == null) {
      load(library);
      shared = new Rocks();
    }
    return shared;
  }

  /** Returns the options for one of {@code groups} databases. The caller closes them. */
  Options options(int groups) {
    BlockBasedTableConfig tables =
        new BlockBasedTableConfig()
            .setBlockCache(cache)
            .setFilterPolicy(filter)
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true)
            .setIndexType(IndexType.kTwoLevelIndexSearch)
            .setPartitionFilters(true);
    long bufferBytes = Longs.constrainToRange(MemoryBudget.NATIVE_BYTES / 4, 4 << 20, 64 << 20);
    return new Options()
        .setCreateIfMissing(true)
        .setTableFormatConfig(tables)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setWriteBufferManager(buffers)
        .setWriteBufferSize(bufferBytes)
        .setArenaBlockSize(256 << 10)
        .setMemtablePrefixBloomSizeRatio(0.02)
        .setMemtableWholeKeyFiltering(true)
        .setMemtableMaxRangeDeletions(256)
        .setMaxOpenFiles(Math.max(32, 1024 / groups))
        .setAllowFAllocate(false)
        .setAvoidFlushDuringShutdown(true) // That flush would wait for compactions.
        .setInfoLogLevel(InfoLogLevel.ERROR_LEVEL)
        .setKeepLogFileNum(1)
        .setMaxLogFileSize(1 << 20)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
  }

  private static void load(@Nullable Path library) throws IOException {
    try {
      if (library == null || !loadFrom(library)) {
        RocksDB.loadLibrary();
      }
    } catch (LinkageError | RuntimeException failure) {
      throw new IOException(
          "The native library of RocksDB cannot be loaded: "
              + Throwables.getRootCause(failure).getMessage()
              + ". Name a directory that allows executable files in ROCKSDB_SHAREDLIB_DIR, or one"
              + " with a library for this processor in -Djava.library.path.",
          failure);
    }
  }

  /**
   * Keeps the library in a directory, because a killed process leaves its temporary files behind.
   */
  private static boolean loadFrom(Path directory) {
    URL packed = RocksDB.class.getResource("/" + Environment.getJniLibraryFileName("rocksdb"));
    try {
      if (packed == null || !(packed.openConnection() instanceof JarURLConnection jar)) {
        return false;
      }
      DataPaths.create(directory);
      Path file = directory.resolve(Environment.getJniLibraryFileName("rocksdbjni"));
      if (!Files.exists(file)
          || MoreFiles.asByteSource(file).hash(Hashing.crc32()).padToLong()
              != jar.getJarEntry().getCrc()) {
        try (InputStream in = jar.getInputStream()) {
          Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
        }
      }
      RocksDB.loadLibrary(List.of(directory.toAbsolutePath().toString()));
      return true;
    } catch (IOException | UnsatisfiedLinkError unusable) {
      log.info(
          "Loading RocksDB from a temporary file instead of {}: {}",
          directory,
          unusable.toString());
      return false;
    }
  }
}
