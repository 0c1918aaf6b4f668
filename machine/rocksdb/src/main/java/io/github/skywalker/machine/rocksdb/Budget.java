package io.github.skywalker.machine.rocksdb;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.github.skywalker.machine.space.CompactionPlan;
import io.github.skywalker.machine.space.MachineShare;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Filter;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.WriteBufferManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory, threads and open files that the databases of an engine share, and the options of
 * RocksDB that follow from them. A quarter of the memory is the {@link RowCache}. The rest is one
 * block cache, which also accounts for all indexes, filters and write buffers. Thread: any.
 */
final class Budget {
  private static final Logger log = LoggerFactory.getLogger(Budget.class);

  /** RocksDB raises a lower limit of open files to this number. */
  static final int MIN_FILES_PER_DATABASE = 20;

  /** The memory that an open database may need for itself, beside the shared cache. */
  private static final int BYTES_PER_DATABASE = 256 << 10;

  private static final int MAX_FILES_PER_DATABASE = 1024;
  private static final int COMMIT_CHECK_MILLIS = 1000;
  private static final int COUNT_MILLIS = 1000;

  /** An idle engine with ample space omits so many checks in a row. Each visits all databases. */
  private static final int RESTING_CHECKS = 20;

  private static final long MAX_DEFERRED_BYTES = 16 << 20;
  private static final int MAX_WRITERS = 16;
  private static final int IDLE_THREAD_SECONDS = 2;

  /**
   * The write buffers of this many databases have a filter and large blocks. Both take memory even
   * in a buffer with one record.
   */
  private static final int FAST_DATABASES = 16;

  /** Tables go to the disk in such parts, so that no sync of the log waits behind a whole one. */
  private static final int SYNCED_BYTES = 512 << 10;

  private static final int LARGE_BLOCK_BYTES = 256 << 10;
  private static final int SMALL_BLOCK_BYTES = 4 << 10;

  /**
   * Runs writes and flushes in the background. If all threads are busy, the caller runs its task,
   * so that a database never waits for another one.
   */
  final Executor writers =
      new ThreadPoolExecutor(
          0,
          MAX_WRITERS,
          IDLE_THREAD_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          daemons("rocksdb-writer-%d"),
          new ThreadPoolExecutor.CallerRunsPolicy());

  /**
   * Waits for the compactions of {@link Tombstones} and {@link SpaceControl}. Each queues at most
   * one for each database.
   */
  final Executor compactions =
      new ThreadPoolExecutor(
          0,
          1,
          IDLE_THREAD_SECONDS,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          daemons("rocksdb-compaction-%d"));

  final OpenDatabases places;
  final RowChecks rowChecks = new RowChecks(this::isShortOfSpace);
  final CommitBudget commits;
  final RowCache rows;
  final BackgroundRate background;

  /** It has two threads, because a commit can wait for the check of the space. */
  private final ScheduledExecutorService timer =
      Executors.newScheduledThreadPool(2, daemons("rocksdb-timer-%d"));

  private final long memoryBytes;
  private final int threads;
  private final int openFiles;
  private final Cache cache;
  private final Filter filter = new BloomFilter(10);
  private final WriteBufferManager buffers;
  private final Set<RocksFiles> databases = ConcurrentHashMap.newKeySet();
  private final Map<MachineShare, SharedVolume> volumes = new ConcurrentHashMap<>();
  private final AtomicLong writtenSinceCheck = new AtomicLong();

  /** The size from which write buffers are flushed. It is less while a volume is nearly full. */
  private volatile long bufferLimit;

  /** The checks of the space that are still omitted, unless there is a write. Thread: the timer. */
  private int restingChecks;

  private volatile int filesPerDatabase;
  private volatile boolean isStopping;

  /** Guarded by {@code this}. */
  private boolean closed;

  /** The native library must be loaded. */
  Budget(long memoryBytes, int threads, int openFiles, boolean compactionsYield) {
    this.background = new BackgroundRate(compactionsYield);
    this.memoryBytes = memoryBytes;
    this.threads = threads;
    this.openFiles = openFiles;
    this.places =
        new OpenDatabases(Ints.saturatedCast(memoryBytes / BYTES_PER_DATABASE), openFiles);
    this.rows = new RowCache(memoryBytes / 4);
    this.cache = new LRUCache(memoryBytes - memoryBytes / 4, 2, false, 0.5);
    // It must not stall writes: with several databases, a stall can last forever.
    this.buffers = new WriteBufferManager(memoryBytes / 2, cache, false);
    this.bufferLimit = maxBufferBytes();
    this.filesPerDatabase = shareOfFiles(1);
    this.commits = new CommitBudget(Math.min(MAX_DEFERRED_BYTES, memoryBytes / 8));
    repeat("check the free space", CompactionPlan.CHECK_MILLIS, this::checkSpace);
    repeat("commit old changes", COMMIT_CHECK_MILLIS, commits::commitOld);
    repeat("count the tables", COUNT_MILLIS, this::checkFiles);
    repeat(
        "check the rows",
        RowChecks.PERIOD.toMillis(),
        () -> rowChecks.startRound(round -> daemons("rocksdb-check").newThread(round).start()));
  }

