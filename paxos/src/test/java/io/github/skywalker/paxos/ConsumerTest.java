package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.text;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClientPolicy;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedException.Reason;
import io.github.skywalker.api.FeedListener;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.PrefixPolicy;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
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
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Named consumers that are down while groups come and go, through a client of three nodes. */
@VirtualTime
final class ConsumerTest {

  private static final String NAME = "index";

  @TempDir Path directory;
  private TallyCluster cluster;

  /** The data of the consumer, which outlasts its subscriptions. */
  private final Map<String, Map<String, Integer>> index = new TreeMap<>();

  private final Map<String, FeedPosition> reached = new TreeMap<>();

  /** The consumer of the manual. */
  private class Indexer implements FeedListener {
    @Override
    public void onEvent(FeedEvent event) {
      index.get(event.group()).merge(text(event.key()), 1, Integer::sum);
    }

    @Override
    public void onProgress(String group, FeedPosition position) {
      index.putIfAbsent(group, new TreeMap<>());
      reached.put(group, position);
    }

    @Override
    public void onDeleted(String group) {
      index.remove(group);
      reached.remove(group);
    }
  }

  /** Also takes errors: it continues after the position of a state that the test has read. */
  private final class Reloader extends Indexer {
    final Map<String, GroupFeed.Answer> states = new TreeMap<>();
    final Map<String, Reason> errors = new TreeMap<>();

    Reloader(String... groups) {
      for (String group : groups) {
        states.put(
            group, cluster.ofGroup(group).query(new byte[0], ReadConsistency.LINEARIZABLE).join());
      }
    }

    @Override
    public Optional<FeedPosition> onError(FeedException error) {
      errors.put(error.group(), error.reason());
      Optional<GroupFeed.Answer> state = Optional.ofNullable(states.get(error.group()));
      state.ifPresent(found -> index.put(error.group(), TallyMachine.rowsOf(found.value())));
      return state.map(GroupFeed.Answer::position);
    }

    @Override
    public void onUnknownDeletions(Set<String> present) {
      index.keySet().retainAll(present);
      reached.keySet().retainAll(present);
    }
  }

