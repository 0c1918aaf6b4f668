package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Tells the page since when a node is down, and when its replicas will be replaced. */
final class Absences {
  private Absences() {}

  /**
   * Returns the fields for a node that is down; none for other nodes. They have {@code downSince},
   * and for a node with replicas either {@code replacedAt} or the reason {@code notReplaced}.
   *
   * @param overview contains all groups of the nodes that are down
   * @param now the time of the overview, in milliseconds since 1970
   */
  static Map<String, Object> json(Layout overview, int nodeId, long now) {
    Map<String, Object> json = new TreeMap<>();
    for (Layout.Host host : overview.nodes()) {
      if (host.member().nodeId() != nodeId || host.absence().isEmpty()) {
        continue;
      }
      Layout.Absence absence = host.absence().get();
      json.put("downSince", now - absence.duration().toMillis());
      if (host.replicas() > 0) {
        Optional<Duration> left = absence.untilReplacement();
        Optional<String> obstacle = obstacle(overview, nodeId);
        if (obstacle.isEmpty() && left.isPresent()) {
          json.put("replacedAt", now + left.get().toMillis());
        } else {
          json.put("notReplaced", obstacle.orElse("too many nodes are down"));
        }
      }
    }
    return json;
  }

  /** Returns the reason why no replica of a node can be replaced, however long it is down. */
  private static Optional<String> obstacle(Layout overview, int nodeId) {
    if (overview.groups().stream()
        .anyMatch(group -> group.id() == Catalog.GROUP && !group.hasMajority())) {
      return Optional.of("the catalog has no majority");
    }
    if (overview.isPaused()) {
      return Optional.of("moves are paused");
    }
    List<Layout.Group> own =
        overview.groups().stream().filter(group -> group.hasMember(nodeId)).toList();
    if (own.isEmpty()) {
      return Optional.empty();
    }
    if (own.stream().noneMatch(Layout.Group::hasMajority)) {
      return Optional.of("their groups have no majority");
    }
    return own.stream().anyMatch(group -> group.hasMajority() && hasTarget(overview, group))
        ? Optional.empty()
        : Optional.of("no other node can take them");
  }

  private static boolean hasTarget(Layout overview, Layout.Group group) {
    return overview.nodes().stream()
        .filter(host -> host.isUp() && host.state() == Layout.State.ACTIVE)
        .anyMatch(host -> !group.hasMember(host.member().nodeId()));
  }
}
