package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl.GroupSelection;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counts the groups that three nodes visit, in their work lists and in scans of the open groups or
 * of the catalog.
 */
@VirtualTime
@Tag("extended")
final class WorkListCostTest {

  /** The numbers of groups that were visited for each activity, with the catalog. */
  private record Costs(int idleMinute, int creation, int proposal, int probe) {}

  private final Map<Integer, Set<String>> visited = new TreeMap<>();
  private final List<String> missed = new ArrayList<>();

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {100, 2_000})
  void theVisitedGroupsDoNotDependOnTheirNumber(int groups) throws IOException {
    try (ManagedCluster cluster = start();
        VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      create(cluster, groups);
      VirtualBed.pass(Duration.ofSeconds(70)); // Includes the first check of the immutable files.
      probe(cluster);
      probe(cluster);

      Runnable proposal =
          () -> assertEquals(Status.OK, client.group("g7").propose(new byte[1]).join().status());
      Runnable creation =
          () -> cluster.catalog(0).createGroup("new", ManagedCluster.TYPE, 3).join();
      Costs costs =
          new Costs(
              count(cluster, () -> VirtualBed.pass(Duration.ofMinutes(1))),
              count(cluster, creation),
              count(cluster, proposal),
              count(cluster, () -> probe(cluster)));

      assertEquals(new Costs(1, 2, 1, 1), costs);
      assertEquals(List.of(), missed);
    }
  }

  @Test
  void aBurstOfCreationsSharesInstancesAndNeedsNoHandOver() throws IOException {
    try (ManagedCluster cluster = start()) {
      long before = LocalReplica.of(cluster.node(0), Catalog.GROUP).report().chosenUpTo();
      create(cluster, 600);
      VirtualBed.pass(Duration.ofSeconds(20));

      assertTrue(
          LocalReplica.of(cluster.node(0), Catalog.GROUP).report().chosenUpTo() - before < 30);
      Map<Integer, Long> led =
          cluster.catalog(0).layout().groups().stream()
              .filter(group -> group.id() != Catalog.GROUP)
              .collect(Collectors.groupingBy(Layout.Group::master, Collectors.counting()));
      assertEquals(Map.of(cluster.id(0), 200L, cluster.id(1), 200L, cluster.id(2), 200L), led);
      for (int id : cluster.node(0).groups().tailSet(Catalog.GROUP + 1)) {
        assertEquals(
            1,
            LocalReplica.of(cluster.node(0), id).report().chosenUpTo(),
            "masters of group " + id);
      }
    }
  }

  @Test
  void theOverviewHasOnlyTheCatalogAndTheGroupsThatLackAReplica() throws IOException {
    try (ManagedCluster cluster = start()) {
      create(cluster, 3);
      VirtualBed.pass(Duration.ofSeconds(5));
      Catalog catalog = cluster.catalog(0);
      assertEquals(
          List.of(Catalog.GROUP),
          catalog.overview().groups().stream().map(Layout.Group::id).toList());
      assertEquals(catalog.layout().nodes(), catalog.overview().nodes());
      assertEquals(Optional.of("g1"), catalog.nameOf(catalog.findGroup("g1").join()));

      cluster.stop(2);
      VirtualBed.pass(Duration.ofSeconds(5));
      assertEquals(catalog.layout(), catalog.overview());
    }
  }

  @Test
  void theSumsOfAnExcerptFollowCreationsDeletionsAndElections() throws IOException {
    try (ManagedCluster cluster = start()) {
      Catalog catalog = cluster.catalog(0);
      List<Runnable> changes =
          List.of(
              () -> {},
              () -> create(cluster, 12),
              () -> catalog.deleteGroup("g3").join(),
              () -> cluster.stop(2));
      for (Runnable change : changes) {
        change.run();
        VirtualBed.pass(Duration.ofSeconds(10));
        Layout.Excerpt whole = Layout.Excerpt.of(catalog.layout());
        Layout.Excerpt some = catalog.excerpt(4);
        assertEquals(whole.groups(), some.groups());
        assertEquals(whole.masters(), some.masters());
        int shown = Math.min(whole.groups(), Math.max(4, catalog.overview().groups().size()));
        assertEquals(whole.layout().groups().subList(0, shown), some.layout().groups());
        assertEquals(
            whole.layout().groups().stream().skip(1).map(Layout.Group::name).sorted().toList(),
            catalog.namesOf(ManagedCluster.TYPE));
      }
      assertEquals(List.of(), missed);
    }
  }

  @Test
  void theControllersHearOfAWriteOnlyWhenAPeerBeginsToLag() throws IOException {
    try (ManagedCluster cluster = start();
        VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      int group = cluster.catalog(0).createGroup("g", ManagedCluster.TYPE, 3).join();
      VirtualBed.pass(Duration.ofSeconds(5));
      int peer = cluster.id(2);
      cluster.stop(2);
      VirtualBed.pass(Duration.ofSeconds(10));
      LongPredicate isHeardAtLag =
          lag -> {
            visited.clear();
            long known = LocalReplica.of(cluster.node(0), group).report().peers().get(peer);
            while (LocalReplica.of(cluster.node(0), group).report().chosenUpTo() - known < lag) {
              assertEquals(Status.OK, client.group("g").propose(new byte[1]).join().status());
              VirtualBed.pass(Duration.ofMillis(10)); // The other member learns the value.
            }
            VirtualBed.pass(Duration.ofSeconds(3));
            assertEquals(0, cluster.node(0).statistics().groups().unavailable());
            return visited.getOrDefault(group, Set.of()).contains("statistics");
          };

      var _ = isHeardAtLag.test(Replica.NEAR_INSTANCES - 1);
      assertFalse(isHeardAtLag.test(Replica.NEAR_INSTANCES));
      assertTrue(isHeardAtLag.test(Replica.NEAR_INSTANCES + 1));
    }
  }

  private ManagedCluster start() throws IOException {
    ManagedCluster cluster = new ManagedCluster(directory, 3);
    cluster.probe =
        new StepObserver() {
          @Override
          public void visited(String list, int group) {
            visited.computeIfAbsent(group, none -> new TreeSet<>()).add(list);
          }

          @Override
          public void missed(String list, int group) {
            missed.add(list + " " + group);
          }
        };
    for (int place = 0; place < 3; place++) {
      cluster.worlds.put(place, new HookedWorld());
    }
    cluster.nodeOptions = node -> node.heartbeatPeriod(Duration.ofMillis(200));
    return cluster.startFirst(3);
  }

  private static void create(ManagedCluster cluster, int groups) {
    IntStream.range(0, groups)
        .mapToObj(i -> cluster.catalog(0).createGroup("g" + i, ManagedCluster.TYPE, 3))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Makes the calls of the probes, of the metrics, and of the first screen of the admin page. */
  private static void probe(ManagedCluster cluster) {
    for (int place = 0; place < 3; place++) {
      Node node = cluster.node(place);
      assertTrue(node.health().isReady());
      assertEquals(0, node.statistics().groups().unavailable());
      assertEquals(3, node.control().catalog().overview().nodes().size());
      assertEquals(3, node.control().catalog().excerpt(1).masters().size());
      assertEquals(List.of(), node.control().catalog().namesOf("coordination"));
      for (Member other : node.control().nodes()) {
        assertTrue(node.control().report(other.nodeId(), GroupSelection.NONE).join().isReady());
      }
    }
  }

  /** Counts the groups that are visited for an activity, until all its effects have ended. */
  private int count(ManagedCluster cluster, Runnable activity) {
    visited.clear();
    activity.run();
    VirtualBed.pass(Duration.ofSeconds(15));
    probe(cluster);
    assertTrue(
        visited.size() <= 2,
        () -> visited.size() + " groups: " + visited.values().stream().distinct().toList());
    return visited.size();
  }
}
