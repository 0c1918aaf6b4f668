package io.github.skywalker.machine.rocksdb;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.util.concurrent.Uninterruptibles;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Bounds the number of open databases of an engine, and their open files. A database that opens
 * closes those that have been idle longest. While all others are in use, it waits for a place. Two
 * databases could wait for each other, so one in each second gets a place beyond the bounds.
 * Thread: any.
 */
final class OpenDatabases {

  /** The open files of a database beside its tables, and one table that is not counted yet. */
  private static final int OWN_FILES = 7;

  /** The open tables of a database with the least share of files. */
  private static final int LEAST_OPEN_TABLES = Budget.openTables(Budget.MIN_FILES_PER_DATABASE);

  /** On a full disk, no database can write its buffer, and each attempt takes time. */
  private static final int MAX_FAILURES = 3;

  /** The first databases are created at once, so that a wrong directory fails the start. */
  private static final int CREATED_AT_ONCE = 16;

  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The period in which the first waiting database tries again. */
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private record Candidate(DatabaseHandle database, long idleNanos) {}

  private final int maxDatabases;
  private final int maxFiles;

  /** The files that each open database needs. Guarded by this, like their sum. */
  private final Map<DatabaseHandle, Integer> open = new HashMap<>();

  private int files;

  /** So many databases may be open whatever the bounds say, until these hold again. */
  private int tolerated;

  /** Held by the first of the databases that wait for a place. */
  private final ReentrantLock turn = new ReentrantLock(true);

  /** Whether new tables have exceeded the bound of files. */
  private final AtomicBoolean isOutgrown = new AtomicBoolean();

  OpenDatabases(int maxDatabases, int maxFiles) {
    this.maxDatabases = maxDatabases;
    this.maxFiles = maxFiles;
  }

  /** Returns whether a new database should be created only at its first use. */
  synchronized boolean hasMany() {
    return open.size() >= CREATED_AT_ONCE || !hasRoomFor(1);
  }

  /** Gives a place to a database that is about to open. */
  void take(DatabaseHandle database) {
    if (turn.isLocked() || !tryTake(database)) {
      turn.lock();
      try {
        awaitPlace(database);
      } finally {
        turn.unlock();
      }
    }
  }

  private void awaitPlace(DatabaseHandle database) {
    long deadline = System.nanoTime() + PATIENCE_NANOS;
    while (!tryTake(database)) {
      if (System.nanoTime() - deadline >= 0 || database.isStopping()) {
        addBeyondBounds(database);
        return;
      }
      Uninterruptibles.sleepUninterruptibly(RETRY_NANOS, TimeUnit.NANOSECONDS);
    }
  }

  private boolean tryTake(DatabaseHandle database) {
    if (!closeOthers(database, 1)) { // A wait would not give the disk more space.
      addBeyondBounds(database);
      return true;
    }
    return tryAdd(database);
  }

  private synchronized boolean tryAdd(DatabaseHandle database) {
    tolerated = hasRoomFor(1) ? 0 : tolerated;
    if (!hasRoomFor(1) && open.size() >= tolerated) {
      return false;
    }
    open.put(database, OWN_FILES);
    files += OWN_FILES;
    return true;
  }

  private synchronized void addBeyondBounds(DatabaseHandle database) {
    tolerated = open.size() + 1;
    checkState(tryAdd(database));
  }

  /** Counts the tables of all open databases. */
  void countTables() {
    all().forEach(this::countTables);
  }

  /** Counts the tables of an open database. The next {@link #makeRoom} acts on an excess. */
  void countTables(DatabaseHandle database) {
    RocksFiles db = database.present();
    if (db != null) {
      setFiles(database, OWN_FILES + Math.min(LEAST_OPEN_TABLES, db.tables()));
    }
  }

  private synchronized void setFiles(DatabaseHandle database, int needed) {
    Integer before = open.replace(database, needed);
    files += before == null ? 0 : needed - before;
    if (before != null && needed > before && !hasRoomFor(0)) {
      isOutgrown.set(true);
    }
  }

  /** Closes other databases if the tables have grown beyond the bound. Called for each use. */
  void makeRoom(DatabaseHandle user) {
    if (isOutgrown.get() && isOutgrown.getAndSet(false)) {
      var _ = closeOthers(user, 0);
    }
  }

  /** Closes idle databases until further ones fit. Returns false if a flush has prevented that. */
  private boolean closeOthers(DatabaseHandle user, int further) {
    int failures = 0;
    for (Candidate idle : hasRoomFor(further) ? List.<Candidate>of() : longestIdleFirst(user)) {
      if (failures == MAX_FAILURES || hasRoomFor(further)) {
        break;
      }
      failures += idle.database.closeIfIdle() == DatabaseHandle.Yield.FAILED ? 1 : 0;
    }
    return failures == 0 || hasRoomFor(further);
  }

  private List<Candidate> longestIdleFirst(DatabaseHandle except) {
    long now = System.nanoTime();
    return all().stream()
        .filter(each -> !each.equals(except))
        .map(each -> new Candidate(each, now - each.usedAt()))
        .sorted(Comparator.comparingLong(Candidate::idleNanos).reversed())
        .toList();
  }

  private synchronized List<DatabaseHandle> all() {
    return List.copyOf(open.keySet());
  }

  private synchronized boolean hasRoomFor(int further) {
    return open.size() + further <= maxDatabases && files + further * OWN_FILES <= maxFiles;
  }

  synchronized void free(DatabaseHandle database) {
    Integer needed = open.remove(database);
    files -= needed == null ? 0 : needed;
  }
}
