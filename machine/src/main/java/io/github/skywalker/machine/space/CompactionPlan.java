package io.github.skywalker.machine.space;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Divides the space of the machines between the compactions of their databases. Rule C14.
 *
 * <p>A compaction needs space for its output, and a checkpoint keeps its input. Only the next
 * checkpoint frees that input, and it needs space for a flush. So when space is short, compactions
 * take turns, and all of them pause while checkpoints hold many obsolete tables.
 *
 * <p>Not thread-safe.
 *
 * @param <D> identifies a database
 */
public final class CompactionPlan<D> {

  /** The pause between two calls of {@link #divide}. */
  public static final int CHECK_MILLIS = 50;

  /** A node deletes nothing, and takes no checkpoint, to free less than this in all. */
  public static final long MIN_FREED_BYTES = 1 << 20;

  /** With this multiple of their size free, the databases need no control. */
  private static final int AMPLE_FACTOR = 4;

  /** Concurrent compactions may use one of this many free bytes, and so may obsolete tables. */
  private static final int COMPACTION_SHARE = 4;

  /** The write buffers may hold one of this many free bytes. */
  private static final int BUFFER_SHARE = 8;

  /**
   * Between two checks, writes may add one of this many free bytes. So the free space lasts until
   * the node has noticed the shortage, and refuses growth.
   */
  private static final int WRITE_SHARE = 40;

  /** After this many checks with a permit, a database goes to the end of the queue. */
  private static final int CHECKS_PER_TURN = 20;

  /**
   * Obsolete tables that have not changed for this many checks hold up no other database. Their
   * group may have ended, or may keep its checkpoint for another reason.
   */
  private static final int CHECKS_FOR_RELEASE = 10_000 / CHECK_MILLIS;

  /** Whether a database may begin compactions. */
  public enum Permit {
    /** The volume has ample space. */
    UNLIMITED,
    GRANTED,
    /** It waits for the compactions of other databases. */
    AFTER_OTHERS,
    /** It waits until checkpoints have released obsolete tables. */
    AFTER_CHECKPOINTS
  }

  /** The state of the compactions of a database. */
  public enum Activity {
    /** None is due, and none can begin without a permit. */
    FORBIDDEN,
    /** None is due, but the database would begin one after a flush. */
    READY,
    DUE,
    RUNNING
  }

  /**
   * The space that a database uses and needs.
   *
   * @param obsoleteBytes the size of the tables that only its checkpoints still have
   * @param compactionBytes the most that its next compaction writes
   * @param comfortableBytes the free space for several compactions and the flushes beside them
   */
  public record Demand(
      Activity activity,
      long liveBytes,
      long obsoleteBytes,
      long compactionBytes,
      long comfortableBytes) {

    boolean isDue() {
      return activity == Activity.DUE || activity == Activity.RUNNING;
    }

    long runningBytes() {
      return activity == Activity.RUNNING ? compactionBytes : 0;
    }

    /** Returns the space that the database may use if it has a permit. */
    long claimedBytes() {
      return activity == Activity.FORBIDDEN ? 0 : compactionBytes;
    }
  }

  /** A permit, and the free space that other databases have not claimed. */
  public record Allowance(Permit permit, long freeBytes) {}

  /** The obsolete tables of a database, and the checks since their last change. */
  private record Obsolete(long bytes, int checks) {
    boolean isAwaited() {
      return checks < CHECKS_FOR_RELEASE;
    }
  }

  /** The databases with a compaction that is due, in order, and their checks with a permit. */
  private final Map<D, Integer> queue = new LinkedHashMap<>();

  private Map<D, Obsolete> obsolete = new LinkedHashMap<>();
  private int lastCount;

  /**
   * The number of further checks without permits. While a node stops, the obsolete tables of its
   * closed databases are unknown, and no checkpoint frees them.
   */
  private int closingChecks;

  /** Returns the size that the write buffers of all databases should not exceed. */
  public static long bufferBytes(long free) {
    return free / BUFFER_SHARE;
  }

