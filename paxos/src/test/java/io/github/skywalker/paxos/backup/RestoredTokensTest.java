package io.github.skywalker.paxos.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.TestCluster;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.backup.ManagedRestore.Host;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The fencing tokens of masters rise although a restore or a new group loses instances. Rule L9.
 */
@VirtualTime
@Tag("extended")
final class RestoredTokensTest {
  @TempDir Path directory;
  private ManagedCluster cluster;
  private int group;
  private final AtomicLong told = new AtomicLong();

  @AfterEach
  void close() {
    cluster.close();
  }

  private Node node() {
    return cluster.node(0);
  }

  private Status propose(ProposeOptions how) {
    return node().propose(group, new byte[] {1}, how).join().status();
  }

  /** Returns the token of the present master, which all calls must show alike. */
  private long token() {
    LocalReplica replica = LocalReplica.of(node(), group);
    long token = Wait.seconds(30).until(replica::fencingToken, OptionalLong::isPresent).getAsLong();
    assertEquals(token, replica.master().orElseThrow().version());
    assertEquals(token, replica.report().master().orElseThrow().version());
    Wait.seconds(30).until(() -> told.get() == token);
    assertEquals(Status.OK, propose(ProposeOptions.DEFAULT.withMasterVersion(token)));
    return token;
  }

  /** Elects a later master, which begins from a checkpoint. */
  private long tokenAfterRestart() throws IOException {
    for (int i = 0; i < 20; i++) {
      assertEquals(Status.OK, propose(ProposeOptions.DEFAULT));
    }
    var _ = node().control().local().checkpoint(group).join();
    cluster.stop(0);
    cluster.startFirst(1);
    return token();
  }

  private void describe(String name) throws IOException {
    cluster = new ManagedCluster(directory.resolve(name), 1);
    cluster.groupOptions =
        options ->
            options.onMaster((id, master) -> master.ifPresent(its -> told.set(its.version())));
  }

  @Test
  void tokensRiseInAGroupThatIsCreatedAgainOrFoundedAgain() throws IOException {
    describe("first");
    group = cluster.startFirst(1).catalog(0).createGroup("a", ManagedCluster.TYPE, 1).join();
    long former = tokenAfterRestart();

    cluster.catalog(0).deleteGroup("a").join();
    group = cluster.catalog(0).createGroup("a", ManagedCluster.TYPE, 1).join();
    assertTrue(token() > former);

    former = tokenAfterRestart();
    cluster.close();
    describe("second");
    group = cluster.startFirst(1).catalog(0).createGroup("a", ManagedCluster.TYPE, 1).join();
    assertTrue(token() > former);
  }

  @Test
  void tokensRiseInAStaticGroupThatIsFoundedAgain() throws IOException {
    describe("unused");
    long former = 0;
    for (String name : List.of("first", "second")) {
      try (TestCluster founded = new TestCluster(directory.resolve(name), 3, 3).startFounders()) {
        LocalReplica replica = LocalReplica.of(founded.node(1), 0);
        long token = Wait.seconds(30).until(replica::master, Optional::isPresent).get().version();
        assertTrue(token > former, token + " follows " + former);
        former = token;
      }
    }
  }

  @Test
  void tokensRiseThroughRepeatedRestoresOfOneBackup() throws IOException {
    describe("first");
    group = cluster.startFirst(1).catalog(0).createGroup("a", ManagedCluster.TYPE, 1).join();
    var _ = token();
    Path backup = directory.resolve("backup");
    ClusterBackup.of(node()).writeTo(backup);
    long former = tokenAfterRestart();

    for (String name : List.of("second", "third")) {
      cluster.close();
      describe(name);
      Host host = Host.parse(cluster.address(0) + "=zone-0");
      ManagedRestore.of(backup, List.of(host)).createNode(host.address(), cluster.dataDirectory(0));
      cluster.startFirst(1);
      long first = token();
      assertTrue(first > former, first + " follows " + former);
      assertEquals(Status.CONFLICT, propose(ProposeOptions.DEFAULT.withMasterVersion(former)));
      former = tokenAfterRestart();
      assertTrue(former > first, former + " follows " + first);
    }
  }
}
