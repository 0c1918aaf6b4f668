package io.github.skywalker.paxos.stages;

import io.github.skywalker.api.Member;
import io.github.skywalker.paxos.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.checkpoint.CheckpointSpace;
import io.github.skywalker.paxos.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.checkpoint.LogCleaner;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.peers.FullDisks;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.util.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides a nearly full disk between the log, the checkpoints and the state. The node first gives
 * up old checkpoints and the log behind them (Rule C13), and the files that only a checkpoint still
 * has (Rule C14). If that is too little, it tells the groups that their state must not grow (Rule
 * C15).
 *
 * <p>Thread: heartbeat loop, unless a method says otherwise.
 */
final class SpaceWatch {
  /** No checkpoint is deleted or taken to free less than this. */
  private static final long MIN_BYTES = 1 << 20;

  /** Machines get room to rewrite one of this many bytes of their linked files. */
  private static final int REWRITTEN_SHARE = 8;

  /**
   * A small state gets that room twice, up to this limit, because its files are relatively large.
   */
  private static final long MAX_EXTRA_BYTES = 512 << 20;

  /** The files of machines grow during a checkpoint, so it begins up to this much earlier. */
  private static final long MAX_LEAD_BYTES = 1 << 30;

  /** Obsolete files are freed when the spare space is less than this multiple of their size. */
  private static final int OBSOLETE_SHARE = 8;

  /** The pause after a survey, as a multiple of its duration. */
  private static final int PAUSE_FACTOR = 4;

  private static final Logger log = LoggerFactory.getLogger(SpaceWatch.class);

  /** The checkpoints of a group, and its loop. */
  private record Holder(
      Group group, CheckpointScheduler checkpoints, LogCleaner cleaner, Executor loop) {
    CheckpointSpace space() {
      return checkpoints.space();
    }
  }

  private final Member self;
  private final LogStore store;
  private final Collection<Group> groups;
  private final FullDisks fullDisks;
  private final SlowMembers slowMembers;
  private final Loops loops;
  private final Clock clock;

  /** A full disk needs this headroom before the state may grow again. */
  private final long recoveryBytes;

  /** The newest batch of the log when the room for checkpoints was last set. */
  private long roomSetAtBatch = -1;

  /** Whether machines have files on this disk, which can grow without a write of the log. */
  private volatile boolean hasStateFiles;

  /** The result of the last {@link LogStore#measureHeadroom}. */
  private volatile long headroom;

  /** The sum of the checkpoints' instances at the last survey. Thread: the loop for slow tasks. */
  private long checkpointSum;

  private volatile boolean isSurveying;
  private volatile long surveyAt;

  /** Whether the last survey has found too little space. Thread: the loop for slow tasks. */
  private boolean wasShort;

  /** Whether it was logged that groups clean their logs early. */
  private boolean cleaningLogged;

  /** Creates the watch of a node, with a view of its open groups. */
  SpaceWatch(NodeResources resources, Collection<Group> groups, NodePeers peers) {
    this.self = resources.options().self();
    this.store = resources.storage().log();
    this.groups = groups;
    this.fullDisks = peers.fullDisks;
    this.slowMembers = new SlowMembers(peers.hosted, peers.grants, store);
    this.loops = resources.loops();
    this.clock = resources.clock();
    this.recoveryBytes = resources.options().diskReserveBytes() / 8;
    this.surveyAt = clock.nanos();
  }

  /** Called periodically. An idle node with enough space does not visit its groups. */
  void check(boolean logLacksSpace) {
    boolean isNearlyFull = store.isDiskNearlyFull() || logLacksSpace || isFull();
    Set<Integer> toClean = store.groupsToClean();
    if (isNearlyFull || !toClean.isEmpty() || store.newestBatch() != roomSetAtBatch) {
      List<Holder> all = holders();
      keepRoom(all);
      keepLogs(all, isNearlyFull);
      if (isNearlyFull) {
        dropOld(all);
      }
      cleanLogs(all, toClean);
      if (logLacksSpace && all.stream().anyMatch(each -> each.checkpoints.waitsForLog())) {
        store.lendReserve();
      }
    }
    if ((isNearlyFull || hasStateFiles) && !isSurveying && clock.nanos() - surveyAt >= 0) {
      isSurveying = true;
      loops.slowTasks().execute(this::survey);
    }
  }

  /** Thread: any. */
  private boolean isFull() {
    return fullDisks.contains(self.nodeId());
  }

  /** Thread: any. */
  private List<Holder> holders() {
    List<Holder> all = new ArrayList<>();
    for (Group group : groups) {
      GroupCheckpointing parts = group.checkpointing();
      if (parts != null) {
        all.add(new Holder(group, parts.checkpoints(), parts.cleaner(), loops.ofGroup(group.id())));
      }
    }
    return all;
  }

