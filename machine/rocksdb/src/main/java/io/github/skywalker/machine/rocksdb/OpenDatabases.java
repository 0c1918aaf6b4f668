package io.github.skywalker.machine.rocksdb;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Bounds the number of open databases of an engine, and their open files. A database that opens
 * closes those that have been idle longest. It never waits for a place, because two databases could
 * wait for each other. So the bounds are exceeded while all others are in use. Thread: any.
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

  private record Candidate(DatabaseHandle database, long idleNanos) {}

  private final int maxDatabases;
  private final int maxFiles;

  /** The files that each open database needs. Guarded by this, like their sum. */
  private final Map<DatabaseHandle, Integer> open = new HashMap<>();

  private int files;

  /** Whether new tables have exceeded the bound of files. */
  private final AtomicBoolean isOutgrown = new AtomicBoolean();

  OpenDatabases(int maxDatabases, int maxFiles) {
    this.maxDatabases = maxDatabases;
    this.maxFiles = maxFiles;
  }

  /** Returns whether a new database should be created only at its first use. */
  synchronized boolean hasMany() {
    return open.size() >= Math.min(maxDatabases, CREATED_AT_ONCE) || files + OWN_FILES > maxFiles;
  }

  /** Gives a place to a database that is about to open. */
  void take(DatabaseHandle database) {
    add(database);
    closeOthers(database);
  }

  private synchronized void add(DatabaseHandle database) {
    open.put(database, OWN_FILES);
    files += OWN_FILES;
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
    if (before != null && needed > before && isExceeded()) {
      isOutgrown.set(true);
    }
  }

  /** Closes other databases if the tables have grown beyond the bound. Called for each use. */
  void makeRoom(DatabaseHandle user) {
    if (isOutgrown.get() && isOutgrown.getAndSet(false)) {
      closeOthers(user);
    }
  }

  private void closeOthers(DatabaseHandle user) {
    int failures = 0;
    for (Candidate idle : isExceeded() ? longestIdleFirst(user) : List.<Candidate>of()) {
      if (failures == MAX_FAILURES || !isExceeded()) {
        break;
      }
      failures += idle.database.closeIfIdle() == DatabaseHandle.Yield.FAILED ? 1 : 0;
    }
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

  private synchronized boolean isExceeded() {
    return open.size() > maxDatabases || files > maxFiles;
  }

  synchronized void free(DatabaseHandle database) {
    Integer needed = open.remove(database);
    files -= needed == null ? 0 : needed;
  }
}
