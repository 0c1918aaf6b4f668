package io.github.skywalker.network.requests;

import com.google.protobuf.ByteString;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.util.HeldBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A reply with the outputs of the machine. If the machine has run on this node, they need not be
 * bytes, and are not in the message. Neither is a large output that waits as {@link HeldBytes}; it
 * is the only one.
 *
 * @param sent the message; null if a replica of this node has passed the result directly
 * @param outputs one for each request that is answered; may be empty if all of them are null
 */
public record Reply(
    SessionReply result, @Nullable GroupReply sent, List<? extends @Nullable Object> outputs) {

  public Reply(GroupReply message, List<? extends @Nullable Object> outputs) {
    this(SessionReply.of(message), message, outputs);
  }

  GroupReply message() {
    return sent != null ? sent : result.message().build();
  }

  public static Reply of(GroupReply message) {
    List<byte[]> outputs = new ArrayList<>(message.getOutputCount());
    for (ByteString output : message.getOutputList()) {
      outputs.add(output.toByteArray());
    }
    return new Reply(message, outputs);
  }

  /** Like the other {@code of}, but a large output is held until {@link #release}. Rule Q12. */
  public static Reply of(GroupReply message, Function<byte[], HeldBytes> store) {
    return message.getOutputCount() == 1 && message.getOutput(0).size() > HeldBytes.MAX_PLAIN_BYTES
        ? new Reply(
            message.toBuilder().clearOutput().build(),
            List.of(store.apply(message.getOutput(0).toByteArray())))
        : of(message);
  }

  /** Becomes an owner of the large output, if there is one. */
  public void retain() {
    if (output(0) instanceof HeldBytes held) {
      held.retain();
    }
  }

  /** Releases the large output, if there is one. */
  public void release() {
    if (output(0) instanceof HeldBytes held) {
      held.release();
    }
  }

  /** Returns the size of an output that consists of bytes; otherwise 0. */
  int outputBytes(int index) {
    Object output = output(index);
    if (output instanceof byte[] bytes) {
      return bytes.length;
    }
    return output instanceof HeldBytes held ? held.length() : 0;
  }

  @Nullable Object output(int index) {
    return index < outputs.size() ? outputs.get(index) : null;
  }
}
