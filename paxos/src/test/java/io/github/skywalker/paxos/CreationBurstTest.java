package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.network.requests.CreationTurns;
import io.github.skywalker.paxos.managed.catalog.NewGroups;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node or a client creates many groups at once, and proposes to each of them. */
@VirtualTime
@Tag("extended")
final class CreationBurstTest {
  private static final int GROUPS = 300;

  @TempDir Path directory;
  private ManagedCluster cluster;
  private VirtualClient client;

  @BeforeEach
  void start() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    for (int place = 0; place < 3; place++) {
      cluster.worlds.put(place, new HookedWorld());
    }
    cluster.managedOptions = managed -> managed.clientsMayCreate(TYPE, GROUPS);
    cluster.startFirst(3);
    client = VirtualClient.connect(cluster.address(0));
  }

  @AfterEach
  void close() {
    client.close();
    cluster.close();
  }

  private static CompletableFuture<ProposeResult> open(GroupHandle group) {
    return group.create(TYPE, 3).thenCompose(id -> group.propose(new byte[1]));
  }

  private List<CompletableFuture<ProposeResult>> burst(boolean ofClient) {
    Function<String, GroupHandle> handles = ofClient ? client::handle : cluster.node(0)::group;
    return IntStream.range(0, GROUPS).mapToObj(i -> open(handles.apply("g" + i))).toList();
  }

  private void preventElections(boolean isPrevented) {
    for (HookedWorld world : cluster.worlds.values()) {
      world.loses = message -> isPrevented && message.getGroup() > Catalog.GROUP;
    }
  }

  private static void assertAllFail(List<CompletableFuture<ProposeResult>> results) {
    for (CompletableFuture<ProposeResult> result : results) {
      assertTrue(result.isDone());
      Throwable cause = assertThrows(CompletionException.class, result::join).getCause();
      assertEquals(NodeException.class, cause.getClass());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void creationsWaitUntilEarlierGroupsHaveMasters(boolean ofClient) {
    // Each node paces its own creations, so the client must already know the catalog's master.
    open(client.handle("first")).join();
    cluster.catalog(0).deleteGroup("first").join();
    preventElections(true);
    List<CompletableFuture<ProposeResult>> results = burst(ofClient);
    VirtualBed.pass(Duration.ofSeconds(4));
    assertEquals(
        3 * NewGroups.PER_NODE + CreationTurns.WINDOW, cluster.catalog(0).namesOf(TYPE).size());

    preventElections(false);
    results.forEach(result -> assertEquals(Status.OK, result.join().status()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withoutACatalogAllCreationsFailAfterOneTimeout(boolean ofClient) {
    cluster.stop(1);
    cluster.stop(2);
    List<CompletableFuture<ProposeResult>> results = burst(ofClient);
    VirtualBed.pass(Duration.ofSeconds(21)); // A proposal can take twice its timeout.
    assertAllFail(results);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCloseEndsTheCreationsThatWait(boolean ofClient) {
    preventElections(true);
    List<CompletableFuture<ProposeResult>> results = burst(ofClient);
    VirtualBed.pass(Duration.ofSeconds(1));
    if (ofClient) {
      client.close();
    } else {
      cluster.stop(0);
    }
    assertTrue(results.stream().allMatch(CompletableFuture::isDone));
    assertAllFail(results.subList(GROUPS - 1, GROUPS));
  }

  @Test
  void aClientWritesToTheNewGroupOfANameThatItHasCreatedAgain() {
    GroupHandle group = client.handle("a");
    assertEquals(Status.OK, open(group).join().status());
    cluster.catalog(0).deleteGroup("a").join();
    assertEquals(Status.OK, open(group).join().status());
  }

  @Test
  void theFirstProposalsOfAClientReachTheGroupThatAnotherProcessHasCreatedAgain() {
    GroupHandle group = client.handle("a");
    assertEquals(Status.OK, open(group).join().status());
    String type = cluster.catalog(0).layout().group("a").orElseThrow().type();
    cluster.catalog(0).deleteGroup("a").join();
    cluster.catalog(0).createGroup("a", type, 3).join();

    var first = group.propose(new byte[1]);
    var second = group.propose(new byte[1]);

    assertEquals(Status.OK, first.join().status());
    assertEquals(Status.OK, second.join().status());
    cluster.catalog(0).deleteGroup("a").join();
    assertEquals(Status.INVALID_NODE, group.propose(new byte[1]).join().status());
  }
}
