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
import io.github.skywalker.util.Await;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of api/docs/backup.md, against a managed cluster in this process. */
@Tag("extended")
@Tag("real-time")
class ManagedBackupCommandsTest {
  private static final String TOKEN = "0123456789abcdef";

  @TempDir Path directory;

  private String printed = "";

  private void expect(int code, String line, String text) {
    StringWriter out = new StringWriter();
    int result =
        Main.program(null)
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(out))
            .execute(line.split(" "));
    printed = out.toString();
    assertEquals(code, result, printed);
    assertTrue(printed.contains(text), printed);
  }

  private static String valuesOf(Node node, String name) {
    node.ready().join();
    return ManagedCluster.text(
        node.query(
                node.control().catalog().findGroup(name).join(),
                new byte[0],
                ReadConsistency.LINEARIZABLE)
            .join());
  }

  @Test
  void aClusterIsBackedUpRecoveredAndRestored() throws IOException {
    Path whole = directory.resolve("whole");
    Path incomplete = directory.resolve("incomplete");
    try (ManagedCluster cluster =
        new ManagedCluster(directory.resolve("former"), 3).startFirst(3)) {
      for (String name : List.of("pair", "single")) {
        int group = cluster.catalog(0).createGroup(name, TYPE, name.equals("pair") ? 2 : 1).join();
        assertEquals(
            Status.OK, cluster.node(0).propose(group, name.getBytes(UTF_8)).join().status());
      }
      Layout layout = cluster.awaitSettled(0, all -> true);
      int door = cluster.placeOf(layout.group("single").orElseThrow().master());
      cluster.awaitSettled(door, all -> all.groups().size() == 3);
      try (AdminServer server =
          AdminServer.start(cluster.node(door), AdminOptions.onLoopback(0).withToken(TOKEN))) {
        String access = accessTo(server);
        expect(0, "backup --to " + whole + access, "3 groups");
        expect(0, "recover-group --all" + access, "All groups have a majority");
        expect(1, "recover-group pair --accept-data-loss" + access, "has a majority");
        expect(2, "recover-group pair --stopped nonsense" + access, "the id of a node");
        expect(2, "recover-group" + access, "either");

        cluster.stop((door + 1) % 3);
        Await.seconds(30)
            .untilAsserted(
                () -> expect(1, "recover-group pair" + access, "add --accept-data-loss"));
        expect(1, "backup --to " + incomplete + access, "INCOMPLETE");
        expect(
            0,
            "recover-group --all --accept-data-loss" + access,
            "\"pair\" continues with the number 1000003");
        assertTrue(printed.contains("No lost messages"), printed);
        assertEquals("pair", valuesOf(cluster.node(door), "pair"));
        expect(2, "recover-group pair --lost-messages" + access, "Give no names");
      }

      cluster.stop(door);
      cluster.stop((door + 2) % 3);
      String data = " --data " + cluster.dataDirectory(door);
      Path export = directory.resolve("export");
      expect(0, "export-catalog --to " + export + data, "The catalog of node");
      expect(1, "export-catalog --to " + export + data, "exists");
      expect(1, "recover-catalog --from " + export + data, "recover-group\": [pair]");
      expect(
          0, "recover-catalog --accept-data-loss --from " + export + data, "new id of the cluster");
      cluster.start(door);
      cluster.awaitLayout(
          door, all -> all.group("single").filter(group -> group.master() != 0).isPresent());
      cluster.catalog(door).deleteLostGroup("pair", cluster.stoppedNodes(door)).join();
      Await.seconds(30).until(() -> cluster.node(door).health().isReady());
      assertEquals("single", valuesOf(cluster.node(door), "single"));
    }

    try (ManagedCluster restored = new ManagedCluster(directory.resolve("new"), 1)) {
      String node = " --nodes " + restored.address(0) + "=zone-0 --address " + restored.address(0);
      String data = " --data " + restored.dataDirectory(0);
      expect(
          0,
          "restore-managed --list-files --from " + whole + node,
          Path.of("groups", "1000002").toString());
      expect(2, "restore-managed --from " + whole + node, "either");
      expect(
          1, "restore-managed --from " + incomplete + node + data, "will lack the groups [pair]");
      expect(
          1,
          "restore --cluster b --id 1 --members 1=127.0.0.1:1 --from " + incomplete + data,
          "restore-managed --accept-data-loss");
      assertFalse(Files.exists(restored.dataDirectory(0)));
      String pair =
          "restore-managed --from "
              + whole
              + " --nodes 127.0.0.1:1,127.0.0.1:2 --address 127.0.0.1:";
      expect(0, pair + "1 --data " + directory.resolve("first"), "--cluster-id ");
      String id = printed.substring(printed.lastIndexOf(' ') + 1).strip();
      expect(
          0,
          pair + "2 --data " + directory.resolve("second") + " --cluster-id " + id,
          "cluster is " + id);
      expect(
          2,
          "restore-managed --cluster-id " + id + " --from " + whole + node + data,
          "is not that of a restore");
      expect(0, "restore-managed --from " + whole + node + data, "with 2 groups");
      assertEquals("pair", valuesOf(restored.start(0), "pair"));
    }
  }

  private String accessTo(AdminServer server) throws IOException {
    return " --admin 127.0.0.1:"
        + server.address().getPort()
        + " --admin-token-file "
        + Files.writeString(directory.resolve("token"), TOKEN);
  }

  @Test
  void messagesAreBackedUpAndThoseThatARecoveryHasLostArePrinted() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 5)) {
      cluster.managedOptions = CorrespondentMachine::addType;
      cluster.startFirst(5).awaitSettled(0, all -> all.groups().get(0).replicas().size() == 5);
      cluster.catalog(0).pauseMoves().join();
      cluster.catalog(0).createGroup("r", CorrespondentMachine.TYPE, 3).join();
      cluster.catalog(0).createGroup("p", CorrespondentMachine.TYPE, 1).join();
      Layout layout = cluster.awaitSettled(0, all -> true);
      List<Integer> members =
          layout.group("r").orElseThrow().replicas().stream()
              .map(replica -> cluster.placeOf(replica.nodeId()))
              .toList();
      Node node = cluster.node(cluster.placeOf(layout.group("p").orElseThrow().master()));
      try (AdminServer server =
          AdminServer.start(node, AdminOptions.onLoopback(0).withToken(TOKEN))) {
        String access = accessTo(server);
        cluster.stop(members.get(0));
        CorrespondentMachine.exchange(node, "r", "p", "lost");
        cluster.stop(members.get(1));
        cluster.stop(members.get(2));
        cluster.start(members.get(0));
        Await.seconds(45)
            .untilAsserted(() ->
                expect(
                    1,
                    "recover-group r" + access,
                    Integer.toString(cluster.id(members.get(0))) + "  "));
        String recover =
            "recover-group r --accept-data-loss --stopped " + cluster.address(members.get(1));
        expect(1, recover + access, cluster.address(members.get(2)) + "] do not answer");
        expect(
            0,
            recover + "," + cluster.address(members.get(2)) + access,
            "have lost these messages");
        CorrespondentMachine.exchange(node, "r", "p", "new");
        assertEquals(List.of("lost", "new"), CorrespondentMachine.texts(node, "p", "got"));

        CorrespondentMachine.tell(node, "r", "flow p");
        expect(0, "recover-group --lost-messages" + access, "lost by");
        assertTrue(printed.replaceAll(" +", " ").contains("r 1000001 p 1 to 1 sender"), printed);
        expect(0, "backup --to " + directory.resolve("backup") + access, "3 groups");
      }
    }
  }
}
