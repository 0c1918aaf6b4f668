package io.github.skywalker.paxos.managed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Layout.Replica;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.KeptReplica;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The replica from which a group is recovered. Rule G6. */
final class SourcesTest {
  private static final int GROUP = 1_000_002;
  private static final int FORMER = 1_000_001;
  private static final int MEMBER = 1;
  private static final int TARGET = 4;
  private static final int KEEPER = 5;

  private final CatalogGroup.Builder row =
      CatalogGroup.newBuilder()
          .setId(GROUP)
          .addAllMembers(List.of(MEMBER, 2, 3))
          .setMove(CatalogMove.newBuilder().setGroup(GROUP).setFrom(3).setTo(TARGET));

  private int chosen(Replica... running) {
    return Sources.newest(row.build(), List.of(running)).getNode();
  }

  private static Replica voting(int node, long chosenUpTo) {
    return new Replica(node, true, chosenUpTo);
  }

  @Test
  void aMemberIsPreferredToTheTargetOfAMoveUnlessThatKnowsMore() {
    assertEquals(MEMBER, chosen(voting(TARGET, 9), voting(MEMBER, 9)));
    assertEquals(MEMBER, chosen(voting(MEMBER, 9), voting(TARGET, 9)));
    assertEquals(TARGET, chosen(voting(MEMBER, 9), voting(TARGET, 10)));
  }

  @Test
  void anEmptyTargetAndAHaltedMemberAreNotChosen() {
    assertEquals(0, chosen(voting(TARGET, 0), new Replica(MEMBER, false, 9)));
  }

  @Test
  void aKeptReplicaIsChosenOnlyIfItRunsAndKnowsMore() {
    row.addKept(KeptReplica.newBuilder().setGroup(FORMER).setNode(KEEPER).setUpTo(9));
    Replica keeper = new Replica(KEEPER, false, 0);

    assertEquals(KEEPER, chosen(voting(TARGET, 8), keeper));
    assertEquals(TARGET, chosen(keeper, voting(TARGET, 9)));
    assertEquals(TARGET, chosen(voting(TARGET, 8)));
  }
}
