package io.github.skywalker.paxos.controllers.disk;

import io.github.skywalker.api.Member;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.runtime.NodeResources;
import java.time.Duration;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a disk that is nearly full or does not answer. While the log takes no writes, the groups
 * neither vote nor lead on this node, so that other nodes can lead (Rule L14). They continue when
 * the log takes writes again.
 *
 * <p>Thread: heartbeat loop.
 */
public final class LogWatch {

  private static final Logger log = LoggerFactory.getLogger(LogWatch.class);

  /** The pause between two checks. */
  public static final long PERIOD_NANOS = 250_000_000;

  /**
   * If a check is late by more than this, the whole process was paused. A write that was running is
   * then measured from the end of the pause.
   */
  private static final long MAX_LATE_NANOS = 1_000_000_000;

  /** A write that takes longer than this is logged. */
  private static final long LOG_DELAY_NANOS = 3_000_000_000L;

  /** If a write takes longer than this, the groups neither vote nor lead until it has ended. */
  private static final long MAX_WRITE_NANOS = 5_000_000_000L;

  /** For how long the log may wait for space that cleaning frees, before the groups pause. */
  private static final long MAX_CLEANING_NANOS = 1_000_000_000;

  private final Member self;

  private final NodeResources resources;
  private final VolumeKeeper space;
  private final WitnessLog witnessLog;
  private final DirectoryWatch directory;
  private final Collection<Group> groups;

  private long dueAt;

  /** When the last pause of the process has ended; at first, when the watch was started. */
  private long awakeSince;

  /** When the present write was first seen to be slow; only valid once the delay was logged. */
  private long slowSince;

  private boolean slowLogged;

  /** When the log was first seen to wait for space; only valid if it waits. */
  private long fullSince;

  private boolean full;

  /** Whether the log lacked space for so long that the groups have paused. */
  private boolean paused;

  /** Whether the groups were told that the log takes no writes. */
  private boolean stalled;

  public LogWatch(
      NodeResources resources,
      Collection<Group> groups,
      VolumeKeeper space,
      WitnessLog witnessLog) {
    this.witnessLog = witnessLog;
    this.resources = resources;
    this.space = space;
    this.directory = new DirectoryWatch(resources);
    this.self = resources.options().self();

    this.groups = groups;
  }

  /** Starts to check the log periodically, until the node is closed. Thread: any; called once. */
  public void start() {
    awakeSince = resources.clock().nanos();
    checkLater();
  }

  private void checkLater() {
    dueAt = resources.clock().nanos() + PERIOD_NANOS;
    resources.loops().ofHeartbeats().at(dueAt, this::look);
  }

  private void look() {
    long now = resources.clock().nanos();
    if (now - dueAt > MAX_LATE_NANOS) {
      awakeSince = now;
    }
    checkLater();
    space.check(resources.writer().lackOfSpace() != null);
    witnessLog.measure();
    directory.check(now);
    long blocked = Math.min(resources.writer().blockedNanos(), now - awakeSince);
    logSlowWrite(blocked);
    notePause(resources.writer().lackOfSpace());
    String reason =
        blocked > MAX_WRITE_NANOS
            ? "the disk of node " + resources.selfLabel() + " does not answer"
            : paused
                ? "the disk of node " + resources.selfLabel() + " is full" + space.contents()
                : null;
    if ((reason != null) != stalled) {
      stalled = reason != null;
      tell(reason);
    }
  }

  private void logSlowWrite(long blocked) {
    if (blocked > LOG_DELAY_NANOS) {
      if (!slowLogged) {
        slowLogged = true;
        slowSince = resources.clock().nanos() - blocked;
        log.error(
            "Node {}: the disk has not completed a write of the log for {} s. Check the disk. After"
                + " {} s, the groups neither vote nor lead on this node until the write has ended.",
            self,
            Duration.ofNanos(blocked).toSeconds(),
            Duration.ofNanos(MAX_WRITE_NANOS).toSeconds());
      }
    } else if (slowLogged) {
      slowLogged = false;
      log.warn(
          "Node {}: the disk answers again, after {} s.",
          self,
          Duration.ofNanos(resources.clock().nanos() - slowSince).toSeconds());
    }
  }

  private void notePause(@Nullable String lackOfSpace) {
    if (lackOfSpace == null) {
      full = false;
      if (paused) {
        paused = false;
        log.warn("Node {}: the log has space again. All groups continue.", self);
      }
    } else if (!full) {
      full = true;
      fullSince = resources.clock().nanos();
    } else if (!paused && resources.clock().nanos() - fullSince > MAX_CLEANING_NANOS) {
      paused = true;
      log.error(
          "Node {}: all groups pause, because the disk is nearly full. {}. Free some space on this"
              + " disk. The groups then continue without a restart.",
          self,
          lackOfSpace);
    }
  }

  /** Tells all groups, and then their peers, whether this node votes. */
  private void tell(@Nullable String reason) {
    for (Group group : groups) {
      group.groupLoop().post(new Event.LogStalled(reason));
      resources.loops().ofGroup(group.id()).execute(group::announce);
    }
  }
}
