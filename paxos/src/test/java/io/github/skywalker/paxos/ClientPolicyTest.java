package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ClientPolicy;
import io.github.skywalker.api.ClientPolicy.Action;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedListener;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.Mirror;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.PrefixPolicy;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client without a name in a cluster of three nodes with a policy. */
@VirtualTime
final class ClientPolicyTest {
  private static final ClientPolicy OWN = PrefixPolicy.builder().grantAll("", "own/").build();

  @TempDir Path directory;
  private ManagedCluster cluster;
  private VirtualClient client;
  private ClientPolicy policy = OWN;

  @BeforeEach
  void start() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions =
        managed ->
            managed
                .groupType(EmittingList.TYPE, group -> group.machine(new EmittingList()))
                .clientsMaySubscribe(true)
                .clientsMayCreate(EmittingList.TYPE, 10)
                .clientPolicy((name, action, group) -> policy.allows(name, action, group));
    cluster.startFirst(3);
    create("own/1");
    create("other/1");
    client = VirtualClient.connect(cluster.address(0));
  }

  @AfterEach
  void close() {
    client.close();
    cluster.close();
  }

  private int create(String name) {
    int id = cluster.catalog(0).createGroup(name, EmittingList.TYPE, 3).join();
    assertEquals(Status.OK, cluster.node(0).propose(id, bytes(name)).join().status());
    return id;
  }

  private String valuesOf(String group) {
    return text(cluster.node(0).group(group).query(new byte[0]).join());
  }

  private static void assertRefused(ProposeResult result) {
    assertEquals(Status.CONFLICT, result.status(), result.detail());
    assertEquals(Status.Fate.NEVER, result.fate());
    assertTrue(
        result.detail().contains("the policy of the cluster does not allow"), result.detail());
  }

  private static void assertRefused(CompletableFuture<?> call, Action action) {
    Throwable why = assertThrows(CompletionException.class, call::join).getCause();
    assertEquals(Status.CONFLICT, assertInstanceOf(NodeException.class, why).status());
    assertTrue(why.getMessage().contains("the action " + action), why.getMessage());
  }

  @Test
  void aRefusalIsImmediateAndDoesNotTellWhetherTheGroupExists() {
    long before = TestBed.current().clock().nanos();
    for (String name : List.of("other/1", "other/missing")) {
      GroupHandle group = client.handle(name);
      assertRefused(group.propose(bytes("x")).join());
      assertRefused(group.query(new byte[0]), Action.READ);
      assertRefused(group.create(EmittingList.TYPE, 3), Action.CREATE);
      assertRefused(client.feeds().group(name).status(), Action.SUBSCRIBE);
      assertRefused(client.feeds().group(name).removeConsumer("billing"), Action.MANAGE_FEED);
    }

    assertTrue(TestBed.current().clock().nanos() - before < 1_000_000_000);
    assertEquals("other/1", valuesOf("other/1"));
    assertEquals(
        List.of("own/1"), client.feeds().groups().join().stream().map(Feeds.Listed::name).toList());
  }

  @Test
  void exactlyTheProposalsBeforeARevocationAreExecutedAndALaterGrantWorks() {
    GroupHandle group = client.handle("own/1");
    List<String> executed = new ArrayList<>(List.of("own/1"));
    for (int round = 0; round < 5; round++) {
      policy = OWN;
      assertEquals(Status.OK, group.propose(bytes("granted")).join().status());
      executed.add("granted");
      // Only one request is refused. Those after it reach the log, and must have no effect.
      AtomicInteger left = new AtomicInteger(round);
      policy = (name, action, any) -> action != Action.WRITE || left.getAndDecrement() != 0;
      List<CompletableFuture<ProposeResult>> results = new ArrayList<>();
      for (int i = 0; i < 8; i++) { // Proposals with and without request ids share no run.
        ProposeOptions withId = ProposeOptions.DEFAULT.withRequestId(TestBed.current().requestId());
        results.add(group.propose(bytes("v" + i), i % 2 == 0 ? withId : ProposeOptions.DEFAULT));
      }

      for (int i = 0; i < results.size(); i++) {
        if (i < round) {
          assertEquals(Status.OK, results.get(i).join().status());
          executed.add("v" + i);
        } else {
          assertRefused(results.get(i).join());
        }
      }
    }
    assertEquals(String.join(",", executed), valuesOf("own/1"));
  }

  @Test
  void aRefusedRepetitionLeavesTheOutcomeUnknown() {
    GroupHandle group = client.handle("own/1");
    assertEquals(Status.OK, group.propose(bytes("first")).join().status());
    cluster.stop(1);
    cluster.stop(2);
    AtomicInteger asked = new AtomicInteger();
    policy = (name, action, any) -> action != Action.WRITE || asked.incrementAndGet() == 1;

    ProposeResult result = group.propose(bytes("second")).join();

    assertEquals(Status.Fate.UNKNOWN, result.fate(), result.detail());
    assertTrue(result.detail().contains("does not allow"), result.detail());
  }

  @Test
  void aPolicyThatThrowsRefusesOnlyItsRequest() {
    policy =
        (name, action, group) -> {
          if (group.equals("other/1")) {
            return throwUndeclared(new IOException("thrown by the test"));
          }
          return true;
        };

    assertRefused(client.handle("other/1").propose(bytes("x")).join());
    assertEquals(Status.OK, client.handle("own/1").propose(bytes("x")).join().status());
  }

  /** Throws a checked exception, as code in other languages of the JVM can. */
  @SuppressWarnings("unchecked")
  private static <E extends Exception> boolean throwUndeclared(Exception failure) throws E {
    throw (E) failure;
  }

  /** Collects the events and the deletions. */
  private static final class Seen implements FeedListener {
    final List<String> all = new ArrayList<>();

    @Override
    public void onEvent(FeedEvent event) {
      all.add(text(event.value()));
    }

    @Override
    public void onDeleted(String group) {
      all.add("deleted " + group);
    }
  }

  private Set<String> consumersOf(String group) {
    return cluster.node(0).feeds().group(group).status().join().consumers().keySet();
  }

  @Test
  void aConsumerOfATypeSeesOnlyItsGroupsAndLeavesANamesakeAlone() {
    Feeds ofNode = cluster.node(0).feeds();
    try (FeedSubscription namesake =
        ofNode.type(EmittingList.TYPE).forConsumer("index").listen(new Seen())) {
      namesake.started().join();
    }
    cluster.catalog(0).deleteGroup("other/1").join();
    Seen seen = new Seen();
    try (FeedSubscription own =
        client.feeds().type(EmittingList.TYPE).forConsumer("index").listen(seen)) {
      own.started().join();
      create("other/2");
      create("own/2");
      Wait.seconds(20).until(() -> seen.all.contains("own/2"));
    }
    assertEquals(List.of("own/1", "own/2"), seen.all);

    Seen ofNamesake = new Seen();
    try (FeedSubscription namesake =
        ofNode.type(EmittingList.TYPE).forConsumer("index").listen(ofNamesake)) {
      namesake.started().join();
    }
    assertTrue(ofNamesake.all.contains("deleted other/1"), ofNamesake.all.toString());
  }

  @Test
  void onlyAConsumerWithTheRightForAllGroupsHoldsTheEventsOfOthers() {
    follow("limited");
    policy = PrefixPolicy.builder().grant("", "", Action.SUBSCRIBE).build();
    follow("unlimited");
    policy = OWN;
    create("other/2");
    cluster.catalog(0).deleteGroup("other/2").join();
    cluster.catalog(0).deleteGroup("own/1").join();

    assertFalse(consumersOf("other/1").contains("limited"));
    policy = PrefixPolicy.builder().grant("", "", Action.SUBSCRIBE).build();
    assertEquals(List.of("deleted own/1"), deletions(follow("limited")));
    assertEquals(List.of("deleted own/1", "deleted other/2"), deletions(follow("unlimited")));
  }

  private static List<String> deletions(List<String> seen) {
    return seen.stream().filter(each -> each.startsWith("deleted")).toList();
  }

  private List<String> follow(String consumer) {
    Seen seen = new Seen();
    try (FeedSubscription subscription =
        client.feeds().type(EmittingList.TYPE).forConsumer(consumer).listen(seen)) {
      subscription.started().join();
    }
    return seen.all;
  }

  @Test
  void aSubscriptionToATypeFindsAGroupThatIsGrantedLater() {
    Seen seen = new Seen();
    try (FeedSubscription subscription =
        client.feeds().type(EmittingList.TYPE).fromOldest().listen(seen)) {
      subscription.started().join();
      policy = PrefixPolicy.builder().grantAll("", "").build();

      Wait.seconds(15).until(() -> seen.all.equals(List.of("own/1", "other/1")));
    }
  }

  @Test
  void aRevocationEndsASubscriptionBeforeItsNextEvent() {
    Seen seen = new Seen();
    FeedSubscription subscription = client.feeds().group("own/1").fromOldest().listen(seen);
    Wait.seconds(20).until(() -> !seen.all.isEmpty());

    policy = PrefixPolicy.builder().build();
    cluster.node(0).group("own/1").propose(bytes("secret")).join();

    Throwable why = assertThrows(CompletionException.class, subscription.ended()::join).getCause();
    assertEquals(FeedException.Reason.REFUSED, assertInstanceOf(FeedException.class, why).reason());
    assertEquals(List.of("own/1"), seen.all);
  }

  /** Notes its calls, and leaves out a group that is refused. */
  private static final class Copy implements Mirror {
    final List<String> calls = new ArrayList<>();

    @Override
    public void clear(String group) {
      calls.add("clear");
    }

    @Override
    public byte[] question(String group, byte[] from) {
      return from;
    }

    @Override
    public Optional<byte[]> load(String group, byte[] page) {
      calls.add("load");
      return Optional.empty();
    }

    @Override
    public void onEvent(FeedEvent event) {
      calls.add(text(event.value()));
    }

    @Override
    public Optional<FeedPosition> onError(FeedException error) {
      calls.add(error.reason().name());
      return Optional.empty();
    }
  }

  @Test
  void aMirrorOfATypeLoadsAnIdleGroupAgainWhenItsRightReturns() {
    Copy copy = new Copy();
    client.feeds().type(EmittingList.TYPE).mirror(copy).started().join();

    policy = PrefixPolicy.builder().build();
    Wait.seconds(20).until(() -> copy.calls.contains("REFUSED"));
    policy = OWN;

    Wait.seconds(20).until(() -> copy.calls.lastIndexOf("load") > copy.calls.indexOf("REFUSED"));
    cluster.node(0).group("own/1").propose(bytes("later")).join();
    Wait.seconds(20).until(() -> copy.calls.contains("later"));
    assertEquals(
        List.of("clear", "load", "REFUSED", "clear", "clear", "load", "later"), copy.calls);
  }

  @Test
  void aSubscriptionToATypeGetsTheEventsThatItMissedWithoutItsRight() {
    Copy listener = new Copy();
    client.feeds().type(EmittingList.TYPE).listen(listener).started().join();

    policy = PrefixPolicy.builder().build();
    cluster.node(0).group("own/1").propose(bytes("meanwhile")).join();
    Wait.seconds(20).until(() -> listener.calls.contains("REFUSED"));
    policy = OWN;

    Wait.seconds(20).until(() -> listener.calls.size() > 1);
    assertEquals(List.of("REFUSED", "meanwhile"), listener.calls);
  }
}
