package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the work of managed nodes that create groups, and write once to each. Rule N10. */
@VirtualTime
final class CreationCostTest {
  private static final int GROUPS = 36;

  private final Multiset<String> steps = TreeMultiset.create();
  private final Multiset<String> visits = TreeMultiset.create();
  private final List<String> missed = new ArrayList<>();
  private final List<Runnable> heldOpenings = new ArrayList<>();
  private Duration lease = Duration.ofSeconds(1);
  private Set<Integer> witnesses = Set.of();
  private IntUnaryOperator priorities = place -> 1;
  private ManagedCluster cluster;
  @TempDir Path directory;

  @AfterEach
  void stop() {
    releaseOpenings();
    cluster.close();
    assertEquals(List.of(), missed);
  }

  @Test
  void aCreationTakesOneElectionAndNoTimer() throws IOException {
    start(3);

    awaitAll(createAndWrite(GROUPS));
    settle();

    assertEquals(List.of(12, 12, 12), mastersByPlace());
    assertOneElectionForEachGroup();
    assertEquals(3 * GROUPS, steps.count("Tick"), "only the start of each replica: " + steps);
    assertTrue(steps.size() <= 48 * GROUPS, steps.toString());
    assertTrue(visits.size() <= 70 * GROUPS, visits.toString());
  }

  @Test
  void theFoundersWithTheHighestPriorityAreTheFirstMasters() throws IOException {
    priorities = place -> place == 0 ? 1 : 5;
    start(3);

    awaitAll(createAndWrite(GROUPS));
    settle();

    assertEquals(List.of(0, 18, 18), mastersByPlace());
    assertOneElectionForEachGroup();
  }

  @Test
  void theFoundersAgreeAlsoBeforeTheirNextHeartbeat() throws IOException {
    lease = Duration.ofSeconds(5);
    found(3);

    awaitAll(createAndWrite(GROUPS));
    settle();

    assertEquals(List.of(12, 12, 12), mastersByPlace());
    assertOneElectionForEachGroup();
  }

  @Test
  void aWitnessHasNoTurn() throws IOException {
    witnesses = Set.of(2);
    start(3);

    awaitAll(createAndWrite(GROUPS));
    settle();

    assertEquals(List.of(18, 18, 0), mastersByPlace());
    assertOneElectionForEachGroup();
  }

  @Test
  void theFoundersWaitForAFirstMasterThatOpensItsGroupsLate() throws IOException {
    start(3);
    holdOpenings();

    var results = createAndWrite(GROUPS);
    VirtualBed.pass(lease.multipliedBy(3).dividedBy(4));
    releaseOpenings();
    awaitAll(results);
    settle();

    assertEquals(List.of(12, 12, 12), mastersByPlace());
    assertEquals(0, steps.count("Retire"), steps.toString());
  }

  @Test
  void theFoundersWaitForALeaseAtMost() throws IOException {
    start(3);
    holdOpenings();

    var results = createAndWrite(GROUPS);
    VirtualBed.pass(lease.multipliedBy(2));

    assertTrue(results.stream().allMatch(CompletableFuture::isDone));
    awaitAll(results);
  }

  @Test
  void theFoundersStopWaitingForAFirstMasterThatStops() throws IOException {
    start(3);
    holdOpenings();
    var results = createAndWrite(GROUPS);
    VirtualBed.pass(lease.dividedBy(10));
    assertFalse(results.stream().allMatch(CompletableFuture::isDone));

    cluster.worlds.get(2).loses = message -> message.getGroup() > Catalog.GROUP;
    releaseOpenings();
    cluster.stop(2);
    VirtualBed.pass(lease.multipliedBy(6).dividedBy(10));

    assertTrue(results.stream().allMatch(CompletableFuture::isDone));
    awaitAll(results);
  }

  @Test
  void aFounderThatIsDownHasNoTurn() throws IOException {
    start(3);
    cluster.stop(2);
    settle();
    steps.clear();

    awaitAll(createAndWrite(GROUPS));
    settle();

    assertEquals(List.of(18, 18), mastersByPlace());
    assertEquals(GROUPS, steps.count("Canvass"), steps.toString());
  }

  @Test
  @Tag("extended")
  void fewGroupsOfALargerClusterAreHandedOver() throws IOException {
    start(9);

    awaitAll(createAndWrite(270));
    settle();

    assertTrue(steps.count("Retire") <= 270 / 10, steps.toString());
  }

  private void start(int nodes) throws IOException {
    found(nodes);
    settle();
    List.of(steps, visits).forEach(Multiset::clear);
  }

  private void found(int nodes) throws IOException {
    cluster = new ManagedCluster(directory, nodes);
    cluster.probe = new Counter();
    cluster.witnesses = witnesses;
    for (int place = 0; place < nodes; place++) {
      int priority = priorities.applyAsInt(place);
      cluster.worlds.put(place, new HookedWorld());
      cluster.nodeOptions =
          node ->
              node.lease(lease)
                  .heartbeatPeriod(lease.dividedBy(5))
                  .learnPeriod(Duration.ofHours(1))
                  .masterPriority(priority);
      cluster.start(place);
    }
    cluster.runningNodes().forEach(node -> node.ready().join());
  }

  /** Lets the balancer hand over the groups that it wants elsewhere. */
  private void settle() {
    VirtualBed.pass(lease.multipliedBy(6));
  }

  private void holdOpenings() {
    cluster.worlds.get(2).diverts =
        (loop, task) -> loop.contains("group-types") && heldOpenings.add(task);
  }

  private void releaseOpenings() {
    cluster.worlds.get(2).diverts = (loop, task) -> false;
    heldOpenings.forEach(Runnable::run);
    heldOpenings.clear();
  }

  private List<CompletableFuture<ProposeResult>> createAndWrite(int groups) {
    return IntStream.range(0, groups)
        .mapToObj(i -> createAndWrite(cluster.node(0).group("g" + i)))
        .toList();
  }

  private static CompletableFuture<ProposeResult> createAndWrite(GroupHandle group) {
    return group.create(TYPE, 3).thenCompose(id -> group.propose(new byte[100]));
  }

  private static void awaitAll(List<CompletableFuture<ProposeResult>> results) {
    results.forEach(result -> assertEquals(Status.OK, result.join().status()));
  }

  private List<Integer> mastersByPlace() {
    List<Integer> masters =
        cluster.catalog(0).layout().groups().stream()
            .filter(group -> group.id() != Catalog.GROUP)
            .map(group -> group.master())
            .toList();
    return cluster.runningNodes().stream()
        .map(node -> Collections.frequency(masters, node.self().nodeId()))
        .toList();
  }

  private void assertOneElectionForEachGroup() {
    assertEquals(2 * GROUPS, steps.count("Canvass"), steps.toString());
    assertEquals(2 * GROUPS, steps.count("Prepare"), steps.toString());
  }

  private final class Counter implements StepObserver {
    @Override
    public void stepped(int group, Replica replica, Event event, Ready ready) {
      Object cause = event instanceof Event.Received received ? received.message() : event;
      if (group != Catalog.GROUP) {
        steps.add(cause.getClass().getSimpleName());
      }
    }

    @Override
    public void visited(String list, int group) {
      if (group != Catalog.GROUP) {
        visits.add(list);
      }
    }

    @Override
    public void missed(String list, int group) {
      missed.add(list + " " + group);
    }
  }
}
