package io.github.skywalker.paxos.controllers.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Health;
import io.github.skywalker.util.LogLines;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests when the warnings of a node are logged. */
final class WarningLogTest {

  private final List<Health.Problem> warnings = new ArrayList<>();
  private long now;
  private final WarningLog warningLog = new WarningLog(() -> List.copyOf(warnings), () -> now);

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      now += TimeUnit.SECONDS.toNanos(1);
      warningLog.check();
    }
  }

  @Test
  void aWarningIsLoggedOnceEachTimeThatItLasts() {
    try (LogLines log = new LogLines(WarningLog.class)) {
      for (int seconds : new int[] {4, 100, 100}) {
        warnings.add(Health.Problem.of(new TreeSet<>(List.of(7)), "not open"));
        pass(seconds);
        warnings.clear();
        pass(10);
      }
      assertEquals(
          Collections.nCopies(2, "There is a lasting problem in group 7: not open."), log.texts());
    }
  }
}
