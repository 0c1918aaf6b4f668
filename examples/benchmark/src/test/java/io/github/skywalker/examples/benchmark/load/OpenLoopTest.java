package io.github.skywalker.examples.benchmark.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the load that does not wait for answers. */
@Tag("real-time")
class OpenLoopTest {

  /** Answers every third proposal, refuses one, and never knows the outcome of one. */
  private static final class Thirds implements Target {
    private static final List<Fate> FATES = List.of(Fate.DONE, Fate.NEVER, Fate.UNKNOWN);

    final AtomicLong calls = new AtomicLong();

    @Override
    public void propose(int group, byte[] value, Done done) {
      done.done(FATES.get((int) (calls.getAndIncrement() % 3)));
    }

    @Override
    public void read(int group, Done done) {
      throw new UnsupportedOperationException();
    }
  }

  private static OpenLoop.Measured measure(OpenLoop load, long proposals) {
    load.begin();
    OpenLoop.Measured all = load.take();
    while (all.offered() < proposals) {
      LockSupport.parkNanos(1_000_000);
      all = all.plus(load.take());
    }
    return all;
  }

  @Test
  void proposalsAreOfferedAtTheRateAndCountedByOutcome() {
    Thirds target = new Thirds();
    OpenLoop load = new OpenLoop(target, List.of(1, 2), 3, 100, 10_000, 0.9);
    long begun = System.nanoTime();
    OpenLoop.Measured all = measure(load, 3_000);
    double seconds = (System.nanoTime() - begun) / 1e9;
    LoadTotals totals = load.finish();
    all = all.plus(load.take());

    assertTrue(seconds >= 0.25, "3000 proposals took only " + seconds + " s");
    assertEquals(target.calls.get(), all.offered());
    assertEquals((all.offered() + 2) / 3, all.answered().getTotalCount());
    assertEquals((all.offered() + 1) / 3, all.refused().getTotalCount());
    assertEquals(0, totals.done()[0]);
    assertEquals(all.answered().getTotalCount(), totals.done()[1] + totals.done()[2]);
    assertEquals(all.offered() / 3, totals.unknown()[1] + totals.unknown()[2]);
  }

  @Test
  void theThreadUsesOnlyItsShareOfAProcessor() {
    OpenLoop load = new OpenLoop(new Thirds(), List.of(0), 1, 100, 1e9, 0.1);
    long begun = System.nanoTime();
    measure(load, 100_000);
    double used = load.usedNanos();
    double share = used / (System.nanoTime() - begun);
    load.finish();
    assertTrue(share < 0.3, "used " + share + " of a processor");
  }
}
