package io.github.skywalker.paxos.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.reflect.Reflection;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** The operations on layouts and nodes that a real cluster has only for a moment. */
class ManagedOperationsTest {

  private static Layout.Host host(int id, String name, Layout.State state, int replicas) {
    return new Layout.Host(
        new Member(id, name, 7001),
        "a",
        state,
        state != Layout.State.LOST,
        replicas,
        Optional.empty(),
        false,
        Optional.empty());
  }

  private static Catalog catalog(Layout layout) {
    return Reflection.newProxy(Catalog.class, (proxy, method, arguments) -> layout);
  }

  @Test
  void anAddressNamesTheSuccessorOfALostNode() {
    Catalog catalog =
        catalog(
            new Layout(
                "c",
                List.of(
                    host(1, "db1", Layout.State.LOST, 1), host(2, "db1", Layout.State.ACTIVE, 0)),
                List.of(),
                false,
                List.of(),
                List.of()));
    IntFunction<CompletableFuture<Void>> call = id -> CompletableFuture.completedFuture(null);

    assertEquals(2, CatalogEffects.onNode(catalog, "DB1:7001", call).join().number("node"));
    String refusal =
        assertThrows(NodeException.class, () -> CatalogEffects.onNode(catalog, "1", call))
            .getMessage();
    assertTrue(refusal.startsWith("Node 1 is lost"), refusal);
  }

  @Test
  void aDrainWaitsForAGroupWithoutAMajority() {
    Layout.Group group =
        new Layout.Group(
            Catalog.GROUP + 1,
            "g",
            "t",
            1,
            List.of(new Layout.Replica(1, false, 0)),
            0,
            Optional.empty(),
            0,
            false,
            Optional.empty());
    List<Layout.Host> hosts =
        List.of(host(1, "db1", Layout.State.DRAINING, 1), host(2, "db2", Layout.State.ACTIVE, 0));

    Row draining =
        new LayoutRows(new Layout("c", hosts, List.of(group), false, List.of(), List.of()))
            .nodes()
            .get(0);

    assertEquals("false", draining.text("stuck"));
    assertEquals("the groups of 1 of the replicas have no majority", draining.text("obstacle"));
  }

  @Test
  void aNodeThatHasNotJoinedGivesTheReason() {
    Catalog catalog =
        catalog(
            new Layout(
                "", List.of(), List.of(), false, List.of("db2:7001 does not answer"), List.of()));
    Node node = node(new TreeSet<>(), catalog);

    CompletableFuture<List<Row>> rows =
        new Request(Operations.named("zones"), List.of(), 0).runOn(node);

    String refusal = Request.reason(assertThrows(CompletionException.class, rows::join));
    assertTrue(refusal.contains("db2:7001 does not answer"), refusal);
  }

  @Test
  void aGroupThatLeavesTheNodeDuringAReportIsLeftOut() {
    SortedSet<Integer> open = new TreeSet<>(List.of(1, 2, 3));
    Node node =
        node(open, catalog(new Layout("c", List.of(), List.of(), false, List.of(), List.of())));

    assertEquals(
        List.of(1, 3),
        Effects.ofEachGroup(
            node,
            group -> {
              open.remove(2);
              return open.contains(group) ? group : notOpen();
            }));
    assertThrows(NodeException.class, () -> Effects.ofEachGroup(node, group -> notOpen()));
  }

  private static int notOpen() {
    throw new NodeException(Status.INVALID_NODE, "not open");
  }

  private static Node node(SortedSet<Integer> groups, Catalog catalog) {
    ClusterControl control =
        Reflection.newProxy(ClusterControl.class, (proxy, method, arguments) -> catalog);
    return Reflection.newProxy(
        Node.class,
        (proxy, method, arguments) ->
            method.getName().equals("groups") ? new TreeSet<>(groups) : control);
  }
}
