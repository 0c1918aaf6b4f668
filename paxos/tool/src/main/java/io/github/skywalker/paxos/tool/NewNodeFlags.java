package io.github.skywalker.paxos.tool;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.paxos.backup.ManagedRestore;
import io.github.skywalker.paxos.backup.ManagedSource;
import io.github.skywalker.paxos.backup.Restore;
import io.github.skywalker.storage.disk.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * The command line options that describe one node of a new cluster, and the creation of the node.
 */
public final class NewNodeFlags {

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

  @Option(
      names = "--witness",
      description = "the node is a witness, for \"skywalker witness\"; it gets no state")
  private boolean isWitness;

  NewNodeFlags() {}

  /** The name of the new cluster. */
  public String cluster() {
    return name;
  }

  /** The id of the node to create. */
  public int id() {
    return id;
  }

  /** The founding members, separated by commas. */
  public String members() {
    return String.join(",", members);
  }

  /** The data directory, as the user has named it. */
  public Path data() {
    return data;
  }

  /** Writes the data directory of the node, and prints how to start it. */
  void create(Restore restore, DataLayout layout, PrintWriter out) throws IOException {
    if (!isWitness) {
      layout.create(restore, this, out);
      return;
    }
    String clusterName = layout.clusterName(restore, name);
    Path directory = Directories.resolve(data);
    restore.createWitness(clusterName, founding(), id, directory);
    WitnessCommand.printStart(
        clusterName, "--id " + id + " --members " + members(), directory, out);
  }

  /** Places the groups of a managed cluster on the founding members, and checks the result. */
  ManagedRestore place(ManagedSource source, DataLayout layout) {
    if (isWitness) {
      throw new IllegalArgumentException(
          "--from has the data of a managed cluster, whose nodes must all know the witnesses."
              + " Create all nodes with \"restore-managed --witnesses\", or start the witness later"
              + " with --join.");
    }
    ManagedRestore restore =
        source.restoreAs(layout.managedClusterName(source.formerClusterName(), name), founding());
    layout.check(restore);
    return restore;
  }

  /** Writes the data directory of the node in a managed cluster, and prints how to start it. */
  void create(ManagedRestore restore, DataLayout layout, PrintWriter out) throws IOException {
    Member self =
        Membership.founding(founding())
            .find(id)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "--id " + id + " is not one of --members " + members()));
    out.println("The new cluster is managed, as the former one was.");
    layout.create(restore.onProgress(new ProgressLines(out)::show), Address.of(self), data, out);
  }

  private List<Member> founding() {
    return members.stream().map(Member::parse).toList();
  }

  /** Writes the directory of the library for the node, and prints the progress. */
  public void write(Restore restore, String clusterName, Path directory, PrintWriter out)
      throws IOException {
    restore
        .onProgress(new ProgressLines(out)::show)
        .createNode(clusterName, founding(), id, directory);
  }
}
