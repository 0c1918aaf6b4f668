package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClientPolicy;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.PrefixPolicy;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Shards;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.ManagedCalls;
import io.github.skywalker.paxos.backup.ManagedRestore;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shards on three nodes, through clients and nodes. Rules G28, G29. */
@Tag("extended")
@VirtualTime
final class ShardsTest {
  private static final String NAME = "accounts";
  private static final String RELAY = "relay";
  private static final byte[] ALL = {};

  @TempDir Path directory;

  private final List<VirtualClient> clients = new ArrayList<>();
  private ManagedCluster cluster;
  private ClientPolicy policy = (client, action, group) -> true;
  private final ClientPolicy presentPolicy =
      (client, action, group) -> policy.allows(client, action, group);

  /** Emits each command. The command "COUNT KEY" also sends the key to its shard. */
  private static final class Relay implements StateMachine {
    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    public byte[] execute(Execution execution) {
      String event =
          execution
              .reply()
              .map(reply -> reply.outcome().name())
              .orElse(text(execution.copyValue()));
      execution.effects().emit(ALL, bytes(event));
      int space = event.indexOf(' ');
      if (space > 0) {
        String key = event.substring(space + 1);
        int count = Integer.parseInt(event.substring(0, space));
        assertTrue(execution.effects().send(Shard.of(NAME, count, key).group(), bytes(key)));
      }
      return ALL;
    }
  }

