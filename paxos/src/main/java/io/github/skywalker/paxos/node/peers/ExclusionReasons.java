package io.github.skywalker.paxos.node.peers;

import io.github.skywalker.proto.RefusalKind;
import io.github.skywalker.storage.node.NodeDirectory;
import java.nio.file.Path;

/** The messages for an operator when other nodes exclude this node (Rules S1, S2, S3, S5). */
final class ExclusionReasons {

  private static final String WITHOUT_MAJORITY =
      ". If the other members are no majority, or report different values, make a new cluster from"
          + " their data directories instead, with \"skywalker recover\" or Restore.fromSurvivors";

  private ExclusionReasons() {}

  /**
   * Describes the problem, the node that has found it, and the remedy.
   *
   * @param node the node that must not take part
   * @param directory its data directory
   * @param by the node that found it
   */
  static String reason(RefusalKind kind, String node, Path directory, String by) {
    String replace =
        String.format(
            " The directory lacks votes of node %s, so it must not be used again. Start a new node"
                + " with a new id and an empty data directory, and replace this node by it with"
                + " \"skywalker replace-member %s …\" or control().changeEverywhere%s",
            node, node, WITHOUT_MAJORITY);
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
                  + " After a restart, node %2$s learns and serves reads again, but never votes. To"
                  + " replace it, start a new node with a new id and an empty data directory, and"
                  + " run \"skywalker replace-member %2$s …\" or call"
                  + " control().changeEverywhere%4$s",
              directory, node, by, WITHOUT_MAJORITY);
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

  /** Describes why a node halts that another one has taken for its earlier directory. Rule S5. */
  static String replaced(String node, Path directory, String by) {
    return reason(RefusalKind.OTHER_DIRECTORY, node, directory, by)
        + ". Proposals that this directory has acknowledged are not in the cluster. If node "
        + by
        + " belongs to another cluster with the same name, remove this address from its members,"
        + " delete "
        + directory.resolve(NodeDirectory.EXCLUDED)
        + ", and restart this node";
  }
}
