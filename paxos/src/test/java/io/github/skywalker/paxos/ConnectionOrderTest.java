package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica compares its log after a new connection, before it learns further values. Rule V1. */
@VirtualTime
final class ConnectionOrderTest {
  private static final int GROUPS = 200;
  private static final int PEER = 3;

  private final Multiset<Integer> told = HashMultiset.create();
  private final Set<Integer> addressed = new HashSet<>();
  private final Set<Integer> toldLate = new HashSet<>();

  private final StepObserver slowNode =
      new StepObserver() {
        @Override
        public void stepped(int group, Replica replica, Event event, Ready ready) {
          if (event instanceof Event.Connected(int node) && node == PEER) {
            told.add(group);
            VirtualBed.work(Duration.ofMillis(1));
          } else if (event instanceof Event.Received received && received.from() == PEER) {
            addressed.add(group);
            if (!told.isEmpty() && !told.contains(group)) {
              toldLate.add(group);
            }
          }
        }
      };

  @Test
  void eachOfManyReplicasHearsOfAConnectionOnceAndBeforeItsMessages(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      cluster.groups = GROUPS;
      cluster.probe = slowNode;
      cluster.start(1);
      cluster.probe = StepObserver.NONE;

      cluster.start(PEER);
      for (int group = GROUPS - 1; group >= 0; group--) {
        var _ = cluster.node(PEER).propose(group, new byte[1]);
      }
      await(() -> told.elementSet().size() == GROUPS && addressed.size() == GROUPS);

      assertEquals(Set.of(), toldLate);
      assertEquals(GROUPS, told.size());
    }
  }
}