  @BeforeEach
  void start() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions =
        managed ->
            managed
                .groupType(RELAY, group -> group.machine(new Relay()))
                .clientsMayCreate(TYPE, 20)
                .clientsMayCreate(RELAY, 20)
                .clientsMaySubscribe(true)
                .clientPolicy(presentPolicy.withMessages((sender, target) -> true));
    cluster.startFirst(3);
  }

  @AfterEach
  void close() {
    clients.forEach(VirtualClient::close);
    cluster.close();
  }

  private VirtualClient connect() {
    clients.add(VirtualClient.connect(cluster.address(0), cluster.address(1), cluster.address(2)));
    return clients.get(clients.size() - 1);
  }

  /** Returns the shards in a new client, which does not know their number. */
  private Shards ofNewClient() {
    return connect().shards(NAME);
  }

  private Shards created(int count) {
    Shards shards = ofNewClient();
    shards.create(TYPE, count, 3).join();
    return shards;
  }

  private static Status write(Shards shards, String key) {
    return shards.of(key).propose(bytes(key)).join().status();
  }

  private static List<String> keys(int count) {
    return IntStream.range(0, count).mapToObj(i -> "tenant-" + i).toList();
  }

  /** Checks that each shard has exactly its keys, in their order. */
  private static void assertHolds(Shards shards, int count, List<String> keys) {
    assertEquals(
        IntStream.range(0, count)
            .mapToObj(index ->
                keys.stream()
                    .filter(key -> Shard.of(NAME, count, key).index() == index)
                    .collect(Collectors.joining(",")))
            .toList(),
        shards.queryAll(ALL).join().stream().map(ManagedCluster::text).toList());
  }

  private static void assertFails(Status status, String reason, CompletableFuture<?> call) {
    NodeException failure =
        assertInstanceOf(
            NodeException.class, assertThrows(CompletionException.class, call::join).getCause());
    assertEquals(status, failure.status(), failure.getMessage());
    assertTrue(failure.getMessage().contains(reason), failure.getMessage());
  }

  private List<String> groups() {
    return cluster.node(0).feeds().groups().join().stream().map(Feeds.Listed::name).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSenderThatKnowsOnlyTheNameKeepsTheOrderOfItsFirstAndLaterProposals(boolean isNode) {
    Shards creator = created(4);
    VirtualClient client = connect();
    List<String> keys = keys(200);
    List<String> ended = new ArrayList<>();

    for (String key : keys) {
      Shards shards = isNode ? cluster.node(1).shards(NAME) : client.shards(NAME);
      GroupHandle handle = key.endsWith("1") ? shards.of(bytes(key)) : shards.of(key);
      handle.propose(bytes(key), ProposeOptions.DEFAULT, result -> ended.add(key));
      VirtualBed.pass(Duration.ofNanos(50_000));
    }

    Wait.seconds(10).until(() -> ended.size() == keys.size());
    assertHolds(creator, 4, keys);
    assertHolds(cluster.node(2).shards(NAME), 4, keys);
    assertEquals(4, ofNewClient().count().join());
    assertTrue(text(ofNewClient().of("tenant-7").query(ALL).join()).contains("tenant-7,"));
    assertEquals(Shard.of(NAME, 4, "tenant-7").group(), creator.of("tenant-7").name());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void proposalsByKeyByNameAndByIdHaveOneOrder(boolean isNode) {
    Shards creator = created(4);
    String name = creator.of("key").name();
    int id = cluster.catalog(0).findGroup(name).join();
    VirtualClient client = connect();
    Node node = cluster.node(1);
    GroupHandle byKey = (isNode ? node.shards(NAME) : client.shards(NAME)).of("key");
    GroupHandle byName = isNode ? node.group(name) : client.handle(name);
    List<String> values = keys(90);
    List<String> ended = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      String value = values.get(i);
      byte[] array = bytes(value);
      if (i % 3 == 2 && isNode) {
        node.propose(id, array, result -> ended.add(value));
      } else {
        (i % 3 == 0 ? byKey : byName).propose(array, result -> ended.add(value));
      }
      array[0] = 0; // A waiting proposal has its own copy.
      VirtualBed.pass(Duration.ofNanos(i < 6 ? 0 : 50_000));
    }

    Wait.seconds(10).until(() -> ended.size() == values.size());
    assertEquals(values, ended);
    assertEquals(String.join(",", values), text(byName.query(ALL).join()));
  }

  @Test
  void aGroupHasNoRoomWhileItsProposalsWouldWaitBehindAKey() {
    String name = created(2).of("key").name();
    VirtualClient client = connect();
    GroupHandle byName = client.handle(name);

    var _ = client.shards(NAME).of("key").propose(ALL);

    assertFalse(byName.hasRoom());
    assertTrue(client.handle("other").hasRoom());
    byName.awaitRoom().join();
    assertTrue(byName.hasRoom());
  }

  @Test
  void aGroupWithTheNameOfAShardGetsItsProposalAfterAKeyHasFoundNoShards() {
    VirtualClient client = connect();
    GroupHandle single = client.handle(NAME + "/shard-0-of-2");
    single.create(TYPE, 3).join();

    CompletableFuture<ProposeResult> byKey = client.shards(NAME).of("key").propose(ALL);
    CompletableFuture<ProposeResult> byName = single.propose(ALL);

    assertEquals(Status.INVALID_NODE, byKey.join().status());
    assertEquals(Status.OK, byName.join().status());
  }

  @Test
  void callsThatNeedASingleGroupSayThatTheNameBelongsToShards() {
    created(2);
    String reason = "is the name of shards";

    for (GroupHandle group : List.of(connect().handle(NAME), cluster.node(0).group(NAME))) {
      assertTrue(group.propose(ALL).join().detail().contains(reason));
      assertFails(Status.INVALID_NODE, reason, group.query(ALL));
      assertFails(Status.INVALID_NODE, reason, group.feed().status());
    }
    assertFails(Status.INVALID_NODE, reason, cluster.catalog(0).findGroup(NAME));
    assertFails(
        Status.INVALID_NODE,
        reason,
        cluster.catalog(0).moveReplica(NAME, cluster.id(0), cluster.id(1)));
    policy = (client, action, group) -> group.equals(NAME);
    assertFails(Status.INVALID_NODE, "has no group", connect().handle(NAME).query(ALL));
  }

  @Test
  void aNodeThatRequiresShardsIsReadyWhileAllOfThemExist() throws IOException {
    cluster.stop(2);
    cluster.managedOptions = managed -> managed.requireGroup(NAME);
    Node node = cluster.start(2);
    Wait.seconds(5).throughout(() -> !node.health().isReady());

    String lost = created(4).of("key").name();
    Wait.seconds(30).until(() -> node.health().isReady());

    cluster.catalog(0).deleteGroup(lost).join();
    Wait.seconds(30).until(() -> node.health().problems().toString().contains(lost));
  }

  @Test
  void ofTwoCreatorsWithDifferentNumbersExactlyOneSucceeds() {
    CompletableFuture<Void> four = ofNewClient().create(TYPE, 4, 3);
    CompletableFuture<Void> six = ofNewClient().create(TYPE, 6, 3);

    int count = four.handle((done, failure) -> failure == null ? 4 : 6).join();

    (count == 4 ? four : six).join();
    assertFails(Status.CONFLICT, "has " + count + " shards", count == 4 ? six : four);
    assertFails(Status.CONFLICT, "type", ofNewClient().create(RELAY, count, 3));
    assertFails(Status.CONFLICT, "split-shards", cluster.node(0).shards(NAME).create(TYPE, 5, 3));
    cluster.node(1).shards(NAME).create(TYPE, count, 3).join();
    assertEquals(new Shard(NAME, 0, count).allGroups(), groups());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 4, 8, 30})
  void anInterruptedCreationLeavesAllShardsOrNoneAndCanBeRepeated(int millis) throws IOException {
    VirtualClient creator = connect();
    var _ = creator.shards(NAME).create(TYPE, 4, 3);
    VirtualBed.pass(Duration.ofMillis(millis));
    creator.close();
    cluster.close();
    cluster.startFirst(3);
    assertTrue(Set.of(0, 4).contains(groups().size()), groups().toString());

    Shards shards = created(4);

    keys(8).forEach(key -> assertEquals(Status.OK, write(shards, key)));
    assertHolds(shards, 4, keys(8));
  }

  @Test
  void shardsAboveTheLimitOfClientsLeaveNothingBehind() {
    assertFails(Status.CONFLICT, "each of the 21 shards", ofNewClient().create(TYPE, 21, 3));
    assertEquals(List.of(), groups());
    assertThrows(IllegalArgumentException.class, () -> ofNewClient().create(TYPE, 4, 0));
    assertThrows(
        IllegalArgumentException.class, () -> cluster.node(0).shards(NAME).create("other", 4, 3));
  }

  @Test
  void theMostShardsAreCreatedQueriedAndDeleted() {
    cluster.node(0).shards(NAME).create(TYPE, Shard.MAX_COUNT, 3).join();

    assertHolds(ofNewClient(), Shard.MAX_COUNT, List.of());
    for (String operation : List.of("versions", "dispute")) {
      Request request = new Request(Operations.named(operation), List.of(NAME), 0);
      Report report = VirtualBed.current().awaitable(request.runThrough(cluster.node(0))).join();
      assertEquals(List.of(), report.missing());
      assertEquals(operation.equals("versions") ? 3 * Shard.MAX_COUNT : 0, report.rows().size());
    }
    cluster.catalog(1).deleteGroup(NAME).join();
    assertEquals(List.of(), groups());
  }

  @Test
  void aNameBelongsToAGroupOrToShards() {
    VirtualClient client = connect();
    client.handle("single").create(TYPE, 3).join();
    created(2);

    assertFails(Status.CONFLICT, "single group", client.shards("single").create(TYPE, 2, 3));
    assertFails(Status.INVALID_NODE, "no shards", client.shards("single").count());
    assertFails(Status.CONFLICT, "belongs to shards", client.handle(NAME).create(TYPE, 3));
    assertFails(Status.CONFLICT, "belongs to shards", cluster.catalog(0).adoptGroup(1, NAME, TYPE));
    assertFails(
        Status.CONFLICT, "of a shard", cluster.catalog(0).adoptGroup(1, "b/shard-0-of-2", TYPE));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void groupsThatAProgramHasNamedLikeShardsStaySingleGroups(boolean isNode) throws IOException {
    Function<String, GroupHandle> handles = isNode ? cluster.node(1)::group : connect()::handle;
    List<String> own = List.of(NAME + "/shard-0-of-4", NAME + "/shard-1-of-4");
    handles.apply(NAME).create(TYPE, 3).join();
    own.forEach(name -> handles.apply(name).create(TYPE, 3).join());
    cluster.catalog(0).deleteGroup(NAME).join();
    cluster.node(0).control().local().checkpoint(Catalog.GROUP).join();
    cluster.stop(0);
    cluster.start(0).ready().join();

    assertFails(Status.INVALID_NODE, "no group", cluster.catalog(0).deleteGroup(NAME));
    assertFails(Status.INVALID_NODE, "no shards", cluster.catalog(0).deleteShards(NAME));
    assertFails(Status.INVALID_NODE, "no group", cluster.catalog(0).setReplicas(NAME, 1));
    assertFails(Status.INVALID_NODE, "no shards", ofNewClient().count());
    assertFails(Status.CONFLICT, "single group", ofNewClient().create(TYPE, 4, 3));
    assertEquals(own, groups());
  }

  @Test
  void groupsThatAreNamedLikeShardsStaySingleThroughAPolicyARecoveryAndARestore()
      throws IOException {
    String own = NAME + "/shard-0-of-4";
    policy = PrefixPolicy.builder().grantAll("", own).build();
    connect().handle(own).create(TYPE, 2).join();
    cluster.awaitSettled(0, layout -> true);
    Layout.Group group = cluster.catalog(0).layout().group(own).orElseThrow();
    int lost = cluster.placeOf(group.replicas().get(0).nodeId());
    int other = (lost + 1) % 3;
    cluster.stop(lost);
    Wait.slowly(60, "the outage").until(() -> !cluster.catalog(other).outages().join().isEmpty());
    cluster.catalog(other).recoverGroup(group.id()).join();
    Path backup = directory.resolve("backup");
    ClusterBackup.of(cluster.node(other)).writeTo(backup);
    cluster.start(lost);
    IntStream.range(0, 3).forEach(cluster::loseDisk);
    ManagedRestore.Host host = ManagedRestore.Host.parse(cluster.address(0) + "=zone-0");
    ManagedCalls.restoreOf(backup, List.of(host))
        .createNode(host.address(), cluster.dataDirectory(0));
    cluster.start(0).ready().join();

    assertFails(Status.INVALID_NODE, "no shards", cluster.catalog(0).deleteShards(NAME));
    assertEquals(List.of(own), groups());
  }

  @Test
  void aShardThatIsCreatedAgainByTheNameOfItsGroupIsAShard() {
    String lost = created(4).of("tenant-0").name();
    cluster.catalog(0).deleteGroup(lost).join();
    cluster.catalog(0).createGroup(lost, TYPE, 3).join();

    cluster.catalog(0).deleteGroup(NAME).join();

    assertEquals(List.of(), groups());
  }

  @Test
  void theDeletionOfShardsLeavesAGroupWithTheirName() {
    cluster.catalog(0).createGroup(NAME, TYPE, 3).join();

    assertFails(Status.INVALID_NODE, "no shards", cluster.catalog(0).deleteShards(NAME));

    assertEquals(List.of(NAME), groups());
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 8})
  void anOldHandleFailsOnceAndThenFollowsTheNewShards(int newCount) {
    Shards old = created(4);
    GroupHandle handle = old.of("tenant-1");
    assertEquals(Status.OK, handle.propose(bytes("old")).join().status());

    cluster.catalog(1).deleteGroup(NAME).join();
    assertEquals(List.of(), groups());
    assertFails(Status.INVALID_NODE, "no shards", handle.create(TYPE, 3));
    Shards fresh = created(newCount);

    assertEquals(Status.INVALID_NODE, handle.propose(bytes("tenant-1")).join().status());
    assertEquals(Status.OK, handle.propose(bytes("tenant-1")).join().status());
    assertHolds(fresh, newCount, List.of("tenant-1"));
    assertEquals(fresh.of("tenant-1").name(), handle.name());
  }

  @Test
  void theCreatorOfNewShardsWithTheSameNumberWritesToThemAtOnce() {
    Shards shards = created(4);
    keys(20).forEach(key -> assertEquals(Status.OK, write(shards, key)));
    cluster.catalog(1).deleteGroup(NAME).join();

    shards.create(TYPE, 4, 3).join();

    keys(20).forEach(key -> assertEquals(Status.OK, write(shards, key)));
    assertHolds(shards, 4, keys(20));
  }

  @Test
  void aDeletedShardFailsOnlyItsKeysUntilTheCreationIsRepeated() {
    Shards shards = created(4);
    String lost = shards.of("tenant-0").name();
    cluster.catalog(0).deleteGroup(lost).join();

    for (String key : keys(12)) {
      assertEquals(
          shards.of(key).name().equals(lost) ? Status.INVALID_NODE : Status.OK, write(shards, key));
    }
    assertFails(Status.INVALID_NODE, lost, shards.queryAll(ALL));
    assertFails(Status.CONFLICT, "has 4 shards", shards.create(TYPE, 2, 3));
    shards.create(TYPE, 4, 3).join();
    assertEquals(Status.OK, write(shards, "tenant-0"));
  }

  @Test
  void callsToAbsentShardsFailAndWorkAfterTheCreation() {
    Shards early = ofNewClient();
    GroupHandle handle = early.of("key");
    assertEquals(NAME, handle.name());
    assertTrue(handle.hasRoom());

    CompletableFuture<ProposeResult> first = handle.propose(ALL);
    assertFalse(handle.hasRoom());
    handle.awaitRoom().join();

    assertEquals(Status.INVALID_NODE, first.join().status());
    assertFails(Status.INVALID_NODE, "no shards", handle.query(ALL));
    assertFails(Status.INVALID_NODE, "no shards", handle.feed().status());
    created(2);
    assertEquals(Status.OK, write(early, "key"));
  }

  @Test
  void heldRequestsAreBoundedAndEndAtTheirTimeoutsOrWithTheClient() {
    created(2);
    VirtualClient client = connect();
    Shards shards = client.shards(NAME);
    cluster.close();

    CompletableFuture<ProposeResult> brief =
        shards.withTimeout(Duration.ofSeconds(1)).of("a").propose(ALL);
    CompletableFuture<ProposeResult> patient = shards.of("a").propose(new byte[40 << 20]);
    assertEquals(Status.OVERLOADED, shards.of("a").propose(new byte[30 << 20]).join().status());
    VirtualBed.pass(Duration.ofSeconds(2));

    assertEquals(Status.CANCELLED, brief.getNow(null).status());
    assertFalse(patient.isDone());
    client.close();
    assertEquals(Status.UNAVAILABLE, patient.join().status());
    assertEquals(Status.Fate.NEVER, shards.of("a").propose(ALL).join().fate());
  }

  @Test
  void aHeldQueryEndsAtItsTimeoutBehindARequestWithALongerOne() {
    created(2);
    Shards shards = ofNewClient();
    cluster.close();

    CompletableFuture<ProposeResult> patient = shards.of("a").propose(ALL);
    CompletableFuture<byte[]> brief = shards.withTimeout(Duration.ofSeconds(1)).of("b").query(ALL);
    VirtualBed.pass(Duration.ofSeconds(2));

    assertTrue(brief.isDone());
    assertFails(Status.TIMEOUT, "", brief);
    assertFalse(patient.isDone());
  }

  @Test
  void aNewClientFindsTheShardsWhileTheCatalogHasNoMajority() {
    created(2).of("key").propose(bytes("value")).join();
    cluster.stop(1);
    cluster.stop(2);
    VirtualBed.pass(Duration.ofSeconds(5));

    assertEquals("value", text(ofNewClient().of("key").query(ALL, ReadConsistency.LOCAL).join()));
  }

  @Test
  void theCatalogChangesTheReplicasAndTheZoneOfAllShards() {
    created(3);

    cluster.catalog(2).setReplicas(NAME, 1).join();
    cluster.catalog(2).preferZone(NAME, Optional.of("zone-1")).join();

    List<Integer> onlyMember = List.of(cluster.id(1));
    cluster.awaitLayout(
        0,
        layout ->
            layout.groups().stream()
                    .filter(group ->
                        group.replicas().stream()
                            .map(Layout.Replica::nodeId)
                            .toList()
                            .equals(onlyMember))
                    .count()
                == 3);
  }

  @Test
  void aMessageReachesTheShardOfItsKeyAndFeedsShowIt() {
    Shards shards = ofNewClient();
    shards.create(RELAY, 4, 3).join();
    List<String> ofKey = new ArrayList<>();
    List<String> ofAll = new ArrayList<>();
    ofNewClient()
        .of("tenant-7")
        .feed()
        .listen(event -> ofKey.add(text(event.value())))
        .started()
        .join();
    connect().feeds().type(RELAY).listen(event -> ofAll.add(text(event.value()))).started().join();
    String other =
        keys(20).stream()
            .filter(key -> !shards.of(key).name().equals(shards.of("tenant-7").name()))
            .findFirst()
            .orElseThrow();

    shards.of(other).propose(bytes("4 tenant-7")).join();
    shards.of(other).propose(bytes("5 tenant-7")).join();

    Wait.seconds(10).until(() -> ofAll.size() == 5 && !ofKey.isEmpty());
    assertEquals(
        Set.of("4 tenant-7", "5 tenant-7", "tenant-7", "EXECUTED", "NO_GROUP"), Set.copyOf(ofAll));
    assertEquals(List.of("tenant-7"), ofKey);
  }

  @Test
  void aPolicyGrantsShardsByTheirPrefixAndHidesOthers() {
    cluster.node(0).shards("secret").create(TYPE, 2, 3).join();
    policy = PrefixPolicy.builder().grantAll("", NAME + "/").grantAll("", "part/shard-0-").build();
    VirtualClient client = connect();

    assertEquals(Status.OK, write(created(2), "key"));
    assertFails(Status.INVALID_NODE, "a policy hides", client.shards("secret").count());
    assertFails(Status.CONFLICT, "part/shard-1-of-2", client.shards("part").create(TYPE, 2, 3));

    policy = PrefixPolicy.builder().grant("", NAME + "/", ClientPolicy.Action.READ).build();
    assertEquals("key", text(client.shards(NAME).of("key").query(ALL).join()));
    assertEquals(Status.CONFLICT, write(client.shards(NAME), "key"));
  }

  @Test
  void aRestoredBackupHasItsOwnNumberAndGetsNoEarlierRequest() throws IOException {
    Shards shards = created(4);
    keys(10).forEach(key -> write(shards, key));
    Path backup = directory.resolve("backup");
    ClusterBackup.of(cluster.node(0)).writeTo(backup);
    cluster.catalog(0).deleteGroup(NAME).join();
    shards.create(TYPE, 2, 3).join();
    VirtualClient unaware = connect();
    IntStream.range(0, 3).forEach(cluster::loseDisk);
    List<ManagedRestore.Host> hosts =
        IntStream.range(0, 3)
            .mapToObj(place -> ManagedRestore.Host.parse(cluster.address(place) + "=zone-" + place))
            .toList();
    ManagedRestore restore = ManagedCalls.restoreOf(backup, hosts);
    for (int place = 0; place < 3; place++) {
      restore.createNode(hosts.get(place).address(), cluster.dataDirectory(place));
    }
    cluster.startFirst(3);

    CompletableFuture<ProposeResult> earlier =
        unaware.shards(NAME).of("early").propose(bytes("early"));
    clients.forEach(client -> client.followCluster(restore.clusterId()));

    assertEquals(Status.OK, write(shards, "tenant-10"));
    assertEquals(Status.OK, write(unaware.shards(NAME), "tenant-11"));
    assertEquals(Status.UNAVAILABLE, earlier.join().status());
    assertHolds(shards, 4, keys(12));
  }
}
