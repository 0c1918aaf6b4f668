package io.github.skywalker.testkit;

import static io.github.skywalker.testkit.SimulationKitTest.assertContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FailedCommand;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.testkit.sim.SilencedLogs;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Replays the backups and data directories of real nodes whose group waits at a command. */
@ExtendWith(SilencedLogs.class)
@Tag("extended")
@Tag("real-time")
class ReplayTest {

  private static final int GROUP = 7;
  private static final int STATELESS = 1002;

  /** Notes everything that its executions tell. Throws at the commands that begin with "bad". */
  static class Notes implements StateMachine, StreamCheckpoint {
    final List<String> notes = new CopyOnWriteArrayList<>();
    final RuntimeException thrown = new IllegalStateException("cannot digest it");
    @Nullable Thread caller;
    @Nullable String groupName;

    @Override
    public void onGroupName(String name) {
      groupName = name;
    }

    @Override
    public int version() {
      return 1;
    }

    @Override
    public boolean usesTime() {
      return true;
    }

    @Override
    public Object execute(Execution execution) {
      caller = Thread.currentThread();
      String command = new String(execution.copyValue(), UTF_8);
      if (refuses(command)) {
        throw thrown;
      }
      notes.add(
          command
              + (" in version " + execution.version())
              + (" at " + List.of(execution.instance(), execution.origin(), execution.time())));
      return new byte[0];
    }

    boolean refuses(String command) {
      return command.startsWith("bad");
    }

    List<String> commands() {
      return notes.stream().map(note -> note.substring(0, note.indexOf(" at "))).toList();
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public boolean needsTrial() {
      return false; // The tests read the fields of the running machine.
    }

    @Override
    public StreamWriter captureStream() {
      String held = String.join("\n", notes);
      return out -> out.writeUTF(held);
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      notes.clear();
      notes.addAll(in.readUTF().lines().toList());
    }
  }

  /** A machine whose checkpoint has no files. */
  static class Stateless implements StateMachine, Checkpoint {
    @Override
    public boolean needsTrial() {
      return false;
    }

    @Override
    public int machineId() {
      return STATELESS;
    }

    @Override
    public Object execute(Execution execution) {
      return new byte[0];
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public Snapshot capture() {
      return new Snapshot() {
        @Override
        public void writeTo(Path directory) {}

        @Override
        public void close() {}
      };
    }

    @Override
    public void restore(long instance, Path directory) {
      assertTrue(Files.isDirectory(directory), directory::toString);
    }
  }

  @TempDir static Path directory;

  /** The machine of the node that waits at the command. */
  private static final Notes LIVE = new Notes();

  private static long failedAt;

  private static Path backup() {
    return directory.resolve("backup");
  }

  private static Path data() {
    return directory.resolve("data");
  }

  private static NodeOptions.Builder small(Path data) {
    return NodeOptions.builder()
        .dataDirectory(data)
        .lease(Duration.ofMillis(300))
        .segmentBytes(4 << 20)
        .diskReserveBytes(0);
  }

  private static Node start(Member self, Notes machine) throws IOException {
    GroupOptions group =
        GroupOptions.builder(GROUP)
            .foundingMembers(List.of(self))
            .machine(machine)
            .machine(new Stateless())
            .autoRaiseVersions(false)
            .maxElectionDelay(Duration.ofMillis(50))
            .build();
    Node node = PaxosNode.start(small(data()).self(self).group(group).build());
    node.ready().join();
    return node;
  }

  private static void propose(Node node, int group, String command, ProposeOptions options) {
    ProposeResult result = node.propose(group, command.getBytes(UTF_8), options).join();
    assertEquals(
        command.startsWith("bad") ? Status.HALTED : Status.OK, result.status(), result.detail());
  }

  private static FailedCommand awaitFailure(Node node, int group) {
    return Await.seconds(30)
        .ignoreException(CompletionException.class)
        .until(() -> node.control().failedCommand(group).join(), found -> found.instance() > 0);
  }

