package io.github.skywalker.paxos;

import static com.google.common.base.Preconditions.checkState;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedException.Reason;
import io.github.skywalker.api.FeedListener;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Feeds and messages on whole nodes. */
@VirtualTime
class FeedTest {
  @TempDir Path directory;
  private ManagedCluster cluster;
  private VirtualClient client;
  private Supplier<EchoMachine> machines = EchoMachine::new;
  private boolean raisesVersions = true;
  private UnaryOperator<NodeOptions.Builder> nodeOptions = node -> node;

  private static final class Received {
    final Queue<FeedEvent> events = new ArrayDeque<>();
    final FeedSubscription subscription;

    Received(Feed feed) throws Exception {
      subscription = feed.listen(events::add);
      subscription.started().get(30, SECONDS);
    }

    FeedEvent next() {
      TestBed.current().poll(Duration.ofSeconds(30), Duration.ofMillis(1), () -> !events.isEmpty());
      FeedEvent next = events.poll();
      assertNotNull(next, () -> "no event; " + subscription.ended());
      return next;
    }

    void expect(List<String> keys) {
      for (String key : keys) {
        assertEquals(key, text(next().key()));
      }
    }
  }

  private void start(int nodes, boolean allowsClients) throws IOException {
    cluster = new ManagedCluster(directory, nodes);
    cluster.nodeOptions = nodeOptions;
    cluster.managedOptions =
        managed ->
            managed
                .groupType(EffectsMachine.TYPE, group -> group.machine(new EffectsMachine()))
                .clientsMaySubscribe(allowsClients)
                .groupType(
                    EchoMachine.TYPE,
                    group ->
                        group
                            .machine(machines.get())
                            .autoRaiseVersions(raisesVersions)
                            .skipFailedCommands(false)
                            .keptInstances(0)
                            .maxElectionDelay(Duration.ofMillis(100)));
    cluster.startFirst(nodes);
    client = VirtualClient.connect(Duration.ofSeconds(30), cluster.address(0));
  }

