package io.github.skywalker.machine.tables;

import static io.github.skywalker.machine.tables.Shops.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.tables.Shops.Place;
import io.github.skywalker.machine.tables.Shops.Shop;
import io.github.skywalker.machine.tables.Shops.Slot;
import io.github.skywalker.machine.tables.Shops.Stock;
import io.github.skywalker.machine.tables.Shops.Supply;
import io.github.skywalker.paxos.TestBed;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.backup.GroupImport;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each way in which a replica gets its state also gives it the description of the types. */
@VirtualTime
@Tag("extended")
final class DescriptionTravelsTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestoredClusterRefusesAnUnfitRelease(boolean isOnDisk) throws IOException {
    try (Shops shops = new Shops(directory, isOnDisk)) {
      shops.startThree(Shops::first);
      int group = shops.create(NAME, 100);
      shops.restore(shops.backUp());
      for (int place = 0; place < 3; place++) {
        var _ = shops.start(place, Shops::unfit);
      }
      shops.cluster.runningNodes().forEach(Shops::assertUnfit);
      VirtualBed.pass(Duration.ofSeconds(10));

      shops.cluster.close();
      shops.startThree(Shops::first);
      assertEquals(100, shops.stockOn(0, group));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRecoveredGroupRefusesAnUnfitRelease(boolean isOnDisk) throws IOException {
    try (Shops shops = new Shops(directory, isOnDisk)) {
      shops.startThree(Shops::first);
      int group = shops.cluster.node(0).group(NAME).create(NAME, 2).join();
      shops.on(0, NAME).call(new Supply(0, 100)).join();
      int[] places =
          IntStream.range(0, 3)
              .filter(place -> shops.cluster.node(place).replica(group).isPresent())
              .toArray();
      assertEquals(100, shops.stockOn(places[0], group));
      shops.cluster.stop(places[1]);
      Catalog catalog = shops.cluster.catalog(places[0]);
      Wait.seconds(60).until(() -> !catalog.outages().join().isEmpty());
      catalog.pauseMoves().join();
      int recovered = catalog.recoverGroup(group).join();
      Wait.seconds(30).until(() -> shops.cluster.node(places[0]).replica(recovered).isPresent());

      shops.assertRefusesUnfitRelease(places[0]);
      assertEquals(100, shops.stockOn(places[0], recovered));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMovedReplicaRefusesAnUnfitRelease(boolean isOnDisk) throws IOException {
    try (Shops shops = new Shops(directory, isOnDisk)) {
      shops.groupOptions = group -> group.keptInstances(1).keptCheckpoints(1);
      shops.startThree(Shops::first);
      int group = shops.create(NAME, 100);
      for (int place = 0; place < 3; place++) {
        shops.checkpoint(place, group);
      }
      shops.start(3, Shops::first).ready().join();
      shops.move(group, 0, 3);
      assertTrue(
          shops.cluster.node(3).replica(group).orElseThrow().report().checkpointInstance() > 0);

      shops.assertRefusesUnfitRelease(3);
      assertEquals(100, shops.stockOn(3, group));
    }
  }

  @Test
  void noReplicaMovesToANewNodeWithAnUnfitRelease() throws IOException {
    try (Shops shops = new Shops(directory, false)) {
      shops.startThree(Shops::first);
      int group = shops.create(NAME, 100);
      shops.start(3, Shops::unfit).ready().join();
      shops.cluster.catalog(1).drain(shops.cluster.id(0)).join();
      Wait.seconds(20)
          .throughout(() ->
              shops
                  .cluster
                  .node(1)
                  .replica(group)
                  .orElseThrow()
                  .membership()
                  .contains(shops.cluster.id(0)));
      assertEquals(100, shops.stockOn(0, group));
      assertFalse(shops.cluster.node(3).health().isReady());

      shops.restart(3, Shops::first).ready().join();
      var _ =
          shops.cluster.awaitSettled(
              1,
              layout ->
                  layout.groups().stream().noneMatch(each -> each.hasMember(shops.cluster.id(0))));
      assertEquals(100, shops.stockOn(3, group));
    }
  }

  @Test
  void anImportedGroupRefusesAnUnfitReleaseBeforeItsFirstCommand() throws IOException {
    Path state = directory.resolve("state");
    try (TableStateBuilder rows = TableStateBuilder.inMemory(state)) {
      rows.put(Shops.first().items, new Place(1, 2), 100L);
      rows.finish();
    }
    try (Shops shops = new Shops(directory, false)) {
      shops.startThree(Shops::first);
      int group = GroupImport.of(shops.cluster.node(0), state).createGroup(NAME, NAME, 3);
      shops.cluster.close();
      for (int place = 0; place < 3; place++) {
        var _ = shops.start(place, Shops::unfit);
      }
      shops.cluster.runningNodes().forEach(Shops::assertUnfit);

      shops.cluster.close();
      shops.startThree(Shops::first);
      assertEquals(100, shops.stockOn(0, group));
    }
  }

  @Test
  void eachImportedShardRefusesAnUnfitRelease() throws IOException {
    Path state = directory.resolve("state");
    try (TableStateBuilder rows = TableStateBuilder.inMemory(state, 3)) {
      rows.shardOf("a").put(Shops.first().items, new Place(1, 2), 100L);
      rows.finish();
    }
    try (Shops shops = new Shops(directory, false)) {
      shops.startThree(Shops::first);
      GroupImport.of(shops.cluster.node(0), state).createShards(NAME, NAME, 3, 3);
      List<Integer> shards = shops.cluster.catalog(0).shardsOf(NAME);
      shops.cluster.stop(2); // So the members cannot agree on a description later.

      Node node = shops.restart(0, Shops::unfit);
      for (int shard : shards) {
        Wait.seconds(30)
            .until(() ->
                node.replica(shard).flatMap(replica -> replica.report().haltReason()).isPresent());
      }
    }
  }

  @Test
  void versionsTellsWhyAGroupHasNoDescription() throws IOException {
    try (Banks banks = new Banks(directory, 3, () -> Banks.withoutTypes(Banks.first()))) {
      banks.cluster.stop(2);
      banks.restart(0, Banks::first).ready().join();
      banks.restart(1, Banks::first).ready().join();
      String obstacle = banks.versionOn(0).obstacle();
      assertTrue(obstacle.matches(".*no description of its types.* are down.*"), obstacle);

      banks.start(2, Banks::first).ready().join();
      Wait.seconds(30).until(() -> banks.versionOn(0).obstacle().isEmpty());
    }
  }

  @Test
  void theNextReleaseConvertsAStateThatTheFirstOneHasBuilt() throws IOException {
    Path state = directory.resolve("state");
    try (TableStateBuilder rows = TableStateBuilder.inMemory(state)) {
      rows.put(Shops.first().items, new Place(1, 2), 100L);
      rows.finish();
    }
    try (Shops shops = new Shops(directory, false)) {
      shops.startThree(Shops::second);
      int group = GroupImport.of(shops.cluster.node(0), state).createGroup(NAME, NAME, 3);
      assertEquals(100, shops.stockOn(0, group));
      shops.on(0, NAME).call(new Supply(12, 1)).join();
      shops.awaitConverted(0, group);
      assertEquals(101, shops.stockOn(0, group));
    }
  }

  @Test
  void theSecondReleaseImportsItsOwnState() throws IOException {
    Path state = directory.resolve("state");
    try (TableStateBuilder rows = TableStateBuilder.inMemory(state)) {
      rows.put(Shops.second().items, new Slot(1, "new"), 100L);
      rows.finish();
    }
    try (Shops shops = new Shops(directory, false)) {
      shops.groupOptions = group -> group.autoRaiseVersions(false);
      shops.startThree(Shops::second);
      int group = GroupImport.of(shops.cluster.node(0), state).createGroup(NAME, NAME, 3);
      assertEquals(100, shops.stockOn(0, group));
      shops.awaitConverted(0, group);
    }
  }

  @Test
  void anUnfitReleaseChangesNoRowsOnRocksDb() throws IOException {
    try (Shops shops = new Shops(directory, true)) {
      shops.startThree(Shops::first);
      int group = shops.create(NAME, 100);
      assertEquals(100, shops.stockOn(0, group));
      shops.cluster.stop(0);
      shops.on(1, NAME).call(new Supply(0, 100)).join();
      Map<String, Integer> before = filesIn(shops.databases(0));
      assertFalse(before.isEmpty());

      Shops.assertUnfit(shops.start(0, Shops::unfit));
      VirtualBed.pass(Duration.ofSeconds(30));
      shops.cluster.stop(0);
      assertEquals(before, filesIn(shops.databases(0)));

      shops.start(0, Shops::first).ready().join();
      assertEquals(200, shops.stockOn(0, group));
    }
  }

  /** The hashes of the files with rows. RocksDB writes its other files at each opening. */
  private static Map<String, Integer> filesIn(Path databases) throws IOException {
    Map<String, Integer> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.walk(databases)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (file.toString().matches(".*\\.(sst|log)") && Files.size(file) > 0) {
          hashes.put(file.toString(), Arrays.hashCode(Files.readAllBytes(file)));
        }
      }
    }
    return hashes;
  }

  @Test
  void aStaticGroupRefusesAnUnfitReleaseAndConvertsItsRows() throws IOException {
    TestBed bed = TestBed.current();
    List<Member> founders =
        IntStream.rangeClosed(1, 3)
            .mapToObj(id -> Member.parse(id + "=127.0.0.1:" + bed.freePort()))
            .toList();
    List<Node> nodes = new ArrayList<>();
    try {
      for (int place = 0; place < 3; place++) {
        nodes.add(startStatic(founders, place, Shops::first));
      }
      nodes.forEach(node -> node.ready().join());
      byte[] supply = Shops.SERVICE.codecs().command(new Supply(0, 1000));
      assertEquals(Status.OK, nodes.getFirst().propose(0, supply).join().status());

      nodes.getFirst().close();
      nodes.set(0, startStatic(founders, 0, Shops::unfit));
      Shops.assertUnfit(nodes.getFirst());
      for (int place = 0; place < 3; place++) {
        nodes.get(place).close();
        nodes.set(place, startStatic(founders, place, Shops::second));
        nodes.get(place).ready().join();
      }
      var _ =
          Wait.seconds(30)
              .until(
                  () -> nodes.getFirst().control().versions(0).getFirst(),
                  version -> version.groupVersion() == 1 && version.conversion().isEmpty());
      byte[] question = Shops.SERVICE.codecs().query(new Stock());
      byte[] answer = nodes.getFirst().query(0, question, ReadConsistency.LINEARIZABLE).join();
      assertEquals(1000, Shops.SERVICE.resultOf(new Stock(), answer));
    } finally {
      bed.closeTogether(nodes);
    }
  }

  private Node startStatic(List<Member> founders, int place, Supplier<Shop<?>> release)
      throws IOException {
    return TestBed.current()
        .start(
            NodeOptions.builder()
                .self(founders.get(place))
                .dataDirectory(directory.resolve("node-" + place))
                .diskReserveBytes(0)
                .segmentBytes(4 << 20)
                .group(
                    GroupOptions.builder(0).foundingMembers(founders).machine(release::get).build())
                .build());
  }
}
