package io.github.skywalker.paxos.group;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.paxos.group.checkpoint.CheckpointReceiver;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.status.ReplicaStatus;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.runtime.GroupContext;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Passes the checkpoints that other nodes offer or send to the core and the life of a replica.
 * Thread: any.
 *
 * @param core steps the core on the group loop
 */
record FetchingGroup(
    GroupContext context,
    NodeServices services,
    ReplicaStatus status,
    LifeLoop life,
    Applier applier,
    Consumer<Event> core)
    implements CheckpointReceiver {

  @Override
  public int id() {
    return context.options().id();
  }

  @Override
  public boolean needs(long instance) {
    return instance > status.view().chosenUpTo() || repairs(instance);
  }

  @Override
  public boolean wantsState() {
    return life.view().wantedInstance() > 0;
  }

  @Override
  public long chosenUpTo() {
    return status.view().chosenUpTo();
  }

  @Override
  public Set<Integer> peersAhead() {
    GroupView present = status.view();
    Set<Integer> ahead = new TreeSet<>();
    present
        .peers()
        .forEach((peer, upTo) -> {
          if (upTo > present.chosenUpTo() && services.peers().facts().isUp(peer)) {
            ahead.add(peer);
          }
        });
    return ahead;
  }

  @Override
  public boolean accepts(int peer) {
    boolean isEmpty = status.view().chosenUpTo() == 0;
    int predecessor = services.facts().predecessorOf(context.node(), id());
    return life.view().acceptsState(peer == predecessor, isEmpty) && hasReplayed();
  }

  /**
   * A checkpoint must not take the machines past a command of their own log at which they throw. On
   * a full disk, they may be unable to execute that log. Rule K2.
   */
  private boolean hasReplayed() {
    return applier.appliedUpTo() >= life.view().replayUpTo()
        || life.view().isRebuilding()
        || services.resources().storage().log().isDiskNearlyFull();
  }

  @Override
  public boolean mayBeRight(long instance, int checksum) {
    return life.view().admits(instance, checksum);
  }

  @Override
  public void completed(int peer) {
    if (life.view().dispute().isOverruled()) {
      life.stepAtOnce(on -> on.stateComplete(peer));
    }
  }

  private boolean repairs(long instance) {
    long wanted = life.view().wantedInstance();
    return wanted > 0 && instance >= wanted && status.view().disagreement() == null;
  }

  @Override
  public Membership founding() {
    return status.view().founding();
  }

  @Override
  public void install(int peer, GroupImage image, int checksum, OptionalInt lastChecksum) {
    core.accept(new Event.Install(peer, image, lastChecksum));
    life.post(on -> on.stateReceived(image.instance(), checksum));
  }

  @Override
  public void compare(int peer, long instance, int checksum) {
    core.accept(new Event.PeerChecksum(peer, instance, checksum));
  }

  @Override
  public boolean admits(int peer, GroupImage image, OptionalInt lastChecksum) {
    if (repairs(image.instance()) && image.instance() <= status.view().chosenUpTo()) {
      lastChecksum.ifPresent(last -> compare(peer, image.instance(), last));
    }
    boolean contradicts = status.view().isContradictedBy(image);
    if (contradicts) {
      core.accept(new Event.Contradicted(peer));
    }
    return !contradicts;
  }

  @Override
  public boolean offered(int peer) {
    boolean disagrees = status.view().disagreement() != null;
    if (disagrees) {
      core.accept(new Event.Deleted(peer));
    }
    return !disagrees;
  }

  @Override
  public void fitsOnlyInPlace(GroupImage image, long bytes) {
    List<Integer> full = services.peers().grants().rolesOf(image.membership()).full();
    life.post(on -> on.roomLacked(bytes, full));
  }
}
