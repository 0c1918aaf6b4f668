package io.github.skywalker.storage.index;

import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.util.Descriptors;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.PrivateFiles;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.iq80.leveldb.CompressionType;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBFactory;
import org.iq80.leveldb.DBIterator;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.WriteBatch;
import org.iq80.leveldb.impl.Iq80DBFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A segment index in LevelDB. Writes are not synced. After the first error, the index refuses all
 * calls, and the journal continues without it.
 *
 * <p>The index uses the Java port without mapped files, so a full disk causes only an exception.
 * The native library always maps the files that it writes, and a full disk ends its process.
 *
 * <p>Compactions run only within the calls that write. Otherwise the Java port would delete tables
 * that a read still needs, repeat a failed compaction endlessly, and block writes meanwhile.
 */
public final class LevelDbIndex implements SegmentIndex {

  private static final byte ENTRY = 'e';
  private static final byte SUMMARY = 's';

  /** The maximum number of files that LevelDB keeps open. LevelDB accepts no lower number. */
  private static final int MAX_OPEN_FILES = 74;

  /** The system property that tells the Java port whether to map its files into memory. */
  private static final String MAPS_FILES = "leveldb.mmap";

  /** The maximum number of entries in one write. */
  private static final int MAX_PUT_ENTRIES = 1000;

  /** The disk space that LevelDB may use during a write, for its log, tables and manifest. */
  static final long MIN_RESERVE_BYTES = 32 << 20;

  private static final Logger log = LoggerFactory.getLogger(LevelDbIndex.class);

  static {
    // The jars of LevelDB have no module names, so some builds put them on the class path.
    Module own = LevelDbIndex.class.getModule();
    own.addReads(LevelDbIndex.class.getClassLoader().getUnnamedModule());
  }

  private final Path directory;
  private final long reserveBytes;
  private final @Nullable DB db;
  private boolean failed;
  private boolean closed;

  private LevelDbIndex(Path directory, long reserveBytes, @Nullable DB db) {
    this.directory = directory;
    this.reserveBytes = reserveBytes;
    this.db = db;
    this.failed = db == null;
  }

  /**
   * Opens the index. Creates a new one if the existing one cannot be read. If the disk is full, or
   * LevelDB cannot run, returns an index that refuses all calls.
   *
   * @param directory the directory of the database; nothing else may use it
   * @param reserveBytes the free disk space in bytes below which the index is not written; at least
   *     32 MiB is used
   */
  public static LevelDbIndex open(Path directory, long reserveBytes) throws IOException {
    long reserve = Math.max(reserveBytes, MIN_RESERVE_BYTES);
    PrivateFiles.createDirectories(directory);
    long usable = FileDisk.usableBytesAt(directory);
    if (usable < reserve) {
      log.warn(
          "The index in {} is not used, because only {} bytes are free on the disk.",
          directory,
          usable);
      return new LevelDbIndex(directory, reserve, null);
    }
    try {
      return new LevelDbIndex(directory, reserve, openOrCreate(directory));
    } catch (IOException | RuntimeException | LinkageError | AssertionError | InternalError e) {
      if (e instanceof Exception && Descriptors.areExhausted()) {
        throw Descriptors.explain(directory, new IOException(ExceptionText.rawMessage(e), e));
      }
      log.warn(
          "The index in {} is not used, because LevelDB cannot run ({}). The log needs more"
              + " memory.",
          directory,
          e.toString());
      return new LevelDbIndex(directory, reserve, null);
    }
  }

  private static DB openOrCreate(Path directory) throws IOException {
    try {
      TableChecksums.verify(directory);
      return openDatabase(directory);
    } catch (IOException | RuntimeException e) {
      if (Descriptors.areExhausted()) {
        throw e;
      }
      log.warn(
          "The index in {} cannot be read. Creating a new one. The error was: {}",
          directory,
          ExceptionText.rawMessage(e));
      deleteAll(directory);
      return openDatabase(directory);
    }
  }

