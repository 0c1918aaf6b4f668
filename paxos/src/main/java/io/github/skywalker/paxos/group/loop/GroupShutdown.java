package io.github.skywalker.paxos.group.loop;

import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.group.digest.StateComparison;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.runtime.Lanes;
import io.github.skywalker.paxos.runtime.MachineLife;
import io.github.skywalker.storage.checkpoint.CheckedFile;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a group on this node: halts, stops or removes it, and answers the requests that wait.
 *
 * <p>Thread: any.
 */
public final class GroupShutdown {
  private static final Logger log = LoggerFactory.getLogger(GroupShutdown.class);

  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private final ReplicaParts parts;
  private final GroupLoop groupLoop;
  private final Runnable endChanges;
  private final Applier applier;
  private final @Nullable GroupCheckpointing checkpointing;
  private final RunLoop loop;
  private final MachineResults results;
  private final StateComparison comparison;
  private final @Nullable GroupCheckpoints files;
  private final Lanes.Lane lane;
  private volatile MachineLife life;

  /** Whether the node closes, so that its next start opens the group again. */
  private volatile boolean opensAgain;

  /** Completes when the last replacement of the machines has ended. Guarded by this object. */
  private CompletableFuture<Void> replacement = DONE;

  /** Guarded by this object. */
  private boolean isEnding;

  public GroupShutdown(
      ReplicaParts parts,
      GroupLoop groupLoop,
      Runnable endChanges,
      MachineResults results,
      @Nullable GroupCheckpoints files,
      Lanes.Lane lane,
      MachineLife life) {
    this.parts = parts;
    this.groupLoop = groupLoop;
    this.endChanges = endChanges;
    this.applier = parts.applier();
    this.checkpointing = parts.checkpointing();
    this.loop = parts.context().loop();
    this.results = results;
    this.comparison = parts.services().peers().comparison();
    this.files = files;
    this.lane = lane;
    this.life = life;
    life.use(this::stopMachines);
  }

  /** Whether the files of the group are deleted, or may belong to a later replica. */
  public synchronized boolean isRemoved() {
    return isEnding;
  }

  /**
   * Halts the group because its node must not take part any more. The node has already logged the
   * reason.
   */
  public void leave(String why) {
    loop.execute(() -> {
      results.noteNodeLeaves();
      groupLoop.step(new Event.Halt(why));
    });
  }

  /** Releases the ballot, and answers all requests that wait. */
  public CompletableFuture<Void> stop() {
    opensAgain = true;
    return stop("the node was closed");
  }

  /**
   * Stops the group on a node that keeps running.
   *
   * @return completed when its checkpoints no longer change, and its machines are closed
   */
  public CompletableFuture<Void> close(String why) {
    return stop(why)
        .thenCompose(stopped -> {
          parts.announce().run();
          return endMachines();
        })
        .thenRun(applier.feed()::close)
        .thenRun(() -> comparison.forget(parts.id()));
  }

  private CompletableFuture<Void> stop(String why) {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    Runnable then = () -> stopped.complete(null);
    loop.execute(() -> {
      groupLoop.takeProposals();
      groupLoop.step(new Event.Stop(needsHint()));
      endRequests(why);
      if (checkpointing == null) {
        then.run();
      } else {
        checkpointing.checkpoints().end(then);
      }
    });
    return stopped;
  }

  /**
   * Returns whether the next start must know all values that are known to be chosen now. Without
   * the hint, it would delete the log below a checkpoint of the last instances (Rule C4), and ask
   * for these instances although the other members may have deleted them, as a witness does. It
   * would also write these values again, for which a nearly full disk has no room. The log must
   * also be able to replace a checkpoint that turns out to be unreadable. Rules C13, C27, W3.
   *
   * <p>A group that was not started writes nothing: its promise may be unreadable.
   */
  private boolean needsHint() {
    return parts.life().view().hasStarted()
        && checkpointing != null
        && (checkpointing.checkpoints().space().linksMuch()
            || parts.log().storedUpTo() < checkpointing.checkpoints().newest()
            || (parts.log().storedUpTo() < parts.view().chosenUpTo()
                && (parts.roles().hasWitness()
                    || checkpointing.checkpoints().space().isDiskNearlyFull())));
  }

  /**
   * Closes the machines, which have stopped, while the group runs on. The group does not end during
   * the replacement.
   *
   * @param replace starts when the machines are closed; calls {@link #use}. Must not fail.
   */
  public synchronized CompletableFuture<Void> replaceMachines(
      Supplier<CompletableFuture<Void>> replace) {
    if (!isEnding) {
      replacement =
          replacement.thenCompose(earlier -> endLife()).thenCompose(closed -> replace.get());
    }
    return replacement;
  }

