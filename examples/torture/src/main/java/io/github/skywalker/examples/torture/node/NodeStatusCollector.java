package io.github.skywalker.examples.torture.node;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Collects the status of a node: its groups, threads, files and memory. */
final class NodeStatusCollector {

  private NodeStatusCollector() {}

  static NodeStatus status(Groups all, Path data, long proposals, long callbacks, long doubled) {
    Node node = all.node();
    List<NodeStatus.Group> groups = new ArrayList<>();
    for (int id : node.groups()) {
      // The catalog has no keys.
      KeyValueMachine machine =
          Objects.requireNonNullElseGet(all.machine(id), KeyValueMachine::new);
      try {
        groups.add(group(LocalReplica.of(node, id).report(), machine));
      } catch (NodeException gone) {
        // The group has just left this node.
      }
    }
    return new NodeStatus(
        node.self().nodeId(),
        groups,
        proposals,
        callbacks,
        doubled,
        ManagementFactory.getThreadMXBean().getThreadCount(),
        openFilesOutside(data),
        ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
  }

  private static NodeStatus.Group group(GroupReport report, KeyValueMachine machine) {
    return new NodeStatus.Group(
        report.group(),
        report.membership().version(),
        report.membership().members().stream().map(member -> member.nodeId()).toList(),
        report.master().map(master -> master.member().nodeId()).orElse(0),
        report.isMaster(),
        report.chosenUpTo(),
        report.appliedUpTo(),
        report.pendingProposals(),
        report.haltReason().orElse(""),
        machine.digest(),
        machine.stateHash());
  }

  /**
   * Counts the open files and sockets. Omits the files in the data directory, because the log may
   * have many. Returns 0 on systems without {@code /proc}.
   */
  private static int openFilesOutside(Path data) {
    @Nullable String[] files = new File("/proc/self/fd").list();
    int count = 0;
    if (files != null) {
      for (String file : files) {
        count += isWithin(Path.of("/proc/self/fd", String.valueOf(file)), data) ? 0 : 1;
      }
    }
    return count;
  }

  private static boolean isWithin(Path link, Path data) {
    try {
      return Files.readSymbolicLink(link).startsWith(data);
    } catch (IOException closedMeanwhile) {
      return true;
    }
  }
}