  /**
   * Returns the size that writes may add until the next check.
   *
   * @param left the rest since the last check; negative if the writes have exceeded it
   */
  public static long writableBytes(long left, long free) {
    return Math.max(-free, Math.min(0, left)) + free / WRITE_SHARE;
  }

  /**
   * Makes one check.
   *
   * @param open the number of databases on the volume
   * @param demands those of all databases; empty if the volume has ample space
   * @param free the space that the {@link MachineShare} leaves
   * @return the allowances in the order in which they must be applied; empty if there is no limit
   */
  public Map<D, Allowance> divide(int open, Map<D, Demand> demands, long free) {
    closingChecks = open < lastCount ? CHECKS_PER_TURN : Math.max(0, closingChecks - 1);
    lastCount = open;
    Map<D, Allowance> allowances = new LinkedHashMap<>();
    if (free >= AMPLE_FACTOR * demands.values().stream().mapToLong(Demand::liveBytes).sum()) {
      queue.clear();
      obsolete.clear();
      return allowances;
    }

    long share = free / COMPACTION_SHARE;
    long awaited = noteObsolete(demands, share);
    long claimed = demands.values().stream().mapToLong(Demand::runningBytes).sum();
    boolean isExhausted = false;
    for (Map.Entry<D, Demand> each : inTurn(demands).entrySet()) {
      Demand demand = each.getValue();
      long others = claimed - demand.runningBytes();
      Obsolete own = obsolete.get(each.getKey());
      long held = awaited + (own == null || own.isAwaited() ? 0 : own.bytes);
      Permit permit;
      // A checkpoint first executes the waiting commands, so they keep half of the space.
      if ((closingChecks > 0 || isTooMuch(held, share))
          && free - others < Math.max(held, demand.comfortableBytes())) {
        permit = Permit.AFTER_CHECKPOINTS;
      } else if (isExhausted || (others > 0 && others + demand.compactionBytes() > share)) {
        permit = Permit.AFTER_OTHERS;
        isExhausted |= demand.isDue(); // Smaller compactions must not overtake this one forever.
      } else {
        permit = Permit.GRANTED;
        claimed = others + demand.claimedBytes();
        queue.computeIfPresent(each.getKey(), (database, checks) -> checks + 1);
      }
      allowances.put(each.getKey(), new Allowance(permit, free - others));
    }
    return allowances;
  }

  /** The node takes no checkpoints to free much less than its minimum. */
  private static boolean isTooMuch(long obsoleteBytes, long share) {
    return obsoleteBytes > Math.max(2 * MIN_FREED_BYTES, share);
  }

  /** Returns the size of the obsolete tables that checkpoints are expected to release. */
  private long noteObsolete(Map<D, Demand> demands, long share) {
    boolean areAwaited =
        isTooMuch(demands.values().stream().mapToLong(Demand::obsoleteBytes).sum(), share);
    Map<D, Obsolete> before = obsolete;
    obsolete = new LinkedHashMap<>();
    demands.forEach((database, demand) -> {
      Obsolete last = before.get(database);
      int checks =
          areAwaited && last != null && last.bytes == demand.obsoleteBytes()
              ? Math.min(CHECKS_FOR_RELEASE, last.checks + 1)
              : 0;
      obsolete.put(database, new Obsolete(demand.obsoleteBytes(), checks));
    });
    return obsolete.values().stream().filter(Obsolete::isAwaited).mapToLong(Obsolete::bytes).sum();
  }

  /** Updates the queue. Returns its databases first, and then the others. */
  private Map<D, Demand> inTurn(Map<D, Demand> demands) {
    Map<D, Demand> due = new LinkedHashMap<>(demands);
    due.values().removeIf(demand -> !demand.isDue());
    queue.keySet().retainAll(due.keySet());
    due.keySet().forEach(database -> queue.putIfAbsent(database, 0));
    queue.values().removeIf(checks -> checks >= CHECKS_PER_TURN);
    due.keySet().forEach(database -> queue.putIfAbsent(database, 0));
    Map<D, Demand> ordered = new LinkedHashMap<>();
    queue.keySet().forEach(database -> ordered.put(database, demands.get(database)));
    ordered.putAll(demands);
    return ordered;
  }
}
