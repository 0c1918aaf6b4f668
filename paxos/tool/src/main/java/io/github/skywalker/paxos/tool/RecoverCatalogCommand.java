package io.github.skywalker.paxos.tool;

import io.github.skywalker.paxos.backup.CatalogRecovery;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code recover-catalog}. */
@Command(
    name = "recover-catalog",
    mixinStandardHelpOptions = true,
    footer = {
      "Example:",
      "  ${ROOT-COMMAND-NAME} recover-catalog --from db4.catalog,db5.catalog --data /data"
    },
    description = {
      "Gives a stopped node of a managed cluster a new catalog, after the catalog has lost its"
          + " majority for good.",
      "Run it on each remaining node, with the same files. All other nodes are excluded from the"
          + " cluster."
    })
public class RecoverCatalogCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--from",
      paramLabel = "FILE",
      split = ",",
      required = true,
      description = "the files of \"${ROOT-COMMAND-NAME} export-catalog\" of all remaining nodes")
  private List<Path> exports = List.of();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      required = true,
      description = "data directory of the node")
  private Path data = Path.of("");

  @Option(
      names = "--accept-data-loss",
      description = "changes the directory; without this option, the command only shows the state")
  private boolean accepted;

  private final DataLayout layout;

  /** Creates the command for a service with this layout. */
  public RecoverCatalogCommand(DataLayout layout) {
    this.layout = layout;
  }

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    Path directory = layout.nodeDirectory(data);
    CatalogRecovery recovery = CatalogRecovery.of(exports);
    show(recovery, out);
    if (!accepted) {
      return RecoverCommand.unconfirmed(spec, "changed");
    }
    recovery.applyTo(directory);
    out.println(
        "The node is ready. The new id of the cluster is "
            + recovery.clusterId()
            + ". Start the nodes when all have printed this id.");
    out.flush();
    return 0;
  }

  private void show(CatalogRecovery recovery, PrintWriter out) {
    out.println("Remaining nodes: " + recovery.remainingNodes());
    out.println(
        "Lost nodes, which can return only with empty data directories: " + recovery.lostNodes());
    out.println(
        "The catalog has its changes up to instance "
            + recovery.upTo()
            + ". Later ones are lost, even if they were acknowledged.");
    if (recovery.catalogHasMajority()) {
      out.println(
          "A majority of the members of the catalog remains. It needs no recovery, unless their"
              + " logs are damaged.");
    }
    if (!recovery.groupsWithoutMajority().isEmpty()) {
      out.println(
          "These groups will need \""
              + spec.root().name()
              + " recover-group\": "
              + recovery.groupsWithoutMajority());
    }
    if (!recovery.unknownGroups().isEmpty()) {
      out.println(
          "The catalog has missed the creation of these groups. They get the type \"unknown\": "
              + recovery.unknownGroups());
    }
    out.flush();
  }
}
