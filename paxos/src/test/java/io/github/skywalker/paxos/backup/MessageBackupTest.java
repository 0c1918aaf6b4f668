package io.github.skywalker.paxos.backup;

import static io.github.skywalker.paxos.CorrespondentMachine.TYPE;
import static io.github.skywalker.paxos.CorrespondentMachine.exchange;
import static io.github.skywalker.paxos.CorrespondentMachine.tell;
import static io.github.skywalker.paxos.CorrespondentMachine.texts;
import static io.github.skywalker.paxos.backup.ManagedCalls.assertRefused;
import static io.github.skywalker.paxos.backup.ManagedCalls.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.LostMessages;
import io.github.skywalker.api.LostMessages.Range;
import io.github.skywalker.api.LostMessages.Side;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.paxos.CorrespondentMachine;
import io.github.skywalker.paxos.HookedWorld;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.TestBed;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.group.checkpoint.CheckpointWithLog;
import io.github.skywalker.paxos.runtime.CallClock;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.MessageCall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups and recoveries of groups that exchange messages. */
@Tag("extended")
@VirtualTime
final class MessageBackupTest {
  @TempDir Path directory;

  private ManagedCluster cluster;
  private Node node;

  /** Whether the network loses the deliveries of messages. */
  private boolean holdsMessages;

  /** A node that is disturbed before the checkpoints of a backup. */
  private final class Source implements BackupSource, CallClock.Owner {
    final NodeSource real = new NodeSource(node);
    IntConsumer beforeCheckpoint = group -> {};
    IntConsumer beforeLog = group -> {};
    boolean servesLogs = true;

    /** Runs a step before the first checkpoint of a group. */
    Source before(String name, Runnable step) {
      int id = catalog().findGroup(name).join();
      beforeCheckpoint =
          group -> {
            if (group == id) {
              beforeCheckpoint = later -> {};
              step.run();
            }
          };
      return this;
    }

    @Override
    public CallClock callClock() {
      return real.callClock();
    }

    @Override
    public String clusterName() {
      return real.clusterName();
    }

    @Override
    public SortedSet<Integer> groups() throws IOException {
      return real.groups();
    }

    @Override
    public boolean isManaged() {
      return true;
    }

    @Override
    public long checkpoint(int group) throws IOException {
      beforeCheckpoint.accept(group);
      return real.checkpoint(group);
    }

    @Override
    public byte[] read(int group, long instance, int file, long offset, int length)
        throws IOException {
      if (file == ClusterControl.LOG_FILE && !servesLogs) {
        throw new IOException("there is no file " + file);
      } else if (file == ClusterControl.LOG_FILE && length > 0) {
        beforeLog.accept(group);
      }
      return real.read(group, instance, file, offset, length);
    }
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void start(int nodes, String... groups) throws IOException {
    cluster = new ManagedCluster(directory.resolve("former"), nodes);
    cluster.managedOptions = CorrespondentMachine::addType;
    for (int place = 0; place < nodes; place++) {
      HookedWorld world = new HookedWorld();
      world.loses = message -> holdsMessages && isDelivery(message);
      cluster.worlds.put(place, world);
    }
    node = cluster.startFirst(nodes).node(0);
    node.ready().join();
    for (String name : groups) {
      create(name, 1);
    }
  }

  private static boolean isDelivery(Envelope message) {
    return message.getRequests().getRequestsList().stream()
        .anyMatch(request ->
            request.getKind() == GroupRequest.Kind.FEED_CALL
                && request.getValue().byteAt(0) >> 3 == MessageCall.DELIVER_FIELD_NUMBER);
  }

  private Catalog catalog() {
    return node.control().catalog();
  }

  private int create(String name, int replicas) {
    int id = catalog().createGroup(name, TYPE, replicas).join();
    tell(node, name, "stop");
    return id;
  }

  /** Replaces the cluster by one node with its backup. */
  private void backUpAndRestore(Source source) throws IOException {
    Path backup = directory.resolve("backup");
    ClusterBackup.of(source).writeTo(backup);
    try (Stream<Path> files = Files.list(backup)) {
      assertEquals(
          Set.of(backup.resolve("groups"), backup.resolve(BackupManifest.FILE)),
          files.collect(Collectors.toSet()));
    }
    cluster.close();
    cluster = new ManagedCluster(directory.resolve("new"), 1);
    cluster.managedOptions = CorrespondentMachine::addType;
    ManagedRestore.Host host = ManagedRestore.Host.parse(cluster.address(0) + "=zone-0");
    ManagedCalls.restoreOf(backup, List.of(host))
        .createNode(host.address(), cluster.dataDirectory(0));
    node = cluster.start(0);
  }

