package io.github.skywalker.paxos.tool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.machine.tables.Table;
import io.github.skywalker.machine.tables.TableMachine;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.util.Await;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Each command that takes a group also takes the name of shards, or says why not. */
@Tag("extended")
@Tag("real-time")
class ShardCommandsTest {
  private static final String TOKEN = "0123456789abcdef";
  private static final List<String> SHARDS = new Shard("accounts", 0, 4).allGroups();

  @TempDir Path directory;

  private ManagedCluster cluster;
  private AdminServer server;
  private StringWriter printed = new StringWriter();
  private final Set<String> tried = new TreeSet<>();

  /** Emits each command, and throws at "bad". */
  private static final class Emitter implements StateMachine, StreamCheckpoint {
    @Override
    public byte[] execute(Execution command) {
      if (new String(command.copyValue(), UTF_8).equals("bad")) {
        throw new IllegalStateException("a bad command");
      }
      command.effects().emit(new byte[1], command.copyValue());
      return new byte[0];
    }

    @Override
    public boolean usesTime() {
      return true;
    }

    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      return out -> {};
    }

    @Override
    public boolean needsTrial() {
      return false; // The checkpoint is empty.
    }

    @Override
    public void restoreStream(DataInputStream in) {}
  }

  private record Note(String tenant) implements Command<Integer> {}

  /** Counts the notes of each tenant. */
  private static final class Notes extends TableMachine {
    static final Service SERVICE = Service.of(Note.class).withKey("tenant");

    private final Table<String, Integer> counts = table("counts", String.class, Integer.class);

    Notes() {
      super(SERVICE);
      onCommand(
          Note.class,
          note -> {
            int count = counts.get(note.tenant).orElse(0) + 1;
            counts.put(note.tenant, count);
            return count;
          });
    }
  }

  @BeforeEach
  void start() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions =
        managed ->
            managed
                .groupType(
                    "emitter", group -> group.machine(new Emitter()).skipFailedCommands(false))
                .groupType("notes", group -> group.machine(Notes::new))
                .groupType(Coordination.TYPE, Coordination.groupType(Duration.ZERO));
    cluster.startFirst(3);
    Files.writeString(directory.resolve("token"), TOKEN);
    server = AdminServer.start(cluster.node(0), AdminOptions.onLoopback(0).withToken(TOKEN));

    // With two replicas, the node with the admin port lacks some of the shards.
    expect(0, "create-shards accounts emitter 4 2", "\"accounts\" has 4 shards.");
    cluster.node(0).group("other").create("emitter", 3).join();
    for (String name : SHARDS) {
      assertEquals(Status.OK, group(name).propose(new byte[1]).join().status());
    }
    cluster.awaitSettled(0, layout -> true);
  }

  @AfterEach
  void close() {
    server.close();
    cluster.close();
  }

  private GroupHandle group(String name) {
    return cluster.node(0).group(name);
  }

  private int run(String line) {
    tried.add(line.substring(0, line.indexOf(' ')));
    printed = new StringWriter();
    Stream<String> access =
        Stream.of(
            "--admin",
            "127.0.0.1:" + server.address().getPort(),
            "--admin-token-file",
            directory.resolve("token").toString());
    return Main.program(null)
        .setOut(new PrintWriter(printed))
        .setErr(new PrintWriter(printed))
        .execute(Stream.concat(Stream.of(line.split(" ")), access).toArray(String[]::new));
  }

  private void expect(int code, String line, String text) {
    assertEquals(code, run(line), () -> line + ": " + printed);
    assertTrue(printed.toString().contains(text), () -> line + ": " + printed);
  }

  /** Checks that a command succeeds, and concerns all shards and no other group. */
  private void expectAll(String line) {
    expect(0, line, "");
    String text = printed.toString();
    assertTrue(SHARDS.stream().allMatch(text::contains), () -> line + ": " + text);
    assertFalse(text.contains("other"), () -> line + ": " + text);
  }

  private void expectReason(String line) {
    assertNotEquals(0, run(line), line);
    String text = printed.toString();
    assertTrue(
        text.contains("\"accounts\" is the name of shards") && text.contains(SHARDS.get(0)),
        () -> line + ": " + text);
    assertFalse(text.contains("it concerns one group"), () -> line + " gives no own reason");
  }

  private static boolean takesGroup(CommandLine command) {
    return command.getCommandSpec().positionalParameters().stream()
        .anyMatch(each -> each.paramLabel().matches("\\[?(GROUP|NAME)]?"));
  }

  @Test
  void eachCommandWithAGroupTakesShardsOrSaysWhyNot() throws IOException {
    String one = cluster.address(0);
    String two = cluster.address(1);
    expect(0, "create-shards accounts emitter 4 2", "has 4 shards");
    expect(1, "create-shards accounts emitter 5 2", "has 4 shards with the name");
    expect(2, "create-shards accounts emitter 1025 2", "from 1 to 1024");
    expect(1, "split-shards accounts", "a split needs a machine with tables");
    expect(1, "create-group accounts emitter 3", "belongs to shards");
    expect(1, "adopt-group 1 accounts emitter", "belongs to shards");
    Path state = Files.createDirectory(directory.resolve("state"));
    Files.writeString(state.resolve("rows"), "a row");
    expect(1, "import-group accounts emitter 3 --from " + state, "belongs to shards");

    expectAll("placement accounts");
    expectAll("checkpoint accounts");
    expectAll("pause-log-cleaner accounts");
    expectAll("resume-log-cleaner accounts");
    expectAll("versions accounts");
    expectAll("raise-versions accounts --yes");
    expectAll("reset-time accounts --yes");
    expectAll("feed accounts");
    expectAll("trim-feed accounts --yes");
    expect(0, "dispute accounts", "No different digests");
    expect(1, "failed-command accounts", "All 4 shards refuse");
    expect(1, "recover-group accounts", "The name of shards selects");
    expectAll("top accounts");
    expect(2, "tables accounts", "has no tables");
    expect(0, "rows accounts --key ann", Shard.of("accounts", 4, "ann").group());
    expect(2, "history accounts ann", "has no history of keys");
    expect(2, "restore-key accounts ann --before 1m --yes", "has no history of keys");

    group(SHARDS.get(2)).feed().commit("search", FeedPosition.START).join();
    expect(0, "feed accounts", "search");
    expect(0, "remove-consumer accounts search --yes", SHARDS.get(2) + ": Consumer");
    expect(1, "remove-consumer accounts search --yes", "no consumer \"search\"");

    expectReason("move-master accounts " + one);
    expectReason("retire-master accounts --node " + one);
    expectReason("remove-group accounts --yes --node " + one);
    expectReason("adopt-group accounts new emitter");
    expectReason("move accounts " + one + " " + two);
    expectReason("resolve-dispute accounts " + one + " --yes");
    expectReason("save-command accounts 1 1 --out " + directory.resolve("command"));
    expectReason("skip-command accounts 1 1 --yes");
    expectReason("watch accounts");

    // The coordination begins before its shards exist.
    try (Coordination worker = Coordination.open(cluster.node(1).shards("locks").of("a"), "w-1")) {
      worker.campaign("reports");
      expect(0, "create-shards locks " + Coordination.TYPE + " 2 3", "has 2 shards");
      Await.slowly(30, "a leader").untilAsserted(() -> expect(0, "leaders locks", "w-1"));
    }
    expect(0, "delete-shards locks --yes", "");

    expect(0, "create-shards lost emitter 2 3", "has 2 shards");
    expect(0, "delete-lost-group lost " + one + " --yes", "is deleted");
    expect(1, "checkpoint lost", "There is no group");

    expect(0, "set-replicas accounts 3", "is set to 3");
    expect(0, "prefer-zone accounts zone-1", "zone-1");
    expect(0, "delete-group accounts --yes", "is deleted");
    expect(1, "checkpoint accounts", "There is no group");

    List<String> untried =
        Main.program(null).getSubcommands().values().stream()
            .filter(ShardCommandsTest::takesGroup)
            .map(CommandLine::getCommandName)
            .filter(name -> !tried.contains(name))
            .toList();
    assertEquals(List.of(), untried);
  }

  @Test
  void aSplitShowsItsProgressAndCanBeRepeated() {
    expect(0, "create-shards notes notes 1 2", "has 1 shard");
    ServiceShards notes = Notes.SERVICE.on(cluster.node(0).shards("notes"));
    assertEquals(1, notes.call(new Note("acme")).join());

    expect(0, "split-shards notes", "2 of 2 shards of \"notes\" serve.");
    assertTrue(
        printed.toString().startsWith("1 of 2 shards of \"notes\" serve."), printed::toString);
    expect(0, "split-shards notes 8", "8 of 8 shards of \"notes\" serve.");
    expect(0, "split-shards notes 8", "8 of 8 shards of \"notes\" serve.");
    expect(1, "split-shards notes 12", "8 cannot become 12");
    expect(1, "split-shards unknown", "no shards with the name");

    assertEquals(2, notes.call(new Note("acme")).join());
    expect(0, "checkpoint notes", "notes/shard-7-of-8");
    expect(0, "delete-shards notes --yes", "");
    cluster.awaitLayout(
        0, layout -> layout.groups().stream().noneMatch(each -> each.name().startsWith("notes")));
  }

  @Test
  void theShardWithAFailedCommandIsFoundByTheCommonName() {
    assertEquals(
        Status.HALTED, group(SHARDS.get(1)).propose("bad".getBytes(UTF_8)).join().status());

    Await.slowly(30, "the failure")
        .untilAsserted(() -> expect(0, "failed-command accounts", "a bad command"));

    assertEquals(
        List.of(SHARDS.get(1)), SHARDS.stream().filter(printed.toString()::contains).toList());
  }

  @Test
  void aRecoveryByACommonNameLeavesGroupsThatAreOnlyNamedLikeShards() {
    List<String> own = new Shard("orders", 0, 3).allGroups();
    own.forEach(name -> group(name).create("emitter", 2).join());
    cluster.awaitSettled(0, layout -> true);
    cluster.stop(2);
    Await.slowly(60, "an outage")
        .until(() ->
            cluster.catalog(0).outages().join().stream()
                .anyMatch(each -> own.contains(each.name())));

    expect(1, "recover-group orders --accept-data-loss", "Nothing was changed");
  }

  @Test
  void theShardsWithoutAMajorityAreRecoveredByTheCommonName() {
    cluster.stop(2);

    Await.slowly(60, "the recovery")
        .untilAsserted(
            () -> expect(0, "recover-group accounts --accept-data-loss", "continues with"));

    for (String name : SHARDS) {
      Await.slowly(30, name)
          .until(() -> group(name).propose(new byte[1]).join().status() == Status.OK);
    }
  }
}
