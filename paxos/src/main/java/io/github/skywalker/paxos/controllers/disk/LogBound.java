package io.github.skywalker.paxos.controllers.disk;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.group.checkpoint.LogCleaner;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.storage.LogStore.OldValues;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the log of a node without {@link NodeOptions#maxLogBytes} in proportion to its state. The
 * groups that hold the oldest segments take turns to delete their values there. Rule C20.
 *
 * <p>Thread: heartbeat loop.
 */
final class LogBound {
  /** A single group keeps two distances between checkpoints, and each varies by a quarter. */
  private static final double CHECKPOINT_FACTOR = 2.5;

  /** The pause before groups are asked again. After a start, the groups open in this time. */
  private static final long PAUSE_NANOS = 10_000_000_000L;

  private static final Logger log = LoggerFactory.getLogger(LogBound.class);

  private final NodeResources resources;
  private final LogStore store;
  private final Map<Integer, Group> groups;
  private final CheckpointTurns turns;
  private final StepObserver stepObserver;
  private final long leastBytes;
  private final long bytesAtStart;
  private final long startedAt;

  /** The groups with outdated values at the last round. */
  private SortedMap<Integer, OldValues> outdated = Collections.emptySortedMap();

  /** Whether a group of the last round may still delete values. */
  private boolean isIncomplete;

  private long askedAt;
  private boolean hasBegun;
  private boolean hasWarned;

  LogBound(
      NodeResources resources,
      Map<Integer, Group> groups,
      CheckpointTurns turns,
      StepObserver stepObserver) {
    this.resources = resources;
    this.store = resources.storage().log();
    this.groups = groups;
    this.turns = turns;
    this.stepObserver = stepObserver;
    this.leastBytes = resources.world().leastLogBound(resources.options());
    this.bytesAtStart = store.usedBytes();
    this.startedAt = resources.clock().nanos();
  }

  /** Called periodically, with the size of the files that the checkpoints of all groups copy. */
  void check(long checkpointBytes) {
    long now = resources.clock().nanos();
    hasBegun |= now - startedAt >= PAUSE_NANOS || store.usedBytes() > bytesAtStart;
    if (resources.options().maxLogBytes() != Long.MAX_VALUE || !hasBegun) {
      return;
    }
    long bound = Math.max(leastBytes, (long) (CHECKPOINT_FACTOR * checkpointBytes));
    SortedMap<Integer, OldValues> found = store.keepNewest(bound);
    if (isNew(found) || (isIncomplete && now - askedAt >= PAUSE_NANOS)) {
      outdated = found;
      askedAt = now;
      askGroups(bound);
    }
  }

  @SuppressWarnings("ReferenceEquality") // A comparison of the entries would visit all groups.
  private boolean isNew(SortedMap<Integer, OldValues> found) {
    return found != outdated;
  }

  private void askGroups(long bound) {
    List<CheckpointTurns.Request> requests = new ArrayList<>();
    List<Integer> unable = new ArrayList<>();
    isIncomplete = false;
    for (Map.Entry<Integer, OldValues> each : outdated.entrySet()) {
      int id = each.getKey();
      Group group = groups.get(id);
      GroupCheckpointing parts = group == null ? null : group.checkpointing();
      OldValues old = each.getValue();
      // A few values are not worth a checkpoint. If one covers them, the log need not copy them.
      long covered = parts == null ? 0 : parts.checkpoints().newest();
      long upTo = old.areMany() ? old.upTo() : Math.min(old.upTo(), covered);
      if (old.areMany() && parts != null && !parts.checkpoints().isPossible()) {
        unable.add(id);
      } else if (store.last(id) > 0 && store.cleanedUpTo(id) < upTo) {
        if (parts != null && canShorten(id, parts.cleaner(), upTo)) {
          isIncomplete = true;
          requests.add(request(id, parts.checkpoints(), upTo));
        } else {
          isIncomplete |= parts == null || parts.cleaner().peersNeed(upTo);
        }
      }
    }
    turns.request(CheckpointTurns.Purpose.OLD_LOG, requests);
    if (!unable.isEmpty() && !hasWarned && store.usedBytes() > 2 * bound) {
      hasWarned = true;
      log.warn(
          "Group {} keeps its whole log, because a machine has no checkpoints. That holds for {}"
              + " groups with old values. The log of this node has {} MiB, and each start reads"
              + " and executes it. Implement StateMachine.checkpoint and stateDigest, and pass a"
              + " factory.",
          resources.labels().ofGroup(unable.get(0)),
          unable.size(),
          store.usedBytes() >> 20);
    }
  }

  /** An option of the program, or a replica that still learns the values, can keep them. */
  private boolean canShorten(int id, LogCleaner cleaner, long upTo) {
    return cleaner.boundNeedsCheckpoint(upTo)
        || cleaner.boundMayDeleteUpTo() > store.cleanedUpTo(id);
  }

  private CheckpointTurns.Request request(int id, CheckpointScheduler checkpoints, long upTo) {
    Runnable shorten =
        () -> {
          stepObserver.exceedsLogBound(id);
          checkpoints.shortenLog(upTo);
        };
    return CheckpointTurns.Request.of(
        id, checkpoints.space().roomBytes(), resources.loops(), checkpoints, shorten);
  }
}
