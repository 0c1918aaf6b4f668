package io.github.skywalker.machine.rocksdb;

import java.io.IOException;
import java.util.OptionalLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the RocksDB of one database when a call needs it, and closes it when another database needs
 * its place among the {@link OpenDatabases}. Thread: any.
 */
final class DatabaseHandle {
  private static final Logger log = LoggerFactory.getLogger(DatabaseHandle.class);

  /** A call that needs the open database. */
  interface Use<T extends @Nullable Object> {
    T run(RocksFiles db) throws IOException;
  }

  /** Opens the files of a database. */
  interface Opening {
    RocksFiles open() throws IOException;
  }

  /** The result of {@link #closeIfIdle}. */
  enum Yield {
    CLOSED,
    IN_USE,
    FAILED
  }

  private final DatabaseFiles files;
  private final OpenDatabases places;

  /** Guards all changes of the fields below. It is held while RocksDB opens or closes. */
  private final Lock lock = new ReentrantLock();

  private volatile @Nullable RocksFiles db;
  private int users;
  private boolean isClosed;

  /** The instance in the files when they were last opened or closed. */
  private volatile long storedInstance;

  /** Whether the directory has no database yet. */
  private volatile boolean isBlank;

  private volatile boolean isStopping;

  private volatile long usedAt;

  private DatabaseHandle(DatabaseFiles files, OpenDatabases places) {
    this.files = files;
    this.places = places;
  }

  /**
   * Returns the handle of a directory. It opens RocksDB now, unless the database has an {@link
   * IdleMark}, or is new while many others are open.
   */
  static DatabaseHandle of(DatabaseFiles files, OpenDatabases places) throws IOException {
    OptionalLong instance = files.idleInstance();
    if (instance.isEmpty() && !(places.hasMany() && files.isBlank())) {
      return opened(files, places, files::open);
    }
    files.prepare();
    DatabaseHandle handle = new DatabaseHandle(files, places);
    handle.storedInstance = instance.orElse(0);
    handle.isBlank = handle.storedInstance == 0;
    return handle;
  }

  /** Returns the handle of a database that is opened now. */
  static DatabaseHandle opened(DatabaseFiles files, OpenDatabases places, Opening opening)
      throws IOException {
    DatabaseHandle handle = new DatabaseHandle(files, places);
    handle.lock.lock();
    try {
      var _ = handle.open(opening, false);
      return handle;
    } finally {
      handle.lock.unlock();
    }
  }

  private RocksFiles open(Opening opening, boolean isInstanceKnown) throws IOException {
    usedAt = System.nanoTime();
    boolean isOneOfMany = places.hasMany();
    places.take(this);
    RocksFiles opened = null;
    try {
      opened = opening.open();
      long found = opened.reader.storedInstance();
      if (isInstanceKnown && found != storedInstance) {
        throw new IOException(
            "it was closed at instance " + storedInstance + ", but its files have " + found);
      }
      if (isOneOfMany) { // Otherwise the next start opens it, and so finds damage at once.
        files.noteIdle(found);
      }
      storedInstance = found;
      db = opened;
      isBlank = false;
      places.countTables(this);
      if (isStopping) {
        opened.writer.beginStop();
      }
      return opened;
    } finally {
      if (db == null) {
        places.free(this);
        if (opened != null) {
          opened.close();
        }
      }
    }
  }

  /** Runs a call, during which RocksDB stays open. */
  <T extends @Nullable Object> T use(Use<T> call) throws IOException {
    RocksFiles open = acquire();
    try {
      return call.run(open);
    } finally {
      release();
    }
  }

  private RocksFiles acquire() throws IOException {
    lock.lock();
    try {
      RocksFiles open = db;
      if (open == null && isClosed) {
        throw new IOException("it is closed");
      }
      open = open != null ? open : open(files::load, true);
      places.makeRoom(this);
      users++;
      usedAt = System.nanoTime();
      return open;
    } finally {
      lock.unlock();
    }
  }

  /** Returns the records without opening RocksDB; null if it is open, or they are not few. */
  @Nullable SmallState readIfClosed() {
    lock.lock();
    try {
      if (db != null || isClosed) {
        return null;
      }
      return isBlank ? new SmallState() : files.readSmall(storedInstance);
    } finally {
      lock.unlock();
    }
  }

  /** Keeps RocksDB open from its next use until {@link #release}. */
  void hold() {
    count(1);
  }

  void release() {
    count(-1);
  }

  private void count(int change) {
    lock.lock();
    try {
      users += change;
    } finally {
      lock.unlock();
    }
  }

  /** Returns RocksDB if it is open; otherwise null, or a closed one after {@link #close}. */
  @Nullable RocksFiles present() {
    return db;
  }

  /** Returns the instance in the files of a new handle. */
  long storedInstance() {
    return storedInstance;
  }

  /** Returns whether nothing was ever written, so that a read needs no files. */
  boolean isBlank() {
    return isBlank;
  }

  long usedAt() {
    return usedAt;
  }

  /**
   * Closes RocksDB if no call uses it, and its files then have all commits. Never waits for one.
   */
  Yield closeIfIdle() {
    if (!lock.tryLock()) {
      return Yield.IN_USE;
    }
    try {
      RocksFiles open = db;
      if (open == null || users > 0 || isClosed) {
        return Yield.IN_USE;
      }
      long instance = open.reader.storedInstance(); // Fails in the middle of an instance.
      open.writer.flushUnlessFull();
      open.close();
      storedInstance = instance;
      db = null;
      places.free(this);
      files.noteIdle(instance);
      return Yield.CLOSED;
    } catch (IOException failure) {
      // A lasting error also fails the next call of this database, which reports it.
      log.debug("{} stays open", files, failure);
      usedAt = System.nanoTime();
      return Yield.FAILED;
    } finally {
      lock.unlock();
    }
  }

  /** See {@link RocksWriter#beginStop}. */
  void beginStop() {
    isStopping = true;
    RocksFiles open = db;
    if (open != null) {
      open.writer.beginStop();
    }
  }

  boolean isStopping() {
    return isStopping || files.budget.isStopping();
  }

  /** Closes RocksDB for good, after its running calls. */
  void close() {
    if (places.hasMany()) {
      var _ = closeIfIdle(); // Leaves a mark.
    }
    lock.lock();
    try {
      isClosed = true;
      places.free(this);
    } finally {
      lock.unlock();
    }
    RocksFiles open = db;
    if (open != null) {
      open.close();
    }
  }
}
