package io.github.skywalker.paxos.group;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.paxos.TestCluster;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.runtime.BackgroundWork;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.storage.StepLoop;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the numbers of requests for membership changes. */
@VirtualTime
class ChangeRequestsTest {

  private static long firstNumber(int boot) {
    StepLoop loop = new StepLoop();
    List<Event> events = new ArrayList<>();
    GroupOptions options = GroupOptions.builder(1).machine(new TestCluster.Recorder()).build();
    var _ =
        new ChangeRequests(
                new GroupContext(
                    2,
                    options,
                    loop,
                    loop,
                    new BackgroundWork(() -> 0),
                    Runnable::run,
                    loop,
                    null,
                    NodeObserver.NONE,
                    Labels.NONE,
                    () -> {}),
                boot,
                null,
                node -> Optional.empty(),
                (version, changes) -> Optional::empty,
                events::add)
            .changeMembership(0, List.of(new MembershipChange.Remove(3)), false);
    loop.runAll();
    return ((Event.ChangeMembership) events.get(0)).value().change().number();
  }

  /** A proposer remembers the numbers of the changes that it has refused (Rule M5). */
  @Test
  void changeNumbersDifferBetweenBoots() {
    assertNotEquals(firstNumber(1), firstNumber(2));
  }
}
