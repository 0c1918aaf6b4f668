package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The step that halts a group fails too, as it can while the heap is full. */
@VirtualTime
final class FailedHaltTest {

  @TempDir Path directory;

  private final List<String> told = new CopyOnWriteArrayList<>();
  private volatile boolean stepsFail;

  @Test
  void theCallerAndTheListenerStillLearnOfTheHalt() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      start(cluster, () -> {});
      stepsFail = true;
      assertEquals(Status.HALTED, cluster.propose(1, "x").status());
      stepsFail = false;
    }
    assertEquals(1, told.size(), told::toString);
  }

  @Test
  void aMachineThatThrowsMeanwhileCausesNoSecondCallOfTheListener() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      start(cluster, () -> cluster.halt(1));
      ProposeResult result = cluster.propose(1, "fail");
      assertEquals(Status.HALTED, result.status());
      TestCluster.await(() -> !told.isEmpty());
      stepsFail = false;
    }
    assertEquals(1, told.size(), told::toString);
  }

  /** Starts a node whose steps fail from its first halt on. */
  private void start(TestCluster cluster, Runnable atDecision) throws Exception {
    cluster.groupOptions = group -> group.onHalt((id, reason) -> told.add(reason));
    cluster.probe =
        new StepObserver() {
          @Override
          public void stepped(int group, Replica replica, Event event, Ready ready) {
            if (stepsFail || event instanceof Event.Halt) {
              stepsFail = true;
              throw new IllegalStateException("the step goes no further");
            }
            if (ready.outcomes.stream().anyMatch(NodeTest::decidesProposals)) {
              atDecision.run();
            }
          }
        };
    cluster.startFounders();
    cluster.master();
    cluster.awaitFinalized();
  }
}
