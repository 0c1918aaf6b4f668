package io.github.skywalker.paxos.tool;

import io.github.skywalker.paxos.backup.GroupImport;
import io.github.skywalker.paxos.backup.ImportProgress;
import io.github.skywalker.storage.disk.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code import-group}. */
@Command(
    name = "import-group",
    mixinStandardHelpOptions = true,
    description = {
      "Creates a group, or shards, from a directory that the machine can load as a checkpoint.",
      "The directory is on this computer, and is only read. Repeat the command after any failure."
    },
    footer = {
      "Examples:",
      "  ${ROOT-COMMAND-NAME} import-group orders ledger 3 --from export",
      "  ${ROOT-COMMAND-NAME} import-group accounts ledger 3 --shards 64 --from export",
      "  ${ROOT-COMMAND-NAME} import-group --static 0 --from export"
    })
final class ImportCommand implements Callable<Integer> {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(2);

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private AdminAccess access = new AdminAccess(Main.DEFAULT_ADDRESS);

  @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "name of the group")
  private @Nullable String name;

  @Parameters(index = "1", arity = "0..1", paramLabel = "TYPE", description = "its type")
  private @Nullable String type;

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "REPLICAS",
      description = "its number of replicas")
  private @Nullable Integer replicas;

  @Option(
      names = "--from",
      paramLabel = "DIR",
      required = true,
      description = "directory with the state")
  private Path source = Path.of("");

  @Option(
      names = "--shards",
      paramLabel = "COUNT",
      description = "creates shards, from the subdirectories shard-INDEX-of-COUNT")
  private @Nullable Integer shards;

  @Option(
      names = "--static",
      paramLabel = "ID",
      description = "a static group that waits for its state, in place of NAME, TYPE and REPLICAS")
  private @Nullable Integer staticGroup;

  @Option(
      names = "--allow-empty",
      description = "also if the machine finds nothing in the directory")
  private boolean allowsEmpty;

  private ImportProgress.@Nullable Stage shown;
  private long shownAt;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    if (staticGroup != null && name == null && shards == null) {
      begin(out).createStaticGroup(staticGroup);
      out.println("A majority of the static group " + staticGroup + " has the state.");
    } else if (staticGroup != null || name == null || type == null || replicas == null) {
      throw new IllegalArgumentException(
          "Give either NAME, TYPE and REPLICAS, or only --static ID");
    } else if (shards != null) {
      begin(out).createShards(name, type, shards, replicas);
      out.println("A majority of each of the " + shards + " shards has its state.");
    } else {
      var _ = begin(out).createGroup(name, type, replicas);
      out.println("A majority of the group \"" + name + "\" has the state.");
    }
    out.flush();
    return 0;
  }

  private GroupImport begin(PrintWriter out) throws IOException {
    AdminClient client = access.client();
    AdminAnswer check = client.send(true, "/actions/check", Map.of(), AdminClient.READ_TIME);
    if (check.statusCode() != HttpURLConnection.HTTP_OK) {
      throw new IOException(
          "The admin port refuses the import (HTTP status "
              + check.statusCode()
              + "). It needs the token for actions: name its file with --admin-token-file.");
    }
    client.stayWith(check);
    return GroupImport.through(
            step -> Waiting.during("This step", out, () -> run(client, step)),
            Directories.resolve(source))
        .allowEmpty(allowsEmpty)
        .onProgress(progress -> show(progress, out));
  }

  private static byte[] run(AdminClient client, byte[] step) throws IOException {
    AdminAnswer answer = client.post("/import/step", step, AdminClient.CHANGE_TIME);
    return switch (answer.statusCode()) {
      case HttpURLConnection.HTTP_OK -> answer.body();
      case HttpURLConnection.HTTP_ENTITY_TOO_LARGE ->
          throw new IOException("The request is too large. A proxy must pass bodies of 2 MiB.");
      default -> throw AdminClient.refusal(answer);
    };
  }

  /** Prints the first line of each stage, and then one every two seconds. */
  private void show(ImportProgress progress, PrintWriter out) {
    boolean isLater = shown == null || progress.stage().compareTo(shown) > 0;
    if (isLater || System.nanoTime() - shownAt >= PERIOD_NANOS) {
      shown = isLater ? progress.stage() : shown;
      shownAt = System.nanoTime();
      out.printf(
          "%s: %,d of %,d bytes%n",
          progress.stage().name().toLowerCase(Locale.ROOT), progress.doneBytes(), progress.bytes());
      out.flush();
    }
  }
}
