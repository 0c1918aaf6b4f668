package io.github.skywalker.paxos.managed.moves;

import static io.github.skywalker.paxos.protocol.heartbeats.StateCondition.INTACT;
import static io.github.skywalker.paxos.protocol.heartbeats.StateCondition.WAITING;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.paxos.managed.moves.MoveCheck.Reason;
import io.github.skywalker.paxos.managed.placement.Placement.Site;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.heartbeats.VersionReport;
import io.github.skywalker.paxos.protocol.life.GroupFacts;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.CatalogNode.Departure;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A group on the nodes 1, 2 and 3 moves from node 1 to node 4. */
final class MoveCheckTest {
  private final Map<Integer, StateCondition> conditions = new HashMap<>();
  private final Set<Integer> lost = new HashSet<>();

  @Test
  void aMoveOfAHealthyGroupGoesOn() {
    assertEquals(Optional.empty(), obstacle());
  }

  @Test
  void aMoveNeedsAMajority() {
    lost.addAll(List.of(1, 2));

    assertEquals(Optional.of(Reason.NO_MAJORITY), obstacle());
  }

  @Test
  void aMoveNeedsItsTarget() {
    lost.add(4);

    assertEquals(Optional.of(Reason.LOST_TARGET), obstacle());
  }

  @Test
  void aTargetThatWaitsIsUsefulOnlyForAMissingVote() {
    conditions.put(4, WAITING);
    assertEquals(Optional.of(Reason.TARGET_WAITS), obstacle());

    lost.add(1);
    assertEquals(Optional.empty(), obstacle());
  }

  @Test
  void aMoveOfAnImpairedGroupYieldsToTheReplacementOfALostMember() {
    lost.add(2);
    assertEquals(Optional.empty(), obstacle());

    conditions.put(3, WAITING);
    assertEquals(Optional.of(Reason.BLOCKS_REPLACEMENT), obstacle());
  }

  private Optional<Reason> obstacle() {
    CatalogGroup group =
        CatalogGroup.newBuilder()
            .addAllMembers(List.of(1, 2, 3))
            .setMove(CatalogMove.newBuilder().setFrom(1).setTo(4))
            .build();
    GroupFacts facts = new GroupFacts(List.of(on(1), on(2), on(3)), List.of(on(4)));
    Map<Integer, Site> sites = new HashMap<>();
    for (int node = 1; node <= 4; node++) {
      boolean isUp = !lost.contains(node);
      sites.put(node, new Site(node, "", isUp, !isUp, 0, isUp, true, null, false, Departure.STAYS));
    }
    return new MoveCheck(group, facts, sites).obstacle();
  }

  private ReplicaFacts on(int node) {
    StateCondition condition = conditions.getOrDefault(node, INTACT);
    return new ReplicaFacts(
        node,
        lost.contains(node) ? ReplicaFacts.Contact.DOWN : ReplicaFacts.Contact.UP,
        ReplicaFacts.Tenure.UNTIL_STOP,
        ReplicaFacts.Presence.VOTES,
        condition,
        condition == INTACT,
        false,
        VersionReport.NONE,
        new ReplicaFacts.Progress(1, 0, 0, 0, true, true));
  }
}
