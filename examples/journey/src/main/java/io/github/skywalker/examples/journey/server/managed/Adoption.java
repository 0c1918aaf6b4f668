package io.github.skywalker.examples.journey.server.managed;

import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the conversion of a running cluster: gives the static groups to the catalog when all their
 * servers run with {@code --join}. Any member can do that. Group 0 is the last one. Thread: that of
 * the plan.
 */
final class Adoption {

  private static final Logger log = LoggerFactory.getLogger(Adoption.class);

  private final Node node;
  private final SlotProposer proposer;
  private final StaticOrigin origin;
  private boolean isPending;

  Adoption(Node node, SlotProposer proposer, StaticOrigin origin) {
    this.node = node;
    this.proposer = proposer;
    this.origin = origin;
    this.isPending = origin.opensStaticGroups();
  }

  static boolean hasEnded(Layout layout) {
    return layout.group(SlotPlan.FIRST_NAME).isPresent();
  }

  void proceed() throws IOException, InterruptedException, ExecutionException, TimeoutException {
    if (!isPending) {
      return;
    }
    Layout layout = node.control().catalog().layout();
    if (hasEnded(layout)) {
      origin.endConversion();
      isPending = false;
      log.info("The conversion has ended. The cluster can get more servers and groups now.");
      return;
    }
    for (int id = origin.groups() - 1; id >= 0; id--) {
      String name = SlotPlan.firstName(id);
      if (layout.group(name).isEmpty()) {
        if (!isReady(id, layout)) {
          return;
        }
        proposer.await(node.control().catalog().adoptGroup(id, name, HostedReplicas.TYPE));
      }
    }
  }

  /** The version shows that no connected follower runs with {@code --follow} either. */
  private boolean isReady(int id, Layout layout) {
    return !layout.nodes().isEmpty()
        && node.groups().contains(id)
        && LocalReplica.of(node, id).membership().contains(node.self().nodeId())
        && node.control().versions(id).get(0).groupVersion() >= ManagedReplica.FEED_VERSION;
  }
}
