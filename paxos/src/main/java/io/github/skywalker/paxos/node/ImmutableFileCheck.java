package io.github.skywalker.paxos.node;

import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.storage.checkpoint.ImmutableFileScan;
import io.github.skywalker.util.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the immutable files of all groups in rounds, slowly and one at a time, and starts the
 * repair of a replica with a damaged one. Rule C10.
 *
 * <p>Thread: heartbeat loop; the loop for slow tasks while {@link #isReading}.
 */
final class ImmutableFileCheck {

  private static final long BYTES_PER_SECOND = 8 << 20;

  /** The most bytes of one read. A shorter read counts as this many too. */
  private static final int STEP_BYTES = 64 << 10;

  /** The pause before the first round, so that a node that restarts often is checked too. */
  private static final long FIRST_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

  private static final Logger log = LoggerFactory.getLogger(ImmutableFileCheck.class);

  private record GroupScan(Group group, ImmutableFileScan scan) {}

  private final Collection<Group> groups;
  private final Executor slowTasks;
  private final Clock clock;
  private final long pauseNanos;
  private final long stepsPerBeat;

  /** The rest of the present round. */
  private final ArrayDeque<GroupScan> left = new ArrayDeque<>();

  private long nextRoundAt;
  private volatile boolean isReading;

  /** Creates the check of a node, with a view of its open groups. */
  ImmutableFileCheck(NodeResources resources, Collection<Group> groups) {
    this.groups = groups;
    this.slowTasks = resources.loops().slowTasks();
    this.clock = resources.clock();
    this.pauseNanos = resources.options().fileCheckPause().toNanos();
    long beatMillis = Math.min(1_000, resources.options().heartbeatPeriod().toMillis());
    this.stepsPerBeat = Math.max(1, BYTES_PER_SECOND * beatMillis / 1_000 / STEP_BYTES);
    this.nextRoundAt = clock.nanos() + Math.min(FIRST_PAUSE_NANOS, pauseNanos);
  }

  /** Reads the next bytes, if a round is due or has begun. Called after each heartbeat. */
  void afterBeat() {
    if (isReading) {
      return;
    }
    if (left.isEmpty() && clock.nanos() - nextRoundAt >= 0) {
      nextRoundAt = clock.nanos() + pauseNanos;
      for (Group group : groups) {
        group.scan().ifPresent(scan -> left.add(new GroupScan(group, scan)));
      }
    }
    if (!left.isEmpty()) {
      isReading = true;
      slowTasks.execute(this::read);
    }
  }

  private void read() {
    try {
      ByteBuffer buffer = ByteBuffer.allocate(STEP_BYTES);
      for (int step = 0; step < stepsPerBeat && !left.isEmpty(); step++) {
        if (!advance(left.element(), buffer)) {
          left.remove();
        }
      }
      nextRoundAt = clock.nanos() + pauseNanos;
    } finally {
      isReading = false;
    }
  }

  /** Makes one step, and returns whether the scan has further ones. */
  private static boolean advance(GroupScan next, ByteBuffer buffer) {
    if (next.group.life().view().isStopped()) {
      return false;
    }
    try {
      next.scan.step(buffer);
    } catch (IOException failed) {
      log.warn(
          "Group {}: its immutable files cannot be verified. The next round tries again.",
          next.group.id(),
          failed);
      return false;
    }
    ImmutableFileScan.Damage damage = next.scan.damage();
    if (damage != null) {
      next.group.damaged(damage);
    }
    return !next.scan.isComplete();
  }
}
