package io.github.skywalker.paxos.controllers.masters;

import io.github.skywalker.api.Health;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.paxos.protocol.heartbeats.WallClocks;
import io.github.skywalker.util.Clock;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the time of day on this node is wrong. While it is wrong, the node hands over the
 * groups that it leads (Rule T2).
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

  private final Member self;
  private final WallClocks clocks;
  private final Clock clock;
  private final MasterBalancer balancer;
  private final NodeObserver observer;

  /** How many checks in a row have had another result than {@link #isWrong}. */
  private int changed;

  private boolean isWrong;
  private volatile List<Health.Problem> warnings = List.of();

  public ClockWatch(
      Member self, WallClocks clocks, Clock clock, MasterBalancer balancer, NodeObserver observer) {
    this.self = self;
    this.clocks = clocks;
    this.clock = clock;
    this.balancer = balancer;
    this.observer = observer;
  }

  /** Compares the clocks. Called after each heartbeat. */
  public void check() {
    long ahead = clocks.isUsed() ? clocks.deviationMillis(clock.nanos(), isWrong) : 0;
    changed = (ahead != 0) == isWrong ? 0 : changed + 1;
    if (changed < CHECKS) {
      return;
    }
    changed = 0;
    isWrong = ahead != 0;
    if (isWrong) {
      String text =
          String.format(
              "is %s ms %s the clocks of the other nodes. Set the clock. Until it is right, this"
                  + " node hands over the groups that it leads",
              Math.abs(ahead), ahead > 0 ? "ahead of" : "behind");
      log.error("The clock of node {} {}.", self, text);
      warnings = List.of(Health.Problem.ofNode("the clock " + text));
    } else {
      log.warn("The clock of node {} no longer differs from the clocks that it knows.", self);
      warnings = List.of();
    }
    balancer.setFit(!isWrong);
    observer.clockDiffers(Duration.ofMillis(ahead));
  }

  /** See {@link Health#warnings}. Thread: any. */
  public List<Health.Problem> warnings() {
    return warnings;
  }
}