  private CompletableFuture<Void> endLife() {
    life.use(() -> whenUnused(() -> {}));
    return life.end();
  }

  /**
   * Like {@link #replaceMachines}, but the machines stay open.
   *
   * @param reload starts when no call of the machines runs. Must not fail.
   */
  public synchronized CompletableFuture<Void> reloadMachines(
      Supplier<CompletableFuture<Void>> reload) {
    if (!isEnding) {
      replacement =
          replacement
              .thenCompose(earlier -> whenUnused(() -> {}))
              .thenCompose(free -> whileOpen(reload));
    }
    return replacement;
  }

  /** Runs a task that calls the machines, unless the node has begun to close them. */
  private CompletableFuture<Void> whileOpen(Supplier<CompletableFuture<Void>> task) {
    CompletableFuture<Void> opening = life.beginOpening();
    CompletableFuture<Void> done =
        life.isEnding() ? CompletableFuture.completedFuture(null) : task.get();
    return done.thenRun(() -> opening.complete(null));
  }

  /** Makes the end of the group close other machines. */
  public void use(MachineLife next) {
    life = next;
    next.use(this::stopMachines);
  }

  private CompletableFuture<Void> endMachines() {
    CompletableFuture<Void> last;
    synchronized (this) {
      isEnding = true;
      last = replacement;
    }
    return last.thenCompose(replaced -> life.end());
  }

  /**
   * Stops calling the machines after the values that wait in memory.
   *
   * @return completed when all calls have returned, and all snapshots and digests are closed
   */
  private CompletableFuture<Void> stopMachines() {
    applier.queue().abandon();
    return whenUnused(
            () -> {
              if (opensAgain && files != null) {
                keepForNextStart(files.markers().keptOutputs());
              }
              applier.close();
            })
        .thenRun(this::releaseResults);
  }

  private void releaseResults() {
    try {
      if (!opensAgain) {
        applier.pipeline().releaseResults();
      }
    } catch (UncheckedIOException unreadable) {
      log.warn(
          "Group {}: its outputs stay until newer ones displace them: {}",
          parts.context().groupLabel(),
          unreadable.toString());
    }
  }

  private void keepForNextStart(CheckedFile outputs) {
    try {
      applier.keepForNextStart(outputs);
    } catch (IOException | RuntimeException failed) {
      log.warn(
          "Group {}: its feed or its outputs cannot be written, so the next start may load a"
              + " checkpoint, and lack the outputs for repeated request ids: {}",
          parts.context().groupLabel(),
          failed.toString());
    }
  }

  private CompletableFuture<Void> whenUnused(Runnable lastTask) {
    CompletableFuture<Void> passed = new CompletableFuture<>();
    CompletableFuture<Void> free =
        passed
            .thenCompose(nothing -> lane.overtaken())
            .thenCompose(nothing -> applier.captures().allClosed());
    applier
        .queue()
        .inOrder(() -> {
          lastTask.run();
          passed.complete(null);
        });
    return free;
  }

  /** Like {@link #leave}, but also stops calling the machines at once. */
  public void leaveAtOnce(String why) {
    results.noteNodeLeaves();
    applier.close();
    leave(why);
  }

  /** Stops calling the machines, and does not wait for a call in progress. */
  public void abandonMachines() {
    results.noteStop();
    applier.queue().abandon();
    applier.close();
  }

  /**
   * Removes the group from this node.
   *
   * @return completed when the removal is on disk and the machines are closed
   */
  public CompletableFuture<Void> drop() {
    loop.execute(() -> {
      var _ = dropNow();
    });
    return removed();
  }

  /** The machines are also closed if the removal cannot be written. */
  private CompletableFuture<Void> removed() {
    return groupLoop
        .removal()
        .exceptionallyCompose(failed -> endMachines().thenCompose(closed -> groupLoop.removal()));
  }

  /** Like {@link #drop}, without a step of the replica in between. Thread: group loop. */
  public CompletableFuture<Void> dropNow() {
    groupLoop.takeProposals();
    groupLoop.drop(this::dropped);
    parts.announce().run();
    endRequests("the group was removed");
    if (checkpointing != null) {
      checkpointing.checkpoints().end(() -> {});
    }
    return removed();
  }

  /** Deletes the checkpoints of the group. Called when its removal is on disk. */
  private void dropped() {
    var _ =
        endMachines()
            .thenRun(() -> { // Until then, a machine may be loading a checkpoint.
              comparison.forget(parts.id());
              if (checkpointing != null) {
                loop.execute(checkpointing.checkpoints()::drop);
              }
              groupLoop.removal().complete(null);
            });
  }

  private void endRequests(String why) {
    results.noteStop();
    applier.queue().abandon();
    endChanges.run();
    parts.survey().end();
    parts.reads().end(Status.STOPPED, why);
  }
}
