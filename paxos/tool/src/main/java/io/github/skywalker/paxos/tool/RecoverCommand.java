package io.github.skywalker.paxos.tool;

import io.github.skywalker.paxos.DataPaths;
import io.github.skywalker.paxos.backup.ManagedRestore;
import io.github.skywalker.paxos.backup.ManagedSource;
import io.github.skywalker.paxos.backup.Restore;
import io.github.skywalker.paxos.operations.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code recover}. */
@Command(
    name = "recover",
    footer = {
      "Example:",
      "  ${ROOT-COMMAND-NAME} recover --from node-3 --cluster b --members 1=a:7001 --id 1 --data b"
    },
    mixinStandardHelpOptions = true,
    description = {
      "Creates the data directory of a node of a new cluster from the data directories of the"
          + " remaining nodes.",
      "Use it only if a majority of the nodes is lost for good: acknowledged changes may be lost."
          + " Run it once for each founding member, with the same name and members."
    })
public class RecoverCommand implements Callable<Integer> {

  private static final String CHECK = "The check of the directories";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--from",
      paramLabel = "DIR",
      split = ",",
      required = true,
      description =
          "data directories of the remaining nodes, which must be stopped; they are not changed")
  private List<Path> survivors = List.of();

  @Option(
      names = "--accept-data-loss",
      description = "creates the directory; without this option, the command only shows the state")
  private boolean accepted;

  @Mixin private NewNodeFlags node = new NewNodeFlags();

  private final DataLayout layout;

  /** Creates the command for a service with this layout. */
  public RecoverCommand(DataLayout layout) {
    this.layout = layout;
  }

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    List<Path> directories = new ArrayList<>();
    for (Path survivor : survivors) {
      Path directory = layout.nodeDirectory(survivor);
      if (node.data()
          .toAbsolutePath()
          .normalize()
          .startsWith(directory.toAbsolutePath().normalize())) {
        throw new IllegalArgumentException(
            "--data lies within " + directory + ". Name a directory outside the remaining nodes.");
      }
      directories.add(directory);
    }
    Optional<ManagedSource> managed =
        DataPaths.isManaged(directories.get(0))
            ? Waiting.during(CHECK, out, () -> ManagedSource.inSurvivors(directories))
            : Optional.empty();
    return managed.isPresent()
        ? recoverManaged(managed.get(), out)
        : recoverStatic(directories, out);
  }

  private int recoverStatic(List<Path> directories, PrintWriter out) throws IOException {
    try (Restore restore = Waiting.during(CHECK, out, () -> Restore.fromSurvivors(directories))) {
      if (restore.groups().isEmpty()) {
        throw new IOException(directories + " contain no group. Name other nodes with --from.");
      }
      for (Path witness : restore.witnessDirectories()) {
        out.println(
            witness
                + " belongs to a witness. Its log is used; the state comes from the full nodes.");
      }
      show(restore.groups(), out);
      if (!accepted) {
        return unconfirmed(spec, "created");
      }
      node.create(restore, layout, out);
      showUsedIds(restore.usedNodeIds(), out);
    }
    return 0;
  }

  private int recoverManaged(ManagedSource source, PrintWriter out) throws IOException {
    try (source) {
      ManagedRestore restore = node.place(source, layout);
      show(source.groups(), out);
      if (!restore.missingGroups().isEmpty()) {
        out.println(
            "LOST: the groups " + restore.missingGroups() + ", which none of the directories has.");
      }
      if (!accepted) {
        return unconfirmed(spec, "created");
      }
      node.create(restore.acceptMissingGroups(), layout, out);
      showUsedIds(source.usedNodeIds(), out);
    }
    return 0;
  }

  private static void showUsedIds(Set<Integer> ids, PrintWriter out) {
    if (!ids.isEmpty()) {
      out.println(
          "Nodes that join later need other ids than "
              + ids
              + ", unless they are founding members.");
    }
    out.flush();
  }

  /** Asks for the option {@code --accept-data-loss}, and returns the exit code. */
  static int unconfirmed(CommandSpec command, String effect) {
    command.commandLine().getOut().flush();
    command
        .commandLine()
        .getErr()
        .println("Nothing was " + effect + ". To continue, add --accept-data-loss.");
    command.commandLine().getErr().flush();
    return 1;
  }

  private static void show(List<Restore.Group> groups, PrintWriter out) {
    TextTable table = new TextTable("group", "data up to instance", "");
    for (Restore.Group group : groups) {
      table.add(Integer.toString(group.id()), Long.toString(group.upTo()), remark(group));
    }
    out.print(table);
    out.println("Changes after these instances are lost, even if they were acknowledged.");
    out.flush();
  }

  private static String remark(Restore.Group group) {
    if (group.chosenUpTo() > group.upTo()) {
      return "LOST: later instances, up to " + group.chosenUpTo();
    }
    return group.damage() == null ? "" : "the log is damaged";
  }
}
