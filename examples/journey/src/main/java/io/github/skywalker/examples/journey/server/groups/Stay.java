package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.api.ProposeOptions;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A time in which this server has run without a pause of a lease, and has not returned from being
 * cut off. Each connection belongs to one stay. When that is over, the client may have continued on
 * another server, so its remaining commands must not be executed.
 *
 * <p>A stay is over if nobody renews it for a lease. So each thread notices a pause by itself,
 * whichever wakes up first. Thread: any.
 */
public final class Stay {
  /** A moment by both clocks. Only the time of day continues while a machine is suspended. */
  private record Moment(long nanos, long millis) {
    static Moment now() {
      return new Moment(System.nanoTime(), System.currentTimeMillis());
    }

    long millisSince(Moment earlier) {
      return Math.max((nanos - earlier.nanos) / 1_000_000, millis - earlier.millis);
    }
  }

  private static final String OVER =
      "TRYAGAIN this server was paused or cut off; the command had no effect";

  private final long leaseMillis;
  private final Set<Integer> lostGroups = ConcurrentHashMap.newKeySet();

  /** Null while no other server can take over, so that a pause does no harm. */
  private volatile @Nullable Moment renewed;

  private volatile boolean isOver;

  /** Begins a stay that no pause ends before the first call of {@link #renew}. */
  public Stay(Duration lease) {
    this.leaseMillis = lease.toMillis();
  }

  /**
   * Extends the stay by a lease, unless it is over. Call it from one thread.
   *
   * @param hasRivals whether other servers can continue without this one
   */
  public void renew(boolean hasRivals) {
    Moment now = Moment.now();
    if (!isOver()) {
      renewed = hasRivals ? now : null;
    }
  }

  public void end() {
    isOver = true;
  }

  public boolean isOver() {
    Moment last = renewed;
    if (last != null && Moment.now().millisSince(last) > leaseMillis) {
      isOver = true;
    }
    return isOver;
  }

  /** Whether the stay lasts, and the server is not cut off. */
  boolean isUndisturbed() {
    return lostGroups.isEmpty() && !isOver();
  }

  /** Notes that this server is cut off from a group, by the id of the group in the library. */
  public void lose(int id) {
    lostGroups.add(id);
  }

  /** Returns the ids of the groups that take no further commands of this stay. */
  public Set<Integer> lostGroups() {
    return Set.copyOf(lostGroups);
  }

  /** Returns the options with which the library drops a proposal as soon as it would be refused. */
  public ProposeOptions options(int id) {
    return ProposeOptions.DEFAULT.withCondition(() -> !lostGroups.contains(id) && !isOver());
  }

  /** Returns the error for a command that must not be proposed to a group; otherwise null. */
  public @Nullable String refusal(int id) {
    if (lostGroups.contains(id)) {
      return "CLUSTERDOWN The cluster is down: group "
          + id
          + ": no majority of the members has answered within the lease";
    }
    return isOver() ? OVER : null;
  }
}
