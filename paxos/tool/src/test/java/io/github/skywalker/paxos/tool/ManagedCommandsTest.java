package io.github.skywalker.paxos.tool;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.FragileMachine;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.Modes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the command in this process, against a managed cluster with an admin port on its first node.
 */
@Tag("extended")
@Tag("real-time")
class ManagedCommandsTest {
  private static final String TOKEN = "0123456789abcdef";

  @TempDir Path directory;

  private ManagedCluster cluster;
  private AdminServer server;
  private final CompletableFuture<Void> mayOpen = new CompletableFuture<>();
  private volatile StringWriter out = new StringWriter();
  private volatile StringWriter err = new StringWriter();

  @BeforeEach
  void create() throws IOException {
    cluster = new ManagedCluster(directory, 5);
    Files.writeString(directory.resolve("token"), TOKEN);
  }

  private void start(int nodes) throws IOException {
    cluster.startFirst(nodes);
    server = AdminServer.start(cluster.node(0), AdminOptions.onLoopback(0).withToken(TOKEN));
    cluster.awaitSettled(0, layout -> true);
  }

  @AfterEach
  void close() {
    mayOpen.complete(null);
    if (server != null) {
      server.close();
    }
    cluster.close();
  }

  /** Runs a command. An underscore stands for a blank within a word. */
  private int run(String line) {
    out = new StringWriter();
    err = new StringWriter();
    Stream<String> access =
        Stream.of(
            "--admin",
            "127.0.0.1:" + server.address().getPort(),
            "--admin-token-file",
            directory.resolve("token").toString());
    return Main.program(null)
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(
            Stream.concat(Stream.of(line.split(" ")).map(word -> word.replace('_', ' ')), access)
                .toArray(String[]::new));
  }

  private String printed() {
    return out.toString() + err;
  }

  private void expect(int code, String line, String text) {
    assertEquals(code, run(line), this::printed);
    assertTrue(printed().contains(text), this::printed);
  }

  /** Repeats a command whose result depends on elections or heartbeats. */
  private void await(int code, String line, String text) {
    Await.slowly(30, line).untilAsserted(() -> expect(code, line, text));
  }

  private List<JsonObject> rows(String line) {
    expect(0, line + " --json", "");
    return JsonParser.parseString(out.toString())
        .getAsJsonObject()
        .getAsJsonArray("rows")
        .asList()
        .stream()
        .map(JsonElement::getAsJsonObject)
        .toList();
  }

  private List<String> column(String line, String field) {
    return rows(line).stream().map(row -> row.get(field).getAsString()).toList();
  }

  @Test
  void aFailedCommandIsShownSavedAndSkippedThroughANodeWithoutItsGroup() throws Exception {
    cluster.managedOptions =
        managed ->
            managed.groupType(
                "fragile",
                group -> group.machine(FragileMachine.atBad()).skipFailedCommands(false));
    start(3);
    cluster.catalog(0).drain(cluster.id(0)).join();
    int group = cluster.catalog(0).createGroup("g", "fragile", 2).join();
    cluster.awaitSettled(0, layout -> layout.group("g").isPresent());
    byte[] command = "bad <ü>".getBytes(StandardCharsets.UTF_8);
    assertEquals(Status.HALTED, cluster.node(0).propose(group, command).join().status());

    await(0, "failed-command " + group, "cannot digest bad <ü>");
    Await.slowly(30, "status")
        .until(() -> run("status") >= 0 && printed().contains("cannot digest"));
    List<JsonObject> rows = rows("failed-command " + group);
    String words = group + " " + rows.get(0).get("instance") + " " + rows.get(1).get("command");
    Path file = directory.resolve("command.bin");
    expect(0, "save-command " + words + " --out " + file, "has the 8 bytes");
    assertArrayEquals(command, Files.readAllBytes(file));
    Modes.assertPrivate(file);
    expect(1, "save-command " + words + " --out " + file, "exists");
    expect(1, "skip-command " + group + " 1 99 --yes", "not the failed command");
    expect(1, "skip-command " + words, "will ever execute");
    await(0, "skip-command " + words + " --yes", "The command is skipped");
    Await.slowly(30, "a write")
        .until(() -> cluster.node(0).propose(group, new byte[] {'a'}).join().status() == Status.OK);
  }

