package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.simulation.CrashDisk.Operation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes with two groups. The disk of one node fails, is full, or returns changed data. The
 * lease is longer than each test, so another node can only take over after a release.
 */
@VirtualTime
final class DiskFaultTest {

  private static final int GROUPS = 2;
  private static final Duration LEASE = Duration.ofSeconds(60);

  @TempDir Path directory;
  private final Map<Integer, List<String>> halted = new ConcurrentHashMap<>();
  private TestCluster cluster;

  @BeforeEach
  void startThreeNodes() throws IOException {
    cluster = new TestCluster(directory, 3, 3);
    cluster.groups = GROUPS;
    cluster.groupOptions =
        group ->
            group
                .maxElectionDelay(Duration.ofMillis(200))
                .onHalt((id, reason) ->
                    halted.computeIfAbsent(id, _ -> new CopyOnWriteArrayList<>()).add(reason));
    cluster.nodeOptions = node -> node.lease(LEASE);
    cluster.startFounders();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static boolean isLog(Path file) {
    return file.toString().endsWith(".segment") || file.toString().endsWith(".new");
  }

  private void failLog(int node, Operation failing) {
    cluster.world(node).faults =
        (operation, file) ->
            operation == failing && isLog(file)
                ? new IOException("Input/output error at " + file)
                : null;
  }

  private void assertHalted(int node, String what) {
    for (int group = 0; group < GROUPS; group++) {
      int each = group;
      await(() -> LocalReplica.of(cluster.node(node), each).report().haltReason().isPresent());
      String reason =
          LocalReplica.of(cluster.node(node), group).report().haltReason().orElseThrow();
      assertTrue(reason.contains(what), reason);
      assertTrue(reason.contains("restart the node") || reason.contains("a new one"), reason);
      await(() -> halted.getOrDefault(each, List.of()).contains(reason));
    }
  }

  @Test
  void aFailedSyncHaltsTheGroupsOfTheMasterAndAnotherNodeTakesOver() throws Exception {
    theMastersLogFails(Operation.FORCE);
  }

  @Test
  void aFailedWriteHaltsTheGroupsOfTheMasterAndAnotherNodeTakesOver() throws Exception {
    theMastersLogFails(Operation.WRITE);
  }

  private void theMastersLogFails(Operation operation) throws Exception {
    cluster.master(1);
    int master = cluster.master();
    assertEquals(Status.OK, cluster.propose(master, "before").status());
    Map<Integer, List<ProposeResult>> results = new ConcurrentHashMap<>();
    for (int i = 0; i < 40; i++) {
      if (i == 20) {
        failLog(master, operation);
      }
      List<ProposeResult> heard = results.computeIfAbsent(i, _ -> new CopyOnWriteArrayList<>());
      cluster.node(master).propose(0, bytes("value " + i), ProposeOptions.DEFAULT, heard::add);
    }
    assertHalted(master, "the log failed: Input/output error at ");
    await(() -> results.values().stream().noneMatch(List::isEmpty));
    List<String> acknowledged = new ArrayList<>(List.of("before"));
    List<String> refused = new ArrayList<>();
    for (Map.Entry<Integer, List<ProposeResult>> each : results.entrySet()) {
      assertEquals(1, each.getValue().size(), "a callback that came twice");
      Status status = each.getValue().get(0).status();
      switch (status) {
        case OK -> acknowledged.add("value " + each.getKey());
        case UNAVAILABLE -> refused.add("value " + each.getKey());
        default -> assertEquals(Status.HALTED, status);
      }
    }
    assertEquals(Status.UNAVAILABLE, cluster.propose(master, "to the halted").status());
    int other = cluster.other(master);
    assertEquals(Status.OK, cluster.propose(other, "after").status());
    acknowledged.add("after");
    assertFalse(LocalReplica.of(cluster.node(master), 0).isMaster());

    cluster.world(master).faults = (each, file) -> null;
    cluster.stop(master);
    cluster.start(master);
    for (int node = 1; node <= 3; node++) {
      cluster.catchUp(node);
      for (String value : acknowledged) {
        assertEquals(
            1, Collections.frequency(cluster.machine(node).executed, value), node + ": " + value);
      }
      assertTrue(Collections.disjoint(refused, cluster.machine(node).executed));
    }
  }

  @Test
  void aFailedDiskOfAFollowerHaltsNoOtherNode() throws Exception {
    int master = cluster.master();
    cluster.master(1);
    int follower = cluster.other(master);
    failLog(follower, Operation.FORCE);
    for (int i = 0; i < 10; i++) {
      assertEquals(Status.OK, cluster.propose(master, "value " + i).status());
    }
    assertHalted(follower, "the log failed: Input/output error at ");
    assertTrue(LocalReplica.of(cluster.node(master), 0).isMaster());
    assertEquals(1, halted.get(0).size());
  }

  @Test
  void aFailedLogHaltsAnIdleGroupOnce() throws Exception {
    cluster.stop(3);
    Map<Integer, AtomicInteger> halts = Map.of(0, new AtomicInteger(), 1, new AtomicInteger());
    AtomicInteger unsynced = new AtomicInteger();
    cluster.probe =
        new StepObserver() {
          @Override
          public void stepped(int group, Replica replica, Event event, Ready ready) {
            if (event instanceof Event.Halt) {
              halts.get(group).incrementAndGet();
            }
            if (group == 1 && !(ready.writes.isEmpty() && ready.afterSync.isEmpty())) {
              unsynced.incrementAndGet();
            }
          }

          @Override
          public void synced(int group, Ready ready) {
            if (group == 1) {
              unsynced.decrementAndGet();
            }
          }
        };
    cluster.start(3);
    cluster.catchUp(3);
    cluster.master(1);
    LocalReplica.of(cluster.node(3), 1)
        .readBarrier(ReadConsistency.LINEARIZABLE)
        .get(30, TimeUnit.SECONDS);
    await(() -> unsynced.get() == 0);
    failLog(3, Operation.FORCE);
    for (int i = 0; i < 100; i++) {
      var _ = cluster.node(1).propose(0, bytes("value " + i));
    }
    assertHalted(3, "the log failed: Input/output error at ");
    cluster.stop(3);
    assertTrue(halts.get(0).get() >= 1);
    assertEquals(1, halts.get(1).get());
  }

  @Test
  void noAcknowledgedValueIsLostIfANodeRestartsOnAFullDisk() throws Exception {
    int master = cluster.master();
    cluster.world(master).full = true;
    byte[] large = new byte[100_000];
    Arrays.fill(large, (byte) 'x');
    int acknowledged = 0;
    Status status = Status.OK;
    while (status != Status.UNAVAILABLE) {
      status = cluster.node(master).propose(0, large).get(30, TimeUnit.SECONDS).status();
      acknowledged += status == Status.OK ? 1 : 0;
    }
    assertTrue(acknowledged > 0);
    cluster.stop(master);
    assertEquals(Status.OK, cluster.propose(cluster.other(master), "the others go on").status());

    cluster.start(master);
    cluster.world(master).full = false;
    assertEquals(Status.OK, cluster.propose(master, "there is room again").status());
    cluster.catchUp(master);
    List<String> executed = cluster.machine(master).executed;
    String value = new String(large, StandardCharsets.UTF_8);
    assertTrue(Collections.frequency(executed, value) >= acknowledged);
  }

  @Test
  void aGroupWithAFlippedBitOnlyLearnsAndOthersAreNotAffected() throws Exception {
    int first = cluster.master(1);
    int damaged = masterOfNoGroup();
    writeOut(damaged, 0);
    String marker = "the value whose bits are flipped";
    for (int i = 0; i < 3; i++) {
      ProposeResult result =
          cluster
              .node(first)
              .propose(1, bytes(i == 1 ? marker : "value"))
              .get(30, TimeUnit.SECONDS);
      assertEquals(Status.OK, result.status());
    }
    LocalReplica.of(cluster.node(damaged), 1)
        .readBarrier(ReadConsistency.LINEARIZABLE)
        .get(30, TimeUnit.SECONDS);
    cluster.stop(damaged);
    Path file = flip(cluster.dataDirectory(damaged).resolve("log"), bytes(marker));
    halted.clear();
    byte[] before = Files.readAllBytes(file);
    HookedWorld world = cluster.freshWorld(damaged);
    cluster.start(damaged);
    assertTrue(LocalReplica.of(cluster.node(damaged), 0).report().haltReason().isEmpty());
    await(() -> LocalReplica.of(cluster.node(damaged), 1).report().haltReason().isPresent());
    String reason = LocalReplica.of(cluster.node(damaged), 1).report().haltReason().orElseThrow();
    assertTrue(reason.contains(file.toString()), reason);
    assertTrue(reason.contains("cannot be read"), reason);
    await(() -> halted.getOrDefault(1, List.of()).equals(List.of(reason)));
    for (int i = 0; i < 5; i++) {
      assertEquals(Status.OK, cluster.propose(damaged, "group 0 goes on " + i).status());
      int asked = cluster.other(damaged);
      assertEquals(
          Status.OK,
          cluster.node(asked).propose(1, bytes("group 1, too")).get(30, TimeUnit.SECONDS).status());
    }
    cluster.catchUp(damaged);
    await(() -> world.hasVoted(0));
    assertLearns(damaged);
    cluster.stop(damaged);
    cluster.start(damaged);
    assertLearns(damaged);
    assertFalse(world.hasVoted(1), "a vote of the damaged group");
    assertEquals(
        Status.UNAVAILABLE,
        cluster.node(damaged).propose(1, bytes("refused")).get(30, TimeUnit.SECONDS).status());
    cluster.stop(damaged);
    byte[] after = Files.readAllBytes(file);
    int written = before.length - 1;
    while (before[written] == 0) {
      written--;
    }
    assertEquals(
        -1,
        Arrays.mismatch(Arrays.copyOf(before, written + 1), Arrays.copyOf(after, written + 1)),
        "overwritten");
  }

  /**
   * Returns a node that is master of no group. A closing master would hand over, and its successor
   * would report the chosen values.
   */
  private int masterOfNoGroup() {
    int zeroth = cluster.master(0);
    int first = cluster.master(1);
    return IntStream.of(1, 2, 3).filter(id -> id != zeroth && id != first).findAny().orElseThrow();
  }

  /** Waits until all records of a group are on disk, so that no later batch contains any. */
  private void writeOut(int node, int group) throws Exception {
    ProposeResult last =
        cluster
            .node(cluster.master(group))
            .propose(group, bytes("the last for now"))
            .get(30, TimeUnit.SECONDS);
    assertEquals(Status.OK, last.status());
    await(() -> cluster.world(node).voted(group) >= last.instance());
  }

  /** Checks that a read on the node sees all acknowledged values, including the damaged one. */
  private void assertLearns(int damaged) throws Exception {
    int other = cluster.other(damaged);
    assertEquals(
        Status.OK,
        cluster.node(other).propose(1, bytes("one more")).get(30, TimeUnit.SECONDS).status());
    LocalReplica.of(cluster.node(damaged), 1)
        .readBarrier(ReadConsistency.LINEARIZABLE)
        .get(30, TimeUnit.SECONDS);
    LocalReplica.of(cluster.node(other), 1)
        .readBarrier(ReadConsistency.LINEARIZABLE)
        .get(30, TimeUnit.SECONDS);
    assertEquals(cluster.machine(other, 1).executed, cluster.machine(damaged, 1).executed);
    assertEquals(
        GroupReport.Phase.LEARNING, LocalReplica.of(cluster.node(damaged), 1).report().phase());
    assertFalse(LocalReplica.of(cluster.node(damaged), 1).isMaster());
  }

  /** The later records show that all values except the last few are chosen. */
  @Test
  void damagedChosenValuesAreLearnedAgainAndTheGroupVotes() throws Exception {
    int master = cluster.master(1);
    int damaged = masterOfNoGroup();
    int third = 1 + 2 + 3 - damaged - master;
    writeOut(damaged, 0);
    String marker = "the value whose bits are flipped";
    assertEquals(
        Status.OK,
        cluster.node(master).propose(1, bytes(marker)).get(30, TimeUnit.SECONDS).status());
    writeOut(damaged, 1);
    for (int i = 0; i < 8; i++) {
      assertEquals(
          Status.OK,
          cluster.node(master).propose(1, bytes("value " + i)).get(30, TimeUnit.SECONDS).status());
    }
    LocalReplica.of(cluster.node(damaged), 1)
        .readBarrier(ReadConsistency.LINEARIZABLE)
        .get(30, TimeUnit.SECONDS);
    cluster.stop(damaged);
    flip(cluster.dataDirectory(damaged).resolve("log"), bytes(marker));
    for (int start = 0; start < 2; start++) { // Both starts find the damage.
      halted.clear();
      HookedWorld world = cluster.freshWorld(damaged);
      cluster.start(damaged);
      await(() ->
          LocalReplica.of(cluster.node(damaged), 1).report().phase() == GroupReport.Phase.IDLE);
      assertTrue(LocalReplica.of(cluster.node(damaged), 1).report().haltReason().isEmpty());
      cluster.stop(third);
      for (int i = 0; i < 3; i++) {
        byte[] value = bytes("with the vote of the mended " + start + i);
        assertEquals(
            Status.OK, cluster.node(master).propose(1, value).get(60, TimeUnit.SECONDS).status());
      }
      assertTrue(world.hasVoted(1), "a vote of the mended group");
      LocalReplica.of(cluster.node(damaged), 1)
          .readBarrier(ReadConsistency.LINEARIZABLE)
          .get(30, TimeUnit.SECONDS);
      assertEquals(cluster.machine(master, 1).executed, cluster.machine(damaged, 1).executed);
      assertTrue(cluster.machine(damaged, 1).executed.contains(marker));
      assertEquals(Map.of(), halted);
      cluster.start(third);
      cluster.catchUp(third);
      cluster.stop(damaged);
    }
  }

  /** The lost record may be the one of its removal. */
  @Test
  void aGroupWhoseLogIsDamagedIsNotCreatedWhileTheNodeRuns() throws Exception {
    String marker = "the value whose bits are flipped";
    int damaged = cluster.other(cluster.master(1));
    ProposeResult result =
        cluster.node(cluster.master(1)).propose(1, bytes(marker)).get(30, TimeUnit.SECONDS);
    assertEquals(Status.OK, result.status());
    LocalReplica.of(cluster.node(damaged), 1)
        .readBarrier(ReadConsistency.LINEARIZABLE)
        .get(30, TimeUnit.SECONDS);
    cluster.stop(damaged);
    flip(cluster.dataDirectory(damaged).resolve("log"), bytes(marker));
    cluster.groups = 1;
    cluster.start(damaged);
    GroupOptions again = cluster.group(1, damaged, new TestCluster.Recorder());
    ExecutionException refused =
        assertThrows(
            ExecutionException.class,
            () -> cluster.node(damaged).control().createGroup(again).get(30, TimeUnit.SECONDS));
    String why = String.valueOf(assertInstanceOf(NodeException.class, refused.getCause()));
    assertTrue(why.contains("cannot be read"), why);
    assertFalse(cluster.node(damaged).groups().contains(1));
  }

  static Path flip(Path log, byte[] wanted) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(log)) {
      files = all.filter(file -> file.toString().endsWith(".segment")).toList();
    }
    for (Path file : files) {
      byte[] content = Files.readAllBytes(file);
      for (int at = 0; at + wanted.length <= content.length; at++) {
        if (Arrays.equals(content, at, at + wanted.length, wanted, 0, wanted.length)) {
          content[at] ^= 1;
          Files.write(file, content);
          return file;
        }
      }
    }
    throw new AssertionError("The value is in none of " + files);
  }

  @Test
  void theDirectoryOfAnotherNodeIsRefusedAndNotChanged() throws Exception {
    cluster.master();
    cluster.stop(1);
    Path mine = cluster.dataDirectory(1).resolve("node.meta");
    byte[] theirs = Files.readAllBytes(cluster.dataDirectory(2).resolve("node.meta"));
    byte[] own = Files.readAllBytes(mine);
    Files.write(mine, theirs);
    IOException refused = assertThrows(IOException.class, () -> cluster.start(1));
    assertTrue(refused.getMessage().contains("belongs to node 2, not to node 1"));
    assertTrue(refused.getMessage().contains("Nothing was changed"));
    assertEquals(-1, Arrays.mismatch(theirs, Files.readAllBytes(mine)));
    Files.delete(mine);
    refused = assertThrows(IOException.class, () -> cluster.start(1));
    assertTrue(refused.getMessage().contains("but no node.meta"));
    assertFalse(Files.exists(mine));
    Files.write(mine, own);
    cluster.start(1);
    assertEquals(Status.OK, cluster.propose(2, "with all three").status());
    cluster.catchUp(1);
  }
}
