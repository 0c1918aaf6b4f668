package io.github.skywalker.machine.tables;

import static io.github.skywalker.machine.tables.Shops.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.machine.tables.Shops.Stock;
import io.github.skywalker.machine.tables.Shops.Supply;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A rollout and its conversion, together with the other features of a cluster. */
@VirtualTime
@Tag("extended")
final class ConversionInClusterTest {
  /** Their conversion takes a second. */
  private static final int ROWS = 25_000;

  @TempDir Path directory;

  private static void raiseByHand(Shops shops) {
    shops.groupOptions = group -> group.autoRaiseVersions(false).digestInstances(10);
  }

  private static void beginConversion(Shops shops, int group) {
    Wait.seconds(30)
        .until(() -> shops.cluster.node(1).control().raiseVersions(group).join().isOk());
    VirtualBed.pass(Duration.ofMillis(50));
    assertTrue(shops.isConverting(1, group));
  }

  private static void assertConverted(Shops shops, int group, long stock, int... places) {
    for (int place : places) {
      shops.awaitConverted(place, group);
      assertEquals(stock, shops.stockOn(place, group));
      assertTrue(shops.cluster.node(place).control().dispute(group).join().isEmpty());
      assertEquals(List.of(), shops.cluster.node(place).health().problems());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aConversionContinuesAfterARestore(boolean isOnDisk) throws IOException {
    try (Shops shops = new Shops(directory, isOnDisk)) {
      raiseByHand(shops);
      shops.startThree(Shops::first);
      int group = shops.create(NAME, ROWS);
      shops.rollOut(Shops::second, 0, 1, 2);
      beginConversion(shops, group);
      Path backup = shops.backUp();
      assertTrue(shops.isConverting(1, group));

      shops.restore(backup);
      shops.startThree(Shops::second);
      assertConverted(shops, group, ROWS, 0, 1, 2);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aConversionContinuesOnAMovedReplica(boolean isOnDisk) throws IOException {
    try (Shops shops = new Shops(directory, isOnDisk)) {
      raiseByHand(shops);
      shops.startThree(Shops::first);
      int group = shops.create(NAME, ROWS);
      shops.rollOut(Shops::second, 0, 1, 2);
      shops.start(3, Shops::second).ready().join();
      beginConversion(shops, group);
      for (int place = 0; place < 3; place++) {
        shops.checkpoint(place, group);
      }
      assertTrue(shops.isConverting(1, group));

      shops.move(group, 0, 3);
      shops.on(3, NAME).call(new Supply(0, 100)).join();
      assertConverted(shops, group, ROWS + 100, 1, 2, 3);
    }
  }

  @Test
  void aReleaseCanBeTakenBackUntilAnOperatorRaisesTheVersion() throws IOException {
    try (Shops shops = new Shops(directory, true)) {
      raiseByHand(shops);
      shops.startThree(Shops::first);
      int group = shops.create(NAME, 1000);
      shops.rollOut(Shops::second, 0, 1, 2);
      int later = shops.create("later", 1000);
      shops.on(0, NAME).call(new Supply(500, 1000)).join();
      VirtualBed.pass(Duration.ofSeconds(10));
      for (int place = 0; place < 3; place++) {
        shops.checkpoint(place, group);
        shops.checkpoint(place, later);
      }

      shops.rollOut(Shops::first, 0, 1, 2);
      assertEquals(2000, shops.stockOn(0, group));
      assertEquals(1000, shops.stockOn(0, later));
      Shops.assertUnfit(shops.restart(0, Shops::unfit));
    }
  }

  @Test
  void aGroupThatWasCreatedByTheNewReleaseRefusesAnUnfitOneBeforeItsRaise() throws IOException {
    try (Shops shops = new Shops(directory, false)) {
      raiseByHand(shops);
      shops.startThree(Shops::second);
      int group = shops.create(NAME, 100);
      shops.assertRefusesUnfitRelease(0);
      assertEquals(100, shops.stockOn(0, group));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aGroupThatIsCreatedDuringARolloutIsProtectedAndRises(int newNodes) throws IOException {
    try (Shops shops = new Shops(directory, false)) {
      shops.startThree(Shops::first);
      for (int place = 0; place < newNodes; place++) {
        shops.rollOut(Shops::second, place);
      }
      int group = shops.create(NAME, 1000);
      shops.assertRefusesUnfitRelease(2);

      shops.rollOut(Shops::second, 1, 2);
      assertConverted(shops, group, 1000, 0, 1, 2);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aNewGroupStopsTheOneNodeWithAnUnfitRelease(int place) throws IOException {
    try (Shops shops = new Shops(directory, false)) {
      shops.startThree(Shops::first);
      shops.rollOut(Shops::unfit, place); // No group can stop it yet.
      int other = (place + 1) % 3;
      int group = shops.cluster.node(other).group(NAME).create(NAME, 3).join();
      shops.on(other, NAME).call(new Supply(0, 100)).join();
      Wait.seconds(30)
          .until(() -> shops.cluster.node(place).health().toString().contains("do not fit"));

      shops.rollOut(Shops::first, place);
      assertEquals(100, shops.stockOn(place, group));
    }
  }

  @Test
  void aGroupWithAWitnessIsProtectedAndRises() throws IOException {
    try (Shops shops = new Shops(directory, false)) {
      shops.cluster.witnesses = Set.of(2);
      shops.startThree(Shops::first);
      int group = shops.create(NAME, 1000);
      shops.assertRefusesUnfitRelease(0);

      shops.rollOut(Shops::second, 0, 1);
      assertConverted(shops, group, 1000, 0, 1);
      assertTrue(shops.cluster.node(2).health().isReady());
    }
  }

  @Test
  void allShardsAreProtectedAndRise() throws IOException {
    try (Shops shops = new Shops(directory, false)) {
      shops.startThree(Shops::first);
      ServiceShards shards = Shops.SERVICE.on(shops.cluster.node(1).shards(NAME));
      shards.shards().create(NAME, 8, 3).join();
      shards.of("a").call(new Supply(0, 1000)).join(); // The others stay idle.
      shops.assertRefusesUnfitRelease(0);

      shops.rollOut(Shops::second, 1, 2, 0);
      for (int shard : shops.cluster.catalog(1).shardsOf(NAME)) {
        shops.awaitConverted(1, shard);
      }
      shards = Shops.SERVICE.on(shops.cluster.node(1).shards(NAME));
      assertEquals(1000, shards.of("a").query(new Stock()).join());
    }
  }

  @Test
  void aNewGroupOfTheSecondReleaseRefusesTheFirstOne() throws IOException {
    try (Shops shops = new Shops(directory, false)) {
      shops.startThree(Shops::second);
      int group = shops.create(NAME, 1000);
      assertConverted(shops, group, 1000, 0);
      Node node = shops.restart(0, Shops::first);
      VirtualBed.pass(Duration.ofSeconds(10));
      assertFalse(node.health().isReady());
    }
  }
}
