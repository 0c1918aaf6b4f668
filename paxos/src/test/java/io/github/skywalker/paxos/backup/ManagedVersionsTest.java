package io.github.skywalker.paxos.backup;

import static io.github.skywalker.paxos.ManagedCluster.replicasOn;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.backup.ManagedCalls.append;
import static io.github.skywalker.paxos.backup.ManagedCalls.bytes;
import static io.github.skywalker.paxos.backup.ManagedCalls.valuesOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rollouts and rollbacks of a machine with versions in a managed cluster. Rules U1 to U6. */
@VirtualTime
final class ManagedVersionsTest {
  private static final String TYPE = "versioned";
  private static final ProposeOptions NEW = ProposeOptions.DEFAULT.withRequiredVersion(1);

  @TempDir Path directory;

  private ManagedCluster cluster;
  private boolean raisesByItself = true;
  private Duration replaceAfter = Duration.ofMinutes(5);

  @BeforeEach
  void assignAddresses() throws IOException {
    cluster = new ManagedCluster(directory.resolve("first"), 4);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Sets the version of the machines on the nodes that start from now on. */
  private void use(int version) {
    cluster.managedOptions =
        managed ->
            managed
                .replaceAfter(replaceAfter)
                .groupType(
                    TYPE,
                    group ->
                        group
                            .machine(new VersionedMachine(version))
                            .autoRaiseVersions(raisesByItself)
                            .maxElectionDelay(Duration.ofMillis(100)));
  }

  private Node deploy(int place, int version) throws IOException {
    if (cluster.node(place) != null) {
      cluster.stop(place);
    }
    use(version);
    return cluster.start(place);
  }

  /** Starts three nodes with one version, and creates the group "g". */
  private int create(int version, int replicas) throws IOException {
    use(version);
    cluster.startFirst(3);
    int group = cluster.catalog(0).createGroup("g", TYPE, replicas).join();
    cluster.awaitSettled(0, layout -> layout.group("g").isPresent());
    return group;
  }

  private List<Integer> placesOfGroup() {
    return cluster.catalog(0).layout().group("g").orElseThrow().replicas().stream()
        .map(replica -> cluster.placeOf(replica.nodeId()))
        .toList();
  }

  private String lack(int... places) {
    return "the nodes "
        + Arrays.stream(places)
            .boxed()
            .sorted(Comparator.comparingInt(cluster::id))
            .map(cluster::address)
            .toList()
        + " lack that version";
  }

  private static void awaitText(String part, Callable<String> text) {
    Wait.slowly(45, part).until(text, found -> found.contains(part));
  }

  /** Waits until a proposal is refused for a reason. It must not be admitted meanwhile. */
  private static void awaitRefusal(String reason, Supplier<CompletableFuture<ProposeResult>> call) {
    awaitText(
        reason,
        () -> {
          ProposeResult result = call.get().join();
          assertEquals(Status.UNAVAILABLE, result.status(), result.detail());
          return result.detail();
        });
  }

  private static void awaitOk(Supplier<CompletableFuture<ProposeResult>> call) {
    ProposeResult result =
        Wait.slowly(45, "the proposal")
            .until(() -> call.get().join(), each -> each.status() != Status.UNAVAILABLE);
    assertEquals(Status.OK, result.status(), result.detail());
  }

  private void awaitRaise(int place, int group) {
    Wait.slowly(45, "the raise")
        .until(
            () -> cluster.node(place).control().raiseVersions(group).join(),
            result -> result.status() == Status.OK);
  }

  @Test
  void aClientIsRefusedWithTheOldNodesUntilTheRolloutEnds() throws IOException {
    int group = create(0, 3);
    try (VirtualClient client = VirtualClient.connect(cluster.address(0), cluster.address(1))) {
      VirtualClient.Group remote = client.group("g");
      awaitOk(() -> remote.propose(bytes("a")));

      deploy(0, 1).ready().join();
      awaitRefusal(lack(1, 2), () -> remote.propose(bytes("refused"), NEW));
      awaitRefusal(lack(1, 2), () -> cluster.node(0).propose(group, bytes("refused"), NEW));

      // A refusal does not end the session, or the proposals that follow it at once.
      CompletableFuture<ProposeResult> refused = remote.propose(bytes("refused"), NEW);
      CompletableFuture<ProposeResult> next = remote.propose(bytes("b"));
      assertEquals(Status.UNAVAILABLE, refused.join().status());
      assertEquals(Status.OK, next.join().status(), next.join().detail());

      deploy(1, 1).ready().join();
      awaitRefusal(lack(2), () -> remote.propose(bytes("refused"), NEW));
      deploy(2, 1);
      awaitOk(() -> remote.propose(bytes("c"), NEW));
      assertEquals("a@0,b@0,c@1", text(remote.query(new byte[0]).join()));

      // The first command of a new group waits for its raise.
      for (int i = 0; i < 5; i++) {
        cluster.catalog(0).createGroup("new-" + i, TYPE, 3).join();
        ProposeResult first = client.group("new-" + i).propose(bytes("first"), NEW).join();
        assertEquals(Status.OK, first.status(), first.detail());
      }
    }
  }

  @Test
  void theOldReleaseCanReturnUntilAnyNodeRaisesTheVersion() throws IOException {
    raisesByItself = false;
    int group = create(1, 2);
    int member = placesOfGroup().get(0);
    int other = 3 - member - placesOfGroup().get(1);
    Node outsider = cluster.node(other);
    awaitRefusal("skywalker raise-versions", () -> outsider.propose(group, bytes("refused"), NEW));
    append(outsider, group, "a");

    deploy(member, 0).ready().join();
    append(outsider, group, "b");
    awaitRefusal(lack(member), () -> outsider.propose(group, bytes("refused"), NEW));
    ControlResult refused = outsider.control().raiseVersions(group).join();
    assertEquals(Status.UNAVAILABLE, refused.status(), refused.detail());
    assertTrue(refused.detail().contains(lack(member)), refused.detail());

    deploy(member, 1);
    awaitRaise(other, group);
    awaitOk(() -> outsider.propose(group, bytes("c"), NEW));
    assertEquals("a@0,b@0,c@1", valuesOf(outsider, "g"));
  }

  @Test
  void aNodeThatIsTooOldGetsTheGroupOnlyWithTheNewRelease() throws IOException {
    int group = create(1, 3);
    awaitOk(() -> cluster.node(0).propose(group, bytes("a"), NEW));
    Node old = deploy(3, 0);
    cluster.awaitLayout(1, layout -> layout.nodes().size() == 4);
    int drained = cluster.id(0);
    cluster.catalog(1).drain(drained).join();

    awaitText(
        "group \"g\""
            + ": this node cannot take the group, because its machine of the type \"versioned\" is"
            + " too old",
        () -> old.health().toString());
    Wait.slowly(45, "the end of the move").until(() -> !old.groups().contains(group));
    Layout layout = cluster.awaitSettled(1, any -> true);
    assertEquals(1, replicasOn(layout, drained));
    assertEquals(0, replicasOn(layout, cluster.id(3)));
    append(old, group, "b");

    deploy(3, 1);
    cluster.awaitSettled(1, now -> replicasOn(now, drained) == 0);
    assertEquals("a@1,b@1", valuesOf(cluster.node(3), "g"));
  }

  @Test
  void aMemberThatWasRolledBackIsReplacedAndTakesTheGroupAgainWithTheNewRelease()
      throws IOException {
    replaceAfter = Duration.ofSeconds(2);
    int group = create(1, 3);
    awaitOk(() -> cluster.node(0).propose(group, bytes("a"), NEW));
    Node old = deploy(0, 0);
    awaitText("machine 1001 is too old", () -> old.health().toString());
    append(cluster.node(1), group, "b");

    deploy(3, 1);
    cluster.awaitSettled(1, layout -> replicasOn(layout, cluster.id(0)) == 0);
    Wait.slowly(45, "the deletion").until(() -> !old.groups().contains(group));

    deploy(0, 1).ready().join();
    cluster.catalog(1).drain(cluster.id(3)).join();
    cluster.awaitSettled(0, layout -> replicasOn(layout, cluster.id(3)) == 0);
    assertTrue(placesOfGroup().contains(0));
    assertEquals("a@1,b@1", valuesOf(cluster.node(0), "g"));
  }

  @Test
  void aRecoveryAndABackupKeepTheVersion() throws IOException {
    raisesByItself = false; // A lost version would not rise again.
    int former = create(1, 2);
    int survivor = placesOfGroup().get(0);
    int lost = placesOfGroup().get(1);
    Node node = cluster.node(survivor);
    append(node, former, "a");
    awaitRaise(survivor, former);
    append(node, former, "b");
    assertEquals("a@0,b@1", valuesOf(node, "g"));

    cluster.stop(lost);
    Wait.slowly(45, "the outage")
        .until(() -> !cluster.catalog(survivor).outages().join().isEmpty());
    int recovered = cluster.catalog(survivor).recoverGroup(former).join();
    append(node, recovered, "c");
    assertEquals("a@0,b@1,c@1", valuesOf(node, "g"));

    ClusterBackup.of(node).writeTo(directory.resolve("backup"));
    cluster.close();
    cluster = new ManagedCluster(directory.resolve("second"), 1);
    ManagedCalls.restoreOf(
            directory.resolve("backup"),
            List.of(ManagedRestore.Host.parse(cluster.address(0) + "=zone-0")))
        .createNode(Address.parse(cluster.address(0)), cluster.dataDirectory(0));
    Node restored = deploy(0, 1);
    restored.ready().join();
    append(restored, cluster.catalog(0).findGroup("g").join(), "d");
    assertEquals("a@0,b@1,c@1,d@1", valuesOf(restored, "g"));
  }
}
