package io.github.skywalker.paxos.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Node 1 of four has been down for a minute. */
final class AbsencesTest {
  private static final long NOW = 1_000_000;

  private final List<Layout.Group> groups = new ArrayList<>();
  private Optional<Duration> left = Optional.of(Duration.ofMinutes(4));

  /** The first group is the catalog. */
  private void addGroup(Optional<Layout.Move> move, int... members) {
    List<Layout.Replica> replicas =
        IntStream.of(members).mapToObj(id -> new Layout.Replica(id, id != 1, 0)).toList();
    int id = Catalog.GROUP + groups.size();
    groups.add(
        new Layout.Group(
            id,
            "group-" + id,
            "type",
            members.length,
            replicas,
            0,
            move,
            0,
            false,
            Optional.empty()));
  }

  private void addGroup(int... members) {
    addGroup(Optional.empty(), members);
  }

  private Layout.Host host(int id) {
    Optional<Layout.Absence> absence =
        id == 1
            ? Optional.of(new Layout.Absence(Duration.ofMinutes(1), left, false))
            : Optional.empty();
    return new Layout.Host(
        new Member(id, "db" + id, 7001),
        "a",
        Layout.State.ACTIVE,
        id != 1,
        groups.size(),
        Optional.empty(),
        false,
        absence);
  }

  private Map<String, Object> json(int node) {
    List<Layout.Host> hosts = IntStream.rangeClosed(1, 4).mapToObj(this::host).toList();
    return Absences.json(
        new Layout("cluster", hosts, groups, false, List.of(), List.of()), node, NOW);
  }

  @Test
  void eachReplicaThatCannotBeReplacedIsCountedForItsOwnReason() {
    addGroup(1, 2, 3);
    addGroup(1);
    addGroup(1, 2);
    addGroup(1, 2, 3, 4);
    addGroup(2, 3, 4);

    assertEquals(
        Map.of(
            "downSince",
            NOW - 60_000,
            "mayBeOlder",
            false,
            "replacedAt",
            NOW + 240_000,
            "replicas",
            4,
            "notReplaced",
            Map.of("a group needs a majority for that", 2, "no spare node is running", 1)),
        json(1));
    assertEquals(Map.of(), json(2));
  }

  @Test
  void aReplicaWhoseSuccessorIsAMemberAlreadyNeedsNoSpareNode() {
    addGroup(2, 3, 4);
    addGroup(Optional.of(new Layout.Move(1, 4, 0, 0)), 1, 2, 3, 4);

    assertEquals(Map.of(), json(1).get("notReplaced"));
  }

  @Test
  void noReplicaIsReplacedWithoutTheCatalog() {
    addGroup(1, 2);
    addGroup(1, 2, 3);

    assertEquals(Map.of("the catalog has no majority", 2), json(1).get("notReplaced"));
  }

  @Test
  void noReplicaIsReplacedWhileTooManyNodesAreDown() {
    addGroup(1, 2, 3);
    left = Optional.empty();

    assertEquals(Map.of("too many nodes are down", 1), json(1).get("notReplaced"));
  }
}
