package io.github.skywalker.machine.rocksdb;

import com.google.common.primitives.Longs;
import io.github.skywalker.machine.rocksdb.SpaceControl.Demand;
import io.github.skywalker.machine.rocksdb.SpaceControl.Permit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Divides the free space of one volume between the databases of an engine.
 *
 * <p>A compaction needs space for its output, and a checkpoint keeps its input. Only the next
 * checkpoint frees that input, and it needs space for a flush. So when space is short, compactions
 * take turns, and all of them pause while checkpoints hold many obsolete tables.
 *
 * <p>Thread: the timer of the budget, unless a method says otherwise.
 */
final class SharedVolume {
  /** With this multiple of their size free, the databases need no control. */
  private static final int AMPLE_FACTOR = 4;

  /** Concurrent compactions may use one of this many free bytes, and so may obsolete tables. */
  private static final int COMPACTION_SHARE = 4;

  /** The write buffers may hold one of this many free bytes. */
  private static final int BUFFER_SHARE = 8;

  /**
   * Between two checks, writes may add one of this many free bytes. So the free space lasts until
   * the library has noticed the shortage, and refuses growth.
   */
  private static final int WRITE_SHARE = 40;

  /** The library takes no checkpoints to free much less than this. */
  private static final long MIN_OBSOLETE_BYTES = 2 << 20;

  /** After this many checks with a permit, a database goes to the end of the queue. */
  private static final int CHECKS_PER_TURN = 20;

  /** The first deletions can end the shortage. Further ones are handled for this long. */
  private static final long WANTED_NANOS = TimeUnit.MINUTES.toNanos(1);

  final VolumeLimits limits;

  /** The databases with a compaction that is due, in order, and their checks with a permit. */
  private final Map<RocksFiles, Integer> queue = new LinkedHashMap<>();

  /** The size that writes may add until the next check; negative if they have exceeded it. */
  private final AtomicLong writableBytes = new AtomicLong(Long.MAX_VALUE);

  private volatile long wantedUntil = System.nanoTime();

  private int lastCount;

  /**
   * The number of further checks without permits. While a node stops, the obsolete tables of its
   * closed databases are unknown, and no checkpoint frees them.
   */
  private int closingChecks;

  SharedVolume(VolumeLimits limits) {
    this.limits = limits;
  }

  /** Returns a value that is equal for the directories of one volume. Thread: any. */
  static Object idOf(Path directory) throws IOException {
    return directory.getFileSystem().supportedFileAttributeViews().contains("unix")
        ? Files.getAttribute(directory, "unix:dev")
        : Files.getFileStore(directory);
  }

  /** Makes all databases free the space of their deleted records. Thread: any. */
  void wantDeletedSpace() {
    wantedUntil = System.nanoTime() + WANTED_NANOS;
  }

  /** Thread: any. */
  boolean isDeletedSpaceWanted() {
    return wantedUntil - System.nanoTime() > 0;
  }

  /** Thread: any. */
  void onWritten(long bytes) {
    writableBytes.addAndGet(-bytes);
  }

  /** Returns whether writes should wait for the next check. Thread: any. */
  boolean isWrittenTooFast() {
    return writableBytes.get() < 0;
  }

  /** Returns the size that the write buffers of all databases should not exceed. */
  long bufferLimit(long free) {
    return free >= limits.ampleBytes()
        ? Long.MAX_VALUE
        : Math.max(2 * limits.tableBytes(), free / BUFFER_SHARE);
  }

  /** Pauses, continues or starts the compactions of all databases on this volume. */
  void check(Collection<RocksFiles> databases, long free) {
    closingChecks = databases.size() < lastCount ? CHECKS_PER_TURN : Math.max(0, closingChecks - 1);
    lastCount = databases.size();
    if (free >= limits.ampleBytes()) {
      writableBytes.set(Long.MAX_VALUE);
    } else {
      writableBytes.updateAndGet(
          left -> Longs.constrainToRange(left, -free, 0) + free / WRITE_SHARE);
      Map<RocksFiles, Demand> demands = new LinkedHashMap<>();
      databases.forEach(each -> each.spaceDemand().ifPresent(found -> demands.put(each, found)));
      if (free < AMPLE_FACTOR * demands.values().stream().mapToLong(Demand::liveBytes).sum()) {
        admit(demands, free);
        return;
      }
    }
    queue.clear();
    databases.forEach(each -> each.adaptToSpace(Permit.UNLIMITED, free));
  }

  private void admit(Map<RocksFiles, Demand> demands, long free) {
    long share = free / COMPACTION_SHARE;
    long obsolete = demands.values().stream().mapToLong(Demand::obsoleteBytes).sum();
    boolean needsCheckpoints = closingChecks > 0 || obsolete > Math.max(MIN_OBSOLETE_BYTES, share);
    long claimed = demands.values().stream().mapToLong(Demand::runningBytes).sum();
    boolean isExhausted = false;
    for (Map.Entry<RocksFiles, Demand> each : inTurn(demands).entrySet()) {
      Demand demand = each.getValue();
      long others = claimed - demand.runningBytes();
      Permit permit;
      // A checkpoint first executes the waiting commands, so they keep half of the space.
      if (needsCheckpoints && free - others < Math.max(obsolete, demand.comfortableBytes())) {
        permit = Permit.AFTER_CHECKPOINTS;
      } else if (isExhausted || (others > 0 && others + demand.compactionBytes() > share)) {
        permit = Permit.AFTER_OTHERS;
        isExhausted |= demand.isDue(); // Smaller compactions must not overtake this one forever.
      } else {
        permit = Permit.GRANTED;
        claimed = others + demand.claimedBytes();
        queue.computeIfPresent(each.getKey(), (database, checks) -> checks + 1);
      }
      each.getKey().adaptToSpace(permit, free - others);
    }
  }

  /** Updates the queue. Returns its databases first, and then the others. */
  private Map<RocksFiles, Demand> inTurn(Map<RocksFiles, Demand> demands) {
    Set<RocksFiles> due = new LinkedHashSet<>();
    demands.forEach(
        (database, demand) -> {
          if (demand.isDue()) {
            due.add(database);
          }
        });
    queue.keySet().retainAll(due);
    due.forEach(database -> queue.putIfAbsent(database, 0));
    queue.values().removeIf(checks -> checks >= CHECKS_PER_TURN);
    due.forEach(database -> queue.putIfAbsent(database, 0));

    Map<RocksFiles, Demand> ordered = new LinkedHashMap<>();
    queue.keySet().forEach(database -> ordered.put(database, demands.get(database)));
    ordered.putAll(demands);
    return ordered;
  }
}