  /** Returns a database whose compactions are suspended. */
  private static DB openDatabase(Path directory) throws IOException {
    Options options =
        new Options()
            .createIfMissing(true)
            .maxOpenFiles(MAX_OPEN_FILES)
            .compressionType(CompressionType.NONE);
    if (Descriptors.areExhausted()) { // If the Java port lacks one, it leaks its lock and files.
      throw new IOException("too few file descriptors are free");
    }
    DB db = javaPort().open(directory.toFile(), options);
    try {
      suspendCompactions(db);
      useDaemonThread(db);
      compact(db, directory);
      return db;
    } catch (IOException | RuntimeException | InternalError e) {
      close(db);
      throw e;
    }
  }

  /**
   * Replaces the thread for compactions by a daemon, like all threads of a node. The Java port has
   * no option for this. Compactions are suspended before and after the call.
   */
  private static void useDaemonThread(DB db) throws IOException {
    ExecutorService original;
    try {
      Field executor = db.getClass().getDeclaredField("compactionExecutor");
      executor.setAccessible(true);
      original = (ExecutorService) executor.get(db);
      ThreadFactory daemons = Thread.ofPlatform().name("leveldb-compaction").daemon().factory();
      executor.set(db, Executors.newSingleThreadExecutor(daemons));
    } catch (ReflectiveOperationException e) {
      throw new IOException("This version of LevelDB is not supported", e);
    }
    original.shutdown();
    db.resumeCompactions();
    try {
      original.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The next call throws.
    }
    suspendCompactions(db);
  }

  /**
   * Runs the compactions that are due, one at a time, until one fails or the files stay the same.
   * The next write then does not wait for a compaction.
   */
  private static void compact(DB db, Path directory) throws IOException {
    Map<Path, Long> before;
    Map<Path, Long> after = fileSizes(directory);
    do {
      before = after;
      db.resumeCompactions();
      suspendCompactions(db);
      db.getProperty(""); // Throws the failure of the compaction.
      after = fileSizes(directory);
    } while (!after.equals(before));
  }

  /** Waits for the compaction that is scheduled, and holds back later ones. */
  private static void suspendCompactions(DB db) throws IOException {
    try {
      db.suspendCompactions();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("Interrupted while waiting for a compaction", e);
    }
  }

