package io.github.skywalker.paxos.tool;

import io.github.skywalker.api.Address;
import io.github.skywalker.paxos.backup.BackupManifest;
import io.github.skywalker.paxos.backup.ManagedRestore;
import io.github.skywalker.storage.disk.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code restore-managed}. */
@Command(
    name = "restore-managed",
    mixinStandardHelpOptions = true,
    footer = {
      "Example:",
      "  ${ROOT-COMMAND-NAME} restore-managed --from monday --nodes a:7001=east,b:7001=west"
          + " --address a:7001 --data b"
    },
    description = {
      "Creates the data directory of a node of a new managed cluster from a backup.",
      "Run it once for each node, with the same backup and nodes, and from the second node on with"
          + " --cluster-id. Never use it to replace a node of a running cluster."
    })
public class RestoreManagedCommand implements Callable<Integer> {

  private static final int JOIN_ADDRESSES = 3;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--from",
      paramLabel = "DIR",
      required = true,
      description =
          "directory that \"${ROOT-COMMAND-NAME} backup\" has written, or the part of it that"
              + " --list-files names")
  private Path backup = Path.of("");

  @Option(
      names = "--nodes",
      paramLabel = "HOST:PORT[=ZONE]",
      split = ",",
      required = true,
      description = "all full nodes of the new cluster, with their ports for other nodes")
  private List<String> nodes = List.of();

  @Option(
      names = "--witnesses",
      paramLabel = "HOST:PORT[=ZONE]",
      split = ",",
      description = "further nodes that are witnesses, for \"skywalker witness\"")
  private List<String> witnesses = List.of();

  @Option(
      names = "--address",
      paramLabel = "HOST:PORT",
      required = true,
      description = "the node to create")
  private String address = "";

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "data directory of the new node: an empty directory, or a new one")
  private @Nullable Path data;

  @Option(
      names = "--list-files",
      description = "in place of --data: prints the paths in the backup that the node needs")
  private boolean listsFiles;

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "name of the new cluster; default: that of the former cluster")
  private @Nullable String name;

  @Option(
      names = "--cluster-id",
      paramLabel = "ID",
      description = "the id that the command has printed for the first node; default: a new one")
  private @Nullable String clusterId;

  @Option(
      names = "--accept-data-loss",
      description = "restores an incomplete backup, without the groups that it lacks")
  private boolean accepted;

  private final DataLayout layout;

  /** Creates the command for a service with this layout. */
  public RestoreManagedCommand(DataLayout layout) {
    this.layout = layout;
  }

  @Override
  public Integer call() throws IOException {
    if (listsFiles == (data != null)) {
      throw new ParameterException(spec.commandLine(), "Give either --data or --list-files.");
    }
    PrintWriter out = spec.commandLine().getOut();
    Address node = Address.parse(address);
    Path from = Directories.resolve(backup, BackupManifest.FILE);
    List<ManagedRestore.Host> hosts =
        Stream.concat(
                nodes.stream().map(ManagedRestore.Host::parse),
                witnesses.stream().map(text -> ManagedRestore.Host.parse(text).asWitness()))
            .toList();
    ManagedRestore restore =
        ManagedRestore.of(from, hosts, clusterId, layout.adoption().orElse(null));
    layout.check(restore);
    if (data == null) {
      restore.pathsFor(node).forEach(out::println);
      out.flush();
      return 0;
    }
    if (!restore.staticGroups().isEmpty()) {
      out.println(
          "The static groups "
              + restore.staticGroups()
              + " are left out. \"skywalker restore\" makes a cluster of them.");
    }
    if (!restore.missingGroups().isEmpty()) {
      out.println(
          "The backup is incomplete. The new cluster will lack the groups "
              + restore.missingGroups()
              + ".");
      if (!accepted) {
        return RecoverCommand.unconfirmed(spec, "created");
      }
    }
    restore
        .clusterName(name == null ? restore.clusterName() : name)
        .acceptMissingGroups()
        .onProgress(new ProgressLines(out)::show);
    if (restore.isWitness(node)) {
      createWitness(restore, node, Directories.resolve(data), out);
    } else {
      layout.create(restore, node, data, out);
    }
    out.println("The id of the new cluster is " + restore.clusterId() + ".");
    if (clusterId == null && hosts.size() > 1) {
      out.println("Create each other node with --cluster-id " + restore.clusterId());
    }
    out.flush();
    return 0;
  }

  private static void createWitness(
      ManagedRestore restore, Address node, Path directory, PrintWriter out) throws IOException {
    restore.createNode(node, directory);
    List<ManagedRestore.Host> hosts = restore.hosts();
    String zone =
        hosts.stream().filter(host -> host.address().equals(node)).findAny().orElseThrow().zone();
    String join =
        hosts.stream()
            .limit(JOIN_ADDRESSES)
            .map(host -> host.address().toString())
            .collect(Collectors.joining(","));
    String place = "--address " + node + " --zone " + zone + " --join " + join + " --join-only";
    WitnessCommand.printStart(restore.clusterName(), place, directory, out);
  }
}
