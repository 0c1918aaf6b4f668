package io.github.skywalker.paxos.group.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.Value;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.util.Labels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules for new machines, without nodes. This node is node 1 of three members. */
final class NewMachinesTest {

  private static final int OLD = 1001;
  private static final int ADDED = 1002;
  private static final Set<Integer> BOTH = Set.of(OLD, ADDED);
  private static final Membership MEMBERS =
      Membership.founding(Stream.of(1, 2, 3).map(id -> new Member(id, "node", 7000 + id)).toList());

  private record Machine(int machineId) implements StateMachine {
    @Override
    public Object execute(Execution execution) {
      throw new UnsupportedOperationException();
    }
  }

  private final NewMachines machines =
      new NewMachines(
          1, GroupOptions.builder(0).machine(new Machine(OLD)).machine(new Machine(ADDED)).build());

  private void execute(int machine, Verdict verdict) {
    Entry entry = new Entry(1, 1, 1, machine, 0, new byte[0], 0, 0);
    machines.decided(Value.batch(List.of(entry)), List.of(verdict));
  }

  /** Opens the group after a value for the old machine. */
  private void open() {
    execute(OLD, Verdict.EXECUTE);
    machines.opened(false);
  }

  @Test
  void aConnectedFollowerMustHaveTheMachineToo() {
    open();
    machines.heard(4, 1, Set.of(), MEMBERS); // The follower has only the old machine.
    machines.heard(2, 1, BOTH, MEMBERS);
    machines.heard(3, 1, BOTH, MEMBERS);
    String refusal = machines.refusal(ADDED, MEMBERS, Labels.NONE);
    assertTrue(String.valueOf(refusal).contains("Nodes [4]"), refusal);
    assertNull(machines.refusal(OLD, MEMBERS, Labels.NONE));

    machines.disconnected(4);
    assertNull(machines.refusal(ADDED, MEMBERS, Labels.NONE));
  }

  @Test
  void aMemberThatComesBackWithoutTheMachineCounts() {
    open();
    machines.heard(2, 5, BOTH, MEMBERS);
    machines.heard(2, 6, Set.of(), MEMBERS);
    machines.heard(2, 5, BOTH, MEMBERS); // A late message of the earlier process.
    machines.heard(3, 1, BOTH, MEMBERS);
    assertTrue(String.valueOf(machines.refusal(ADDED, MEMBERS, Labels.NONE)).contains("Nodes [2]"));
  }

  @Test
  void onlyAnExecutedValueShowsThatTheNodesHaveTheMachine() {
    open();
    execute(ADDED, Verdict.FENCED);
    assertNotNull(machines.refusal(ADDED, MEMBERS, Labels.NONE));
    execute(ADDED, Verdict.EXECUTE);
    assertNull(machines.refusal(ADDED, MEMBERS, Labels.NONE));
  }

  @Test
  void aFounderThatStartsLateDoesNotProposeToAMachineThatOthersLack() {
    machines.opened(true);
    assertNull(machines.refusal(ADDED, MEMBERS, Labels.NONE));
    machines.heard(2, 1, Set.of(), MEMBERS);
    assertTrue(String.valueOf(machines.refusal(ADDED, MEMBERS, Labels.NONE)).contains("Nodes [2]"));
  }

  private static CheckpointMachines checkpoint(String... files) {
    return CheckpointMachines.of(
        new CheckpointManifest(
            0,
            9,
            new byte[0],
            Stream.of(files).map(name -> new CheckpointManifest.Item(name, 0, 0)).toList()),
        Set.of());
  }

  @Test
  void aCheckpointOfVersion010ContainsTheMachinesWithFiles() {
    CheckpointMachines one = checkpoint("machine-1001/state/a");
    assertTrue(one.contains(OLD));
    assertEquals(Set.of(OLD), one.contained());
    assertTrue(checkpoint().contains(OLD), "no machine has written files");
    machines.loaded(one);
    machines.opened(false);
    assertNull(machines.refusal(OLD, MEMBERS, Labels.NONE));
    assertNotNull(machines.refusal(ADDED, MEMBERS, Labels.NONE));
  }

  @Test
  void aMachineWithoutFilesInACheckpointOfVersion010IsNotNew(@TempDir Path data) throws Exception {
    GroupCheckpoints kept = GroupCheckpoints.open(new FileDisk(), data, 0);
    Path files = kept.begin(9, List.of(OLD, ADDED));
    Files.writeString(files.resolve("machine-" + OLD).resolve("state"), "a");
    kept.seal(9, new byte[0]);
    assertEquals(Set.of(OLD, ADDED), machines.loaded(CheckpointMachines.of(kept, 9)));
    machines.opened(false);
    assertNull(machines.refusal(ADDED, MEMBERS, Labels.NONE));
  }

  /** A received checkpoint has no directory for it. */
  @Test
  void aMachineWithValuesLoadsItsEmptyStateFromACheckpointOfVersion010() {
    CheckpointMachines received = checkpoint("machine-1001/state");
    assertEquals(Set.of(OLD), machines.loaded(received));
    machines.loaded(checkpoint("machine-1001/state", "machine-1002/state"));
    assertEquals(Set.of(OLD, ADDED), machines.loaded(received));
  }

  @Test
  void theMarksOfACheckpointTellWhichMachinesAreNew() {
    CheckpointMachines marked =
        checkpoint("machine-1001.empty", "machine-1002.new", "machine-1003.unused", "other");
    assertEquals(Set.of(1001, 1002, 1003), marked.contained());
    assertEquals(Set.of(1002, 1003), marked.unused());
    assertEquals(Set.of(1002), marked.unproven());
    machines.loaded(marked);
    machines.opened(false);
    assertNotNull(machines.refusal(ADDED, MEMBERS, Labels.NONE));
    machines.loaded(checkpoint("machine-1001/a", "machine-1002.unused"));
    assertNull(machines.refusal(ADDED, MEMBERS, Labels.NONE));
  }
}
