package io.github.skywalker.paxos.controllers.time;

import io.github.skywalker.api.Health;
import io.github.skywalker.machine.Timestamp;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.protocol.heartbeats.WallClocks;
import io.github.skywalker.paxos.runtime.NodeLabels;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.changes.WorkList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a clock that has jumped, and groups whose time is ahead of the clocks: in the log, and as
 * warnings of {@link Health}. Rule T2.
 *
 * <p>Thread: heartbeat loop, unless a method says otherwise.
 */
public final class TimeCheck {

  private static final Logger log = LoggerFactory.getLogger(TimeCheck.class);

  /** The time between two checks of the groups. */
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** The time after which the log names groups that are still ahead again. */
  private static final long REPETITION_NANOS = TimeUnit.HOURS.toNanos(1);

  private static final String RESET = "run \"skywalker reset-time\", or call control().resetTime";

  private final NodeResources resources;
  private final Map<Integer, ReadOnlyGroup> groups;
  private final WorkList groupsAhead;

  /** The time of day at the last check of the groups. Guarded by {@link #groupsAhead}. */
  private long wall;

  private final SteadyClock steady;
  private final WallClocks clocks;

  private boolean hasJumped;
  private long nextCheck;
  private Set<Integer> logged = Set.of();
  private long loggedAt;

  public TimeCheck(
      NodeResources resources,
      Map<Integer, ReadOnlyGroup> groups,
      SteadyClock steady,
      WallClocks clocks) {
    this.resources = resources;
    this.groups = groups;
    this.steady = steady;
    this.clocks = clocks;
    this.nextCheck = resources.clock().nanos();
    this.groupsAhead =
        resources
            .changes()
            .subscribe("time")
            .withProgress()
            .list(id -> leadOf(id) > WallClocks.MAX_STEP_MILLIS);
  }

  /** Advances the steady clock, and logs what has changed. Called after each heartbeat. */
  public void check() {
    steady.advance(clocks);
    Optional<Health.Problem> jump = jump();
    if (jump.isPresent() && !hasJumped) {
      log.error("Node {}: {}.", resources.selfLabel(), jump.get());
    } else if (jump.isEmpty() && hasJumped) {
      log.warn("Node {}: the time of groups follows the clock again.", resources.selfLabel());
    }
    hasJumped = jump.isPresent();
  }

  /** Logs the groups that are ahead, unless it has checked them lately. Thread: monitor loop. */
  public void checkGroups() {
    long now = resources.clock().nanos();
    if (now - nextCheck < 0) {
      return;
    }
    nextCheck = now + PERIOD_NANOS;
    Optional<Health.Problem> ahead = ahead();
    Set<Integer> ids = ahead.<Set<Integer>>map(Health.Problem::groups).orElse(Set.of());
    if (ahead.isPresent() && (!logged.containsAll(ids) || now - loggedAt >= REPETITION_NANOS)) {
      log.error(
          "Node {}, {}.", resources.selfLabel(), NodeLabels.named(ahead.get(), resources.labels()));
      loggedAt = now;
    }
    logged = ids;
  }

  /** See {@link Health#warnings}. Thread: any. */
  public List<Health.Problem> warnings() {
    return Stream.concat(jump().stream(), ahead().stream()).toList();
  }

  private Optional<Health.Problem> jump() {
    long millis = steady.jumpMillis();
    if (millis == 0) {
      return Optional.empty();
    }
    return Optional.of(
        Health.Problem.ofNode(
            String.format(
                "the clock has jumped %s by %s. The time of groups continues by the monotonic"
                    + " clock, and follows the jump after %s. If the clock is wrong, set it. If it"
                    + " is right, %s",
                millis > 0 ? "ahead" : "back",
                describe(Math.abs(millis)),
                describe(SteadyClock.HOLD_NANOS / 1_000_000),
                RESET)));
  }

  private long leadOf(int id) {
    ReadOnlyGroup group = groups.get(id);
    return group == null ? 0 : Timestamp.millis(group.view().time()) - wall;
  }

  private Optional<Health.Problem> ahead() {
    SortedSet<Integer> ids;
    long most;
    synchronized (groupsAhead) {
      long before = wall;
      wall = resources.clock().wallMillis();
      if (wall < before) {
        groupsAhead.allChanged();
      }
      ids = groupsAhead.nextRound();
      most = ids.stream().mapToLong(this::leadOf).max().orElse(0);
    }
    if (ids.isEmpty() || clocks.lacksMajority(resources.clock().nanos())) {
      return Optional.empty(); // If this node's clock may be wrong, ClockWatch reports it.
    }
    return Optional.of(
        Health.Problem.of(
            ids,
            "the time of the group is "
                + describe(most)
                + " ahead of the clocks, so absolute expiry times and request ids may count as"
                + " over. If the clocks are right, "
                + RESET));
  }

  /** Rounds a time of more than a minute to its largest useful unit. */
  static String describe(long millis) {
    long minutes = Math.round(millis / 60_000.0);
    long hours = Math.round(minutes / 60.0);
    if (millis < 120_000) {
      return Math.round(millis / 1_000.0) + " s";
    }
    if (minutes < 120) {
      return minutes + " min";
    }
    return hours < 48 ? hours + " hours" : Math.round(hours / 24.0) + " days";
  }
}
