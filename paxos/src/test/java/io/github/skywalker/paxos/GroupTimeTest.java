package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The time of a group is the same on all nodes, and machines are called without proposals. */
@VirtualTime
final class GroupTimeTest {

  private static final int ID = 1002;
  private static final ProposeOptions TO_LEASES = ProposeOptions.DEFAULT.withMachine(ID);

  /** Holds leases that expire. A proposal is a name and a duration in milliseconds. */
  private static final class Leases implements StateMachine, StreamCheckpoint {

    private final TreeMap<String, Instant> held = new TreeMap<>();

    /** The time of each execution and of each expiry. */
    private final List<String> history = new ArrayList<>();

    @Override
    public int machineId() {
      return ID;
    }

    @Override
    public boolean usesTime() {
      return true;
    }

    @Override
    public synchronized Object execute(Execution execution) {
      String lease = new String(execution.copyValue(), StandardCharsets.UTF_8);
      int space = lease.indexOf(' ');
      String name = lease.substring(0, space);
      long millis = Long.parseLong(lease.substring(space + 1));
      held.put(name, execution.time().plusMillis(millis));
      history.add(name + " begins at " + execution.time().toEpochMilli());
      return execution.time();
    }

    @Override
    public synchronized Optional<Instant> wakeUpTime() {
      return held.values().stream().min(Instant::compareTo);
    }

    @Override
    public synchronized void wakeUp(Instant time) {
      for (Map.Entry<String, Instant> lease : Map.copyOf(held).entrySet()) {
        if (!lease.getValue().isAfter(time)) {
          held.remove(lease.getKey());
          history.add(lease.getKey() + " ends at " + time.toEpochMilli());
        }
      }
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public synchronized StreamWriter captureStream() {
      Map<String, Instant> leases = new TreeMap<>(held);
      List<String> past = List.copyOf(history);
      return out -> {
        out.writeInt(leases.size());
        for (Map.Entry<String, Instant> lease : leases.entrySet()) {
          out.writeUTF(lease.getKey());
          out.writeLong(lease.getValue().toEpochMilli());
        }
        out.writeUTF(String.join("\n", past));
      };
    }

    @Override
    public boolean needsTrial() {
      return false; // Trials have their own tests.
    }

    @Override
    public synchronized void restoreStream(DataInputStream in) throws IOException {
      held.clear();
      for (int left = in.readInt(); left > 0; left--) {
        held.put(in.readUTF(), Instant.ofEpochMilli(in.readLong()));
      }
      history.clear();
      history.addAll(in.readUTF().lines().toList());
    }

    synchronized List<String> history() {
      return List.copyOf(history);
    }

    synchronized boolean isEmpty() {
      return held.isEmpty();
    }
  }

  @TempDir Path directory;

  private final Map<Integer, Leases> machines = new ConcurrentHashMap<>();
  private TestCluster cluster;

  @BeforeEach
  void create() throws Exception {
    cluster = new TestCluster(directory, 3, 3);
    cluster.nodeOptions = node -> node.lease(Duration.ofMillis(400));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void start(int id) throws Exception {
    cluster.groupOptions =
        group -> {
          Leases machine = new Leases();
          machines.put(id, machine);
          return group.machine(machine);
        };
    cluster.start(id);
  }

  private void startAll() throws Exception {
    for (int id = 1; id <= 3; id++) {
      start(id);
    }
    for (int id = 1; id <= 3; id++) {
      cluster.node(id).ready().get(30, TimeUnit.SECONDS);
    }
  }

  private Instant hold(int node, String name, int millis) throws Exception {
    ProposeResult result =
        cluster
            .node(node)
            .propose(0, bytes(name + " " + millis), TO_LEASES)
            .get(30, TimeUnit.SECONDS);
    assertEquals(Status.OK, result.status(), result.detail());
    return (Instant) result.output();
  }

  private void awaitSameHistory(int length) {
    await(() -> machines.values().stream().allMatch(each -> each.history().size() >= length));
    List<String> expected = machines.get(1).history();
    assertEquals(expected, machines.get(2).history());
    assertEquals(expected, machines.get(3).history());
  }

  @Test
  void leasesEndAtTheSameTimeOnAllNodesWithoutProposals() throws Exception {
    startAll();
    Instant before = Instant.ofEpochMilli(TestBed.current().clock().wallMillis());
    Instant first = hold(1, "short", 150);
    hold(2, "long", 400);
    assertTrue(Duration.between(before, first).abs().toSeconds() < 5, before + " " + first);
    awaitSameHistory(4);
    assertTrue(machines.get(1).isEmpty());
  }

  @Test
  void aLeaseEndsThoughItsMasterAndAllNodesWereRestarted() throws Exception {
    startAll();
    Instant begun = hold(1, "lease", 3_000);
    cluster.catchUp(2);
    cluster.node(2).control().local().checkpoint(0).get(30, TimeUnit.SECONDS);
    for (int id = 1; id <= 3; id++) {
      cluster.stop(id);
    }
    startAll();
    awaitSameHistory(2);
    String end = machines.get(1).history().get(1);
    long ended = Long.parseLong(end.substring(end.lastIndexOf(' ') + 1));
    assertTrue(ended >= begun.toEpochMilli() + 3_000, end);
  }

  @Test
  void aWrongClockIsAWarningUntilItIsSet() throws Exception {
    startAll();
    cluster.world(1).wallAheadMillis = -30_000;
    await(() -> warningsOf(1).contains("behind the clocks of the other nodes"));
    assertEquals("[]", warningsOf(2));
    cluster.world(1).wallAheadMillis = 0;
    await(() -> warningsOf(1).equals("[]"));
  }

  private String warningsOf(int node) {
    return cluster.node(node).health().warnings().toString();
  }

  /** The clock of one node is a day ahead, and the node becomes master. */
  @Test
  void oneWrongClockEndsNoLease() throws Exception {
    startAll();
    int master = cluster.master();
    hold(master, "day", 20_000_000);
    Instant before = hold(master, "hour", 3_600_000);
    cluster.world(master).wallAheadMillis = Duration.ofDays(1).toMillis();
    Instant after = hold(master, "later", 3_600_000);
    assertTrue(Duration.between(before, after).toSeconds() < 30, before + " " + after);
    await(() -> !LocalReplica.of(cluster.node(master), 0).isMaster()); // It hands over.
    hold(master, "still", 3_600_000);
    awaitSameHistory(4);

    cluster.world(master).wallAheadMillis = 0;
    for (int id = 1; id <= 3; id++) {
      if (id != master) {
        cluster.world(id).wallAheadMillis = id * 1_000_000L; // No two clocks agree.
      }
    }
    Instant last = hold(master, "last", 3_600_000);
    assertTrue(Duration.between(before, last).toSeconds() < 60, before + " " + last);
  }
}
