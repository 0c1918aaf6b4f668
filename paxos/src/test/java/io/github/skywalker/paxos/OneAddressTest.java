package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.ClientPolicy;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.PrefixPolicy;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that reach only one node. The scenario {@code balancers} adds faults. */
@VirtualTime
final class OneAddressTest {
  private static final String TYPE = EmittingList.TYPE;
  private static final Address NOWHERE = new Address("nowhere", 1);

  @TempDir Path directory;
  private ManagedCluster cluster;
  private volatile boolean isOpen = true;

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Starts three nodes. The clients reach the first one. */
  private void start(
      UnaryOperator<ManagedOptions.Builder> first, UnaryOperator<ManagedOptions.Builder> others)
      throws IOException {
    cluster = new ManagedCluster(directory, 3);
    for (int place = 0; place < 3; place++) {
      UnaryOperator<ManagedOptions.Builder> own = place == 0 ? first : others;
      cluster.managedOptions =
          managed ->
              own.apply(
                  managed
                      .groupType(TYPE, group -> group.machine(new EmittingList()))
                      .clientsMaySubscribe(true)
                      .clientsMayCreate(TYPE, 10));
      cluster.start(place);
    }
    cluster.runningNodes().forEach(node -> node.ready().join());
    cluster.awaitSettled(0, layout -> layout.nodes().size() == 3);
  }

  private VirtualClient connectThrough(String address) {
    Address only = Address.parse(address);
    Address first = Address.parse(cluster.address(0));
    return VirtualClient.connect(dialled -> dialled.equals(only) ? first : NOWHERE, address);
  }

  /** Creates a group with one replica on each node, and returns the name of that on a place. */
  private String groupOn(int place) {
    IntStream.range(0, 3).forEach(i -> cluster.catalog(0).createGroup("g" + i, TYPE, 1).join());
    return cluster.awaitSettled(0, layout -> layout.groups().size() == 4).groups().stream()
        .filter(group -> group.name().startsWith("g") && group.master() == cluster.id(place))
        .findFirst()
        .orElseThrow()
        .name();
  }

  @Test
  void allCallsReachTheGroupsOfOtherNodes() throws IOException {
    start(same -> same, same -> same);
    try (VirtualClient client = connectThrough("balancer:443")) {
      for (int i = 0; i < 3; i++) {
        GroupHandle group = client.handle("g" + i);
        group.create(TYPE, 1).join();
        String large = "x".repeat(200_000);
        assertEquals(Status.OK, group.propose(bytes("small")).join().status());
        assertEquals(Status.OK, group.propose(bytes(large)).join().status());
        assertEquals("small," + large, text(group.query(new byte[0]).join()));

        var feed = client.feeds().group("g" + i);
        List<FeedEvent> events = new CopyOnWriteArrayList<>();
        var _ = feed.fromOldest().listen(events::add);
        Wait.seconds(10).until(() -> events.size() == 2);
        assertArrayEquals(bytes(large), events.get(1).value());
        feed.commit("billing", events.get(1).position()).join();
        assertEquals(events.get(1).position(), feed.status().join().consumers().get("billing"));
      }
    }
  }

  @Test
  @Tag("extended")
  void aClientThatWaitsForManyGroupsDoesNotDisturbAnother() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.nodeOptions = node -> node.maxOutgoingBytes(64 << 20);
    IntStream.range(0, 3).forEach(place -> cluster.worlds.put(place, new HookedWorld()));
    cluster.startFirst(3).catalog(0).drain(cluster.id(0)).join();
    int idle = cluster.catalog(0).createGroup("idle", ManagedCluster.TYPE, 2).join();
    List<String> slow = IntStream.range(0, 32).mapToObj(i -> "slow-" + i).toList();
    slow.forEach(name -> cluster.catalog(0).createGroup(name, ManagedCluster.TYPE, 2).join());
    try (VirtualClient loader = connectThrough("balancer:443");
        VirtualClient other = connectThrough("balancer:443")) {
      slow.forEach(name -> loader.handle(name).propose(bytes("a")).join());
      for (HookedWorld world : cluster.worlds.values()) {
        world.drops = message -> message.hasAccepted() && message.getGroup() > idle;
      }
      List<CompletableFuture<ProposeResult>> load =
          slow.stream().map(name -> loader.handle(name).propose(new byte[1_000_000])).toList();
      VirtualBed.pass(Duration.ofMillis(200));

      GroupHandle group = other.handle("idle").withTimeout(Duration.ofMillis(500));
      assertEquals(Status.OK, group.propose(bytes("a")).join().status());
      assertTrue(load.stream().noneMatch(CompletableFuture::isDone));
      cluster.worlds.values().forEach(world -> world.drops = message -> false);
      load.forEach(write -> assertEquals(Status.OK, write.join().status()));
    }
  }

  @Test
  void aForwardedPortMayHaveTheAddressOfAnotherNode() throws IOException {
    start(same -> same, same -> same);
    String name = groupOn(1);
    try (VirtualClient client = connectThrough(cluster.address(1))) {
      assertEquals(Status.OK, client.handle(name).propose(bytes("a")).join().status());
    }
  }

  @Test
  void aNodeWithoutAPolicyServesNoRestrictedClient() throws IOException {
    ClientPolicy policy = (client, action, group) -> group.startsWith("g");
    start(first -> first.clientPolicy(policy), same -> same);
    assertNotServed("set ManagedOptions.clientPolicy on all nodes");
  }

  @Test
  void aPolicyThatAllowsEverythingCanBeIntroducedOnOneNodeAfterTheOther() throws IOException {
    PrefixPolicy policy = PrefixPolicy.builder().grantAll("", "").build();
    start(first -> first.clientPolicy(policy), same -> same);
    String name = groupOn(1);
    try (VirtualClient client = connectThrough("balancer:443")) {
      assertEquals(Status.OK, client.handle(name).propose(bytes("a")).join().status());
    }
  }

  @Test
  void aNodeThatAcceptsNoClientsServesNoRelayedOnes() throws IOException {
    start(same -> same, others -> others.maxClients(0));
    assertNotServed("accepts no clients");
  }

  private void assertNotServed(String reason) {
    String name = groupOn(1);
    try (VirtualClient client = connectThrough("balancer:443")) {
      GroupHandle group = client.handle(name).withTimeout(Duration.ofSeconds(2));
      ProposeResult result = group.propose(bytes("a")).join();
      assertEquals(Status.CANCELLED, result.status());
      assertTrue(result.detail().contains(reason), result.detail());
    }
    assertEquals("", text(cluster.node(1).group(name).query(new byte[0]).join()));
  }

  @Test
  void theLimitsAndThePolicyOfTheServingNodeApply() throws IOException {
    start(
        same -> same,
        others -> others.maxClientValueBytes(10).clientPolicy((client, action, group) -> isOpen));
    String name = groupOn(1);
    try (VirtualClient client = connectThrough("balancer:443")) {
      GroupHandle group = client.handle(name);
      assertEquals(Status.TOO_LARGE, group.propose(new byte[11]).join().status());
      assertEquals(Status.OK, group.propose(new byte[10]).join().status());
      isOpen = false;
      assertEquals(Status.CONFLICT, group.propose(new byte[10]).join().status());
    }
  }
}
