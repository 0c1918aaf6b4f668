package io.github.skywalker.paxos.runtime.codec;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.MalformedValueException;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.core.Write;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.LogRecord.Kind;
import io.github.skywalker.util.ByteWriter;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.SmallLists;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the log records of one group. There are two kinds, each with a head and a
 * body:
 *
 * <ul>
 *   <li>A state record has the head: format, whether the group was removed, hint, promised ballot.
 *       The body is the founding membership.
 *   <li>A value record has the head: format, whether the value is known to be chosen, hint, ballot.
 *       The body is the value.
 * </ul>
 *
 * <p>The hint is the instance up to which all instances were known to be chosen (Rule D6).
 *
 * <p>After the ballot, each head contains the other two fields of the {@link Stamp}, which bound
 * the votes in lost batches. The ballot in a value record is always the promised one, because a
 * vote raises the promise to its ballot.
 */
public record LogRecordCodec(int group, BuiltInState state) {

  /** The founding membership of a group whose members are not known yet. */
  public static final Membership NO_FOUNDERS = new Membership(0, new TreeSet<>());

  private static final byte FORMAT = 2;

  /** The earlier record format, whose heads end with the ballot. */
  private static final byte FORMAT_WITHOUT_STAMP = 1;

  private static final int HEAD_BYTES = 1 + 1 + 8 + 8 + 8 + 4 + 4 + 8 + 8;

  /** Marks a record whose highest voted instance is unknown. */
  public static final long UNKNOWN = Long.MAX_VALUE;

  /**
   * The state of the group and its log when a record was made.
   *
   * @param promised the promised ballot
   * @param votedUpTo the highest instance for which the group had voted; {@link #UNKNOWN} if votes
   *     may be lost
   * @param madeAfter the newest batch of the log at that time
   */
  public record Stamp(Ballot promised, long votedUpTo, long madeAfter) {}

  private static final Stamp NO_STAMP = new Stamp(Ballot.ZERO, UNKNOWN, 0);

  /**
   * Encodes the writes of one step, in their order.
   *
   * @param after the state after the step
   */
  public List<LogRecord> of(List<Write> writes, Stamp after) {
    List<LogRecord> records = List.of();
    for (int i = 0; i < writes.size(); i++) {
      Write write = writes.get(i);
      records =
          SmallLists.grown(
              records, recordOf(write, after.promised, after.votedUpTo, after.madeAfter));
      if (write instanceof Write.Promised promise && promise.dropped()) {
        records =
            SmallLists.grown(
                records, new LogRecord(group, Kind.DROP, 0, LogRecord.EMPTY, LogRecord.EMPTY));
      }
    }
    return records;
  }

  private LogRecord recordOf(Write write, Ballot promised, long votedUpTo, long madeAfter) {
    if (write instanceof Write.Accepted vote) {
      byte[] head = head(false, vote.hint(), vote.ballot(), votedUpTo, madeAfter);
      return new LogRecord(group, Kind.VALUE, vote.instance(), head, vote.value().bytes());
    } else if (write instanceof Write.Chosen chosen) {
      byte[] head = head(true, chosen.hint(), promised, votedUpTo, madeAfter);
      return new LogRecord(group, Kind.VALUE, chosen.instance(), head, chosen.value().bytes());
    } else if (write instanceof Write.Promised promise) {
      byte[] head = head(promise.dropped(), promise.hint(), promise.ballot(), votedUpTo, madeAfter);
      return new LogRecord(group, Kind.STATE, 0, head, write(state.founding()));
    }
    long upTo = ((Write.Covered) write).instance();
    return new LogRecord(group, Kind.CLEAN, upTo, LogRecord.EMPTY, LogRecord.EMPTY);
  }

  @NotInlined
  private static byte[] head(
      boolean flag, long hint, Ballot ballot, long votedUpTo, long madeAfter) {
    byte[] head = new byte[HEAD_BYTES];
    ByteWriter out = new ByteWriter(head);
    out.put(FORMAT);
    out.put((byte) (flag ? 1 : 0));
    out.putLong(hint);
    out.putLong(ballot.epoch());
    out.putLong(ballot.round());
    out.putInt(ballot.node());
    out.putInt(ballot.boot());
    out.putLong(votedUpTo);
    out.putLong(madeAfter);
    return head;
  }

