package io.github.skywalker.examples.saber.ensemble;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.ChangingCluster;
import io.github.skywalker.examples.saber.testing.RawClient;
import io.github.skywalker.examples.saber.tree.Acl;
import io.github.skywalker.examples.saber.tree.Tree;
import io.github.skywalker.examples.saber.wire.Probe;
import io.github.skywalker.util.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the servers by their files, and by {@code reconfig}. */
@Tag("extended")
@Tag("real-time")
class ScalingTest {

  private static final byte[] SUPER = "super:secret".getBytes(UTF_8);

  @TempDir Path directory;

  @Test
  void rollingRestartsLeadFromOneServerToThreeToFiveAndBack() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory, 5)) {
      Writes writes = new Writes(cluster);
      cluster.launchWith(1, List.of());
      writes.checkAndAdd(1);

      roll(cluster, 3, 2, 3, 1);
      cluster.awaitMembers(1, 2, 3);
      writes.checkAndAdd(1, 2, 3);

      roll(cluster, 5, 4, 5, 3, 2);
      writes.checkAndAdd(2);
      assertEquals(
          3, LocalReplica.of(cluster.node(2).orElseThrow(), 0).membership().members().size());
      roll(cluster, 5, 1);
      cluster.awaitMembers(1, 2, 3, 4, 5);
      writes.checkAndAdd(4, 5);

      // A StatefulSet stops the surplus servers first.
      cluster.stop(5, 4);
      roll(cluster, 3, 3, 2, 1);
      cluster.awaitMembers(1, 2, 3);
      cluster.stop(3);
      writes.checkAndAdd(2);

      // One of three must not continue alone: it cannot know that it has all writes.
      cluster.stop(2);
      cluster.launchWith(1, List.of());
      Await.until("it has started", () -> cluster.node(1).isPresent());
      assertFalse(writes.attempt(1));
      cluster.launchWith(2, List.of(cluster.line(1), cluster.line(2) + ":observer"));
      cluster.awaitMembers(1);
      cluster.stop(2);
      cluster.launchWith(1, List.of());
      writes.checkAndAdd(1);

      // Servers 2 and 3 return with their directories.
      roll(cluster, 3, 2, 3, 1);
      cluster.awaitMembers(1, 2, 3);
      cluster.stop(1);
      writes.checkAndAdd(2, 3);
    }
  }

  private static void roll(ChangingCluster cluster, int listed, int... servers) throws Exception {
    for (int server : servers) {
      cluster.launch(listed, server);
      Await.until("server " + server + " is ok", () -> cluster.ruok(server).equals("imok"));
    }
  }

  private ChangingCluster reconfigurable(int servers) {
    return new ChangingCluster(
        directory,
        servers,
        "reconfigEnabled=true",
        "standaloneEnabled=false",
        "masterLease=3000",
        "DigestAuthenticationProvider.superDigest=" + Acl.user(SUPER).getId());
  }

  /** Sends a reconfig, and returns the new list of servers. */
  private static String reconfigure(InetSocketAddress server, String joining, String leaving)
      throws Exception {
    Await.until("the server serves", () -> Probe.isServing(server));
    try (RawClient client = RawClient.open(server)) {
      client.succeed(Call.login(new String(SUPER, UTF_8)));
      Call reconfig = new Call(OpCode.reconfig, new ReconfigRequest(joining, leaving, null, -1));
      return new String(client.succeed(reconfig).data().getData(), UTF_8);
    }
  }

  private static String config(InetSocketAddress server) throws Exception {
    Await.until("the server serves", () -> Probe.isServing(server));
    try (RawClient client = RawClient.open(server)) {
      return new String(client.succeed(Call.get(Tree.CONFIG)).data().getData(), UTF_8);
    }
  }

  @Test
  void aReconfigOfTheClientAddressMovesThePortAndOutlivesRestartsAndTheDisk() throws Exception {
    try (ChangingCluster cluster = reconfigurable(3)) {
      cluster.launch(3, 1, 2, 3);
      Await.until("all are listed", () -> config(cluster.address(1)).contains("server.3="));
      InetSocketAddress moved =
          new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.find());
      String line = cluster.line(3) + ":participant;127.0.0.1:" + moved.getPort();

      assertTrue(reconfigure(cluster.address(3), line, null).contains(line + "\n"));
      assertTrue(config(moved).contains(line));
      Await.until("the old port is closed", () -> cluster.ruok(3).isEmpty());

      cluster.launch(3, 3);
      assertTrue(config(moved).contains(line));
      cluster.empty(3);
      cluster.launch(3, 3);
      assertTrue(config(moved).contains(line));
    }
  }

  @Test
  void reconfigAddsAnObserverAndPromotesItAndUnchangedFilesDoNotUndoThat() throws Exception {
    try (ChangingCluster cluster = reconfigurable(2)) {
      Writes writes = new Writes(cluster);
      cluster.launch(1, 1);
      String observer = cluster.line(2) + ":observer";
      String own = cluster.line(1) + ":participant";
      String config = reconfigure(cluster.address(1), observer, null);
      assertTrue(config.startsWith(own + "\n" + observer + "\n"), config);
      cluster.launchWith(2, List.of(own, observer));
      writes.checkAndAdd(2);
      cluster.awaitMembers(1);

      config = reconfigure(cluster.address(1), cluster.line(2), null);
      assertTrue(config.contains(cluster.line(2) + ":participant"), config);
      cluster.awaitMembers(1, 2);
      long version = LocalReplica.of(cluster.node(1).orElseThrow(), 0).membership().version();

      // A directory of version 0.2.0 has no such file.
      cluster.stop(1);
      Path facts = cluster.data(1).resolve("server.properties");
      Files.delete(facts);
      cluster.launch(1, 1);
      Await.until(
          "the file was compared with the members",
          () -> Files.exists(facts) && Files.readString(facts).contains("settledServers=1\n"));
      writes.checkAndAdd(1, 2);
      assertEquals(
          version, LocalReplica.of(cluster.node(1).orElseThrow(), 0).membership().version());
    }
  }
}
