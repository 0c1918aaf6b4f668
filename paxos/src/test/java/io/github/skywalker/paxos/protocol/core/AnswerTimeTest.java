package io.github.skywalker.paxos.protocol.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.util.Labels;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the time limit that {@link ProposeCallback} promises, with random proposals in a group
 * without a majority.
 */
class AnswerTimeTest {

  private static final int PROPOSALS = 200;

  private record Ticket(int number, long latest) {}

  private final StepOutput out = new StepOutput(1, Labels.NONE);
  private final OwnEntries ownEntries = new OwnEntries(1, 3, out);
  private int answered;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void eachProposalIsAnsweredWithinTwiceTheLongestTimeoutThatIsPending(long seed) {
    Random random = new Random(seed);
    long now = 0;
    long longestTimeout = 0;
    for (int i = 0; i < PROPOSALS; i++) {
      now = passTime(now, now + random.nextInt(50));
      long timeout = 1L + random.nextInt(random.nextInt(10) == 0 ? 1000 : 100);
      longestTimeout = answered == i ? timeout : Math.max(longestTimeout, timeout);
      Ticket ticket = new Ticket(i, now + 2 * longestTimeout);
      ownEntries.propose(
          Plain.proposal(TestUser.caller(ticket), 1001, 0, new byte[] {1}, now + timeout, timeout));
    }
    passTime(now, now + 2 * longestTimeout);
    assertEquals(PROPOSALS, answered);
  }

  /** Steps at each deadline until a given time, as the group loop does. */
  private long passTime(long from, long until) {
    long now = from;
    while (ownEntries.deadline() <= until) {
      now = Math.max(now, ownEntries.deadline());
      ownEntries.due(now);
      check(now);
    }
    return until;
  }

  private void check(long now) {
    for (Outcome outcome : out.take().outcomes) {
      Outcome.Ended ended = (Outcome.Ended) outcome;
      Ticket ticket = (Ticket) TestUser.nameOf(ended.caller());
      assertEquals(Status.TIMEOUT, ended.status());
      assertEquals(answered++, ticket.number());
      assertTrue(now <= ticket.latest(), () -> ticket + " was answered at " + now);
    }
  }
}
