package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.GroupImage;
import java.util.OptionalInt;
import java.util.Set;

/** The group for which a checkpoint is fetched from another node. Thread: any. */
public interface CheckpointReceiver {

  /** The id of the group. */
  int id();

  /** Returns whether a checkpoint of this instance would advance or repair the replica. */
  boolean needs(long instance);

  /** Returns whether the replica has asked for a state, because no log can help it. */
  boolean wantsState();

  long chosenUpTo();

  /** Returns the running peers that have reported a later instance than {@link #chosenUpTo}. */
  Set<Integer> peersAhead();

  /** Returns whether the state of a peer may replace that of the replica now. Rules H8, K2. */
  boolean accepts(int peer);

  /** Returns false if a decision has named another state than that of a checkpoint. Rule H10. */
  boolean mayBeRight(long instance, int checksum);

  /** Called before a complete checkpoint becomes durable, which {@link #accepts} can still stop. */
  void completed(int peer);

  /** The membership that the group was founded with; without members if it is not known yet. */
  Membership founding();

  /**
   * Called when a peer has deleted the instances that this node asked for, and offers a checkpoint
   * instead.
   *
   * @return whether the group may load a checkpoint now
   */
  boolean offered(int peer);

  /** Called when a peer has only the checksum of the value that this node asked for. Rule V1. */
  void compare(int peer, long instance, int checksum);

  /**
   * Returns false if the checkpoint of a peer cannot follow from the values of this node.
   *
   * @param lastChecksum see {@link LastValueMark}
   */
  boolean admits(int peer, GroupImage image, OptionalInt lastChecksum);

  /** Called if the disk has room for a checkpoint only after the present state is deleted. */
  void fitsOnlyInPlace(GroupImage image, long bytes);

  /**
   * Replaces the executed state by a checkpoint that was received completely.
   *
   * @param checksum that of its manifest
   * @param lastChecksum see {@link LastValueMark}
   */
  void install(int peer, GroupImage image, int checksum, OptionalInt lastChecksum);
}
