package io.github.skywalker.paxos.managed.moves;

import com.google.common.math.LongMath;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.MovePosition;
import io.github.skywalker.paxos.managed.placement.Setbacks;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.util.Labels;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Times the moves, from their last progress, while this node leads the catalog. A new master begins
 * to count again. Rule G8.
 *
 * <p>Thread: management loop.
 */
final class MoveTimeouts implements Setbacks {
  /** Keeps all deadlines within the range in which times of the clock can be compared. */
  private static final long MAX_NANOS = Duration.ofDays(3_650).toNanos();

  private static final Logger log = LoggerFactory.getLogger(MoveTimeouts.class);

  /** The attempts to change one membership of a group. */
  private static final class Attempts {
    final long version;

    /** The time until which each former target is avoided. */
    final Map<Integer, Long> avoided = new HashMap<>();

    /** All former targets. */
    final Set<Integer> tried = new HashSet<>();

    @Nullable CatalogMove move;
    MoveProgress progress = new MoveProgress();
    long deadline;
    boolean isOverdue;
    int timeouts;

    Attempts(long version) {
      this.version = version;
    }
  }

  private final long timeoutNanos;
  private final Labels labels;
  private final Map<Integer, Attempts> byGroup = new HashMap<>();

  MoveTimeouts(Duration timeout, Labels labels) {
    this.timeoutNanos = timeout.toNanos();
    this.labels = labels;
  }

  void clear() {
    byGroup.clear();
  }

  /** Begins the time of each move again whose target has made progress. */
  void noteProgress(CatalogState state, Function<CatalogGroup, MovePosition> positions, long now) {
    byGroup.forEach((id, attempts) -> {
      CatalogGroup group = state.group(id);
      if (group != null
          && group.getMove().getTo() != 0
          && Objects.equals(group.getMove(), attempts.move)
          && !attempts.isOverdue
          && attempts.progress.advance(positions.apply(group), now, allowedNanos(attempts))) {
        attempts.deadline = now + allowedNanos(attempts);
      }
    });
  }

  private long allowedNanos(Attempts attempts) {
    return Math.min(
        MAX_NANOS,
        LongMath.saturatedMultiply(timeoutNanos, LongMath.saturatedPow(2, attempts.timeouts)));
  }

  /** Notes the present moves, and those whose time is over. */
  void update(CatalogState state, long now) {
    byGroup
        .entrySet()
        .removeIf(each -> {
          CatalogGroup group = state.group(each.getKey());
          return group == null || group.getVersion() != each.getValue().version;
        });
    for (CatalogGroup group : state.groups()) {
      if (group.hasMove() || byGroup.containsKey(group.getId())) {
        update(
            byGroup.computeIfAbsent(group.getId(), id -> new Attempts(group.getVersion())),
            group.hasMove() ? group.getMove() : null,
            now);
      }
    }
  }

  private void update(Attempts attempts, @Nullable CatalogMove move, long now) {
    attempts.avoided.values().removeIf(until -> until - now <= 0);
    long allowed = allowedNanos(attempts);
    if (!Objects.equals(move, attempts.move)) {
      attempts.move = move;
      attempts.progress = new MoveProgress();
      attempts.deadline = now + allowed;
      attempts.isOverdue = false;
    } else if (move != null && !attempts.isOverdue && attempts.deadline - now <= 0) {
      attempts.isOverdue = true;
      attempts.timeouts++;
      attempts.tried.add(move.getTo());
      attempts.avoided.put(move.getTo(), now + allowed);
      log.warn(
          "Group {}: the move from node {} to node {} has made no progress for {} s, and is"
              + " cancelled. Look at the health of these nodes, or increase"
              + " ManagedOptions.moveTimeout.",
          labels.ofGroup(move.getGroup()),
          labels.ofNode(move.getFrom()),
          labels.ofNode(move.getTo()),
          Duration.ofNanos(allowed).toSeconds());
    }
  }

  /** Whether a time has ended since the last {@link #update}. */
  boolean isDue(long now) {
    return byGroup.values().stream()
        .anyMatch(attempts ->
            (attempts.move != null && attempts.deadline - now <= 0)
                || attempts.avoided.values().stream().anyMatch(until -> until - now <= 0));
  }

  boolean isOverdue(CatalogMove move) {
    Attempts attempts = byGroup.get(move.getGroup());
    return attempts != null && attempts.isOverdue && Objects.equals(move, attempts.move);
  }

  @Override
  public int timeoutsOf(int group) {
    Attempts attempts = byGroup.get(group);
    return attempts == null ? 0 : attempts.timeouts;
  }

  @Override
  public boolean hasTimedOut(int group, int node) {
    Attempts attempts = byGroup.get(group);
    return attempts != null && attempts.tried.contains(node);
  }

  @Override
  public boolean avoids(int group, int node) {
    Attempts attempts = byGroup.get(group);
    return attempts != null && attempts.avoided.containsKey(node);
  }
}
