package io.github.skywalker.paxos.stages;

import io.github.skywalker.api.Member;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.peers.FullDisks;
import io.github.skywalker.paxos.peers.FullDisks.Space;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.util.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures a nearly full disk, asks for the checkpoints that free space (Rule C14), and decides
 * whether the state may grow (Rule C15).
 *
 * <p>Thread: the loop for slow tasks, unless a method says otherwise.
 */
final class SpaceSurvey {
  /** No checkpoints are deleted or taken to free less than this in all. */
  static final long MIN_BYTES = 1 << 20;

  /** Obsolete files are freed when the spare space is less than this multiple of their size. */
  private static final int OBSOLETE_SHARE = 8;

  /** The pause after a look at all groups, as a multiple of its duration. */
  private static final int PAUSE_FACTOR = 4;

  private static final Logger log = LoggerFactory.getLogger(SpaceSurvey.class);

  /** A call for the loop of a group, which may take a checkpoint that frees up to this size. */
  private record Request(SpaceHolder holder, long bytes, Runnable call) {
    boolean isSmall() {
      return bytes < MIN_BYTES;
    }

    CheckpointTurns.Request turn() {
      return holder.turnFor(call);
    }
  }

  private final Member self;
  private final LogStore store;
  private final Collection<Group> groups;
  private final FullDisks fullDisks;
  private final CheckpointTurns turns;
  private final Loops loops;
  private final Clock clock;

  /** A full disk needs this headroom before the state may grow again. */
  private final long recoveryBytes;

  private volatile long headroom;
  private volatile boolean isTight;
  private volatile boolean isRunning;

  /** The earliest time of the next look at all groups. */
  private long dueAt;

  /** The sum of the instances of all newest checkpoints at the last survey. */
  private long instanceSum;

  /** The same sum for the checkpoints of at least {@link #MIN_BYTES}. */
  private long largeInstanceSum;

  /** Whether the last survey has found too little space. */
  private boolean wasShort;

  SpaceSurvey(
      NodeResources resources,
      Collection<Group> groups,
      FullDisks fullDisks,
      CheckpointTurns turns) {
    this.self = resources.options().self();
    this.store = resources.storage().log();
    this.groups = groups;
    this.fullDisks = fullDisks;
    this.turns = turns;
    this.loops = resources.loops();
    this.clock = resources.clock();
    this.recoveryBytes = resources.options().diskReserveBytes() / 8;
    this.dueAt = clock.nanos();
  }

  /**
   * Returns the last {@link LogStore#measureHeadroom}, minus the space that is owed. Thread: any.
   */
  long headroom() {
    return headroom;
  }

  /** Thread: any. */
  boolean isFull() {
    return fullDisks.contains(self.nodeId());
  }

  /** Returns whether the files of the machines cannot grow by a half. Thread: any. */
  boolean isTight() {
    return isTight;
  }

  /** Starts a survey, unless one is running. Thread: heartbeat loop. */
  void start(StateFiles files) {
    if (!isRunning) {
      isRunning = true;
      loops.slowTasks().execute(() -> survey(files));
    }
  }

  private void survey(StateFiles files) {
    try {
      headroom = store.measureHeadroom() - files.certainBytes();
      isTight = files.exist() && headroom < files.bytes() / 2;
      if (store.isDiskNearlyFull()) {
        surveyNearlyFullDisk(files);
      } else {
        wasShort = false;
        setFull(false);
        turns.setRoom(Long.MAX_VALUE);
        turns.request(CheckpointTurns.Purpose.STATE, List.of());
      }
    } catch (IOException unknown) {
      // A lasting error also fails the next write of the log, which reports it.
      log.debug("Node {}: the free disk space is unknown.", self, unknown);
    } finally {
      isRunning = false;
    }
  }

