package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.CheckpointSource;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.NoMachine;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.UnreadableCheckpoints;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the machines of one group load the checkpoints that replace their state, and marks an
 * executed instance that the next start must not trust.
 *
 * <p>Thread: group loop, unless a method says otherwise.
 *
 * @param newestAtStart the newest checkpoint before the replay of the log. The loads of a start are
 *     not reported, because thousands of groups make them at once.
 */
public record CheckpointLoader(
    GroupContext context,
    GroupCheckpoints kept,
    Applier applier,
    NewMachines newMachines,
    CheckpointPins inUse,
    CheckpointScheduler scheduler,
    FetchProgress progress,
    long newestAtStart) {
  private static final Logger log = LoggerFactory.getLogger(CheckpointLoader.class);

  /**
   * Makes the machines load a checkpoint that has replaced the executed state.
   *
   * @param time the time of the group at that instance
   * @param trusted whether the state of the machines is intact, so that those that already hold the
   *     instance need not load it
   */
  public void load(long instance, long time, boolean trusted) {
    scheduler.loading(instance);
    inUse.hold(instance);
    Runnable ended = instance > newestAtStart ? progress.beginLoad(kept.group()) : () -> {};
    applier
        .queue()
        .restore(
            instance,
            time,
            NoMachine.isIn(context.options())
                ? CheckpointSource.withoutMachines(false, null)
                : new LoadedCheckpoint(kept, instance, newMachines, applier::skips, context.disk()),
            trusted);
    applier
        .queue()
        .inOrder(() -> {
          inUse.release(instance);
          ended.run();
        });
  }

  /**
   * Deletes the checkpoints that the machines could not load, when they have reached the state of
   * these in another way. Call it after the start of the machines was queued. Rule C27.
   */
  public void deleteUnreadableLater() {
    UnreadableCheckpoints unreadable = kept.markers().unreadable();
    if (unreadable.exists()) {
      Runnable delete = () -> context.checkpointLoop().execute(() -> delete(unreadable));
      applier.queue().inOrder(() -> applier.whenApplied(unreadable.upTo(), delete, () -> {}));
    }
  }

  private void delete(UnreadableCheckpoints unreadable) {
    if (!unreadable.equals(kept.markers().unreadable()) || applier.isStopped()) {
      return;
    }
    try {
      if (unreadable.contains(kept.newest()) && !kept.suspect().exists()) {
        kept.suspect().keepNewest(); // The node has stopped before the rebuild could keep it.
      }
      for (long instance : kept.instances()) {
        if (unreadable.contains(instance)) {
          kept.delete(instance);
        }
      }
      kept.markers().noteUnreadable(UnreadableCheckpoints.NONE);
    } catch (IOException failed) {
      log.warn(
          "Group {}: it takes no checkpoint until the next start, because an unreadable one cannot"
              + " be deleted.",
          kept.label(),
          failed);
    }
    context.progressed().run();
  }

  /** Whether the group verifies or loads a received checkpoint. Thread: any. */
  public boolean isBusy() {
    return progress.loading().contains(kept.group());
  }

  /** Records on disk that another node holds a different value than this node has executed. */
  public void noteDisagreement(long instance) {
    context
        .checkpointLoop()
        .execute(() -> {
          try {
            kept.markers().noteDisagreement(instance);
          } catch (IOException failed) {
            log.warn("Group {}: the disagreement cannot be recorded.", kept.label(), failed);
          }
        });
  }
}
