package io.github.skywalker.examples.journey.store;

import static java.util.Objects.requireNonNull;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.github.skywalker.api.Execution;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.commands.RepliesCodec;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A value in the log of a managed group: proposals that a server has routed here. The group
 * executes those whose slots it serves, and returns the others to the server without any effect.
 *
 * <p>The output is encoded, because the server may not hold the group. The group also stores the
 * output for a repetition, so it must be the same on all replicas.
 */
public final class RoutedProposal {

  /** The most bytes of replies that one proposal or question returns to a server. */
  public static final int REPLY_BYTES = 16 << 20;

  /** The most parts of a value. */
  public static final int MAX_PARTS = 1024;

  /** Replies of this size are returned even above {@link #REPLY_BYTES}. */
  public static final int SHORT_REPLY_BYTES = 1024;

  /** The bytes that a value with one part needs besides that part. */
  private static final int OVERHEAD_BYTES = 1 + Short.BYTES + Long.BYTES + Integer.BYTES;

  static final byte FORMAT = 'R';

  private static final String TOO_LONG =
      "UNKNOWN the command was executed, but its reply exceeds the limit of "
          + REPLY_BYTES
          + " bytes, which concurrent commands share; ask for less at once";

  /**
   * One command or transaction.
   *
   * @param scope see {@link SlotScope}
   * @param fence see {@link SlotState#fence}
   * @param value an encoded {@link Proposal}
   */
  public record Part(int scope, long fence, byte[] value) {}

  /**
   * The result of a part.
   *
   * @param replies null if the group has returned the part
   * @param slots for a command to all groups, the slots for which the part was executed
   */
  public record Result(@Nullable Replies replies, BitSet slots) {}

  /** The results of all parts, and the state of the group if it has returned a part. */
  public record Output(List<Result> results, @Nullable SlotState state) {}

  private RoutedProposal() {}

  public static byte[] encode(List<Part> parts) {
    int size = 1 + parts.stream().mapToInt(part -> OVERHEAD_BYTES - 1 + part.value().length).sum();
    ByteBuffer to = ByteBuffer.allocate(size).put(FORMAT);
    for (Part part : parts) {
      Proposal.raiseFormat(part.value());
      to.putShort((short) part.scope()).putLong(part.fence());
      to.putInt(part.value().length).put(part.value());
    }
    return to.array();
  }

  static byte[] execute(Execution execution, Keyspace keys, Interpreter interpreter)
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
      boolean isAccepted = accepts(keys.slots(), scope, fence);
      out.writeBoolean(isAccepted);
      hasReturned |= !isAccepted;
      if (isAccepted) {
        Replies replies =
            (Replies)
                interpreter.execute(
                    new Execution(
                        execution.group(),
                        execution.instance(),
                        execution.origin(),
                        value,
                        execution.time(),
                        execution.version(),
                        execution.isDiskFull()));
        if (replies.bytes().size() > Math.max(room, SHORT_REPLY_BYTES)) {
          replies = Replies.refused(TOO_LONG);
        }
        room -= replies.bytes().size();
        RepliesCodec.write(replies, out);
        SlotState.write(coveredSlots(scope, requireNonNull(keys.slots())), out);
      }
    }
    Encoding.writeState(out, hasReturned ? keys.slots() : null);
    return out.toByteArray();
  }

  private static boolean accepts(@Nullable SlotState state, int scope, long fence) {
    boolean isBroadcast = scope == SlotScope.EACH || scope == SlotScope.EACH_READ;
    return state != null
        && (isBroadcast || fence == state.fence())
        && SlotScope.isServed(scope, state);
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
      results.add(
          in.readBoolean()
              ? new Result(RepliesCodec.read(in), SlotState.readSlots(in))
              : new Result(null, new BitSet()));
    }
    return new Output(results, Encoding.readState(in));
  }
}
