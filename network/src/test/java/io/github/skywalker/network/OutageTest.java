package io.github.skywalker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Member;
import io.github.skywalker.util.LogLines;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the reports about peers that cannot be reached. */
final class OutageTest {

  private static final Member PEER = new Member(2, "host", 7_000);

  /** Connects unsuccessfully once a second. */
  private static void fail(Outage outage, int fromSecond, int toSecond) {
    for (int second = fromSecond; second <= toSecond; second++) {
      outage.failed(PEER, "Connection refused", TimeUnit.SECONDS.toNanos(second));
    }
  }

  @Test
  void aPeerThatIsReachedSoonIsNotReported() {
    try (LogLines lines = new LogLines(Outage.class)) {
      Outage outage = new Outage();
      fail(outage, 0, 4);
      outage.ended();
      fail(outage, 10, 14);

      assertEquals(0, lines.count("unreachable"));
    }
  }

  @Test
  void anUnreachablePeerIsReportedAfterGrowingPauses() {
    try (LogLines lines = new LogLines(Outage.class)) {
      fail(new Outage(), 0, 1_000);

      assertEquals(1, lines.count("INFO", "unreachable for 5 s"));
      assertEquals(
          List.of(65, 785).stream()
              .map(seconds ->
                  "Node 2=host:7000 has been unreachable for "
                      + seconds
                      + " s: Connection refused. This node keeps trying to connect.")
              .toList(),
          lines.texts());
    }
  }
}
