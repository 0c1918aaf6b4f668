package io.github.skywalker.machine.tables;

import static io.github.skywalker.machine.tables.Shops.NAME;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedListener;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.Mirror;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Shards;
import io.github.skywalker.api.Splitting;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.machine.tables.Diaries.Fill;
import io.github.skywalker.machine.tables.Diaries.Total;
import io.github.skywalker.machine.tables.Diaries.Write;
import io.github.skywalker.paxos.HookedWorld;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Splits of shards in a cluster of three nodes, under the load of a client and a node. Rules Z. */
@VirtualTime
final class SplitTest {
  private static final Duration MOMENT = Duration.ofMillis(200);

  @TempDir Path directory;
  private Shops shops;
  private VirtualClient client;
  private Shards shards;
  private DiaryWriters writers;

  private void start(boolean isOnDisk, int count, Supplier<? extends TableMachine> machine)
      throws IOException {
    if (shops == null) {
      shops = new Shops(directory, isOnDisk);
    }
    shops.startThree(machine);
    shops.cluster.node(1).shards(NAME).create(NAME, count, 3).join();
    connect();
  }

  private void start(boolean isOnDisk, int count) throws IOException {
    start(isOnDisk, count, Diaries::new);
    writers = new DiaryWriters(shards, shops.cluster.node(1).shards(NAME));
    writers.runFor(MOMENT);
  }

  private void connect() {
    client =
        VirtualClient.connect(
            shops.cluster.address(0), shops.cluster.address(1), shops.cluster.address(2));
    shards = client.shards(NAME);
  }

  @AfterEach
  void stop() {
    client.close();
    shops.close();
  }

  private Catalog catalog() {
    return shops.cluster.catalog(1);
  }

  private void split(int count) {
    CompletableFuture<Integer> done = catalog().splitShards(NAME);
    writers.runUntil(done::isDone);
    assertEquals(count, done.join());
    writers.runFor(MOMENT);
  }

  private void awaitDeletionOfParents(int count) {
    Wait.slowly(90, "the deletion of the parents")
        .until(() -> catalog().layout().groups().size() == count + 1);
  }

  private void assertHealthy() {
    shops
        .cluster
        .runningNodes()
        .forEach(node ->
            Wait.slowly(10, "health").until(node::health, health -> health.problems().isEmpty()));
  }

  @Test
  void shardsDoubleUnderLoad() throws IOException {
    start(false, 2);
    writers.longestWaitNanos = 0;
    split(4);
    writers.assertComplete(shards);
    assertEquals(4, shards.count().join());
    assertEquals(
        new Shard(NAME, 0, 4).allGroups(),
        shards.all().join().stream().map(GroupHandle::name).toList());
    assertTrue(writers.longestWaitNanos < 1_000_000_000, writers.longestWaitNanos + " ns");
  }

  @Tag("extended")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void twoSplitsLeaveEachRowInOneShardAndDeleteTheParents(boolean isOnDisk) throws IOException {
    start(isOnDisk, 1);
    VirtualClient idle = VirtualClient.connect(shops.cluster.address(0));
    Diaries.SERVICE.on(idle.shards(NAME)).call(new Fill("t0", 0, 0, 0)).join();
    split(2);
    split(4);
    writers.assertComplete(shards);
    awaitDeletionOfParents(4);

    // A sender that has missed both splits, and a program that starts again.
    Diaries.SERVICE.on(idle.shards(NAME)).call(new Fill("t0", 0, 0, 0)).join();
    idle.close();
    shops.cluster.node(1).shards(NAME).create(NAME, 1, 3).join();
    assertEquals(5, catalog().layout().groups().size());
    shops.rollOut(Diaries::new, 0, 2);
    writers.runFor(MOMENT);
    writers.assertComplete(shards);
    for (int shard : catalog().shardsOf(NAME)) {
      assertEquals("", shops.versionOn(0, shard).conversion());
      assertEquals(2, catalog().ancestorsOf(shard).size());
    }
    assertHealthy();
  }

