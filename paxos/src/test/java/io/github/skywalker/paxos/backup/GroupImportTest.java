package io.github.skywalker.paxos.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.backup.ImportProgress.Stage;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.ImportStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Groups that begin from a state. Rules G30, G31, G32. */
@VirtualTime
@Tag("extended")
class GroupImportTest extends ImportFixture {
  @Test
  void aManagedGroupContinuesWithTheStateAndSurvivesRestartsAndMoves() throws IOException {
    Path state = largeState("export", "1000");
    try (ManagedCluster cluster = managed(4)) {
      List<ImportProgress> progress = new ArrayList<>();
      int id =
          GroupImport.of(cluster.node(0), state)
              .onProgress(progress::add)
              .createGroup("a", TYPE, 3);
      for (Stage stage : Stage.values()) {
        assertTrue(progress.contains(new ImportProgress(stage, 1_500_004, 1_500_004)), "" + stage);
      }
      assertEquals("1001 in version 2", add(cluster.node(1), id));
      assertEquals(List.of(), stagedStates());
      assertEquals("1000", Files.readString(state.resolve("count")));
      assertEquals(1, Files.getAttribute(state.resolve("count"), "unix:nlink"));

      cluster.catalog(0).setReplicas("a", 4).join();
      cluster.awaitSettled(0, all -> all.group("a").orElseThrow().replicas().size() == 4);
      IntStream.range(0, 4).forEach(cluster::stop);
      cluster.startFirst(4);
      for (Node node : cluster.runningNodes()) {
        assertEquals("1001", countOn(node, id));
      }
      assertEquals(id, GroupImport.of(cluster.node(3), state).createGroup("a", TYPE, 3));
      assertEquals("1001", countOn(cluster.node(0), id));
      assertFails(
          "was not created from this state",
          () -> GroupImport.of(cluster.node(0), state("other", "7")).createGroup("a", TYPE, 3));
    }
  }

  @Test
  void aStateThatCannotBeLoadedCreatesNothing() throws IOException {
    try (ManagedCluster cluster = managed(3)) {
      Node node = cluster.node(0);
      Map<String, String> reasons =
          Map.of(
              "no number", "NumberFormatException",
              "keep the index", "returns 1000 from executedUpTo()",
              "delete the file", "changes the files");
      for (Map.Entry<String, String> each : new TreeMap<>(reasons).entrySet()) {
        Path state = state("export", each.getKey());
        assertFails(each.getValue(), () -> GroupImport.of(node, state).createGroup("a", TYPE, 3));
        assertEquals(each.getKey(), Files.readString(state.resolve("count")));
      }
      Path good = state("export", "5");
      assertFails("has no group type", () -> GroupImport.of(node, good).createGroup("a", "x", 3));
      assertFails(
          "needs as many nodes", () -> GroupImport.of(node, good).createGroup("a", TYPE, 5));
      assertFails(
          "is no directory",
          () -> GroupImport.of(node, good.resolve("x")).createGroup("a", TYPE, 3));
      assertFails(
          "Stop all programs that write",
          () ->
              GroupImport.through(
                      new Dying(
                          node,
                          step ->
                              step.getKind() == ImportStep.Kind.OFFER
                                  && !good.resolve("count")
                                      .toFile()
                                      .renameTo(good.resolve("b").toFile())),
                      good)
                  .createGroup("a", TYPE, 3));
      assertEquals(List.of(), cluster.catalog(0).namesOf(TYPE));
      assertEquals(List.of(), stagedStates());

      cluster.catalog(0).createGroup("empty", TYPE, 3).join();
      assertFails("exists", () -> GroupImport.of(node, good).createGroup("empty", TYPE, 3));
    }
  }

  @Test
  void shardsAreCreatedTogetherOrNotAtAll() throws IOException {
    Path states = directory.resolve("export");
    for (int i = 0; i < 4; i++) {
      state("export/shard-" + i + "-of-4", i == 3 ? "no number" : i + "00");
    }
    try (ManagedCluster cluster = managed(4)) {
      GroupImport all = GroupImport.of(cluster.node(0), states);
      assertFails("shard-0-of-8 is missing", () -> all.createShards("s", TYPE, 8, 3));
      assertFails("s/shard-3-of-4", () -> all.createShards("s", TYPE, 4, 3));
      assertEquals(List.of(), cluster.catalog(0).namesOf(TYPE));
      assertEquals(List.of(), stagedStates());

      state("export/shard-3-of-4", "300");
      all.createShards("s", TYPE, 4, 3);
      all.createShards("s", TYPE, 4, 3);
      List<Integer> ids = cluster.catalog(0).shardsOf("s");
      assertEquals(
          List.of("0", "100", "200", "300"),
          ids.stream().map(id -> countOn(cluster.node(1), id)).toList());
      Layout layout = cluster.catalog(0).layout();
      assertEquals( // The first and the last node share a zone.
          List.of(2L, 4L, 4L, 2L),
          Stream.of(0, 1, 2, 3)
              .map(at -> ManagedCluster.replicasOn(layout, cluster.id(at)))
              .toList());
    }
  }

