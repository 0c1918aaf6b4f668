package io.github.skywalker.paxos.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.paxos.StillLoop;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When the group loop is woken for proposals, from callbacks and from other threads. */
@Tag("real-time")
final class ProposalWakeupTest {

  private final StillLoop loop = new StillLoop();
  private int runs;
  private long now;
  private final ProposalWakeup wakeup = new ProposalWakeup(loop, () -> now, this::takeProposals);

  private void takeProposals() {
    wakeup.taking();
    runs++;
  }

  private void propose(int times) {
    for (int i = 0; i < times; i++) {
      wakeup.proposed(now);
    }
  }

  /** Checks how often the loop was woken, and how many tasks wait in it. */
  private void assertLoop(int woken, int tasks) {
    assertEquals(woken, loop.woken);
    assertEquals(tasks, loop.tasks.size());
  }

  @Test
  void onlyTheFirstProposalWakesTheLoopUntilItHasRun() {
    propose(3);
    assertLoop(1, 1);
    loop.run();
    assertEquals(1, runs);
    propose(1);
    assertLoop(2, 1);
  }

  @Test
  void proposalsOfCallbacksWakeTheLoopWhenAllHaveRun() {
    wakeup.beforeCallback(true);
    propose(5);
    assertLoop(0, 0);
    wakeup.beforeCallback(false);
    wakeup.wakeIfOwed();
    assertLoop(1, 1);
    wakeup.beforeCallback(true);
    wakeup.beforeCallback(false);
    wakeup.wakeIfOwed();
    assertLoop(1, 1);
  }

  @Test
  void aProposalOfACallbackWaitsAtMostAboutAsLongAsASync() {
    wakeup.beforeCallback(true);
    for (int round = 1; round <= 2; round++) {
      propose(1_000);
      now += ProposalWakeup.MAX_WAIT_NANOS - 1;
      propose(1);
      assertLoop(round - 1, 0);
      now++;
      propose(1);
      assertLoop(round, 1);
      loop.run();
    }
    wakeup.beforeCallback(false);
    wakeup.wakeIfOwed();
    assertLoop(2, 0);
  }

  @Test
  void theWaitAlsoEndsAfterACallbackThatProposesNothing() {
    wakeup.beforeCallback(true);
    propose(1);
    now += ProposalWakeup.MAX_WAIT_NANOS - 1;
    wakeup.beforeCallback(true);
    assertLoop(0, 0);
    now++;
    wakeup.beforeCallback(true);
    assertLoop(1, 1);
  }

  /** The clock is not read again after a callback that has proposed. */
  @Test
  void aProposalOfASlowCallbackWaitsForAtMostOneMoreCallback() {
    wakeup.beforeCallback(true);
    propose(1);
    now += ProposalWakeup.MAX_WAIT_NANOS;
    wakeup.beforeCallback(true);
    assertLoop(0, 0);
    wakeup.beforeCallback(true);
    assertLoop(1, 1);
  }

  @Test
  void aProposalOfTheLastCallbackWakesTheLoopAtOnce() {
    wakeup.beforeCallback(true);
    propose(2);
    wakeup.beforeCallback(false);
    assertLoop(0, 0);
    propose(1);
    assertLoop(1, 1);
    wakeup.wakeIfOwed();
    assertLoop(1, 1);
  }

  @Test
  void anotherThreadDoesNotWaitForCallbacks() throws Exception {
    wakeup.beforeCallback(true);
    propose(1);
    Thread other = new Thread(() -> propose(2));
    other.start();
    other.join();
    assertLoop(1, 1);
    wakeup.beforeCallback(false);
    wakeup.wakeIfOwed();
    assertLoop(1, 1);
  }

  @Test
  void theHeartbeatWakesTheLoopForProposalsOfABlockedCallback() {
    wakeup.wakeIfOwed();
    assertLoop(0, 0);
    wakeup.beforeCallback(true);
    propose(1);
    wakeup.wakeIfOwed();
    wakeup.wakeIfOwed();
    assertLoop(1, 1);
  }
}