  @Test
  void groupsAreCreatedResizedAndDeletedAndShowAbsentReplicas() throws Exception {
    start(3);
    String name = "Tenant $1 & {name}=ü?";
    String word = name.replace(' ', '_');
    expect(0, "create-group " + word + " list 3", "Group \"" + name + "\" has the number 1000001.");
    expect(0, "create-group other list 2", "1000002");
    expect(1, "create-group x lost 3", "no group type \"lost\"; its types are [list]");
    expect(1, "create-group x list 4", "Start more nodes");
    await(0, "placement --lacking", "No group lacks replicas.");
    assertEquals(List.of("", name, "other"), column("placement", "name"));
    assertEquals(List.of(name), column("placement tenant", "name"));
    assertEquals(List.of("other"), column("placement 1000002", "name"));
    expect(0, "placement nothing", "No group with this name exists.");
    assertEquals(List.of("zone-0", "zone-1", "zone-2"), column("zones", "zone"));

    expect(
        0,
        "prefer-zone other zone-1",
        "Group \"other\" prefers the zone \"zone-1\" for its master.");
    expect(0, "placement other", "prefers zone-1");
    expect(1, "prefer-zone other moon", "its zones are [zone-0, zone-1, zone-2]");
    expect(1, "prefer-zone lost zone-1", "no group with the name");
    expect(0, "prefer-zone other", "prefers no zone");
    expect(0, "set-replicas other 3", "is set to 3");
    Await.slowly(30, "three masters and nine replicas")
        .untilAsserted(() -> {
          assertEquals(List.of("3", "3", "3"), column("placement", "voting"));
          assertEquals(3, column("zones", "masters").stream().mapToInt(Integer::parseInt).sum());
        });
    assertEquals(List.of("3", "3", "3"), column("zones", "replicas"));
    expect(0, "moves", "No move is in progress.");

    expect(1, "delete-group " + word, "the checkpoints of group \"" + name + "\" for good");
    expect(0, "delete-group " + word + " --yes", "is deleted");
    expect(1, "delete-group " + word + " --yes", "no group with the name");
    expect(0, "create-group short " + ManagedCluster.TYPE + " 3", "");
    expect(1, "delete-lost-group short " + cluster.address(2), "still run, they acknowledge");
    expect(0, "delete-lost-group short " + cluster.address(2) + " --yes", "is deleted");

    cluster.stop(2);
    cluster.nodeOptions = node -> node.dataDirectory(cluster.dataDirectory(2));
    cluster.managedOptions = managed -> managed.zone("zone-2");
    Member moved = cluster.start(4).self();
    await(0, "zones", cluster.address(4));
    await(0, "update-addresses", "");
    await(0, "members", moved.toString());
    assertEquals(
        2,
        out.toString().lines().filter(line -> line.contains(moved.toString())).count(),
        this::printed);

    cluster.stop(4);
    await(0, "placement oth --lacking", cluster.address(4) + " (zone-2, absent)");
    assertTrue(printed().contains("2 of 3") && printed().contains("lacks 1"), this::printed);
    assertEquals(List.of("true", "true", "false"), column("zones", "up"));
    cluster.stop(1);
    await(0, "placement other", "lacks 2, no majority");
  }

  private void useVersion(int version) {
    cluster.managedOptions =
        managed -> managed.groupType("versioned", group -> group.machine(new Versioned(version)));
  }

  private record Versioned(int version) implements StateMachine {
    @Override
    public byte[] execute(Execution execution) {
      return new byte[0];
    }
  }

