package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Tells the page since when a node is down, and when its replicas will be replaced. */
final class Absences {
  private Absences() {}

  /**
   * Returns the fields for a node that is down; none for other nodes. Of its {@code replicas}, the
   * numbers in {@code notReplaced} cannot be replaced, each for the reason in its key. The others
   * are replaced at {@code replacedAt}.
   *
   * @param overview contains all groups of the nodes that are down
   * @param now the time of the overview, in milliseconds since 1970
   */
  static Map<String, Object> json(Layout overview, int nodeId, long now) {
    Layout.Absence absence =
        overview.nodes().stream()
            .filter(host -> host.member().nodeId() == nodeId)
            .flatMap(host -> host.absence().stream())
            .findFirst()
            .orElse(null);
    if (absence == null) {
      return Map.of();
    }
    List<Layout.Group> own =
        overview.groups().stream().filter(group -> group.hasMember(nodeId)).toList();
    boolean catalogWorks =
        overview.groups().stream()
            .noneMatch(each -> each.id() == Catalog.GROUP && !each.hasMajority());
    Map<String, Integer> notReplaced = new TreeMap<>();
    for (Layout.Group group : own) {
      String why =
          catalogWorks ? obstacle(overview, group, absence) : "the catalog has no majority";
      if (why != null && group.move().filter(move -> move.from() == nodeId).isEmpty()) {
        notReplaced.merge(why, 1, Integer::sum);
      }
    }
    return Map.ofEntries(
        Map.entry("downSince", now - absence.duration().toMillis()),
        Map.entry("mayBeOlder", absence.mayBeOlder()),
        Map.entry("replicas", own.size()),
        Map.entry("notReplaced", notReplaced),
        Map.entry("replacedAt", now + absence.untilReplacement().orElse(Duration.ZERO).toMillis()));
  }

  /** Returns the reason why waiting does not replace the replica of a group; null if it does. */
  private static @Nullable String obstacle(
      Layout overview, Layout.Group group, Layout.Absence absence) {
    if (overview.isPaused()) {
      return "moves are paused";
    } else if (!group.hasMajority()) {
      return "a group needs a majority for that";
    } else if (!hasTarget(overview, group)) {
      return "no spare node is running";
    }
    return absence.untilReplacement().isEmpty() ? "too many nodes are down" : null;
  }

  private static boolean hasTarget(Layout overview, Layout.Group group) {
    return overview.nodes().stream()
        .filter(host -> host.isUp() && host.state() == Layout.State.ACTIVE)
        .anyMatch(host -> !group.hasMember(host.member().nodeId()));
  }
}
