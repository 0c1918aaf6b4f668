package io.github.skywalker.examples.journey.server.routing;

import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.keyspace.ScriptMemory;
import io.github.skywalker.examples.journey.keyspace.Settings;
import io.github.skywalker.examples.journey.keyspace.Usage;
import io.github.skywalker.examples.journey.protocol.OperationWords;
import io.github.skywalker.examples.journey.server.groups.BackupSource;
import io.github.skywalker.examples.journey.server.groups.DiskReaders;
import io.github.skywalker.examples.journey.server.groups.GroupAccess;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.groups.SlotPlacement;
import io.github.skywalker.examples.journey.server.groups.Stay;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.server.managed.SlotMap;
import io.github.skywalker.examples.journey.store.DatabaseDirectory;
import io.github.skywalker.examples.journey.store.Upkeep;
import io.github.skywalker.paxos.operations.Operation;
import io.netty.util.concurrent.EventExecutor;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The groups of a managed cluster, of which this server may hold any. Thread: any. */
public final class ManagedGroups extends Groups {
  private final GroupDirectory cluster;
  private final Upkeep upkeep;
  private final DiskReaders readers = new DiskReaders();

  /** Starts the background work for the replicas on this server. */
  public ManagedGroups(GroupDirectory cluster, DatabaseDirectory files, boolean wantsRedirect) {
    super(cluster.node(), wantsRedirect, files.wasConverted());
    this.cluster = cluster;
    SlotPlacement placement = new ManagedPlacement(cluster);
    this.upkeep =
        Upkeep.start(
            cluster.node(),
            cluster.replicas().databases(),
            cluster::leads,
            cluster::describe,
            () -> scriptBytes(placement));
  }

  private static OptionalLong scriptBytes(SlotPlacement placement) {
    Map<String, String> notes = placement.notes(0);
    return notes.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(
            ScriptMemory.smallestOffer(
                notes, placement.servers().stream().mapToInt(Member::nodeId)));
  }

  @Override
  public int count() {
    return 1;
  }

  @Override
  public Distribution distribution() {
    return Distribution.SLOTS;
  }

  @Override
  public int groupOf(byte[] key) {
    return 0;
  }

  @Override
  public boolean isStarting() {
    return !cluster.started().isDone();
  }

  @Override
  public CompletableFuture<Void> started() {
    return cluster.started();
  }

  @Override
  public boolean isLoading() {
    return false;
  }

  @Override
  public boolean isDivided() {
    return cluster.map().isSharded();
  }

  @Override
  public Settings settings() {
    return cluster.facts(0).settings();
  }

  @Override
  public List<Usage> usages() {
    return cluster.usages();
  }

  @Override
  public SlotPlacement placement() {
    return new ManagedPlacement(cluster);
  }

  @Override
  public GroupAccess access(EventExecutor loop, Stay stay) {
    return new SlotAccess(this, cluster, readers, loop, stay);
  }

  @Override
  public boolean mayMissWrites() {
    return cluster.isBehind();
  }

  @Override
  public BackupSource backups() {
    return new ManagedBackups(cluster);
  }

  @Override
  public CompletableFuture<String> reshard(OptionalInt groups) {
    if (groups.isEmpty()) {
      throw new IllegalArgumentException(
          "the cluster uses hash slots already; give a number of groups with --groups");
    }
    return cluster.resharder().reshard(groups.getAsInt());
  }

  @Override
  public @Nullable String refusal(Operation operation) {
    return OperationWords.of(operation).matches("DELETE-(LOST-)?GROUP")
        ? "ERR that would delete keys; use \"journey reshard --groups\""
        : null;
  }

  @Override
  public Collection<Integer> idsOf(BitSet groups) {
    SlotMap map = cluster.map();
    return IntStream.range(0, map.groups())
        .map(map::id)
        .filter(id -> id != SlotMap.NO_GROUP)
        .boxed()
        .toList();
  }

  @Override
  public Collection<Integer> voters(int id) {
    return holders(id);
  }

  @Override
  public Collection<Integer> holders(int id) {
    Layout.Group group = cluster.placement(id);
    return group == null
        ? List.of()
        : group.replicas().stream().map(Layout.Replica::nodeId).toList();
  }

  @Override
  public CompletableFuture<Long> acknowledgedUpTo(int id) {
    return cluster.lastInstance(id);
  }

  @Override
  public void close() {
    upkeep.close();
    cluster.close();
  }
}
