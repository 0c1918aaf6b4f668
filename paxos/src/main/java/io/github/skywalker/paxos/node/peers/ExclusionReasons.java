package io.github.skywalker.paxos.node.peers;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.proto.RefusalKind;
import io.github.skywalker.storage.node.NodeDirectory;
import java.nio.file.Path;

/** The messages for an operator when other nodes exclude this node (Rules S1, S2, S3, S5). */
final class ExclusionReasons {

  private static final String MANAGED_STEPS =
      "Stop this node. Move its data directory and the files that its machines keep elsewhere to"
          + " another place: they may hold changes that the other nodes lack. Start it with an"
          + " empty data directory and the same address. It then joins with a new id, and copies"
          + " its replicas from the other nodes. A group whose other members are no majority needs"
          + " \"skywalker recover-group\". If nodes report different values, and no majority"
          + " continues, make a new cluster with \"skywalker recover\" instead";

  /** A managed node that also has static groups needs the steps for those. */
  private final boolean isManaged;

  ExclusionReasons(NodeOptions options) {
    this.isManaged = options.managed().isPresent() && options.groups().isEmpty();
  }

  /**
   * Describes the problem, the node that has found it, and the remedy.
   *
   * @param node the node that must not take part
   * @param directory its data directory
   * @param by the node that found it
   */
  String reason(RefusalKind kind, String node, Path directory, String by) {
    String steps = isManaged ? MANAGED_STEPS : staticSteps(node);
    String replace =
        " The directory lacks votes of node " + node + ", so it must not be used again. " + steps;
    return switch (kind) {
      case OTHER_DIRECTORY ->
          String.format(
              "node %s knows node %s with another data directory than %s.%s",
              by, node, directory, replace);
      case LATER_START ->
          String.format(
              "node %s knows a later start of node %s than the data directory %s does. The"
                  + " directory was rolled back, or is an earlier copy of the one that the node"
                  + " has used since.%s",
              by, node, directory, replace);
      case LOG_TOO_SHORT ->
          String.format(
              "the log in %1$s ends before a batch that node %2$s had reported to node %3$s as"
                  + " synced. The directory was rolled back, or the disk has lost synced data."
                  + " After a restart, node %2$s learns and serves reads again, but never votes."
                  + " %4$s",
              directory, node, by, steps);
      case SECOND_PROCESS ->
          String.format(
              "node %s is connected to another running process of node %s, which continues. Do not"
                  + " start two processes with the same node id. If %s is a copy of its data"
                  + " directory, delete the copy",
              by, node, directory);
      case OTHER_REASON, EARLIER_START_WANTED, NEWER_FORMAT_WANTED, UNRECOGNIZED ->
          throw new IllegalArgumentException(kind + " excludes no node");
    };
  }

  private static String staticSteps(String node) {
    return "Start a new node with a new id and an empty data directory, and replace this node by it"
        + " with \"skywalker replace-member "
        + node
        + " …\" or control().changeEverywhere. If the other members"
        + " are no majority, or report different values, make a new cluster from their data"
        + " directories instead, with \"skywalker recover\" or Restore.fromSurvivors";
  }

  /** Describes why a node halts that another one has taken for its earlier directory. Rule S5. */
  String replaced(String node, Path directory, String by) {
    return reason(RefusalKind.OTHER_DIRECTORY, node, directory, by)
        + ". Proposals that this directory has acknowledged are not in the cluster. If node "
        + by
        + " belongs to another cluster with the same name, remove this address from its members,"
        + " delete "
        + directory.resolve(NodeDirectory.EXCLUDED)
        + ", and restart this node";
  }
}
