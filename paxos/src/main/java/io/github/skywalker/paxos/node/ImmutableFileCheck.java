package io.github.skywalker.paxos.node;

import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.PacedQueue;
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
 * Reads the immutable files of all groups in rounds, one at a time and within the budget, and
 * starts the repair of a replica with a damaged one. Rule C10.
 *
 * <p>Thread: heartbeat loop; the loop for slow tasks while {@link #isReading}.
 */
final class ImmutableFileCheck {

  /** The most bytes of one read. */
  private static final int STEP_BYTES = 256 << 10;

  /** The pause before the first round, so that a node that restarts often is checked too. */
  private static final long FIRST_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

  private static final Logger log = LoggerFactory.getLogger(ImmutableFileCheck.class);

  private record GroupScan(Group group, ImmutableFileScan scan) {}

  private final Collection<Group> groups;
  private final Executor pieces;
  private final Clock clock;
  private final long pauseNanos;

  /** The rest of the present round. */
  private final ArrayDeque<GroupScan> left = new ArrayDeque<>();

  private long nextRoundAt;
  private volatile boolean isReading;
  private volatile boolean isClosed;

  ImmutableFileCheck(NodeResources resources, Collection<Group> groups) {
    this.groups = groups;
    this.clock = resources.clock();
    this.pieces =
        new PacedQueue(resources.loops().slowTasks(), clock, resources.loops().work())
            .of(BackgroundJob.VERIFICATION);
    this.pauseNanos = resources.options().fileCheckPause().toNanos();
    this.nextRoundAt = clock.nanos() + Math.min(FIRST_PAUSE_NANOS, pauseNanos);
  }

  /** Begins a round, if one is due. Called after each heartbeat. */
  void afterBeat() {
    if (isReading || isClosed) {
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
      ByteBuffer buffer = ByteBuffer.allocate(STEP_BYTES);
      pieces.execute(() -> read(buffer));
    }
  }

  /** Ends the present round. Thread: any. */
  void close() {
    isClosed = true;
  }

  private void read(ByteBuffer buffer) {
    boolean continues = false;
    try {
      if (!advance(left.element(), buffer)) {
        left.remove();
      }
      nextRoundAt = clock.nanos() + pauseNanos;
      continues = !left.isEmpty() && !isClosed;
    } finally {
      isReading = continues;
    }
    if (continues) {
      pieces.execute(() -> read(buffer));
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
          next.group.readOnly().label(),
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
