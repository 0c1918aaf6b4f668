package io.github.skywalker.network.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rule B4. */
final class NodeSilenceTest {
  private static int ticksUntilClosing(NodeSilence silence) {
    int ticks = 1;
    while (!silence.tick(0)) {
      ticks++;
    }
    return ticks;
  }

  @ParameterizedTest
  @CsvSource({"true, 11", "false, 139"})
  void onlyANodeWithoutSignsOfLifeGetsTimeForALargeRequest(boolean confirms, int ticks) {
    NodeSilence silence = new NodeSilence(confirms);
    silence.sent(1 << 20);
    silence.asked();
    assertEquals(ticks, ticksUntilClosing(silence));

    silence.heard();
    silence.answered();
    silence.asked();
    assertEquals(11, ticksUntilClosing(silence));
  }

  @Test
  void aLargeReplyKeepsTheConnectionWhileItsBytesArrive() {
    NodeSilence silence = new NodeSilence(true);
    silence.asked();
    for (int bytes = 1; bytes < 100; bytes++) {
      assertFalse(silence.tick(bytes));
    }
    assertEquals(11, ticksUntilClosing(silence));
  }
}