  @Tag("extended")
  @Test
  void queriesOfAWholeShardSeeNoRowOfTheOtherChild() throws IOException {
    start(false, 1, Diaries::new);
    for (int tenant = 0; tenant < 8; tenant++) {
      Diaries.SERVICE.on(shards).call(new Fill("t" + tenant, 0, 3000, 1)).join();
    }
    CompletableFuture<Integer> done = catalog().splitShards(NAME);
    boolean hasSeenDeletion = false;
    for (String work = "";
        !done.isDone() || !work.isEmpty();
        VirtualBed.pass(Duration.ofMillis(50))) {
      assertEquals(24_000, DiaryWriters.total(shards));
      work = shops.versionOn(1, catalog().shardsOf(NAME).getFirst()).conversion();
      hasSeenDeletion |= work.contains("deleting the rows of other shards");
    }
    assertTrue(hasSeenDeletion);
    assertEquals(24_000, DiaryWriters.total(shards));
  }

  @Tag("extended")
  @Test
  void aCallThatIsRepeatedAfterTheSplitIsExecutedOnce() throws IOException {
    start(false, 1, Diaries::new);
    RequestId id = VirtualBed.current().requestId();
    ProposeOptions once = ProposeOptions.DEFAULT.withRequestId(id);
    assertEquals(1, Diaries.SERVICE.on(shards).call(new Write("t0", 1), once).join());
    catalog().splitShards(NAME).join();
    assertEquals(1, Diaries.SERVICE.on(shards).call(new Write("t0", 1), once).join());
    assertEquals(
        Status.INVALID_NODE,
        client.group(new Shard(NAME, 0, 1).group()).propose(new byte[1]).join().status());
  }

  @Tag("extended")
  @ParameterizedTest
  @ValueSource(ints = {0, 20, 40, 60, 80, 120, 200})
  void aSplitContinuesAfterANodeHasStopped(int millis) throws IOException {
    start(millis % 40 == 0, 2);
    int place = millis / 20 % 2 * 2;
    catalog().beginSplit(NAME, 4).join();
    writers.runFor(Duration.ofMillis(millis));
    shops.cluster.stop(place);
    writers.runUntil(() -> catalog().shardsOf(NAME).size() == 4);
    shops.start(place, Diaries::new);
    writers.runUntil(() -> shops.cluster.node(place).health().isReady());
    shops.cluster.stop(2 - place); // The node that has returned is needed now.
    writers.runFor(Duration.ofSeconds(2));
    writers.assertComplete(shards);
  }

  @Tag("extended")
  @Test
  void aWitnessJoinsTheChildren() throws IOException {
    shops = new Shops(directory, false);
    shops.cluster.witnesses = Set.of(2);
    start(false, 1);
    split(2);
    shops.cluster.stop(0);
    writers.runFor(Duration.ofSeconds(3));
    writers.assertComplete(shards);
  }

  @Tag("extended")
  @ParameterizedTest
  @ValueSource(ints = {0, 20, 40, 60, 80, 120, 200})
  void aBackupDuringASplitRestoresCompletely(int millis) throws IOException {
    start(false, 2);
    catalog().beginSplit(NAME, 4).join();
    writers.runFor(Duration.ofMillis(millis));
    int acknowledged = writers.leastAcknowledged();
    Path backup = shops.backUp();
    client.close();
    shops.restore(backup);
    shops.startThree(Diaries::new);
    connect();
    Wait.slowly(60, "the end of the split").until(() -> catalog().shardsOf(NAME).size() == 4);
    long total = 0;
    for (int tenant = 0; tenant < DiaryWriters.TENANTS; tenant++) {
      String name = "t" + tenant;
      int told =
          Diaries.SERVICE.on(shards).query(new Diaries.Read(Diaries.senderOf(name))).join().lines();
      Diaries.Counts counts =
          Wait.slowly(30, "all effects")
              .until(
                  () -> Diaries.SERVICE.on(shards).query(new Diaries.Read(name)).join(),
                  now ->
                      now.equals(new Diaries.Counts(now.lines(), now.lines(), told, now.lines())));
      assertTrue(counts.lines() >= acknowledged);
      total += counts.lines();
    }
    assertEquals(total, DiaryWriters.total(shards));
  }

  /* Feeds. */

