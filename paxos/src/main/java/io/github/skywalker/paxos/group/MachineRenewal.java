package io.github.skywalker.paxos.group;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.Applier.MachineSet;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.paxos.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.checkpoint.IntactCheckpoint;
import io.github.skywalker.paxos.checkpoint.StoredSkips;
import io.github.skywalker.paxos.peers.Participation;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.MachineLife;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.util.MemoryAlarm;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a running replica new machines in place of outdated ones. They load the newest checkpoint,
 * and execute the log after it. The replica votes all the time. If a step fails, it halts. Rule K4.
 * Machines with a damaged file take the same steps, and are not replaced (Rule C12).
 */
public final class MachineRenewal {
  private static final Logger log = LoggerFactory.getLogger(MachineRenewal.class);

  private final GroupContext context;
  private final NodeServices services;
  private final NodeResources resources;
  private final Group group;
  private final GroupCheckpoints kept;
  private final CheckpointScheduler checkpoints;
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  /** Whether the present machines are kept. Set before the first step. */
  private boolean isReload;

  MachineRenewal(GroupContext context, NodeServices services, Group group, GroupCheckpoints kept) {
    this.context = context;
    this.services = services;
    this.resources = services.resources();
    this.group = group;
    this.kept = kept;
    this.checkpoints = Objects.requireNonNull(group.checkpointing()).checkpoints();
  }

  /**
   * Closes the old machines, and starts new ones. Thread: any.
   *
   * @param options creates the machines and the listeners, on a thread that may block
   * @return completed when the new machines are in place, or the replica has halted
   */
  public CompletableFuture<Void> start(Callable<GroupOptions> options) {
    return group
        .shutdown()
        .replaceMachines(
            () -> {
              run(resources.loops().ofOpening(group.id()), () -> create(options.call()));
              return done;
            });
  }

  /**
   * Makes the present machines load the newest checkpoint. It must contain all values that they
   * have executed. Thread: any.
   *
   * @param options the options with the present machines and listeners
   * @return completed when the machines run, have stopped again, or the replica has halted
   */
  CompletableFuture<Void> reload(GroupOptions options) {
    isReload = true;
    return group
        .shutdown()
        .reloadMachines(
            () -> {
              run(resources.loops().ofOpening(group.id()), () -> prepare(options));
              return done;
            });
  }

  private void create(GroupOptions options) throws IOException {
    MachineLife life = resources.machines().of(options);
    CompletableFuture<Void> opening = life.beginOpening();
    var unused = done.thenRun(() -> opening.complete(null));
    group.shutdown().use(life);
    life.requireNew();
    prepare(options);
  }

  private void prepare(GroupOptions options) {
    MachineSet machines = group.applier().prepare(options.machines());
    run(context.loop(), () -> findCheckpoint(options, machines));
  }

  /** Thread: group loop. */
  private void findCheckpoint(GroupOptions options, MachineSet machines) {
    if (isReload && !group.machineStop().isDamaged()) {
      done.complete(null); // The replica has halted, or needs new machines because of a skip.
      return;
    }
    Object stop = Objects.requireNonNull(group.machineStop().identity());
    Skips skips = group.applier().skips();
    run(
        context.checkpointLoop(),
        () -> {
          StoredSkips.deleteOutdated(kept, skips);
          GroupImage image = IntactCheckpoint.find(group.id(), kept, instance -> true);
          if (image == null && isReload) {
            throw new IOException("the received checkpoint is damaged too");
          } else if (image == null && !machines.isEmpty()) {
            throw new IOException(
                "they have the state of the former ones, and there is no checkpoint to replace it."
                    + " GroupType.removed must delete the files of the machines");
          } else if (image == null) {
            kept.noteLoaded();
          }
          run(context.loop(), () -> restart(options, machines, stop, image));
        });
  }

  /** Thread: group loop. */
  private void restart(
      GroupOptions options, MachineSet machines, Object stop, @Nullable GroupImage image)
      throws IOException {
    if (group.view().participation() == Participation.ENDED) {
      done.complete(null);
      return;
    }
    if (!stop.equals(group.machineStop().identity())
        || (image != null && image.instance() > group.view().chosenUpTo())) {
      // A further skip, or a checkpoint of another node that is not installed yet.
      context
          .loop()
          .at(
              context.clock().nanos() + options.retryPeriod().toNanos(),
              () -> run(context.loop(), () -> findCheckpoint(options, machines)));
      return;
    }
    BuiltInState state = new BuiltInState(group.view().founding());
    if (image != null) {
      state.restore(image);
    }
    long first = state.executedUpTo() + 1;
    long last = group.view().chosenUpTo();
    long missing =
        Math.max(
            group.groupLoop().coveredUpTo(), resources.storage().log().cleanedUpTo(group.id()));
    if (first <= missing) {
      throw new IOException(
          "this node has no checkpoint without the command, and its log begins after instance "
              + missing);
    }
    log.info("Group {}: {} execute the instances {} to {}.", group.id(), subject(), first, last);
    services.peers().comparison().forget(group.id());
    Applier applier = group.applier();
    applier.restart(machines, () -> group.machineStop().resume(stop));
    // Not earlier: until then, the replica still appears to need new machines.
    applier.inOrder(() -> done.complete(null));
    if (image != null) {
      checkpoints.load(image.instance(), state.time(), false);
    }
    applier.replay(state, last);
    group.groupLoop().tellReadable();
    group.machineStop().forgetTold();
    group.outcomes().renewListeners(options);
    group.reads().resume(last);
  }

  private String subject() {
    return isReload ? "repaired machines" : "new machines";
  }

  private interface Step {
    void run() throws Exception;
  }

  private void run(Executor loop, Step step) {
    loop.execute(
        () -> {
          try {
            step.run();
          } catch (Exception | Error failed) {
            MemoryAlarm.check(failed);
            log.error("Group {}: the {} cannot be started.", group.id(), subject(), failed);
            context.loop().execute(() -> halt(failed));
          }
        });
  }

  private void halt(Throwable why) {
    String cause = isReload ? "a file is damaged" : "a command is skipped";
    group.machineStop().halt(cause + ", and " + subject() + " cannot be started: " + why);
    done.complete(null);
  }
}
