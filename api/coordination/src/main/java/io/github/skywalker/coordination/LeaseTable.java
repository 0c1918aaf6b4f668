package io.github.skywalker.coordination;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.github.skywalker.coordination.Protocol.Owner;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The replicated leases, and the moment at which this replica has seen each. Thread: apply loop.
 */
final class LeaseTable {
  private static final int MAX_LISTED = 100;

  /** The lease of one process. */
  static final class Lease {
    final Owner owner;

    /** Tells this lease from an earlier one of the same process. */
    final long firstStamp;

    /** Identifies the last renewal. */
    long stamp;

    /** When the lease becomes suspect, on the machine's clock; 0 if it is suspect. */
    private long suspectAt;

    /**
     * When this replica has executed or loaded the last renewal, which is after its process has
     * sent it. It is no part of the replicated state: only answers depend on it.
     */
    private long heardNanos;

    private Lease(Owner owner, long firstStamp) {
      this.owner = owner;
      this.firstStamp = firstStamp;
    }
  }

  private final LongSupplier nanos;
  private final TreeMap<Long, Lease> byId = new TreeMap<>();
  private final TreeMap<Long, Lease> suspects = new TreeMap<>();
  private final TreeSet<Lease> trusted =
      new TreeSet<>(
          Comparator.<Lease>comparingLong(lease -> lease.suspectAt)
              .thenComparingLong(lease -> lease.owner.lease()));

  /** The longest lease that this object has had. It is no part of the replicated state. */
  private long longestMillis;

  LeaseTable(LongSupplier nanos) {
    this.nanos = nanos;
  }

  @Nullable Lease get(long id) {
    return byId.get(id);
  }

  long longestMillis() {
    return longestMillis;
  }

  int count() {
    return byId.size();
  }

  Lease create(Owner owner, long stamp, long now) {
    Lease lease = new Lease(owner, stamp);
    renew(lease, stamp, now);
    return lease;
  }

  /** Half a lease leaves the sweepers in time even while the group's time runs at half speed. */
  void renew(Lease lease, long stamp, long now) {
    remove(lease);
    add(lease, stamp, now + lease.owner.millis() / 2);
  }

  private void add(Lease lease, long stamp, long suspectAt) {
    longestMillis = Math.max(longestMillis, lease.owner.millis());
    lease.stamp = stamp;
    lease.suspectAt = suspectAt;
    lease.heardNanos = nanos.getAsLong();
    byId.put(lease.owner.lease(), lease);
    if (suspectAt == 0) {
      suspects.put(lease.owner.lease(), lease);
    } else {
      trusted.add(lease);
    }
  }

  void remove(Lease lease) {
    byId.remove(lease.owner.lease());
    suspects.remove(lease.owner.lease());
    trusted.remove(lease);
  }

  boolean hasSuspects() {
    return !suspects.isEmpty();
  }

  long nextSuspicion() {
    return trusted.isEmpty() ? Long.MAX_VALUE : trusted.first().suspectAt;
  }

  /** Marks the leases that were not renewed in time, and returns whether there was any. */
  boolean suspect(long now) {
    boolean isAny = nextSuspicion() <= now;
    while (nextSuspicion() <= now) {
      Lease lease = trusted.first();
      trusted.remove(lease);
      lease.suspectAt = 0;
      suspects.put(lease.owner.lease(), lease);
    }
    return isAny;
  }

  /** Returns the rest of a lease by the monotonic clock of this replica. Only for answers. */
  long nanosLeft(Lease lease) {
    return MILLISECONDS.toNanos(lease.owner.millis()) - (nanos.getAsLong() - lease.heardNanos);
  }

  Bytes writeSuspects(Bytes out) {
    TreeMap<Long, Long> over = new TreeMap<>();
    long next = Long.MAX_VALUE;
    for (Lease lease : suspects.values()) {
      long left = nanosLeft(lease);
      if (left <= 0 && over.size() < MAX_LISTED) {
        over.put(lease.owner.lease(), lease.stamp);
      } else {
        next = Math.min(next, Math.max(1, left));
      }
    }
    out.number(next == Long.MAX_VALUE ? 0 : next);
    over.forEach((id, stamp) -> out.number(id).number(stamp));
    return out;
  }

  void save(Bytes out) {
    out.number(byId.size());
    for (Lease lease : byId.values()) {
      lease.owner.writeTo(out).number(lease.firstStamp).number(lease.stamp).number(lease.suspectAt);
    }
  }

  void load(ByteBuffer in) {
    for (long left = in.getLong(); left > 0; left--) {
      add(new Lease(Owner.read(in), in.getLong()), in.getLong(), in.getLong());
    }
  }
}