  /** Fails unless it gets each line of a tenant once, and in order. */
  private static final class Reader implements FeedListener {
    final Map<String, Integer> last = new TreeMap<>();
    final Map<String, FeedPosition> positions = new HashMap<>();
    final List<FeedSubscription> subscriptions = new ArrayList<>();
    BiConsumer<String, FeedPosition> commit = (_, _) -> {};

    FeedSubscription follow(Feed feed) {
      subscriptions.add(feed.listen(this));
      return subscriptions.getLast();
    }

    @Override
    public void onEvent(FeedEvent event) {
      int number = Integer.parseInt(new String(event.value(), UTF_8));
      assertEquals(last.merge(new String(event.key(), UTF_8), 1, Integer::sum), number);
    }

    @Override
    public void onProgress(String group, FeedPosition position) {
      positions.put(group, position);
      commit.accept(group, position);
    }

    @Override
    public void onDeleted(String group) {
      throw new AssertionError(group + " counts as deleted");
    }

    void await(int tenants, int lines) {
      Wait.slowly(30, "all events")
          .until(
              () -> {
                subscriptions.forEach(each -> each.ended().getNow(null));
                return last;
              },
              _ ->
                  last.size() == tenants && last.values().stream().allMatch(each -> each == lines));
    }
  }

  private Feed feedOfKey() {
    return shards.of("t7").feed().withPrefix("t7".getBytes(UTF_8));
  }

  @Tag("extended")
  @Test
  void runningSubscribersGetEachEventOnceAndInOrder() throws IOException {
    start(false, 1);
    Reader ofType = new Reader();
    Reader ofShard = new Reader();
    Reader ofKey = new Reader();
    ofType.follow(client.feeds().type(NAME).forConsumer("all"));
    ofShard.follow(shards.all().join().getFirst().feed().fromOldest());
    ofKey.follow(feedOfKey().forConsumer("one"));
    writers.runFor(MOMENT);
    split(2);
    split(4);
    ofType.await(DiaryWriters.TENANTS, writers.written[0]);
    ofShard.await(DiaryWriters.TENANTS, writers.written[0]);
    ofKey.await(1, writers.written[0]);
  }

  @Tag("extended")
  @Test
  void subscribersThatWereDownContinueAfterTheParentsAreDeleted() throws IOException {
    start(false, 1);
    Reader ofType = new Reader();
    Reader withPositions = new Reader();
    Reader ofKey = new Reader();
    ofType.commit =
        (group, position) -> {
          var _ = client.feeds().group(group).commit("all", position);
        };
    ofKey.commit =
        (_, position) -> {
          var _ = shards.of("t7").feed().commit("one", position);
        };
    List<FeedSubscription> first =
        List.of(
            ofType.follow(client.feeds().type(NAME).forConsumer("all")),
            withPositions.follow(client.feeds().type(NAME).fromOldest()),
            ofKey.follow(feedOfKey().forConsumer("one")));
    VirtualBed.pass(Duration.ofSeconds(2));
    first.forEach(FeedSubscription::close);
    writers.runFor(MOMENT);
    split(2);
    split(4);
    awaitDeletionOfParents(4);

    ofType.follow(client.feeds().type(NAME).forConsumer("all"));
    withPositions.follow(client.feeds().type(NAME).after(withPositions.positions));
    ofKey.follow(feedOfKey().forConsumer("one"));
    ofType.await(DiaryWriters.TENANTS, writers.written[0]);
    withPositions.await(DiaryWriters.TENANTS, writers.written[0]);
    ofKey.await(1, writers.written[0]);
    // The consumer of the key holds no events in the other shards.
    assertEquals(
        1,
        shards.all().join().stream()
            .filter(shard ->
                client.feeds().group(shard.name()).status().join().consumers().containsKey("one"))
            .count());
  }

