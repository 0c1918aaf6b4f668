package io.github.skywalker.paxos;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.ApplyQueue;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.core.HeldInstances;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The memory of a node does not grow with its clients and groups. Rules E11, O4, Q4, Q5. */
@Tag("extended")
@VirtualTime
final class NodeBoundsTest {
  private static final int LARGE_VALUE_BYTES = 800_000;

  /** The bound of a start for replayed values, and that for votes. */
  private static final long START_BYTES = 16 << 20;

  @TempDir Path directory;
  private ManagedCluster cluster;

  @BeforeEach
  void create() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.groupOptions = group -> group.balanceMaster(false);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private int createGroup(String name, String type) {
    return cluster.catalog(0).createGroup(name, type, 3).join();
  }

  private Group replica(int place, int group) {
    return TestBed.current().inside(cluster.node(place)).groups.find(group);
  }

  private VirtualClient writeOnce(String group) {
    VirtualClient client = VirtualClient.connect(cluster.address(0));
    assertEquals(Status.OK, client.group(group).propose(new byte[1]).join().status());
    return client;
  }

  private List<Integer> sessions(int group) {
    return Stream.of(0, 1, 2)
        .map(place -> replica(place, group).applier().pipeline().sessions())
        .toList();
  }

  private static void pass(Duration time) {
    TestBed.current().poll(time, time, () -> false);
  }

  private static void await(BooleanSupplier condition) {
    assertTrue(TestBed.current().poll(ofMinutes(1), Duration.ofMillis(10), condition));
  }

  @Test
  void closedClientsEndTheirSessionsWithoutFurtherInstances() throws IOException {
    cluster.startFirst(3);
    int group = createGroup("jobs", ManagedCluster.TYPE);
    writeOnce("jobs").close();
    pass(ofSeconds(1));
    long before = replica(0, group).view().chosenUpTo();

    for (int job = 0; job < 50; job++) {
      writeOnce("jobs").close();
    }
    pass(ofSeconds(1));

    assertEquals(List.of(1, 1, 1), sessions(group), "the last end waits for a proposal");
    assertEquals(before + 2 * 50, replica(0, group).view().chosenUpTo());
  }

  @Test
  void manyClientsThatCloseTogetherShareTheirInstances() throws IOException {
    cluster.managedOptions = managed -> managed.maxClients(100);
    cluster.startFirst(3);
    int group = createGroup("jobs", ManagedCluster.TYPE);
    List<VirtualClient> clients = Stream.generate(() -> writeOnce("jobs")).limit(70).toList();
    pass(ofSeconds(1));
    long before = replica(0, group).view().chosenUpTo();

    clients.forEach(VirtualClient::close);
    pass(ofSeconds(1));

    // The 64th end wakes the group, which also takes those that arrive until its step.
    assertTrue(sessions(group).stream().allMatch(left -> left <= 6), sessions(group)::toString);
    assertEquals(before + 1, replica(0, group).view().chosenUpTo());
  }

  @Test
  void anIdleGroupEndsAllSessionsWithOneValueAlsoAfterARestart() throws IOException {
    cluster.managedOptions = managed -> managed.maxClients(100);
    cluster.startFirst(3);
    int group = createGroup("jobs", ManagedCluster.TYPE);
    List<VirtualClient> silent = Stream.generate(() -> writeOnce("jobs")).limit(20).toList();
    for (int place = 0; place < 3; place++) {
      cluster.stop(place);
      cluster.start(place).ready().join();
    }
    pass(ofMinutes(8));
    assertEquals(List.of(20, 20, 20), sessions(group));
    long before = replica(0, group).view().chosenUpTo();

    pass(ofMinutes(3));
    assertEquals(List.of(0, 0, 0), sessions(group));
    long after = replica(0, group).view().chosenUpTo();
    assertTrue(after <= before + 2, "one value for the first session, and one for all others");
    pass(ofMinutes(11));
    assertEquals(after, replica(0, group).view().chosenUpTo());

    assertEquals(Status.OK, silent.get(0).group("jobs").propose(new byte[1]).join().status());
    silent.forEach(VirtualClient::close);
  }

  @Test
  void slowMachinesOfManyGroupsKeepTheBoundOfTheirNode() throws IOException {
    int bound = 256 << 10;
    int valueBytes = 32 << 10;
    cluster.nodeOptions = node -> node.maxUnappliedBytes(bound);
    cluster.managedOptions =
        managed -> managed.groupType("slow", group -> group.machine(NodeBoundsTest::work));
    cluster.startFirst(3);
    List<Integer> groups =
        IntStream.range(0, 40).mapToObj(i -> createGroup("g" + i, "slow")).toList();
    cluster.awaitSettled(0, layout -> true);
    pass(ofSeconds(1));
    List<Status> results = new ArrayList<>();
    long[] most = new long[2];

    try (VirtualClient client = VirtualClient.connect(ofMinutes(1), cluster.address(0))) {
      for (int i = 0; i < 4 * groups.size(); i++) {
        var _ =
            client
                .group("g" + i % groups.size())
                .propose(new byte[valueBytes])
                .thenAccept(result -> results.add(result.status()));
      }
      await(() -> {
        List<Applier> all = groups.stream().map(id -> replica(0, id).applier()).toList();
        most[0] =
            Math.max(
                most[0], all.stream().map(Applier::queue).mapToLong(ApplyQueue::heldBytes).sum());
        most[1] =
            Math.max(
                most[1],
                all.stream().map(Applier::queue).mapToLong(ApplyQueue::unappliedBytes).sum());
        return results.size() == 4 * groups.size();
      });
    }

    assertEquals(List.of(Status.OK), results.stream().distinct().toList());
    assertTrue(most[1] > 8L * bound, most[1] + " bytes were not applied");
    assertTrue(most[0] <= bound + 5 * valueBytes, most[0] + " bytes were held");
  }

