package io.github.skywalker.paxos.tool;

import io.github.skywalker.paxos.backup.BackupManifest;
import io.github.skywalker.paxos.backup.BackupSource;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.storage.disk.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command line options of a backup, and the backup itself. */
public final class BackupFlags {

  private static final int MAX_MEBIBYTES = 1 << 20;

  @Option(
      names = "--to",
      paramLabel = "DIR",
      required = true,
      description = "an empty or new directory, or an earlier backup, which is then replaced")
  private Path target = Path.of("");

  @Option(
      names = "--base",
      paramLabel = "DIR",
      description = "an earlier backup on the same volume, whose immutable files are linked")
  private @Nullable Path base;

  @Option(
      names = "--rate",
      paramLabel = "MIB",
      defaultValue = "16",
      description =
          "limit of the copy in MiB per second, so that the cluster stays fast; default"
              + " ${DEFAULT-VALUE}")
  private int mebibytes;

  /** Creates the options with their defaults. */
  public BackupFlags() {}

  /** Checks the options before a connection is made, and returns the directory of the backup. */
  public Path check() throws IOException {
    if (mebibytes < 1 || mebibytes > MAX_MEBIBYTES) {
      throw new IllegalArgumentException(
          "--rate must be between 1 and " + MAX_MEBIBYTES + "; got " + mebibytes);
    }
    return Directories.resolve(target);
  }

  /** Writes the backup, and prints its progress and its size. */
  public void write(BackupSource source, PrintWriter out) throws IOException {
    Path directory = check();
    ClusterBackup backup = ClusterBackup.of(source);
    if (base != null) {
      backup.base(Directories.resolve(base));
    }
    BackupManifest content =
        backup
            .bytesPerSecond((long) mebibytes << 20)
            .onProgress(new ProgressLines(out)::show)
            .writeTo(directory);
    out.printf(
        "%d groups, %,d bytes are in %s%n",
        content.groups().size(), content.totalBytes(), directory);
    out.flush();
  }
}
