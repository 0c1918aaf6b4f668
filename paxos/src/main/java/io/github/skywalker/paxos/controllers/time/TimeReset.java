package io.github.skywalker.paxos.controllers.time;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Timestamp;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.protocol.heartbeats.WallClocks;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Labels;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out {@code ClusterControl.resetTime}. This node reads the clock and proposes the new
 * timestamp, so all nodes execute the same reset. Rule T1.
 *
 * <p>Thread: any.
 */
public record TimeReset(int self, WallClocks clocks, Clock clock, Labels labels) {
  private static final Logger log = LoggerFactory.getLogger(TimeReset.class);

  /** Resets the time of a group if that is necessary. The future never fails. */
  public CompletableFuture<ProposeResult> reset(Group group) {
    // The barrier makes this node see the present era.
    return group
        .reads()
        .begin(ReadConsistency.LINEARIZABLE, null, null)
        .thenCompose(applied -> propose(group))
        .exceptionally(failure -> ControlResult.ofFailure(failure).toProposeResult());
  }

  private CompletableFuture<ProposeResult> propose(Group group) {
    GroupView view = group.view();
    long wall = clock.wallMillis();
    long now = clock.nanos();
    if (!clocks.isShownByMajority(self, view.membership(), wall, now)) {
      return result(
          Status.UNAVAILABLE,
          "the clock of node "
              + labels.ofNode(self)
              + " does not agree with those of a majority of the members: set the clocks first");
    }
    long before = Timestamp.millis(view.time());
    if (before - wall <= WallClocks.MAX_DIFFERENCE_MILLIS
        && clocks.isFollowedByMajority(wall, now)) {
      return result(Status.OK, "the time follows the clocks already");
    }
    int era = Timestamp.era(view.time());
    if (era == Timestamp.MAX_ERA) {
      return result(
          Status.UNAVAILABLE,
          "the time of this group was reset " + era + " times, which is the limit");
    }
    String change =
        "the time was set from "
            + Instant.ofEpochMilli(before)
            + " to "
            + Instant.ofEpochMilli(wall);
    CompletableFuture<ProposeResult> answer = new CompletableFuture<>();
    group
        .proposals()
        .resetTime(
            Timestamp.of(era + 1, wall),
            result -> {
              if (result.status() == Status.OK) {
                log.warn("Group {}: {}.", group.readOnly().label(), change);
                answer.complete(
                    new ProposeResult(
                        Status.OK, result.instance(), null, Optional.empty(), change, true, false));
              } else {
                answer.complete(result);
              }
            });
    return answer;
  }

  private static CompletableFuture<ProposeResult> result(Status status, String detail) {
    return CompletableFuture.completedFuture(ProposeResult.of(status, detail));
  }
}
