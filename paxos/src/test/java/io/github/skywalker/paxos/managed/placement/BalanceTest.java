package io.github.skywalker.paxos.managed.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.managed.catalog.CatalogCommands;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.CatalogResult;
import io.github.skywalker.proto.DiskUse;
import io.github.skywalker.proto.GroupSize;
import io.github.skywalker.proto.MoveReplica;
import io.github.skywalker.proto.SizeReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Placement by size, without a cluster. Sizes are in gigabytes. */
final class BalanceTest {
  private static final long GIGABYTE = 1_000_000_000;

  private final CatalogState state = new CatalogState(0, CatalogImage.getDefaultInstance());

  /** The bytes of other programs on each disk. */
  private final Map<Integer, Long> foreign = new HashMap<>();

  private final Set<Integer> down = new HashSet<>();
  private SplittableRandom random = new SplittableRandom(1);
  private int maxMoves = 4;
  private boolean sharesOneVolume;

  private void addNodes(String zones, long capacity) {
    for (int i = 0; i < zones.length(); i++) {
      CatalogNode.Builder node = CatalogNode.newBuilder().setZone(zones.substring(i, i + 1));
      node.getMemberBuilder().setNode(state.allNodes().size() + 1);
      node.getDiskBuilder().setCapacityBytes(capacity * GIGABYTE);
      state.put(node.build());
    }
  }

  private static GroupSize size(double bytes) {
    return GroupSize.newBuilder().setBytes((long) bytes).setPeakBytes(2 * (long) bytes).build();
  }

  private void addGroups(int count, double size, Integer... members) {
    for (int i = 0; i < count; i++) {
      int id = state.namedGroups() + 1;
      state.put(
          CatalogGroup.newBuilder()
              .setId(id)
              .setName("g" + id)
              .setReplicas(members.length)
              .addAllMembers(List.of(members))
              .setSize(size(size * GIGABYTE))
              .build());
    }
  }

  private void drain(int node) {
    state.put(state.node(node).toBuilder().setState(CatalogNode.State.DRAINING).build());
  }

  private long bytesOn(int node) {
    return state.groups().stream()
        .filter(group -> group.getMembersList().contains(node))
        .mapToLong(group -> group.getSize().getBytes())
        .sum();
  }

  private List<Integer> counts() {
    return state.nodes().map(node -> state.replicasOn(node.getMember().getNode())).toList();
  }

  /** Lets all nodes report. A replica takes one and a half times its size. */
  private void measure() {
    for (CatalogNode node : state.allNodes()) {
      int id = node.getMember().getNode();
      long bytes =
          sharesOneVolume
              ? IntStream.rangeClosed(1, state.allNodes().size()).mapToLong(this::bytesOn).sum()
              : bytesOn(id);
      long used = foreign.getOrDefault(sharesOneVolume ? 1 : id, 0L) + bytes * 3 / 2;
      DiskUse.Builder disk = node.getDisk().toBuilder().setHeldBytes(2 * bytesOn(id));
      state.put(
          node.toBuilder()
              .setDisk(disk.setFreeBytes(Math.max(0, disk.getCapacityBytes() - used)))
              .build());
    }
  }

  private List<CatalogMove> plan() {
    List<Placement.Site> sites =
        state
            .nodes()
            .map(node ->
                Placement.Site.of(
                    node,
                    !down.contains(node.getMember().getNode()),
                    node.getState() != CatalogNode.State.ACTIVE))
            .toList();
    return Placement.plan(
            sites,
            state.groups(),
            group -> true,
            (node, group) -> true,
            new NoSetbacks(),
            new MoveLimits(maxMoves, maxMoves))
        .started();
  }

  /** Returns the number of ordered pairs of members that share a zone. */
  private int crowding(List<Integer> members) {
    List<String> zones = members.stream().map(node -> state.node(node).getZone()).toList();
    return zones.stream().mapToInt(zone -> Collections.frequency(zones, zone)).sum();
  }

  private void end(CatalogMove move) {
    CatalogGroup group = state.group(move.getGroup());
    List<Integer> members = new ArrayList<>(group.getMembersList());
    members.set(members.indexOf(move.getFrom()), move.getTo());
    assertTrue(
        down.contains(move.getFrom()) || crowding(members) <= crowding(group.getMembersList()),
        "zones come first");
    assertTrue(
        group.getSize().getBytes() <= state.node(move.getTo()).getDisk().getFreeBytes(),
        "the target has room");
    state.put(group.toBuilder().clearMove().clearMembers().addAllMembers(members).build());
  }

  /** Ends the moves in a random order, and plans after each one. Returns their number. */
  private int settle() {
    for (int ended = 0; ; ended++) {
      measure();
      plan()
          .forEach(
              move -> state.put(state.group(move.getGroup()).toBuilder().setMove(move).build()));
      List<CatalogGroup> moving = state.groups().stream().filter(CatalogGroup::hasMove).toList();
      if (moving.isEmpty()) {
        return ended;
      }
      assertTrue(ended < 3 * state.namedGroups(), "the moves do not end");
      end(moving.get(random.nextInt(moving.size())).getMove());
    }
  }

