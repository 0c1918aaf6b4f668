package io.github.skywalker.paxos.group;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.paxos.group.checkpoint.CheckpointReceiver;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.life.Decision;
import io.github.skywalker.paxos.protocol.life.LifeEvent;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Passes the checkpoints that other nodes offer or send to the core and the life of a replica.
 * Thread: any.
 *
 * @param core steps the core on the group loop
 * @param hasReplayed whether the machines have executed the log that the replica had at its start
 * @param predecessor see {@link CatalogFacts#predecessorOf}
 */
record FetchingGroup(
    int id,
    Supplier<GroupView> view,
    Consumer<Event> core,
    LifeLoop life,
    BooleanSupplier hasReplayed,
    Grants grants,
    PeerFacts peers,
    IntSupplier predecessor)
    implements CheckpointReceiver {

  @Override
  public boolean needs(long instance) {
    return instance > view.get().chosenUpTo() || repairs(instance);
  }

  @Override
  public boolean wantsState() {
    return life.view().wantedInstance() > 0;
  }

  @Override
  public long chosenUpTo() {
    return view.get().chosenUpTo();
  }

  @Override
  public Set<Integer> peersAhead() {
    GroupView present = view.get();
    Set<Integer> ahead = new TreeSet<>();
    present
        .peers()
        .forEach(
            (peer, upTo) -> {
              if (upTo > present.chosenUpTo() && peers.isUp(peer)) {
                ahead.add(peer);
              }
            });
    return ahead;
  }

  @Override
  public boolean accepts(int peer) {
    boolean isEmpty = view.get().chosenUpTo() == 0;
    return life.view().acceptsStateOf(peer, peer == predecessor.getAsInt(), isEmpty)
        && hasReplayed.getAsBoolean();
  }

  @Override
  public Decision decision() {
    return life.view().dispute().decision();
  }

  @Override
  public void completed(int peer) {
    if (decision().round() > 0) {
      life.stepAtOnce(new LifeEvent.StateComplete(peer));
    }
  }

  private boolean repairs(long instance) {
    long wanted = life.view().wantedInstance();
    return wanted > 0 && instance >= wanted && view.get().disagreement() == null;
  }

  @Override
  public Membership founding() {
    return view.get().founding();
  }

  @Override
  public void install(int peer, GroupImage image, OptionalInt lastChecksum) {
    core.accept(new Event.Install(peer, image, lastChecksum));
    life.post(new LifeEvent.StateReceived(image.instance()));
  }

  @Override
  public void compare(int peer, long instance, int checksum) {
    core.accept(new Event.PeerChecksum(peer, instance, checksum));
  }

  @Override
  public boolean admits(int peer, GroupImage image, OptionalInt lastChecksum) {
    if (repairs(image.instance()) && image.instance() <= view.get().chosenUpTo()) {
      lastChecksum.ifPresent(last -> compare(peer, image.instance(), last));
    }
    boolean contradicts = view.get().isContradictedBy(image);
    if (contradicts) {
      core.accept(new Event.Contradicted(peer));
    }
    return !contradicts;
  }

  @Override
  public boolean offered(int peer) {
    boolean disagrees = view.get().disagreement() != null;
    if (disagrees) {
      core.accept(new Event.Deleted(peer));
    }
    return !disagrees;
  }

  @Override
  public void fitsOnlyInPlace(GroupImage image, long bytes) {
    life.post(new LifeEvent.RoomLacked(bytes, grants.rolesOf(image.membership()).full()));
  }
}
