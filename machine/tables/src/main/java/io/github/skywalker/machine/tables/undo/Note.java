package io.github.skywalker.machine.tables.undo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One fact in the history of a key. Later releases must read these bytes: a tag, and then the
 * fields in their order. An enum is its position in a byte, and an array or a text has its length
 * in four bytes, with -1 for null.
 */
@SuppressWarnings({"ArrayRecordComponent", "EnumOrdinal"}) // Never compared; the order is fixed.
public sealed interface Note {

  /** Returns the key under which the history has the {@link Call}s of a key. */
  static byte[] callsOf(byte[] key) {
    return Bytes.concat(new byte[] {'c'}, key);
  }

  /** Returns the key under which it has the other notes. */
  static byte[] changesOf(byte[] key) {
    return Bytes.concat(new byte[] {'r'}, key);
  }

  /** The cause of a {@link Call}. */
  enum Cause {
    COMMAND,
    MESSAGE,
    REPLY,
    TIMER,
    RESTORE
  }

  /**
   * A call of the machine.
   *
   * @param caller a client's address, or the other group of a message; may be empty
   * @param content the command, the stored key of the timer, or the text of the restore. Only its
   *     start if it is large.
   * @param size the size of the whole content
   * @param refusal null unless the call was refused
   * @param written the number of changed rows and timers, without the deleted ones
   * @param ranges the number of large ranges that it has deleted in addition
   */
  record Call(
      Cause cause,
      String caller,
      byte[] content,
      int size,
      @Nullable String refusal,
      int written,
      int deleted,
      int ranges)
      implements Note {}

  /**
   * The value of a stored row or timer before a change. The change may have been refused.
   *
   * @param value null if it did not exist
   * @param firstMillis readers saw the change from this time on, or from a later one up to {@code
   *     lastMillis}. The two differ only for deletions of overlapping ranges.
   */
  record Former(byte[] key, byte @Nullable [] value, long firstMillis, long lastMillis)
      implements Note {}

  /** The part that a key has in a {@link Message}. */
  enum Step {
    SENT,
    /** The key has got the reply to its message. */
    ANSWERED,
    RECEIVED
  }

  /** A message between the key and a group or shards. */
  record Message(Step step, String other, byte[] command) implements Note {}

  /** Returns at least the size of the note. */
  default int maxBytes() {
    return 32
        + switch (this) {
          case Call call ->
              3 * (call.caller.length() + (call.refusal == null ? 0 : call.refusal.length()))
                  + call.content.length;
          case Former former ->
              former.key.length + (former.value == null ? 0 : former.value.length);
          case Message message -> 3 * message.other.length() + message.command.length;
        };
  }

  /** Appends the note to a buffer that has {@link #maxBytes} left. */
  default void writeTo(ByteBuffer out) {
    switch (this) {
      case Call call -> {
        out.put((byte) 1).put((byte) call.cause.ordinal());
        put(out, call.caller.getBytes(UTF_8));
        put(out, call.content);
        out.putInt(call.size);
        put(out, call.refusal == null ? null : call.refusal.getBytes(UTF_8));
        out.putInt(call.written).putInt(call.deleted).putInt(call.ranges);
      }
      case Former former -> {
        put(out.put((byte) 2), former.key);
        put(out, former.value);
        out.putLong(former.firstMillis).putLong(former.lastMillis);
      }
      case Message message -> {
        put(out.put((byte) 3).put((byte) message.step.ordinal()), message.other.getBytes(UTF_8));
        put(out, message.command);
      }
    }
  }

  private static void put(ByteBuffer out, byte @Nullable [] bytes) {
    if (bytes == null) {
      out.putInt(-1);
    } else {
      out.putInt(bytes.length).put(bytes);
    }
  }

  /** Reads the notes of one key about one instance. */
  static List<Note> readAll(ByteBuffer in) throws IOException {
    List<Note> notes = new ArrayList<>();
    try {
      while (in.hasRemaining()) {
        notes.add(
            switch (in.get()) {
              case 1 ->
                  new Call(
                      Cause.values()[in.get()],
                      new String(bytes(in), UTF_8),
                      bytes(in),
                      in.getInt(),
                      isNull(in) ? null : new String(bytes(in), UTF_8),
                      in.getInt(),
                      in.getInt(),
                      in.getInt());
              case 2 ->
                  new Former(bytes(in), isNull(in) ? null : bytes(in), in.getLong(), in.getLong());
              case 3 ->
                  new Message(Step.values()[in.get()], new String(bytes(in), UTF_8), bytes(in));
              default -> throw new IndexOutOfBoundsException("an unknown kind of note");
            });
      }
    } catch (BufferUnderflowException | IndexOutOfBoundsException unknown) {
      throw new IOException("The history was written by a later release; use its tool", unknown);
    }
    return notes;
  }

  /** Returns whether the next field is null, and then passes over it. */
  private static boolean isNull(ByteBuffer in) {
    boolean isNull = in.getInt(in.position()) == -1;
    in.position(in.position() + (isNull ? Integer.BYTES : 0));
    return isNull;
  }

  private static byte[] bytes(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
