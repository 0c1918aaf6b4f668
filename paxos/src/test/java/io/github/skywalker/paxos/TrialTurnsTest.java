package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Long trials take one replica at a time, when the group can spare it. Rule C29. */
@NullMarked
@VirtualTime
final class TrialTurnsTest extends TriedCounters {
  private static final Duration LOAD_TIME = Duration.ofMillis(800);
  private static final int DISTANCE = 20;

  @TempDir Path directory;

  private record Load(int place, long beganNanos, boolean wasMaster) {}

  private final List<Load> trials = new ArrayList<>();

  /** Has a large checkpoint, and takes long to load it. */
  private final class Large extends Counter {
    private final ManagedCluster cluster;
    private final int place;

    Large(ManagedCluster cluster, int place) {
      this.cluster = cluster;
      this.place = place;
    }

    @Override
    public StreamWriter captureStream() {
      byte held = count;
      return out -> {
        out.writeByte(held);
        out.write(new byte[held == 0 ? 0 : 1 << 20]);
      };
    }

    @Override
    public void restore(long instance, Path files) throws IOException {
      if (String.valueOf(files.getParent()).contains("taking-")) {
        boolean isMaster = LocalReplica.of(cluster.node(place), group).isMaster();
        trials.add(new Load(place, VirtualBed.current().clock().nanos(), isMaster));
      }
      super.restore(instance, files);
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      VirtualBed.work(LOAD_TIME);
      super.restoreStream(in);
    }
  }

  private void start(ManagedCluster cluster, int place) throws IOException {
    cluster.managedOptions =
        managed ->
            managed.groupType(
                "counter",
                options ->
                    options.machine(() -> new Large(cluster, place)).checkpointInstances(DISTANCE));
    cluster.start(place);
  }

  /** Starts nodes whose replicas each have a large checkpoint. */
  private Node startAll(ManagedCluster cluster, int nodes) throws IOException {
    for (int place = 0; place < nodes; place++) {
      start(cluster, place);
    }
    cluster.runningNodes().forEach(node -> node.ready().join());
    group = cluster.node(0).group("visits").create("counter", nodes).join();
    write(cluster.node(0));
    for (Node node : cluster.runningNodes()) {
      assertEquals(1, count(node));
      node.control().local().checkpoint(group).join();
    }
    trials.clear();
    return cluster.node(0);
  }

  private void writeUntilDue(Node node) {
    for (int i = 0; i < DISTANCE * 5 / 4 + 1; i++) {
      write(node);
    }
  }

  private long triedReplicas() {
    return trials.stream().map(Load::place).distinct().count();
  }

  @Test
  void theReplicasTakeTurnsAndNoneIsMasterMeanwhile() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      writeUntilDue(startAll(cluster, 3));
      Wait.seconds(60).until(() -> triedReplicas() == 3);
      for (int i = 1; i < trials.size(); i++) {
        long distance = trials.get(i).beganNanos() - trials.get(i - 1).beganNanos();
        assertTrue(distance >= LOAD_TIME.toNanos(), trials.toString());
      }
      assertEquals(List.of(), trials.stream().filter(Load::wasMaster).toList());
    }
  }

  @Test
  void callersUseAnotherReplicaMeanwhile() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      startAll(cluster, 3);
      VirtualBed.pass(LOAD_TIME); // The end of the last trial.
      try (VirtualClient client = VirtualClient.connect(cluster.address(0))) {
        List<GroupHandle> callers = new ArrayList<>(List.of(client.handle("visits")));
        cluster.runningNodes().forEach(node -> callers.add(node.group("visits")));
        for (int round = 0; triedReplicas() < 3 || round < 2 * DISTANCE; round++) {
          assertTrue(round < 1000, trials::toString);
          for (GroupHandle caller : callers) {
            long began = VirtualBed.current().clock().nanos();
            assertEquals(Status.OK, caller.propose(new byte[1]).join().status());
            caller.query(new byte[0]).join();
            Duration time = Duration.ofNanos(VirtualBed.current().clock().nanos() - began);
            assertTrue(time.compareTo(LOAD_TIME.dividedBy(2)) < 0, time + " during " + trials);
            VirtualBed.pass(Duration.ofMillis(20));
          }
        }
      }
    }
  }

  @Test
  void withAMemberDownOnlyARequestedCheckpointIsTaken() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      Node node = startAll(cluster, 3);
      cluster.stop(2);
      VirtualBed.pass(Duration.ofSeconds(5));
      writeUntilDue(node);
      VirtualBed.pass(Duration.ofSeconds(10));
      assertEquals(List.of(), trials);

      node.control().local().checkpoint(group).join();
      assertEquals(List.of(false), trials.stream().map(Load::wasMaster).toList());

      start(cluster, 2);
      cluster.node(2).ready().join();
      write(node);
      Wait.seconds(60).until(() -> trials.stream().anyMatch(load -> load.place() == 1));
    }
  }

  @Test
  void aSingleReplicaWaitsForNobody() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 1)) {
      writeUntilDue(startAll(cluster, 1));
      Wait.seconds(10).until(() -> triedReplicas() == 1);
    }
  }
}
