package io.github.skywalker.machine.rocksdb;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Bounds the number of open databases of an engine. A database that opens closes the one that has
 * been idle longest. It never waits for a place, because two databases could wait for each other.
 * So the bound is exceeded while all others are in use. Thread: any.
 */
final class OpenDatabases {
  /** On a full disk, no database can write its buffer, and each attempt takes time. */
  private static final int MAX_FAILURES = 3;

  /** The first databases are created at once, so that a wrong directory fails the start. */
  private static final int CREATED_AT_ONCE = 16;

  private record Candidate(DatabaseHandle database, long idleNanos) {}

  private final int places;

  /** Guarded by this. */
  private final Set<DatabaseHandle> open = new HashSet<>();

  OpenDatabases(int places) {
    this.places = places;
  }

  /** Returns whether a new database should be created only at its first use. */
  synchronized boolean hasMany() {
    return open.size() >= Math.min(places, CREATED_AT_ONCE);
  }

  private synchronized boolean isFull() {
    return open.size() >= places;
  }

  /** Gives a place to a database that is about to open. */
  void take(DatabaseHandle database) {
    int failures = 0;
    for (Candidate idle : add(database)) {
      if (failures == MAX_FAILURES || !isExceeded()) {
        break;
      }
      failures += idle.database.closeIfIdle() == DatabaseHandle.Yield.FAILED ? 1 : 0;
    }
  }

  /** Returns the other open databases, the longest idle first; none if a place was free. */
  private synchronized List<Candidate> add(DatabaseHandle database) {
    long now = System.nanoTime();
    List<Candidate> others =
        !isFull()
            ? List.of()
            : open.stream()
                .map(each -> new Candidate(each, now - each.usedAt()))
                .sorted(Comparator.comparingLong(Candidate::idleNanos).reversed())
                .toList();
    open.add(database);
    return others;
  }

  private synchronized boolean isExceeded() {
    return open.size() > places;
  }

  synchronized void free(DatabaseHandle database) {
    open.remove(database);
  }
}
