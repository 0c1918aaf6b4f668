package io.github.skywalker.paxos.tool;

import io.github.skywalker.paxos.backup.BackupManifest;
import io.github.skywalker.paxos.backup.ManagedRestore;
import io.github.skywalker.paxos.backup.ManagedSource;
import io.github.skywalker.paxos.backup.Restore;
import io.github.skywalker.storage.disk.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code restore}. */
@Command(
    name = "restore",
    footer = {
      "Example:",
      "  ${ROOT-COMMAND-NAME} restore --from monday --cluster b --members 1=a:7001 --id 1 --data b"
    },
    mixinStandardHelpOptions = true,
    description = {
      "Creates the data directory of a node of a new cluster from a backup. The new cluster is"
          + " managed if the former one was.",
      "Run it once for each founding member, with the same backup, name and members. Never use it"
          + " to replace a node of a running cluster."
    })
public class RestoreCommand implements Callable<Integer> {

  private static final String CHECK = "The check of the backup";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--from",
      paramLabel = "DIR",
      required = true,
      description = "directory that \"${ROOT-COMMAND-NAME} backup\" has written")
  private Path backup = Path.of("");

  @Mixin private NewNodeFlags node = new NewNodeFlags();

  private final DataLayout layout;

  /** Creates the command for a service with this layout. */
  public RestoreCommand(DataLayout layout) {
    this.layout = layout;
  }

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    Path source = Directories.resolve(backup, BackupManifest.FILE);
    Optional<ManagedSource> managed =
        Waiting.during(CHECK, out, () -> ManagedSource.inBackup(source));
    if (managed.isPresent()) {
      createManaged(managed.get(), out);
      return 0;
    }
    try (Restore restore = Waiting.during(CHECK, out, () -> Restore.fromBackup(source))) {
      node.create(restore, layout, out);
    }
    return 0;
  }

  private void createManaged(ManagedSource source, PrintWriter out) throws IOException {
    try (source) {
      ManagedRestore restore = node.place(source, layout);
      if (!restore.missingGroups().isEmpty()) {
        throw new IOException(
            "The backup is incomplete: it lacks the groups "
                + restore.missingGroups()
                + ". Use another backup, or \"restore-managed --accept-data-loss\".");
      }
      node.create(restore, layout, out);
    }
  }
}
