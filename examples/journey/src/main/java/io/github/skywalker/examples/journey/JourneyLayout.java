package io.github.skywalker.examples.journey;

import io.github.skywalker.api.Address;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.protocol.ClusterName;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.managed.HostedReplicas;
import io.github.skywalker.examples.service.cli.LaunchCommand;
import io.github.skywalker.paxos.DataPaths;
import io.github.skywalker.paxos.backup.ManagedRestore;
import io.github.skywalker.paxos.backup.Restore;
import io.github.skywalker.paxos.tool.DataLayout;
import io.github.skywalker.paxos.tool.ExportCatalogCommand;
import io.github.skywalker.paxos.tool.NewNodeFlags;
import io.github.skywalker.paxos.tool.RecoverCatalogCommand;
import io.github.skywalker.paxos.tool.RecoverCommand;
import io.github.skywalker.paxos.tool.RestoreCommand;
import io.github.skywalker.paxos.tool.RestoreManagedCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;

/** The name of a journey cluster and its data directories, for a restore or a recovery. */
final class JourneyLayout implements DataLayout {

  private static final int JOIN_ADDRESSES = 3;

  /** The command {@code journey restore}. */
  @Command(name = "restore")
  static final class FromBackup extends RestoreCommand {
    FromBackup() {
      super(new JourneyLayout());
    }
  }

  /** The command {@code journey restore-managed}. */
  @Command(
      name = "restore-managed",
      modelTransformer = WholeBackupsOnly.class,
      description = {
        "Creates the data directory of a server with --join from a backup, also from that of a"
            + " cluster with --members.",
        "Run it once for each server of the new cluster, with the same backup and --nodes, and from"
            + " the second server on with --cluster-id. Never use it to replace a server of a"
            + " running cluster."
      })
  static final class FromManagedBackup extends RestoreManagedCommand {
    FromManagedBackup() {
      super(new JourneyLayout());
    }
  }

  /** Removes the options for another name and for an incomplete backup. */
  static final class WholeBackupsOnly implements IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec command) {
      return command
          .remove(command.findOption("--cluster"))
          .remove(command.findOption("--accept-data-loss"));
    }
  }

  /** The command {@code journey recover}. */
  @Command(name = "recover")
  static final class FromSurvivors extends RecoverCommand {
    FromSurvivors() {
      super(new JourneyLayout());
    }
  }

  /** The command {@code journey export-catalog}. */
  @Command(name = "export-catalog")
  static final class CatalogExport extends ExportCatalogCommand {
    CatalogExport() {
      super(new JourneyLayout());
    }
  }

  /** The command {@code journey recover-catalog}. */
  @Command(name = "recover-catalog")
  static final class FromCatalogs extends RecoverCatalogCommand {
    FromCatalogs() {
      super(new JourneyLayout());
    }
  }

  @Override
  public Path nodeDirectory(Path given) throws IOException {
    // The directory of a witness has no subdirectory for the library.
    return Files.exists(given.resolve(DataPaths.NODE_FILE))
        ? DataPaths.resolve(given)
        : DataDirectory.of(given).node();
  }

  @Override
  public String clusterName(Restore restore, String given) {
    return new ClusterName(groups(restore), given).toString();
  }

  @Override
  public void create(Restore restore, NewNodeFlags node, PrintWriter out) throws IOException {
    int groups = groups(restore);
    DataDirectory directory = DataDirectory.of(node.data());
    directory.requireEmpty();
    node.write(restore, clusterName(restore, node.cluster()), directory.node(), out);
    List<String> start = new ArrayList<>(List.of("server", "--cluster", node.cluster()));
    start.addAll(List.of("--id", Integer.toString(node.id()), "--members", node.members()));
    start.addAll(
        List.of("--groups", Integer.toString(groups), "--data", directory.path().toString()));
    out.printf("Node %d is ready. To start it, run%n  %s%n", node.id(), LaunchCommand.line(start));
    out.flush();
  }

  /** Returns the number of groups that the former cluster was founded with. */
  private static int groups(Restore restore) {
    int groups = ClusterName.parse(restore.formerClusterName()).map(ClusterName::groups).orElse(0);
    List<Integer> ids = restore.groups().stream().map(Restore.Group::id).toList();
    if (groups == 0 || ids.stream().anyMatch(group -> group >= groups)) {
      throw new IllegalArgumentException(
          "--from does not contain the data of a journey cluster, but the groups "
              + ids
              + " of the cluster \""
              + restore.formerClusterName()
              + '"');
    }
    return groups;
  }

  @Override
  public Optional<ManagedRestore.Adoption> adoption() {
    return Optional.of(
        new ManagedRestore.Adoption(SlotPlan::firstName, HostedReplicas.TYPE, JoinFlags.REPLICAS));
  }

  @Override
  public void check(ManagedRestore restore) {
    Optional<ClusterName> former = ClusterName.parse(restore.clusterName());
    if (former.filter(name -> name.groups() > SlotPlan.MAX_GROUPS).isPresent()) {
      throw new IllegalArgumentException(
          "The backup has more than "
              + SlotPlan.MAX_GROUPS
              + " groups, which a cluster with --join cannot have. Use \"journey restore\".");
    }
    requireJourney(restore.clusterName());
    if (!restore.missingGroups().isEmpty()) {
      throw new IllegalArgumentException(
          "--from lacks the groups "
              + restore.missingGroups()
              + ", so no group would serve their slots. Use a complete backup.");
    }
  }

  private static void requireJourney(String cluster) {
    if (ClusterName.parse(cluster).isEmpty() && Server.managedSuffix(cluster).isEmpty()) {
      throw new IllegalArgumentException(
          "--from does not contain the data of a journey cluster, but that of the cluster \""
              + cluster
              + '"');
    }
  }

  /** A converted cluster keeps the number in its name, because its servers need it. */
  @Override
  public String managedClusterName(String former, String given) {
    requireJourney(former);
    Optional<ClusterName> converted = ClusterName.parse(former);
    ClusterName checked = new ClusterName(converted.map(ClusterName::groups).orElse(1), given);
    return converted.isPresent() ? checked.toString() : Server.managedName(given);
  }

  @Override
  public void create(ManagedRestore restore, Address own, Path data, PrintWriter out)
      throws IOException {
    DataDirectory directory = DataDirectory.of(data);
    directory.requireEmpty();
    out.printf(
        "Creating the server %s in %s, with %d groups%n",
        own, directory.path(), restore.groupsOf(own).size());
    out.flush();
    restore.createNode(own, directory.node());
    out.printf(
        "The server is ready. To start it, run%n  %s%n",
        LaunchCommand.line(startCommand(restore.clusterName(), restore.hosts(), own, directory)));
    out.flush();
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
    Server.managedSuffix(clusterName)
        .filter(name -> !name.isEmpty())
        .ifPresent(name -> words.addAll(List.of("--cluster", name)));
    words.addAll(List.of("--data", directory.path().toString()));
    return words;
  }
}