  /** Runs a task periodically until the engine closes. Logs the first of consecutive failures. */
  void repeat(String purpose, long millis, Runnable task) {
    AtomicBoolean isFailing = new AtomicBoolean();
    Runnable guarded =
        () -> {
          try {
            task.run();
            isFailing.set(false);
          } catch (RuntimeException | Error failure) { // It would end the repetition.
            if (!isFailing.getAndSet(true)) {
              log.error("The RocksDB engine cannot {}, and keeps trying", purpose, failure);
            }
          }
        };
    var _ = timer.scheduleWithFixedDelay(guarded, millis, millis, TimeUnit.MILLISECONDS);
  }

  /** Returns the volume of an existing directory. */
  SharedVolume volumeOf(Path directory) throws IOException {
    VolumeLimits limits = VolumeLimits.of(directory);
    return volumes.computeIfAbsent(
        MachineShare.of(directory), share -> new SharedVolume(limits, share));
  }

  private void checkSpace() {
    if (restingChecks > 0 && !background.hasWrites()) {
      restingChecks--;
      return;
    }
    long limit = Long.MAX_VALUE;
    for (Map.Entry<SharedVolume, List<RocksFiles>> each :
        databases.stream().collect(Collectors.groupingBy(database -> database.volume)).entrySet()) {
      List<RocksFiles> onVolume = each.getValue();
      // The directory of a database may just have been deleted.
      long free =
          onVolume.stream()
              .mapToLong(RocksFiles::freeBytes)
              .filter(bytes -> bytes > 0)
              .findFirst()
              .orElse(0);
      each.getKey().check(onVolume, free);
      limit = Math.min(limit, each.getKey().bufferLimit(free));
    }
    bufferLimit = Math.min(maxBufferBytes(), limit);
    commits.limitTo(limit / 2);
    long worked =
        background.check(
            databases.stream().mapToInt(RocksFiles::backlogTables).max().orElse(0),
            limit != Long.MAX_VALUE,
            volumes.keySet().stream().mapToDouble(MachineShare::compactionSpeed).min().orElse(1));
    if (worked > 0) {
      volumes.keySet().forEach(share -> share.compacted(worked));
    }
    boolean rests =
        worked == 0
            && limit == Long.MAX_VALUE
            && background.hasNoRecentWrites()
            && volumes.values().stream().noneMatch(SharedVolume::isDeletedSpaceWanted);
    restingChecks = rests ? RESTING_CHECKS : 0;
  }

  private void checkFiles() {
    places.countTables();
    databases.forEach(RocksFiles::adoptFileLimit);
  }

  /** Returns the tables that RocksDB keeps open with a limit of open files. */
  static int openTables(int files) {
    return files - 10;
  }

  private boolean isShortOfSpace() {
    return bufferLimit < maxBufferBytes();
  }

  private long maxBufferBytes() {
    return memoryBytes / 16 * 5;
  }

  private static ThreadFactory daemons(String names) {
    return new ThreadFactoryBuilder().setDaemon(true).setNameFormat(names).build();
  }

