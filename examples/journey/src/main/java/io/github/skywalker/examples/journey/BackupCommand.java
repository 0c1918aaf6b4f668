package io.github.skywalker.examples.journey;

import io.github.skywalker.examples.journey.client.RemoteNode;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.backup.BackupManifest;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.runtime.DataPaths;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code journey backup}. */
@Command(
    name = "backup",
    footer = {"Example:", "  journey backup --to monday"},
    mixinStandardHelpOptions = true,
    description = {
      "Copies the keys and values of a running cluster to a directory on this machine.",
      "The backup contains every change that was acknowledged before the command. \"journey"
          + " restore\" makes a new cluster from it."
    })
final class BackupCommand implements Callable<Integer> {

  private static final int CONNECT_MILLIS = 2000;
  private static final int MAX_MEBIBYTES = 1 << 20;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--to",
      paramLabel = "DIR",
      required = true,
      description = "an empty directory, or a new one")
  private Path target = Path.of("");

  @Option(
      names = "--servers",
      paramLabel = "HOST:PORT",
      split = ",",
      defaultValue = "127.0.0.1:8001,127.0.0.1:8002,127.0.0.1:8003",
      description =
          "client addresses of servers; the backup is made from the first one that answers;"
              + " default: ${DEFAULT-VALUE}")
  private List<String> servers = List.of();

  @Option(
      names = "--rate",
      paramLabel = "MIB",
      defaultValue = "16",
      description =
          "limit of the copy in MiB per second, so that the cluster stays fast; default"
              + " ${DEFAULT-VALUE}")
  private int mebibytes;

  @Mixin private ConnectionFlags access = new ConnectionFlags();

  @Override
  public Integer call() throws IOException {
    if (mebibytes < 1 || mebibytes > MAX_MEBIBYTES) {
      throw new IllegalArgumentException(
          "--rate must be between 1 and " + MAX_MEBIBYTES + "; got " + mebibytes);
    }
    Path directory = DataPaths.resolve(target);
    PrintWriter out = spec.commandLine().getOut();
    try (Servers.Connection server = connect(out)) {
      BackupManifest content =
          ClusterBackup.of(new RemoteNode(server))
              .bytesPerSecond((long) mebibytes << 20)
              .onProgress(new ProgressLines(out)::show)
              .writeTo(directory);
      out.printf(
          "%d groups, %,d bytes are in %s%n",
          content.groups().size(), content.totalBytes(), directory);
      out.flush();
    }
    return 0;
  }

  private Servers.Connection connect(PrintWriter out) throws IOException {
    Servers.Connector connector = access.connector();
    List<String> failures = new ArrayList<>();
    for (String server : servers) {
      try {
        Servers.Connection connection = connector.connect(Addresses.parse(server), CONNECT_MILLIS);
        out.println("Copying the groups of the server " + server);
        out.flush();
        return connection;
      } catch (IOException unreachable) {
        failures.add(server + ": " + unreachable.getMessage());
      }
    }
    throw new IOException("No server answers (" + String.join("; ", failures) + ").");
  }
}
