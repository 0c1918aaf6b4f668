package io.github.skywalker.paxos.protocol.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.util.Labels;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Rules A6 and A9. */
class RetryTimerTest {
  private static final long PERIOD = 100;
  private static final long ROUND_TRIP = 30;

  private final StepOutput out = new StepOutput(1, Labels.NONE);
  private final RetryTimer timer = new RetryTimer(PERIOD, out, () -> IntStream.of(1, 2, 3));

  /** The time of the newest probe that has returned, by node id. */
  private final long[] echoed = new long[4];

  RetryTimerTest() {
    out.setDeliveries(
        new Deliveries() {
          @Override
          public long roundTripNanos() {
            return ROUND_TRIP;
          }

          @Override
          public boolean isQueued(int node, long sentNanos) {
            return sentNanos > echoed[node];
          }
        });
  }

  @Test
  void onlyANodeWhoseProbeHasReturnedGetsARepetition() {
    timer.start(0);
    assertFalse(timer.due(timer.at()));
    assertEquals(List.of(2, 3), out.take().probes);
    echoed[2] = PERIOD / 2;

    assertEquals(PERIOD + 2 * ROUND_TRIP, timer.at());
    assertTrue(timer.due(timer.at()));
    assertTrue(timer.mayRepeat(2));
    assertFalse(timer.mayRepeat(3));
    assertTrue(timer.isQueued(2), "the repetition needs a probe of its own");
  }

  @Test
  void manyBytesAfterTheProbePreventARepetitionButAFewDoNot() {
    timer.start(0);
    echoed[2] = PERIOD / 2;

    timer.sent(100, PERIOD);
    assertFalse(timer.isQueued(2));
    timer.sent(100_000, PERIOD);
    assertTrue(timer.isQueued(2));
  }

  @Test
  void aLargeAnswerIsSentAgainOnlyAfterAProbe() {
    LargeAnswers answers = new LargeAnswers(out);
    assertTrue(answers.maySend(2, "ballot", 100_000, 10));
    assertFalse(answers.maySend(2, "ballot", 100_000, 20));
    assertEquals(List.of(2), out.take().probes);
    assertTrue(answers.maySend(2, "ballot", 10, 25));

    echoed[2] = 20;
    assertTrue(answers.maySend(2, "ballot", 100_000, 30));
    assertTrue(answers.maySend(2, "another ballot", 100_000, 40));
  }
}
