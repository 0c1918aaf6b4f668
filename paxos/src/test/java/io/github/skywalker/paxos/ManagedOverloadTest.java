package io.github.skywalker.paxos;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.util.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rules Q16, Q17, with three nodes whose machines take a fixed time for each command, so that the
 * capacity of an apply loop is known.
 */
@Tag("extended")
@VirtualTime
final class ManagedOverloadTest {
  private static final String TYPE = "costly";
  private static final Duration TICK = ofMillis(200);
  private static final int TICKS_PER_SECOND = 5;

  @TempDir Path directory;

  private int masterChanges;

  /** The results of some proposals. */
  private static final class Results {
    final Clock clock = TestBed.current().clock();
    final Map<Status, Integer> counts = new EnumMap<>(Status.class);
    int waiting;
    long longestMillis;

    void propose(GroupHandle group) {
      long start = clock.nanos();
      waiting++;
      group.propose(
          new byte[1],
          ProposeOptions.DEFAULT,
          result -> {
            waiting--;
            counts.merge(result.status(), 1, Integer::sum);
            longestMillis = Math.max(longestMillis, ofNanos(clock.nanos() - start).toMillis());
          });
    }

    Results await() {
      assertTrue(TestBed.current().poll(ofSeconds(30), TICK, () -> waiting == 0));
      return this;
    }

    int count(Status status) {
      return counts.getOrDefault(status, 0);
    }

    @Override
    public String toString() {
      return counts + ", within " + longestMillis + " ms";
    }
  }

  private ManagedCluster start(int capacity, int maxPending) throws IOException {
    ManagedCluster cluster = new ManagedCluster(directory, 3);
    cluster.nodeOptions = node -> node.applyLoops(2);
    cluster.managedOptions =
        managed ->
            managed.groupType(
                TYPE,
                group ->
                    group
                        .machine(execution -> {
                          VirtualBed.work(ofSeconds(1).dividedBy(capacity));
                          return null;
                        })
                        .maxPendingProposals(maxPending)
                        .balanceMaster(false)
                        .onMaster((id, master) -> masterChanges++));
    return cluster.startFirst(3);
  }

  private ManagedCluster start(int capacity) throws IOException {
    return start(capacity, 1 << 16);
  }

  /** Creates a group, and returns the handle with which a client has used it. */
  private static GroupHandle create(ManagedCluster cluster, VirtualClient client, String name) {
    cluster.node(0).group(name).create(TYPE, 3).join();
    GroupHandle group = client.handle(name);
    assertEquals(Status.OK, group.propose(new byte[1]).join().status());
    return group;
  }

  /** Proposes at a rate to some groups together, and runs a task in each tick. */
  private static Results offer(List<GroupHandle> groups, int rate, int seconds, Runnable eachTick) {
    Results results = new Results();
    for (int tick = 0, sent = 0; tick < seconds * TICKS_PER_SECOND; tick++) {
      for (int i = 0; i < rate / TICKS_PER_SECOND; i++) {
        results.propose(groups.get(sent++ % groups.size()));
      }
      eachTick.run();
      VirtualBed.pass(TICK);
    }
    return results;
  }

  /** Returns the proposals that the replicas have taken or refused, with all repetitions. */
  private static long received(ManagedCluster cluster) {
    return cluster.runningNodes().stream()
        .flatMap(node -> node.statistics().proposals().results().values().stream())
        .mapToLong(Long::longValue)
        .sum();
  }

  private void overload(int groups, int capacity) throws IOException {
    try (ManagedCluster cluster = start(capacity);
        VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      // Consecutive groups alternate between the two apply loops. The busy ones share one.
      List<GroupHandle> all =
          IntStream.range(0, 2 * groups).mapToObj(i -> create(cluster, client, "g" + i)).toList();
      List<GroupHandle> busy = IntStream.range(0, groups).mapToObj(i -> all.get(2 * i)).toList();
      GroupHandle quiet = all.get(1);
      VirtualBed.pass(ofSeconds(3));
      masterChanges = 0;
      long receivedBefore = received(cluster);

      Results ofQuiet = new Results();

      Results first = offer(busy, 3 * capacity, 16, () -> ofQuiet.propose(quiet));
      Results steady = offer(busy, 3 * capacity, 4, () -> ofQuiet.propose(quiet));
      cluster.runningNodes().forEach(node -> assertEquals(List.of(), node.health().problems()));
      Results ending = offer(busy, capacity / 2, 1, () -> {});
      Results after = offer(busy, capacity / 2, 1, () -> {}).await();

      assertEquals(List.of(Status.OK, Status.OVERLOADED), List.copyOf(first.counts.keySet()));
      assertTrue(steady.count(Status.OK) >= 4 * capacity * 9 / 10, steady::toString);
      assertTrue(steady.longestMillis < 1_000, steady::toString);
      assertEquals(List.of(Status.OK), List.copyOf(after.counts.keySet()));

      assertEquals(Map.of(Status.OK, 20 * TICKS_PER_SECOND), ofQuiet.counts);
      assertTrue(ofQuiet.longestMillis < 20, ofQuiet::toString);
      assertEquals(0, masterChanges);
      int executed =
          List.of(first, steady, ending, after, ofQuiet).stream()
              .mapToInt(results -> results.count(Status.OK))
              .sum();
      assertEquals(executed, received(cluster) - receivedBefore, "no proposal is repeated");
    }
  }