  @Test
  void idleGroupsGiveUpTheirChosenValuesForLaterGroups() throws IOException {
    Map<Integer, Replica> replicas = new HashMap<>();
    cluster.worlds.put(0, new HookedWorld());
    cluster.probe =
        new StepObserver() {
          @Override
          public void recovered(int group, Replica replica) {
            replicas.put(group, replica);
          }
        };
    cluster.managedOptions =
        managed -> managed.groupType("empty", group -> group.machine(command -> null));
    cluster.startFirst(3);
    int early = createGroup("early", "empty");
    for (int i = 0; i < 3; i++) {
      assertEquals(Status.OK, cluster.node(0).propose(early, new byte[900_000]).join().status());
    }
    pass(ofSeconds(1));
    long last = replicas.get(early).chosenUpTo();
    assertTrue(HeldInstances.holdsChosen(replicas.get(early), last));

    IntStream.range(0, 32).forEach(i -> createGroup("g" + i, "empty"));
    pass(ofSeconds(1));

    assertFalse(HeldInstances.holdsChosen(replicas.get(early), last));
    assertEquals(Status.OK, cluster.node(0).propose(early, new byte[1]).join().status());
  }

  /**
   * Creates groups, and writes large values to each. Together they exceed the bounds of a start.
   */
  private List<Integer> writeLargeValues(int valuesOfGroup) {
    List<Integer> groups =
        IntStream.range(0, 40).mapToObj(i -> createGroup("g" + i, "large")).toList();
    try (VirtualClient client = VirtualClient.connect(cluster.address(1))) {
      for (int i = 0; i < valuesOfGroup * groups.size(); i++) {
        byte[] value = new byte[LARGE_VALUE_BYTES];
        assertEquals(
            Status.OK, client.group("g" + i % groups.size()).propose(value).join().status());
      }
    }
    pass(ofSeconds(1));
    return groups;
  }

  @Test
  void aStartDoesNotLoadTheLastValueOfEachGroupAsAVote() throws IOException {
    cluster.managedOptions =
        managed -> managed.groupType("large", group -> group.machine(command -> null));
    cluster.worlds.put(0, new HookedWorld());
    cluster.startFirst(3);
    writeLargeValues(1);
    cluster.worlds.get(0).losesTo = node -> true; // A change of the master would write a hint.
    cluster.stop(0);
    long[] votes = {0};
    cluster.probe =
        new StepObserver() {
          @Override
          public void recovered(int group, Replica replica) {
            votes[0] += replica.voteBytes();
          }
        };
    cluster.worlds.put(0, new HookedWorld());

    cluster.start(0).ready().join();

    assertTrue(votes[0] > 0 && votes[0] <= START_BYTES, votes[0] + " bytes of votes");
  }

  @Test
  void aStartWithSlowMachinesDoesNotHoldAValueOfEachGroup() throws IOException {
    Duration[] time = {Duration.ZERO};
    GroupType slow =
        group ->
            group.machine(command -> {
              VirtualBed.work(time[0]);
              return null;
            });
    cluster.managedOptions = managed -> managed.groupType("large", slow);
    cluster.startFirst(3);
    List<Integer> groups = writeLargeValues(2);
    cluster.stop(0);
    time[0] = Duration.ofMillis(300);
    long[] most = {0};

    CompletableFuture<Void> ready = cluster.start(0).ready();
    await(() -> {
      List<Applier> open =
          groups.stream()
              .filter(id -> cluster.node(0).groups().contains(id))
              .map(id -> replica(0, id).applier())
              .toList();
      most[0] =
          Math.max(
              most[0], open.stream().map(Applier::queue).mapToLong(ApplyQueue::heldBytes).sum());
      return ready.isDone() && open.stream().allMatch(each -> each.queue().unappliedBytes() == 0);
    });

    assertTrue(most[0] > START_BYTES / 2, "the machines have not lagged");
    assertTrue(most[0] <= START_BYTES + 2 * LARGE_VALUE_BYTES, most[0] + " bytes were held");
  }

  private static Object work(Execution command) {
    VirtualBed.work(Duration.ofMillis(50));
    return null;
  }

  @Test
  void aWatchBeyondTheBoundOfItsNodeWaitsUntilOthersEnd() throws IOException {
    cluster.nodeOptions = node -> node.maxPendingBytes(128 << 10);
    cluster.groupOptions = group -> group.maxProposalBytes(1 << 10);
    cluster.managedOptions =
        managed ->
            managed
                .clientsMaySubscribe(true)
                .maxClientValueBytes(1 << 10)
                .groupType(
                    EmittingList.TYPE,
                    group -> group.machine(new EmittingList()).maxProposalBytes(1 << 10));
    cluster.startFirst(3);
    createGroup("a", EmittingList.TYPE);
    writeOnce("a").close();
    List<FeedEvent> received = new ArrayList<>();

    try (VirtualClient late = VirtualClient.connect(cluster.address(0))) {
      try (VirtualClient early = VirtualClient.connect(cluster.address(0))) {
        for (int i = 0; i < 1_100; i++) {
          var _ = early.feeds().group("a").listen(event -> {});
        }
        pass(ofSeconds(5));
        var _ = late.feeds().group("a").fromOldest().listen(received::add);
        pass(ofSeconds(5));
        assertEquals(List.of(), received);
      }
      await(() -> received.size() == 1);
    }
  }
}