  /** After the checkpoint, the log has a repeated request, a raise, a skip and a failure. */
  @BeforeAll
  static void letAGroupWait() throws IOException {
    Member self = new Member(1, "127.0.0.1", FreePorts.find());
    ProposeOptions first = ProposeOptions.DEFAULT.withMachine(StateMachine.FIRST_USER_MACHINE_ID);
    ProposeOptions once = first.withRequestId(RequestId.create());
    try (Node node = start(self, new Notes())) {
      Await.seconds(30).until(() -> node.formats().isFinalized());
      propose(node, GROUP, "a", once);
      propose(node, GROUP, "x", first.withMachine(STATELESS));
      node.control().local().checkpoint(GROUP).join();
      propose(node, GROUP, "a", once);
      propose(node, GROUP, "b", first);
      assertEquals(Status.OK, node.control().raiseVersions(GROUP).join().status());
      propose(node, GROUP, "y", first.withMachine(STATELESS));
      propose(node, GROUP, "bad 1", first);
      long skipped = awaitFailure(node, GROUP).instance();
      assertEquals(
          Status.OK, node.control().skipCommand(GROUP, skipped, 1, Set.of()).join().status());
    }
    try (Node node = start(self, LIVE)) {
      propose(node, GROUP, "c", first);
      propose(node, GROUP, "bad 2", first);
      failedAt = awaitFailure(node, GROUP).instance();
      ClusterBackup.of(node).writeTo(backup());
      assertRefused(
          IOException.class,
          () -> Replay.ofDataDirectory(data(), GROUP, new Notes(), new Stateless()).close(),
          "uses the data directory");
    }
  }

  /** Returns the names in a directory, with the times and the hashes of the files. */
  private static Map<Path, String> contentOf(Path root) throws IOException {
    Map<Path, String> content = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.toList()) {
        int hash = Files.isDirectory(path) ? 0 : Arrays.hashCode(Files.readAllBytes(path));
        content.put(path, Files.getLastModifiedTime(path) + " " + hash);
      }
    }
    return content;
  }

  private static void assertFailsLikeTheNode(Replay replay, Notes machine) throws IOException {
    assertEquals(List.of("a in version 0"), machine.commands());

    replay.runBefore(failedAt);
    assertEquals(failedAt, replay.nextInstance());
    assertEquals(List.of("a in version 0", "b in version 0", "c in version 1"), machine.commands());
    assertEquals(LIVE.notes, machine.notes);
    assertSame(Thread.currentThread(), machine.caller);

    ReplayFailure failure = assertThrows(ReplayFailure.class, replay::run);
    assertSame(machine.thrown, failure.getCause());
    assertEquals(failedAt, failure.instance());
    assertEquals(machine.machineId(), failure.machineId());
    assertEquals("bad 2", new String(failure.commands().get(0).copyValue(), UTF_8));
    assertEquals(
        "machine 1001 of group 7 failed: java.lang.IllegalStateException: cannot digest it, at"
            + (" instance " + failedAt + "\n  command 1: \"bad 2\""),
        failure.getMessage());
    assertRefused(IllegalStateException.class, replay::run, "has failed at instance " + failedAt);
  }

  private static void assertRefused(Class<? extends Exception> type, Executable call, String text) {
    assertContains(String.valueOf(assertThrows(type, call).getMessage()), text);
  }

  @Test
  void aBackupFailsLikeTheNodeAndIsNotChanged() throws IOException {
    Map<Path, String> before = contentOf(backup());
    Notes machine = new Notes();
    try (Replay replay = Replay.ofBackup(backup(), GROUP, machine, new Stateless())) {
      assertFailsLikeTheNode(replay, machine);
    }
    assertEquals(before, contentOf(backup()));
  }

  @Test
  void aDataDirectoryFailsLikeTheNodeAndIsNotChanged() throws IOException {
    Map<Path, String> before = contentOf(data());
    Notes machine = new Notes();
    try (Replay replay = Replay.ofDataDirectory(data(), GROUP, machine, new Stateless())) {
      assertTrue(replay.chosenUpTo() >= replay.nextInstance());
      assertFailsLikeTheNode(replay, machine);
    }
    assertEquals(before, contentOf(data()));
  }

