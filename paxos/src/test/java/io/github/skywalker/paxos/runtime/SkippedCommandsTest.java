package io.github.skywalker.paxos.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SkippedCommandsTest {

  private long now;
  private final SkippedCommands skipped = new SkippedCommands(() -> now);

  @Test
  void aWarningEndsTenMinutesAfterTheLastSkipOfItsGroup() {
    skipped.add(7, 1, "first");
    now += Duration.ofMinutes(9).toNanos();
    skipped.add(7, 5, "second");
    now += Duration.ofMinutes(9).toNanos();

    String warning = skipped.warnings().toString();
    assertTrue(warning.contains("2 commands") && warning.contains("second"), warning);

    now += Duration.ofMinutes(2).toNanos();
    assertEquals(List.of(), skipped.warnings());
    assertEquals(2, skipped.count());
  }

  @Test
  void manyGroupsYieldFewWarnings() {
    for (int group = 1; group <= 1000; group++) {
      skipped.add(group, 1, "bug");
    }

    assertEquals(10, skipped.warnings().size());
    assertEquals(1000, skipped.count());
  }
}
