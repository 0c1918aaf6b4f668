package io.github.skywalker.paxos.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpServer;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs the command in this process, against real nodes with an admin port. */
@Tag("extended")
@Tag("real-time")
class MainTest {

  private static final String TOKEN = "0123456789abcdef";

  @TempDir Path directory;

  private final List<Member> members = new ArrayList<>();
  private final Map<Integer, Node> nodes = new TreeMap<>();
  private final List<AdminServer> servers = new ArrayList<>();
  private final List<String> access = new ArrayList<>();
  private UnaryOperator<String> user;
  private String out = "";
  private String err = "";

  /** A machine without a state. */
  private static final class Empty implements StateMachine {
    @Override
    public int machineId() {
      return FIRST_USER_MACHINE_ID;
    }

    @Override
    public Object execute(Execution execution) {
      return null;
    }
  }

  private void start(int founders) throws Exception {
    for (int id = 1; id <= founders; id++) {
      members.add(new Member(id, "127.0.0.1", FreePorts.find()));
    }
    for (Member member : members) {
      start(member, GroupOptions.builder(0).foundingMembers(members));
    }
    for (Node node : nodes.values()) {
      node.ready().get(30, TimeUnit.SECONDS);
    }
    serve(AdminOptions.onLoopback(0));
    access.addAll(
        List.of(
            "--admin-token-file", Files.writeString(directory.resolve("token"), TOKEN).toString()));
  }

  private void start(Member self, GroupOptions.Builder group) throws IOException {
    nodes.put(
        self.nodeId(),
        PaxosNode.start(
            NodeOptions.builder()
                .self(self)
                .clusterName("shop")
                .dataDirectory(directory.resolve("node-" + self.nodeId()))
                .segmentBytes(8 << 20)
                .lease(Duration.ofSeconds(1))
                .group(group.machine(new Empty()).maxProposalBytes(1 << 10).build())
                .build()));
  }

  /** Opens an admin port on node 1. The commands first try an address without a server. */
  private void serve(AdminOptions options) throws IOException {
    AdminServer server = AdminServer.start(nodes.get(1), options.withToken(TOKEN));
    servers.add(server);
    access.clear();
    access.addAll(
        List.of(
            "--admin",
            "127.0.0.1:" + FreePorts.find() + ",127.0.0.1:" + server.address().getPort()));
  }

  @AfterEach
  void close() {
    servers.forEach(AdminServer::close);
    nodes.values().forEach(Node::close);
  }

  @Test
  void aFileOfOptionsIsReadAsEditorsSaveIt() throws IOException {
    Path inner = Files.writeString(directory.resolve("inner"), "\uFEFF--grün\r\n");
    Path options =
        Files.writeString(
            directory.resolve("options"), "\uFEFF# Größe\r\n'@" + inner + "' \"a b\" @@c\r\n");
    expect(2, "status @" + options, "'--grün', 'a b', '@c'");

    Files.writeString(options, "--help", StandardCharsets.UTF_16);
    expect(2, "status @" + options, options + " is not text in UTF-8");
  }

  private int run(String line) {
    StringWriter toOut = new StringWriter();
    StringWriter toErr = new StringWriter();
    String[] words =
        Stream.concat(Stream.of(line.split(" ")), access.stream()).toArray(String[]::new);
    int code =
        Main.program(user)
            .setOut(new PrintWriter(toOut))
            .setErr(new PrintWriter(toErr))
            .execute(words);
    out = toOut.toString();
    err = toErr.toString();
    return code;
  }

  private void expect(int code, String line, String text) {
    assertEquals(code, run(line), () -> out + err);
    assertTrue((out + err).contains(text), () -> out + err);
  }

  /** Repeats a command that an election or a node that lags can refuse. */
  private void awaitSuccess(String line) {
    Await.slowly(30, line).untilAsserted(() -> expect(0, line, ""));
  }

  @Test
  void theExitCodeOfStatusTellsWhetherAllNodesAreReady() throws Exception {
    start(3);
    awaitSuccess("status --json");
    JsonObject status = JsonParser.parseString(out).getAsJsonObject();
    assertTrue(status.get("ok").getAsBoolean());
    assertEquals(
        "3", status.getAsJsonArray("rows").get(2).getAsJsonObject().get("node").toString());
    awaitSuccess("check-stop 3");
    awaitSuccess("check-stop 3 --node 2");
    awaitSuccess("move-master 0 3"); // Refused until that member has caught up.
    expect(0, "transfer-master 0 2", "");
    expect(0, "masters --node 2", "node 2");
    expect(1, "checkpoint rock", "Static groups have numbers");
    expect(0, "groups", "1 2 3");
    expect(0, "report", "master");
    assertEquals(4, out.lines().count(), out);
    expect(1, "checkpoint 0 --node 3", "0      3");

    nodes.get(3).close();
    Await.slowly(30, "the missing node").untilAsserted(() -> expect(1, "status", "MISSING"));
    expect(1, "can-stop 2", "Do not stop node 2 now");
    expect(1, "formats", "node 3 is not connected");

    servers.get(0).close();
    expect(3, "status --json", "\"ok\":false");
    assertTrue(err.contains("No admin port answers"), err);
  }