  @BeforeEach
  void start() throws IOException {
    cluster = new TallyCluster(directory);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Runs the consumer until its index is right, commits its positions, and stops it. */
  private void catchUp(Feed feed, FeedListener listener) throws Exception {
    FeedSubscription subscription = feed.forConsumer(NAME).listen(listener);
    subscription.started().get(30, SECONDS);
    Wait.seconds(30).untilAsserted(() -> assertEquals(cluster.counts, index));
    subscription.close();
    subscription.ended().get(30, SECONDS);
    reached.forEach((group, position) -> cluster.ofGroup(group).commit(NAME, position).join());
  }

  private FeedException errorOf(Feed feed) {
    return TallyCluster.endOf(feed.forConsumer(NAME).listen(new Indexer()));
  }

  @Test
  void aConsumerOfATypeGetsEachDeletionBeforeTheEventsOfANewGroup() throws Exception {
    cluster.create("a", "former");
    cluster.create("b", "gone");
    catchUp(cluster.ofType(), new Indexer());

    cluster.delete("a");
    cluster.delete("b");
    cluster.create("a", "new");
    catchUp(cluster.ofType(), new Indexer());

    cluster.count("a", "later"); // A repeated deletion would discard "new".
    catchUp(cluster.ofType(), new Indexer());
  }

  @Test
  void aConsumerOfATypeHoldsTheEventsOfALaterGroupUntilItIsRemoved() throws Exception {
    catchUp(cluster.ofType(), new Indexer());
    cluster.create("a");
    cluster.flood("a");
    for (int place = 0; place < 3; place++) {
      cluster.restart(place);
    }
    assertEquals(
        Map.of(NAME, FeedPosition.START), cluster.ofGroup("a").status().join().consumers());
    catchUp(cluster.ofType(), new Indexer());

    cluster.ofGroup("a").removeConsumer(NAME).join();
    cluster.create("b");
    cluster.flood("b");
    FeedStatus status = cluster.ofGroup("b").status().join();
    assertEquals(Map.of(), status.consumers());
    assertTrue(status.oldest().number() > 0, status::toString);
  }

  @Test
  void aConsumerOfOneGroupLearnsThatItsNameBelongsToANewGroup() throws Exception {
    cluster.create("a", "former");
    catchUp(cluster.ofGroup("a"), new Indexer());
    cluster.delete("a");
    cluster.create("a", "new");

    for (int start = 0; start < 2; start++) {
      assertEquals(Reason.HISTORY_CHANGED, errorOf(cluster.ofGroup("a")).reason());
    }
    catchUp(cluster.ofGroup("a"), new Reloader("a"));

    cluster.delete("a");
    assertEquals(Reason.NO_GROUP, errorOf(cluster.ofGroup("a")).reason());
    index.clear();
    cluster.create("a", "third");
    catchUp(cluster.ofGroup("a"), new Indexer()); // It has learned of this deletion.
  }

  private void loseEventsByARestore() throws Exception {
    cluster.create("a", "saved");
    catchUp(cluster.ofType(), new Indexer());
    cluster.backUp();
    cluster.count("a", "lost");
    cluster.create("b", "lost");
    catchUp(cluster.ofType(), new Indexer());
    cluster.restore();
    cluster.count("a", "new");
  }

  @Test
  @Tag("extended")
  void afterARestoreAConsumerEndsUntilItHasCommittedANewPosition() throws Exception {
    loseEventsByARestore();
    for (String group : List.of("", "a", "a")) {
      FeedException error = errorOf(cluster.ofType());
      assertEquals(List.of(Reason.HISTORY_CHANGED, group), List.of(error.reason(), error.group()));
    }
    index.clear();
    reached.clear();
    cluster.ofGroup("a").commit(NAME, FeedPosition.START).join();
    catchUp(cluster.ofType(), new Indexer());
  }

  @Test
  @Tag("extended")
  void aListenerThatTakesErrorsRepairsItsDataAfterARestore() throws Exception {
    loseEventsByARestore();
    Reloader reloader = new Reloader("a");
    catchUp(cluster.ofType(), reloader);
    assertEquals(Map.of("a", Reason.HISTORY_CHANGED), reloader.errors);
  }

  @Test
  @Tag("extended")
  void aRestoreIsToldInAGroupThatTheConsumerHadNotReachedAtTheBackup() throws Exception {
    catchUp(cluster.ofType(), new Indexer());
    cluster.create("later", "saved");
    cluster.backUp();
    catchUp(cluster.ofType(), new Indexer());
    cluster.restore();

    Reloader reloader = new Reloader("later");
    catchUp(cluster.ofType(), reloader);
    assertEquals(Map.of("later", Reason.HISTORY_CHANGED), reloader.errors);
  }

  @Test
  void aConsumerThatIsYoungerThanTheBackupLearnsOfTheRestore() throws Exception {
    cluster.create("a", "saved");
    cluster.backUp();
    cluster.count("a", "lost");
    List.of("gone", "again").forEach(group -> cluster.create(group, "lost"));
    catchUp(cluster.ofType(), new Indexer());
    cluster.restore();
    cluster.create("again", "new");

    assertEquals(Reason.HISTORY_CHANGED, errorOf(cluster.ofGroup("a")).reason());
    Reloader reloader = new Reloader("a");
    catchUp(cluster.ofType(), reloader);
    assertEquals(Map.of("a", Reason.HISTORY_CHANGED), reloader.errors);
    catchUp(cluster.ofType(), new Indexer()); // It is told only once.
  }

  @Test
  @Tag("extended")
  void aConsumerThatMayFollowOnlySomeGroupsLearnsWhichOnesARestoreHasKept() throws Exception {
    cluster.close();
    ClientPolicy policy = PrefixPolicy.builder().grantAll("", "own/").build();
    cluster = new TallyCluster(directory.resolve("tenants"), nodes -> nodes.clientPolicy(policy));
    cluster.create("own/kept", "saved");
    cluster.backUp();
    cluster.create("own/gone", "lost");
    catchUp(cluster.ofType(), new Indexer());
    cluster.restore();

    catchUp(cluster.ofType(), new Reloader("own/kept"));
    catchUp(cluster.ofType(), new Indexer()); // The repeated notice ends no subscription.
  }

  @Test
  @Tag("extended")
  void aConsumerOfOneGroupLearnsThatARestoreHasLostItsFormerGroup() throws Exception {
    cluster.backUp();
    cluster.create("a", "lost");
    catchUp(cluster.ofGroup("a"), new Indexer());
    cluster.restore();
    cluster.create("a", "new");
    catchUp(cluster.ofGroup("a"), new Indexer());
    catchUp(cluster.ofGroup("a"), new Indexer()); // A second deletion would discard "new".
  }

  @Test
  @Tag("extended")
  void aConsumerLearnsOfANewGroupWhenTheCatalogHasDroppedTheDeletion() throws Exception {
    cluster.create("a", "former");
    catchUp(cluster.ofGroup("a"), new Indexer());
    cluster.delete("a");
    for (int i = 0; i < GroupFeed.MAX_CONSUMERS; i++) {
      try (FeedSubscription absent =
          cluster.client.feeds().type(EchoMachine.TYPE).forConsumer("c" + i).listen(_ -> {})) {
        absent.started().get(30, SECONDS);
      }
    }
    cluster.nodes.node(0).shards("many").create(EchoMachine.TYPE, 200, 1).join();
    cluster.nodes.catalog(0).deleteShards("many").join(); // 20,000 deletions for these consumers.
    var _ = cluster.nodes.node(0).control().local().checkpoint(Catalog.GROUP).join();
    cluster.restart(0);

    cluster.create("a", "new");
    Feed ofNode = cluster.nodes.node(0).feeds().group("a");
    assertEquals(Reason.HISTORY_CHANGED, errorOf(ofNode).reason());
    catchUp(cluster.ofGroup("a"), new Reloader("a"));
  }

  @Test
  void aNewerSubscriptionEndsTheOlderOneAndRefusesItsCommits() throws Exception {
    cluster.create("a", "first");
    FeedPosition first = cluster.ofGroup("a").status().join().newest();
    List<Runnable> delayed = new ArrayList<>();
    FeedSubscription older =
        cluster.ofType().forConsumer(NAME).deliverOn(delayed::add).listen(_ -> {});
    Wait.seconds(30).until(() -> !delayed.isEmpty());

    Feeds ofNode = cluster.nodes.node(2).feeds();
    FeedSubscription newer = ofNode.type(TallyMachine.TYPE).forConsumer(NAME).listen(new Indexer());
    newer.started().get(30, SECONDS);
    Throwable refusal =
        assertThrows(CompletionException.class, cluster.ofGroup("a").commit(NAME, first)::join);
    assertEquals(Status.CONFLICT, ControlResult.ofFailure(refusal).status());
    assertEquals(
        Map.of(NAME, FeedPosition.START), cluster.ofGroup("a").status().join().consumers());

    cluster.create("later", "second"); // Both find this group, and the newer one keeps it.
    VirtualBed.pass(Duration.ofSeconds(2));
    delayed.forEach(Runnable::run);
    assertEquals(Reason.REPLACED, TallyCluster.endOf(older).reason());
    cluster.count("later", "third");
    Wait.seconds(30).untilAsserted(() -> assertEquals(cluster.counts, index));
    ofNode.group("a").commit(NAME, first).join();
    assertFalse(newer.ended().isDone());
  }

  @Test
  void aRolloutOfAConsumerContinuesAfterItsLastCommit() throws Exception {
    cluster.create("a", "first");
    FeedSubscription older = cluster.ofGroup("a").forConsumer(NAME).listen(new Indexer());
    Wait.seconds(30).untilAsserted(() -> assertEquals(cluster.counts, index));
    cluster.ofGroup("a").commit(NAME, reached.get("a")).join();

    for (Feeds next : List.of(cluster.client.feeds(), cluster.nodes.node(1).feeds())) {
      FeedSubscription newer = next.group("a").forConsumer(NAME).listen(new Indexer());
      assertEquals(Reason.REPLACED, TallyCluster.endOf(older).reason());
      cluster.count("a", "next");
      Wait.seconds(30).untilAsserted(() -> assertEquals(cluster.counts, index));
      next.group("a").commit(NAME, reached.get("a")).join();
      older = newer;
    }
  }

  @Test
  void aCommitAloneLetsAConsumerLearnOfANewGroup() {
    cluster.create("a");
    cluster.ofGroup("a").commit(NAME, FeedPosition.START).join();
    cluster.delete("a");
    cluster.create("a");
    assertEquals(Reason.HISTORY_CHANGED, errorOf(cluster.ofGroup("a")).reason());
  }

  @Test
  void anErrorInOneGroupLeavesTheOthersRunning() throws Exception {
    List.of("reloaded", "left out").forEach(cluster::create);
    List.of("reloaded", "left out").forEach(cluster::flood);
    cluster.create("whole", "first");
    Reloader listener = new Reloader("reloaded");

    FeedSubscription subscription = cluster.ofType().after(Map.of()).listen(listener);
    cluster.count("whole", "second");
    cluster.count("reloaded", "second");
    Wait.seconds(30).until(() -> listener.errors.size() == 2);
    assertEquals(
        Map.of("reloaded", Reason.FELL_BEHIND, "left out", Reason.FELL_BEHIND), listener.errors);
    index.put("left out", Map.of("stale", 1));
    cluster.delete("left out");
    Wait.seconds(30).until(() -> !index.containsKey("left out"));
    cluster.create("left out", "new");

    Wait.seconds(30).untilAsserted(() -> assertEquals(cluster.counts, index));
    assertFalse(subscription.ended().isDone());
  }
}
