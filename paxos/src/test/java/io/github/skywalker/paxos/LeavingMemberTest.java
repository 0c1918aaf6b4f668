package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A member learns of its removal only with a later heartbeat. A proposal that it takes meanwhile
 * waits until its sender repeats it.
 */
@VirtualTime
final class LeavingMemberTest {
  @TempDir Path directory;

  /** Its output is the id of the node that has taken the proposal. */
  private static final class OriginMachine implements StateMachine {
    static final int ID = FIRST_USER_MACHINE_ID + 1;

    @Override
    public int machineId() {
      return ID;
    }

    @Override
    public byte[] execute(Execution execution) {
      return bytes(Integer.toString(execution.origin()));
    }
  }

  @Test
  void aMemberThatIsBeingReplacedLeavesNewRequestsToOtherMembers() throws IOException {
    AtomicBoolean opensReplicas = new AtomicBoolean(true);
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.groupOptions =
          group -> {
            if (!opensReplicas.get()) {
              throw new IllegalStateException("the test holds the move");
            }
            return group.machine(new OriginMachine()).balanceMaster(false);
          };
      cluster.startFirst(3);
      int group = cluster.catalog(0).createGroup("a", TYPE, 2).join();
      Layout.Group placed = cluster.awaitSettled(0, layout -> true).group("a").orElseThrow();
      int leaving =
          placed.replicas().stream()
              .map(Layout.Replica::nodeId)
              .filter(id -> id != placed.master())
              .findFirst()
              .orElseThrow();
      int place = cluster.placeOf(leaving);
      Callable<Integer> origin =
          () ->
              Integer.valueOf(
                  text(
                      cluster
                          .node(place)
                          .propose(
                              group,
                              bytes("?"),
                              ProposeOptions.DEFAULT.withMachine(OriginMachine.ID))
                          .join()
                          .output()));
      Wait.seconds(10).until(origin, id -> id == leaving);

      opensReplicas.set(false);
      cluster.catalog(0).drain(leaving).join();
      cluster.awaitLayout(place, layout -> layout.group("a").orElseThrow().move().isPresent());

      Wait.seconds(10).until(origin, id -> id == placed.master());
    }
  }
}
