package io.github.skywalker.paxos.node.calls;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.github.skywalker.api.BackupGuard;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Dispute;
import io.github.skywalker.api.FailedCommand;
import io.github.skywalker.api.Formats;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MachineVersion;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeControl;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.controllers.time.TimeReset;
import io.github.skywalker.paxos.controllers.versions.VersionRaiser;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.ReconfigurableGroup;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.group.checkpoint.LogCleaner;
import io.github.skywalker.paxos.managed.ManagedNode;
import io.github.skywalker.paxos.node.GroupRegistry;
import io.github.skywalker.paxos.node.NodeGroups;
import io.github.skywalker.paxos.node.NodePeers;
import io.github.skywalker.paxos.node.imports.ImportSteps;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.operations.Row;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.MachineLife;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.util.Labels;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Carries out the calls of an operator on this node. Thread: any. */
public final class LocalControl implements NodeControl {

  private static final String NO_STATE = "a witness has no state of the group. Use a full member";

  private final Node node;
  private final Labels labels;
  private final NodeOptions options;
  private final Loops loops;
  private final NodePeers peers;
  private final BulkMembershipChange bulkChange;
  private final TimeReset timeReset;
  private final LogPieces logs;
  final ImportSteps imports;
  private final GroupRegistry groups;
  private final @Nullable ManagedNode managed;

  public LocalControl(
      Node node,
      NodeResources resources,
      NodePeers peers,
      NodeGroups groups,
      @Nullable ManagedNode managed) {
    this.labels = resources.labels();
    this.managed = managed;
    this.node = node;
    this.options = resources.options();
    this.loops = resources.loops();
    this.peers = peers;
    this.logs = new LogPieces(resources);
    this.bulkChange =
        new BulkMembershipChange(
            resources.nodeId(), loops.slowTasks(), resources.clock(), loops.callbacks());
    this.groups = groups.registry;
    this.imports =
        new ImportSteps(resources, groups.registry, managed == null ? null : managed.imports());
    this.timeReset =
        new TimeReset(resources.nodeId(), peers.clocks, resources.clock(), resources.labels());
  }

  /** Returns the replica of a group on this node, which need not exist. */
  public LocalReplica replica(int group) {
    return new ReplicaCalls(group, groups, peers, managed);
  }

  /** Ends the calls that change many groups, because the node closes. */
  public CompletableFuture<Void> end() {
    return bulkChange.end();
  }

  @Override
  public CompletableFuture<List<Map<String, Object>>> run(
      String operation, List<String> arguments) {
    return new Request(Operations.named(operation), arguments, options.self().nodeId())
        .runOn(node)
        .thenApply(rows -> rows.stream().map(Row::fields).toList());
  }

  CompletableFuture<String> backupStamp() {
    if (options.witness()) {
      return new Request(Operations.named("check-backup"), List.of(), 0)
          .runThrough(node)
          .thenApply(report -> report.rows().get(0).text("stamp"));
    }
    // A guard that throws refuses the backup too.
    return CompletableFuture.completedFuture(options.backupGuard()).thenCompose(BackupGuard::stamp);
  }

  /** The size of the largest answer that can be sent to another node. */
  int maxAnswerBytes() {
    return options.maxFrameBytes() / 2;
  }

  /** Returns the catalog; null if the node is not managed. */
  @Nullable Catalog catalog() {
    return managed == null ? null : managed.catalog();
  }

  private boolean isManaged(int group) {
    return managed != null && (group == Catalog.GROUP || managed.requests().isRouted(group));
  }

  /* Members. */

  CompletableFuture<ControlResult> changeMembership(
      int group, long expectedVersion, List<MembershipChange> changes, boolean force) {
    return inGroup(
        group,
        found ->
            found
                .membershipChanges()
                .changeMembership(expectedVersion, changes, force)
                .thenApply(BulkMembershipChange::result));
  }

