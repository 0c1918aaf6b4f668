package io.github.skywalker.paxos.backup;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.TestCluster;
import io.github.skywalker.paxos.protocol.core.Write;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.storage.Journal;
import io.github.skywalker.storage.JournalOptions;
import io.github.skywalker.storage.OfflineLog;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.index.MemoryIndex;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Progress;
import io.github.skywalker.util.ThreadLoop;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** New clusters that are made from the data directory of the last node. */
@VirtualTime
@Tag("extended")
final class SurvivorTest {

  @TempDir Path directory;

  private Path dataOf(int node) {
    return directory.resolve("node-" + node);
  }

  private static void propose(TestCluster cluster, String what, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      assertEquals(Status.OK, cluster.propose(1 + i % 3, what + " " + i).status());
    }
  }

  private static Status propose(TestCluster cluster, String value, ProposeOptions options)
      throws Exception {
    return cluster
        .node(2)
        .propose(0, value.getBytes(StandardCharsets.UTF_8), options)
        .get(30, TimeUnit.SECONDS)
        .status();
  }

  /** Waits until a node is master, and returns it. */
  private static int master(TestCluster cluster) {
    int[] master = new int[1];
    await(() -> {
      for (int node = 1; node <= 3; node++) {
        master[0] = LocalReplica.of(cluster.node(node), 0).isMaster() ? node : master[0];
      }
      return master[0] > 0;
    });
    return master[0];
  }

  /**
   * The log behind the checkpoint contains a membership change, masterships, and entries that rely
   * on a mastership.
   */
  @Test
  void theNewClusterHasEverythingThatTheSurvivorHadExecuted() throws Exception {
    List<String> executed;
    try (TestCluster former = new TestCluster(directory, 3, 3).startFounders()) {
      propose(former, "before", 10);
      former.node(3).control().local().checkpoint(0).get(30, TimeUnit.SECONDS);
      propose(former, "behind", 10);
      long version = LocalReplica.of(former.node(2), 0).master().orElseThrow().version();
      await(() ->
          former.node(master(former)).control().local().retireMaster(0).join().status()
              == Status.OK);
      await(() -> LocalReplica.of(former.node(2), 0).master().orElseThrow().version() > version);
      ProposeOptions old = ProposeOptions.DEFAULT.withMasterVersion(version);
      assertEquals(Status.CONFLICT, propose(former, "relied on a former mastership", old));
      Status status = Status.CONFLICT;
      while (status == Status.CONFLICT) { // Until no other mastership follows.
        long present = LocalReplica.of(former.node(2), 0).master().orElseThrow().version();
        status =
            propose(
                former,
                "relied on the mastership",
                ProposeOptions.DEFAULT.withMasterVersion(present));
      }
      assertEquals(Status.OK, status);
      assertEquals(Status.OK, former.propose(2, "last").status());
      former.catchUp(3);
      executed = List.copyOf(former.machine(3).executed);
    }
    try (NewNodes cluster = new NewNodes(directory, 1, 1, 2, 3)) {
      try (Restore restore = Restore.fromSurvivors(List.of(dataOf(3)))) {
        Restore.Group group = restore.groups().get(0);
        assertTrue(group.upTo() >= group.chosenUpTo(), group.toString());
        cluster.create(restore, 1, 2, 3);
      }
      cluster.start(1, 2, 3);
      List<String> expected = new ArrayList<>(executed);
      assertEquals(expected, cluster.executed(1, 0));
      for (int node = 1; node <= 3; node++) {
        assertEquals(Status.OK, cluster.propose(node, 0, "by " + node).status());
        expected.add("by " + node);
      }
      for (int node = 1; node <= 3; node++) {
        assertEquals(expected, cluster.executed(node, 0));
      }
    }
  }

  @Test
  void acceptedValuesAreIncludedUpToTheFirstGap() throws Exception {
    Membership founding;
    try (TestCluster former = new TestCluster(directory, 1, 1).startFounders()) {
      assertEquals(Status.OK, former.propose(1, "chosen").status());
      founding = LocalReplica.of(former.node(1), 0).membership();
    }
    Restore.Group before;
    try (Restore restore = Restore.fromSurvivors(List.of(dataOf(1)))) {
      before = restore.groups().get(0);
    }
    long last = before.upTo();
    accept(1, founding, last + 1, 100, 1, "accepted");
    accept(1, founding, last + 2, 100, 2, "accepted, too");
    accept(1, founding, last + 4, 100, 3, "behind a gap");

    try (NewNodes cluster = new NewNodes(directory, 1, 1)) {
      try (Restore restore = Restore.fromSurvivors(List.of(dataOf(1)))) {
        assertEquals(
            List.of(new Restore.Group(0, last + 2, before.chosenUpTo(), last + 4, null)),
            restore.groups());
        assertEquals(List.of(1, 9), List.copyOf(restore.usedNodeIds()));
        cluster.create(restore, 1);
      }
      cluster.start(1);
      assertEquals(List.of("chosen", "accepted", "accepted, too"), cluster.executed(1, 0));
    }
  }

  @Test
  void ofSeveralSurvivorsTheValueOfTheHighestBallotIsTaken() throws Exception {
    Membership founding;
    try (TestCluster former = new TestCluster(directory, 3, 3).startFounders()) {
      propose(former, "chosen", 3);
      for (int node = 1; node <= 3; node++) {
        former.catchUp(node);
      }
      founding = LocalReplica.of(former.node(1), 0).membership();
    }
    long last;
    try (Restore restore = Restore.fromSurvivors(List.of(dataOf(2), dataOf(3)))) {
      last = restore.groups().get(0).last();
    }
    accept(2, founding, last + 1, 100, 1, "lower ballot");
    accept(3, founding, last + 1, 200, 1, "higher ballot");
    accept(2, founding, last + 2, 200, 2, "only at node 2");
    accept(3, founding, last + 3, 200, 3, "only at node 3");

    try (NewNodes cluster = new NewNodes(directory, 1, 1)) {
      try (Restore restore = Restore.fromSurvivors(List.of(dataOf(2), dataOf(3)))) {
        cluster.create(restore, 1);
      }
      cluster.start(1);
      assertEquals(
          List.of(
              "chosen 0",
              "chosen 1",
              "chosen 2",
              "higher ballot",
              "only at node 2",
              "only at node 3"),
          cluster.executed(1, 0));
    }
    IOException refused =
        assertThrows(IOException.class, () -> Restore.fromSurvivors(List.of(dataOf(2), dataOf(2))));
    assertTrue(refused.getMessage().contains("already uses"), refused.getMessage());
  }

  /**
   * Writes a vote into the log of a stopped node.
   *
   * @param round the round of the ballot
   * @param sequence the number of the proposal, which is of node 9
   */
  private void accept(
      int node, Membership founding, long instance, long round, long sequence, String value)
      throws IOException {
    byte[] dataId;
    try (OfflineLog log = new OfflineLog(dataOf(node))) {
      dataId = log.meta().dataId();
    }
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    Entry entry = new Entry(9, 7, sequence, 1001, 0, bytes, 0, bytes.length);
    Ballot ballot = new Ballot(0, round, 9, 7);
    Write vote = new Write.Accepted(instance, ballot, Value.batch(List.of(entry)), 0);
    try (ThreadLoop background = new ThreadLoop("test", Clock.SYSTEM);
        Journal journal =
            Journal.open(
                new FileDisk(),
                dataOf(node).resolve("log"),
                dataId,
                new JournalOptions(4 << 20, 0, true),
                background,
                new MemoryIndex(),
                Progress.silent())) {
      journal.append(
          new LogRecordCodec(0, new BuiltInState(founding))
              .of(List.of(vote), new LogRecordCodec.Stamp(ballot, instance, 0)));
      journal.sync();
    }
  }

  /** A new cluster has a single checkpoint, and its log begins behind it. */
  @Test
  void aGroupWithoutAnIntactCheckpointIsNamed() throws Exception {
    try (TestCluster former = new TestCluster(directory, 1, 1).startFounders()) {
      assertEquals(Status.OK, former.propose(1, "x").status());
      former.node(1).control().local().checkpoint(0).get(30, TimeUnit.SECONDS);
    }
    try (NewNodes cluster = new NewNodes(directory, 1, 1)) {
      try (Restore restore = Restore.fromSurvivors(List.of(dataOf(1)))) {
        cluster.create(restore, 1);
      }
      cluster.start(1);
      assertEquals(Status.OK, cluster.propose(1, 0, "y").status());
      cluster.stop(1);
      long upTo;
      try (Restore again = Restore.fromSurvivors(List.of(cluster.dataOf(1)))) {
        upTo = again.groups().get(0).upTo();
      }
      Path file;
      try (Stream<Path> files = Files.walk(cluster.dataOf(1).resolve("groups"))) {
        file = files.filter(path -> path.endsWith("executed")).findFirst().orElseThrow();
      }
      assertTrue(upTo > 2, "instance " + upTo);
      Files.writeString(file, "damaged");
      IOException refused =
          assertThrows(IOException.class, () -> Restore.fromSurvivors(List.of(cluster.dataOf(1))));
      assertTrue(
          refused.getMessage().startsWith("Group 0 cannot be recovered: its log begins after"),
          refused.getMessage());
    }
  }

  @Test
  void theDirectoryOfARunningNodeIsRefused() throws Exception {
    try (TestCluster former = new TestCluster(directory, 1, 1).startFounders()) {
      assertEquals(Status.OK, former.propose(1, "x").status());
      IOException refused =
          assertThrows(IOException.class, () -> Restore.fromSurvivors(List.of(dataOf(1))));
      assertTrue(
          refused.getMessage().contains("already uses the data directory"), refused.getMessage());
      assertEquals(Status.OK, former.propose(1, "y").status());
    }
  }

  @Test
  void aDirectoryWithoutANodeIsRefused() {
    IOException refused =
        assertThrows(IOException.class, () -> Restore.fromSurvivors(List.of(directory)));
    assertTrue(refused.getMessage().contains("holds no node.meta"), refused.getMessage());
  }
}
