package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.MachineVersion;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ServiceGroup;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.ManagedCalls;
import io.github.skywalker.paxos.backup.ManagedRestore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** A managed cluster in virtual time, whose groups have many rows in memory or on RocksDB. */
final class Shops implements AutoCloseable {
  static final String NAME = "shop";

  /** Adds 1 to the stock of some items. */
  record Supply(int firstItem, int items) implements Command<Void> {}

  record Stock() implements Query<Long> {}

  static final Service SERVICE = Service.of(Supply.class, Stock.class);

  record Place(int shelf, int slot) {}

  record SwappedPlace(int slot, int shelf) {}

  record Slot(int shelf, String label) {}

  private static final TableHistory<Place, Long> ITEMS =
      TableHistory.ofTable("items", Place.class, Long.class);

  static final class Shop<K> extends TableMachine {
    final Table<K, Long> items;

    Shop(TableHistory<K, Long> history, BiFunction<Integer, Integer, K> keyOf) {
      super(SERVICE);
      items = table(history);
      onVoidCommand(
          Supply.class,
          supply -> {
            for (int item = supply.firstItem; item < supply.firstItem + supply.items; item++) {
              K key = keyOf.apply(item / 10, item % 10);
              items.put(key, items.get(key).orElse(0L) + 1);
            }
          });
      onQuery(Stock.class, _ -> items.all().stream().mapToLong(Row::value).sum());
    }
  }

  static Shop<Place> first() {
    return new Shop<>(ITEMS, Place::new);
  }

  /** Version 1, which converts the keys. */
  static Shop<Slot> second() {
    return new Shop<>(
        ITEMS.keys(
            1,
            Slot.class,
            1,
            place -> new Slot(place.shelf, "" + place.slot),
            slot -> new Place(slot.shelf, Integer.parseInt(slot.label))),
        (shelf, slot) -> new Slot(shelf, "" + slot));
  }

  /** Decodes all rows of the first release, so only a description can stop it. */
  static Shop<SwappedPlace> unfit() {
    return new Shop<>(
        TableHistory.ofTable("items", SwappedPlace.class, Long.class),
        (shelf, slot) -> new SwappedPlace(slot, shelf));
  }

  final ManagedCluster cluster;
  Consumer<GroupOptions.Builder> groupOptions = _ -> {};
  private final Path directory;
  private final boolean isOnDisk;
  private final RocksEngine engine = RocksEngine.builder().build();

  Shops(Path directory, boolean isOnDisk) throws IOException {
    this.directory = directory;
    this.isOnDisk = isOnDisk;
    cluster = new ManagedCluster(directory, 5);
    cluster.nodeOptions = node -> node.heartbeatPeriod(Duration.ofMillis(200));
  }

  void startThree(Supplier<? extends TableMachine> release) throws IOException {
    for (int place = 0; place < 3; place++) {
      var _ = start(place, release);
    }
    cluster.runningNodes().forEach(node -> node.ready().join());
  }

  Node start(int place, Supplier<? extends TableMachine> release) throws IOException {
    GroupType type =
        isOnDisk
            ? RocksGroupType.of(
                engine,
                databases(place),
                database -> new RocksTableMachine(database, release),
                groupOptions)
            : group -> groupOptions.accept(group.machine(release::get));
    cluster.managedOptions =
        managed ->
            cluster.witnesses.contains(place)
                ? managed
                : managed.groupType(NAME, type).clientsMaySubscribe(true);
    return cluster.start(place);
  }

  Path databases(int place) {
    return cluster.dataDirectory(place).resolve("tables");
  }

  Node restart(int place, Supplier<? extends TableMachine> release) throws IOException {
    cluster.stop(place);
    return start(place, release);
  }

  void rollOut(Supplier<? extends TableMachine> release, int... places) throws IOException {
    for (int place : places) {
      restart(place, release).ready().join();
    }
  }

  /** Creates a group with so many rows, and returns its id. */
  int create(String name, int rows) {
    int group = cluster.node(1).group(name).create(NAME, 3).join();
    for (int first = 0; first < rows; first += 5000) {
      on(1, name).call(new Supply(first, Math.min(5000, rows - first))).join();
    }
    return group;
  }

  ServiceGroup on(int place, String name) {
    return SERVICE.on(cluster.node(place).group(name));
  }

  long stockOn(int place, int group) {
    byte[] question = SERVICE.codecs().query(new Stock());
    return SERVICE.resultOf(
        new Stock(),
        cluster.node(place).query(group, question, ReadConsistency.LINEARIZABLE).join());
  }

  void checkpoint(int place, int group) {
    var _ = stockOn(place, group);
    assertTrue(cluster.node(place).control().local().checkpoint(group).join() > 0);
  }

  MachineVersion versionOn(int place, int group) {
    return cluster.node(place).control().versions(group).getFirst();
  }

  boolean isConverting(int place, int group) {
    return !versionOn(place, group).conversion().isEmpty();
  }

  void awaitConverted(int place, int group) {
    var _ =
        Wait.seconds(60)
            .until(
                () -> versionOn(place, group),
                version -> version.groupVersion() == 1 && version.conversion().isEmpty());
  }

  /** Restarts a node with the unfit release, and then with the first one. */
  void assertRefusesUnfitRelease(int place) throws IOException {
    assertUnfit(restart(place, Shops::unfit));
    restart(place, Shops::first).ready().join();
  }

  static void assertUnfit(Node node) {
    String message =
        assertThrows(CompletionException.class, () -> node.ready().join()).getMessage();
    assertTrue(message.contains("do not fit those of the group"), message);
    assertFalse(node.health().isReady());
  }

  Path backUp() throws IOException {
    Path backup = directory.resolve("backup");
    var _ = ClusterBackup.of(cluster.node(1)).writeTo(backup);
    return backup;
  }

  /** Stops the first three nodes, and replaces their data. */
  void restore(Path backup) throws IOException {
    List<ManagedRestore.Host> hosts =
        IntStream.range(0, 3)
            .mapToObj(place -> ManagedRestore.Host.parse(cluster.address(place) + "=zone-" + place))
            .toList();
    ManagedRestore restore = ManagedCalls.restoreOf(backup, hosts);
    for (int place = 0; place < 3; place++) {
      cluster.loseDisk(place);
      restore.createNode(hosts.get(place).address(), cluster.dataDirectory(place));
    }
  }

  /** Moves the replica of one place to another. */
  void move(int group, int from, int to) {
    cluster.catalog(1).moveReplica(NAME, cluster.id(from), cluster.id(to)).join();
    var _ =
        cluster.awaitSettled(
            1,
            layout ->
                layout.groups().stream()
                    .anyMatch(each -> each.id() == group && !each.hasMember(cluster.id(from))));
    assertEquals(3, cluster.node(to).replica(group).orElseThrow().membership().members().size());
  }

  @Override
  public void close() {
    cluster.close();
    engine.close();
  }
}
