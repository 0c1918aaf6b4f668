package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.service.cluster.ClusterPlan;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands in the manual of version 0.3.0, whose {@code journey cluster} was static,
 * against the managed cluster that this version starts in a new directory.
 */
@Tag("extended")
@Tag("real-time")
@Timeout(540)
class CommandsForMembersTest {

  @TempDir Path directory;

  private static String run(int status, String line) {
    StringWriter out = new StringWriter();
    PrintWriter both = new PrintWriter(out, true);
    assertEquals(
        status,
        Main.program().setOut(both).setErr(both).execute(line.split(" ", 0)),
        out::toString);
    return out.toString();
  }

  private static int freePort() {
    return FreePorts.findBase(0, Addresses.CLIENT_PORT_OFFSET);
  }

  @Test
  void membersAreAddedReplacedAndRemovedByTheirNumbers() throws Exception {
    try (LocalCluster cluster = new LocalCluster(directory, null, true)) {
      cluster.start();
      ClusterPlan plan = cluster.plan();
      String address = "127.0.0.1:" + freePort();
      String follow =
          "server --id 4 --address %s --follow 1=%s,2=%s --data %s"
              .formatted(address, plan.addressOf(1), plan.addressOf(2), plan.dataOf(4));
      try (Servers servers = cluster.servers();
          ProgramRun fourth = ProgramRun.start(directory, follow)) {
        cluster.put(servers, "before");
        assertMembers(cluster, servers, "1", "2", "3");
        Await.slowly(120, "the new server").until(() -> fourth.output().contains("listens"));

        cluster.execute(servers, "add-follower", "4=" + address);
        cluster.execute(servers, "add-member", "4=" + address);
        assertMembers(cluster, servers, "1", "2", "3", "4");
        cluster.execute(servers, "remove-member", "3");
        assertMembers(cluster, servers, "1", "2", "4");
        cluster.execute(servers, "replace-member", "2", "3=" + plan.addressOf(3));
        assertMembers(cluster, servers, "1", "3", "4");

        cluster.kill(2);
        cluster.kill(3);
        cluster.put(servers, "after");
        cluster.expect(servers, "before");
      }
    }
  }

  private static void assertMembers(LocalCluster cluster, Servers servers, String... ids)
      throws IOException {
    List<Set<String>> groups =
        servers.inspect(cluster.plan().clientAddressOf(1), "PLACEMENT").stream()
            .filter(line -> line.number("group").orElse(0L) > Catalog.GROUP)
            .map(line -> line.all("members").stream().collect(Collectors.toSet()))
            .toList();
    assertEquals(List.of(Set.of(ids), Set.of(ids), Set.of(ids)), groups);
  }

  @Test
  void aBackupAndARemainingNodeBecomeNewClusters() throws Exception {
    Path backup = directory.resolve("monday");
    try (LocalCluster cluster = new LocalCluster(directory.resolve("first"), null, true)) {
      cluster.start();
      ClusterPlan plan = cluster.plan();
      try (Servers servers = cluster.servers()) {
        cluster.put(servers, "saved");
        run(0, "backup --servers " + Addresses.show(plan.clientAddressOf(1)) + " --to " + backup);
        cluster.put(servers, "later");
        cluster.awaitCaughtUp(servers, 3);
      }
      for (int node = 1; node <= plan.nodes(); node++) {
        cluster.kill(node);
      }

      int port = freePort();
      String second = newNode("second", port);
      run(0, "restore --from " + backup + second);
      assertServes(cluster, second, port, "saved");

      port = freePort();
      String third = newNode("third", port);
      String recover = "recover --from " + plan.dataOf(3) + third;
      assertTrue(run(1, recover).contains("data up to instance"));
      run(0, recover + " --accept-data-loss");
      assertServes(cluster, third, port, "saved", "later");

      String wrongId = run(1, "server" + third.replace("1=", "2=").replace("--id 1", "--id 2"));
      assertTrue(wrongId.contains("belongs to node 1"), wrongId);
    }
  }

  /** Returns the options that the creation of a node and its start have in common. */
  private String newNode(String name, int port) {
    return " --cluster %s --members 1=127.0.0.1:%d --id 1 --data %s"
        .formatted(name, port, directory.resolve(name));
  }

  private void assertServes(LocalCluster shell, String options, int port, String... keys)
      throws Exception {
    InetSocketAddress clients =
        InetSocketAddress.createUnresolved("127.0.0.1", port + Addresses.CLIENT_PORT_OFFSET);
    try (ProgramRun server = ProgramRun.start(directory, "server --groups 3" + options);
        Servers servers = new Servers(List.of(clients), RedisClient.connector(null))) {
      Await.slowly(120, "the start")
          .until(() -> !server.process().isAlive() || server.output().contains("listens"));
      assertTrue(server.process().isAlive(), server.output());
      Await.slowly(120, "readiness").untilAsserted(() -> shell.execute(servers, "health"));
      for (String key : keys) {
        shell.expect(servers, key);
      }
      shell.put(servers, "new");
    }
  }
}
