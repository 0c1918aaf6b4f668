package io.github.skywalker.examples.journey.keyspace;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;

/**
 * One attempt to move a range of slots to another group, as the source or the target records it.
 *
 * @param attempt rises with each attempt of the source
 * @param peer the target in the record of the source, and the source in the record of the target A
 *     group that only deletes the keys of some slots names itself.
 * @param firstId in the target, the first of the ids that are reserved for the arriving containers
 */
public record SlotMove(long attempt, int first, int last, int peer, Phase phase, long firstId) {

  /** The progress of an attempt. */
  public enum Phase {
    /** The source serves the slots, and copies their keys. */
    COPYING,
    /** The source refuses commands for the slots, and copies the last changes. */
    FROZEN,
    /** The target has all keys. It must keep them until it knows how the attempt has ended. */
    SEALED,
    /** The source has given up the slots for good. It still has to delete their keys. */
    RELEASED,
    /** The target owns the slots. */
    ADOPTED,
    /** The target has begun to delete the keys of a failed attempt. */
    DISCARDED
  }

  SlotMove in(Phase next) {
    return new SlotMove(attempt, first, last, peer, next, firstId);
  }

  boolean contains(int slot) {
    return first <= slot && slot <= last;
  }

  void writeTo(ByteArrayDataOutput out) {
    out.writeLong(attempt);
    out.writeShort(first);
    out.writeShort(last);
    out.writeShort(peer);
    out.writeUTF(phase.name());
    out.writeLong(firstId);
  }

  static SlotMove read(ByteArrayDataInput in) {
    return new SlotMove(
        in.readLong(),
        in.readShort(),
        in.readShort(),
        in.readShort(),
        Phase.valueOf(in.readUTF()),
        in.readLong());
  }
}
