package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.bytes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedException.Reason;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.Restore;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The named consumers of a static group that is new or restored. Rule O12. */
@NullMarked
@VirtualTime
final class StaticConsumerTest {
  private boolean usesMaster;

  private final Member self = new Member(1, "127.0.0.1", TestBed.current().freePort());

  private Node start(Path directory, String cluster) throws IOException {
    GroupOptions group =
        GroupOptions.builder(0)
            .membership(Membership.founding(List.of(self)))
            .useMaster(usesMaster)
            .machine(new TallyMachine())
            .build();
    Node node =
        TestBed.current()
            .start(
                NodeOptions.builder()
                    .self(self)
                    .clusterName(cluster)
                    .dataDirectory(directory.resolve(cluster))
                    .diskReserveBytes(0)
                    .group(group)
                    .build());
    node.ready().join();
    return node;
  }

  /** Emits an event, commits it, and checks that the consumer can then subscribe. */
  private static void consume(Node node, String consumer) throws Exception {
    assertEquals(Status.OK, node.propose(0, bytes("key")).join().status());
    GroupFeed feed = node.feeds().group(0);
    FeedPosition newest = feed.status().join().newest();
    feed.commit(consumer, newest).join();
    try (FeedSubscription subscription = feed.forConsumer(consumer).listen(_ -> {})) {
      subscription.started().get(30, SECONDS);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNewConsumerOfANewGroupBeginsAtTheFirstEvent(boolean hasMaster, @TempDir Path directory)
      throws Exception {
    usesMaster = hasMaster;
    try (Node node = start(directory, "first")) {
      assertEquals(Status.OK, node.propose(0, bytes("key")).join().status());
      CompletableFuture<FeedEvent> first = TestBed.future();
      try (FeedSubscription subscription =
          node.feeds().group(0).forConsumer("new").listen(first::complete)) {
        subscription.started().get(30, SECONDS);
        assertEquals("key", ManagedCluster.text(first.get(30, SECONDS).key()));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void eachConsumerLearnsOfEachRestore(boolean hasMaster, @TempDir Path directory)
      throws Exception {
    usesMaster = hasMaster;
    List<String> consumers = List.of("older", "younger");
    Path backup = directory.resolve("backup");
    try (Node node = start(directory, "first")) {
      consume(node, "older");
      ClusterBackup.of(node).writeTo(backup);
      for (String consumer : consumers) {
        consume(node, consumer);
      }
    }
    for (String cluster : List.of("second", "third")) {
      try (Restore restore = Restore.fromBackup(backup)) {
        restore.createNode(cluster, List.of(self), 1, directory.resolve(cluster));
      }
      backup = directory.resolve("backup of " + cluster);
      try (Node node = start(directory, cluster)) {
        for (String consumer : consumers) {
          FeedSubscription next = node.feeds().group(0).forConsumer(consumer).listen(_ -> {});
          assertEquals(Reason.HISTORY_CHANGED, TallyCluster.endOf(next).reason());
          consume(node, consumer);
        }
        ClusterBackup.of(node).writeTo(backup);
      }
    }
  }
}
