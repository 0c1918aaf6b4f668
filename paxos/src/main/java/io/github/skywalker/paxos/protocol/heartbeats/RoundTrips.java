package io.github.skywalker.paxos.protocol.heartbeats;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The times in which the other nodes answer heartbeats. Of each node, the shortest time of the last
 * minutes counts, so that a node under load does not seem to be farther away.
 *
 * <p>Thread: any.
 */
public final class RoundTrips {

  private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * The shortest times of a node.
   *
   * @param start the start of the present period
   * @param shortest the shortest time in the present period
   * @param before the shortest time in the period before
   */
  private record Shortest(long start, long shortest, long before) {

    Shortest with(long sent, long now) {
      long nanos = now - sent;
      return now - start > PERIOD_NANOS
          ? new Shortest(now, nanos, shortest)
          : new Shortest(start, Math.min(nanos, shortest), before);
    }

    long nanos() {
      return Math.min(shortest, before);
    }
  }

  private final Map<Integer, Shortest> byNode = new ConcurrentHashMap<>();
  private volatile long toMajority;

  /**
   * Called when a node has answered a heartbeat.
   *
   * @param sent when the heartbeat was sent
   */
  void answered(int node, long sent, long now) {
    Shortest first = new Shortest(now, now - sent, now - sent);
    byNode.merge(node, first, (before, _) -> before.with(sent, now));
    long[] times = byNode.values().stream().mapToLong(Shortest::nanos).sorted().toArray();
    toMajority = times[(times.length - 1) / 2];
  }

  /**
   * Returns the time in which a majority of the nodes answers, including this one; 0 if no other
   * node has answered yet.
   */
  public long toMajority() {
    return toMajority;
  }

  /** Returns the time in which a node answers; 0 if it has not answered yet. */
  public long shortestTo(int node) {
    Shortest times = byNode.get(node);
    return times == null ? 0 : times.nanos();
  }
}
