package io.github.skywalker.paxos.stages;

import io.github.skywalker.api.Member;
import io.github.skywalker.paxos.checkpoint.CheckpointSpace;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.GroupView;
import io.github.skywalker.paxos.peers.FullDisks;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.util.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides a nearly full disk between the log, the checkpoints and the state. The node first gives
 * up old checkpoints and the log behind them (Rule C13), and the files that only a checkpoint still
 * has (Rule C14). If that is too little, it tells the groups that their state must not grow (Rule
 * C15). The {@link SpaceSurvey} applies these two rules. Meanwhile, the log takes only values for
 * which the files of the machines have space (Rule C16).
 *
 * <p>Thread: heartbeat loop.
 */
final class SpaceWatch {
  /** The values in the log leave one of this many bytes of the reserve. */
  private static final int FLOOR_SHARE = 2;

  /** The same while growth is refused, so that a full disk still takes deletions. */
  private static final int LAST_FLOOR_SHARE = 8;

  private static final Logger log = LoggerFactory.getLogger(SpaceWatch.class);

  private final Member self;
  private final LogStore store;
  private final Collection<Group> groups;
  private final SlowMembers slowMembers;
  private final FullDisks fullDisks;
  private final long reserveBytes;
  private final Loops loops;
  private final Clock clock;
  private final CheckpointTurns turns;
  private final SpaceSurvey survey;
  private final SmallerCheckpoints smaller;

  /** The newest batch of the log when the room for checkpoints was last set. */
  private long roomSetAtBatch = -1;

  private StateFiles files = StateFiles.NONE;

  private boolean hasBegun;

  /** Whether it was logged that groups clean their logs early. */
  private boolean cleaningLogged;

  /** Creates the watch of a node, with a view of its open groups. */
  SpaceWatch(NodeResources resources, Collection<Group> groups, NodePeers peers) {
    this.self = resources.options().self();
    this.store = resources.storage().log();
    this.groups = groups;
    this.slowMembers = new SlowMembers(self.nodeId(), peers.hosted);
    this.fullDisks = peers.fullDisks;
    this.reserveBytes = resources.options().diskReserveBytes();
    this.loops = resources.loops();
    this.clock = resources.clock();
    this.smaller = new SmallerCheckpoints(peers.network, clock);
    this.turns = new CheckpointTurns(clock);
    this.survey = new SpaceSurvey(resources, groups, peers.fullDisks, turns);
  }

  /** Called after each heartbeat. The first one precedes the values of other nodes. */
  void afterBeat() {
    if (!hasBegun) {
      hasBegun = true;
      keepRoom(SpaceHolder.allOf(groups, loops));
      roomSetAtBatch = -1;
    }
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
      cleanLogs(all, toClean, logLacksSpace);
      if (logLacksSpace && needsOnlyTheLog(all, toClean)) {
        store.lendReserve();
      }
      smaller.check(logLacksSpace && survey.isFull() && fullDisks.isUsed(), all);
    }
    if (isNearlyFull || files.exist() || survey.isTight()) {
      survey.start(files);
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
    boolean isSettled = true;
    for (SpaceHolder each : all) {
      isSettled &= !each.checkpoints().isRunning() && each.unappliedBytes() == 0;
      copied = Math.max(copied, each.space().roomBytes());
    }
    roomSetAtBatch = isSettled ? store.newestBatch() : -1;
    files = StateFiles.of(all);
    store.keepRoom(copied + files.rewrittenBytes(), files.leadBytes());
    store.keepFree(files.exist() ? files.owedBytes() + floorBytes(all) : 0);
  }

  /**
   * Returns the space that stays free when the machines have stored all values. If all groups grow
   * without this node, it keeps more, for the checkpoints that arrive after a deletion.
   */
  private long floorBytes(List<SpaceHolder> all) {
    boolean awaitsDeletions =
        survey.isFull()
            && all.stream()
                .filter(each -> each.group().applier().storesOwnState())
                .anyMatch(each -> !fullDisks.isUsed() || fullDisks.stopGrowthOf(each.memberIds()));
    return reserveBytes / (awaitsDeletions ? LAST_FLOOR_SHARE : FLOOR_SHARE);
  }

  /**
   * Sets the part of each log that stays for other members. It is also set while the disk is not
   * nearly full, because the survey may ask for a checkpoint before the next check.
   */
  private void keepLogs(List<SpaceHolder> all) {
    slowMembers.beginRound();
    boolean hasFullNode = !fullDisks.isEmpty();
    for (SpaceHolder each : all) {
      boolean isLarge = each.space().linksMuch() && each.space().linkedBytes() > survey.headroom();
      long least = isLarge || hasFullNode ? leastInstance(each.group()) : Long.MAX_VALUE;
      each.cleaner().keepAfter(isLarge ? least : Long.MAX_VALUE);
    }
    fullDisks.setLeftBehind(slowMembers.leftBehind());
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
    long bytes = all.stream().mapToLong(each -> each.space().oldBytes()).sum();
    // The estimate is far too low if a small checkpoint of another node has replaced a large one.
    if (bytes >= SpaceSurvey.MIN_BYTES || (bytes > 0 && survey.isFull())) {
      logCleaning();
      all.stream()
          .map(SpaceHolder::space)
          .filter(each -> each.oldBytes() > 0)
          .forEach(CheckpointSpace::dropOld);
    }
  }

  /**
   * Asks the groups that keep the most log space in use to clean their logs. If the log waits, it
   * also asks for the checkpoints that show how much space the machines still need.
   */
  private void cleanLogs(List<SpaceHolder> all, Set<Integer> toClean, boolean logLacksSpace) {
    List<CheckpointTurns.Request> requests = new ArrayList<>();
    for (SpaceHolder each : all) {
      if (logLacksSpace && files.exist() && each.space().owedBytes() > 0) {
        requests.add(each.turnFor(each.checkpoints()::takeForSpace));
      } else if (toClean.contains(each.group().id())) {
        requests.add(each.turnFor(each.checkpoints()::freeSpace));
      }
    }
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