  /** Sends each command to its own group, and notes the messages and replies too. */
  static class Echoes extends Notes {
    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    public Object execute(Execution execution) {
      byte[] command = execution.copyValue();
      execution.effects().emit(command, new byte[20_000]);
      String note =
          execution
              .reply()
              .map(reply -> "reply " + new String(reply.output(), UTF_8))
              .or(() -> execution.sender().map(sender -> "message of " + sender))
              .orElseGet(() -> "sent " + execution.effects().send("echoes", command));
      notes.add(note);
      return command;
    }
  }

  @Test
  void messagesAndRepliesContinueAfterTheCheckpoint(@TempDir Path data) throws IOException {
    String address = "127.0.0.1:" + FreePorts.find();
    Echoes live = new Echoes();
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(address)
            .join(address)
            .groupType("echoes", group -> group.machine(live))
            .build();
    int group;
    try (Node node = PaxosNode.start(small(data).managed(managed).build())) {
      node.ready().join();
      group = node.control().catalog().createGroup("echoes", "echoes", 1).join();
      propose(node, group, "a", ProposeOptions.DEFAULT);
      Await.seconds(30).until(() -> live.notes.contains("reply a"));
      node.control().local().checkpoint(group).join();
      propose(node, group, "b", ProposeOptions.DEFAULT);
      Await.seconds(30).until(() -> live.notes.contains("reply b"));
    }
    Echoes machine = new Echoes();
    try (Replay replay = Replay.ofDataDirectory(data, group, machine)) {
      assertEquals(List.of("sent true", "message of echoes", "reply a"), machine.notes);
      replay.run();
    }
    assertEquals(live.notes, machine.notes);
  }

  @Test
  void aCorrectedMachineExecutesAllButTheSkippedCommand() throws IOException {
    Notes corrected =
        new Notes() {
          @Override
          boolean refuses(String command) {
            return false;
          }
        };
    try (Replay replay = Replay.ofBackup(backup(), GROUP, corrected, new Stateless())) {
      replay.run();
      assertEquals(replay.lastInstance() + 1, replay.nextInstance());
      assertEquals(replay.lastInstance(), replay.chosenUpTo());
    }
    assertEquals(
        List.of("a in version 0", "b in version 0", "c in version 1", "bad 2 in version 1"),
        corrected.commands());
  }

  @Test
  void aManagedGroupWithoutCheckpointIsReplayedFromItsStart(@TempDir Path own) throws IOException {
    Notes live = new Notes();
    String address = "127.0.0.1:" + FreePorts.find();
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(address)
            .join(address)
            .groupType("other", group -> group.machine(new Notes()))
            .foundingDelay(Duration.ofMillis(100))
            .groupType(
                "notes",
                group ->
                    group
                        .machine(live)
                        .skipFailedCommands(false)
                        .maxElectionDelay(Duration.ofMillis(50)))
            .build();
    int group;
    int other;
    long instance;
    try (Node node = PaxosNode.start(small(own.resolve("data")).managed(managed).build())) {
      node.ready().join();
      group = node.control().catalog().createGroup("g", "notes", 1).join();
      propose(node, group, "a", ProposeOptions.DEFAULT);
      other = node.control().catalog().createGroup("h", "other", 1).join();
      propose(node, other, "b", ProposeOptions.DEFAULT.withRequiredVersion(1));
      propose(node, group, "bad", ProposeOptions.DEFAULT);
      instance = awaitFailure(node, group).instance();
      ClusterBackup.of(node).writeTo(own.resolve("backup"));
    }

    List<Notes> machines = List.of(new Notes(), new Notes(), new Notes());
    try (Replay waiting = Replay.ofBackup(own.resolve("backup"), group, machines.get(0));
        Replay stopped = Replay.ofDataDirectory(own.resolve("data"), group, machines.get(1));
        Replay healthy = Replay.ofBackup(own.resolve("backup"), other, machines.get(2))) {
      assertEquals(1, waiting.nextInstance());
      assertEquals(instance, assertThrows(ReplayFailure.class, waiting::run).instance());
      assertEquals(instance, assertThrows(ReplayFailure.class, stopped::run).instance());
      healthy.run();
    }
    assertEquals(live.notes, machines.get(0).notes);
    assertEquals("g", live.groupName);
    assertEquals("g", machines.get(0).groupName);
    assertEquals(live.notes, machines.get(1).notes);
    assertEquals(List.of("b in version 1"), machines.get(2).commands());
    assertRefused(
        IllegalArgumentException.class,
        () -> Replay.ofBackup(own.resolve("backup"), other, new Stateless()).close(),
        "a checkpoint of the machines [1001], and the given machines have the ids [1002]");
  }

