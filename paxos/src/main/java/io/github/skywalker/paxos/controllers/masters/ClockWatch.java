package io.github.skywalker.paxos.controllers.masters;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.paxos.protocol.heartbeats.WallClocks;
import io.github.skywalker.util.Clock;
import java.time.Duration;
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
      log.error(
          "The clock of node {} is {} ms {} the clocks of the other nodes. Set the clock. Until it"
              + " is right, this node hands over the groups that it leads.",
          self,
          Math.abs(ahead),
          ahead > 0 ? "ahead of" : "behind");
    } else {
      log.warn("The clock of node {} agrees with the other nodes again.", self);
    }
    balancer.setFit(!isWrong);
    observer.clockDiffers(Duration.ofMillis(ahead));
  }
}
