package io.github.skywalker.paxos.managed.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.DiskUse;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The order of moves while the nodes 1 to 3 of six close. Rules G4, G25. */
final class DangerOrderTest {
  private static final long LARGE = 1L << 30;

  private final List<CatalogGroup.Builder> groups = new ArrayList<>();
  private boolean reportsDisks = true;

  private Placement.Site site(int id) {
    CatalogNode.Builder node = CatalogNode.newBuilder();
    node.getMemberBuilder().setNode(id);
    node.setDeparture(id <= 3 ? CatalogNode.Departure.LEAVING : CatalogNode.Departure.STAYS);
    if (reportsDisks) {
      node.setDisk(DiskUse.newBuilder().setCapacityBytes(1L << 40).setFreeBytes(1L << 40));
    }
    return Placement.Site.of(node.build(), true, id <= 3);
  }

  private CatalogGroup.Builder add(long bytes, Integer... members) {
    CatalogGroup.Builder group =
        CatalogGroup.newBuilder()
            .setId(Catalog.GROUP + 1 + groups.size())
            .setReplicas(members.length)
            .addAllMembers(List.of(members));
    if (bytes > 0) {
      group.getSizeBuilder().setBytes(bytes).setPeakBytes(bytes);
    }
    groups.add(group);
    return group;
  }

  private static CatalogMove begin(CatalogGroup.Builder group, int from, int to) {
    return group.getMoveBuilder().setGroup(group.getId()).setFrom(from).setTo(to).build();
  }

  private Placement.Plan plan(MoveLimits limits) {
    return Placement.plan(
        IntStream.rangeClosed(1, 6).mapToObj(this::site).toList(),
        groups.stream().map(CatalogGroup.Builder::build).toList(),
        group -> true,
        (node, group) -> true,
        new NoSetbacks(),
        limits);
  }

  private List<Integer> startedGroups(MoveLimits limits) {
    return plan(limits).started().stream().map(CatalogMove::getGroup).toList();
  }

  @Test
  void lastStatesMoveFirstAndThenLastMajorities() {
    int safe = add(0, 1, 4, 5).getId();
    int majority = add(0, 1, 2, 4).getId();
    int state = add(0, 1, 2, 3).getId();
    assertEquals(List.of(state, majority, safe), startedGroups(new MoveLimits(8, 8)));
  }

  @Test
  void theCatalogIsAsUrgentAsALastState() {
    int majority = add(0, 1, 2, 4).getId();
    add(0, 1, 4, 5).setId(Catalog.GROUP);
    assertEquals(List.of(Catalog.GROUP, majority), startedGroups(new MoveLimits(8, 8)));
  }

  @Test
  void aSafeGroupTakesNoPlaceOnATargetForWhichALastStateWaits() {
    begin(add(LARGE, 1), 1, 4);
    begin(add(LARGE, 2, 5, 6), 2, 4);
    add(LARGE, 3, 4, 6);
    add(LARGE, 4);
    add(LARGE, 6);
    assertEquals(1, startedGroups(new MoveLimits(1, 1)).size());

    add(LARGE, 1); // Its source is busy, and its target is the empty node 5.
    assertEquals(List.of(), startedGroups(new MoveLimits(1, 1)));
  }

  @Test
  void aLastStateDisplacesTheLongCopyOfASafeGroupButNoOtherLastState() {
    CatalogMove safe = begin(add(LARGE, 1, 4, 5), 1, 6);
    begin(add(LARGE, 1), 1, 5);
    assertEquals(List.of(), plan(new MoveLimits(2, 2)).displaced());

    add(LARGE, 1);
    add(LARGE, 1);
    assertEquals(List.of(safe), plan(new MoveLimits(2, 2)).displaced());
  }

  @Test
  void onlyGroupsThatAreKnownToBeTinyGetTheFurtherPlaces() {
    MoveLimits limits = new MoveLimits(2, 10);
    IntStream.range(0, 20).forEach(i -> add(LARGE, 1));
    assertEquals(2, startedGroups(limits).size());

    IntStream.range(0, 20).forEach(i -> add(0, 1));
    assertEquals(10, startedGroups(limits).size());

    reportsDisks = false;
    assertEquals(2, startedGroups(limits).size());
  }
}
