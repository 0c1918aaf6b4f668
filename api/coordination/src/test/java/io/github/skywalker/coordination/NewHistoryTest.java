package io.github.skywalker.coordination;

import static io.github.skywalker.coordination.TestProcess.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Layout;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.ManagedRestore;
import io.github.skywalker.paxos.backup.ManagedRestore.Host;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups that lack tokens which were given before. The simulator also restores backups. */
@VirtualTime
@Tag("extended")
class NewHistoryTest extends ThreeNodes {

  @Test
  void tokensRiseInANewlyFoundedCluster() throws IOException {
    long former = start("a").lock("lock").token();
    stopCluster();
    found("second");
    assertTrue(start("b").lock("lock").token() > former);
  }

  @Test
  void anOptionLiftsTheTokensAboveThoseOfAClusterThatWasAhead() {
    long former = start("a").lock("first").token() * 2;
    TestProcess b = new TestProcess(handle(GROUP), "b", OPTIONS.withTokensAbove(former));
    assertTrue(b.lock("second").token() > former);
  }

  /** Takes a lock that a former group has granted, and checks that its holder was told before. */
  private void takeOver(Hold former, TestProcess next) {
    assertTrue(former.isHeld());
    Hold hold = next.lock(former.name());
    assertFalse(former.isHeld(), "two processes hold the lock");
    assertTrue(hold.token() > former.token());
  }

  /** Takes a lock, and then stops renewing. */
  private Hold holdSilently(CoordinationOptions options) {
    TestProcess a = new TestProcess(handle(GROUP), "a", options);
    Hold hold = a.lock("lock");
    a.losesCommand = command -> true;
    return hold;
  }

  private TestProcess onNode(String name) {
    return new TestProcess(cluster.node(0).group(GROUP), name, CoordinationOptions.DEFAULT);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4})
  void aGroupThatIsCreatedAgainWaitsForTheFormerHolders(int clients) throws IOException {
    foundWithDefaults(clients);
    TestProcess running = onNode("b");
    await(running.coordination.ready());
    TestProcess a = onNode("a");
    Hold former = a.lock("lock");
    a.losesCommand = command -> true;
    cluster.catalog(0).deleteGroup(GROUP).join();
    cluster.node(0).group(GROUP).create(Coordination.TYPE, 3).join();
    takeOver(former, running);
  }

  @Test
  void aLongerLeaseThanThatOfTheGroupDoesNotOutlastTheWaitOfANewGroup() throws IOException {
    foundWithDefaults(4);
    TestProcess a = new TestProcess(handle(GROUP), "a", OPTIONS.withLease(Duration.ofMinutes(2)));
    Hold former = a.lock("lock");
    Wait.slowly(30, "the renewals").throughout(former::isHeld);
    a.losesCommand = command -> true;
    cluster.catalog(0).deleteGroup(GROUP).join();
    cluster.node(0).group(GROUP).create(Coordination.TYPE, 3).join();
    takeOver(former, onNode("b"));
  }

  @Test
  void aLockThatTimesOutDuringTheWaitNamesTheRemedy() throws IOException {
    foundWithDefaults(4);
    Coordination a = onNode("a").coordination;
    Throwable early = await(a.lockAsync("lock", Duration.ofSeconds(5)).handle((_, why) -> why));
    assertTrue(early.toString().contains("Coordination.ready"), early::toString);
    await(a.ready());
    await(a.lockAsync("lock", Duration.ofSeconds(5)));
  }

  private void foundWithDefaults(int clients) throws IOException {
    stopCluster();
    maxClients = clients;
    longestLease = CoordinationOptions.DEFAULT.lease();
    found("with-defaults");
  }

  @Test
  void aClusterThatIsFoundedAgainWaitsForTheClientsOfTheFormerOne() throws IOException {
    Hold former = holdSilently(CoordinationOptions.DEFAULT);
    cluster.close();
    longestLease = CoordinationOptions.DEFAULT.lease();
    found("second");
    TestProcess b = onNode("b");
    CompletableFuture<Void> ready = b.coordination.ready();
    takeOver(former, b);
    await(ready);
  }

  @Test
  void theFirstGroupOfAClusterOnLoopbackWithoutClientsDoesNotWait() throws IOException {
    foundWithDefaults(0);
    long began = now();
    onNode("a").lock("lock");
    assertTrue(since(began).toMillis() < 2_000, since(began)::toString);
  }

  @Test
  void aRestoredGroupWaitsForItsLongestLeaseButNotAgainAfterARestart() throws IOException {
    CoordinationOptions slow = OPTIONS.withLease(Duration.ofSeconds(40));
    await(new TestProcess(handle(GROUP), "in the backup", slow).coordination.ready());
    Path backup = directory.resolve("backup");
    ClusterBackup.of(cluster.node(0)).writeTo(backup);
    Hold former = holdSilently(slow);
    cluster.close();

    describe("restored");
    List<Host> hosts =
        Stream.of(0, 1, 2).map(at -> Host.parse(cluster.address(at) + "=zone-" + at)).toList();
    ManagedRestore restore = ManagedRestore.of(backup, hosts);
    for (int place = 0; place < 3; place++) {
      restore.createNode(hosts.get(place).address(), cluster.dataDirectory(place));
    }
    restartFromCheckpoints(cluster.startFirst(3)); // That must not end the wait.
    takeOver(former, onNode("b"));

    restartFromCheckpoints(cluster);
    long began = now();
    onNode("c").lock("another lock");
    assertTrue(since(began).toMillis() < 2_000, since(began)::toString);
  }

  private static void restartFromCheckpoints(ManagedCluster cluster) throws IOException {
    int group = cluster.catalog(0).findGroup(GROUP).join();
    cluster.runningNodes().forEach(node -> node.control().local().checkpoint(group).join());
    cluster.close();
    cluster.startFirst(3);
  }

  @Test
  void aRecoveredGroupWaitsUntilAllFormerHoldsHaveEnded() throws IOException {
    cluster.start(3);
    cluster.start(4);
    cluster.awaitSettled(0, layout -> layout.nodes().size() == 5);
    cluster.catalog(0).pauseMoves().join();
    Layout layout = cluster.awaitSettled(0, any -> true);
    Layout.Group group = layout.group(GROUP).orElseThrow();
    List<Integer> places =
        group.replicas().stream().map(replica -> cluster.placeOf(replica.nodeId())).toList();
    TestProcess a = new TestProcess(handle(GROUP), "a", OPTIONS.withLease(Duration.ofMinutes(2)));
    Hold kept = a.lock("kept");
    await(a.map.put("after all replicas have the grant", ""));

    cluster.stop(places.get(0));
    Hold lost = a.lock("lost");
    cluster.stop(places.get(1));
    cluster.stop(places.get(2));
    cluster.start(places.get(0));
    Wait.slowly(60, "the recovery")
        .ignoreException(CompletionException.class)
        .until(() ->
            cluster
                    .catalog(places.get(0))
                    .recoverGroup(group.id(), cluster.stoppedNodes(places.get(0)))
                    .join()
                > 0);

    takeOver(lost, new TestProcess(handle(GROUP), "b", OPTIONS));
    assertFalse(kept.isHeld());
    assertTrue(a.lock("kept").token() > kept.token());
  }
}