  @Test
  void aLargerDiskGetsMoreGroups() {
    addNodes("a", 100);
    addNodes("a", 300);
    addGroups(20, 2, 1);
    addGroups(20, 2, 2);
    assertEquals(7, settle());
    assertEquals(List.of(13, 27), counts()); // 26 % and 18 %.
  }

  @Test
  void largeGroupsEvenTheSharesAndTinyOnesTheNumbers() {
    addNodes("aa", 100);
    addGroups(4, 10, 1);
    addGroups(4, 0, 2);
    assertEquals(4, settle());
    assertEquals(bytesOn(1), bytesOn(2));
    assertEquals(List.of(4, 4), counts());
  }

  @Test
  void theNumbersDoNotUndoEvenShares() {
    addNodes("aa", 100);
    addGroups(1, 20, 1);
    addGroups(10, 2, 2);
    assertEquals(0, settle());
  }

  @Test
  void aSingleLargeGroupStaysAndSoDoTheTinyOnesBesideIt() {
    addNodes("aa", 100);
    addGroups(3, 1e-6, 1);
    addGroups(3, 1e-6, 2);
    addGroups(1, 30, 1);
    assertEquals(0, settle());
  }

  @Test
  void smallGroupsReachEvenNumbersOnUnequalDisks() {
    addNodes("a", 100);
    addNodes("aa", 4_000);
    addGroups(30, 0.01, 2);
    assertEquals(20, settle());
    assertEquals(List.of(10, 10, 10), counts());
  }

  @Test
  void nodesOnOneNearlyFullVolumeReachEvenNumbers() {
    sharesOneVolume = true;
    addNodes("aaa", 100);
    foreign.put(1, 95 * GIGABYTE);
    addGroups(30, 0.01, 1);
    assertEquals(20, settle());
    assertEquals(List.of(10, 10, 10), counts());
  }

  @Test
  void groupsLeaveAFillingDiskAndReturnOnlyWhenItHasAmpleRoom() {
    addNodes("aa", 100);
    addGroups(10, 2, 1);
    addGroups(10, 2, 2);
    foreign.put(1, 68 * GIGABYTE);
    assertEquals(3, settle());
    foreign.put(1, 60 * GIGABYTE);
    assertEquals(0, settle());
    foreign.clear();
    assertEquals(3, settle());
  }

  @Test
  void anOldReportOfAFillingDiskMovesNoFurtherGroups() {
    addNodes("aa", 100);
    addGroups(10, 2, 1);
    addGroups(10, 2, 2);
    foreign.put(1, 62 * GIGABYTE);
    measure();
    plan().forEach(this::end);
    assertEquals(List.of(9, 11), counts());
    assertEquals(List.of(), plan());
  }

  @Test
  void aFillingDiskKeepsItsGroupsIfOnlyAWorseZoneHasRoom() {
    addNodes("abb", 100);
    addGroups(1, 5, 1, 2);
    foreign.put(1, 90 * GIGABYTE);
    assertEquals(0, settle());
  }

  @Test
  void aDrainWaitsForRoomInItsZoneButALostReplicaDoesNot() {
    addNodes("abcab", 100);
    addGroups(1, 10, 1, 2, 3);
    foreign.put(4, 95 * GIGABYTE);
    drain(1);
    assertEquals(0, settle());
    state.put(state.node(4).toBuilder().setLacksSpace(true).build());
    assertEquals(0, settle());
    down.add(1);
    assertEquals(1, settle());
    assertEquals(List.of(0, 1, 1, 0, 1), counts());
  }

  @Test
  void movesInProgressUseUpTheRoomOfTheirTarget() {
    addNodes("aa", 100);
    addGroups(4, 10, 1);
    foreign.put(2, 80 * GIGABYTE);
    drain(1);
    assertEquals(1, settle());
  }

  @Test
  void aLargeCopyDoesNotTakeTheRoomOfAnEarlierOne() {
    addNodes("aa", 100);
    addGroups(1, 1, 1);
    addGroups(1, 17, 1);
    foreign.put(2, 80 * GIGABYTE);
    drain(1);
    measure();
    assertEquals(1, plan().size());
  }

  @Test
  void aNodeGetsNoLargeGroupBeforeItsFirstReport() {
    addNodes("aa", 100);
    addGroups(4, 10, 1);
    measure();
    state.put(state.node(2).toBuilder().clearDisk().build());
    assertEquals(List.of(), plan());
    drain(1);
    assertEquals(List.of(), plan());
  }

  private void assertMove(String name, int from, int to, String expected) {
    MoveReplica.Builder move = MoveReplica.newBuilder().setName(name).setFrom(from).setTo(to);
    CatalogImage before = state.image();
    CatalogResult result =
        new CatalogCommands(state).execute(CatalogCommand.newBuilder().setMove(move).build());
    String outcome =
        result.getRefusal().isEmpty() ? "OK" : result.getRefusal() + " " + result.getDetail();
    assertTrue(outcome.matches(expected + ".*"), outcome);
    assertTrue(outcome.equals("OK") || before.equals(state.image()));
  }

