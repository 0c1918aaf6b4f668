package io.github.skywalker.paxos.tool;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.CorrespondentMachine;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that name members by their ids, with a managed cluster in this process. */
@Tag("extended")
@Tag("real-time")
class ManagedWithMembersTest {
  private static final String TOKEN = "0123456789abcdef";

  @TempDir Path directory;

  private static void expect(int code, String line, String text) {
    StringWriter out = new StringWriter();
    int result =
        Main.program(null)
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(out))
            .execute(line.split(" "));
    assertEquals(code, result, out::toString);
    assertTrue(out.toString().contains(text), out::toString);
  }

  private static AdminServer admin(Node node) throws IOException {
    return AdminServer.start(node, AdminOptions.onLoopback(0).withToken(TOKEN));
  }

  private String accessTo(AdminServer server) throws IOException {
    return " --admin 127.0.0.1:%d --admin-token-file %s"
        .formatted(
            server.address().getPort(), Files.writeString(directory.resolve("token"), TOKEN));
  }

  private static void append(Node node, String name, String text) {
    int group = node.control().catalog().findGroup(name).join();
    assertEquals(Status.OK, node.propose(group, text.getBytes(UTF_8)).join().status());
  }

  private static List<String> valuesOf(Node node, String name) {
    int group = node.control().catalog().findGroup(name).join();
    String all =
        ManagedCluster.text(node.query(group, new byte[0], ReadConsistency.LINEARIZABLE).join());
    return List.of(all.split(",", 0));
  }

  private static Set<Integer> placesOf(ManagedCluster cluster, String name) {
    return cluster.catalog(0).layout().group(name).orElseThrow().replicas().stream()
        .map(replica -> cluster.placeOf(replica.nodeId()))
        .collect(Collectors.toSet());
  }

  @Test
  void aGroupOnAllNodesFollowsTheChangesOfMembers() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 4).startFirst(3);
        AdminServer server = admin(cluster.node(0))) {
      String access = accessTo(server);
      String remove = "remove-member --yes" + access + " ";
      cluster.catalog(0).createGroup("all", TYPE, 3).join();
      cluster.catalog(0).createGroup("single", TYPE, 1).join();
      cluster.awaitSettled(0, layout -> layout.groups().size() == 3);
      append(cluster.node(0), "all", "a");
      append(cluster.node(0), "single", "b");

      cluster.catalog(0).pauseMoves().join();
      expect(1, remove + cluster.id(2), "resume-moves");
      cluster.catalog(0).resumeMoves().join();
      expect(1, "add-member 7=" + cluster.address(1) + access, "Name it in that way");
      expect(0, remove + 7, "has no node 7");
      assertEquals(Set.of(0, 1, 2), placesOf(cluster, "all"));

      expect(0, "add-member " + cluster.start(3).self() + access, "keep their numbers");
      assertEquals(Set.of(0, 1, 2, 3), placesOf(cluster, "all"));
      expect(0, "add-member " + cluster.node(3).self() + access, "OK");
      assertEquals(4, cluster.catalog(0).layout().group("all").orElseThrow().wantedReplicas());

      expect(0, remove + cluster.id(2), "OK");
      assertEquals(Set.of(0, 1, 3), placesOf(cluster, "all"));
      String replace = "replace-member --yes " + cluster.id(1) + " " + cluster.node(2).self();
      expect(0, replace + access, "OK");
      assertEquals(Set.of(0, 2, 3), placesOf(cluster, "all"));

      int stopped = cluster.id(3);
      cluster.stop(3);
      cluster.awaitLayout(0, layout -> !layout.nodes().stream().allMatch(Layout.Host::isUp));
      expect(1, remove + cluster.id(2), "no majority after the change");
      cluster.start(3);
      expect(0, remove + stopped, "OK");
      expect(0, remove + cluster.id(2), "OK");
      expect(1, remove + cluster.id(0), "No other full node");
      assertEquals(Set.of(0), placesOf(cluster, "all"));
      for (int place = 1; place <= 3; place++) {
        cluster.stop(place);
      }
      append(cluster.node(0), "all", "c");
      assertEquals(List.of("a", "c"), valuesOf(cluster.node(0), "all"));
      assertEquals(List.of("b"), valuesOf(cluster.node(0), "single"));
    }
  }

  /** Creates and starts a cluster with the ids 1, 2, …. */
  private ManagedCluster create(String command, String name, int nodes) throws IOException {
    ManagedCluster cluster = new ManagedCluster(directory.resolve(name), nodes);
    cluster.nodeOptions = node -> node.clusterName(name);
    String members =
        IntStream.range(0, nodes)
            .mapToObj(place -> (place + 1) + "=" + cluster.address(place))
            .collect(Collectors.joining(","));
    for (int place = 0; place < nodes; place++) {
      expect(
          0,
          "%s --cluster %s --members %s --id %d --data %s"
              .formatted(command, name, members, place + 1, cluster.dataDirectory(place)),
          "is managed");
    }
    return cluster.startFirst(nodes);
  }

  @Test
  void aBackupAndTheRemainingNodesBecomeClustersWithTheGivenIds() throws IOException {
    Path backup = directory.resolve("backup");
    try (ManagedCluster first = new ManagedCluster(directory.resolve("first"), 1).startFirst(1);
        AdminServer server = admin(first.node(0))) {
      for (String name : List.of("x", "y")) {
        first.catalog(0).createGroup(name, TYPE, 1).join();
        append(first.node(0), name, name);
      }
      expect(0, "backup --to " + backup + accessTo(server), "3 groups");
    }
    String restore = "restore --from " + backup;
    String other = " --members 1=127.0.0.1:1,2=127.0.0.1:2 --data " + directory.resolve("other");
    expect(2, restore + " --cluster skywalker --id 1" + other, "another name");
    expect(2, restore + " --cluster b --id 3" + other, "is not one of --members");
    expect(2, restore + " --cluster b --id 1 --witness" + other, "--witnesses");
    assertFalse(Files.exists(directory.resolve("other")));

    String recover;
    try (ManagedCluster second = create(restore, "second", 2)) {
      assertEquals(List.of(1, 2), List.of(second.id(0), second.id(1)));
      second.awaitSettled(0, layout -> true);
      for (int place = 0; place < 2; place++) {
        append(second.node(place), "x", "from" + place);
      }
      second.catalog(0).createGroup("gone", TYPE, 2).join();
      append(second.node(0), "gone", "z");
      second.catalog(0).deleteGroup("gone").join();
      recover = "recover --from " + second.dataDirectory(0);
      second.stop(0);
      second.stop(1);
      expect(1, recover + " --cluster b --id 1" + other, "LOST: the groups");
      recover += "," + second.dataDirectory(1);
    }

    // The new nodes have the ids of those whose proposals are in the recovered logs.
    try (ManagedCluster third = create(recover + " --accept-data-loss", "third", 3)) {
      third.catalog(0).setReplicas("x", 3).join();
      Layout layout =
          third.awaitSettled(0, all -> all.group("x").orElseThrow().replicas().size() == 3);
      assertTrue(layout.group("gone").isEmpty());
      for (int place = 0; place < 3; place++) {
        append(third.node(place), "x", "new" + place);
      }
      assertEquals(
          List.of("x", "from0", "from1", "new0", "new1", "new2"), valuesOf(third.node(2), "x"));
      assertEquals(List.of("y"), valuesOf(third.node(2), "y"));
    }
  }

  @Test
  void groupsThatHaveExchangedMessagesAreNotRecoveredIntoANewCluster() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 1)) {
      cluster.managedOptions = CorrespondentMachine::addType;
      cluster.startFirst(1);
      List<Integer> groups =
          List.of(
              cluster.catalog(0).createGroup("r", CorrespondentMachine.TYPE, 1).join(),
              cluster.catalog(0).createGroup("p", CorrespondentMachine.TYPE, 1).join());
      CorrespondentMachine.exchange(cluster.node(0), "r", "p", "hello");
      String recover =
          "recover --cluster b --id 1 --members 1=127.0.0.1:1 --from %s --data %s"
              .formatted(cluster.dataDirectory(0), directory.resolve("b"));
      cluster.stop(0);
      expect(1, recover, "has exchanged messages");

      cluster.startFirst(1).awaitSettled(0, layout -> true);
      groups.forEach(group -> cluster.node(0).control().local().checkpoint(group).join());
      cluster.stop(0);
      expect(1, recover, "has exchanged messages");
    }
  }
}
