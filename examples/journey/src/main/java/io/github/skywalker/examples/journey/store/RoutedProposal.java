package io.github.skywalker.examples.journey.store;

import static java.util.Objects.requireNonNull;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Validity;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.commands.RepliesCodec;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.MachineVersion;
import io.github.skywalker.examples.journey.keyspace.SlotChanges;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A value in the log of a managed group: proposals that a server has routed here. The group
 * executes those whose slots it serves, and returns the others to the server without any effect.
 *
 * <p>The output is encoded, because the server may not hold the group. The group also stores the
 * output for a repetition, so it must be the same on all replicas.
 */
public final class RoutedProposal {

  /** The most bytes of replies in one output or answer. Further ones are {@link LongReplies}. */
  public static final int REPLY_BYTES = 16 << 20;

  /** The most parts of a value. */
  public static final int MAX_PARTS = 1024;

  /** Replies of this size are returned even above {@link #REPLY_BYTES}. */
  public static final int SHORT_REPLY_BYTES = 1024;

  /** The bytes that a value with one part needs besides that part. */
  private static final int OVERHEAD_BYTES = 1 + Short.BYTES + Long.BYTES + Integer.BYTES;

  static final byte FORMAT = 'R';

  /* The first byte of the result of a part. The last two need machine version 1. */
  private static final byte RETURNED = 0;
  private static final byte INTERLEAVED = 1;
  private static final byte FRAMED = 2;
  private static final byte FRAME_ONLY = 3;

  private static final String TOO_LONG =
      "UNKNOWN the command was executed, but its reply exceeds the limit of "
          + REPLY_BYTES
          + " bytes, which concurrent commands share; ask for less at once";

  /**
   * Commands that the group executes or returns together.
   *
   * @param scope see {@link SlotScope}
   * @param fence see {@link SlotState#fence}; for {@link SlotScope#UNCHANGED}, the version of the
   *     state
   * @param value an encoded {@link Proposal}
   */
  public record Part(int scope, long fence, byte[] value) {}

  /**
   * The result of a part.
   *
   * @param replies null if the group has returned the part
   * @param slots for a command to all groups, the slots for which the part was executed
   * @param longReplies their number in {@link LongReplies} if the replies lack their bytes;
   *     otherwise 0
   */
  public record Result(@Nullable Replies replies, BitSet slots, long longReplies) {}

  /** The results of all parts, and the state of the group if it has returned a part. */
  public record Output(List<Result> results, @Nullable SlotState state) {}

  private RoutedProposal() {}

  public static byte[] encode(List<Part> parts) {
    int size = 1 + parts.stream().mapToInt(part -> OVERHEAD_BYTES - 1 + part.value().length).sum();
    ByteBuffer to = ByteBuffer.allocate(size).put(FORMAT);
    for (Part part : parts) {
      to.putShort((short) part.scope()).putLong(part.fence());
      to.putInt(part.value().length).put(part.value());
    }
    return to.array();
  }

  static byte[] execute(
      Execution execution, Keyspace keys, Interpreter interpreter, LongReplies longReplies)
      throws IOException {
    ByteBuffer from = execution.value().duplicate();
    from.get();
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    boolean hasReturned = false;
    long room = REPLY_BYTES;
    while (from.hasRemaining()) {
      int scope = from.getShort();
      long fence = from.getLong();
      int length = from.getInt();
      ByteBuffer value = from.slice(from.position(), length);
      from.position(from.position() + length);
      if (!accepts(keys.slots(), scope, fence)) {
        out.writeByte(RETURNED);
        hasReturned = true;
        continue;
      }
      Replies replies = (Replies) interpreter.execute(withValue(execution, value));
      boolean fits = replies.bytes().size() <= Math.max(room, SHORT_REPLY_BYTES);
      room -= fits ? replies.bytes().size() : 0;
      if (keys.machineVersion() == MachineVersion.V0) {
        out.writeByte(INTERLEAVED);
        RepliesCodec.write(fits ? replies : Replies.refused(TOO_LONG), out);
      } else if (fits) {
        out.writeByte(FRAMED);
        RepliesCodec.writeFrame(replies, out);
        replies.bytes().copy(0, replies.start(replies.count()), out::write);
      } else {
        long number = new SlotChanges(keys).proposals();
        longReplies.keep(number, replies);
        out.writeByte(FRAME_ONLY);
        RepliesCodec.writeFrame(replies, out);
        out.writeLong(number);
      }
      SlotState.write(coveredSlots(scope, requireNonNull(keys.slots())), out);
    }
    Encoding.writeState(out, hasReturned ? keys.slots() : null);
    return out.toByteArray();
  }

  private static Execution withValue(Execution whole, ByteBuffer value) {
    return new Execution(
        whole.group(),
        whole.instance(),
        whole.origin(),
        value,
        whole.time(),
        whole.version(),
        whole.isDiskFull(),
        Effects.NONE,
        Optional.empty(),
        Optional.empty(),
        Validity.UNCHECKED,
        whole.format());
  }

  private static boolean accepts(@Nullable SlotState state, int scope, long fence) {
    return state != null
        && switch (scope) {
          case SlotScope.UNCHANGED -> fence == state.version();
          case SlotScope.EACH, SlotScope.EACH_READ -> SlotScope.isServed(scope, state);
          default -> fence == state.fence() && SlotScope.isServed(scope, state);
        };
  }

  private static BitSet coveredSlots(int scope, SlotState state) {
    return switch (scope) {
      case SlotScope.EACH -> state.served();
      case SlotScope.EACH_READ -> state.owned();
      default -> new BitSet();
    };
  }

  /** Decodes the output of a value with some parts. */
  public static Output decode(byte[] output, int parts) {
    ByteArrayDataInput in = ByteStreams.newDataInput(output);
    List<Result> results = new ArrayList<>(parts);
    while (results.size() < parts) {
      results.add(readResult(in));
    }
    return new Output(results, Encoding.readState(in));
  }

  private static Result readResult(ByteArrayDataInput in) {
    byte kind = in.readByte();
    if (kind == RETURNED) {
      return new Result(null, new BitSet(), 0);
    }
    Replies replies = kind == INTERLEAVED ? RepliesCodec.read(in) : RepliesCodec.readFrame(in);
    if (kind == FRAMED) {
      byte[] bytes = new byte[replies.start(replies.count())];
      in.readFully(bytes);
      replies.bytes().put(bytes, 0, bytes.length);
    }
    long longReplies = kind == FRAME_ONLY ? in.readLong() : 0;
    return new Result(replies, SlotState.readSlots(in), longReplies);
  }
}