  /** Returns the options for one more database. The caller closes them. */
  synchronized Options options() throws IOException {
    requireOpen();
    BlockBasedTableConfig tables =
        new BlockBasedTableConfig()
            .setFormatVersion(RocksVersion.TABLE_FORMAT)
            .setBlockCache(cache)
            .setFilterPolicy(filter)
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true)
            .setIndexType(IndexType.kTwoLevelIndexSearch)
            .setPartitionFilters(true);
    boolean isFast = databases.size() < FAST_DATABASES;
    return withTableChecksums()
        .setCreateIfMissing(true)
        .setTableFormatConfig(tables)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setWriteBufferManager(buffers)
        .setWriteBufferSize(Longs.constrainToRange(memoryBytes / 4, 4 << 20, 64 << 20))
        .setArenaBlockSize(isFast ? LARGE_BLOCK_BYTES : SMALL_BLOCK_BYTES)
        .setMemtablePrefixBloomSizeRatio(isFast ? 0.02 : 0)
        .setMemtableWholeKeyFiltering(true)
        .setMemtableMaxRangeDeletions(256)
        .setMaxBackgroundJobs(threads)
        .setRateLimiter(background.limiter)
        .setBytesPerSync(SYNCED_BYTES)
        // WriteDelay slows writes down. RocksDB would refuse them all from its own threshold on.
        .setLevel0SlowdownWritesTrigger(CompactionPace.STOPPING_TABLES)
        .setLevel0StopWritesTrigger(CompactionPace.STOPPING_TABLES)
        .setSoftPendingCompactionBytesLimit(CompactionPace.STOPPING_BYTES)
        .setHardPendingCompactionBytesLimit(CompactionPace.STOPPING_BYTES)
        .setMaxOpenFiles(filesPerDatabase)
        .setMaxFileOpeningThreads(1) // Otherwise each opening starts 15 threads for a few tables.
        .setTableCacheNumshardbits(0) // Each shard would round its part of the limit up.
        .setAllowFAllocate(false)
        .setAvoidFlushDuringShutdown(true) // That flush would wait for compactions.
        .setInfoLogLevel(InfoLogLevel.ERROR_LEVEL)
        // Each checkpoint copies this file. RocksDB raises the limit for a large database.
        .setMaxManifestFileSize(32 << 10)
        .setKeepLogFileNum(1)
        .setMaxLogFileSize(1 << 20)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
  }

  /** Makes RocksDB compute the CRC32C of each table that it writes. The option has no setter. */
  private static Options withTableChecksums() {
    Properties text = new Properties();
    text.setProperty("file_checksum_gen_factory", "FileChecksumGenCrc32cFactory");
    try (DBOptions database = requireNonNull(DBOptions.getDBOptionsFromProps(text));
        ColumnFamilyOptions family = new ColumnFamilyOptions()) {
      return new Options(database, family);
    }
  }

  private void requireOpen() throws IOException {
    if (closed) {
      throw new RocksFailure(RocksFailure.Kind.OTHER, "its engine is closed", null);
    }
  }

  /** Adds a database that has been opened, and divides the open files anew. */
  void add(RocksFiles database) throws IOException {
    synchronized (this) {
      requireOpen();
      databases.add(database);
      int share = shareOfFiles(databases.size());
      // A change writes a file in each large database, so a share grows only in large steps.
      if (share >= filesPerDatabase && share < 4 * filesPerDatabase) {
        return;
      }
      filesPerDatabase = share;
    }
    databases.forEach(RocksFiles::adoptFileLimit);
  }

  void remove(RocksFiles database) {
    databases.remove(database);
  }

  /** The share changes only when the number of databases passes a power of two. */
  private int shareOfFiles(int count) {
    int share = openFiles / Integer.highestOneBit(2 * count - 1);
    return Ints.constrainToRange(share, MIN_FILES_PER_DATABASE, MAX_FILES_PER_DATABASE);
  }

  int filesPerDatabase() {
    return filesPerDatabase;
  }

  /** Counts a write, and checks the write buffers after each fifth of their limit. */
  void onWritten(long bytes) {
    background.onWritten(bytes);
    long written = writtenSinceCheck.addAndGet(Math.max(bytes, SMALL_BLOCK_BYTES));
    if (written > bufferLimit / 5 && writtenSinceCheck.compareAndSet(written, 0)) {
      flushLargestBuffers();
    }
  }

  /**
   * Keeps the write buffers below seven sixteenths of the memory. Above that, RocksDB flushes each
   * database that receives a write, however small its buffer is, and idle databases keep theirs.
   */
  private void flushLargestBuffers() {
    record Buffer(RocksFiles database, long bytes) {}
    List<Buffer> largestFirst =
        databases.stream()
            .map(database -> new Buffer(database, database.bufferBytes()))
            .sorted(Comparator.comparingLong(Buffer::bytes).reversed())
            .toList();
    long excess = largestFirst.stream().mapToLong(Buffer::bytes).sum() - bufferLimit;
    for (int i = 0; excess > 0; i++) {
      largestFirst.get(i).database().writer.releaseBuffer();
      excess -= largestFirst.get(i).bytes();
    }
  }

  void beginStop() {
    isStopping = true;
  }

  boolean isStopping() {
    return isStopping;
  }

  /** Closes the databases that are still open, and frees the memory. */
  void close() {
    beginStop();
    synchronized (this) {
      closed = true;
    }
    timer.shutdown();
    rowChecks.close();
    commits.finish();
    databases.forEach(RocksFiles::close);
    background.close();
    buffers.close();
    filter.close();
    cache.close();
    rows.close();
  }
}
