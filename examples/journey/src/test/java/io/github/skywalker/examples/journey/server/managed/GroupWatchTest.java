package io.github.skywalker.examples.journey.server.managed;

import static io.github.skywalker.examples.journey.store.ManagedReplica.FEED_VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.Setting;
import io.github.skywalker.examples.journey.store.CommandReport;
import io.github.skywalker.examples.journey.store.DatabaseDirectory;
import io.github.skywalker.examples.journey.store.EventTopic;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import io.github.skywalker.examples.journey.store.Proposal;
import io.github.skywalker.examples.journey.store.RoutedProposal;
import io.github.skywalker.examples.journey.store.RoutedReads;
import io.github.skywalker.examples.journey.store.SlotScope;
import io.github.skywalker.examples.journey.store.SlotSteps;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the delivery of events and the order of tracked reads, with a replica that the test drives.
 */
@Tag("extended")
@Tag("real-time")
class GroupWatchTest {

  private static final long CLIENT = FakeAudience.CLIENT;
  private static final long OTHER_SERVER = (6L << CommandReport.CLIENT_BITS) + 1;

  private static final long PAUSE_NANOS = 250_000_000;

  private final FakeAudience clients = new FakeAudience();
  private final List<String> told = clients.told;
  private final List<String> counted = clients.counted;
  private final ManagedReplica.Shared shared = new ManagedReplica.Shared();
  private ManagedReplica replica;
  private FakeGroup group;
  private GroupWatch watch;

