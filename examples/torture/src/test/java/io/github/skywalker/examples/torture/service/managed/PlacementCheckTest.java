package io.github.skywalker.examples.torture.service.managed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import io.github.skywalker.examples.torture.node.Json;
import io.github.skywalker.examples.torture.node.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Six nodes in three zones, with one flaw in each test. Nodes 1 and 4 share a zone. */
class PlacementCheckTest {
  private final Map<Integer, List<Integer>> members =
      new TreeMap<>(
          Map.of(Catalog.GROUP, List.of(1, 2, 3, 4, 5), 1, List.of(1, 2, 3), 2, List.of(4, 5, 6)));
  private Set<Integer> down = Set.of();
  private Layout.State state = Layout.State.ACTIVE;
  private Optional<Layout.Move> move = Optional.empty();
  private boolean votes = true;
  private int master = 1;

  private Layout layout() {
    List<Layout.Host> hosts =
        IntStream.rangeClosed(1, 6)
            .mapToObj(node ->
                new Layout.Host(
                    new Member(node, "node" + node, 1),
                    "zone-" + ManagedService.zoneOf(node),
                    state,
                    !down.contains(node),
                    (int) members.values().stream().filter(of -> of.contains(node)).count(),
                    Optional.empty(),
                    false,
                    Optional.empty()))
            .toList();
    List<Layout.Group> groups = new ArrayList<>();
    members.forEach((id, nodes) ->
        groups.add(
            new Layout.Group(
                id,
                id == Catalog.GROUP ? "" : "group-" + id,
                "",
                nodes.size(),
                nodes.stream().map(node -> new Layout.Replica(node, votes, 0)).toList(),
                master,
                move,
                0,
                false,
                Optional.empty())));
    var roundTrip = new Layout.RoundTrip("a", "b", Duration.ofMillis(30));
    Layout layout = new Layout("id", hosts, groups, false, List.of(), List.of(roundTrip));
    assertEquals(layout, Json.GSON.fromJson(Json.GSON.toJson(layout), Layout.class));
    return layout;
  }

  private List<NodeStatus> running() {
    List<NodeStatus> all = new ArrayList<>();
    for (int node = 1; node <= 6; node++) {
      List<NodeStatus.Group> groups = new ArrayList<>();
      for (Map.Entry<Integer, List<Integer>> each : members.entrySet()) {
        if (each.getKey() == Catalog.GROUP || each.getValue().contains(node)) {
          groups.add(
              new NodeStatus.Group(
                  each.getKey(), 0, each.getValue(), 1, false, 0, 0, 0, "", null, 0));
        }
      }
      all.add(new NodeStatus(node, groups, 0, 0, 0, 0, 0, 0));
    }
    return all;
  }

  private void assertFlaw(String words, List<NodeStatus> running) {
    String flaw = PlacementCheck.flaw(layout(), running);
    assertTrue(flaw.contains(words), flaw);
  }

  @Test
  void aFinalPlacementHasNoFlaw() {
    assertEquals("", PlacementCheck.flaw(layout(), running()));
  }

  @Test
  void theCatalogMustHoldExactlyTheRunningNodes() {
    assertFlaw("are running, but the catalog has", running().subList(0, 5));
    state = Layout.State.DRAINING;
    assertFlaw("are running, but the catalog has", running());
  }

  @Test
  void aMissingReplicaIsAFlaw() {
    members.put(1, List.of(1, 2));
    assertFlaw("3 voting members", running());
  }

  @Test
  void aMemberThatDoesNotVoteIsAFlaw() {
    votes = false;
    assertFlaw("3 voting members", running());
  }

  @Test
  void aMissingMasterIsAFlaw() {
    master = 0;
    assertFlaw("lacks a master", running());
  }

  @Test
  void aMoveIsAFlaw() {
    move = Optional.of(new Layout.Move(1, 4, 0, 0));
    assertFlaw("is moving", running());
  }

  @Test
  void twoReplicasInAZoneAreAFlaw() {
    members.put(1, List.of(1, 2, 4));
    assertFlaw("group 1 is not spread", running());
  }

  @Test
  void anUnevenZoneIsAFlaw() {
    members.put(2, List.of(1, 5, 6));
    assertFlaw("uneven", running());
  }

  private String flawOfLostZone() {
    down = Set.of(1, 4);
    return PlacementCheck.flawOfEmptied(layout(), Set.of("node1", "node4"));
  }

  @Test
  void aLostNodeStaysInTheCatalogOnlyIfNoNodeIsSpare() {
    members.putAll(Map.of(1, List.of(2, 3, 5), 2, List.of(3, 5, 6)));
    assertTrue(flawOfLostZone().contains("node1"), "node 6 is spare");
    members.put(Catalog.GROUP, List.of(1, 2, 3, 5, 6));
    assertEquals("", flawOfLostZone());
    members.put(1, List.of(1, 2, 3));
    assertTrue(flawOfLostZone().contains("node1"), "node 1 has another group");
  }

  @Test
  void aCatalogThatShrinksWithoutADrainIsAFlaw() {
    members.putAll(Map.of(1, List.of(2, 3, 5), 2, List.of(3, 5, 6)));
    members.put(Catalog.GROUP, List.of(2, 3, 5, 6));
    assertTrue(flawOfLostZone().contains("has shrunk"));
    state = Layout.State.DRAINING;
    assertEquals("", flawOfLostZone());
  }

  @Test
  void aReplicaOfADeletedGroupIsAFlaw() {
    List<NodeStatus> before = running();
    members.remove(2);
    assertFlaw("node 4 should have the groups", before);
  }
}
