package io.github.skywalker.paxos.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The problems of a managed cluster whose groups are on the nodes 1 to 3. */
final class ProblemTest {
  private static List<Problem> problems(int nodes, int down) {
    return problems(nodes, down, down);
  }

  /** The first nodes are down, and the first members do not vote. */
  private static List<Problem> problems(int nodes, int down, int notVoting) {
    List<Layout.Host> hosts =
        IntStream.rangeClosed(1, nodes)
            .mapToObj(id ->
                new Layout.Host(
                    new Member(id, "db" + (11 - id), 7001),
                    "a",
                    Layout.State.ACTIVE,
                    id > down,
                    1,
                    Optional.empty(),
                    false,
                    Optional.empty()))
            .toList();
    List<Layout.Replica> replicas =
        IntStream.rangeClosed(1, 3)
            .mapToObj(id -> new Layout.Replica(id, id > notVoting, 0))
            .toList();
    List<Layout.Group> groups = new ArrayList<>();
    for (String name : List.of("", "zeta", "tenant-10", "tenant-2", "beta", "Alpha")) {
      groups.add(
          new Layout.Group(
              Catalog.GROUP + groups.size(),
              name,
              "type",
              3,
              replicas,
              0,
              Optional.empty(),
              0,
              false,
              Optional.empty()));
    }
    return Problem.of(new Layout("cluster", hosts, groups, false, List.of(), List.of()), Set.of());
  }

  @Test
  void groupsAndNodesAreOrderedByName() {
    List<Problem> problems = problems(3, 2);
    assertEquals("Alpha, beta, tenant-2, tenant-10, the catalog, …", problems.get(0).reason());
    assertEquals("db9:7001, db10:7001", problems.get(1).reason());
    assertEquals(List.of(2, 1), problems.get(1).downNodes());
  }

  @Test
  void aStartIsAdvisedForAGroupWithoutAMajorityOnlyIfAMemberIsDown() {
    assertTrue(problems(3, 2).get(0).advice().startsWith("Start the members"));
    assertTrue(problems(3, 0, 3).get(0).advice().startsWith("All members run"));
  }

  @Test
  void theRiskOfAFurtherFailureIsStatedWhileTheGroupsHaveAMajority() {
    assertEquals("One more failure stops 6 groups.", problems(3, 1).get(1).title());
    assertTrue(problems(3, 2).stream().noneMatch(each -> each.title().startsWith("One more")));
    assertEquals(List.of(), problems(3, 0));
  }

  @Test
  void aDrainIsAdvisedOnlyWithASpareNodeAndAMajorityOfTheCatalog() {
    assertTrue(problems(4, 1).get(0).advice().contains("or drain it"));
    assertTrue(problems(3, 1).get(0).advice().contains("add a node"));
    assertTrue(problems(5, 2).get(1).advice().contains("until the catalog has a majority"));
  }
}
