package io.github.skywalker.paxos.stages;

import io.github.skywalker.api.Member;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.paxos.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.checkpoint.CheckpointSpace;
import io.github.skywalker.paxos.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.checkpoint.LogCleaner;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.runtime.Loops;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;

/** The checkpoints and the log of a group, and its loop. Thread: any. */
record SpaceHolder(
    Group group, CheckpointScheduler checkpoints, LogCleaner cleaner, Executor loop) {
  static List<SpaceHolder> allOf(Collection<Group> groups, Loops loops) {
    List<SpaceHolder> all = new ArrayList<>();
    for (Group group : groups) {
      GroupCheckpointing parts = group.checkpointing();
      if (parts != null) {
        all.add(
            new SpaceHolder(
                group, parts.checkpoints(), parts.cleaner(), loops.ofGroup(group.id())));
      }
    }
    return all;
  }

  /** Returns the request for a turn in which the loop runs a call that may take a checkpoint. */
  CheckpointTurns.Request turnFor(Runnable call) {
    return new CheckpointTurns.Request(
        group.id(),
        space().roomBytes(),
        end ->
            loop.execute(
                () -> {
                  call.run();
                  checkpoints.afterRunning(end);
                }));
  }

  /** Returns the size of the values that machines with their own files have not executed yet. */
  long unappliedBytes() {
    Applier applier = group.applier();
    return applier.storesOwnState() && !applier.isStopped() ? applier.unappliedBytes() : 0;
  }

  int[] memberIds() {
    return group.view().membership().members().stream().mapToInt(Member::nodeId).toArray();
  }

  CheckpointSpace space() {
    return checkpoints.space();
  }
}
