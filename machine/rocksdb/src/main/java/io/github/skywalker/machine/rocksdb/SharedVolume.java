package io.github.skywalker.machine.rocksdb;

import io.github.skywalker.machine.space.CompactionPlan;
import io.github.skywalker.machine.space.CompactionPlan.Allowance;
import io.github.skywalker.machine.space.CompactionPlan.Demand;
import io.github.skywalker.machine.space.CompactionPlan.Permit;
import io.github.skywalker.machine.space.MachineShare;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The databases of an engine on one volume. Measures them for the {@link CompactionPlan}, and
 * applies its result.
 *
 * <p>Thread: the timer of the budget, unless a method says otherwise.
 */
final class SharedVolume {
  /** The first deletions can end the shortage. Further ones are handled for this long. */
  private static final long WANTED_NANOS = TimeUnit.MINUTES.toNanos(1);

  final VolumeLimits limits;

  private final MachineShare share;
  private final CompactionPlan<RocksFiles> plan = new CompactionPlan<>();

  /** The size that writes may add until the next check; negative if they have exceeded it. */
  private final AtomicLong writableBytes = new AtomicLong(Long.MAX_VALUE);

  private volatile long wantedUntil = System.nanoTime();

  /** The last {@link MachineShare#requestsForSpace} that was followed. */
  private long requestsForSpace;

  SharedVolume(VolumeLimits limits, MachineShare share) {
    this.requestsForSpace = share.requestsForSpace();
    this.share = share;
    this.limits = limits;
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
        : Math.max(2 * limits.tableBytes(), CompactionPlan.bufferBytes(share.within(free)));
  }

  /** Pauses, continues or starts the compactions of all databases on this volume. */
  void check(Collection<RocksFiles> databases, long freeOnDisk) {
    if (share.requestsForSpace() != requestsForSpace) {
      requestsForSpace = share.requestsForSpace();
      wantDeletedSpace();
    }
    long free = share.within(freeOnDisk);
    Map<RocksFiles, Demand> demands = new LinkedHashMap<>();
    if (free >= limits.ampleBytes()) {
      writableBytes.set(Long.MAX_VALUE);
    } else {
      writableBytes.updateAndGet(left -> CompactionPlan.writableBytes(left, free));
      databases.forEach(each -> each.spaceDemand().ifPresent(found -> demands.put(each, found)));
    }
    Map<RocksFiles, Allowance> allowances = plan.divide(databases.size(), demands, free);
    if (allowances.isEmpty()) {
      databases.forEach(each -> each.adaptToSpace(Permit.UNLIMITED, free));
    }
    allowances.forEach((each, its) -> each.adaptToSpace(its.permit(), its.freeBytes()));
  }
}