  private static byte[] write(Membership founding) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      GroupImage.writeMembers(out, founding);
    } catch (IOException impossible) {
      throw new AssertionError("Writing to memory failed", impossible);
    }
    return bytes.toByteArray();
  }

  /**
   * Returns the state record that marks a group as removed while it is not open.
   *
   * @param state its present state record; null if it has none
   * @param last the highest instance in its log
   */
  public static LogRecord dropped(int group, @Nullable LogRecord state, long last)
      throws IOException {
    State before = state == null ? new State(true, 0, NO_STAMP, NO_FOUNDERS) : readState(state);
    LogRecordCodec codec = new LogRecordCodec(group, new BuiltInState(before.founding()));
    return codec
        .of(
            List.of(new Write.Promised(before.promised(), true, Math.max(before.hint(), last))),
            before.stamp())
        .get(0);
  }

  /** A decoded state record. */
  public record State(boolean dropped, long hint, Stamp stamp, Membership founding) {
    public Ballot promised() {
      return stamp.promised();
    }
  }

  /** A decoded value record. */
  public record Held(boolean chosen, long hint, Stamp stamp, Value value) {

    /** The ballot of the vote, if the value was not known to be chosen. */
    public Ballot ballot() {
      return stamp.promised();
    }

    /** The instance up to which all instances are known to be chosen, by this record. */
    public long knownChosen(long instance) {
      return chosen ? instance : hint;
    }
  }

  /** Decodes a state record. */
  public static State readState(LogRecord record) throws IOException {
    ByteBuffer head = checked(record);
    try {
      boolean dropped = head.get() != 0;
      DataInputStream body = new DataInputStream(new ByteArrayInputStream(record.body()));
      return new State(dropped, head.getLong(), readStamp(head), GroupImage.readMembers(body, 0));
    } catch (BufferUnderflowException | IllegalArgumentException malformed) {
      throw unreadable(record, malformed);
    }
  }

  /** Returns {@link State#dropped} of a state record, without decoding its members. */
  public static boolean isDropped(LogRecord state) throws IOException {
    try {
      return checked(state).get() != 0;
    } catch (BufferUnderflowException malformed) {
      throw unreadable(state, malformed);
    }
  }

  /** Decodes a value record. */
  public static Held readHeld(LogRecord record) throws IOException {
    ByteBuffer head = checked(record);
    try {
      boolean chosen = head.get() != 0;
      long hint = head.getLong();
      return new Held(chosen, hint, readStamp(head), Value.decode(record.body()));
    } catch (BufferUnderflowException | MalformedValueException malformed) {
      throw unreadable(record, malformed);
    }
  }

  private static ByteBuffer checked(LogRecord record) throws IOException {
    ByteBuffer head = ByteBuffer.wrap(record.head());
    byte format = head.hasRemaining() ? head.get() : 0;
    if (format != FORMAT && format != FORMAT_WITHOUT_STAMP) {
      throw new IOException(
          String.format(
              "The log contains a record of format %s for group %s, instance %s; this version"
                  + " reads formats up to %s. Use the version that has written it, or a newer one",
              format, record.group(), record.instance(), FORMAT));
    }
    return head;
  }

  private static IOException unreadable(LogRecord record, Exception why) {
    return new IOException(
        "The log contains a malformed record of group "
            + record.group()
            + ", instance "
            + record.instance(),
        why);
  }

  private static Stamp readStamp(ByteBuffer in) {
    Ballot promised = new Ballot(in.getLong(), in.getLong(), in.getInt(), in.getInt());
    return in.get(0) == FORMAT_WITHOUT_STAMP
        ? new Stamp(promised, UNKNOWN, 0)
        : new Stamp(promised, in.getLong(), in.getLong());
  }
}
