package io.github.skywalker.examples.journey.server.groups;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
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
  /** The clocks of the machine, in milliseconds. */
  interface Clocks {
    /** Stops while the machine is suspended. */
    default long monotonic() {
      return System.nanoTime() / 1_000_000;
    }

    /** Continues during a suspension, but can be set. */
    default long timeOfDay() {
      return System.currentTimeMillis();
    }

    /** Continues during a suspension, but is slow to read. Empty if the system does not tell it. */
    default OptionalLong uptime() {
      try (InputStream in = new FileInputStream("/proc/uptime")) {
        String seconds = new String(in.readNBytes(64), US_ASCII).split(" ", 2)[0];
        return OptionalLong.of((long) (1000 * Double.parseDouble(seconds)));
      } catch (IOException | NumberFormatException unknown) {
        return OptionalLong.empty();
      }
    }
  }

  private record Moment(long monotonic, long timeOfDay, OptionalLong uptime) {}

  private static final String OVER =
      "TRYAGAIN this server was paused or cut off; the command had no effect";

  private final long leaseMillis;
  private final Clocks clocks;
  private final Set<Integer> lostGroups = ConcurrentHashMap.newKeySet();

  /** Null while no other server can take over, so that a pause does no harm. */
  private volatile @Nullable Moment renewed;

  private volatile boolean isOver;

  /** Begins a stay that no pause ends before the first call of {@link #renew}. */
  public Stay(Duration lease) {
    this(lease, new Clocks() {});
  }

  Stay(Duration lease, Clocks clocks) {
    this.clocks = clocks;
    this.leaseMillis = lease.toMillis();
  }

  /**
   * Extends the stay by a lease, unless it is over. Call it from one thread.
   *
   * @param hasRivals whether other servers can continue without this one
   */
  public void renew(boolean hasRivals) {
    Moment now = new Moment(clocks.monotonic(), clocks.timeOfDay(), clocks.uptime());
    if (!isOver()) {
      renewed = hasRivals ? now : null;
    }
  }

  public void end() {
    isOver = true;
  }

  public boolean isOver() {
    Moment last = renewed;
    if (last != null
        && (clocks.monotonic() - last.monotonic > leaseMillis || wasSuspendedSince(last))) {
      isOver = true;
    }
    return isOver;
  }

  private boolean wasSuspendedSince(Moment last) {
    if (clocks.timeOfDay() - last.timeOfDay <= leaseMillis) {
      return false;
    }
    OptionalLong uptime = clocks.uptime();
    return uptime.isEmpty()
        || last.uptime.isEmpty()
        || uptime.getAsLong() - last.uptime.getAsLong() > leaseMillis;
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

  /** Whether a command of this stay may be proposed to a group. */
  public boolean admits(int id) {
    return !lostGroups.contains(id) && !isOver();
  }

  /** Returns the error for a command that must not be proposed to a group; otherwise null. */
  public @Nullable String refusal(int id, IntFunction<String> describe) {
    if (lostGroups.contains(id)) {
      return "CLUSTERDOWN The cluster is down: "
          + describe.apply(id)
          + ": no majority of the members has answered within the lease";
    }
    return isOver() ? OVER : null;
  }
}
