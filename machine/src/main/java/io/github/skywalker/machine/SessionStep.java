package io.github.skywalker.machine;

import io.github.skywalker.util.ByteReader;
import io.github.skywalker.util.ByteWriter;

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
  static final int BYTES = 3 * Long.BYTES + Integer.BYTES;

  /** The header of an entry that is too short for one. No session has its sequence number. */
  private static final SessionStep INVALID = new SessionStep(0, -1, 0, Entry.TOMBSTONE);

  /** Returns the step that ends a session: it confirms a result that cannot exist. Rule E11. */
  public static SessionStep end(long session) {
    return new SessionStep(session, 1, Long.MAX_VALUE, Entry.TOMBSTONE);
  }

  /** Returns the payload of an entry with this header. The caller puts the value at its end. */
  public byte[] payload(int valueBytes) {
    byte[] payload = new byte[BYTES + valueBytes];
    ByteWriter out = new ByteWriter(payload);
    out.putLong(session);
    out.putLong(sequence);
    out.putLong(answeredUpTo);
    out.putInt(machine);
    return payload;
  }

  static SessionStep of(Entry entry) {
    if (entry.length() < BYTES) {
      return INVALID;
    }
    ByteReader in = new ByteReader(entry.bytes(), entry.offset());
    return new SessionStep(in.getLong(), in.getLong(), in.getLong(), in.getInt());
  }

  static int machineOf(Entry entry) {
    return entry.length() < BYTES
        ? INVALID.machine
        : new ByteReader(entry.bytes(), entry.offset() + BYTES - Integer.BYTES).getInt();
  }

  /** Returns the owner of the session that this step opens; see {@link SessionOwners}. */
  long owner() {
    return answeredUpTo;
  }
}
