package io.github.skywalker.paxos.managed;

import io.github.skywalker.paxos.managed.catalog.ClusterView;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets empty nodes join through an ephemeral node only while its cluster can register them. The
 * node stays until they have registered, so that they do not outlive the cluster. Rule J12.
 *
 * <p>Thread: any.
 */
final class Newcomers {
  /** A node waits for newcomers for its drain timeout divided by this number. */
  private static final int PARTS_OF_DRAIN = 3;

  private final ClusterView view;
  private final boolean isEphemeral;
  private final long patienceNanos;

  /** The time of the last visit of each empty node. Guarded by {@code this}. */
  private final Map<Integer, Long> visitedAt = new HashMap<>();

  /** Changed only with the lock of {@code this}. */
  private volatile boolean isClosed;

  Newcomers(ClusterView view) {
    this.view = view;
    this.isEphemeral = view.options().ephemeral();
    this.patienceNanos = view.options().drainTimeout().toNanos() / PARTS_OF_DRAIN;
  }

  /** Returns why no node may join the cluster through this one now; null if one may. */
  @Nullable String obstacle() {
    if (!isEphemeral) {
      return null;
    } else if (isClosed) {
      return "it is closing";
    } else if (!isRegistered(view.self()) || !view.knowsMasterOfCatalog()) {
      return "its cluster cannot register a node now. If that cluster is lost, stop this instance";
    }
    return null;
  }

  /** Notes the visit of an empty node. Call it before that node gets the card of this one. */
  synchronized void expect(int node) {
    if (isEphemeral && !isClosed) {
      forgetSettled();
      visitedAt.put(node, view.now());
    }
  }

  /**
   * Admits no further nodes, unless one is still expected.
   *
   * @param drainingNanos the time since the drain of this node has begun
   * @return whether this node may leave
   */
  synchronized boolean tryClose(long drainingNanos) {
    forgetSettled();
    if (visitedAt.isEmpty() || drainingNanos >= patienceNanos) {
      isClosed = true;
    }
    return isClosed;
  }

  private void forgetSettled() {
    long now = view.now();
    visitedAt
        .entrySet()
        .removeIf(visit -> isRegistered(visit.getKey()) || now - visit.getValue() >= patienceNanos);
  }

  private boolean isRegistered(int node) {
    return view.catalog().node(node) != null;
  }
}
