package io.github.skywalker.paxos.protocol.core;

import static io.github.skywalker.paxos.protocol.core.TestValues.RETRY;
import static io.github.skywalker.paxos.protocol.core.TestValues.members;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the queue of groups that want to contend, when only two may do so at the same time. */
class ElectionTimerTest {

  private static final long LONGEST_DELAY = 1_000;

  private final ElectionLimit electionLimit = new ElectionLimit(2);
  private final ElectionTimer first = electionTimer();
  private final ElectionTimer second = electionTimer();
  private final ElectionTimer third = electionTimer();
  private final ElectionTimer fourth = electionTimer();

  /** The groups that were told that they may contend, in order. */
  private final List<ElectionTimer> woken = new ArrayList<>();

  private ElectionTimer electionTimer() {
    BuiltInState state = new BuiltInState(members(5));
    Instances instances = new Instances(0, 100, () -> Long.MAX_VALUE);
    Learner.Execution nothing =
        new Learner.Execution() {
          @Override
          public void execute(long instance, Value value) {}

          @Override
          public void founded() {}
        };
    ReplicaState replica =
        FirstNode.state(
            Plain.options(
                1, 1, true, 8, 1_000, RETRY, LONGEST_DELAY, 10_000, () -> Long.MAX_VALUE, 3),
            state,
            instances,
            Plain.grants(1, 1, Long.MIN_VALUE),
            new StepOutput(1, Labels.NONE));
    Learner learner = new Learner(replica, new Disagreement(replica), nothing);
    ElectionTimer timer = new ElectionTimer(replica, Ballot.ZERO, learner, electionLimit);
    timer.onTurn(() -> woken.add(timer));
    return timer;
  }

  @Test
  void failedBallotsLowerTheLimitAndFinishedAttemptsRaiseItAgain() {
    ElectionLimit limit = new ElectionLimit(16);
    AtomicInteger turns = new AtomicInteger();
    IntStream.range(0, 100).forEach(each -> limit.failed());
    int entered = 0;
    for (int group = 0; group < 100; group++) {
      entered += limit.enter(turns::incrementAndGet) ? 1 : 0;
    }
    assertEquals(8, entered);

    IntStream.range(0, 8).forEach(each -> limit.leave());
    assertEquals(16, turns.get());
    limit.leave();
    assertEquals(17, turns.get(), "the limit does not rise above the option");
  }

  @Test
  void aGroupThatWaitsMayContendAsSoonAsAnotherHasFinished() {
    assertTrue(first.begin());
    assertTrue(second.begin());
    assertFalse(third.begin());
    assertTrue(third.isQueued());
    assertEquals(List.of(), woken);
    first.leave();
    assertEquals(List.of(third), woken);
    assertTrue(third.hasTurn());
    assertFalse(fourth.begin(), "the place belongs to the group that has waited");
    assertTrue(third.begin());
    assertFalse(third.hasTurn());
  }

  @Test
  void aGroupWithARequestGetsItsTurnFirst() {
    List.of(first, second, third, fourth).forEach(ElectionTimer::begin);

    fourth.hurry();
    first.leave();
    second.leave();

    assertEquals(List.of(fourth, third), woken);
  }

  @Test
  void groupsGetTheirTurnInTheOrderOfTheirRequests() {
    assertTrue(first.begin());
    assertTrue(second.begin());
    assertFalse(fourth.begin());
    assertFalse(third.begin());
    assertFalse(fourth.begin());
    first.leave();
    second.leave();
    assertEquals(List.of(fourth, third), woken);
  }

  @Test
  void aGroupThatNoLongerWantsToContendIsPassedOver() {
    assertTrue(first.begin());
    assertTrue(second.begin());
    assertFalse(third.begin());
    assertFalse(fourth.begin());
    third.leave();
    first.leave();
    assertEquals(List.of(fourth), woken);
    assertTrue(fourth.begin());
    assertFalse(third.begin());
  }

  @Test
  void aGroupThatHasItsTurnAndDoesNotContendPassesItsPlaceOn() {
    assertTrue(first.begin());
    assertTrue(second.begin());
    assertFalse(third.begin());
    assertFalse(fourth.begin());
    first.leave();
    third.leave();
    assertEquals(List.of(third, fourth), woken);
    assertTrue(fourth.begin());
  }

  @Test
  void aGroupCountsOnceHoweverOftenItContends() {
    assertTrue(first.begin());
    assertTrue(first.begin());
    assertTrue(second.begin());
    first.leave();
    first.leave();
    assertTrue(third.begin());
    assertFalse(first.begin());
  }
}