  @Test
  void aManualMoveCanBeRepeatedAndOnlyAFillingDiskUndoesIt() {
    addNodes("a", 1_000);
    addNodes("a", 100);
    addGroups(1, 30, 1);
    measure();
    assertMove("g1", 1, 2, "OK");
    assertMove("g1", 1, 2, "OK");
    assertEquals(1, settle());
    assertMove("g1", 1, 2, "OK");
    assertFalse(state.group(1).hasMove());
    foreign.put(2, 50 * GIGABYTE);
    assertEquals(1, settle());
  }

  @Test
  void aManualMoveIsRefusedWithItsReason() {
    addNodes("abbaaaa", 100);
    addGroups(1, 10, 1, 2);
    foreign.put(4, 85 * GIGABYTE);
    drain(5);
    state.put(state.group(1).toBuilder().addFailed(6).build());
    measure();
    assertMove("other", 1, 7, "INVALID_NODE .*no group");
    assertMove("g1", 0, 7, "INVALID_NODE .*id 0");
    assertMove("g1", 1, 8, "INVALID_NODE .*id 8");
    assertMove("g1", 3, 7, "CONFLICT .*node 3 has no replica");
    assertMove("g1", 1, 2, "CONFLICT .*node 2 has a replica");
    assertMove("g1", 1, 3, "CONFLICT .*would have 2 of its replicas");
    assertMove("g1", 1, 4, "UNAVAILABLE .*too little room");
    assertMove("g1", 1, 5, "UNAVAILABLE .*drained");
    assertMove("g1", 1, 6, "UNAVAILABLE .*has failed");
    state.setPaused(true);
    assertMove("g1", 1, 7, "CONFLICT .*paused");
    state.setPaused(false);
    assertMove("g1", 1, 7, "OK");
    assertMove("g1", 2, 3, "CONFLICT .*in progress");
  }

  @Test
  void theSizeOfAnOlderCheckpointIsIgnored() {
    addGroups(1, 0, 1);
    for (int checkpoint : List.of(5, 9, 7)) {
      SizeReport.Builder report = SizeReport.newBuilder();
      report.addGroupsBuilder().setGroup(1).setCheckpoint(checkpoint).setBytes(100L - checkpoint);
      new CatalogCommands(state).execute(CatalogCommand.newBuilder().setSizes(report).build());
    }
    assertEquals(91, bytesOn(1));
  }

  @Test
  @Tag("extended")
  void randomClustersSettleAndStaySettledWhileTheirSizesVary() {
    for (int seed = 0; seed < (Boolean.getBoolean("long") ? 10_000 : 100); seed++) {
      try {
        new BalanceTest().playRandomCluster(seed);
      } catch (AssertionError failed) {
        throw new AssertionError("seed " + seed, failed);
      }
    }
  }

  @Test
  void movesForTheNumbersDoNotLeadAGroupBackThroughOtherNodes() {
    playRandomCluster(3467);
  }

  private void playRandomCluster(int seed) {
    random = new SplittableRandom(seed);
    maxMoves = 1 << random.nextInt(4);
    int nodes = 4 + random.nextInt(6);
    int zones = 1 + random.nextInt(4);
    for (int node = 1; node <= nodes; node++) {
      int capacity = 100 << random.nextInt(3);
      addNodes(Character.toString('a' + random.nextInt(zones)), capacity);
      foreign.put(node, random.nextInt(3) == 0 ? random.nextLong(capacity * GIGABYTE) : 0);
    }
    int groups = 10 + random.nextInt(40);
    for (int i = 0; i < groups; i++) {
      addGroups(
          1,
          random.nextInt(5) == 0 ? 0 : Math.pow(random.nextDouble(), 3) * 80 * nodes / groups,
          random
              .ints(1, nodes)
              .distinct()
              .limit(random.nextLong(1, 4))
              .boxed()
              .toArray(Integer[]::new));
    }
    settle();
    // The sizes alternate between two sets that differ by up to a tenth.
    List<CatalogGroup> base = List.copyOf(state.groups());
    double[] factors = random.doubles(groups, 0.9, 1.1).toArray();
    for (int round = 0; round < 12; round++) {
      for (CatalogGroup group : base) {
        double factor = round % 2 == 0 ? factors[group.getId() - 1] : 1;
        state.put(
            state.group(group.getId()).toBuilder()
                .setSize(size(factor * group.getSize().getBytes()))
                .build());
      }
      int moves = settle();
      assertTrue(round < 10 || moves == 0, "groups move back and forth");
    }
  }

  @Test
  void aMoveForTheNumbersWaitsForTheEndOfTheMoveThatMakesThemUneven() {
    addNodes("aa", 100);
    addGroups(1, 20, 1);
    addGroups(3, 6, 1);
    addGroups(4, 0, 2);
    measure();
    List<CatalogMove> forShares = plan();
    assertEquals(List.of(1), forShares.stream().map(CatalogMove::getGroup).toList());
    state.put(state.group(1).toBuilder().setMove(forShares.getFirst()).build());

    assertEquals(List.of(), plan());

    end(forShares.getFirst());
    assertEquals(List.of(2), plan().stream().map(CatalogMove::getFrom).toList());
  }
}