  private void awaitMoreReplies(String sender) {
    int before = texts(node, sender, "EXECUTED").size();
    Wait.seconds(20).until(() -> texts(node, sender, "EXECUTED").size() > before + 2);
  }

  private void assertExactlyOnce(String sender, String target) {
    tell(node, sender, "stop");
    exchange(node, sender, target, "last");
    assertEquals(texts(node, sender, "sent"), texts(node, target, "got"));
    assertEquals(texts(node, sender, "sent"), texts(node, sender, "EXECUTED"));
  }

  @Test
  void steadyMessagesInARingAreExecutedOnceAfterARestore() throws IOException {
    start(3, "a", "b", "c");
    Map<String, String> ring = new TreeMap<>(Map.of("a", "b", "b", "c", "c", "a"));
    ring.forEach((sender, target) -> tell(node, sender, "flow " + target));
    ClusterBackup.of(node).writeTo(directory.resolve("backup")); // The next one replaces it.
    Source source = new Source();
    source.beforeCheckpoint = group -> ring.keySet().forEach(this::awaitMoreReplies);
    source.beforeLog = source.beforeCheckpoint;
    backUpAndRestore(source);
    ring.forEach(this::assertExactlyOnce);
  }

  @Test
  void anAnsweredMessageIsNotRepeatedAfterARestore() throws IOException {
    start(1, "a", "b");
    exchange(node, "a", "b", "first");

    backUpAndRestore(new Source());
    assertExactlyOnce("a", "b");
  }

  @Test
  void onlyGroupsWithMessagesNeedASourceThatServesLogs() throws IOException {
    start(1, "a", "b");
    Source source = new Source();
    source.servesLogs = false;
    assertEquals(3, ClusterBackup.of(source).writeTo(directory.resolve("first")).groups().size());

    exchange(node, "a", "b", "first");

    assertRefused(
        "the log after its checkpoint cannot be read: there is no file",
        () -> backUpAndRestore(source));
  }

  @Test
  void aNewGroupJoinsTheBackupIfACopyDependsOnIt() throws IOException {
    start(1, "a");
    backUpAndRestore(
        new Source()
            .before(
                "a",
                () -> {
                  create("new", 1);
                  create("unrelated", 1);
                  exchange(node, "a", "new", "first");
                }));
    assertExactlyOnce("a", "new");
    assertRefused("no group with the name", () -> catalog().findGroup("unrelated").join());
  }

  @Test
  void theLastMessageOfAGroupThatIsDeletedMeanwhileIsKept() throws IOException {
    start(1, "heir", "closed");
    backUpAndRestore(
        new Source()
            .before(
                "closed",
                () -> {
                  exchange(node, "closed", "heir", "rest");
                  catalog().deleteGroup("closed").join();
                }));
    assertEquals(List.of("rest"), texts(node, "heir", "got"));
  }

  /** Leaves no row of the exchange in the tables of the sender. */
  private void exchangeAndDelete(String sender, String target) {
    exchange(node, sender, target, "late");
    catalog().deleteGroup(target).join();
    tell(node, sender, "send " + target + " undelivered");
    Wait.seconds(30).until(() -> node.feeds().group(sender).status().join().unanswered().isEmpty());
  }

  @Test
  void aTargetThatIsDeletedAfterItsCopyIsNotRestoredWithoutItsMessages() throws IOException {
    start(1, "target", "sender");
    backUpAndRestore(new Source().before("sender", () -> exchangeAndDelete("sender", "target")));
    assertEquals(List.of("late"), texts(node, "sender", "EXECUTED"));
    assertRefused("no group with the name", () -> catalog().findGroup("target").join());
  }

