package io.github.skywalker.paxos.stages;

import io.github.skywalker.api.Member;
import io.github.skywalker.paxos.checkpoint.CheckpointSpace;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.GroupView;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.util.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides a nearly full disk between the log, the checkpoints and the state. The node first gives
 * up old checkpoints and the log behind them (Rule C13), and the files that only a checkpoint still
 * has (Rule C14). If that is too little, it tells the groups that their state must not grow (Rule
 * C15). The {@link SpaceSurvey} applies the last two rules.
 *
 * <p>Thread: heartbeat loop.
 */
final class SpaceWatch {
  /** Machines get room to rewrite one of this many bytes of their linked files. */
  private static final int REWRITTEN_SHARE = 8;

  /**
   * A small state gets that room twice, up to this limit, because its files are relatively large.
   */
  private static final long MAX_EXTRA_BYTES = 512 << 20;

  /** The files of machines grow during a checkpoint, so it begins up to this much earlier. */
  private static final long MAX_LEAD_BYTES = 1 << 30;

  private static final Logger log = LoggerFactory.getLogger(SpaceWatch.class);

  private final Member self;
  private final LogStore store;
  private final Collection<Group> groups;
  private final SlowMembers slowMembers;
  private final Loops loops;
  private final Clock clock;
  private final CheckpointTurns turns;
  private final SpaceSurvey survey;

  /** The newest batch of the log when the room for checkpoints was last set. */
  private long roomSetAtBatch = -1;

  /** Whether machines have files on this disk, which can grow without a write of the log. */
  private boolean hasStateFiles;

  /** Whether it was logged that groups clean their logs early. */
  private boolean cleaningLogged;

  /** Creates the watch of a node, with a view of its open groups. */
  SpaceWatch(NodeResources resources, Collection<Group> groups, NodePeers peers) {
    this.self = resources.options().self();
    this.store = resources.storage().log();
    this.groups = groups;
    this.slowMembers = new SlowMembers(self.nodeId(), peers.hosted);
    this.loops = resources.loops();
    this.clock = resources.clock();
    this.turns = new CheckpointTurns(clock);
    this.survey = new SpaceSurvey(resources, groups, peers.fullDisks, turns);
  }

  /** Called periodically. An idle node with enough space does not visit its groups. */
  void check(boolean logLacksSpace) {
    boolean isNearlyFull = store.isDiskNearlyFull() || logLacksSpace || survey.isFull();
    Set<Integer> toClean = store.groupsToClean();
    if (isNearlyFull || !toClean.isEmpty() || store.newestBatch() != roomSetAtBatch) {
      List<SpaceHolder> all = SpaceHolder.allOf(groups, loops);
      keepRoom(all);
      keepLogs(all);
      if (isNearlyFull) {
        dropOld(all);
      }
      cleanLogs(all, toClean);
      if (logLacksSpace && needsOnlyTheLog(all, toClean)) {
        store.lendReserve();
      }
    }
    if (isNearlyFull || hasStateFiles) {
      survey.start(hasStateFiles);
    }
  }

  /**
   * Returns whether a checkpoint waits for the log, and no group waits for its turn. A loan for
   * each turn would use up the reserve. Without a loan, the wait ends when the groups pause.
   */
  private static boolean needsOnlyTheLog(List<SpaceHolder> all, Set<Integer> toClean) {
    return all.stream().anyMatch(each -> each.checkpoints().waitsForLog())
        && all.stream()
            .filter(each -> toClean.contains(each.group().id()))
            .allMatch(each -> each.checkpoints().isRunning());
  }

  private void keepRoom(List<SpaceHolder> all) {
    long copied = 0;
    long linked = 0;
    boolean isSettled = true;
    long stored = 0;
    for (SpaceHolder each : all) {
      isSettled &= !each.checkpoints().isRunning();
      copied = Math.max(copied, each.space().roomBytes());
      stored += each.space().storedBytes();
      linked += each.space().linkedBytes();
    }
    roomSetAtBatch = isSettled ? store.newestBatch() : -1;
    hasStateFiles = linked + stored >= SpaceSurvey.MIN_BYTES;
    long rewritten = linked / REWRITTEN_SHARE;
    long lead = hasStateFiles ? Math.min(MAX_LEAD_BYTES, Math.max(stored, linked / 4)) : 0;
    store.keepRoom(copied + rewritten + Math.min(rewritten, MAX_EXTRA_BYTES), lead);
  }

  /**
   * Sets the part of each log that stays for other members. It is also set while the disk is not
   * nearly full, because the survey may ask for a checkpoint before the next check.
   */
  private void keepLogs(List<SpaceHolder> all) {
    slowMembers.beginRound();
    for (SpaceHolder each : all) {
      boolean isLarge = each.space().linksMuch() && each.space().linkedBytes() > survey.headroom();
      each.cleaner().keepAfter(isLarge ? leastInstance(each.group()) : Long.MAX_VALUE);
    }
  }

  private long leastInstance(Group group) {
    GroupView view = group.view();
    return slowMembers.leastInstance(
        group.id(),
        view.membership(),
        store.cleanedUpTo(group.id()),
        view.chosenUpTo(),
        clock.nanos());
  }

  private void dropOld(List<SpaceHolder> all) {
    if (all.stream().mapToLong(each -> each.space().oldBytes()).sum() >= SpaceSurvey.MIN_BYTES) {
      logCleaning();
      all.stream()
          .map(SpaceHolder::space)
          .filter(each -> each.oldBytes() > 0)
          .forEach(CheckpointSpace::dropOld);
    }
  }

  /** Asks the groups that keep the most log space in use to clean their logs. */
  private void cleanLogs(List<SpaceHolder> all, Set<Integer> toClean) {
    List<CheckpointTurns.Request> requests =
        all.stream()
            .filter(each -> toClean.contains(each.group().id()))
            .map(each -> each.turnFor(each.checkpoints()::freeSpace))
            .toList();
    if (!requests.isEmpty()) {
      logCleaning();
    }
    turns.request(CheckpointTurns.Purpose.LOG, requests);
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
}
