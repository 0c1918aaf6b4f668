package io.github.skywalker.examples.journey.server.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StayTest {
  private boolean isLater;

  @ParameterizedTest
  @CsvSource({
    "a short pause, 1900, 1900, 1900, false",
    "a long pause, 2100, 2100, 2100, true",
    "a step of the clock, 50, 3050, 50, false",
    "a suspension, 50, 3050, 3050, true",
    "a step or suspension without an uptime, 50, 3050, -1, true"
  })
  void onlyAnAbsenceOfALeaseEndsAStay(String event, long running, long day, long up, boolean ends) {
    Stay stay =
        new Stay(
            Duration.ofSeconds(2),
            new Stay.Clocks() {
              @Override
              public long monotonic() {
                return isLater ? running : 0;
              }

              @Override
              public long timeOfDay() {
                return isLater ? day : 0;
              }

              @Override
              public OptionalLong uptime() {
                return up < 0 ? OptionalLong.empty() : OptionalLong.of(isLater ? up : 0);
              }
            });
    stay.renew(true);
    isLater = true;
    assertEquals(ends, stay.isOver(), event);
  }
}
