package io.github.skywalker.paxos.group;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.paxos.checkpoint.CheckpointReceiver;
import io.github.skywalker.paxos.core.Event;
import java.util.OptionalInt;

/** Passes the checkpoints that other nodes offer or send to the replica of a group. Thread: any. */
record FetchingGroup(Group group) implements CheckpointReceiver {

  @Override
  public int id() {
    return group.id();
  }

  @Override
  public boolean needs(long instance) {
    return instance > group.view().chosenUpTo() || group.repair().needs(instance);
  }

  @Override
  public Membership founding() {
    return group.view().founding();
  }

  @Override
  public void install(int peer, GroupImage image, OptionalInt lastChecksum) {
    group.groupLoop().post(new Event.Install(peer, image, lastChecksum));
    group.repair().received(image.instance());
  }

  @Override
  public void compare(int peer, long instance, int checksum) {
    group.groupLoop().post(new Event.PeerChecksum(peer, instance, checksum));
  }

  @Override
  public boolean admits(int peer, GroupImage image, OptionalInt lastChecksum) {
    if (group.repair().needs(image.instance()) && image.instance() <= group.view().chosenUpTo()) {
      lastChecksum.ifPresent(last -> compare(peer, image.instance(), last));
    }
    boolean contradicts = group.view().isContradictedBy(image);
    if (contradicts) {
      group.groupLoop().post(new Event.Contradicted(peer));
    }
    return !contradicts;
  }

  @Override
  public boolean offered(int peer) {
    boolean disagrees = group.view().dispute() != null;
    if (disagrees) {
      group.groupLoop().post(new Event.Deleted(peer));
    }
    return !disagrees;
  }
}
