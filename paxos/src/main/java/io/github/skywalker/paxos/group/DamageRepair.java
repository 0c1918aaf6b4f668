package io.github.skywalker.paxos.group;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.GroupReport.Phase;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.core.Event;
import io.github.skywalker.paxos.peers.Participation;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.proto.CheckpointWanted;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.ImmutableFileScan;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a replica whose machines and checkpoints share a damaged file. It stops the machines,
 * fetches a checkpoint of another member, and makes the machines load it. The replica votes all the
 * time, and deletes nothing before that checkpoint is durable. Rule C12.
 *
 * <p>Thread: group loop, unless a method says otherwise.
 */
public final class DamageRepair {

  /** A member is asked again after this many retry periods. */
  private static final int RETRY_PERIODS = 5;

  /** The requests to one member before the next one is asked. Each may write a checkpoint. */
  private static final int REQUESTS_PER_MEMBER = 8;

  private static final Logger log = LoggerFactory.getLogger(DamageRepair.class);

  private final GroupContext context;
  private final NodeServices services;
  private final Group group;
  private final @Nullable GroupCheckpoints kept;

  /** The least instance of the checkpoint that is awaited; 0 if none is. Thread: any. */
  private volatile long wanted;

  private volatile @Nullable String warning;

  DamageRepair(
      GroupContext context, NodeServices services, Group group, @Nullable GroupCheckpoints kept) {
    this.context = context;
    this.services = services;
    this.group = group;
    this.kept = kept;
  }

  /** Returns a new scan; empty if there are no files to verify now. Thread: any. */
  public Optional<ImmutableFileScan> scan() {
    return kept != null && kept.hasImmutableFiles() && isScanned()
        ? Optional.of(new ImmutableFileScan(kept))
        : Optional.empty();
  }

  /** Returns false if a scan is useless, because the machines have stopped. Thread: any. */
  public boolean isScanned() {
    return isRunning() && group.machineStop().reason() == null;
  }

  /** Describes the last damage that could not be repaired; null if there is none. Thread: any. */
  @Nullable String warning() {
    return warning;
  }

  private boolean isRunning() {
    return group.view().phase() != Phase.HALTED
        && group.view().participation() != Participation.ENDED;
  }

  /** Begins a repair, if one is possible. Thread: any. */
  public void found(ImmutableFileScan.Damage damage) {
    context
        .loop()
        .execute(
            () -> {
              if (isRunning()
                  && isPossible(group.view().membership(), damage)
                  && stop(damage.problem())) {
                onDisk(place -> place.noteDamage(damage.file()), this::begin);
              }
            });
  }

  /** Stops the machines if an earlier process has begun a repair. Thread: the opening one. */
  void opening() {
    if (kept != null && kept.isDamaged()) {
      var unused = stop("a file was found damaged before the last start");
    }
  }

  /**
   * Prepares a repair, if one is possible, because the checkpoint of the start has a damaged file.
   * Thread: the opening one.
   *
   * @return whether the replica may start from the checkpoint, because no machine will load it
   */
  boolean foundAtStart(GroupImage image, ImmutableFileScan.Damage damage) throws IOException {
    if (group.machineStop().isDamaged()) {
      return true;
    }
    if (!isPossible(image.membership(), damage) || !stop(damage.problem())) {
      return false;
    }
    requireNonNull(kept).noteDamage(damage.file());
    return true;
  }

  /** Begins the repair that the opening has prepared. Thread: the opening one. */
  void opened() {
    if (kept != null && kept.isDamaged()) {
      context.loop().execute(this::begin);
    }
  }

  private boolean isPossible(Membership membership, ImmutableFileScan.Damage damage) {
    boolean isAlone = others(membership).isEmpty();
    if (!isAlone && group.machineStop().canWait()) {
      warning = null;
      return true;
    }
    String text =
        damage.problem()
            + ". The state and the checkpoints of this replica share the file. "
            + (isAlone
                ? "No other member can repair it. Restore a backup"
                : "Finalize the upgrade, so that another member repairs it, or replace this node");
    warning = text;
    log.error("Group {}: {}.", group.id(), text);
    return false;
  }