  @Test
  void aSlowGroupKeepsItsRateAndAShortQueueAtThreeTimesItsCapacity() throws IOException {
    overload(1, 1_000);
  }

  @Test
  void manyGroupsKeepTheirRateAndShortQueuesAtThreeTimesTheirCapacity() throws IOException {
    overload(64, 4_000);
  }

  @Test
  void aBurstThatCanEndWithinItsTimeoutIsAdmittedWhole() throws IOException {
    try (ManagedCluster cluster = start(1_000);
        VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      List<GroupHandle> group = List.of(create(cluster, client, "a"));
      var _ = offer(group, 20, 2, () -> {}).await();

      assertEquals(Map.of(Status.OK, 12_000), offer(group, 3_000, 4, () -> {}).await().counts);
    }
  }

  @Test
  void proposalsWaitThroughAnElection() throws IOException {
    try (ManagedCluster cluster = start(1_000);
        VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      List<GroupHandle> group = List.of(create(cluster, client, "a"));
      var _ = offer(group, 500, 2, () -> {});

      cluster.stop(1);
      cluster.stop(2);
      Results meanwhile = offer(group, 500, 4, () -> {});
      cluster.start(1);
      Results after = offer(group, 500, 5, () -> {});

      assertEquals(Map.of(Status.OK, 2_000), meanwhile.await().counts);
      assertEquals(Map.of(Status.OK, 2_500), after.await().counts);
    }
  }

  @Test
  void aFullReplicaGetsNoProposalAgainThatItHasTaken() throws IOException {
    try (ManagedCluster cluster = start(1_000, 100);
        VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      List<GroupHandle> group = List.of(create(cluster, client, "a"));
      VirtualBed.pass(ofSeconds(5)); // The first reports of the nodes to the catalog would count.
      long before = taken(cluster);

      assertEquals(Map.of(Status.OK, 3_000), offer(group, 3_000, 1, () -> {}).await().counts);

      assertEquals(3_000, taken(cluster) - before);
    }
  }

  private static long taken(ManagedCluster cluster) {
    return cluster.runningNodes().stream()
        .mapToLong(node -> node.statistics().proposals().results().getOrDefault(Status.OK, 0L))
        .sum();
  }

  /** Proposes while there is room, as the Javadoc of {@link GroupHandle#hasRoom} shows. */
  private static void load(GroupHandle group, Results results, int count) {
    int left = count;
    for (; left > 0 && group.hasRoom(); left--) {
      results.propose(group);
    }
    int rest = left;
    if (rest > 0) {
      var _ = group.awaitRoom().thenRun(() -> load(group, results, rest));
    }
  }

  @Test
  void callersThatWaitForRoomShareTheRateOfTheGroupWithoutARefusal() throws IOException {
    try (ManagedCluster cluster = start(1_000);
        VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      GroupHandle ofClient = create(cluster, client, "a");
      for (GroupHandle group : List.of(ofClient, cluster.node(1).group("a"))) {
        List<Results> loaders = List.of(new Results(), new Results());
        loaders.forEach(results -> load(group, results, 6_000));

        VirtualBed.pass(ofSeconds(6));
        loaders.forEach(results -> assertTrue(results.count(Status.OK) > 1_000, loaders::toString));
        VirtualBed.pass(ofSeconds(7));

        for (Results results : loaders) {
          assertEquals(Map.of(Status.OK, 6_000), results.counts);
          assertTrue(results.longestMillis < 1_000, results::toString);
        }
      }
    }
  }

  @Test
  void theStatisticsOfANodeCountTheProposalsThatItRefusesAsASender() throws IOException {
    try (ManagedCluster cluster = start(10, 20)) {
      GroupHandle group = cluster.node(0).group("a");
      group.create(TYPE, 3).join();
      cluster.awaitSettled(0, layout -> true);
      Results results = new Results();

      for (int i = 0; i < 50; i++) {
        results.propose(group);
      }

      assertEquals(30, results.await().count(Status.OVERLOADED));
      assertEquals(30, cluster.node(0).statistics().proposals().results().get(Status.OVERLOADED));
    }
  }
}
