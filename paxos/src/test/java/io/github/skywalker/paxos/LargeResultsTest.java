package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.AmplifyingMachine.TYPE;
import static io.github.skywalker.paxos.AmplifyingMachine.content;
import static io.github.skywalker.paxos.AmplifyingMachine.request;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Results that exceed the heap for them reach each kind of receiver. Rules Q12, Q13. */
@VirtualTime
@Tag("extended")
final class LargeResultsTest {
  private static final String RESULTS = "waiting-results";
  private static final String MESSAGES = "waiting-messages";
  private static final int MAX_RESULT_BYTES = 300_000;

  @TempDir Path directory;
  private ManagedCluster cluster;

  /** The directories in which any node has opened a file. */
  private final Set<String> used = ConcurrentHashMap.newKeySet();

  private HookedWorld watch(HookedWorld world) {
    world.faults =
        (operation, file) -> {
          used.add(file.getParent().getFileName().toString());
          return null;
        };
    return world;
  }

  /** Starts three nodes, and returns the id of a new group. */
  private int start(int replicas) throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions =
        managed ->
            managed
                .clientsMaySubscribe(true)
                .groupType(TYPE, group -> group.machine(new AmplifyingMachine()));
    cluster.nodeOptions =
        node ->
            node.maxResultBytes(MAX_RESULT_BYTES)
                .maxBacklogBytes(MAX_RESULT_BYTES)
                .maxOutgoingBytes(1 << 20);
    IntStream.range(0, 3).forEach(place -> cluster.worlds.put(place, watch(new HookedWorld())));
    cluster.startFirst(3);
    Wait.seconds(30).until(() -> cluster.node(0).formats().isFinalized());
    int group = cluster.catalog(0).createGroup("a", TYPE, replicas).join();
    IntStream.range(0, 3)
        .forEach(place -> cluster.awaitSettled(place, all -> all.groups().size() == 2));
    return group;
  }

  private Node nodeWithoutReplica() {
    Layout layout = cluster.catalog(0).layout();
    return IntStream.range(0, 3)
        .filter(place -> ManagedCluster.replicasOn(layout, cluster.id(place)) == 0)
        .mapToObj(cluster::node)
        .findFirst()
        .orElseThrow();
  }

  private long droppedMessages() {
    return IntStream.range(0, 3)
        .mapToLong(place -> cluster.node(place).statistics().connections().droppedMessages())
        .sum();
  }

  @AfterEach
  void noFileIsLeft() {
    try {
      Wait.seconds(30).until(this::waitingFiles, List::isEmpty);
    } finally {
      if (cluster != null) {
        cluster.close();
      }
    }
  }

  private List<Path> waitingFiles() throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(
              file -> file.getParent().endsWith(RESULTS) || file.getParent().endsWith(MESSAGES))
          .toList();
    }
  }

  /** The outputs are together larger than those that a node stores for repetitions. */
  private void assertBurstOfOutputs(Function<byte[], CompletableFuture<ProposeResult>> propose) {
    assertEquals(Status.OK, propose.apply(request("output", 0, 1)).join().status());
    assertResults(
        120, 200_000, propose.andThen(all -> all.thenApply(each -> (byte[]) each.output())));
    assertTrue(used.contains(RESULTS));
  }

  /** Every third result is small, and must keep its place among the large ones. */
  private static void assertResults(
      int count, int bytes, Function<byte[], CompletableFuture<byte[]>> call) {
    List<CompletableFuture<byte[]>> results = new ArrayList<>();
    for (int i = 0; i < count * 3 / 2; i++) {
      results.add(call.apply(request("output", i, i % 3 == 2 ? 10 : bytes)));
    }
    for (int i = 0; i < results.size(); i++) {
      assertArrayEquals(content(i, i % 3 == 2 ? 10 : bytes), results.get(i).join(), "result " + i);
    }
  }

  @Test
  void aClientGetsABurstOfOutputs() throws IOException {
    start(3);
    try (VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      assertBurstOfOutputs(client.group("a")::propose);
    }
  }

  @Test
  void aCallerOnAMemberGetsABurstOfOutputs() throws IOException {
    int group = start(3);
    assertBurstOfOutputs(command -> cluster.node(1).propose(group, command));
  }

  @Test
  void aNodeWithoutAReplicaGetsBurstsOfOutputsAndAnswersThatExceedItsQueue() throws IOException {
    int group = start(1);
    Node node = nodeWithoutReplica();
    long dropped = droppedMessages();
    assertBurstOfOutputs(command -> node.propose(group, command));
    assertResults(
        40, 400_000, question -> node.query(group, question, ReadConsistency.LINEARIZABLE));
    assertEquals(dropped, droppedMessages());
  }

  @Test
  void theQueriesOfOneSenderWaitForItAndNeedNoDisk() throws IOException {
    int group = start(3);
    assertResults(
        40,
        100_000,
        question -> cluster.node(0).query(group, question, ReadConsistency.LINEARIZABLE));
    try (VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      assertResults(40, 100_000, client.group("a")::query);
      assertResults(
          40,
          100_000,
          question ->
              client
                  .feeds()
                  .group("a")
                  .query(question, ReadConsistency.LINEARIZABLE)
                  .thenApply(answer -> answer.value()));
    }
    assertFalse(used.contains(RESULTS));
  }

  @Test
  void theCallersOfAStaticGroupGetBurstsOfOutputsAndAnswers() throws Exception {
    int machine = 2_000;
    try (TestCluster nodes = new TestCluster(directory, 3, 3)) {
      nodes.groupOptions = group -> group.machine(new AmplifyingMachine(machine));
      nodes.nodeOptions = node -> node.maxResultBytes(MAX_RESULT_BYTES);
      IntStream.rangeClosed(1, 3).forEach(id -> watch(nodes.world(id)));
      nodes.startFounders();
      nodes.awaitFinalized();
      Node node = nodes.node(nodes.master());
      assertBurstOfOutputs(
          command -> node.propose(0, command, ProposeOptions.DEFAULT.withMachine(machine)));

      used.clear();
      assertResults(
          20, 100_000, question -> node.query(0, machine, question, ReadConsistency.LINEARIZABLE));
      assertResults(
          20,
          100_000,
          question ->
              node.feeds()
                  .group(0)
                  .query(question, ReadConsistency.LINEARIZABLE)
                  .thenApply(answer -> answer.value()));
      assertTrue(used.contains(RESULTS));
      Wait.seconds(30).until(this::waitingFiles, List::isEmpty);
    }
  }

  @Test
  void eventsAreEqualOnAReplicaWhoseDiskTakesNoneAndAfterAReplay() throws IOException {
    int group = start(3);
    cluster.worlds.get(1).faults =
        (operation, file) -> file.getParent().endsWith(RESULTS) ? new IOException("refused") : null;
    IntStream.range(0, 50)
        .mapToObj(i -> cluster.node(0).propose(group, request("emit", i, 100_000)))
        .toList()
        .forEach(result -> assertEquals(Status.OK, result.join().status()));
    assertTrue(used.contains(RESULTS));
    FeedStatus expected = cluster.node(0).feeds().group(group).status().join();
    assertEquals(50, expected.newest().number());

    cluster.stop(2);
    used.clear();
    cluster.start(2).ready().join();
    for (int place = 1; place < 3; place++) {
      assertEquals(expected, cluster.node(place).feeds().group(group).status().join());
    }
    assertTrue(used.contains(RESULTS));
  }

  @Test
  void messagesAboveTheBacklogOfANodeAreDeliveredFromTheDisk() throws IOException {
    int group = start(3);
    cluster.catalog(0).createGroup(AmplifyingMachine.TARGET, TYPE, 3).join();
    ProposeResult sent = cluster.node(0).propose(group, request("send", 7, 60_000)).join();
    assertEquals(AmplifyingMachine.MESSAGES, ((byte[]) sent.output()).length);
    assertTrue(used.contains(MESSAGES));
    for (int place = 0; place < 3; place++) {
      Node node = cluster.node(place);
      Wait.slowly(30, "the replies")
          .until(
              () ->
                  node.query(group, AmplifyingMachine.REPLIES, ReadConsistency.LINEARIZABLE)
                      .join()
                      .length,
              replies -> replies == AmplifyingMachine.MESSAGES);
    }
  }
}
