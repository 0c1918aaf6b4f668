package io.github.skywalker.paxos.managed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Placement without a cluster: each planned move ends at once. */
final class PlacementTest {
  private static final int MAX_MOVES = 4;

  private final Map<Integer, Placement.Site> sites = new TreeMap<>();
  private final Map<Integer, CatalogGroup> groups = new TreeMap<>();

  /** The nodes that are up, and vote in no group. */
  private final Set<Integer> silent = new HashSet<>();

  /** The number of members after each move. */
  private final List<Integer> sizes = new ArrayList<>();

  /** Adds nodes with the next ids, one in each of the zones that the letters name. */
  private void addNodes(String zones) {
    for (int i = 0; i < zones.length(); i++) {
      int id = sites.size() + 1;
      sites.put(id, new Placement.Site(id, zones.substring(i, i + 1), true, false, 0));
    }
  }

  private void lose(int node, int successor) {
    sites.put(node, new Placement.Site(node, sites.get(node).zone(), false, true, successor));
  }

  private void addGroups(int count, int replicas) {
    for (int i = 0; i < count; i++) {
      int id = Catalog.GROUP + 1 + groups.size();
      List<Integer> members =
          Placement.ofNewGroup(id, replicas, List.copyOf(sites.values()), this::load);
      groups.put(
          id,
          CatalogGroup.newBuilder().setId(id).setReplicas(replicas).addAllMembers(members).build());
    }
  }

  private void setGroup(int id, int replicas, Integer... members) {
    groups.put(
        id,
        CatalogGroup.newBuilder()
            .setId(id)
            .setReplicas(replicas)
            .addAllMembers(List.of(members))
            .build());
  }

  private Set<Integer> members(int group) {
    return Set.copyOf(groups.get(group).getMembersList());
  }

  /** Lets a node be down for longer than the delay of its replacement. */
  private void stayDown(int node) {
    sites.put(
        node, new Placement.Site(node, sites.get(node).zone(), false, true, 0, true, true, null));
  }

  private void drain(int node) {
    sites.put(node, new Placement.Site(node, sites.get(node).zone(), true, true, 0));
  }

  private int load(int node) {
    return (int)
        groups.values().stream().filter(group -> group.getMembersList().contains(node)).count();
  }

  private List<Integer> loads() {
    return sites.keySet().stream().map(this::load).toList();
  }

  private void prefer(String zone) {
    groups.replaceAll((id, group) -> group.toBuilder().setPreferredZone(zone).build());
  }

  @Test
  void eachGroupGetsAndKeepsAReplicaInItsPreferredZone() {
    addNodes("abcde");
    addGroups(20, 3);
    prefer("e");
    assertTrue(settle() >= 8);
    assertEquals(List.of(10, 10, 10, 10, 20), loads());

    groups.replaceAll((id, group) -> group.toBuilder().setReplicas(1).build());
    settle();
    assertEquals(List.of(0, 0, 0, 0, 20), loads());

    prefer("");
    settle();
    assertEquals(List.of(4, 4, 4, 4, 4), loads());
  }

  @Test
  void aPreferredZoneWithoutAWorkingNodeCausesNoMove() {
    addNodes("abc");
    addGroups(6, 2);
    addNodes("d");
    drain(4);
    prefer("d");
    assertEquals(0, settle());
  }

  /** Carries out moves until none is planned, and returns their number. */
  private int settle() {
    int moves = 0;
    while (true) {
      List<CatalogMove> planned =
          Placement.plan(
              sites.values(),
              groups.values(),
              group -> true,
              (node, group) -> !silent.contains(node),
              Placement.Setbacks.NONE,
              MAX_MOVES);
      if (planned.isEmpty()) {
        return moves;
      }
      for (Placement.Site site : sites.values()) {
        assertTrue(
            !site.isUp()
                || planned.stream()
                        .filter(move -> move.getFrom() == site.id() || move.getTo() == site.id())
                        .count()
                    <= MAX_MOVES);
      }
      for (CatalogMove move : planned) {
        List<Integer> members = new ArrayList<>(groups.get(move.getGroup()).getMembersList());
        assertTrue(move.getFrom() == 0 || members.remove((Integer) move.getFrom()));
        assertTrue(
            move.getTo() == 0 || (!members.contains(move.getTo()) && members.add(move.getTo())));
        if (move.getSecond() != 0) {
          assertTrue(
              move.getTo() == 0
                  ? members.remove((Integer) move.getSecond())
                  : members.add(move.getSecond()));
        }
        sizes.add(members.size());
        groups.compute(
            move.getGroup(),
            (id, group) -> group.toBuilder().clearMembers().addAllMembers(members).build());
      }
      moves += planned.size();
      assertTrue(moves < 10_000, "the moves do not end");
    }
  }

  private void assertZones(int count) {
    groups
        .values()
        .forEach(
            group ->
                assertEquals(
                    count,
                    group.getMembersList().stream()
                        .map(node -> sites.get(node).zone())
                        .distinct()
                        .count()));
  }

