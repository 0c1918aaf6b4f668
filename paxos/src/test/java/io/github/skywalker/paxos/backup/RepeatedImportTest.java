package io.github.skywalker.paxos.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.HookedWorld;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.ImportStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Imports that meet other calls, failed disks, and groups with a history. Rules G31, G32. */
@VirtualTime
@Tag("extended")
class RepeatedImportTest extends ImportFixture {

  private static void killBeforePledgeOf(int founder, Node node, Path state) {
    GroupImport killed =
        GroupImport.through(
            new Dying(
                node,
                step -> step.getKind() == ImportStep.Kind.PLEDGE && step.getNodes(0) == founder),
            state);
    assertThrows(Killed.class, () -> killed.createStaticGroup(0));
  }

  private ManagedCluster notStarted(String name) throws IOException {
    ManagedCluster cluster = new ManagedCluster(directory.resolve(name), 3);
    cluster.managedOptions =
        options -> options.groupType(TYPE, group -> group.machine(Counter::new));
    return cluster;
  }

  @Test
  void twoKilledCallsWithDifferentStatesDoNotBlockEachOther() throws IOException {
    Path first = state("first", "1");
    Path second = state("second", "2");
    Node node = startStatics(1, 2, 3);
    killBeforePledgeOf(2, node, first);
    node.close();
    killBeforePledgeOf(3, statics.get(2), second);
    Node back = startStatic(1);
    Wait.seconds(30).until(() -> back.control().hears(2) && back.control().hears(3));

    GroupImport.of(back, second).createStaticGroup(0);
    assertFails("another state", () -> GroupImport.of(back, first).createStaticGroup(0));
    statics.values().forEach(each -> assertEquals("2", countOn(each, 0)));
  }

  @Test
  void aRepetitionSucceedsWithAnyMajority() throws IOException {
    Path state = state("export", "1000");
    Node node = startStatics(2, 3);
    GroupImport.of(node, state).createStaticGroup(0);
    add(node, 0);
    assertEquals("1001", countOn(startStatic(1), 0));
    statics.get(3).close();

    GroupImport.of(node, state).createStaticGroup(0);
    assertFails(
        "another state", () -> GroupImport.of(node, state("other", "7")).createStaticGroup(0));
    assertEquals("1001", countOn(node, 0));
  }

  @Test
  void aCallThatLosesTheNameDeletesItsCopies() throws IOException {
    try (ManagedCluster cluster = managed(3)) {
      Predicate<ImportStep> takesTheName =
          step ->
              step.getKind() == ImportStep.Kind.CREATE
                  && cluster.catalog(1).createGroup("a", TYPE, 3).join() < 0;
      GroupImport late =
          GroupImport.through(new Dying(cluster.node(0), takesTheName), state("export", "5"));
      assertFails("exists", () -> late.createGroup("a", TYPE, 3));
      assertEquals(List.of(), stagedStates());
    }
  }

  @Test
  void fullDisksKeepNoPartOfTheState() throws IOException {
    Path state = largeState("export", "1000");
    try (ManagedCluster cluster = notStarted("managed")) {
      for (int place = 0; place < 2; place++) {
        HookedWorld world = new HookedWorld();
        world.faults =
            (operation, file) ->
                operation.toString().equalsIgnoreCase("write") && file.endsWith("more/a")
                    ? new IOException("No space left on device")
                    : null;
        cluster.worlds.put(place, world);
      }
      GroupImport call = GroupImport.of(cluster.startFirst(3).node(0), state);
      for (int attempt = 0; attempt < 10; attempt++) { // The order of the messages varies.
        assertFails("No space left", () -> call.createGroup("a", TYPE, 3));
        VirtualBed.pass(Duration.ofSeconds(1));
        assertEquals(List.of(), stagedStates());
      }

      cluster.worlds.values().forEach(world -> world.faults = (operation, file) -> null);
      assertEquals("1000", countOn(cluster.node(0), call.createGroup("a", TYPE, 3)));
    }
  }

  @Test
  void aRestoredGroupKeepsItsWritesAndTheRefusalWarnsOfADeletion() throws IOException {
    Path state = state("export", "1000");
    Path backup = directory.resolve("backup");
    int id;
    try (ManagedCluster cluster = managed(3)) {
      id = GroupImport.of(cluster.node(0), state).createGroup("a", TYPE, 3);
      add(cluster.node(0), id);
      var _ = ClusterBackup.of(cluster.node(0)).writeTo(backup);
    }
    try (ManagedCluster restored = notStarted("restored")) {
      ManagedRestore restore =
          ManagedCalls.restoreOf(
              backup,
              Stream.of(0, 1, 2)
                  .map(at -> ManagedRestore.Host.parse(restored.address(at) + "=zone-" + at))
                  .toList());
      for (int at = 0; at < 3; at++) {
        restore.createNode(Address.parse(restored.address(at)), restored.dataDirectory(at));
      }
      Node node = restored.startFirst(3).node(0);
      assertFails(
          "or was restored or recovered since. An import replaces no group",
          () -> GroupImport.of(node, state).createGroup("a", TYPE, 3));
      assertEquals("1001", countOn(node, id));
    }
  }

  @Test
  void theRefusalOfAFileNameIsOneLineWithItsDirectory() throws IOException {
    Path state = state("export", "1");
    Files.createFile(state.resolve("a\nb"));
    Node node = startStatics(1, 2);
    assertFails(
        state + " has the file \"a?b\"", () -> GroupImport.of(node, state).createStaticGroup(0));
  }
}