  /**
   * Changes all static groups of this node.
   *
   * @param cluster asked for the groups that are open only on other nodes
   */
  CompletableFuture<SortedMap<Integer, ControlResult>> changeEverywhere(
      MembershipChange change, ClusterControl cluster) {
    return inGroups(
        group -> !isManaged(group.id()),
        all ->
            bulkChange
                .change(all, change)
                .thenCompose(
                    own ->
                        new OtherGroups(cluster, loops.callbacks(), this::isManaged)
                            .addResults(own, change)));
  }

  @Override
  public CompletableFuture<SortedMap<Integer, ControlResult>> updateAddresses() {
    // A node follows the catalog, and the groups that move to it, without being a member.
    return inGroups(
        group ->
            !isManaged(group.id()) || group.view().membership().contains(options.self().nodeId()),
        all -> bulkChange.updateAddresses(all, new AddressUpdate(options.self(), peers.network)));
  }

  /* Masters. */

  @Override
  public CompletableFuture<ControlResult> retireMaster(int group) {
    return inGroup(group, found -> found.transferMaster(0).thenApply(ControlResult::of));
  }

  @Override
  public CompletableFuture<ControlResult> moveMaster(int group, int nodeId) {
    if (nodeId < 1) {
      return completedFuture(
          ControlResult.of(Status.INVALID_NODE, "the id of a node is at least 1; got " + nodeId));
    }
    return inGroup(group, found -> found.transferMaster(nodeId).thenApply(ControlResult::of));
  }

  /* Checkpoints and the log. */

  @Override
  public CompletableFuture<Long> checkpoint(int group) {
    Group found = groups.getUnlessClosed(group);
    if (found == null) {
      return failed(groups.notOpen(group));
    }
    GroupCheckpointing checkpointing = found.checkpointing();
    if (checkpointing == null) {
      return failed("the node keeps its data in memory only");
    }
    // An overruled replica still writes a last checkpoint, which no backup may get. Rule H18.
    if (found.life().view().isRebuilding()) {
      return failed(
          "No checkpoint of group "
              + labels.ofGroup(group)
              + ": its state is being rebuilt on this node");
    }
    return found.life().view().isWaiting()
        ? found
            .failedCommands()
            .lastForBackup()
            .thenCompose(
                upTo ->
                    loops.callSlowTask(
                        () ->
                            checkpointing
                                .sending()
                                .offerWithLog(found.view().founding(), upTo, found::readChosen)))
        : checkpointing.checkpoints().take();
  }

  CompletableFuture<byte[]> readCheckpoint(
      int group, long instance, int file, long offset, int length) {
    Group found = groups.getUnlessClosed(group);
    if (found == null) {
      return failed(groups.notOpen(group));
    }
    if (file == ClusterControl.LOG_FILE) {
      return logs.read(found, instance, offset, length);
    }
    GroupCheckpointing kept = found.checkpointing();
    return kept == null
        ? failed("the node keeps its data in memory only")
        : loops.readForBackup(() -> kept.sending().readForBackup(instance, file, offset, length));
  }

  @Override
  public CompletableFuture<ControlResult> pauseLogCleaner(int group) {
    return withCleaner(group, LogCleaner::pause);
  }

  @Override
  public CompletableFuture<ControlResult> resumeLogCleaner(int group) {
    return withCleaner(group, LogCleaner::resume);
  }

  private CompletableFuture<ControlResult> withCleaner(int group, Consumer<LogCleaner> action) {
    Group found = groups.get(group);
    if (found == null) {
      return completedFuture(refusal(group));
    }
    GroupCheckpointing checkpointing = found.checkpointing();
    if (checkpointing != null) {
      action.accept(checkpointing.cleaner());
    }
    return completedFuture(ControlResult.of(Status.OK, ""));
  }

  /* Groups, formats and time. */

  CompletableFuture<String> foundCluster() {
    Catalog catalog = catalog();
    return peers
        .foundStaticGroups()
        .thenCompose(
            founded ->
                catalog == null ? completedFuture(options.clusterName()) : catalog.foundCluster());
  }

