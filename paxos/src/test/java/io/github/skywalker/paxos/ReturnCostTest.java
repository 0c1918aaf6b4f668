package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeMultiset;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the work of three managed nodes with many groups when one of them fails and returns. */
@VirtualTime
final class ReturnCostTest {
  private static final int GROUPS = 240;

  private final Multiset<String> steps = TreeMultiset.create();
  private final Set<Integer> stepped = new TreeSet<>();
  private final Counter[] probes = new Counter[3];
  private final Random random = new Random(1);
  private Duration stepTime = Duration.ZERO;
  private long longestWrite;
  private int openWrites;
  private ManagedCluster cluster;
  private VirtualClient client;

  @TempDir Path directory;

  @BeforeEach
  void start() throws IOException {
    cluster = new ManagedCluster(directory, 3);

    IntStream.range(0, 3).forEach(place -> cluster.worlds.put(place, new HookedWorld()));
    cluster.nodeOptions =
        node ->
            node.lease(Duration.ofSeconds(2))
                .heartbeatPeriod(Duration.ofMillis(400))
                .groupLoops(1)
                .maxContendingGroups(8)
                .learnPeriod(Duration.ofHours(1));
    for (int place = 0; place < 3; place++) {
      start(place);
    }
    cluster.runningNodes().forEach(node -> node.ready().join());
    Wait.seconds(30).until(() -> cluster.catalog(0).layout().nodes().size(), nodes -> nodes == 3);
    client = VirtualClient.connect(cluster.address(0), cluster.address(1), cluster.address(2));
    IntStream.range(0, GROUPS)
        .mapToObj(i -> cluster.catalog(0).createGroup("g" + i, ManagedCluster.TYPE, 3))
        .toList()
        .forEach(CompletableFuture::join);
    writeToAll();
    VirtualBed.pass(Duration.ofSeconds(8));
    steps.clear();
    stepped.clear();
  }

  private Node start(int place) throws IOException {
    cluster.probe = probes[place] = new Counter();
    return cluster.start(place);
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void writesDoNotWaitForTheElectionsOfIdleGroups() {
    stepTime = Duration.ofMillis(1);
    kill();

    writeFor(Duration.ofSeconds(5));

    assertTrue(longestWrite < Duration.ofMillis(300).toNanos(), longestWrite + " ns");
    assertEquals(GROUPS + 1, led(0) + led(1));
    assertSteps(8, "GrantsChanged", 1.2);
  }

  @Test
  void aNodeReturnsWithFewStepsAndGetsMastersOnlyAfterItHasCaughtUp() throws IOException {
    kill();
    writeToAll();
    cluster.stop(2);
    VirtualBed.pass(Duration.ofSeconds(10));
    cluster.worlds.get(2).drops =
        message -> message.hasLearned() && message.getGroup() == Catalog.GROUP + 1;
    CompletableFuture<Void> ready = start(2).ready();
    steps.clear();
    stepTime = Duration.ofNanos(100_000);

    VirtualBed.pass(Duration.ofSeconds(10));
    assertEquals(0, led(2));
    assertSteps(20, "GrantsChanged", 1.5);
    assertSteps(20, "Learn", 1.3); // Some replicas compare their logs with two peers. Rule V1.

    cluster.worlds.get(2).drops = message -> false;
    writeUntil(ready::isDone);
    assertEquals(0, led(2), "readiness does not wait for the balance");
    writeUntil(() -> led(2) >= GROUPS / 3);
    assertTrue(longestWrite < Duration.ofMillis(100).toNanos(), longestWrite + " ns");
  }

  @Test
  void aGrantThatLapsesAndReturnsStepsNoGroupOfOtherMasters() {
    Set<Integer> ofPaused = groupsLedBy(2);
    cluster.worlds.get(2).loses = message -> message.hasHeartbeat() || message.hasGrant();
    VirtualBed.pass(Duration.ofSeconds(3));
    cluster.worlds.get(2).loses = message -> false;
    VirtualBed.pass(Duration.ofSeconds(3));

    assertEquals(Set.of(), Sets.difference(stepped, ofPaused));
  }

  @ParameterizedTest
  @ValueSource(ints = {1_500, 2_100, 20_000})
  void theClusterRecoversFromAPauseAlthoughEachStepIsSlow(int millis) {
    stepTime = Duration.ofMillis(1);
    pause(2, Duration.ofMillis(millis));
    VirtualBed.pass(Duration.ofMillis(millis).plusSeconds(4));

    assertTrue(steps.count("Retire") < GROUPS / 10, "the node has counted as slow: " + steps);
    cluster.runningNodes().forEach(node -> assertTrue(node.health().isReady()));
    assertSteps(20, "GrantsChanged", 1.5);
  }

  /** Checks all steps and those of one kind, for each group on the three nodes together. */
  private void assertSteps(double all, String kind, double ofKind) {
    assertTrue(
        steps.size() <= all * GROUPS && steps.count(kind) <= ofKind * GROUPS, steps::toString);
  }

  private int led(int place) {
    return groupsLedBy(place).size();
  }

  private Set<Integer> groupsLedBy(int place) {
    Node node = cluster.node(place);
    return node.groups().stream()
        .filter(its -> LocalReplica.of(node, its).isMaster())
        .collect(Collectors.toSet());
  }

  private void pause(int place, Duration time) {
    cluster
        .worlds
        .get(place)
        .loopNamed("skywalker-" + cluster.id(place) + "-groups-0")
        .execute(() -> VirtualBed.work(time));
  }

  private void kill() {
    probes[2].isDead = true;
    VirtualBed.current().ports().cut(cluster.node(2).self().port());
  }

  private void writeFor(Duration time) {
    long end = now() + time.toNanos();
    writeUntil(() -> now() > end);
  }

  private void writeUntil(BooleanSupplier ends) {
    while (!ends.getAsBoolean()) {
      long sent = now();
      openWrites++;
      var _ =
          client
              .group("g" + random.nextInt(GROUPS))
              .propose(new byte[100])
              .thenAccept(result -> {
                assertEquals(Status.OK, result.status());
                longestWrite = Math.max(longestWrite, now() - sent);
                openWrites--;
              });
      VirtualBed.pass(Duration.ofMillis(100));
    }
    Wait.seconds(30).until(() -> openWrites, open -> open == 0);
  }

  private static long now() {
    return VirtualBed.current().clock().nanos();
  }

  private void writeToAll() {
    IntStream.range(0, GROUPS)
        .mapToObj(i -> client.group("g" + i).propose(new byte[100]))
        .toList()
        .forEach(result -> assertEquals(Status.OK, result.join().status()));
  }

  private final class Counter implements StepObserver {
    boolean isDead;

    @Override
    public void stepped(int group, Replica replica, Event event, Ready ready) {
      if (isDead) {
        return;
      }
      Object cause = event instanceof Event.Received received ? received.message() : event;
      steps.add(cause.getClass().getSimpleName());
      stepped.add(group);
      VirtualBed.work(stepTime);
    }
  }
}
