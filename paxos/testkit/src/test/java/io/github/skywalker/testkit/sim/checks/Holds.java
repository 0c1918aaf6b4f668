package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.coordination.Hold;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.world.ApplicationProcess;
import io.github.skywalker.testkit.sim.world.Fabric;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Compares each leader and each holder of a lock with its predecessor. Rules Y1, Y2, Y3, Y5. */
@NullMarked
public final class Holds {
  /** A process that has continued after a pause needs this long to run its callbacks. */
  private static final long CALLBACK_NANOS = 50 * Scheduler.MILLIS;

  /** One hold, as its process knows it. */
  public static final class Term {
    private final ApplicationProcess process;
    private final Hold hold;
    private boolean isKnownToBeOver;

    private Term(ApplicationProcess process, Hold hold) {
      this.process = process;
      this.hold = hold;
      hold.onLoss(() -> isKnownToBeOver = true);
    }

    public void unlock() {
      isKnownToBeOver = true;
      hold.close();
    }
  }

  private final Fabric fabric;
  private final Map<String, Term> last = new HashMap<>();

  public Holds(Fabric fabric) {
    this.fabric = fabric;
  }

  /** Notes that a process is told that it holds. */
  public Term told(ApplicationProcess process, Hold hold) {
    fabric.figures().count("holds");
    fabric.trace().line(0, "a process has %s", hold);
    Term term = new Term(process, hold);
    Term former = last.put(hold.name(), term);
    if (former == null) {
      return term;
    }
    if (hold.token() <= former.hold.token()) {
      fabric.judge().fail("tokens rise", "%s follows %s", hold, former.hold);
    } else if (!former.isKnownToBeOver && former.process.hasRunFor(CALLBACK_NANOS)) {
      fabric.judge().fail("a holder is told first", "%s follows %s", hold, former.hold);
    } else if (former.hold.isHeld()) {
      fabric.judge().fail("one holder at a time", "%s and %s", hold, former.hold);
    }
    if (!former.isKnownToBeOver) {
      fabric.figures().count("successors of dead or paused holders");
    }
    return term;
  }
}
