package io.github.skywalker.examples.journey;

import io.github.skywalker.api.Address;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.service.cli.LaunchCommand;
import io.github.skywalker.paxos.backup.BackupManifest;
import io.github.skywalker.paxos.backup.ManagedRestore;
import io.github.skywalker.paxos.runtime.DataPaths;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code journey restore-managed}. */
@Command(
    name = "restore-managed",
    mixinStandardHelpOptions = true,
    footer = {
      "Example:",
      "  journey restore-managed --from monday --nodes a:7001 --address a:7001 --data b"
    },
    description = {
      "Creates the data directory of a server from the backup of a cluster that was started with"
          + " --join.",
      "Run it once for each server of the new cluster, with the same backup and --nodes, and from"
          + " the second server on with --cluster-id. Never use it to replace a server of a running"
          + " cluster."
    })
final class RestoreManagedCommand implements Callable<Integer> {

  private static final int JOIN_ADDRESSES = 3;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--from",
      paramLabel = "DIR",
      required = true,
      description = "directory that \"journey backup\" has written")
  private Path backup = Path.of("");

  @Option(
      names = "--nodes",
      paramLabel = "HOST:PORT[=ZONE]",
      split = ",",
      required = true,
      description = "all servers of the new cluster, with their ports for other servers")
  private List<String> nodes = List.of();

  @Option(
      names = "--address",
      paramLabel = "HOST:PORT",
      required = true,
      description = "the server to create")
  private String address = "";

  @Option(
      names = "--data",
      paramLabel = "DIR",
      required = true,
      description = "data directory of the new server: an empty directory, or a new one")
  private Path data = Path.of("");

  @Option(
      names = "--cluster-id",
      paramLabel = "ID",
      description = "the id that the command has printed for the first server; default: a new one")
  private @Nullable String clusterId;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    Address own = Address.parse(address);
    List<ManagedRestore.Host> hosts = nodes.stream().map(ManagedRestore.Host::parse).toList();
    Path from = DataPaths.resolve(backup, BackupManifest.FILE);
    ManagedRestore restore =
        clusterId == null
            ? ManagedRestore.of(from, hosts)
            : ManagedRestore.of(from, hosts, clusterId);
    check(restore);
    DataDirectory directory = DataDirectory.of(data);
    directory.requireEmpty();

    out.printf(
        "Creating the server %s in %s, with %d groups%n",
        own, directory.path(), restore.groupsOf(own).size());
    out.flush();
    restore.createNode(own, directory.node());

    if (clusterId == null && hosts.size() > 1) {
      out.println("Create each other server with --cluster-id " + restore.clusterId());
    }
    out.printf(
        "The server is ready. To start it, run%n  %s%n",
        LaunchCommand.line(startCommand(restore.clusterName(), hosts, own, directory)));
    out.flush();
    return 0;
  }

  private static void check(ManagedRestore restore) {
    if (!(restore.clusterName() + "-").startsWith(Server.MANAGED_NAME + "-")) {
      throw new IllegalArgumentException(
          "--from is not the backup of a journey cluster, but that of the cluster \""
              + restore.clusterName()
              + '"');
    }
    if (!restore.missingGroups().isEmpty()) {
      throw new IllegalArgumentException(
          "The backup lacks the groups "
              + restore.missingGroups()
              + ", so no group would serve their slots. Use a complete backup.");
    }
  }

  private static List<String> startCommand(
      String clusterName, List<ManagedRestore.Host> hosts, Address own, DataDirectory directory) {
    String join =
        hosts.stream()
            .map(host -> host.address().toString())
            .sorted()
            .limit(JOIN_ADDRESSES)
            .collect(Collectors.joining(","));
    String zone =
        hosts.stream().filter(host -> host.address().equals(own)).findFirst().orElseThrow().zone();
    List<String> words = new ArrayList<>(List.of("server", "--join", join, "--join-only"));
    words.addAll(List.of("--address", own.toString(), "--zone", zone));
    if (!clusterName.equals(Server.MANAGED_NAME)) {
      words.addAll(List.of("--cluster", clusterName.substring(Server.MANAGED_NAME.length() + 1)));
    }
    words.addAll(List.of("--data", directory.path().toString()));
    return words;
  }
}