  @Test
  void aDestructiveCommandSaysWhatItWillDoAndNeedsConsent() throws Exception {
    start(2);
    Member third = new Member(3, "127.0.0.1", FreePorts.find());
    start(third, GroupOptions.builder(0).follow(members));
    expect(1, "replace-member 2 " + third, "Node 2 will no longer be a member of any group.");
    assertTrue(err.endsWith("To continue, add --yes." + System.lineSeparator()), err);
    user = question -> "n";
    expect(1, "remove-member 2", "Nothing was changed");
    expect(0, "members", members.get(0) + " " + members.get(1));

    user = question -> "y";
    awaitSuccess("replace-member 2 " + third);
    expect(0, "members", members.get(0) + " " + third);
    user = null;
    awaitSuccess("add-member " + members.get(1));
    awaitSuccess("remove-member 3 --yes");
    assertEquals(members, List.copyOf(LocalReplica.of(nodes.get(1), 0).membership().members()));
    awaitSuccess("finalize --yes");
  }

  @Test
  void wrongArgumentsAndTokensAreExplained() throws Exception {
    start(1);
    expect(2, "add-member 4", "A member is written id=host:port");
    expect(2, "remove-member", "Missing required parameter: 'ID'");
    expect(2, "remove-group 0 --yes", "--node");
    expect(1, "remove-group 0 --node 1 --yes", "node 1 is a member of the group");
    expect(2, "report --node 0", "Expected the id of a node, or its host:port; got 0");
    expect(2, "move-master 0 rock", "Expected the id of a node, or its host:port; got rock");
    expect(2, "backup --to x --rate 0", "--rate must be between");
    expect(2, "create-group a list 10", "Expected a number of replicas from 1 to 9; got 10");
    expect(2, "delete-group a\tb --yes", "the name of a group must have no control characters");
    expect(2, "drain db4", "Expected the id of a node, or its host:port; got db4");
    expect(2, "drain db4:x", "An address is written host:port");
    for (String managed :
        List.of(
            "zones",
            "placement --lacking",
            "moves",
            "create-group a list 1",
            "delete-group a --yes",
            "set-replicas a 1",
            "prefer-zone a b",
            "adopt-group 0 a list",
            "drain 1",
            "undrain 1",
            "pause-moves",
            "resume-moves")) {
      expect(1, managed, "This node is not part of a managed cluster");
    }
    Files.writeString(directory.resolve("token"), "another token");
    expect(1, "balance", "printable ASCII characters without blanks");
    Files.writeString(directory.resolve("token"), "wrong");
    expect(1, "balance", "The token is missing or wrong. Name its file");
    expect(1, "backup --to " + directory.resolve("backup"), "The token is missing or wrong.");
    access.clear();
    expect(2, "status --admin nowhere", "--admin needs HOST:PORT");
  }

  @Test
  void anAddressWithoutTheOperationsIsSkipped() throws Exception {
    start(1);
    HttpServer older =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    older.start();
    try {
      access.set(1, "127.0.0.1:" + older.getAddress().getPort() + "," + access.get(1));
      awaitSuccess("balance");
    } finally {
      older.stop(0);
    }
  }

  @Test
  void recoverRefusesASurvivorWithoutGroupsAndATargetWithinIt() throws Exception {
    start(1);
    nodes.get(1).control().local().removeGroup(0).get(30, TimeUnit.SECONDS);
    nodes.get(1).close();
    access.clear();
    Path survivor = directory.resolve("node-1");
    String recover =
        "recover --accept-data-loss --cluster b --members 1=a:7001 --id 1 --from " + survivor;

    expect(2, recover + " --data " + survivor.resolve("new"), "--data lies within");
    expect(1, recover + " --data " + directory.resolve("new"), "contain no group");
  }

  @Test
  void theReadTokenIsEnoughForReportsButNotForChanges() throws Exception {
    start(1);
    Path file = Files.writeString(directory.resolve("read-token"), "the-token-for-viewers");
    AdminFlags flags = new AdminFlags();
    new CommandLine(flags)
        .parseArgs("--admin-port=" + FreePorts.find(), "--admin-read-token-file=" + file);
    serve(flags.options("db1", null).get().orElseThrow());
    access.set(
        1, access.get(1) + ",127.0.0.1:" + FreePorts.find()); // The tool probes all but the last.

    expect(1, "formats", "The token is missing or wrong. Name its file with --admin-token-file.");
    expect(0, "formats --admin-token-file " + file, "finalized");
    expect(1, "share-masters --admin-token-file " + file, "This token can only read.");
    expect(0, "formats --admin-token-file " + directory.resolve("token"), "finalized");
  }

  @Test
  void withTlsTheServerNeedsACertificateOfTheAuthorityForItsAddress() throws Exception {
    start(1);
    TlsOptions own = new TestAuthority("shop").issueNode(directory.resolve("own"), "shop", 1);
    TlsOptions other = new TestAuthority("other").issueNode(directory.resolve("other"), "shop", 1);
    serve(AdminOptions.onLoopback(0).withTls(own));
    expect(3, "formats --admin-ca " + own.authority(), "No subject alternative names matching");

    access.replaceAll(word -> word.replace("127.0.0.1", "localhost"));
    expect(0, "formats --admin-ca " + own.authority(), "finalized");
    Path saved = directory.resolve("saved");
    Files.writeString(saved, "\uFEFF" + Files.readString(own.authority()).replace("\n", "\r\n"));
    expect(0, "formats --admin-ca " + saved, "finalized");
    expect(3, "formats", "add --admin-ca if it uses TLS");
    expect(3, "formats --admin-ca " + other.authority(), "PKIX");
  }
}