  private static Map<Path, Long> fileSizes(Path directory) throws IOException {
    Map<Path, Long> sizes = new HashMap<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        sizes.put(file, Files.size(file));
      }
    }
    return sizes;
  }

  private static void close(DB db) throws IOException {
    db.resumeCompactions(); // Closing waits for the scheduled compaction.
    db.close();
  }

  /**
   * Deletes the files of the database. After a failed start, the Java port still has its lock file
   * open, and Windows refuses to delete that file. It is deleted last, so that the next process
   * finds no damaged files.
   */
  private static void deleteAll(Path directory) throws IOException {
    Path lock = directory.resolve("LOCK");
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(directory, file -> !file.equals(lock))) {
      for (Path file : files) {
        DurableFiles.deleteTree(new FileDisk(), file);
      }
    }
    Files.deleteIfExists(lock);
  }

  @Override
  public synchronized void put(long segment, List<Entry> entries, byte[] summary)
      throws IOException {
    DB db = usable();
    checkRoom();
    try {
      write(db, entries, (batch, each) -> batch.put(entryKey(segment, each.group()), each.bytes()));
      db.put(summaryKey(segment), summary);
      compact(db, directory);
    } catch (IOException | RuntimeException | InternalError e) {
      throw failure(e);
    }
  }

  /** Makes a change for each item, in batches of bounded size, and compacts after each batch. */
  private <T> void write(DB db, List<T> items, BiConsumer<WriteBatch, T> change)
      throws IOException {
    for (int from = 0; from < items.size(); from += MAX_PUT_ENTRIES) {
      try (WriteBatch batch = db.createWriteBatch()) {
        items
            .subList(from, Math.min(items.size(), from + MAX_PUT_ENTRIES))
            .forEach(item -> change.accept(batch, item));
        db.write(batch);
      }
      compact(db, directory);
    }
  }

  @Override
  public synchronized byte @Nullable [] entry(long segment, int group) throws IOException {
    return get(entryKey(segment, group));
  }

  @Override
  public synchronized byte @Nullable [] summary(long segment) throws IOException {
    return get(summaryKey(segment));
  }

  private byte @Nullable [] get(byte[] key) throws IOException {
    DB db = usable();
    try {
      return db.get(key);
    } catch (RuntimeException | InternalError e) {
      throw failure(e);
    }
  }

  @Override
  public synchronized List<Long> segments() throws IOException {
    DB db = usable();
    try {
      return keysFrom(db, new byte[] {SUMMARY}).stream()
          .takeWhile(key -> key.length == 1 + Long.BYTES)
          .map(key -> ByteBuffer.wrap(key).getLong(1))
          .toList();
    } catch (RuntimeException | InternalError e) {
      throw failure(e);
    }
  }

  @Override
  public synchronized void remove(long segment) throws IOException {
    DB db = usable();
    checkRoom();
    byte[] prefix = Arrays.copyOf(entryKey(segment, 0), 1 + Long.BYTES);
    try {
      List<byte[]> keys = keysFrom(db, prefix);
      keys.addFirst(summaryKey(segment));
      write(db, keys, WriteBatch::delete);
    } catch (IOException | RuntimeException | InternalError e) {
      throw failure(e);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    DB open = db;
    boolean before = closed;
    closed = true;
    try {
      if (!before && open != null) {
        close(open);
      }
    } catch (RuntimeException | InternalError e) {
      throw failure(e);
    }
  }

  private DB usable() throws IOException {
    DB open = db;
    if (closed || failed || open == null) {
      throw new IOException(
          "The index in "
              + directory
              + (closed ? " is closed." : " is not used any more after an error."));
    }
    return open;
  }

  private void checkRoom() throws IOException {
    long usable = FileDisk.usableBytesAt(directory);
    if (usable < reserveBytes) {
      throw new IOException(
          "The index in "
              + directory
              + " is not written, because only "
              + usable
              + " bytes are free on the disk.");
    }
  }

  /**
   * Creates the exception for a failed call. The Java port throws any {@link RuntimeException} if
   * its files are damaged, and an {@link InternalError} if it has mapped a file on a full disk.
   */
  private IOException failure(Throwable e) {
    failed = true;
    return new IOException(
        "The index in " + directory + " failed: " + ExceptionText.rawMessage(e), e);
  }

  /** Collects the keys with a prefix, because a compaction can delete the tables of an iterator. */
  private static List<byte[]> keysFrom(DB db, byte[] prefix) throws IOException {
    List<byte[]> keys = new ArrayList<>();
    try (DBIterator iterator = db.iterator()) {
      iterator.seek(prefix);
      while (iterator.hasNext()
          && Arrays.equals(Arrays.copyOf(iterator.peekNext().getKey(), prefix.length), prefix)) {
        keys.add(iterator.next().getKey());
      }
    }
    return keys;
  }

  private static byte[] entryKey(long segment, int group) {
    return ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES)
        .put(ENTRY)
        .putLong(segment)
        .putInt(group)
        .array();
  }

  private static byte[] summaryKey(long segment) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(SUMMARY).putLong(segment).array();
  }

  /**
   * Returns the Java port. It does not map files into memory, unless this process has used it
   * before or sets the system property {@code leveldb.mmap}.
   */
  private static synchronized DBFactory javaPort() {
    if (System.getProperty(MAPS_FILES) != null) {
      return Iq80DBFactory.factory;
    }
    System.setProperty(MAPS_FILES, "false");
    try {
      return Iq80DBFactory.factory; // The first use of the class reads the property.
    } finally {
      System.clearProperty(MAPS_FILES);
    }
  }
}
