package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.status.ReplicaStatus;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.storage.LogStore;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;

/**
 * Passes the checkpoints that other nodes offer or send to the core and the life of a replica.
 * Thread: any.
 *
 * @param predecessor returns the closing node whose place this replica takes, or 0. Rule H15.
 * @param core steps the core on the group loop
 */
public record CheckpointReceiver(
    GroupContext context,
    ReplicaStatus status,
    LifeLoop life,
    Applier applier,
    LogStore log,
    Grants grants,
    IntPredicate isUp,
    IntSupplier predecessor,
    Consumer<Event> core) {

  int id() {
    return context.options().id();
  }

  /** Returns whether a checkpoint of this instance would advance or repair the replica. */
  boolean needs(long instance) {
    return instance > status.view().chosenUpTo() || repairs(instance);
  }

  /** Returns whether the replica has asked for a state, because no log can help it. */
  boolean wantsState() {
    return life.view().wantedInstance() > 0;
  }

  long chosenUpTo() {
    return status.view().chosenUpTo();
  }

  /** Returns the running peers that have reported a later instance than {@link #chosenUpTo}. */
  Set<Integer> peersAhead() {
    GroupView present = status.view();
    Set<Integer> ahead = new TreeSet<>();
    present
        .peers()
        .forEach((peer, upTo) -> {
          if (upTo > present.chosenUpTo() && isUp.test(peer)) {
            ahead.add(peer);
          }
        });
    return ahead;
  }

  /** Returns whether the state of a peer may replace that of the replica now. Rules H8, K2. */
  boolean accepts(int peer) {
    if (isRescuedBy(peer)) {
      return true;
    }
    boolean isEmpty = status.view().chosenUpTo() == 0;
    return life.view().acceptsState(peer == predecessor.getAsInt(), isEmpty) && hasReplayed();
  }

  /** Returns whether the replica takes any state of a peer, so that it can vote. Rule H24. */
  boolean isRescuedBy(int peer) {
    LifeView now = life.view();
    return now.rescue().takesFrom(peer, chosenUpTo()) && !now.isPinned();
  }

  /**
   * A checkpoint must not take the machines past a command of their own log at which they throw. On
   * a full disk, they may be unable to execute that log. Rule K2.
   */
  private boolean hasReplayed() {
    return applier.appliedUpTo() >= life.view().replayUpTo()
        || life.view().isRebuilding()
        || log.isDiskNearlyFull();
  }

  /** Returns false if a decision has named another state than that of a checkpoint. Rule H10. */
  boolean mayBeRight(int peer, long instance, int checksum) {
    return isRescuedBy(peer) || life.view().admits(instance, checksum);
  }

  /** Called before a complete checkpoint becomes durable, which {@link #accepts} can still stop. */
  void completed(int peer) {
    if (life.view().dispute().isOverruled()) {
      life.stepAtOnce(on -> on.stateComplete(peer));
    }
  }

  private boolean repairs(long instance) {
    long wanted = life.view().wantedInstance();
    return wanted > 0 && instance >= wanted && status.view().disagreement() == null;
  }

  /** The membership that the group was founded with; without members if it is not known yet. */
  Membership founding() {
    return status.view().founding();
  }

  /**
   * Replaces the executed state by a checkpoint that was received completely.
   *
   * @param checksum that of its manifest
   * @param lastChecksum see {@link LastValueMark}
   */
  void install(int peer, GroupImage image, int checksum, OptionalInt lastChecksum) {
    core.accept(new Event.Install(peer, image, lastChecksum));
    life.post(on -> on.stateReceived(image.instance(), checksum));
  }

  /** Called when a peer has only the checksum of the value that this node asked for. Rule V1. */
  void compare(int peer, long instance, int checksum) {
    core.accept(new Event.PeerChecksum(peer, instance, checksum));
  }

  /**
   * Returns false if the checkpoint of a peer cannot follow from the values of this node.
   *
   * @param lastChecksum see {@link LastValueMark}
   */
  boolean admits(int peer, GroupImage image, OptionalInt lastChecksum) {
    if (repairs(image.instance()) && image.instance() <= status.view().chosenUpTo()) {
      lastChecksum.ifPresent(last -> compare(peer, image.instance(), last));
    }
    boolean contradicts = status.view().isContradictedBy(image);
    if (contradicts) {
      core.accept(new Event.Contradicted(peer));
    }
    return !contradicts;
  }

  /**
   * Called when a peer has deleted the instances that this node asked for, and offers a checkpoint
   * instead.
   *
   * @return whether the group may load a checkpoint now
   */
  boolean offered(int peer) {
    boolean disagrees = status.view().disagreement() != null;
    if (disagrees) {
      core.accept(new Event.Deleted(peer));
    }
    return !disagrees;
  }

  /** Called if the disk has room for a checkpoint only after the present state is deleted. */
  void fitsOnlyInPlace(GroupImage image, long bytes) {
    List<Integer> full = grants.rolesOf(image.membership()).full();
    life.post(on -> on.roomLacked(bytes, full));
  }
}