  private void surveyNearlyFullDisk(StateFiles files) throws IOException {
    if (files.exist()) {
      store.releaseUnusedFiles();
    }
    long spareBytes = store.spareBytes();
    turns.setRoom(spareBytes / 2);
    // Checkpoints need free space to free more. Files that keep growing would take the last of it.
    boolean lacksRoom =
        files.exist() && spareBytes - files.certainBytes() < (isFull() ? recoveryBytes : 0);
    setFull(lacksRoom || isFull());
    long began = clock.nanos();
    if (began - dueAt >= 0) {
      surveyGroups(SpaceHolder.allOf(groups, loops), spareBytes, lacksRoom);
      dueAt = clock.nanos() + PAUSE_FACTOR * (clock.nanos() - began);
    }
  }

  private void surveyGroups(List<SpaceHolder> all, long spareBytes, boolean lacksRoom) {
    boolean isAccurate = noteCheckpoints(all);
    List<Request> obsolete = worthwhile(all.stream().map(SpaceSurvey::toFreeObsolete).toList());
    long obsoleteBytes = obsolete.stream().mapToLong(Request::bytes).sum();
    long certain = headroom + obsoleteBytes;
    long possible = certain;
    for (SpaceHolder each : all) {
      possible +=
          each.space().oldBytes() + (each.checkpoints().isRunning() ? each.space().roomBytes() : 0);
    }
    // A single survey can be wrong, because checkpoints begin and end during it.
    setFull(lacksRoom || (isFull() ? certain < recoveryBytes : possible < 0 && wasShort));
    wasShort = possible < 0 && isAccurate;

    List<Request> requests = new ArrayList<>();
    if (obsoleteBytes > spareBytes / OBSOLETE_SHARE) {
      requests.addAll(obsolete);
    }
    if (isFull()) {
      // Groups with linked files leave their turns to the checkpoints that free space.
      boolean isFreeing = !requests.isEmpty();
      requests.addAll(
          worthwhile(
              all.stream()
                  .filter(each -> !isFreeing || each.space().linkedBytes() == 0)
                  .map(SpaceSurvey::toMeasureState)
                  .toList()));
    }
    turns.request(CheckpointTurns.Purpose.STATE, requests.stream().map(Request::turn).toList());
  }

  /**
   * Returns whether this survey is accurate. The obsolete files of a checkpoint in progress are
   * unknown, and are few only at its start.
   */
  private boolean noteCheckpoints(List<SpaceHolder> all) {
    List<SpaceHolder> large =
        all.stream().filter(each -> each.checkpoints().newestBytes() >= MIN_BYTES).toList();
    long sum = all.stream().mapToLong(each -> each.checkpoints().newest()).sum();
    long largeSum = large.stream().mapToLong(each -> each.checkpoints().newest()).sum();
    boolean hasJustBegun =
        running(large).isEmpty() ? sum != instanceSum : largeSum != largeInstanceSum;
    instanceSum = sum;
    largeInstanceSum = largeSum;
    return hasJustBegun || running(all).isEmpty();
  }

  private static List<SpaceHolder> running(List<SpaceHolder> holders) {
    return holders.stream().filter(each -> each.checkpoints().isRunning()).toList();
  }

  private static Request toFreeObsolete(SpaceHolder holder) {
    return new Request(holder, holder.space().obsoleteBytes(), holder.checkpoints()::takeForSpace);
  }

  private static Request toMeasureState(SpaceHolder holder) {
    return new Request(
        holder, holder.checkpoints().newestBytes(), holder.checkpoints()::measureState);
  }

  /** Drops the small requests, unless they are large together. */
  private static List<Request> worthwhile(List<Request> requests) {
    long smallBytes = requests.stream().filter(Request::isSmall).mapToLong(Request::bytes).sum();
    long least = smallBytes >= MIN_BYTES ? 1 : MIN_BYTES;
    return requests.stream().filter(each -> each.bytes() >= least).toList();
  }

  private void setFull(boolean full) {
    boolean wasFull = isFull();
    fullDisks.set(self.nodeId(), full ? Space.FULL : isTight ? Space.TIGHT : Space.AMPLE);
    if (full == wasFull) {
      return;
    }
    if (full) {
      log.warn("Node {}: {}.", self, NodeMonitors.FULL_DISK);
    } else {
      log.warn("Node {}: the disk has space for a larger state again.", self);
    }
  }
}
