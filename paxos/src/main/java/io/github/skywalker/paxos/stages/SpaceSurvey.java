package io.github.skywalker.paxos.stages;

import io.github.skywalker.api.Member;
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
import java.util.NavigableMap;
import java.util.TreeMap;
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

  /** The limit for concurrent checkpoints that each free less than {@link #MIN_BYTES}. */
  private static final int MAX_SMALL_CHECKPOINTS = 32;

  /** Obsolete files are freed when the spare space is less than this multiple of their size. */
  private static final int OBSOLETE_SHARE = 8;

  /** The pause after a survey, as a multiple of its duration. */
  private static final int PAUSE_FACTOR = 4;

  private static final Logger log = LoggerFactory.getLogger(SpaceSurvey.class);

  /** A call for the loop of a group, which may take a checkpoint that frees up to this size. */
  private record Request(SpaceHolder holder, long bytes, Runnable call) {
    boolean isSmall() {
      return bytes < MIN_BYTES;
    }

    void send() {
      holder.loop().execute(call);
    }
  }

  private final Member self;
  private final LogStore store;
  private final Collection<Group> groups;
  private final FullDisks fullDisks;
  private final Loops loops;
  private final Clock clock;

  /** A full disk needs this headroom before the state may grow again. */
  private final long recoveryBytes;

  private volatile long headroom;
  private volatile boolean isRunning;
  private volatile long dueAt;

  /** The sum of the instances of all newest checkpoints at the last survey. */
  private long instanceSum;

  /** The same sum for the checkpoints of at least {@link #MIN_BYTES}. */
  private long largeInstanceSum;

  /** Whether the last survey has found too little space. */
  private boolean wasShort;

  /** The group that has received the last small request. */
  private int lastAsked;

  SpaceSurvey(NodeResources resources, Collection<Group> groups, FullDisks fullDisks) {
    this.self = resources.options().self();
    this.store = resources.storage().log();
    this.groups = groups;
    this.fullDisks = fullDisks;
    this.loops = resources.loops();
    this.clock = resources.clock();
    this.recoveryBytes = resources.options().diskReserveBytes() / 8;
    this.dueAt = clock.nanos();
  }

  /** Returns the result of the last {@link LogStore#measureHeadroom}. Thread: any. */
  long headroom() {
    return headroom;
  }

  /** Thread: any. */
  boolean isFull() {
    return fullDisks.contains(self.nodeId());
  }

  /** Thread: heartbeat loop. */
  void startIfDue(boolean hasStateFiles) {
    if (!isRunning && clock.nanos() - dueAt >= 0) {
      isRunning = true;
      loops.slowTasks().execute(() -> survey(hasStateFiles));
    }
  }

  private void survey(boolean hasStateFiles) {
    long began = clock.nanos();
    try {
      headroom = store.measureHeadroom();
      if (store.isDiskNearlyFull()) {
        if (hasStateFiles) {
          store.releaseUnusedFiles();
        }
        surveyGroups(SpaceHolder.allOf(groups, loops));
      } else {
        wasShort = false;
        setFull(false);
      }
    } catch (IOException unknown) {
      // A lasting error also fails the next write of the log, which reports it.
      log.debug("Node {}: the free disk space is unknown.", self, unknown);
    } finally {
      dueAt = clock.nanos() + PAUSE_FACTOR * (clock.nanos() - began);
      isRunning = false;
    }
  }

  private void surveyGroups(List<SpaceHolder> all) throws IOException {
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
    setFull(isFull() ? certain < recoveryBytes : possible < 0 && wasShort);
    wasShort = possible < 0 && isAccurate;

    long spareBytes = store.spareBytes();
    List<Request> requests = new ArrayList<>();
    if (obsoleteBytes > spareBytes / OBSOLETE_SHARE) {
      requests.addAll(obsolete);
    }
    if (isFull()) {
      requests.addAll(worthwhile(all.stream().map(SpaceSurvey::toMeasureState).toList()));
    }
    send(requests, running(all), spareBytes);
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

  /** Small requests take turns, because thousands of checkpoints at once would fill the disk. */
  private void send(List<Request> requests, List<SpaceHolder> running, long spareBytes) {
    NavigableMap<Integer, Request> small = new TreeMap<>();
    for (Request each : requests) {
      if (each.isSmall()) {
        small.putIfAbsent(each.holder().group().id(), each);
      } else {
        each.send();
      }
    }
    List<Request> turns = new ArrayList<>(small.tailMap(lastAsked, false).values());
    turns.addAll(small.headMap(lastAsked, true).values());
    int count = running.size();
    long room = spareBytes / 2 - running.stream().mapToLong(each -> each.space().roomBytes()).sum();
    for (Request each : turns) {
      room -= each.holder().space().roomBytes();
      if (count >= MAX_SMALL_CHECKPOINTS || (count > 0 && room < 0)) {
        return;
      }
      count++;
      lastAsked = each.holder().group().id();
      each.send();
    }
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
