package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.api.Health;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns of a cluster that is too small, and of a node that is too large. Thread: one loop. */
public final class SizeCheck {
  private static final Logger log = LoggerFactory.getLogger(SizeCheck.class);

  /** The most groups with which a node is known to recover quickly, without the catalog. */
  static final int RECOVERING_GROUPS = 10_000;

  private boolean isDone;
  private boolean wasTooLarge;

  /** Returns the warning for a node with a number of replicas, if there is one. Thread: any. */
  public static List<Health.Problem> warnings(int replicas) {
    return replicas <= RECOVERING_GROUPS + 1
        ? List.of()
        : List.of(
            Health.Problem.ofNode(
                "this node has more than "
                    + RECOVERING_GROUPS
                    + " replicas. After a restart or a long pause of a node, groups may be"
                    + " unavailable for minutes. Add nodes, or let tenants share groups as"
                    + " shards"));
  }

  /** Logs the warning when the node has become too large. */
  public void checkReplicas(int replicas) {
    List<Health.Problem> present = warnings(replicas);
    if (!wasTooLarge) {
      present.forEach(
          warning -> log.warn("The limit of a node is exceeded: {}.", warning.reason()));
    }
    wasTooLarge = !present.isEmpty();
  }

  /** Counts the nodes, only at the first call, and warns if there are two. */
  public void check(LongSupplier nodes) {
    if (!isDone && nodes.getAsLong() == 2) {
      log.warn(
          "The cluster has two nodes, and survives no failure: a majority of two needs both. Add a"
              + " third node, which can be a witness.");
    }
    isDone = true;
  }
}
