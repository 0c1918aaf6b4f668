package io.github.skywalker.examples.journey.server.fixed;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.journey.server.groups.GroupErrors;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tracks which nodes answer, and which groups this server cannot serve. Thread: any. */
final class Availability {

  /** How long a group can be without a majority before its commands are refused. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private record Outage(long sinceNanos, String reason) {}

  private final Node node;
  private final Set<Integer> unreachable = ConcurrentHashMap.newKeySet();
  private volatile Set<Integer> troubled = Set.of();
  private volatile Map<Integer, Outage> outages = Map.of();

  Availability(Node node) {
    this.node = node;
  }

  /** Updates the state. Call it periodically, from one thread. */
  void refresh() {
    for (Member other : node.control().nodes()) {
      if (other.nodeId() != node.self().nodeId()) {
        probe(other.nodeId());
      }
    }
    Set<Integer> withProblem = new HashSet<>();
    Map<Integer, Outage> found = new HashMap<>();
    for (Health.Problem problem : node.health().problems()) {
      for (int group : problem.groups()) {
        withProblem.add(group);
        if (lacksMajority(group)) {
          Outage known = outages.get(group);
          found.put(
              group,
              new Outage(known == null ? System.nanoTime() : known.sinceNanos(), problem.reason()));
        }
      }
    }
    troubled = withProblem;
    outages = found;
  }

  private void probe(int id) {
    var _ =
        node.control()
            .report(id, ClusterControl.GroupSelection.NONE)
            .handle((report, failure) ->
                (failure == null || isEarlierVersion(failure))
                    ? unreachable.remove(id)
                    : unreachable.add(id));
  }

  private static boolean isEarlierVersion(Throwable failure) {
    return GroupErrors.cause(failure) instanceof NodeException known
        && known.status() == Status.INVALID_NODE;
  }

  private boolean lacksMajority(int group) {
    Membership membership;
    try {
      membership = LocalReplica.of(node, group).membership();
    } catch (NodeException notOpen) {
      return false; // Other nodes may serve a managed group that is not open here.
    }
    return !membership.members().isEmpty()
        && membership.members().stream().filter(this::answers).count() < membership.majority();
  }

  boolean answers(Member member) {
    return !unreachable.contains(member.nodeId());
  }

  /** Whether a group has a master, and this node is connected to it and up to date. */
  boolean isHealthy(int group) {
    return !troubled.contains(group);
  }

  /** Returns the error for commands of a group that has lost its majority; otherwise null. */
  @Nullable String refusal(int group) {
    Outage outage = outages.get(group);
    return outage == null || System.nanoTime() - outage.sinceNanos() < PATIENCE_NANOS
        ? null
        : "CLUSTERDOWN The cluster is down: group " + group + ": " + outage.reason();
  }
}