  @Test
  void drainNamesATargetThatIsTooOld() throws Exception {
    useVersion(1);
    start(3);
    int group = cluster.catalog(0).createGroup("g", "versioned", 3).join();
    await(0, "raise-versions " + group + " --yes", "has version 1");
    useVersion(0);
    cluster.start(3);
    cluster.awaitLayout(0, layout -> layout.nodes().size() == 4);

    CompletableFuture<Integer> code =
        CompletableFuture.supplyAsync(() -> run("drain " + cluster.address(2)));
    String reason = "node " + cluster.address(3) + " warns: group \"g\": this node cannot take";
    Await.slowly(45, "the reason").until(this::printed, text -> text.contains(reason));
    assertTrue(printed().contains("is too old"), this::printed);

    cluster.stop(3);
    useVersion(1);
    cluster.start(3);
    assertEquals(0, code.get(60, TimeUnit.SECONDS), this::printed);
  }

  @Test
  void aGroupHasASizeAndMovesByHand() throws Exception {
    start(3);
    int group = cluster.catalog(0).createGroup("big", ManagedCluster.TYPE, 3).join();
    for (int i = 0; i < 3; i++) {
      assertEquals(Status.OK, cluster.node(0).propose(group, new byte[700 << 10]).join().status());
    }
    cluster.start(3);
    Layout reported =
        cluster.awaitSettled(
            0,
            layout ->
                layout.group("big").orElseThrow().bytes() > 1 << 20
                    && layout.nodes().stream().filter(host -> host.volume().isPresent()).count()
                        == 4);
    assertEquals(
        directory.toFile().getTotalSpace(),
        reported.nodes().get(0).volume().orElseThrow().capacityBytes());
    expect(0, "placement big", " MiB");
    expect(0, "disks", " MiB");

    String ends = " " + cluster.address(0) + " " + cluster.id(3);
    expect(1, "move small" + ends, "no group with the name");
    expect(1, "move 1000000" + ends, "The catalog chooses its members itself");
    expect(1, "move big 7 8", "The cluster has no node 7");
    expect(2, "move big here there", "Expected the id of a node");
    expect(1, "move big " + cluster.id(0) + " " + cluster.address(0), "two different nodes");
    await(1, "move big " + cluster.id(1) + " " + cluster.id(3), "would have 2 of its replicas");
    await(
        0,
        "move " + group + ends,
        "moves from " + cluster.address(0) + " to " + cluster.address(3));
    cluster.awaitSettled(0, layout -> layout.group("big").orElseThrow().hasMember(cluster.id(3)));
    expect(0, "move big" + ends, "moves from");
    expect(0, "placement big", "pinned");
  }

  @Test
  void drainShowsTheProgressUntilTheNodeIsEmpty() throws Exception {
    start(3);
    expect(0, "create-group slow list 3", "");
    cluster.awaitSettled(0, layout -> true);
    String drain = "drain " + cluster.address(2);
    expect(1, "drain 127.0.0.1:1", "The cluster has no node 127.0.0.1:1");
    expect(1, drain, "no other node can take 1 of the replicas");
    expect(0, "undrain " + cluster.id(2), "takes replicas again");
    cluster.awaitSettled(0, layout -> true);

    expect(0, "pause-moves", "Moves are paused");
    expect(0, "moves", "Moves are paused");
    cluster.groupOptions =
        group -> {
          mayOpen.join();
          return group;
        };
    cluster.start(3);
    cluster.awaitLayout(0, layout -> layout.nodes().size() == 4);
    expect(0, drain + " --no-wait", "is draining.");
    expect(1, drain, "Moves are paused");

    expect(0, "resume-moves", "moved again");
    await(0, "moves", cluster.address(2) + "  " + cluster.address(3) + "  0% of ");
    CompletableFuture<Integer> code = CompletableFuture.supplyAsync(() -> run(drain));
    Await.slowly(30, "the progress")
        .until(
            this::printed,
            text -> text.contains("replicas left: 1, moving: 1; slowest: slow, 0% of "));
    assertFalse(code.isDone());
    mayOpen.complete(null);
    assertEquals(0, code.get(60, TimeUnit.SECONDS), this::printed);
    assertTrue(out.toString().contains("is empty, and can be stopped for good."), this::printed);
    assertEquals(0, ManagedCluster.replicasOn(cluster.catalog(0).layout(), cluster.id(2)));

    await(0, "can-stop " + cluster.id(2), "can be stopped");
    cluster.stop(2);
    await(0, "zones", "down, drained");
    await(0, "status", "READY");
    assertEquals(3, rows("status").size());
  }

