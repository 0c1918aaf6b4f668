package io.github.skywalker.paxos.managed.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Member;
import io.github.skywalker.paxos.managed.placement.MoveLimits;
import io.github.skywalker.paxos.managed.placement.NoSetbacks;
import io.github.skywalker.paxos.managed.placement.Placement;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogCopy;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.CreateGroup;
import io.github.skywalker.proto.MessageHold;
import io.github.skywalker.proto.PlacedNode;
import io.github.skywalker.proto.RecoverGroup;
import io.github.skywalker.proto.Recovery;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The catalogs that restored and recovered clusters begin with. */
final class CatalogImagesTest {

  private static final int FIRST = Catalog.GROUP + 1;

  private static List<PlacedNode> nodes(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(id ->
            PlacedNode.newBuilder()
                .setMember(MessageCodec.write(new Member(id, "db" + id, 7001)))
                .setZone("zone-" + id % 3)
                .build())
        .toList();
  }

  private static CatalogState withGroups(int count) {
    CatalogState state = new CatalogState(0, CatalogState.founded(nodes(3)));
    for (int i = 0; i < count; i++) {
      new CatalogCommands(state)
          .execute(
              CatalogCommand.newBuilder()
                  .setCreate(CreateGroup.newBuilder().setName("g" + i).setType("t").setReplicas(3))
                  .build());
    }
    return state;
  }

  @Test
  void aRestoredClusterNeedsNoMoves() {
    CatalogImage former = withGroups(100).image();
    Set<Integer> all =
        former.getGroupsList().stream().map(CatalogGroup::getId).collect(Collectors.toSet());
    for (int count = 3; count <= 12; count++) {
      CatalogState restored =
          new CatalogState(
              0, CatalogImages.restored(former, Maps.toMap(all, id -> 1L), nodes(count)));
      List<Placement.Site> sites =
          restored.nodes().map(node -> Placement.Site.of(node, true, false)).toList();
      assertEquals(100, restored.namedGroups());
      assertEquals(former.getNextGroup() + CatalogImages.SKIPPED_IDS, restored.nextGroup());
      assertEquals(
          List.of(),
          Placement.plan(
                  sites,
                  restored.groups(),
                  group -> true,
                  (node, group) -> true,
                  new NoSetbacks(),
                  new MoveLimits(8, 8))
              .started(),
          count + " nodes");
    }
  }

  @Test
  void aRecoveredCatalogKeepsAHostedGroupThatItHasMissed() throws IOException {
    CatalogState former = withGroups(2);
    new CatalogCommands(former).execute(CatalogCommand.newBuilder().setDelete("g0").build());
    CatalogCopy.Builder copy = CatalogCopy.newBuilder().setNode(1);
    IntStream.of(FIRST, FIRST + 1, FIRST + 5)
        .forEach(id -> copy.addHostedBuilder().setId(id).addAllFounders(List.of(1, 2, 3)));

    CatalogState recovered =
        new CatalogState(1, CatalogImages.recovered(former.image(), List.of(copy.build())));

    assertTrue(recovered.isDeleted(FIRST));
    assertFalse(recovered.isDeleted(FIRST + 5));
    assertEquals(CatalogImages.UNKNOWN_TYPE, recovered.group(FIRST + 5).getType());
    assertEquals(FIRST + 6 + CatalogImages.SKIPPED_IDS, recovered.nextGroup());
    assertEquals(List.of(1), recovered.group(Catalog.GROUP).getMembersList());
    assertEquals(CatalogNode.State.LOST, recovered.node(2).getState());
  }

  @Test
  void nodesThatHaveNeverRegisteredCannotFoundTheCatalog() {
    List<CatalogCopy> copies = List.of(CatalogCopy.newBuilder().setNode(9).build());
    assertThrows(IOException.class, () -> CatalogImages.recovered(withGroups(0).image(), copies));
  }

  private static void recover(CatalogState state, int source) {
    int id = state.group("g0").getId();
    RecoverGroup.Builder recovery = RecoverGroup.newBuilder().setGroup(id).setNode(1).setUpTo(1);
    new CatalogCommands(state)
        .execute(
            CatalogCommand.newBuilder()
                .setRecover(source == id ? recovery : recovery.setSource(source))
                .build());
  }

  @Test
  void aPreferredZoneSurvivesARecoveryAndARestore() {
    CatalogState state = withGroups(1);
    CatalogCommand.Builder prefer = CatalogCommand.newBuilder();
    prefer.getPreferZoneBuilder().setName("g0").setPreferredZone("zone-2");
    assertEquals("", new CatalogCommands(state).execute(prefer.build()).getRefusal());
    recover(state, FIRST);

    CatalogImage restored = CatalogImages.restored(state.image(), Map.of(FIRST + 1, 1L), nodes(3));

    assertEquals("zone-2", new CatalogState(0, restored).group("g0").getPreferredZone());
  }

  private static void reportCopy(CatalogState state, long upTo) {
    new CatalogCommands(state)
        .execute(
            CatalogCommand.newBuilder()
                .setCopied(Recovery.newBuilder().setGroup(state.group("g0").getId()).setUpTo(upTo))
                .build());
  }

  @Test
  void eachInstanceKeepsItsSenderThroughRecoveriesAndRestores() throws IOException {
    CatalogState state = withGroups(1);
    recover(state, FIRST);
    assertFalse(Lineage.isKnown(state.group("g0")));
    reportCopy(state, 10);
    reportCopy(state, 12); // A founder with an old catalog repeats its report.
    recover(state, FIRST); // This branch is given up.
    reportCopy(state, 8);
    recover(state, FIRST + 1); // This copy is never opened.
    recover(state, FIRST + 3);
    reportCopy(state, 15);

    for (CatalogImage image :
        List.of(
            state.image(),
            CatalogImages.restored(state.image(), Map.of(FIRST + 4, 1L), nodes(1)),
            CatalogImages.recovered(
                state.image(), List.of(CatalogCopy.newBuilder().setNode(1).build())))) {
      CatalogGroup row = new CatalogState(0, image).group("g0");
      assertEquals(
          List.of(FIRST, FIRST + 1, FIRST + 1, FIRST + 4),
          IntStream.of(10, 11, 15, 16)
              .mapToObj(instance -> Lineage.senderAt(row, instance))
              .toList());
    }
  }

  @Test
  void holdsAreBoundedSurviveALateExpiryAndEndWithARestore() {
    CatalogState state = withGroups(0);
    for (int holder = 0; holder <= HoldCommand.MAX_HOLDS; holder++) {
      assertEquals(
          holder < HoldCommand.MAX_HOLDS ? "" : "UNAVAILABLE",
          HoldCommand.execute(
                  state, MessageHold.newBuilder().setHolder(holder).setMillis(5).build())
              .getRefusal());
    }
    MessageHold expiry = state.messageHolds().get(0L).toBuilder().clearMillis().build();
    HoldCommand.execute(state, MessageHold.newBuilder().setMillis(5).build());
    HoldCommand.execute(state, expiry);
    assertEquals(HoldCommand.MAX_HOLDS, new CatalogState(0, state.image()).messageHolds().size());
    assertEquals(0, CatalogImages.restored(state.image(), Map.of(), nodes(1)).getHoldsCount());
  }
}
