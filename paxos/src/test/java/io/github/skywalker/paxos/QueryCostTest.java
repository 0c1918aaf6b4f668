package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.CapturedQuery;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Confirmations;
import io.github.skywalker.proto.Envelope;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the messages of queries that share them, and checks their outcomes. Rules E21, R8. */
@VirtualTime
@Tag("extended")
final class QueryCostTest {
  private static final byte PLAIN = 0;
  private static final byte THROWS = 1;
  private static final byte LARGE = 2;
  private static final byte SLOW = 3;
  private static final int LARGE_BYTES = 200_000;

  private final Multiset<String> sent = TreeMultiset.create();
  private int asked;
  private int maxReads = 10_000;
  private int mutedGroup = -1;
  private ManagedCluster cluster;
  private VirtualClient client;
  @TempDir Path directory;

  /** Answers with the question. Its first byte selects an exception from that. */
  private final class Echo implements QueryMachine {
    @Override
    public byte[] execute(Execution execution) {
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] question) {
      asked++;
      if (question[0] == THROWS) {
        throw new IllegalArgumentException("no such key");
      }
      return question[0] == LARGE ? Arrays.copyOf(question, LARGE_BYTES) : question;
    }

    @Override
    public Optional<CapturedQuery> captureQuery(byte[] question) {
      if (question[0] != SLOW) {
        return Optional.empty();
      }
      return Optional.of(
          new CapturedQuery() {
            @Override
            public byte[] answer() {
              VirtualBed.work(Duration.ofSeconds(7));
              return query(question);
            }

            @Override
            public void close() {}
          });
    }
  }

  private void start(int groups, int replicas) throws IOException {
    for (int place = 0; place < 3; place++) {
      HookedWorld world = new HookedWorld();
      world.loses = this::countAndLose;
      world.alters = this::withoutMutedGroup;
      cluster.worlds.put(place, world);
    }
    cluster.managedOptions =
        managed ->
            managed.groupType("echo", group -> group.maxPendingReads(maxReads).machine(new Echo()));
    cluster.startFirst(3);
    IntStream.range(0, groups)
        .mapToObj(i -> cluster.catalog(0).createGroup("g" + i, "echo", replicas))
        .toList()
        .forEach(CompletableFuture::join);
    VirtualBed.pass(Duration.ofSeconds(10));
    client = VirtualClient.connect(cluster.address(0));
  }

  @BeforeEach
  void create() throws IOException {
    cluster = new ManagedCluster(directory, 3);
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private boolean countAndLose(Envelope message) {
    sent.add(message.getMessageCase().name());
    sent.add("request", message.getRequests().getRequestsCount());
    sent.add("reply", message.getReplies().getRepliesCount());
    return message.hasConfirmed() && message.getGroup() == mutedGroup;
  }

  /** Moves the entries of one group to a group that does not exist. */
  private Envelope withoutMutedGroup(Envelope message) {
    if (!message.hasConfirmations()) {
      return message;
    }
    Confirmations.Builder all = message.getConfirmations().toBuilder();
    for (int i = 0; i < all.getGroupsCount(); i++) {
      all.setGroups(i, all.getGroups(i) == mutedGroup ? Integer.MAX_VALUE : all.getGroups(i));
    }
    return message.toBuilder().setConfirmations(all).build();
  }

  private static byte[] question(byte kind, int number) {
    return new byte[] {kind, (byte) number, (byte) (number >> Byte.SIZE)};
  }

  private static List<CompletableFuture<byte[]>> ask(int count, IntFunction<GroupHandle> groups) {
    return IntStream.range(0, count)
        .mapToObj(i -> groups.apply(i).query(question(PLAIN, i)))
        .toList();
  }

  private static void check(List<CompletableFuture<byte[]>> answers) {
    for (int i = 0; i < answers.size(); i++) {
      assertArrayEquals(question(PLAIN, i), answers.get(i).join());
    }
  }

  /** Finds the masters with a first round, and counts the second. */
  private void count(int queries, IntFunction<GroupHandle> groups) {
    check(ask(queries, groups));
    sent.clear();
    asked = 0;
    client.dialer().requests = 0;
    client.dialer().replies = 0;
    check(ask(queries, groups));
    assertEquals(queries, asked);
  }

  /** Lets the next captured query at the master wait for seven seconds. */
  private void occupyQueryThread(GroupHandle group) {
    check(ask(1, i -> group));
    group.query(question(SLOW, 0)).join();
    asked = 0;
    client.dialer().requests = 0;
  }

  private static void assertAtMost(int most, int count) {
    assertTrue(count > 0 && count <= most, count + " instead of 1 to " + most);
  }

  @Test
  void aGroupGetsOneRequestAndAllGroupsShareTheirConfirmations() throws IOException {
    start(64, 3);

    count(1_024, i -> client.handle("g" + i % 64));

    assertAtMost(64, client.dialer().requests);
    assertAtMost(64, client.dialer().replies);
    int confirmations =
        sent.count("CONFIRM") + sent.count("CONFIRMED") + sent.count("CONFIRMATIONS");
    assertAtMost(64, confirmations); // Alone, the groups would need 256.
  }

  @Test
  void aGroupThatIsNotConfirmedDelaysNoOtherOfItsExchanges() throws IOException {
    start(12, 3);
    count(12, i -> client.handle("g" + i));
    mutedGroup = cluster.node(0).groups().last();

    List<CompletableFuture<byte[]>> answers = ask(12, i -> client.handle("g" + i));
    VirtualBed.pass(Duration.ofMillis(20));

    assertEquals(11, answers.stream().filter(CompletableFuture::isDone).count());
    mutedGroup = -1;
    check(answers);
  }

  @Test
  void theKeysOfAShardShareARequest() throws IOException {
    start(0, 3);
    cluster.node(0).shards("s").create("echo", 4, 3).join();
    VirtualBed.pass(Duration.ofSeconds(10));

    count(200, i -> client.shards("s").of("key-" + i));

    assertAtMost(4, client.dialer().requests);
    assertAtMost(4, client.dialer().replies);
  }

  @Test
  void aNodeWithoutAReplicaSendsOneRequest() throws IOException {
    start(1, 1);
    int place = cluster.node(0).groups().size() == 1 ? 0 : 1;

    count(500, i -> cluster.node(place).group("g0"));

    assertAtMost(2, sent.count("request"));
    assertAtMost(2, sent.count("reply"));
  }

  @Test
  void aRelayPassesARunOnAsOneRequest() throws IOException {
    start(1, 1);
    String relay = cluster.address(cluster.node(0).groups().size() == 1 ? 0 : 1);
    client.close();
    client = VirtualClient.connect(any -> Address.parse(relay), relay);

    count(500, i -> client.handle("g0"));

    assertAtMost(2, sent.count("request"));
    assertAtMost(2, sent.count("reply"));
  }

  @Test
  void eachQueryOfARunHasItsOwnOutcomeAndRunsOnce() throws IOException {
    start(1, 3);
    GroupHandle group = client.handle("g0");
    occupyQueryThread(group);

    List<CompletableFuture<byte[]>> plain = new ArrayList<>();
    List<CompletableFuture<byte[]>> others = new ArrayList<>();
    var impatient = group.withTimeout(Duration.ofMillis(300)).query(question(SLOW, 9));
    for (byte kind : new byte[] {THROWS, LARGE}) {
      plain.add(group.query(question(PLAIN, plain.size())));
      others.add(group.query(question(kind, 0)));
    }
    plain.add(group.query(question(PLAIN, plain.size())));
    VirtualBed.pass(Duration.ofMillis(50));

    assertEquals(1, client.dialer().requests);
    assertTrue(plain.stream().allMatch(CompletableFuture::isDone));
    assertFalse(impatient.isDone());
    check(plain);
    assertEquals(Status.CONFLICT, statusOf(others.get(0)));
    assertArrayEquals(Arrays.copyOf(question(LARGE, 0), LARGE_BYTES), others.get(1).join());
    assertEquals(Status.TIMEOUT, statusOf(impatient));
    VirtualBed.pass(Duration.ofSeconds(10));
    assertEquals(6, asked);
  }

  @Test
  void theProbesOfASlowQueryFindItInItsRun() throws IOException {
    start(1, 3);
    GroupHandle group = client.handle("g0").withTimeout(Duration.ofSeconds(30));
    occupyQueryThread(group);

    var first = group.query(question(PLAIN, 0));
    var slow = group.query(question(SLOW, 1));
    VirtualBed.pass(Duration.ofSeconds(5));
    assertTrue(first.isDone() && !slow.isDone());

    assertArrayEquals(question(PLAIN, 0), first.join());
    assertArrayEquals(question(SLOW, 1), slow.join());
    assertEquals(2, asked);
    assertEquals(1, client.dialer().requests);
  }

  @Test
  void onlyTheQueriesBeyondTheBoundOfTheGroupAreRepeated() throws IOException {
    maxReads = 10;
    start(1, 3);

    count(40, i -> client.handle("g0"));

    assertTrue(client.dialer().requests >= 1 + 30);
  }

  @Test
  void aRunIsRepeatedAtAnotherNodeIfItsNodeStops() throws IOException {
    start(1, 3);
    count(100, i -> client.handle("g0"));
    mutedGroup = cluster.node(0).groups().last();
    List<CompletableFuture<byte[]>> answers = ask(100, i -> client.handle("g0"));
    VirtualBed.pass(Duration.ofMillis(20));
    assertTrue(answers.stream().noneMatch(CompletableFuture::isDone));

    cluster.stop(cluster.placeOf(cluster.node(0).group("g0").master().join().member().nodeId()));
    mutedGroup = -1;

    check(answers);
  }

  private static Status statusOf(CompletableFuture<byte[]> answer) {
    return ((NodeException) assertThrows(CompletionException.class, answer::join).getCause())
        .status();
  }
}
