package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Repairs of managed replicas whose machines can get their state only from the log. */
@VirtualTime
final class MachinesWithoutCheckpointsTest {

  @TempDir Path directory;

  /** The places whose machines throw at the next executions of "bad", with their numbers. */
  private final int[] failures = new int[3];

  private ManagedCluster cluster;
  private int group;

  private void start() throws IOException {
    AtomicInteger started = new AtomicInteger();
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions =
        managed -> {
          int place = started.getAndIncrement();
          return managed.groupType(
              "plain", options -> options.machine(execution -> execute(place, execution)));
        };
    group = cluster.startFirst(3).catalog(0).createGroup("plain", "plain", 3).join();
  }

  private Object execute(int place, Execution execution) {
    if (text(execution.copyValue()).equals("bad") && failures[place]-- > 0) {
      throw new IllegalStateException("a bug");
    }
    return new byte[0];
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void propose(String command) {
    assertEquals(Status.OK, cluster.node(0).propose(group, bytes(command)).join().status());
  }

  @Test
  void aMachineThatHasThrownOnceExecutesTheLogAgain() throws IOException {
    failures[1] = 1;
    start();
    propose("bad");
    Node victim = cluster.node(1);
    Wait.seconds(30).until(() -> failures[1] < 0);
    Wait.seconds(30)
        .until(() -> LocalReplica.of(victim, group).report().state() == GroupReport.State.SERVING);
  }

  @Test
  void oneCorrectedMachineServesWithTheVotesOfReplicasThatKeepThrowing() throws IOException {
    failures[1] = Integer.MAX_VALUE;
    failures[2] = Integer.MAX_VALUE;
    start();
    propose("bad");
    for (int place = 1; place < 3; place++) {
      Node victim = cluster.node(place);
      Wait.seconds(30).until(() -> failures[1] < Integer.MAX_VALUE - 3);
      assertEquals(GroupReport.State.WAITING, LocalReplica.of(victim, group).report().state());
    }
    propose("later");
  }
}