  @Tag("extended")
  @Test
  void aMirrorReplacesTheParentByItsChildren() throws IOException {
    start(false, 1);
    Map<String, Long> lines = new TreeMap<>();
    FeedSubscription mirror =
        client
            .feeds()
            .type(NAME)
            .mirror(
                new Mirror() {
                  @Override
                  public void clear(String group) {
                    lines.remove(group);
                  }

                  @Override
                  public byte[] question(String group, byte[] from) {
                    return Diaries.SERVICE.codecs().query(new Total());
                  }

                  @Override
                  public Optional<byte[]> load(String group, byte[] page) {
                    lines.put(group, Diaries.SERVICE.resultOf(new Total(), page));
                    return Optional.empty();
                  }

                  @Override
                  public void onEvent(FeedEvent event) {
                    lines.merge(event.group(), 1L, Long::sum);
                  }
                });
    writers.runFor(MOMENT);
    split(2);
    writers.assertComplete(shards);
    long total = DiaryWriters.total(shards);
    Wait.slowly(10, "the copy")
        .until(() -> lines.values().stream().mapToLong(Long::longValue).sum() == total);
    assertEquals(Set.copyOf(new Shard(NAME, 0, 2).allGroups()), lines.keySet());
    assertFalse(mirror.ended().isDone());
  }

  /* Refusals. */

  private void assertRefused(int count, Status status, String text) {
    CompletionException failure =
        assertThrows(CompletionException.class, () -> catalog().beginSplit(NAME, count).join());
    NodeException refusal = assertInstanceOf(NodeException.class, failure.getCause());
    assertEquals(status, refusal.status(), refusal.getMessage());
    assertTrue(refusal.getMessage().contains(text), refusal.getMessage());
    VirtualBed.pass(Duration.ofSeconds(1));
    assertEquals(2, catalog().shardsOf(NAME).size());
  }

  @Test
  void aSplitNeedsAKeyAndADoubledNumber() throws IOException {
    start(false, 2, Shops::first);
    assertRefused(0, Status.UNAVAILABLE, "its service declares no key");
    assertRefused(6, Status.CONFLICT, "2 cannot become 6");
    assertRefused(1, Status.CONFLICT, "2 cannot become 1");
    assertRefused(2048, Status.CONFLICT, "2 cannot become 2048");
    assertTrue(catalog().beginSplit(NAME, 2).join().isDone());
  }

  @Tag("extended")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSplitIsRefusedUntilEachDiskHasRoom(boolean isOnDisk) throws IOException {
    shops = new Shops(directory, isOnDisk);
    HookedWorld world = new HookedWorld();
    shops.cluster.worlds.put(2, world);
    start(isOnDisk, 2, Diaries::new);
    for (int tenant = 0; tenant < 16; tenant++) {
      Diaries.SERVICE.on(shards).call(new Fill("t" + tenant, 0, 16, 1 << 16)).join();
    }
    catalog().shardsOf(NAME).forEach(shard -> checkpoint(2, shard));
    world.leaveRoom(24 << 20);
    assertRefused(0, Status.UNAVAILABLE, shops.cluster.address(2) + ", the disk has room for 2");

    world.leaveRoom(200 << 20);
    assertEquals(4, catalog().splitShards(NAME).join());
  }

  private void checkpoint(int place, int group) {
    VirtualBed.pass(MOMENT);
    shops.cluster.node(place).control().local().checkpoint(group).join();
  }

  /** Claims a quarter of the heap. */
  private static final class Large implements StateMachine, StreamCheckpoint, Splitting {
    @Override
    public byte[] execute(Execution command) {
      return new byte[0];
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      return _ -> {};
    }

    @Override
    public void restoreStream(DataInputStream in) {}

    @Override
    public Optional<Splitting> splitting() {
      return Optional.of(this);
    }

    @Override
    public Optional<String> obstacle(int version) {
      return Optional.empty();
    }

    @Override
    public long heapBytes() {
      return Runtime.getRuntime().maxMemory() / 4;
    }

    @Override
    public void onSplit(Shard shard, int firstCount) {}
  }

  @Tag("extended")
  @Test
  void aSplitIsRefusedIfAHeapLacksRoom() throws IOException {
    shops = new Shops(directory, false);
    shops.cluster.managedOptions =
        managed -> managed.groupType(NAME, group -> group.machine(Large::new));
    shops.cluster.startFirst(3).node(1).shards(NAME).create(NAME, 2, 3).join();
    connect();
    assertRefused(0, Status.UNAVAILABLE, "the heap has room for");
  }
}
