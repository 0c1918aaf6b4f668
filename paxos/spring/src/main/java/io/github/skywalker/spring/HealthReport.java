package io.github.skywalker.spring;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.coordination.Coordination;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/** The answer of a health indicator. */
record HealthReport(Status status, Map<String, ?> details) {
  /** A probe of Kubernetes waits for one second by default. */
  private static final Duration CLIENT_TIMEOUT = Duration.ofMillis(900);

  /** The codes of Actuator. */
  enum Status {
    UP,
    OUT_OF_SERVICE,
    DOWN
  }

  HealthReport withoutDetails() {
    return new HealthReport(status, Map.of());
  }

  static HealthReport readinessOfNode(Node node, GroupCreator creator) {
    Health health = node.health();
    List<String> problems = new ArrayList<>(creator.problems());
    boolean isReady = health.isReady() && problems.isEmpty();
    health.problems().forEach(problem -> problems.add(problem.toString()));
    List<String> warnings = health.warnings().stream().map(Object::toString).toList();
    return new HealthReport(
        isReady ? Status.UP : Status.OUT_OF_SERVICE,
        new TreeMap<>(
            Map.of("node", node.self().toString(), "problems", problems, "warnings", warnings)));
  }

  /** Follows the admin port: only a node whose replicas have all ended needs a restart. */
  static HealthReport livenessOfNode(Node node) {
    List<Integer> groups = List.copyOf(node.groups());
    return groups.isEmpty() || !groups.stream().allMatch(group -> needsRestart(node, group))
        ? new HealthReport(Status.UP, Map.of())
        : new HealthReport(Status.DOWN, Map.of("problems", node.health().toString()));
  }

  private static boolean needsRestart(Node node, int group) {
    try {
      return LocalReplica.of(node, group).report().needsRestart();
    } catch (NodeException hasLeft) {
      return true; // It does not keep the process alive.
    }
  }

  static HealthReport readinessOfClient(GroupHandle coordination) {
    try {
      var _ = Coordination.holders(coordination.withTimeout(CLIENT_TIMEOUT)).join();
      return new HealthReport(Status.UP, Map.of());
    } catch (CompletionException failed) {
      return new HealthReport(
          Status.OUT_OF_SERVICE, Map.of("problems", List.of(String.valueOf(failed.getCause()))));
    }
  }
}
