package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SilenceTest {
  private final Silence silence = new Silence(Duration.ofNanos(2000), 0);

  @Test
  void aRunningServerIsCutOffAtOnceUnlessItIsStarting() {
    assertFalse(silence.isCutOff(false, 50));
    assertFalse(silence.isCutOff(true, 100));
    assertTrue(silence.isCutOff(false, 150));
  }

  @Test
  void aServerFirstReadsItsHeartbeatsAfterAPause() {
    assertFalse(silence.isCutOff(true, 50));
    assertFalse(silence.isCutOff(false, 1950));
    assertFalse(silence.isCutOff(false, 2400));
    assertTrue(silence.isCutOff(false, 2450));
  }

  @Test
  void repeatedPausesDoNotHideAPartition() {
    assertFalse(silence.isCutOff(true, 50));
    assertFalse(silence.isCutOff(false, 1000));
    assertTrue(silence.isCutOff(false, 2000));
  }
}