  private void keepRoom(List<Holder> all) {
    long copied = 0;
    long linked = 0;
    boolean isSettled = true;
    long stored = 0;
    for (Holder each : all) {
      isSettled &= !each.checkpoints.isRunning();
      copied = Math.max(copied, each.space().roomBytes());
      stored += each.space().storedBytes();
      linked += each.space().linkedBytes();
    }
    roomSetAtBatch = isSettled ? store.newestBatch() : -1;
    hasStateFiles = linked + stored >= MIN_BYTES;
    long rewritten = linked / REWRITTEN_SHARE;
    long lead = hasStateFiles ? Math.min(MAX_LEAD_BYTES, Math.max(stored, linked / 4)) : 0;
    store.keepRoom(copied + rewritten + Math.min(rewritten, MAX_EXTRA_BYTES), lead);
  }

  private void keepLogs(List<Holder> all, boolean isNearlyFull) {
    slowMembers.beginRound();
    for (Holder each : all) {
      boolean isLarge = isNearlyFull && each.space().linkedBytes() > Math.max(MIN_BYTES, headroom);
      each.cleaner.keepAfter(
          isLarge ? slowMembers.leastInstance(each.group, clock.nanos()) : Long.MAX_VALUE);
    }
  }

  private void dropOld(List<Holder> all) {
    if (all.stream().mapToLong(each -> each.space().oldBytes()).sum() >= MIN_BYTES) {
      logCleaning();
      all.stream()
          .map(Holder::space)
          .filter(each -> each.oldBytes() > 0)
          .forEach(CheckpointSpace::dropOld);
    }
  }

  /** Asks the groups that keep the most log space in use to clean their logs. */
  private void cleanLogs(List<Holder> all, Set<Integer> toClean) {
    for (Holder each : all) {
      if (toClean.contains(each.group.id())) {
        logCleaning();
        each.loop.execute(each.checkpoints::freeSpace);
      }
    }
  }

  private void logCleaning() {
    if (!cleaningLogged) {
      cleaningLogged = true;
      log.warn(
          "Node {}: the log is near NodeOptions.maxLogBytes, or the disk near diskReserveBytes and"
              + " the room for the next checkpoint. From now on, groups take checkpoints early when"
              + " space is needed, and delete older ones and the part of the log that they cover."
              + " Nodes that lag may then need checkpoints.",
          self);
    }
  }

  /* The rest reads from the disk. Thread: the loop for slow tasks. */

  private void survey() {
    long began = clock.nanos();
    try {
      headroom = store.measureHeadroom();
      if (store.isDiskNearlyFull()) {
        surveyGroups();
      } else {
        wasShort = false;
        setFull(false);
      }
    } catch (IOException unknown) {
      // A lasting error also fails the next write of the log, which reports it.
      log.debug("Node {}: the free disk space is unknown.", self, unknown);
    } finally {
      surveyAt = clock.nanos() + PAUSE_FACTOR * (clock.nanos() - began);
      isSurveying = false;
    }
  }

  private void surveyGroups() throws IOException {
    if (hasStateFiles) {
      store.releaseUnusedFiles();
    }
    List<Holder> all = holders();
    List<Holder> large =
        all.stream().filter(each -> each.checkpoints.newestBytes() >= MIN_BYTES).toList();
    // The obsolete files of a checkpoint in progress are unknown, and are few only at its start.
    long sum = large.stream().mapToLong(each -> each.checkpoints.newest()).sum();
    boolean isAccurate =
        sum != checkpointSum || all.stream().noneMatch(each -> each.checkpoints.isRunning());
    checkpointSum = sum;

    long certain = headroom + freeObsolete(large);
    long possible = certain;
    for (Holder each : all) {
      possible +=
          each.space().oldBytes() + (each.checkpoints.isRunning() ? each.space().roomBytes() : 0);
    }
    // A single survey can be wrong, because checkpoints begin and end during it.
    setFull(isFull() ? certain < recoveryBytes : possible < 0 && wasShort);
    wasShort = possible < 0 && isAccurate;
    if (isFull()) {
      large.forEach(each -> each.loop.execute(each.checkpoints::measureState));
    }
  }

  /**
   * Asks for checkpoints if obsolete files take much of the space. Returns the size of these files.
   */
  private long freeObsolete(List<Holder> large) throws IOException {
    List<Holder> worthwhile = new ArrayList<>();
    long total = 0;
    for (Holder each : large) {
      long bytes = each.space().obsoleteBytes();
      if (bytes >= MIN_BYTES) {
        worthwhile.add(each);
        total += bytes;
      }
    }
    if (total > store.spareBytes() / OBSOLETE_SHARE) {
      worthwhile.forEach(each -> each.loop.execute(each.checkpoints::takeForSpace));
    }
    return total;
  }

  private void setFull(boolean full) {
    if (full == isFull()) {
      return;
    }
    fullDisks.set(self.nodeId(), full);
    if (full) {
      log.warn("Node {}: {}.", self, NodeMonitors.FULL_DISK);
    } else {
      log.warn("Node {}: the disk has space for a larger state again.", self);
    }
  }
}