  CompletableFuture<Void> createGroup(GroupOptions group) {
    try {
      options.checkFits(group);
    } catch (IllegalArgumentException unfit) {
      MachineLife.discard(group.id(), group.machines(), Labels.NONE);
      throw unfit;
    }
    if (isManaged(group.id())) {
      return refuseCreation(
          group,
          "the id "
              + group.id()
              + " belongs to the managed groups; create those with control().catalog()");
    }
    return groups.isClosed() ? refuseCreation(group, "the node was closed") : groups.create(group);
  }

  private CompletableFuture<Void> refuseCreation(GroupOptions group, String reason) {
    MachineLife.discard(group.id(), group.machines(), Labels.NONE);
    return failed(reason);
  }

  @Override
  public CompletableFuture<Void> removeGroup(int group) {
    return isManaged(group)
        ? failed("group " + labels.ofGroup(group) + " is managed: delete it, or drain the node")
        : groups.remove(group);
  }

  CompletableFuture<Formats> finalizeUpgrade() {
    return groups.isClosed() ? failed("the node was closed") : peers.formatUpgrade.begin();
  }

  CompletableFuture<ControlResult> resetTime(int group) {
    return inGroup(group, found -> timeReset.reset(found).thenApply(ControlResult::of));
  }

  List<MachineVersion> versions(int group) {
    return groups.find(group).versions().describe();
  }

  CompletableFuture<ControlResult> raiseVersions(int group) {
    return inGroup(group, VersionRaiser::raise);
  }

  /**
   * Returns the node that takes the calls for a group: another one if the group is managed
   * elsewhere.
   */
  int hostOf(int group) {
    return managed == null ? options.self().nodeId() : managed.requests().hostOf(group);
  }

  /* Failed commands. */

  CompletableFuture<FailedCommand> failedCommand(int group) {
    Group found = groups.getUnlessClosed(group);
    return found == null ? failed(groups.notOpen(group)) : found.failedCommands().describe();
  }

  CompletableFuture<ControlResult> skipCommand(
      int group, long instance, int command, Set<Integer> down) {
    return inGroup(group, found -> found.failedCommands().skip(instance, command, down));
  }

  /* Disputes. */

  CompletableFuture<Optional<Dispute>> dispute(int group) {
    Group found = groups.getUnlessClosed(group);
    if (found == null) {
      return failed(groups.notOpen(group));
    }
    return found.isWitness() ? failed(NO_STATE) : completedFuture(found.disputes().describe());
  }

  CompletableFuture<ControlResult> resolveDispute(int group, int nodeId) {
    return inGroup(
        group,
        found ->
            found.isWitness()
                ? completedFuture(ControlResult.of(Status.INVALID_NODE, NO_STATE))
                : found.disputes().resolve(nodeId));
  }

  /** Makes a call in a group, or refuses it if the group is not open. */
  private CompletableFuture<ControlResult> inGroup(
      int group, Function<Group, CompletableFuture<ControlResult>> call) {
    Group found = groups.getUnlessClosed(group);
    return found == null ? completedFuture(refusal(group)) : call.apply(found);
  }

  /** Makes a call with some groups, ordered by id, or refuses it for each if the node is closed. */
  private CompletableFuture<SortedMap<Integer, ControlResult>> inGroups(
      Predicate<Group> selected,
      Function<List<ReconfigurableGroup>, CompletableFuture<SortedMap<Integer, ControlResult>>>
          call) {
    List<ReconfigurableGroup> all =
        groups.all().stream()
            .filter(selected)
            .sorted(Comparator.comparingInt(Group::id))
            .map(Group::membershipChanges)
            .toList();
    if (!groups.isClosed()) {
      return call.apply(all);
    }
    SortedMap<Integer, ControlResult> refusals = new TreeMap<>();
    all.forEach(group -> refusals.put(group.id(), refusal(group.id())));
    return completedFuture(refusals);
  }

  private ControlResult refusal(int group) {
    return ControlResult.of(Status.INVALID_NODE, groups.notOpen(group));
  }

  private static <T> CompletableFuture<T> failed(String why) {
    return CompletableFuture.failedFuture(new NodeException(Status.INVALID_NODE, why));
  }
}