  @Test
  void aSeventhNodeGetsItsShareFromItsZoneWithoutAWastedMove() {
    addNodes("abcabc");
    addGroups(60, 3);
    assertEquals(0, settle());
    addNodes("a");
    assertEquals(20, settle());
    assertEquals(List.of(20, 30, 30, 20, 30, 30, 20), loads());
    assertZones(3);
  }

  @Test
  void nodesInANewZoneGetTheirShareFromAllZones() {
    addNodes("abcabc");
    addGroups(80, 3);
    addNodes("dd");
    assertEquals(60, settle());
    assertEquals(Collections.nCopies(8, 30), loads());
    assertZones(3);
  }

  @Test
  void groupsUseTwoZonesAfterTheLossOfOneAndSpreadAgainOverANewOne() {
    addNodes("abcabc");
    addGroups(20, 3);
    lose(3, 0);
    lose(6, 0);
    settle();
    assertEquals(List.of(15, 15, 0, 15, 15, 0), loads());
    assertZones(2);
    addNodes("d");
    settle();
    assertZones(3);
  }

  @Test
  void theSuccessorGetsExactlyTheReplicasOfALostNode() {
    addNodes("aaaaa");
    addGroups(50, 3);
    addNodes("a");
    lose(2, 6);
    assertEquals(30, settle());
    assertEquals(List.of(30, 0, 30, 30, 30, 30), loads());
  }

  @Test
  void noReplicaLeavesANodeThatIsOnlyDown() {
    addNodes("abc");
    addGroups(10, 3);
    addNodes("a");
    sites.put(1, new Placement.Site(1, "a", false, false, 0));
    assertEquals(0, settle());
  }

  @Test
  void changedNumbersOfReplicasKeepTheZonesApart() {
    addNodes("abcabc");
    addGroups(12, 1);
    groups.replaceAll((id, group) -> group.toBuilder().setReplicas(5).build());
    settle();
    assertEquals(Collections.nCopies(6, 10), loads());
    groups.replaceAll((id, group) -> group.toBuilder().setReplicas(3).build());
    settle();
    assertEquals(Collections.nCopies(6, 6), loads());
    assertZones(3);
  }

  @ParameterizedTest
  @CsvSource({
    "3, abc, 3",
    "3, abca, 3",
    "3, abcab, 5",
    "3, aaabc, 3",
    "5, aaabc, 3",
    "3, aaaab, 5",
    "3, aaaaaaa, 5",
    "3, abcdefg, 5",
    "7, abcdefg, 7",
    "4, abcd, 3",
    "1, ab, 2",
    "3, a, 1"
  })
  void theCatalogHasAnOddSizeThatSurvivesAnyZoneIfThereIsOne(
      int members, String zones, int wanted) {
    assertEquals(
        wanted, CatalogSize.wanted(members, zones.chars().mapToObj(Character::toString).toList()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"abc", "abcab"})
  void theCatalogKeepsAMemberThatIsDownIfNoNodeCanReplaceIt(String zones) {
    addNodes(zones);
    setGroup(Catalog.GROUP, 0, sites.keySet().toArray(Integer[]::new));
    stayDown(2);
    assertEquals(0, settle());
  }

  @Test
  void theCatalogGrowsAndShrinksWithoutAnEvenSize() {
    addNodes("abcab");
    setGroup(Catalog.GROUP, 0, 1, 2, 3);
    settle();
    drain(1);
    settle();
    assertEquals(List.of(5, 3), sizes);
    assertZones(3);
  }

  @Test
  void theCatalogStaysOnADrainedNodeThatKeepsOtherReplicas() {
    addNodes("abc");
    setGroup(Catalog.GROUP, 0, 1, 2, 3);
    addGroups(1, 3);
    drain(3);
    assertEquals(0, settle());
  }

  @Test
  void aCrowdedCatalogTakesANewZoneBeforeItShrinks() {
    addNodes("aaaabc");
    setGroup(Catalog.GROUP, 0, 1, 2, 3, 4, 5);
    settle();
    assertEquals(List.of(5, 3), sizes);
    assertZones(3);
  }

  @Test
  void aGroupWithTooManyMembersLosesTheOneThatDoesNotVote() {
    addNodes("aabcd");
    setGroup(Catalog.GROUP + 1, 4, 1, 2, 3, 4, 5);
    silent.add(5);
    sites.put(5, sites.get(5).withoutSpace());
    settle();
    assertEquals(Set.of(1, 2, 3, 4), members(Catalog.GROUP + 1));
  }

  @Test
  void aNodeWithoutSpaceGetsReplicasOnlyIfTheOthersAreTooFew() {
    addNodes("abca");
    sites.put(3, sites.get(3).withoutSpace());
    addGroups(6, 3);
    settle();
    assertEquals(0, load(3));
    addGroups(1, 4);
    assertEquals(1, load(3));
  }
}