  @Test
  void aManagedImportIsRepeatedAfterAKillAtEachStep() throws IOException {
    Path state = largeState("export", "1000");
    try (ManagedCluster cluster = managed(3)) {
      for (int steps = 1; ; steps++) {
        String name = "after-" + steps;
        try {
          var _ = killedAfter(steps, cluster.node(0), state).createGroup(name, TYPE, 3);
          assertTrue(steps > 8, steps + " steps");
          break;
        } catch (Killed expected) {
          cluster.stop(steps % 3);
          cluster.start(steps % 3);
          cluster.runningNodes().forEach(node -> node.ready().join());
        }
        int id = GroupImport.of(cluster.node(1), state).createGroup(name, TYPE, 3);
        assertEquals("1001 in version 2", add(cluster.node(2), id));
      }
    }
  }

  private static void assertNamesImport(String error) {
    assertTrue(error.contains("skywalker import-group"), error);
  }

  private static void assertQueriesNameImport(Node node, int group) {
    for (ReadConsistency consistency : ReadConsistency.values()) {
      CompletableFuture<byte[]> answer = node.query(group, new byte[0], consistency);
      assertNamesImport(assertThrows(CompletionException.class, answer::join).toString());
    }
  }

  @Test
  void aGroupServesNothingBeforeItHasItsState() throws IOException {
    Path state = state("export", "1000");
    try (ManagedCluster cluster = managed(3)) {
      Node node = cluster.node(0);
      GroupImport killed =
          GroupImport.through(
              new Dying(node, step -> step.getKind() == ImportStep.Kind.INSTALL), state);
      assertThrows(Killed.class, () -> killed.createGroup("a", TYPE, 3));
      int id = cluster.catalog(0).findGroup("a").join();
      ProposeResult refused = node.propose(id, new byte[1]).join();
      assertEquals(Status.CANCELLED, refused.status());
      assertNamesImport(refused.detail());
      assertQueriesNameImport(node, id);
      assertEquals(0, LocalReplica.of(node, id).report().chosenUpTo());
      assertEquals(3, stagedStates().size());
      cluster.runningNodes().forEach(each -> assertTrue(each.health().isReady()));

      assertEquals(id, GroupImport.of(node, state).createGroup("a", TYPE, 3));
      assertTrue(Long.parseLong(countOn(node, id)) >= 1000);
    }
  }

  @Test
  void aWitnessGetsNoFilesAndVotes() throws IOException {
    try (ManagedCluster cluster = managed(3, 2)) {
      int id = GroupImport.of(cluster.node(0), state("export", "1000")).createGroup("a", TYPE, 3);
      cluster.awaitSettled(0, all -> all.group("a").isPresent());
      assertEquals("1001 in version 2", add(cluster.node(0), id));
      cluster.stop(1);
      assertEquals("1002 in version 2", add(cluster.node(0), id));
    }
  }

  @Test
  void aStaticGroupWaitsAndAFounderThatWasDownFetchesTheState() throws IOException {
    Node node = startStatics(2, 3);
    VirtualBed.pass(Duration.ofSeconds(5));
    assertFalse(node.health().isReady());
    assertNamesImport(node.propose(0, new byte[1]).join().detail());
    assertQueriesNameImport(node, 0);
    assertTrue(node.health().toString().contains("import-group"), node.health().toString());
    assertFalse(node.propose(0, new byte[1]).join().status() == Status.OK);
    assertEquals(0, LocalReplica.of(node, 0).report().chosenUpTo());

    Path state = largeState("export", "1000");
    GroupImport.of(node, state).createStaticGroup(0);
    add(node, 0);
    String count = countOn(node, 0);
    assertTrue(Long.parseLong(count) > 1000, count);
    assertEquals(count, countOn(startStatic(1), 0));
    GroupImport.of(statics.get(1), state).createStaticGroup(0);
    assertFails(
        "another state", () -> GroupImport.of(node, state("other", "7")).createStaticGroup(0));

    statics.values().forEach(Node::close);
    startStatics(1, 3);
    assertEquals(count, countOn(statics.get(1), 0));
  }

  @Test
  void aFileThatIsSyncedInPartsReachesEachFounder() throws IOException {
    Path state = state("state", "7");
    byte[] large = new byte[17 << 20];
    new Random(1).nextBytes(large);
    Files.write(state.resolve("large"), large);
    staticOptions =
        group ->
            group
                .beginsFromState(true)
                .machine(() ->
                    new Counter() {
                      @Override
                      public void restore(long instance, Path from) throws IOException {
                        assertArrayEquals(large, Files.readAllBytes(from.resolve("large")));
                        super.restore(instance, from);
                      }
                    });

    GroupImport.of(startStatics(1, 2, 3), state).createStaticGroup(0);

    statics.values().forEach(node -> assertEquals("7", countOn(node, 0)));
    assertEquals(List.of(), stagedStates());
  }

