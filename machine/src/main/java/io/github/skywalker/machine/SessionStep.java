package io.github.skywalker.machine;

import java.nio.ByteBuffer;

/**
 * The header of an entry that belongs to a session. The value for the machine follows it. Rule E10.
 *
 * @param session the id of the session; to open one, a random number
 * @param sequence the number of the proposal in its session, from 1 on; 0 to open a session
 * @param answeredUpTo the sequence number up to which the sender has received the results; to open
 *     a session, its {@link #owner}
 * @param machine the machine that executes the value; {@link Entry#TOMBSTONE} if there is no value
 */
public record SessionStep(long session, long sequence, long answeredUpTo, int machine) {
  private static final int BYTES = 3 * Long.BYTES + Integer.BYTES;

  /** The header of an entry that is too short for one. No session has its sequence number. */
  private static final SessionStep INVALID = new SessionStep(0, -1, 0, Entry.TOMBSTONE);

  /** Returns the payload of an entry with this header. */
  public byte[] encode(ByteBuffer value) {
    return ByteBuffer.allocate(BYTES + value.remaining())
        .putLong(session)
        .putLong(sequence)
        .putLong(answeredUpTo)
        .putInt(machine)
        .put(value)
        .array();
  }

  static SessionStep of(Entry entry) {
    if (entry.length() < BYTES) {
      return INVALID;
    }
    ByteBuffer in = ByteBuffer.wrap(entry.bytes(), entry.offset(), BYTES);
    return new SessionStep(in.getLong(), in.getLong(), in.getLong(), in.getInt());
  }

  /** Returns the owner of the session that this step opens; see {@link SessionOwners}. */
  long owner() {
    return answeredUpTo;
  }

  /** Returns the entry that the machine executes. */
  Entry unwrap(Entry entry) {
    return new Entry(
        entry.node(),
        entry.boot(),
        entry.sequence(),
        machine,
        entry.fence(),
        entry.bytes(),
        entry.offset() + BYTES,
        entry.length() - BYTES,
        entry.request());
  }
}
