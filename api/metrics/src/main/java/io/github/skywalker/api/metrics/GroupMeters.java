package io.github.skywalker.api.metrics;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import java.util.Collections;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** The meters of a single group on a node. They have no value while the group is not open. */
final class GroupMeters {

  private GroupMeters() {}

  static List<NumberMeter> of(int group) {
    return List.of(
        gauge(
            group,
            "skywalker.group.led",
            null,
            "1 if this node is master of the group, else 0",
            report -> report.isMaster() ? 1 : 0),
        gauge(
            group,
            "skywalker.group.learning.lag",
            "instances",
            "Chosen instances of the group that this node has not learned",
            GroupMeters::learningLag),
        gauge(
            group,
            "skywalker.group.applying.lag",
            "instances",
            "Learned instances of the group that the state machines have not applied",
            report -> Math.max(0, report.chosenUpTo() - report.appliedUpTo())),
        gauge(
            group,
            "skywalker.group.waiting",
            "proposals",
            "Proposals at this node that wait for their result",
            GroupReport::pendingProposals));
  }

  private static double learningLag(GroupReport report) {
    long newest = report.peers().isEmpty() ? 0 : Collections.max(report.peers().values());
    return Math.max(0, newest - report.chosenUpTo());
  }

  private static NumberMeter gauge(
      int group,
      String name,
      @Nullable String unit,
      String description,
      ToDoubleFunction<GroupReport> value) {
    return new NumberMeter(
        name,
        Meter.Type.GAUGE,
        unit,
        Tags.of("group", Integer.toString(group)),
        description,
        node -> read(node, group, value));
  }

  private static double read(Node node, int group, ToDoubleFunction<GroupReport> value) {
    try {
      return value.applyAsDouble(LocalReplica.of(node, group).report());
    } catch (NodeException notOpen) {
      return Double.NaN;
    }
  }
}
