package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Shards;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three sites with a round trip of 30 ms, and a sender with 8,000 proposals in flight. The limit of
 * its rate is that number divided by the round trips of a proposal. Rule Q17.
 */
@VirtualTime
@Tag("extended")
final class LongLinksTest {
  private static final Duration ROUND_TRIP = Duration.ofMillis(30);
  private static final int IN_FLIGHT = 8_000;
  private static final double SHARE_OF_LIMIT = 0.85;
  private static final int WARM_UP_TRIPS = 8;
  private static final int MEASURED_TRIPS = 20;
  private static final String TYPE = "sink";
  private static final byte[] VALUE = new byte[100];

  @TempDir Path directory;
  private ManagedCluster cluster;
  private int id;
  private int master;
  private int other;

  /** Proposes again after each result. */
  private static final class Load implements ProposeCallback {
    final Set<Status> statuses = EnumSet.noneOf(Status.class);
    final Consumer<ProposeCallback> propose;
    long results;
    boolean isStopped;

    Load(Consumer<ProposeCallback> propose) {
      this.propose = propose;
    }

    void start(int inFlight) {
      for (int i = 0; i < inFlight; i++) {
        propose.accept(this);
      }
    }

    @Override
    public void done(ProposeResult result) {
      statuses.add(result.status());
      results++;
      if (!isStopped && result.status() == Status.OK) {
        propose.accept(this);
      }
    }
  }

  @BeforeEach
  void start() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions =
        managed ->
            managed.groupType(TYPE, group -> group.machine(command -> null).balanceMaster(false));
    VirtualBed.current().ports().separate(ROUND_TRIP);
    cluster.startFirst(3);
    GroupHandle group = cluster.node(0).group("a");
    id = group.create(TYPE, 3).join();
    assertEquals(Status.OK, group.propose(VALUE).join().status());
    master = cluster.placeOf(group.master().join().member().nodeId());
    other = (master + 1) % 3;
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void theMasterNeedsOneRoundTripById() {
    Node node = cluster.node(master);
    assertRate(1, callback -> node.propose(id, VALUE, ProposeOptions.DEFAULT, callback));
  }

  @Test
  void anotherMemberNeedsOneRoundTripThroughAHandle() {
    assertRate(1, through(cluster.node(other).group("a")));
  }

  @Test
  void aClientAtTheSiteOfTheMasterNeedsOneRoundTrip() {
    try (VirtualClient client = clientAt(master)) {
      assertRate(1, through(client.handle("a")));
    }
  }

  @Test
  void aClientAtAnotherSiteNeedsTwoRoundTrips() {
    try (VirtualClient client = clientAt(other)) {
      assertRate(2, through(client.handle("a")));
    }
  }

  @Test
  void aClientThatReachesOnlyAnotherMemberNeedsTwoRoundTripsThroughItsRelay() {
    Address near = Address.parse(cluster.address(other));
    Address nowhere = Address.parse("127.0.0.1:" + VirtualBed.current().freePort());
    try (VirtualClient client =
        VirtualClient.connect(to -> to.equals(near) ? to : nowhere, cluster.address(other))) {
      client.dialer().moveTo(near);
      assertRate(2, through(client.handle("a")));
    }
  }

  @Test
  void aNodeNeedsOneRoundTripToShards() {
    createShards();
    assertRate(1, byKeys(cluster.node(0).shards("s")));
  }

  @Test
  void aClientAtItsOwnSiteNeedsTwoRoundTripsToShards() {
    createShards();
    try (VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      assertRate(2, byKeys(client.shards("s")));
    }
  }

  @Test
  void aGroupThatLosesItsMajorityWithAFullWindowDoesNotSlowAnother() {
    int pair = cluster.node(master).group("pair").create(TYPE, 2).join();
    int lost =
        cluster.catalog(master).layout().groups().stream()
            .filter(group -> group.id() == pair)
            .flatMap(group -> group.replicas().stream())
            .map(replica -> cluster.placeOf(replica.nodeId()))
            .filter(place -> place != master)
            .findFirst()
            .orElseThrow();
    try (VirtualClient client = clientAt(master)) {
      Load flood = new Load(through(client.handle("pair")));
      flood.start(50_000);
      Wait.seconds(5).until(() -> flood.results > 50_000);
      cluster.stop(lost);

      assertRate(1, through(client.handle("a")));
      long stalledAt = flood.results;
      VirtualBed.pass(ROUND_TRIP.multipliedBy(4));
      assertEquals(stalledAt, flood.results);
    }
  }

  private void createShards() {
    Shards shards = cluster.node(0).shards("s");
    shards.create(TYPE, 8, 3).join();
    for (GroupHandle shard : shards.all().join()) {
      assertEquals(Status.OK, VirtualBed.current().awaitable(shard.propose(VALUE)).join().status());
    }
  }

  private VirtualClient clientAt(int place) {
    VirtualClient client = VirtualClient.connect(cluster.address(place));
    client.dialer().moveTo(Address.parse(cluster.address(place)));
    return client;
  }

  private static Consumer<ProposeCallback> through(GroupHandle group) {
    return callback -> group.propose(VALUE, ProposeOptions.DEFAULT, callback);
  }

  private static Consumer<ProposeCallback> byKeys(Shards shards) {
    List<GroupHandle> keys =
        IntStream.range(0, 1_000).mapToObj(key -> shards.of("k" + key)).toList();
    int[] count = {0};
    return callback ->
        keys.get(count[0]++ % keys.size()).propose(VALUE, ProposeOptions.DEFAULT, callback);
  }

  private static void assertRate(int roundTrips, Consumer<ProposeCallback> propose) {
    Duration latency = ROUND_TRIP.multipliedBy(roundTrips);
    Load load = new Load(propose);
    load.start(IN_FLIGHT);
    VirtualBed.pass(latency.multipliedBy(WARM_UP_TRIPS));
    long before = load.results;
    VirtualBed.pass(latency.multipliedBy(MEASURED_TRIPS));
    double share = (double) (load.results - before) / (MEASURED_TRIPS * IN_FLIGHT);
    load.isStopped = true;
    assertEquals(Set.of(Status.OK), load.statuses);
    System.out.println(share + " of the limit for " + roundTrips + " round trips");
    assertTrue(share >= SHARE_OF_LIMIT, share + " of the limit");
  }
}