  @Test
  void aTargetThatIsDeletedWhileLogsAreReadIsNotRestoredWithoutItsMessages() throws IOException {
    start(1, "target", "sender", "other");
    exchange(node, "sender", "other", "early");
    Source source = new Source();
    source.beforeLog =
        group -> {
          source.beforeLog = later -> {};
          exchange(node, "sender", "other", "first");
          exchangeAndDelete("sender", "target");
        };
    backUpAndRestore(source);
    assertEquals(List.of("early", "first", "late"), texts(node, "sender", "EXECUTED"));
    assertRefused("no group with the name", () -> catalog().findGroup("target").join());
  }

  @Test
  void messagesInTheLogOfAGroupThatWaitsAtACommandAreKept() throws IOException {
    start(1, "target");
    int failing = create("failing", 1);
    backUpAndRestore(
        new Source()
            .before(
                "failing",
                () -> {
                  exchange(node, "failing", "target", "first");
                  var _ = node.propose(failing, bytes("fail"));
                  Wait.seconds(30)
                      .until(
                          () -> LocalReplica.of(node, failing).report().haltReason().isPresent());
                }));
    assertEquals(List.of("first"), texts(node, "target", "got"));
  }

  @Test
  void groupsThatAreCreatedAndDeletedAllTheTimeDoNotFailABackup() throws IOException {
    start(1, "a", "b", "short-0");
    tell(node, "a", "flow b");
    int lastLasting = catalog().findGroup("b").join();
    int[] made = {0};
    Source source = new Source();
    source.beforeLog =
        group -> {
          if (group > lastLasting) {
            return;
          }
          awaitMoreReplies("a");
          create("late-" + ++made[0], 1);
          exchange(node, "late-" + made[0], "b", "from-" + made[0]);
          create("short-" + made[0], 1);
          catalog().deleteGroup("short-" + (made[0] - 1)).join();
        };
    source.beforeCheckpoint = group -> awaitMoreReplies("a");
    backUpAndRestore(source);

    tell(node, "a", "stop");
    exchange(node, "a", "b", "last");
    List<String> got = new ArrayList<>(texts(node, "b", "got"));
    List<String> late =
        catalog().layout().groups().stream()
            .map(Layout.Group::name)
            .filter(name -> name.startsWith("late-"))
            .toList();
    assertFalse(late.isEmpty());
    for (String name : late) {
      exchange(node, name, "b", "again");
      texts(node, name, "sent").stream()
          .filter(text -> !text.equals("again"))
          .forEach(text -> assertTrue(got.remove(text), text));
    }
    assertEquals(texts(node, "a", "sent"), got);
  }

  @Test
  void aLogThatItsNodeHasDeletedIsReplacedByANewerCheckpoint() throws IOException {
    cluster = new ManagedCluster(directory.resolve("former"), 1);
    cluster.managedOptions =
        managed ->
            managed.groupType(
                TYPE,
                group ->
                    group.machine(new CorrespondentMachine()).keptInstances(0).keptCheckpoints(1));
    node = cluster.startFirst(1).node(0);
    node.ready().join();
    int id = create("a", 1);
    create("b", 1);
    tell(node, "a", "flow b");
    Source source = new Source();
    source.beforeCheckpoint = group -> awaitMoreReplies("a");
    source.beforeLog =
        group -> {
          source.beforeLog = later -> {};
          tell(node, "a", "stop");
          long expiry = TestBed.current().clock().nanos() + CheckpointWithLog.KEPT_TIME.toNanos();
          Wait.seconds(300).until(() -> TestBed.current().clock().nanos() > expiry);
          long newer = node.control().local().checkpoint(id).join();
          Wait.seconds(30)
              .until(() ->
                  LocalReplica.of(node, id).report().chosenUpTo()
                          - LocalReplica.of(node, id).report().logInstances()
                      >= newer);
          tell(node, "a", "flow b");
        };
    backUpAndRestore(source);
    assertExactlyOnce("a", "b");
  }

  @Test
  void aPartnerThatStaysUnreadableMakesTheBackupIncomplete() throws IOException {
    start(3, "a");
    int lone = create("b", 1);
    catalog().pauseMoves().join();
    Layout layout = cluster.awaitSettled(0, all -> true);
    int holder = cluster.placeOf(layout.group("b").orElseThrow().master());
    node = cluster.node(cluster.placeOf(layout.group("a").orElseThrow().master()));
    tell(node, "a", "flow b");
    Source source = new Source();
    source.beforeCheckpoint = group -> awaitMoreReplies("a");
    source.beforeLog =
        group -> {
          source.beforeLog = later -> {};
          source.beforeCheckpoint = later -> {};
          cluster.stop(holder);
        };
    IncompleteBackupException incomplete =
        assertThrows(
            IncompleteBackupException.class,
            () -> ClusterBackup.of(source).writeTo(directory.resolve("backup")));
    assertEquals(Set.of(lone), incomplete.manifest().omittedGroups());
  }

