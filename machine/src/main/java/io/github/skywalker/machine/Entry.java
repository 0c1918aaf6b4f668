package io.github.skywalker.machine;

import io.github.skywalker.api.RequestId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One proposal of a user, as it is sent and stored.
 *
 * @param node the origin: the id of the node that proposed the entry
 * @param sequence the sequence number. The entries of one origin and boot count have the numbers 1,
 *     2, 3, … without a gap.
 * @param machine the id of the state machine, {@link #TOMBSTONE}, {@link #TIME_RESET}, {@link
 *     #SESSION}, {@link #RUN}, {@link #RAISE_VERSIONS}, {@link #FEED} or {@link #SKIP}
 * @param fence the version of the mastership that must still hold when the entry is executed; 0 for
 *     none
 * @param bytes the array with the payload; may be shared, and is never changed
 * @param offset the index of the payload's first byte in {@code bytes}
 * @param request the id of the client's request; null if it has none (Rule E8)
 */
public record Entry(
    int node,
    int boot,
    long sequence,
    int machine,
    long fence,
    byte[] bytes,
    int offset,
    int length,
    @Nullable RequestId request,
    EntryChecks checks) {

  /** Creates an entry without a request id and checks. */
  public Entry(
      int node,
      int boot,
      long sequence,
      int machine,
      long fence,
      byte[] bytes,
      int offset,
      int length) {
    this(node, boot, sequence, machine, fence, bytes, offset, length, null, EntryChecks.NONE);
  }

  /**
   * The machine id of a tombstone. No machine executes a tombstone. It only uses up its sequence
   * number, so that the next entry of the origin can be executed.
   */
  public static final int TOMBSTONE = 0;

  /**
   * The id of the built-in machine that resets the time of the group. The payload is the new {@link
   * Timestamp}. Rule T1.
   */
  public static final int TIME_RESET = 1;

  /** The id of an entry whose payload is a {@link SessionStep}. Rule E10. */
  public static final int SESSION = 2;

  /** The id of an entry whose payload is a {@link VersionRaise}. Rule U2. */
  public static final int RAISE_VERSIONS = 3;

  /** The id of an entry that concerns messages or consumers: {@link FeedEntries}. */
  public static final int FEED = 4;

  /** The id of an entry with consecutive proposals of a session: {@link RunEntry}. */
  public static final int RUN = 5;

  /** The id of an entry whose payload is a {@link Skip}. Rule K3. */
  public static final int SKIP = 8;

  /**
   * The id of an entry that names the right state in a dispute. No machine executes it. The first 8
   * bytes of its payload are the last instance that its call has seen. Rule H9.
   */
  public static final int DECISION = 9;

  private static final byte[] NOTHING = new byte[0];

  /** Returns a tombstone. It replaces a cancelled proposal that has the same sequence number. */
  public static Entry tombstone(int node, int boot, long sequence) {
    return new Entry(node, boot, sequence, TOMBSTONE, 0, NOTHING, 0, 0);
  }

  /** Returns the id of the machine that the entry is for, also if it belongs to a session. */
  public int targetMachine() {
    if (machine == FEED) {
      return length < Integer.BYTES ? TOMBSTONE : payload().getInt();
    }
    return isOfSession() ? SessionStep.machineOf(this) : machine;
  }

  /** Returns whether the payload begins with a {@link SessionStep}. */
  boolean isOfSession() {
    return machine == SESSION || machine == RUN;
  }

  public boolean isTombstone() {
    return machine == TOMBSTONE;
  }

  /**
   * Returns how many bytes the entry takes in a value. Entries with the same origin also share a
   * header of at most 24 bytes, which is not included.
   */
  public int bytesInValue() {
    return ValueCodec.size(this);
  }

  /**
   * Returns whether the payloads are equal. Does not compare bytes if both entries use the same
   * part of one array.
   */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  public boolean hasPayloadOf(Entry other) {
    if (length != other.length) {
      return false;
    }
    return (bytes == other.bytes && offset == other.offset)
        || Arrays.equals(
            bytes, offset, offset + length, other.bytes, other.offset, other.offset + length);
  }

  /** Returns the payload as a read-only view of the shared array. */
  public ByteBuffer payload() {
    return ByteBuffer.wrap(bytes, offset, length).slice().asReadOnlyBuffer();
  }

  /** Returns this entry with a copy of its payload, which begins at an offset in an array. */
  Entry copiedTo(byte[] array, int at) {
    return new Entry(node, boot, sequence, machine, fence, array, at, length, request, checks);
  }

  Entry withRequest(RequestId id) {
    return new Entry(node, boot, sequence, machine, fence, bytes, offset, length, id, checks);
  }

  /** Returns this entry as the command of a machine, with a part of its array as the payload. */
  Entry forMachine(int target, int at, int size) {
    return new Entry(node, boot, sequence, target, fence, bytes, at, size, request, checks);
  }

  /** Returns this step of the feed as a command of its machine. */
  Entry withCommand(byte[] command) {
    int target = targetMachine();
    return new Entry(node, boot, sequence, target, 0, command, 0, command.length, null, checks);
  }
}
