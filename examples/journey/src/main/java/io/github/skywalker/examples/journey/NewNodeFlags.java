package io.github.skywalker.examples.journey;

import io.github.skywalker.api.Member;
import io.github.skywalker.examples.journey.protocol.ClusterName;
import io.github.skywalker.examples.service.cli.LaunchCommand;
import io.github.skywalker.paxos.backup.Restore;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * The command line options that describe one node of a new cluster, and the creation of the node.
 */
final class NewNodeFlags {

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      required = true,
      description =
          "name of the new cluster: letters, digits and dashes; different from that of the former"
              + " cluster")
  private String name = "";

  @Option(
      names = "--id",
      paramLabel = "N",
      required = true,
      description = "id of the node to create; run the command once for each member")
  private int id;

  @Option(
      names = "--members",
      paramLabel = "ID=HOST:PORT",
      split = ",",
      required = true,
      description = "founding members of the new cluster: 1=host:port,2=host:port,...")
  private List<String> members = List.of();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      required = true,
      description = "data directory of the new node: an empty directory, or a new one")
  private Path data = Path.of("");

  /** Writes the data directory of the node, and prints the command that starts it. */
  void create(Restore restore, PrintWriter out) throws IOException {
    int groups = groups(restore);
    DataDirectory directory = DataDirectory.of(data);
    directory.requireEmpty();
    List<Member> founding = members.stream().map(Member::parse).toList();
    restore
        .onProgress(new ProgressLines(out)::show)
        .createNode(new ClusterName(groups, name).toString(), founding, id, directory.node());
    List<String> start =
        List.of(
            "server",
            "--cluster",
            name,
            "--id",
            Integer.toString(id),
            "--members",
            String.join(",", members),
            "--groups",
            Integer.toString(groups),
            "--data",
            directory.path().toString());
    out.printf("Node %d is ready. To start it, run%n  %s%n", id, LaunchCommand.line(start));
    out.flush();
  }

  /** Returns the number of groups that the former cluster was founded with. */
  private static int groups(Restore restore) {
    int groups = ClusterName.parse(restore.formerClusterName()).map(ClusterName::groups).orElse(0);
    List<Integer> ids = restore.groups().stream().map(Restore.Group::id).toList();
    if (groups == 0 || ids.stream().anyMatch(group -> group >= groups)) {
      throw new IllegalArgumentException(
          "--from does not contain the data of a journey cluster, but the groups "
              + ids
              + " of the cluster \""
              + restore.formerClusterName()
              + '"');
    }
    return groups;
  }
}