  @Test
  void aMessageAfterTheCreationOfAGroupReachesItAlthoughItsNameWasUsedBefore() throws IOException {
    start(3, "a");
    create("b", 3);
    exchange(node, "a", "b", "first");
    catalog().deleteGroup("b").join();
    create("b", 3);
    tell(node, "a", "send b second");
    exchange(node, "a", "b", "third");
    assertEquals(List.of("second", "third"), texts(node, "b", "got"));
  }

  @Test
  void aMessageThatADeletedGroupMayHaveGotDoesNotReachItsSuccessor() throws IOException {
    start(1, "a");
    int failing = create("b", 1);
    exchange(node, "a", "b", "first");
    var _ = node.propose(failing, bytes("fail"));
    Wait.seconds(30).until(() -> LocalReplica.of(node, failing).report().haltReason().isPresent());
    tell(node, "a", "send b offered");
    catalog().deleteGroup("b").join();
    create("b", 1);
    tell(node, "a", "send b second");
    exchange(node, "a", "b", "third");
    assertEquals(List.of("second", "third"), texts(node, "b", "got"));
    assertEquals(List.of("first", "second", "third"), texts(node, "a", "EXECUTED"));
  }

  @Test
  void aRecoveryReportsItsLostMessagesAndRepeatsNone() throws IOException {
    start(5);
    cluster.awaitSettled(0, layout -> layout.groups().get(0).replicas().size() == 5);
    catalog().pauseMoves().join();
    int former = create("r", 3);
    int partner = create("p", 1);
    Layout layout = cluster.awaitSettled(0, all -> true);
    List<Integer> members =
        layout.group("r").orElseThrow().replicas().stream()
            .map(replica -> cluster.placeOf(replica.nodeId()))
            .toList();
    node = cluster.node(cluster.placeOf(layout.group("p").orElseThrow().master()));
    exchange(node, "r", "p", "answered");
    exchange(node, "p", "r", "kept");

    // The survivor has a message whose delivery it misses.
    holdsMessages = true;
    tell(node, "r", "send p waiting");
    LocalReplica.of(cluster.node(members.get(0)), former)
        .readBarrier(ReadConsistency.LINEARIZABLE)
        .join();
    cluster.stop(members.get(0));
    holdsMessages = false;
    exchange(node, "r", "p", "lost-1");
    exchange(node, "r", "p", "lost-2");
    exchange(node, "p", "r", "lost");
    assertEquals(new LostMessages(List.of(), List.of()), catalog().lostMessages().join());
    cluster.stop(members.get(1));
    cluster.stop(members.get(2));
    cluster.start(members.get(0));
    Wait.seconds(45)
        .until(() ->
            catalog().outages().exceptionally(noMajority -> List.of()).join().stream()
                .anyMatch(outage -> outage.survivor() == cluster.id(members.get(0))));

    // The waiting message stays until the restore, which must still know its former sender.
    holdsMessages = true;
    catalog().recoverGroup(former, cluster.stoppedNodes(members.get(0))).join();
    LostMessages lost =
        new LostMessages(
            List.of(
                new Range("p", partner, "r", 2, 2, Side.TARGET),
                new Range("r", former, "p", 2, 2, Side.REPLY),
                new Range("r", former, "p", 3, 4, Side.SENDER)),
            List.of());
    assertEquals(lost, catalog().lostMessages().join());
    tell(node, "r", "send p new");
    backUpAndRestore(new Source());

    exchange(node, "r", "p", "restored");
    exchange(node, "p", "r", "restored");
    assertEquals(
        List.of("answered", "waiting", "lost-1", "lost-2", "new", "restored"),
        texts(node, "p", "got"));
    assertEquals(List.of("kept", "restored"), texts(node, "r", "got"));
    assertEquals(lost, catalog().lostMessages().join());
  }
}