  @AfterEach
  void close() {
    if (client != null) {
      client.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  private int create(String name, int replicas) {
    return cluster.catalog(0).createGroup(name, EchoMachine.TYPE, replicas).join();
  }

  private static List<String> numbered(String pattern, int from, int to) {
    return IntStream.rangeClosed(from, to)
        .mapToObj(i -> pattern.replace("#", Integer.toString(i)))
        .toList();
  }

  private List<String> propose(String group, List<String> commands) {
    for (var result :
        commands.stream().map(each -> client.group(group).propose(bytes(each))).toList()) {
      assertEquals(Status.OK, result.join().status());
    }
    return commands;
  }

  private static Reason endOf(FeedSubscription subscription) {
    Throwable failure =
        assertThrows(ExecutionException.class, () -> subscription.ended().get(30, SECONDS));
    return assertInstanceOf(FeedException.class, failure.getCause()).reason();
  }

  private static Reason endOf(Feed feed) {
    return endOf(feed.listen(event -> {}));
  }

  @Test
  void eventsAndMessagesContinueWhileEachNodeLoadsACheckpoint() throws Exception {
    start(3, true);
    List<Integer> groups = List.of(create("a", 3), create("b", 3));
    Received replies = new Received(client.feeds().group("a"));
    Received messages = new Received(client.feeds().group("b"));
    for (int place = 0; place < 3; place++) {
      int first = 100 * place + 1;
      propose("a", numbered("b<m#", first, first + 49));
      cluster.stop(place);
      propose("a", numbered("b<m#", first + 50, first + 99));
      for (int group : groups) {
        for (int other = 1; other <= 2; other++) {
          ClusterBackup.checkpoint(cluster.node((place + other) % 3), group).join();
        }
      }
      cluster.start(place).ready().get(30, SECONDS);
    }
    messages.expect(numbered("m# from a", 1, 300));
    replies.expect(numbered("m# EXECUTED #", 1, 300));
    for (int place = 0; place < 3; place++) {
      new Received(cluster.node(place).feeds().group("b").fromOldest())
          .expect(numbered("m# from a", 1, 300));
    }
    assertEquals(Map.of(), client.feeds().group("a").status().join().unanswered());
  }

  @Test
  void aConsumerHoldsEventsBackAndOtherSubscribersLearnThatTheyFellBehind() throws Exception {
    start(1, true);
    int group = create("a", 1);
    GroupFeed feed = client.feeds().group("a");
    propose("a", List.of("early"));
    GroupFeed.Answer read = feed.query(new byte[0], ReadConsistency.LINEARIZABLE).join();
    assertEquals("1", text(read.value()));
    feed.commit("index", FeedPosition.parse(read.position().toString())).join();
    List<String> later = propose("a", numbered("e#", 1, 2_000));
    cluster.node(0).control().local().checkpoint(group).join();
    cluster.stop(0);
    cluster.start(0);
    new Received(feed.forConsumer("index")).expect(later);
    new Received(feed.after(read.position()).withPrefix(bytes("e200")))
        .expect(List.of("e200", "e2000"));

    FeedPosition newest = feed.status().join().newest();
    feed.commit("index", newest).join();
    feed.commit("index", read.position()).join();
    assertEquals(Map.of("index", newest), feed.status().join().consumers());
    assertEquals(Reason.FELL_BEHIND, endOf(feed.after(read.position())));
    assertEquals(Reason.HISTORY_CHANGED, endOf(feed.after(new FeedPosition(newest.number(), 7))));
    assertThrows(
        CompletionException.class,
        feed.commit("index", new FeedPosition(newest.number(), 7))::join);
    FeedPosition beyond = new FeedPosition(newest.number() + 1, 7);
    assertEquals(Reason.HISTORY_CHANGED, endOf(feed.after(beyond)));
    assertThrows(CompletionException.class, feed.trim(beyond)::join);
    assertThrows(CompletionException.class, feed.trim(new FeedPosition(newest.number(), 7))::join);
    assertEquals(
        Status.CONFLICT,
        ControlResult.ofFailure(
                assertThrows(CompletionException.class, feed.commit("index", beyond)::join))
            .status());
  }

  @Test
  void aSubscriberFallsBehindOnlyIfNoReplicaHasItsEvents() throws Exception {
    AtomicInteger replicas = new AtomicInteger();
    machines =
        () ->
            replicas.incrementAndGet() < 3
                ? new EchoMachine()
                : new EchoMachine() {
                  @Override
                  public Optional<FeedOptions> feedOptions() {
                    return Optional.of(FeedOptions.DEFAULT);
                  }
                };
    start(3, true);
    create("a", 3);
    List<String> all = propose("a", numbered("#" + "x".repeat(50_000), 1, 5));
    propose("a", List.of("deletes the oldest events on two replicas"));

    new Received(client.feeds().group("a").after(FeedPosition.START)).expect(all);
    for (int node = 0; node < 3; node++) {
      new Received(cluster.node(node).feeds().group("a").after(FeedPosition.START)).expect(all);
    }

    GroupFeed feed = client.feeds().group("a");
    feed.trim(feed.status().join().newest()).join();
    assertEquals(Reason.FELL_BEHIND, endOf(feed.after(FeedPosition.START)));
  }

  @Test
  void aNewConsumerLearnsOfDeletedEvents() throws Exception {
    start(1, true);
    Feed consumer = client.feeds().type(EchoMachine.TYPE).forConsumer("index");
    create("a", 1);
    propose("a", numbered("#" + "x".repeat(50_000), 1, 3));
    propose("a", List.of("deletes the oldest events"));
    assertEquals(Reason.FELL_BEHIND, endOf(consumer));

    GroupFeed feed = client.feeds().group("a");
    FeedPosition oldest = feed.status().join().oldest();
    feed.commit("index", oldest).join();
    assertEquals(oldest.number() + 1, new Received(consumer).next().position().number());
  }

  private boolean sends(String sender, String target, int bytes) {
    byte[] command = bytes(target + "<" + "x".repeat(bytes));
    return Boolean.parseBoolean(text(client.group(sender).propose(command).join().output()));
  }

  private boolean warns(int place, String text) {
    return cluster.node(place).health().warnings().stream()
        .anyMatch(warning -> warning.reason().contains(text));
  }

  @Test
  void theBacklogsOfOneMemberStopAllSendersToADeadTargetAndNoOtherMessages() throws Exception {
    AtomicInteger started = new AtomicInteger();
    nodeOptions = node -> started.incrementAndGet() == 3 ? node.maxBacklogBytes(1 << 20) : node;
    start(3, true);
    List<String> senders = numbered("s#", 1, 3);
    senders.forEach(name -> create(name, 3));
    create("healthy", 1);
    cluster.catalog(0).createGroup("dead", EffectsMachine.TYPE, 1).join();
    Received healthy = new Received(client.feeds().group("healthy"));
    for (int i = 0; i < 5; i++) { // The last one exceeds a quarter of the limit.
      assertTrue(sends(senders.get(i % 2), "dead", 60_000));
    }
    for (String sender : senders) {
      Wait.seconds(30).until(() -> !sends(sender, "dead", 1_000));
      int waiting =
          client.feeds().group(sender).status().join().unanswered().getOrDefault("dead", 0);
      assertTrue(waiting < 3_000, "only the limit of the group has refused the message");
      assertTrue(sends(sender, "healthy", 60_000));
      assertTrue(text(healthy.next().key()).endsWith(sender));
    }
    assertTrue(warns(2, "messages to [dead]"));

    cluster.catalog(0).deleteGroup("dead").join();
    Wait.seconds(30).until(() -> sends("s3", "dead", 1_000));
  }

  @Test
  void theBacklogOfAWaitingSenderDoesNotKeepItsTargetFull() throws Exception {
    nodeOptions = node -> node.maxBacklogBytes(1 << 20);
    machines =
        () ->
            new EchoMachine() {
              @Override
              public byte[] execute(Execution execution) {
                checkState(!text(execution.copyValue()).equals("throw"));
                return super.execute(execution);
              }
            };
    start(3, true);
    List.of("stopped", "working", "target").forEach(name -> create(name, 3));
    assertEquals(Status.HALTED, client.group("target").propose(bytes("throw")).join().status());
    Wait.seconds(30).until(() -> !sends("stopped", "target", 60_000));
    assertEquals(Status.HALTED, client.group("stopped").propose(bytes("throw")).join().status());

    Wait.seconds(30).until(() -> sends("working", "target", 60_000));
  }

  @Test
  void healthShowsDamagedEventsOfASingleReplica() throws Exception {
    start(1, true);
    int group = create("a", 1);
    propose("a", List.of("x".repeat(20_000), "the first event is written"));
    try (Stream<Path> files = Files.walk(cluster.dataDirectory(0))) {
      Path events = files.filter(file -> file.endsWith("feed/1")).findAny().orElseThrow();
      Files.write(events, bytes("damage"), StandardOpenOption.WRITE);
    }
    assertThrows(
        CompletionException.class, cluster.node(0).control().local().checkpoint(group)::join);
    Wait.seconds(10).until(() -> warns(0, "No other member can repair it"));
  }

  @Test
  void aTypeCoversLaterGroupsAndRepliesTellTheFateOfATarget() throws Exception {
    start(1, true);
    create("a", 1);
    cluster.catalog(0).createGroup("plain", ManagedCluster.TYPE, 1).join();
    propose("a", List.of("early"));
    Received all = new Received(client.feeds().type(EchoMachine.TYPE));
    propose("a", List.of("b<one"));
    all.expect(List.of("one NO_GROUP"));
    propose("a", List.of("plain<two"));
    all.expect(List.of("two NOT_EXECUTED"));
    for (int round = 0; round < 2; round++) {
      cluster.node(0).propose(create("b", 1), bytes("first")).join();
      all.expect(List.of("first"));
      Received single = new Received(client.feeds().group("b"));
      cluster.catalog(0).deleteGroup("b").join();
      assertEquals(Reason.NO_GROUP, endOf(single.subscription));
    }
    assertEquals(
        List.of("a", "plain"),
        client.feeds().groups().join().stream().map(Feeds.Listed::name).toList());
    assertEquals(Reason.REFUSED, endOf(client.feeds().group("plain")));
    CompletableFuture<String> deleted = TestBed.future();
    client
        .feeds()
        .type(EchoMachine.TYPE)
        .after(Map.of("a", FeedPosition.START, "b", FeedPosition.START))
        .listen(
            new FeedListener() {
              @Override
              public void onEvent(FeedEvent event) {}

              @Override
              public void onDeleted(String group) {
                deleted.complete(group);
              }
            });
    assertEquals("b", deleted.get(30, SECONDS));
    client.close();
    assertEquals(Reason.CLOSED, endOf(all.subscription));
  }

  @Test
  void clientsNeedThePermission() throws Exception {
    start(1, false);
    assertEquals(Reason.REFUSED, endOf(client.feeds().type(EchoMachine.TYPE)));
    create("a", 1);
    assertEquals(Reason.REFUSED, endOf(client.feeds().group("a").after(FeedPosition.START)));
    new Received(cluster.node(0).feeds().group("a")).expect(propose("a", List.of("for nodes")));
  }

  @Test
  void aStaticMachineThatStoresItsOwnStateKeepsItsEventsOverRestarts() throws Exception {
    EchoMachine durable =
        new EchoMachine() {
          private long upTo;

          @Override
          public byte[] execute(Execution execution) {
            upTo = execution.instance();
            return super.execute(execution);
          }

          @Override
          public long executedUpTo() {
            return upTo;
          }

          @Override
          public void discardStoredState() {
            count = 0;
          }
        };
    Member self = new Member(1, "127.0.0.1", TestBed.current().freePort());
    NodeOptions options =
        NodeOptions.builder()
            .self(self)
            .dataDirectory(directory)
            .segmentBytes(4 << 20)
            .diskReserveBytes(0)
            .group(
                GroupOptions.builder(0)
                    .foundingMembers(List.of(self))
                    .useMaster(false)
                    .machine(durable)
                    .build())
            .build();
    for (int start = 1; start <= 4; start++) {
      try (Node node = TestBed.current().start(options)) {
        assertEquals(
            Integer.toString(start), text(node.propose(0, bytes("e" + start)).join().output()));
        new Received(node.feeds().group(0).fromOldest()).expect(numbered("e#", 1, start));
        if (start == 2) {
          node.control().local().checkpoint(0).join();
        }
      }
    }
  }

  private static final class LaterFeed extends EchoMachine {
    @Override
    public int version() {
      return 1;
    }

    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(OPTIONS.withSinceVersion(1));
    }
  }

  @Test
  void theFirstCommandOfANewGroupWaitsForTheVersionOfTheFeed() throws Exception {
    machines = LaterFeed::new;
    start(1, true);
    Received all = new Received(client.feeds().type(EchoMachine.TYPE));
    for (String name : List.of("a", "b", "c")) {
      create(name, 1);
      all.expect(propose(name, List.of("first", "second")));
      new Received(client.feeds().group(name).after(FeedPosition.BEFORE_EVENTS))
          .expect(List.of("first"));
    }
  }

  @Test
  void commandsBeforeTheVersionOfTheFeedAreNoSilentGap() throws Exception {
    machines = LaterFeed::new;
    raisesVersions = false;
    start(1, true);
    Received all = new Received(client.feeds().type(EchoMachine.TYPE));
    int group = create("a", 1);
    propose("a", List.of("without an event"));
    assertTrue(cluster.node(0).control().raiseVersions(group).join().isOk());
    assertEquals(Reason.FELL_BEHIND, endOf(all.subscription));

    cluster.node(0).control().local().checkpoint(group).join();
    cluster.stop(0);
    cluster.start(0);
    GroupFeed feed = client.feeds().group("a");
    assertEquals(Reason.FELL_BEHIND, endOf(feed.after(FeedPosition.START)));
    new Received(feed.fromOldest()).expect(propose("a", List.of("with an event")));
  }
}
