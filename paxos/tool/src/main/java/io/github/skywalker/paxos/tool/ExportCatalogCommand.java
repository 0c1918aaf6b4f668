package io.github.skywalker.paxos.tool;

import io.github.skywalker.paxos.backup.CatalogRecovery;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code export-catalog}. */
@Command(
    name = "export-catalog",
    mixinStandardHelpOptions = true,
    footer = {"Example:", "  ${ROOT-COMMAND-NAME} export-catalog --data /data --to db4.catalog"},
    description =
        "Writes the catalog of a stopped node to a file, for \"${ROOT-COMMAND-NAME}"
            + " recover-catalog\".")
public class ExportCatalogCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      required = true,
      description = "data directory of the node; it is not changed")
  private Path data = Path.of("");

  @Option(names = "--to", paramLabel = "FILE", required = true, description = "a new file")
  private Path file = Path.of("");

  private final DataLayout layout;

  /** Creates the command for a service with this layout. */
  public ExportCatalogCommand(DataLayout layout) {
    this.layout = layout;
  }

  @Override
  public Integer call() throws IOException {
    int node = CatalogRecovery.export(layout.nodeDirectory(data), file);
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        "The catalog of node "
            + node
            + " is in "
            + file
            + ". Copy the file to all remaining nodes.");
    out.flush();
    return 0;
  }
}