  private long now;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    replica =
        ManagedReplica.open(new DatabaseDirectory(directory, 1), 0, OptionalInt.empty(), 1, shared);
  }

  private void start(int version) throws IOException {
    group = new FakeGroup(replica, version);
    watch = new GroupWatch(group.node(), 0, clients, clients::published, () -> {});
    now = System.nanoTime();
    group.execute(SlotSteps.found(1, 1));
  }

  @AfterEach
  void close() throws IOException {
    replica.database().close();
  }

  private static byte[][] words(String line) {
    return Stream.of(line.split(" ", -1)).map(Bytes::of).toArray(byte[][]::new);
  }

  /** Executes commands in one instance. */
  private void run(long client, String... lines) throws IOException {
    Proposal commands = new Proposal().from(client);
    Stream.of(lines).forEach(line -> commands.add(words(line), false));
    group.execute(
        RoutedProposal.encode(
            List.of(
                new RoutedProposal.Part(
                    SlotScope.ALL, replica.slots().fence(), commands.encode()))));
  }

  /** Reads a key. The result passes the answer to the watch. */
  private Runnable read(String key) throws IOException {
    RoutedReads.Read read =
        new RoutedReads.Read(RoutedReads.Kind.RESP2, SlotScope.NONE, 0, words("GET " + key));
    long position =
        RoutedReads.decode(replica.query(RoutedReads.encode(List.of(List.of(read))))).position();
    return () -> watch.track(List.of(Bytes.of(key)), CLIENT, position);
  }

  private void reload(Path checkpoint) throws Exception {
    long instance = replica.executedUpTo();
    try (Checkpoint.Snapshot snapshot = replica.checkpoint().orElseThrow().capture()) {
      snapshot.writeTo(checkpoint);
    }
    replica.discardStoredState();
    assertEquals(0, replica.executedUpTo());
    replica.checkpoint().orElseThrow().restore(instance, checkpoint);
  }

  private void tick(long passedNanos) {
    now += passedNanos;
    watch.tick(now, group.chosenUpTo, PAUSE_NANOS);
  }

  private void deliver() throws Exception {
    watch.ask(ReadConsistency.LOCAL).join();
    tick(0);
    group.push();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, FEED_VERSION})
  void aReadAheadOfTheEventsIsTrackedBetweenTheChangesAroundIt(int version) throws Exception {
    start(version);
    run(OTHER_SERVER, "SET a 1");
    read("a").run();
    run(OTHER_SERVER, "SET a 2");
    read("a").run();
    deliver();

    assertEquals(List.of("changed a", "read a", "changed a", "read a"), told);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, FEED_VERSION})
  void aReadBehindTheEventsIsInvalidatedIfItsKeyHasChangedSince(int version) throws Exception {
    start(version);
    run(OTHER_SERVER, "SET b 1");
    List<Runnable> answers = List.of(read("a"), read("b"));
    run(OTHER_SERVER, "SET a 1");
    deliver();
    answers.forEach(Runnable::run);

    assertEquals(List.of("changed b", "changed a", "invalidate a", "read b"), told);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, FEED_VERSION})
  void onlyMarkedReadsInTheLogAreTrackedAndOnlyOwnCommandsAreCounted(int version) throws Exception {
    start(version);
    run(CLIENT | CommandReport.TRACKED, "SET a 1", "GET a", "SET a 2");
    run(CLIENT, "EXISTS b");
    run(OTHER_SERVER, "STRLEN b");
    deliver();
    deliver();

    assertEquals(List.of("changed a", "read a", "changed a"), told);
    assertEquals(List.of("set", "get", "set", "exists"), counted);
  }

  @Test
  void aGapInThePolledEventsInvalidatesAllKeys(@TempDir Path checkpoint) throws Exception {
    start(0);
    read("a").run();
    Runnable late = read("b");
    run(OTHER_SERVER, "MSET a 1 b 1");
    reload(checkpoint);
    deliver();
    late.run();

    assertEquals(List.of("read a", "all", "invalidate b"), told);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, FEED_VERSION})
  void tooManyChangesInOneInstanceInvalidateAllKeys(int version) throws Exception {
    start(version);
    run(
        OTHER_SERVER,
        IntStream.range(0, 80)
            .mapToObj(i -> "SET " + i + "k".repeat(60_000) + " 1")
            .toArray(String[]::new));
    deliver();

    assertEquals(List.of("all"), told);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, FEED_VERSION})
  void theEndOfTheGroupInvalidatesAllKeys(int version) throws Exception {
    start(version);
    Runnable late = read("a");
    watch.end();
    late.run();

    assertEquals(List.of("all", "invalidate a"), told);
  }

  private void follow(EventTopic... topics) throws Exception {
    clients.wanted = Set.of(topics);
    start(FEED_VERSION);
    deliver();
  }

  @Test
  void aReadAfterAnInstanceWithoutChangesIsTracked() throws Exception {
    follow(EventTopic.CHANGED_KEYS);
    run(OTHER_SERVER, "PUBLISH news 1");
    read("a").run();
    group.push();

    assertEquals(List.of("read a"), told);
  }

  @Test
  void eachClientLearnsOfAFlushOnce() throws Exception {
    follow(EventTopic.values());
    run(OTHER_SERVER, "FLUSHALL", "RPUSH jobs 1", "SPUBLISH news 1");
    group.push();

    assertEquals(List.of("shard news 1", "all ready", "ready jobs", "all", "changed jobs"), told);
  }

  @Test
  void aSubscriptionCoversTheTimeOfItsClients() throws Exception {
    follow();
    run(OTHER_SERVER, "PUBLISH news old");
    deliver();
    assertEquals(0, group.subscriptions());

    clients.wanted = Set.of(EventTopic.MESSAGES);
    run(OTHER_SERVER, "PUBLISH news new");
    deliver();
    assertEquals(List.of("news new"), told);
    assertEquals(1, group.subscriptions());

    clients.wanted = Set.of();
    tick(TopicFollower.LINGER_NANOS + 1);
    assertEquals(0, group.subscriptions());
  }

  @Test
  void aClosedSubscriptionRepeatsNoMessage() throws Exception {
    follow(EventTopic.MESSAGES);
    clients.wanted = Set.of();
    tick(TopicFollower.LINGER_NANOS + 1);
    clients.wanted = Set.of(EventTopic.MESSAGES);
    run(OTHER_SERVER, "PUBLISH news 1");
    deliver();
    group.pushLate();

    assertEquals(List.of("news 1"), told);
  }

  @Test
  void catchingUpWaitsForTheEarlierMessages() throws Exception {
    follow(EventTopic.MESSAGES);
    run(OTHER_SERVER, "PUBLISH news 1");
    CompletableFuture<List<String>> seen = watch.catchUp().thenApply(status -> List.copyOf(told));
    group.push();

    assertEquals(List.of("news 1"), seen.getNow(null));

    run(OTHER_SERVER, "SET a 1");
    assertTrue(watch.catchUp().isDone(), "other topics are not awaited");
  }

  @Test
  void aRestartedServerSendsNoOldMessages(@TempDir Path checkpoint) throws Exception {
    follow();
    run(OTHER_SERVER, "PUBLISH news old");
    reload(checkpoint);
    watch = new GroupWatch(group.node(), 0, clients, clients::published, () -> {});
    watch.catchUp().join();
    clients.wanted = Set.of(EventTopic.MESSAGES);
    run(OTHER_SERVER, "PUBLISH news new");
    deliver();

    assertEquals(List.of("news new"), told);
  }

  @Test
  void aLongMessageArrivesWholeAndTooManyAreReportedAsLost() throws Exception {
    follow(EventTopic.MESSAGES);
    String message = "news " + "0123456".repeat(400_000);
    run(OTHER_SERVER, "PUBLISH " + message);
    run(OTHER_SERVER, Collections.nCopies(6, "PUBLISH " + message).toArray(String[]::new));
    run(OTHER_SERVER, "PUBLISH news 1");
    group.push();

    assertEquals(List.of(message, "lost", "news 1"), told);
  }

  @ParameterizedTest
  @EnumSource(names = {"FELL_BEHIND", "HISTORY_CHANGED"})
  void allClientsLearnOfAGapInTheFeed(FeedException.Reason reason) throws Exception {
    follow(EventTopic.values());
    Runnable late = read("a");
    run(OTHER_SERVER, "PUBLISH news 1", "SET a 1");
    group.endSubscriptions(reason);
    deliver();
    late.run();
    read("a").run();
    run(OTHER_SERVER, "PUBLISH news 2");
    group.push();

    assertEquals(List.of("lost", "all ready", "all", "invalidate a", "read a", "news 2"), told);
  }

  @Test
  void aRefusedSubscriptionIsRepeatedWithoutALoss() throws Exception {
    follow(EventTopic.MESSAGES);
    run(OTHER_SERVER, "PUBLISH news 1");
    group.push();
    group.endSubscriptions(FeedException.Reason.REFUSED);
    run(OTHER_SERVER, "PUBLISH news 2");
    deliver();

    assertEquals(List.of("news 1", "news 2"), told);
  }

  @Test
  void theFeedContinuesAfterTheLastPolledEvent() throws Exception {
    clients.wanted = Set.of(EventTopic.MESSAGES);
    start(0);
    List<String> messages = List.of("news " + "x".repeat(1 << 20), "news 2", "news 3");
    run(OTHER_SERVER, "PUBLISH " + messages.get(0)); // Fills an answer.
    run(OTHER_SERVER, "PUBLISH " + messages.get(1));
    group.version = FEED_VERSION;
    run(OTHER_SERVER, "PUBLISH " + messages.get(2));
    deliver();
    deliver();

    assertEquals(messages, told);
  }

  @Test
  void thePollingEndsAfterAnUpgradeEvenWithoutWrites() throws Exception {
    clients.wanted = Set.of(EventTopic.MESSAGES, EventTopic.READY_KEYS);
    start(0);
    questionsInASecond();
    assertEquals(50, questionsInASecond());

    group.version = FEED_VERSION;
    questionsInASecond();
    assertEquals(0, questionsInASecond());
    assertEquals(2, group.subscriptions());
  }

  @Test
  void aGroupWithoutAFeedIsPolledOnlyForWaitingClients() throws Exception {
    clients.wanted = Set.of();
    start(0);
    questionsInASecond();

    assertEquals(0, questionsInASecond());
  }

  @Test
  void theStatusIsAskedForOnlyAfterTheLogHasGrown() throws Exception {
    follow(EventTopic.values());
    assertEquals(0, questionsInASecond());
    assertEquals(now, watch.confirmedNanos());

    run(CLIENT, "SET a 1");
    group.push();
    assertEquals(1, questionsInASecond());
    assertEquals(List.of("set"), counted);
  }

  @Test
  void aBusyGroupIsAskedOnceInEachPause() throws Exception {
    follow();
    group.questions = 0;
    for (int i = 0; i < 10; i++) {
      run(CLIENT, "SET a 1");
      tick(PAUSE_NANOS / 5);
    }

    assertEquals(2, group.questions);
    assertEquals(10, counted.size());
  }

  @Test
  void trackingIsNotConfirmedUntilAReportedChangeIsDelivered() throws Exception {
    follow(EventTopic.CHANGED_KEYS);
    long before = now;
    run(OTHER_SERVER, "SET a 1");
    group.hasMajority = false;
    questionsInASecond();
    group.hasMajority = true;
    questionsInASecond();
    assertEquals(before, watch.confirmedNanos());

    group.push();
    tick(1);
    assertEquals(now, watch.confirmedNanos());
  }

  @Test
  void aGroupWithoutAMajorityStillReportsItsSettings() throws Exception {
    follow();
    run(OTHER_SERVER, "CONFIG SET slowlog-max-len 7");
    group.hasMajority = false;
    questionsInASecond();

    assertEquals(7, watch.facts().settings().number(Setting.SLOWLOG_MAX_LEN));
  }

  @Test
  void anEndedSubscriptionToAnIdleGroupIsRepeated() throws Exception {
    follow(EventTopic.MESSAGES);
    group.endSubscriptions(FeedException.Reason.REFUSED);
    assertEquals(0, group.subscriptions());

    assertEquals(1, questionsInASecond());
    assertEquals(1, group.subscriptions());
  }

  private int questionsInASecond() {
    group.questions = 0;
    for (int i = 0; i < 100; i++) {
      tick(10_000_000);
    }
    return group.questions;
  }

  private void hearOwnReplica() {
    shared.listen(new OwnReplicas(Map.of(0, watch), clients));
  }

  @Test
  void theOwnReplicaDeliversDuringTheExecutionAndTheFeedRepeatsNothing() throws Exception {
    follow(EventTopic.values());
    hearOwnReplica();
    run(OTHER_SERVER, "PUBLISH news 1", "RPUSH jobs a");
    List<String> expected = List.of("news 1", "ready jobs", "changed jobs");
    assertEquals(Set.copyOf(expected), Set.copyOf(told));
    assertEquals(1, watch.facts().usage().databases().get(0).keys());
    deliver();

    assertEquals(expected.size(), told.size(), told.toString());
  }

  @Test
  void theOwnReplicaDoesNotOvertakeMessagesThatOnlyTheFeedHas() throws Exception {
    follow(EventTopic.MESSAGES);
    run(OTHER_SERVER, "PUBLISH news 1");
    hearOwnReplica();
    run(OTHER_SERVER, "PUBLISH news 2");
    assertEquals(List.of(), told);
    deliver();
    run(OTHER_SERVER, "PUBLISH news 3");

    assertEquals(List.of("news 1", "news 2", "news 3"), told);
  }

  @Test
  void theStatisticsOfTheOwnReplicaDoNotHidePolledEvents() throws Exception {
    clients.wanted = Set.of(EventTopic.MESSAGES);
    start(0);
    hearOwnReplica();
    run(OTHER_SERVER, "PUBLISH news 1");
    run(OTHER_SERVER, "PUBLISH news 2");
    deliver();

    assertEquals(List.of("news 1", "news 2"), told);
  }

  @Test
  void aReadBeforeChangesThatNobodyWantedIsInvalidated() throws Exception {
    follow();
    Runnable old = read("a");
    run(OTHER_SERVER, "SET a 1");
    deliver();
    clients.wanted = Set.of(EventTopic.CHANGED_KEYS);
    old.run();

    assertEquals(List.of("invalidate a"), told);
  }
}
