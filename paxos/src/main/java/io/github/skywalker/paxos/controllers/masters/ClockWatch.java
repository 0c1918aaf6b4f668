package io.github.skywalker.paxos.controllers.masters;

import io.github.skywalker.api.Health;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.paxos.protocol.heartbeats.WallClocks;
import io.github.skywalker.util.Clock;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the time of day on this node is wrong, or that no majority confirms it. While it is
 * wrong, the node hands over the groups that it leads (Rule T2).
 *
 * <p>Thread: heartbeat loop.
 */
public final class ClockWatch {

  private static final Logger log = LoggerFactory.getLogger(ClockWatch.class);

  /**
   * The number of checks in a row that must agree before the result changes. After a suspension of
   * this computer, the first checks may use outdated readings.
   */
  private static final int CHECKS = 3;

  private enum Verdict {
    RIGHT,

    /** The known clocks differ, and no majority shows which of them is right. */
    UNCONFIRMED,
    WRONG
  }

  private final Member self;
  private final WallClocks clocks;
  private final Clock clock;
  private final Consumer<Boolean> setFit;
  private final NodeObserver observer;

  private Verdict lastFound = Verdict.RIGHT;

  /** How many checks in a row have found {@link #lastFound}; at most {@link #CHECKS}. */
  private int inARow;

  private Verdict verdict = Verdict.RIGHT;

  /** The difference that the warning names. */
  private long reportedMillis;

  private volatile List<Health.Problem> warnings = List.of();

  public ClockWatch(
      Member self,
      WallClocks clocks,
      Clock clock,
      Consumer<Boolean> setFit,
      NodeObserver observer) {
    this.self = self;
    this.clocks = clocks;
    this.clock = clock;
    this.setFit = setFit;
    this.observer = observer;
  }

  /** Compares the clocks. Called after each heartbeat. */
  public void check() {
    long now = clock.nanos();
    long ahead = clocks.deviationMillis(now, verdict == Verdict.WRONG);
    boolean isUnconfirmed = clocks.lacksMajority(now);
    Verdict found =
        ahead != 0 ? Verdict.WRONG : isUnconfirmed ? Verdict.UNCONFIRMED : Verdict.RIGHT;
    inARow = found == lastFound ? Math.min(inARow + 1, CHECKS) : 1;
    lastFound = found;
    if (inARow < CHECKS) {
      return;
    }
    if (found != verdict) {
      changeTo(found, ahead);
    } else if (found == Verdict.WRONG
        && Math.abs(ahead - reportedMillis) > WallClocks.MAX_DIFFERENCE_MILLIS) {
      warn(found, ahead);
    }
  }

  private void changeTo(Verdict found, long ahead) {
    if (found == Verdict.RIGHT) {
      log.warn("The clock of node {} no longer differs from the clocks that it knows.", self);
      warnings = List.of();
    } else {
      log.error("The clock of node {} {}.", self, describe(found, ahead));
      warn(found, ahead);
    }
    if (found == Verdict.WRONG || verdict == Verdict.WRONG) {
      setFit.accept(found != Verdict.WRONG);
      observer.clockDiffers(Duration.ofMillis(ahead));
    }
    verdict = found;
  }

  private void warn(Verdict found, long ahead) {
    reportedMillis = ahead;
    warnings = List.of(Health.Problem.ofNode("the clock " + describe(found, ahead)));
  }

  private static String describe(Verdict found, long ahead) {
    if (found == Verdict.UNCONFIRMED) {
      return "differs from those of other nodes, and no majority of the clocks agrees. The time of"
          + " groups can fall behind, and they then refuse new request ids. Set the wrong clocks,"
          + " or start the nodes that are down";
    }
    return String.format(
        "is %s ms %s the clocks of the other nodes. Set the clock. Until it is right, this node"
            + " hands over the groups that it leads",
        Math.abs(ahead), ahead > 0 ? "ahead of" : "behind");
  }

  /** See {@link Health#warnings}. Thread: any. */
  public List<Health.Problem> warnings() {
    return warnings;
  }
}
