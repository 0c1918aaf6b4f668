package io.github.skywalker.examples.journey.server.fixed;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.keyspace.Settings;
import io.github.skywalker.examples.journey.keyspace.Usage;
import io.github.skywalker.examples.journey.server.groups.BackupSource;
import io.github.skywalker.examples.journey.server.groups.DiskReaders;
import io.github.skywalker.examples.journey.server.groups.GroupAccess;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.groups.SlotPlacement;
import io.github.skywalker.examples.journey.server.groups.Stay;
import io.github.skywalker.examples.journey.store.Database;
import io.github.skywalker.examples.journey.store.DatabaseDirectory;
import io.github.skywalker.examples.journey.store.Store;
import io.github.skywalker.paxos.operations.Operation;
import io.netty.util.concurrent.EventExecutor;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The groups 0, 1, 2, … of a server that holds all of them. Thread: any. */
public final class StaticGroups extends Groups {
  private final List<Database> databases;
  private final Store store;
  private final Availability availability;
  private final DiskReaders readers = new DiskReaders();

  /** Starts the background work for the databases, which are in the order of their groups. */
  public StaticGroups(
      Node node, DatabaseDirectory files, List<Database> databases, boolean wantsRedirect) {
    super(node, wantsRedirect, files.wasConverted());
    this.store = Store.start(node, files, databases);
    this.databases = List.copyOf(databases);
    this.availability = new Availability(node);
  }

  /** Returns the words for a group in an error. */
  static String describe(int group) {
    return "group " + group;
  }

  Database database(int group) {
    return databases.get(group);
  }

  Availability availability() {
    return availability;
  }

  @Override
  public int count() {
    return databases.size();
  }

  @Override
  public Distribution distribution() {
    return store.distribution();
  }

  @Override
  public int groupOf(byte[] key) {
    return store.groupOf(key);
  }

  @Override
  public boolean isStarting() {
    return store.isStarting();
  }

  @Override
  public CompletableFuture<Void> started() {
    return store.started();
  }

  @Override
  public boolean isLoading() {
    return store.isLoading();
  }

  @Override
  public boolean isDivided() {
    return count() > 1;
  }

  @Override
  public Settings settings() {
    return database(0).settings();
  }

  @Override
  public List<Usage> usages() {
    return databases.stream().map(Database::usage).toList();
  }

  @Override
  public SlotPlacement placement() {
    return new StaticPlacement(this);
  }

  @Override
  public GroupAccess access(EventExecutor loop, Stay stay) {
    return new StaticAccess(this, readers, loop, stay);
  }

  @Override
  public boolean mayMissWrites() {
    availability.refresh();
    return all().stream().anyMatch(group -> availability.refusal(group) != null);
  }

  @Override
  public BackupSource backups() {
    return new StaticBackups(node(), store);
  }

  @Override
  public CompletableFuture<String> reshard(OptionalInt groups) {
    if (groups.isPresent()) {
      throw new IllegalArgumentException(
          "the number of groups is fixed, because the servers were not started with --join");
    }
    return store.reshard();
  }

  @Override
  public @Nullable String refusal(Operation operation) {
    return operation.needsCatalog()
        ? "ERR " + operation.name() + " needs a managed cluster, and journey has static groups"
        : null;
  }

  @Override
  public Collection<Integer> idsOf(BitSet groups) {
    return groups.isEmpty() ? List.of(0) : groups.stream().boxed().toList();
  }

  @Override
  public Collection<Integer> voters(int id) {
    return LocalReplica.of(node(), id).membership().members().stream().map(Member::nodeId).toList();
  }

  @Override
  public Collection<Integer> holders(int id) {
    return node().control().nodes().stream().map(Member::nodeId).toList();
  }

  @Override
  public CompletableFuture<Long> acknowledgedUpTo(int id) {
    return completedFuture(database(id).executedUpTo());
  }

  @Override
  public void close() {
    store.close();
  }
}