  /** Returns false if the machines have stopped for another cause. */
  private boolean stop(String problem) {
    String reason = problem + ". The machines wait for a checkpoint of another member";
    boolean hasStopped = group.machineStop().stopForDamage(reason);
    log.error(
        "Group {} on node {}: {}. Check the disk.",
        group.id(),
        context.node(),
        hasStopped ? reason : problem);
    return hasStopped;
  }

  private List<Integer> others(Membership membership) {
    return membership.members().stream()
        .map(Member::nodeId)
        .filter(node -> node != context.node() && !services.peers().grants().isWitness(node))
        .toList();
  }

  /** Asks for a checkpoint with all that the machines have executed, so that they never go back. */
  private void begin() {
    long executed = Math.max(group.view().chosenUpTo(), group.applier().heldUpTo());
    wanted = Math.max(1, Math.max(executed, requireNonNull(kept).newest()));
    ask(wanted, 0);
  }

  private void ask(long instance, int attempt) {
    if (wanted != instance || !isRunning()) {
      return;
    }
    List<Integer> members = others(group.view().membership());
    if (!members.isEmpty() && !checkpointing().fetching().isArriving()) {
      services
          .peers()
          .network()
          .send(
              members.get(attempt / REQUESTS_PER_MEMBER % members.size()),
              Network.Lane.PROMPT,
              Envelope.newBuilder()
                  .setGroup(group.id())
                  .setCheckpointWanted(CheckpointWanted.newBuilder().setInstance(instance))
                  .build());
    }
    long pause = RETRY_PERIODS * context.options().retryPeriod().toNanos();
    context.loop().at(context.clock().nanos() + pause, () -> ask(instance, attempt + 1));
  }

  /** Answers the request of a damaged or full member. Thread: the loop for transfers. */
  public void serve(int node, long instance) {
    if (instance > 0) {
      checkpointing().sending().offer(node, instance);
      context.loop().execute(() -> checkpointing().checkpoints().takeFrom(instance));
    }
  }

  /** Returns whether a checkpoint of this instance would repair the replica. Thread: any. */
  boolean needs(long instance) {
    long least = wanted;
    return least > 0 && instance >= least && group.view().dispute() == null;
  }

  /** Called when a checkpoint of another node is durable. Thread: any. */
  void received(long instance) {
    if (wanted == 0) {
      return;
    }
    context
        .loop()
        .execute(
            () -> {
              if (wanted > 0 && instance >= wanted && isRunning()) {
                wanted = 0;
                onDisk(place -> replace(place, instance), this::reload);
              }
            });
  }

  /** After a crash in between, the repair begins again, or Rule C6 completes it. */
  private static void replace(GroupCheckpoints place, long instance) throws IOException {
    place.noteLoading(instance);
    place.keep(0, each -> each >= instance);
    place.forgetDamage();
  }

  private void reload() {
    if (!isRunning() || !group.machineStop().isDamaged()) {
      return;
    }
    Object stop = requireNonNull(group.machineStop().identity());
    var unused =
        group
            .renewal()
            .reload(group.outcomes().options())
            .thenRunAsync(() -> reloaded(stop), context.loop());
  }

  private void reloaded(Object stop) {
    Object present = group.machineStop().identity();
    if (present == null) {
      log.warn("Group {}: the damaged state is replaced on node {}.", group.id(), context.node());
    } else if (!present.equals(stop)) {
      reload(); // A further checkpoint has stopped the machines again.
    }
  }

  private GroupCheckpointing checkpointing() {
    return requireNonNull(group.checkpointing());
  }

  private interface DiskStep {
    void run(GroupCheckpoints place) throws IOException;
  }

  /** Runs a step on the checkpoint loop, and then a task on the group loop. */
  private void onDisk(DiskStep step, Runnable then) {
    context
        .checkpointLoop()
        .execute(
            () -> {
              try {
                if (isRunning()) { // The files of a closed group may belong to a new replica.
                  step.run(requireNonNull(kept));
                  context.loop().execute(then);
                }
              } catch (IOException failed) {
                group.groupLoop().post(new Event.Halt("its repair cannot be stored: " + failed));
              }
            });
  }
}
