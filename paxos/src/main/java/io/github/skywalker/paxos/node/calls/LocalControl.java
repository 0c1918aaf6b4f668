package io.github.skywalker.paxos.node.calls;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeControl;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.RequestMeter;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.ReconfigurableGroup;
import io.github.skywalker.paxos.group.checkpoint.BackupCheckpoints;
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
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.util.RunLoop;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Carries out the orders for this node, from its own operator or from other nodes. Thread: any. */
public final class LocalControl implements NodeControl, BackupCheckpoints {

  /** The pause between two looks at a log that a backup waits for. */
  private static final long LOOK_NANOS = 5_000_000;

  /** A backup waits for the log for at most so many looks. */
  private static final int MAX_LOOKS = 6000;

  private final Node node;
  private final NodeResources resources;
  private final NodePeers peers;
  final BulkMembershipChange bulkChange;
  final ImportSteps imports;
  private final GroupRegistry groups;
  private final @Nullable ManagedNode managed;
  final RequestMeter meter;
  private final Extensions extensions;

  public LocalControl(
      Node node,
      NodeResources resources,
      NodePeers peers,
      NodeGroups groups,
      @Nullable ManagedNode managed) {
    this.managed = managed;
    this.node = node;
    this.resources = resources;
    this.peers = peers;
    this.bulkChange =
        new BulkMembershipChange(
            resources.nodeId(),
            resources.loops().slowTasks(),
            resources.clock(),
            resources.loops().callbacks());
    this.meter = resources.machines().meter;
    this.extensions = new Extensions(meter);
    this.groups = groups.registry;
    this.imports =
        new ImportSteps(resources, groups.registry, managed == null ? null : managed.imports);
  }

  /** Ends the calls that change many groups, because the node closes. */
  public CompletableFuture<Void> end() {
    return bulkChange.end();
  }

  @Override
  public CompletableFuture<List<Map<String, Object>>> run(
      String operation, List<String> arguments) {
    return new Request(Operations.named(operation), arguments, resources.nodeId())
        .runOn(node)
        .thenApply(rows -> rows.stream().map(Row::fields).toList());
  }

  @Override
  public CompletableFuture<byte[]> callExtension(String name, byte[] request) {
    return extensions.call(node, name, request);
  }

  boolean isManaged(int group) {
    return managed != null && (group == Catalog.GROUP || managed.requests.isRouted(group));
  }

  /* Members. */

  @Override
  public CompletableFuture<SortedMap<Integer, ControlResult>> updateAddresses() {
    // A node follows the catalog, and the groups that move to it, without being a member.
    return inGroups(
        group -> !isManaged(group.id()) || group.view().membership().contains(resources.nodeId()),
        all -> bulkChange.updateAddresses(all, new AddressUpdate(node.self(), peers.network)));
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
    return groups.call(group, this::checkpoint);
  }

  private CompletableFuture<Long> checkpoint(Group found) {
    GroupCheckpointing checkpointing = found.checkpointing();
    if (checkpointing == null) {
      return failed("the node keeps its data in memory only");
    }
    // The last checkpoint of an overruled replica must reach no backup. Rule H10.
    if (found.life().view().isRebuilding()) {
      String label = resources.labels().ofGroup(found.id());
      return failed(
          "No checkpoint of group " + label + ": its state is being rebuilt on this node");
    }
    return found.life().view().isWaiting()
        ? found.failedCommands().lastForBackup().thenCompose(upTo -> offerWithLog(found, upTo))
        : checkpointing.checkpoints().take();
  }

  @Override
  public CompletableFuture<Long> checkpointForBackup(int group) {
    return checkpoint(group)
        .exceptionallyCompose(failure -> {
          Group found = groups.getUnlessClosed(group);
          GroupCheckpointing parts = found == null ? null : found.checkpointing();
          if (found == null
              || parts == null
              || !parts.checkpoints().checks().isUntried()
              || found.life().view().isRebuilding()
              || found.life().view().isWaiting()) {
            return CompletableFuture.failedFuture(failure);
          }
          long applied = found.applier().appliedUpTo();
          long newest = parts.checkpoints().newest();
          return newest >= applied
              ? completedFuture(newest)
              : awaitLog(found, applied, MAX_LOOKS).thenCompose(upTo -> offerWithLog(found, upTo));
        });
  }

  /** Completes with an instance when the log has it. A machine in memory may execute it earlier. */
  private CompletableFuture<Long> awaitLog(Group group, long instance, int looks) {
    return group
        .lastReadable()
        .thenCompose(readable -> {
          if (readable >= instance) {
            return completedFuture(instance);
          } else if (looks == 0) {
            return failed(
                "the log of group " + resources.labels().ofGroup(group.id()) + " is not written");
          }
          RunLoop loop = resources.loops().ofGroup(group.id());
          return Completions.at(loop, resources.clock().nanos() + LOOK_NANOS)
              .thenCompose(_ -> awaitLog(group, instance, looks - 1));
        });
  }

  private CompletableFuture<Long> offerWithLog(Group group, long upTo) {
    return resources
        .loops()
        .callSlowTask(() ->
            requireNonNull(group.checkpointing())
                .sending()
                .offerWithLog(group.view().founding(), upTo, group::readChosen));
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

  /* Groups. */

  @Override
  public CompletableFuture<Void> removeGroup(int group) {
    return isManaged(group)
        ? failed(
            "group "
                + resources.labels().ofGroup(group)
                + " is managed: delete it, or drain the node")
        : groups.remove(group);
  }

  /** Makes a call in a group, or refuses it if the group is not open. */
  CompletableFuture<ControlResult> inGroup(
      int group, Function<Group, CompletableFuture<ControlResult>> call) {
    Group found = groups.getUnlessClosed(group);
    return found == null ? completedFuture(refusal(group)) : call.apply(found);
  }

  /** Makes a call with some groups, ordered by id, or refuses it for each if the node is closed. */
  CompletableFuture<SortedMap<Integer, ControlResult>> inGroups(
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

  static <T> CompletableFuture<T> failed(String why) {
    return Completions.failed(Status.INVALID_NODE, why);
  }
}
