package io.github.skywalker.network.requests;

import io.github.skywalker.api.Address;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster that a client belongs to, and the nodes of other clusters that it has met. Rule J5.
 *
 * <p>Thread: the client's loop, unless a method says otherwise.
 */
final class ClientCluster {
  private static final Logger log = LoggerFactory.getLogger(ClientCluster.class);

  /** The most characters of an id that are kept for reports. */
  private static final int MAX_SHOWN_CHARACTERS = 64;

  private volatile String id;

  /** Replaced with each change, so that any thread can read it. */
  private volatile Map<Address, String> others = Map.of();

  /**
   * Creates the choice.
   *
   * @param id empty for the first cluster that the client meets
   */
  ClientCluster(String id) {
    this.id = id;
  }

  /** Returns the id of the cluster; empty if none is chosen yet. Thread: any. */
  String id() {
    return id;
  }

  /** Returns the cluster of each node that has last answered for another one. Thread: any. */
  Map<Address, String> others() {
    return others;
  }

  /**
   * Takes the cluster id of a node. Returns the reason to avoid the node; null if there is none.
   */
  @Nullable String met(Address node, String theirs) {
    if (id.isEmpty()) {
      id = theirs;
    }
    if (theirs.isEmpty() || theirs.equals(id)) {
      forget(node::equals);
      // A node without a cluster may join any cluster while the connection is open.
      return theirs.isEmpty() ? "it has not joined a cluster yet" : null;
    }
    String shown = printable(theirs);
    String reason =
        "it belongs to the cluster " + shown + ", and this client to the cluster " + printable(id);
    if (!shown.equals(others.get(node))) {
      log.warn(
          "The client does not use the node at {}: {}. After a restore or a recovery of the"
              + " catalog, call Client.followCluster or create a new client.",
          node,
          reason);
      Map<Address, String> next = new LinkedHashMap<>(others);
      next.put(node, shown);
      others = Collections.unmodifiableMap(next);
    }
    return reason;
  }

  private static String printable(String text) {
    return text.substring(0, Math.min(text.length(), MAX_SHOWN_CHARACTERS))
        .replaceAll("\\P{Print}", "?");
  }

  /** Removes some addresses from {@link #others}. */
  void forget(Predicate<Address> which) {
    Map<Address, String> next = new LinkedHashMap<>(others);
    next.keySet().removeIf(which);
    others = Collections.unmodifiableMap(next);
  }

  void follow(String next) {
    log.info("The client follows the cluster {}.", next);
    id = next;
    forget(node -> next.equals(others.get(node)));
  }
}
