package io.github.skywalker.paxos.managed.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.CatalogNode.Departure;
import io.github.skywalker.proto.GroupSize;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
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

  /**
   * Adds nodes with the next ids, one in each of the zones that the letters name. A capital letter
   * adds a witness.
   */
  private void addNodes(String zones) {
    for (int i = 0; i < zones.length(); i++) {
      int id = sites.size() + 1;
      char letter = zones.charAt(i);
      CatalogNode.Builder node =
          CatalogNode.newBuilder()
              .setZone(String.valueOf(Character.toLowerCase(letter)))
              .setWitness(Character.isUpperCase(letter));
      node.getMemberBuilder().setNode(id);
      sites.put(id, Placement.Site.of(node.build(), true, false));
    }
  }

  private void lose(int node, int successor) {
    leave(node, false, successor, false);
  }

  private void leave(int node, boolean isUp, int successor, boolean isActive) {
    Placement.Site site = sites.get(node);
    sites.put(
        node,
        new Placement.Site(
            node,
            site.zone(),
            isUp,
            true,
            successor,
            isActive,
            true,
            null,
            site.isWitness(),
            Departure.STAYS));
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
    leave(node, false, 0, true);
  }

  private void drain(int node) {
    leave(node, true, 0, false);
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
                  new NoSetbacks(),
                  new MoveLimits(MAX_MOVES, MAX_MOVES))
              .started();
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
        assertTrue(move.getFrom() == 0 || members.remove(/* element */ (Integer) move.getFrom()));
        assertTrue(
            move.getTo() == 0 || (!members.contains(move.getTo()) && members.add(move.getTo())));
        if (move.getSecond() != 0) {
          assertTrue(
              move.getTo() == 0
                  ? members.remove(/* element */ (Integer) move.getSecond())
                  : members.add(move.getSecond()));
        }
        sizes.add(members.size());
        long full = members.stream().filter(node -> !sites.get(node).isWitness()).count();
        assertTrue(
            full == members.size() || (full >= 2 && 2 * full >= members.size()), members::toString);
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
        .forEach(group ->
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
    sites.put(
        1, new Placement.Site(1, "a", false, false, 0, true, true, null, false, Departure.STAYS));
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
    "3, a, 1",
    "3, abC, 3",
    "3, abCab, 5",
    "3, aaabC, 3",
    "3, abCDE, 3",
    "3, abcDE, 5",
    "3, aaaBCDE, 5",
    "3, aabCDE, 5",
    "3, aaaabC, 3",
    "1, aBC, 1"
  })
  void theCatalogHasAnOddSizeThatSurvivesAnyZoneIfThereIsOne(
      int members, String zones, int wanted) {
    addNodes(zones);
    assertEquals(wanted, CatalogSize.wanted(members, List.copyOf(sites.values())));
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

  /* Witnesses. */

  private static final int GROUP = Catalog.GROUP + 1;

  /** Returns the letters of the members of a group, as for {@link #addNodes}. */
  private String letters(int group) {
    return members(group).stream()
        .map(sites::get)
        .map(site -> site.isWitness() ? site.zone().toUpperCase(Locale.ROOT) : site.zone())
        .sorted()
        .collect(Collectors.joining());
  }

  @ParameterizedTest
  @CsvSource({
    "aC, 1, a",
    "aaC, 2, aa",
    "aaC, 3, Caa",
    "abCabC, 3, Cab",
    "abCabC, 5, Caabb",
    "abcD, 3, abc",
    "abcC, 3, abc",
    "aaaCC, 3, Caa",
    "aaaCC, 5, CCaaa"
  })
  void aNewOrGrowingGroupUsesWitnessesOnlyForZonesOrMissingNodes(
      String nodes, int replicas, String expected) {
    addNodes(nodes);
    addGroups(1, replicas);
    assertEquals(expected, letters(GROUP));
    assertEquals(0, settle());

    setGroup(GROUP, replicas, 1);
    settle();
    assertEquals(expected, letters(GROUP));
  }

  @Test
  void groupsTakeAWitnessInANewZoneAndGiveItUpForAFullNode() {
    addNodes("abab");
    addGroups(8, 3);
    addNodes("C");
    settle();
    assertEquals(List.of(4, 4, 4, 4, 8), loads());
    addNodes("C");
    assertEquals(4, settle());
    addNodes("c");
    settle();
    assertEquals(List.of(4, 4, 4, 4, 0, 0, 8), loads());
  }

  @Test
  void aLostFullReplicaWaitsForAFullNode() {
    addNodes("abCD");
    setGroup(GROUP, 3, 1, 2, 3);
    setGroup(Catalog.GROUP, 0, 1, 2, 3);
    stayDown(2);
    assertEquals(0, settle());
    addNodes("a");
    settle();
    assertEquals("Caa", letters(GROUP));
  }

  @Test
  void aWitnessAtTheAddressOfALostFullNodeDoesNotGetItsReplica() {
    addNodes("abCBa");
    setGroup(GROUP, 3, 1, 2, 3);
    lose(2, 4);
    settle();
    assertEquals(Set.of(1, 3, 5), members(GROUP));
  }

  @Test
  void noCopyIsGivenUpWhileOnlyOneFullReplicaWorks() {
    addNodes("aabCC");
    setGroup(GROUP, 3, 1, 2, 3);
    setGroup(GROUP + 1, 3, 1, 3, 4);
    setGroup(GROUP + 2, 2, 1, 3, 4);
    sites.put(
        3, new Placement.Site(3, "b", false, false, 0, true, true, null, false, Departure.STAYS));
    drain(4);
    sites.put(2, sites.get(2).withoutSpace());
    assertEquals(0, settle());

    sites.put(
        3, new Placement.Site(3, "b", true, false, 0, true, true, null, false, Departure.STAYS));
    settle();
    assertEquals(
        List.of("Cab", "Cab", "ab"),
        List.of(letters(GROUP), letters(GROUP + 1), letters(GROUP + 2)));
  }

  @Test
  void aGroupShrinksToFullReplicas() {
    addNodes("aaaCD");
    setGroup(GROUP, 1, 1, 2, 3, 4, 5);
    settle();
    assertEquals("a", letters(GROUP));
  }

  @Test
  void theCatalogLosesItsWitnessWithItsSecondFullNodeAndGainsBothAtOnce() {
    addNodes("abC");
    setGroup(Catalog.GROUP, 0, 1, 2, 3);
    lose(2, 0);
    settle();
    addNodes("b");
    settle();
    assertEquals(List.of(1, 3), sizes);
    assertEquals("Cab", letters(Catalog.GROUP));
  }

  @Test
  void aConvertedGroupWithTooManyWitnessesGetsAFullReplicaInAnyZone() {
    addNodes("aBCa");
    setGroup(GROUP, 3, 1, 2, 3);
    assertEquals(1, settle());
    assertTrue(members(GROUP).contains(4));
  }

  @Test
  void aWitnessTakesAGroupThatIsLargerThanItsDisk() {
    addNodes("aab");
    CatalogNode.Builder witness = CatalogNode.newBuilder().setZone("c").setWitness(true);
    witness.getMemberBuilder().setNode(4);
    witness.getDiskBuilder().setCapacityBytes(1 << 30).setFreeBytes(1 << 30);
    sites.put(4, Placement.Site.of(witness.build(), true, false));
    setGroup(GROUP, 3, 1, 2, 3);
    GroupSize size = GroupSize.newBuilder().setBytes(1L << 40).setPeakBytes(1L << 41).build();
    groups.compute(GROUP, (id, group) -> group.toBuilder().setSize(size).build());
    settle();
    assertEquals("Cab", letters(GROUP));
  }
}