  @Test
  void theOtherCommandsFindTheNodesOfAGroup() throws Exception {
    cluster.groupOptions = group -> group.balanceMaster(false);
    start(5);
    for (int i = 0; i < 3; i++) {
      expect(0, "create-group g" + i + " list 2", "");
    }
    Layout.Group far =
        cluster.awaitSettled(0, layout -> true).groups().stream()
            .filter(group ->
                group.replicas().stream().noneMatch(replica -> replica.nodeId() == cluster.id(0)))
            .findFirst()
            .orElseThrow();
    List<Integer> members = far.replicas().stream().map(Layout.Replica::nodeId).toList();
    int other = members.get(members.get(0) == far.master() ? 1 : 0);

    await(0, "status", "READY");
    assertEquals(5, rows("status").size());
    assertEquals(5, rows("formats").size());
    Node successor =
        IntStream.range(0, 5)
            .mapToObj(cluster::node)
            .filter(node -> node.self().nodeId() == other)
            .findFirst()
            .orElseThrow();
    String address = successor.self().host() + ":" + successor.self().port();
    expect(0, "move-master " + far.name() + " " + address, "takes over group " + far.name());
    assertEquals(
        other, LocalReplica.of(successor, far.id()).master().orElseThrow().member().nodeId());
    await(0, "checkpoint " + far.name(), "");
    assertEquals(
        List.of(String.valueOf(other)),
        column("checkpoint " + far.name() + " --node " + address, "node"));
    expect(1, "checkpoint nobody", "There is no group \"nobody\"");
    expect(1, "check-stop 127.0.0.1:1", "The cluster has no node 127.0.0.1:1");
    expect(1, "health --node 127.0.0.1:1", "The cluster has no node 127.0.0.1:1");
    assertEquals(
        members.stream().map(String::valueOf).toList(),
        column("pause-log-cleaner " + far.id(), "node"));
    await(0, "reset-time --yes " + far.id(), "OK");
    await(0, "report", "master");
    await(0, "share-masters", "");
    await(0, "update-addresses", "");
    for (String partial : List.of("groups", "members", "masters")) {
      expect(0, partial, "These are only the groups of node " + cluster.address(0));
    }
    expect(0, "remove-member --yes 7", "The cluster has no node 7");
    expect(
        1, "remove-group --yes " + far.id() + " --node " + other, "delete it, or drain the node");

    List<Member> founders = List.of(cluster.node(0).self(), cluster.node(1).self());
    for (int place = 0; place < 2; place++) {
      GroupOptions options =
          GroupOptions.builder(7)
              .foundingMembers(founders)
              .machine(new ManagedCluster.ListMachine())
              .forwardToMaster(true)
              .build();
      cluster.node(place).control().createGroup(options).get(30, TimeUnit.SECONDS);
    }
    await(0, "remove-member --yes " + cluster.id(4), "This concerns only the static groups");
    assertTrue(
        LocalReplica.of(cluster.node(0), Catalog.GROUP).membership().contains(cluster.id(4)));
    expect(0, "adopt-group 7 old list", "Group 7 is managed");
    assertEquals(List.of("7"), column("placement old", "group"));
  }
}