  @Test
  void aMinorityOfTheFoundersCreatesNothing() throws IOException {
    Node node = startStatics(1, 2, 3);
    Wait.seconds(30).until(() -> node.formats().isFinalized());
    statics.get(2).close();
    statics.get(3).close();
    Path first = state("first", "1");
    assertFails("No majority", () -> GroupImport.of(node, first).createStaticGroup(0));
    startStatics(2, 3);
    Wait.seconds(30).until(() -> node.control().hears(2) && node.control().hears(3));
    GroupImport.of(node, state("second", "2")).createStaticGroup(0);
    assertEquals("2", countOn(node, 0));
  }

  @Test
  void ofTwoStatesForAStaticGroupAtMostOneIsUsed() throws IOException {
    Node node = startStatics(1, 2, 3);
    Path first = state("first", "1");
    Path second = state("second", "2");
    GroupImport killed =
        GroupImport.through(
            new Dying(
                node, step -> step.getKind() == ImportStep.Kind.PLEDGE && step.getNodes(0) == 2),
            first);
    assertThrows(Killed.class, () -> killed.createStaticGroup(0));
    assertFails("another state", () -> GroupImport.of(node, second).createStaticGroup(0));

    node.close(); // The others have pledged nothing, so they are free.
    GroupImport.of(statics.get(2), second).createStaticGroup(0);
    Node back = startStatic(1);
    assertEquals("2", countOn(back, 0));
    assertFails("another state", () -> GroupImport.of(back, first).createStaticGroup(0));
    GroupImport.of(back, second).createStaticGroup(0);
    assertEquals(List.of(), stagedStates());
  }

  @Test
  void aStaticImportIsRepeatedAfterKillsAndRestartsOfAllNodes() throws IOException {
    Path state = largeState("export", "1000");
    for (int steps = 1; ; steps++) {
      Node node = startStatics(1, 2, 3);
      Wait.seconds(30).until(() -> node.formats().isFinalized());
      try {
        killedAfter(steps, node, state).createStaticGroup(0);
        assertTrue(steps > 5, steps + " steps");
        break;
      } catch (Killed expected) {
        VirtualBed.current().closeTogether(statics.values());
      }
    }
    statics.values().forEach(node -> assertEquals("1000", countOn(node, 0)));
  }

  @Test
  void aStaticGroupThatHasBegunEmptyIsNotReplaced() throws IOException {
    staticOptions = group -> group.machine(Counter::new);
    add(startStatics(1, 2, 3), 0);
    VirtualBed.current().closeTogether(statics.values());
    staticOptions = group -> group.machine(Counter::new).beginsFromState(true);
    Node node = startStatics(1, 2, 3);
    assertEquals("1", countOn(node, 0));
    assertFails(
        "has begun", () -> GroupImport.of(node, state("export", "1000")).createStaticGroup(0));
    assertEquals("1", countOn(node, 0));
  }

  @Test
  void severalMachinesLoadTheirOwnDirectoriesAndAnObjectNeedsAFactory() throws IOException {
    state("export/machine-1001", "10");
    Path states = directory.resolve("export");
    staticOptions =
        group -> group.machine(Counter::new).machine(new Second()).beginsFromState(true);
    Node first = startStatics(1, 2);
    assertFails("trialMachine", () -> GroupImport.of(first, states).createStaticGroup(0));
    VirtualBed.current().closeTogether(statics.values());

    UnaryOperator<GroupOptions.Builder> without = staticOptions;
    staticOptions = group -> without.apply(group).trialMachine(Second::new);
    Node node = startStatics(1, 2);
    assertFails("machine-1002/", () -> GroupImport.of(node, states).createStaticGroup(0));
    state("export/machine-1002", "20");
    GroupImport.of(node, states).createStaticGroup(0);
    assertEquals("10", countOn(node, 0));
    byte[] answer = node.query(0, 1002, new byte[0], ReadConsistency.LINEARIZABLE).join();
    assertEquals("20", new String(answer, UTF_8));
  }

  @Test
  void aMachineThatStillHasItsFormerFilesIsRefused() {
    Counter former = new Counter();
    former.index = 1000;
    staticOptions = group -> group.machine(former).beginsFromState(true);
    assertFails("Give the machine an empty directory", () -> startStatic(1));
  }

  @Test
  void theFilesOfACallerThatHasGoneAreDeletedAfterADay() throws IOException {
    Node node = startStatics(1, 2);
    GroupImport killed =
        GroupImport.through(
            new Dying(node, step -> step.getKind() == ImportStep.Kind.LOAD), state("export", "1"));
    assertThrows(Killed.class, () -> killed.createStaticGroup(0));
    VirtualBed.current().closeTogether(statics.values());
    statics.put(
        1,
        VirtualBed.current()
            .start(
                NodeOptions.builder()
                    .self(founders.get(0))
                    .dataDirectory(directory.resolve("static-1"))
                    .segmentBytes(4 << 20)
                    .lease(Duration.ofMinutes(1))
                    .heartbeatPeriod(Duration.ofSeconds(10))
                    .build()));
    VirtualBed.pass(Duration.ofHours(23));
    assertEquals(2, stagedStates().size());
    VirtualBed.pass(Duration.ofHours(2));
    assertEquals(1, stagedStates().size());
  }
}
