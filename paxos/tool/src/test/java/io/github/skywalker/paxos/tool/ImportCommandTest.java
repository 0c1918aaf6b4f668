package io.github.skywalker.paxos.tool;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code import-group}, against nodes in this process. */
@Tag("extended")
@Tag("real-time")
class ImportCommandTest {
  private static final String TOKEN = "0123456789abcdef";

  @TempDir Path directory;

  private static void expect(int code, String line, String text) {
    StringWriter out = new StringWriter();
    int result =
        Main.program(null)
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(out))
            .execute(line.split(" "));
    assertEquals(code, result, out.toString());
    assertTrue(out.toString().contains(text), out.toString());
  }

  private Path state(String name, String values) throws IOException {
    Path state = Files.createDirectories(directory.resolve(name));
    Files.writeString(state.resolve("state"), values);
    return state;
  }

  private String command(AdminServer server) throws IOException {
    return "import-group --admin 127.0.0.1:"
        + server.address().getPort()
        + " --admin-token-file "
        + Files.writeString(directory.resolve("token"), TOKEN);
  }

  private static String valuesOf(Node node, int group) {
    node.ready().join();
    return ManagedCluster.text(node.query(group, new byte[0], ReadConsistency.LINEARIZABLE).join());
  }

  @Test
  void aGroupAndShardsAreCreatedThroughTheAdminPort() throws IOException {
    Path single = state("single", "a,b");
    Files.write(single.resolve("ballast"), new byte[3_000_000]);
    state("many/shard-0-of-2", "c");
    state("many/shard-1-of-2", "d");
    try (ManagedCluster cluster = new ManagedCluster(directory.resolve("nodes"), 3).startFirst(3);
        AdminServer server =
            AdminServer.start(cluster.node(0), AdminOptions.onLoopback(0).withToken(TOKEN))) {
      String create = command(server) + " one " + TYPE + " 3 --from ";
      expect(1, create.replaceAll(" --admin-token-file \\S+", "") + single, "--admin-token-file");
      expect(2, command(server) + " one --from " + single, "NAME, TYPE and REPLICAS");
      expect(1, create + directory.resolve("many"), "cannot be loaded");
      String empty = command(server) + " none " + TYPE + " 3 --from " + state("empty", "");
      expect(1, empty, "--allow-empty");
      expect(0, empty + " --allow-empty", "has the state");
      expect(0, create + single, "copying: ");
      expect(0, create + single, "has the state");
      expect(1, create + state("other", "x"), "was not created from this state");
      assertEquals("a,b", valuesOf(cluster.node(1), cluster.catalog(1).findGroup("one").join()));

      expect(
          0,
          command(server) + " two " + TYPE + " 3 --shards 2 --from " + directory.resolve("many"),
          "each of the 2 shards");
      assertEquals(
          List.of("c", "d"),
          cluster.catalog(0).shardsOf("two").stream()
              .map(id -> valuesOf(cluster.node(0), id))
              .toList());
    }
  }

  @Test
  void aStaticGroupGetsItsState() throws IOException {
    Member self = new Member(1, "127.0.0.1", FreePorts.find());
    GroupOptions group =
        GroupOptions.builder(7)
            .foundingMembers(List.of(self))
            .machine(ManagedCluster.ListMachine::new)
            .beginsFromState(true)
            .build();
    NodeOptions options =
        NodeOptions.builder()
            .self(self)
            .dataDirectory(directory.resolve("node"))
            .group(group)
            .build();
    try (Node node = PaxosNode.start(options);
        AdminServer server = AdminServer.start(node, AdminOptions.onLoopback(0).withToken(TOKEN))) {
      String from = " --from " + state("export", "a,b");
      expect(1, command(server) + " --static 8" + from, "8");
      expect(1, command(server) + " one " + TYPE + " 1" + from, "not managed");
      expect(0, command(server) + " --static 7" + from, "has the state");
      assertEquals("a,b", valuesOf(node, 7));
    }
  }
}
