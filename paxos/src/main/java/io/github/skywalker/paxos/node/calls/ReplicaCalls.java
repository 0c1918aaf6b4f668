package io.github.skywalker.paxos.node.calls;

import io.github.skywalker.api.Cluster;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.InspectedMachine;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.machine.CommandPipeline;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.ManagedNode;
import io.github.skywalker.paxos.node.GroupRegistry;
import io.github.skywalker.paxos.node.NodePeers;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes each call to the replica that this node has at that moment. Thread: any.
 *
 * @param managed null if the node has only static groups
 */
public record ReplicaCalls(
    int group, GroupRegistry groups, NodePeers peers, @Nullable ManagedNode managed)
    implements LocalReplica {

  private static final Duration LONGEST_READ = Duration.ofDays(1);

  @Override
  public CompletableFuture<Long> readBarrier(ReadConsistency consistency) {
    return begin(consistency, null, null);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> read(
      ReadConsistency consistency, Callable<T> function) {
    return begin(consistency, null, Objects.requireNonNull(function, "function"));
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> read(
      ReadConsistency consistency, Duration timeout, Callable<T> function) {
    if (timeout.isNegative() || timeout.isZero() || timeout.compareTo(LONGEST_READ) > 0) {
      throw new IllegalArgumentException(
          "The timeout of a read must be positive, and at most one day; got " + timeout);
    }
    return begin(consistency, timeout, Objects.requireNonNull(function, "function"));
  }

  @Override
  public <T> CompletableFuture<T> inspect(
      ReadConsistency consistency, Function<List<InspectedMachine>, T> function) {
    return groups.call(
        group,
        found -> found.reads().begin(consistency, null, () -> function.apply(machinesOf(found))));
  }

  private static List<InspectedMachine> machinesOf(Group group) {
    CommandPipeline pipeline = group.applier().pipeline();
    return pipeline.machines().inOrderOfOptions().stream()
        .map(machine -> new InspectedMachine(machine, pipeline.versionOf(machine.machineId())))
        .toList();
  }

  private <T extends @Nullable Object> CompletableFuture<T> begin(
      ReadConsistency consistency, @Nullable Duration timeout, @Nullable Callable<T> function) {
    return groups.call(group, found -> found.reads().begin(consistency, timeout, function));
  }

  @Override
  public Optional<String> describeTypes(int machine) {
    return groups.find(group).applier().machines().inOrderOfOptions().stream()
        .filter(each -> each.machineId() == machine)
        .findFirst()
        .flatMap(each -> each.machineTypes().map(types -> types.describe(each.version())));
  }

  @Override
  public CompletableFuture<ProposeResult> proposeAsOperator(int machine, byte[] command) {
    return groups.find(group).proposals().proposeAsOperator(machine, command);
  }

  @Override
  public Optional<Master> master() {
    return groups.find(group).view().masterForUsers();
  }

  @Override
  public boolean isMaster() {
    return groups.find(group).status().isMaster();
  }

  @Override
  public OptionalLong fencingToken() {
    Optional<Master> own = groups.find(group).status().ownMastership();
    return own.isPresent() ? OptionalLong.of(own.get().version()) : OptionalLong.empty();
  }

  @Override
  public Membership membership() {
    return groups.find(group).view().membership();
  }

  @Override
  public Cluster cluster() {
    return peers.directory.cluster(groups.find(group).readOnly());
  }

  @Override
  public GroupReport report() {
    return groups.find(group).readOnly().report();
  }

  @Override
  public boolean hasRoom() {
    if (managed != null && managed.requests.isRouted(group)) {
      return managed.requests.sender().hasRoom(GroupKey.of(group));
    }
    Group found = groups.getUnlessClosed(group);
    return found == null || found.proposals().hasRoom();
  }

  @Override
  public CompletableFuture<Void> awaitRoom() {
    if (managed != null && managed.requests.isRouted(group)) {
      return managed.requests.sender().awaitRoom(GroupKey.of(group));
    }
    Group found = groups.getUnlessClosed(group);
    return found == null ? CompletableFuture.completedFuture(null) : found.proposals().awaitRoom();
  }
}