  private static Executable opening(Path backup, int group, StateMachine... machines) {
    return () -> Replay.ofBackup(backup, group, machines).close();
  }

  private static Executable openingData(Path data, int group, StateMachine... machines) {
    return () -> Replay.ofDataDirectory(data, group, machines).close();
  }

  @Test
  void aWrongDirectoryIsRefused() {
    Path missing = directory.resolve("missing");
    assertRefused(IOException.class, opening(missing, GROUP, new Notes()), "does not exist");
    assertRefused(IOException.class, opening(data(), GROUP, new Notes()), "it is not a backup");
    assertRefused(IOException.class, openingData(missing, GROUP, new Notes()), "not a directory");
    assertRefused(IOException.class, openingData(directory, GROUP, new Notes()), "no node.meta");
    assertRefused(IOException.class, openingData(backup(), GROUP, new Notes()), "Replay.ofBackup");
  }

  @Test
  void aDamagedBackupIsRefused(@TempDir Path own) throws IOException {
    Path copy = own.resolve("copy");
    for (Path path : contentOf(backup()).keySet()) {
      Path target = Files.copy(path, copy.resolve(backup().relativize(path)));
      if (path.endsWith("values")) {
        Files.write(target, new byte[(int) Files.size(path)]);
      }
    }
    assertRefused(IOException.class, opening(copy, GROUP, new Notes()), "is damaged");
  }

  @Test
  void aWrongGroupIsRefused() {
    String text = "contains no group 8. Its groups are [7].";
    assertRefused(IllegalArgumentException.class, opening(backup(), 8, new Notes()), text);
    assertRefused(IllegalArgumentException.class, openingData(data(), 8, new Notes()), text);
  }

  @Test
  void machinesThatDoNotFitAreRefused() {
    Notes stored =
        new Notes() {
          @Override
          public long executedUpTo() {
            return 3;
          }
        };
    Class<IllegalArgumentException> illegal = IllegalArgumentException.class;
    assertRefused(illegal, opening(backup(), GROUP), "Pass a new machine");
    assertRefused(illegal, opening(backup(), GROUP, new Notes(), new Notes()), "Two machines");
    assertRefused(illegal, opening(backup(), GROUP, stored), "in an empty directory");
    assertRefused(illegal, opening(backup(), GROUP, new Notes()), "a command for machine 1002");
    assertRefused(illegal, openingData(data(), GROUP, new Notes()), "a command for machine 1002");
  }

  @Test
  void anOlderMachineStopsAtTheRaise() throws IOException {
    Notes older =
        new Notes() {
          @Override
          public int version() {
            return 0;
          }
        };
    try (Replay replay = Replay.ofBackup(backup(), GROUP, older, new Stateless())) {
      assertRefused(IOException.class, replay::run, "machine 1001 is too old");
    }
    assertEquals(List.of("a in version 0", "b in version 0"), older.commands());
  }

  @Test
  void anInstanceOutsideTheLogIsRefused() throws IOException {
    try (Replay replay = Replay.ofBackup(backup(), GROUP, new Notes(), new Stateless())) {
      for (long instance : new long[] {replay.nextInstance() - 1, replay.lastInstance() + 2}) {
        assertRefused(
            IllegalArgumentException.class,
            () -> replay.runBefore(instance),
            "cannot stop before instance " + instance);
      }
    }
  }
}
