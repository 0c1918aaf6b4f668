package io.github.skywalker.paxos.protocol.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.util.Labels;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rule L7. */
class BallotReleasesTest {
  private static final Member FORMER = new Member(2, "two", 7_000);

  private final BuiltInState state =
      new BuiltInState(Membership.founding(List.of(new Member(1, "one", 7_000))));
  private final StepOutput out = new StepOutput(1, Labels.NONE);
  private final BallotReleases releases =
      new BallotReleases(100, state, Plain.grants(1, 1, Long.MIN_VALUE), out);

  BallotReleasesTest() {
    releases.release(Ballot.ZERO, FORMER.nodeId(), 0);
    releases.due(releases.deadline());
    releases.settle(200);
    assertEquals(1, out.take().sends.size(), "a former member gets no repetition");
  }

  @Test
  void aSkippedNodeGetsTheReleaseOnceWhenItIsAMemberAgain() {
    state.execute(
        1, Value.change(new Value.Change(0, 1, 1, 1, List.of(new MembershipChange.Add(FORMER)))));
    releases.settle(300);
    releases.settle(301);
    assertEquals(
        List.of(new Ready.Send(FORMER.nodeId(), new Message.Release(Ballot.ZERO))),
        out.take().sends);
  }

  @Test
  void aSkippedNodeCostsNoMemoryInLaterSteps() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    int steps = 1_000;
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int step = 0; step < steps; step++) {
      releases.settle(300 + step);
    }
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertTrue(allocated < 16L * steps, allocated + " bytes");
  }
}
