package io.github.skywalker.paxos.controllers.disk;

import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.runtime.NodeResources;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Bounds the commands that a start executes again, for all groups of a node together. The groups
 * with the most commands since their last checkpoints take new ones. Rule C24.
 *
 * <p>Thread: heartbeat loop.
 */
final class ReplayBound {
  /** A checkpoint costs about as much as this many commands, apart from its bytes. */
  private static final long COMMANDS_PER_GROUP = 100;

  /** Checkpoints for this bound write at most about as much as the log of small commands. */
  private static final long BYTES_PER_COMMAND = 100;

  /** The groups are visited after each such part of the bound. */
  private static final int PARTS = 4;

  /** A node that reaches the bound faster than this also executes its commands again that fast. */
  private static final long PAUSE_NANOS = 1_000_000_000;

  private record Replay(int group, CheckpointScheduler checkpoints, long commands) {}

  private final NodeResources resources;
  private final Map<Integer, Group> groups;
  private final CheckpointTurns turns;
  private final long leastCommands;
  private long decidedAtVisit;
  private long askedAt;

  ReplayBound(NodeResources resources, Map<Integer, Group> groups, CheckpointTurns turns) {
    this.resources = resources;
    this.groups = groups;
    this.turns = turns;
    this.leastCommands = resources.world().leastReplayBound();
    this.askedAt = resources.clock().nanos();
  }

  /** Called periodically, with the size of the files that the checkpoints of all groups copy. */
  void check(long checkpointBytes) {
    long bound =
        Math.max(
            leastCommands,
            Math.max(COMMANDS_PER_GROUP * groups.size(), checkpointBytes / BYTES_PER_COMMAND));
    long all = resources.observer().commands.sum();
    if (all - decidedAtVisit < bound / PARTS || resources.clock().nanos() - askedAt < PAUSE_NANOS) {
      return;
    }
    decidedAtVisit = all;
    List<Replay> replays = replays();
    long left = replays.stream().mapToLong(Replay::commands).sum();
    if (left <= bound - bound / PARTS) {
      return;
    }
    askedAt = resources.clock().nanos();
    replays.sort(Comparator.comparingLong(Replay::commands).reversed());
    List<CheckpointTurns.Request> requests = new ArrayList<>();
    for (int i = 0; left > bound / 2; i++) {
      requests.add(request(replays.get(i)));
      left -= replays.get(i).commands;
    }
    turns.request(CheckpointTurns.Purpose.REPLAY, requests);
  }

  private List<Replay> replays() {
    List<Replay> replays = new ArrayList<>();
    for (Group group : groups.values()) {
      GroupCheckpointing parts = group.checkpointing();
      long commands = parts == null ? 0 : parts.checkpoints().avoidableCommands();
      if (parts != null && commands > 0) {
        replays.add(new Replay(group.id(), parts.checkpoints(), commands));
      }
    }
    return replays;
  }

  private CheckpointTurns.Request request(Replay replay) {
    CheckpointScheduler checkpoints = replay.checkpoints;
    long room = checkpoints.space().roomBytes();
    return CheckpointTurns.Request.of(
        replay.group, room, resources.loops(), checkpoints, checkpoints::shortenReplay);
  }
}
