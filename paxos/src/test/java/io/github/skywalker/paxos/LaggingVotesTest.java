package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.SetMultimap;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.HeldInstances;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the memory for the votes of a node that lags under load. Rule Q2. */
@VirtualTime
final class LaggingVotesTest {

  private static final int GROUPS = 2;
  private static final int VALUES = 30;
  private static final int VALUE_BYTES = 10_000;
  private static final int VOTES_IN_BUDGET = 10;

  @TempDir Path directory;

  /** The number of votes that node 3 holds, by group. */
  private final Map<Integer, Integer> votes = new ConcurrentHashMap<>();

  /** The highest instance for which node 3 has received an Accept, by group. */
  private final Map<Integer, Long> asked = new ConcurrentHashMap<>();

  /** The no-ops that answer a canvass (Rule A7). They fit into the rest of the budget. */
  private final SetMultimap<Integer, Long> noOps =
      Multimaps.synchronizedSetMultimap(HashMultimap.create());

  private final StepObserver countVotes =
      new StepObserver() {
        @Override
        public void stepped(int group, Replica replica, Event event, Ready ready) {
          if (event instanceof Event.Received received
              && received.message() instanceof Message.Accept accept) {
            Set<Long> held = new HashSet<>(HeldInstances.votes(replica).keySet());
            if (accept.value().kind() == Value.Kind.NOOP) {
              noOps.put(group, accept.instance());
            }
            held.removeAll(noOps.get(group));
            votes.put(group, held.size());
            asked.merge(group, accept.instance(), Math::max);
          }
        }
      };

  @Test
  void theVotesOfAllGroupsStayWithinTheBudgetAndTheNodeCatchesUp() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3).withStableMasters()) {
      cluster.groups = GROUPS;
      cluster.start(1);
      cluster.start(2);
      long missed = Math.max(propose(cluster, 0), propose(cluster, 1));
      cluster.probe = countVotes;
      cluster.world(3).lagBytes = VOTES_IN_BUDGET * VALUE_BYTES + VALUE_BYTES / 2;
      cluster.world(3).drops =
          message ->
              message.hasLearned()
                  || (message.hasAccept() && message.getAccept().getInstance() <= missed);
      cluster.start(3);

      for (int group = 0; group < GROUPS; group++) {
        load(cluster, group);
      }
      assertEquals(Map.of(0, VOTES_IN_BUDGET, 1, 0), votes);

      cluster.world(3).drops = message -> false;
      cluster.catchUp(3);
      assertEquals(cluster.machine(1).executed, cluster.machine(3).executed);
    }
  }

  /** Proposes until node 3 was asked for more votes than fit into its budget. */
  private void load(TestCluster cluster, int group) {
    await(() -> {
      propose(cluster, group);
      return asked.containsKey(group);
    });
    for (int i = 1; i < VALUES; i++) {
      propose(cluster, group);
    }
    long last = propose(cluster, group);
    await(() -> asked.get(group) >= last);
  }

  private static long propose(TestCluster cluster, int group) {
    ProposeResult result = cluster.node(1).propose(group, new byte[VALUE_BYTES]).join();
    assertEquals(Status.OK, result.status(), result.detail());
    return result.instance();
  }
}
