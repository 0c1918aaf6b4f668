package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ClusterControl.LastContact;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Remembers since when each node has not answered. Thread: the one of the server. */
final class Downtimes {

  /** After this time, a node that was stopped in order is an outage like any other. */
  static final Duration LONGEST_RESTART = Duration.ofMinutes(5);

  /**
   * The absence of a node.
   *
   * @param since in milliseconds since 1970
   * @param mayBeOlder whether the node was already down when this one started
   * @param isRestart whether it was stopped in order, at most {@link #LONGEST_RESTART} ago
   */
  record Downtime(long since, boolean mayBeOlder, boolean isRestart) {}

  private final ClusterControl control;
  private final long started;
  private final Map<Integer, Downtime> byNode = new HashMap<>();

  /**
   * Creates an empty table.
   *
   * @param started the time from which this node has observed the others
   */
  Downtimes(ClusterControl control, long started) {
    this.control = control;
    this.started = started;
  }

  /** Takes the nodes that have not answered, and returns their downtimes. */
  Map<Integer, Downtime> update(Set<Integer> missing, long now) {
    byNode.keySet().retainAll(missing);
    missing.forEach(node -> byNode.put(node, downtime(node, now)));
    return Map.copyOf(byNode);
  }

  /** The next process of a node sends heartbeats before it answers, so the first finding stays. */
  private Downtime downtime(int node, long now) {
    Optional<LastContact> last = control.lastContact(node);
    Downtime known = byNode.get(node);
    if (known == null) {
      long since = last.map(contact -> now - contact.silence().toMillis()).orElse(started);
      known = new Downtime(since, last.isEmpty(), false);
    }
    boolean isOrderly = known.isRestart || last.filter(LastContact::hasClosed).isPresent();
    return new Downtime(
        known.since, known.mayBeOlder, isOrderly && now - known.since < LONGEST_RESTART.toMillis());
  }
}
