package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedException.Reason;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Shards;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The named consumers of keys and of shards miss no event silently. Rules G29, O12. */
@Tag("extended")
@VirtualTime
final class ShardConsumersTest {
  private static final String NAME = "accounts";
  private static final String TYPE = "emitter";
  private static final String SEARCH = "search";

  /** Two keys in one of two shards, and a key in the other one. */
  private static final String ONE = keysIn(0).get(0);

  private static final String NEIGHBOUR = keysIn(0).get(1);
  private static final String DISTANT = keysIn(1).get(0);

  @TempDir Path directory;
  private ManagedCluster cluster;
  private VirtualClient client;
  private Shards shards;

  /** Emits each command, and has no state. */
  private static final class Emitter implements StateMachine, StreamCheckpoint {
    @Override
    public byte[] execute(Execution command) {
      command.effects().emit(new byte[1], command.copyValue());
      return new byte[0];
    }

    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      return out -> {};
    }

    @Override
    public boolean needsTrial() {
      return false; // The checkpoint is empty.
    }

    @Override
    public void restoreStream(DataInputStream in) {}
  }

  private static List<String> keysIn(int index) {
    return IntStream.range(0, 20)
        .mapToObj(i -> "tenant-" + i)
        .filter(key -> Shard.of(NAME, 2, key).index() == index)
        .toList();
  }

  private void start() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions =
        managed ->
            managed
                .groupType(TYPE, group -> group.machine(new Emitter()))
                .clientsMaySubscribe(true);
    cluster.startFirst(3);
    client = VirtualClient.connect(cluster.address(0), cluster.address(1));
    shards = client.shards(NAME);
    create(2);
  }

  private void create(int count) {
    cluster.node(0).shards(NAME).create(TYPE, count, 3).join();
    for (GroupHandle shard : cluster.node(0).shards(NAME).all().join()) {
      assertEquals(
          Status.OK,
          cluster.node(0).group(shard.name()).propose("a".getBytes(UTF_8)).join().status());
    }
  }

  @AfterEach
  void close() {
    client.close();
    cluster.close();
  }

  private GroupFeed feedOf(String key) {
    return shards.of(key).feed();
  }

  private static FeedEvent first(Feed feed) {
    CompletableFuture<FeedEvent> first = new CompletableFuture<>();
    try (FeedSubscription subscription = feed.listen(first::complete)) {
      var _ =
          subscription
              .ended()
              .exceptionally(failure -> {
                first.completeExceptionally(failure);
                return null;
              });
      return VirtualBed.current().awaitable(first).join();
    }
  }

  private static Reason endOf(Feed feed) {
    Throwable end = assertThrows(CompletionException.class, () -> first(feed)).getCause();
    return assertInstanceOf(FeedException.class, end).reason();
  }

  private static void assertOfOtherKey(CompletableFuture<?> call) {
    Throwable failure = assertThrows(CompletionException.class, call::join).getCause();
    assertEquals(Status.CONFLICT, assertInstanceOf(NodeException.class, failure).status());
    assertTrue(String.valueOf(failure.getMessage()).contains("belongs to another key"));
  }

  /** Such a program misses no event, and version 0.7.0 runs it. */
  @Test
  void aConsumerOfAWholeShardMayCommitThroughEachKey() throws IOException {
    start();
    assertEquals(Status.OK, shards.of(ONE).propose(new byte[1]).join().status());
    GroupFeed shard = shards.all().join().get(0).feed();

    for (String key : List.of(ONE, NEIGHBOUR)) {
      feedOf(key).commit(SEARCH, first(shard.forConsumer(SEARCH)).position()).join();
    }

    assertEquals(Status.OK, shards.of(ONE).propose(new byte[1]).join().status());
    assertEquals(3, first(shard.forConsumer(SEARCH)).position().number());
  }

  @Test
  void aConsumerBelongsToItsKeyUntilItIsRemoved() throws IOException {
    start();
    FeedEvent event = first(feedOf(ONE).forConsumer(SEARCH));

    assertEquals(Reason.REFUSED, endOf(feedOf(NEIGHBOUR).forConsumer(SEARCH)));
    assertOfOtherKey(feedOf(NEIGHBOUR).commit(SEARCH, event.position()));
    assertOfOtherKey(feedOf(NEIGHBOUR).removeConsumer(SEARCH));
    assertEquals(event.position(), first(feedOf(ONE).forConsumer(SEARCH)).position());
    assertEquals(event.position(), first(feedOf(NEIGHBOUR).forConsumer("other")).position());
    assertEquals(1, first(feedOf(DISTANT).forConsumer(SEARCH)).position().number());

    feedOf(ONE).removeConsumer(SEARCH).join();
    assertEquals(event.position(), first(feedOf(NEIGHBOUR).forConsumer(SEARCH)).position());
  }

  @Test
  void theKeyStaysThroughCommitsByNameCheckpointsAndRestarts() throws IOException {
    start();
    FeedEvent event = first(feedOf(ONE).forConsumer(SEARCH));
    client.feeds().group(event.group()).commit(SEARCH, event.position()).join();
    int id = cluster.catalog(0).findGroup(event.group()).join();
    cluster.runningNodes().forEach(node -> node.control().local().checkpoint(id).join());
    cluster.close();
    cluster.startFirst(3);

    assertEquals(Reason.REFUSED, endOf(feedOf(NEIGHBOUR).forConsumer(SEARCH)));
    assertEquals(event.position(), feedOf(ONE).status().join().consumers().get(SEARCH));
  }

  @Test
  void aConsumerWithoutAKeyGoesToItsNextKey() throws IOException {
    start();
    FeedPosition position = first(shards.all().join().get(0).feed().forConsumer(SEARCH)).position();

    assertEquals(position, first(feedOf(NEIGHBOUR).forConsumer(SEARCH)).position());
    assertEquals(Reason.REFUSED, endOf(feedOf(ONE).forConsumer(SEARCH)));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 1, 5})
  void eachConsumerLearnsThatItsShardsWereCreatedAgain(int count) throws IOException {
    start();
    FeedEvent old = first(feedOf(ONE).forConsumer(SEARCH));
    feedOf(ONE).commit(SEARCH, old.position()).join();
    cluster.catalog(0).deleteGroup(NAME).join();
    create(count);

    assertEquals(Reason.HISTORY_CHANGED, endOf(feedOf(ONE).forConsumer(SEARCH)));
    assertEquals(
        Reason.HISTORY_CHANGED, endOf(feedOf(ONE).after(Map.of(old.group(), old.position()))));
    assertEquals(1, first(feedOf(ONE).forConsumer("new")).position().number());

    feedOf(ONE).commit(SEARCH, FeedPosition.START).join();
    assertEquals(1, first(feedOf(ONE).forConsumer(SEARCH)).position().number());
  }

  @Test
  void aConsumerOfAllShardsIsToldInEachNewOneAndThenForgotten() throws IOException {
    start();
    List.of(ONE, DISTANT).forEach(key -> first(feedOf(key).forConsumer(SEARCH)));
    cluster.catalog(0).deleteGroup(NAME).join();
    create(3);
    List<GroupFeed> feeds =
        new Shard(NAME, 0, 3).allGroups().stream().map(client.feeds()::group).toList();

    for (GroupFeed feed : feeds) {
      assertEquals(Reason.HISTORY_CHANGED, endOf(feed.forConsumer(SEARCH)));
      feed.commit(SEARCH, FeedPosition.START).join();
    }

    feeds.get(0).removeConsumer(SEARCH).join();
    assertEquals(1, first(feeds.get(0).forConsumer(SEARCH)).position().number());
  }
}
