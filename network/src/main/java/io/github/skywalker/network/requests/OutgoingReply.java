package io.github.skywalker.network.requests;

import com.google.protobuf.UnsafeByteOperations;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.util.HeldBytes;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A reply that waits for its connection. Thread: any.
 *
 * @param output a large output or answer, which the message lacks and this object owns; or null
 * @param onEnd gets the message when the connection has taken the reply, or has ended
 */
public record OutgoingReply(
    GroupReply message, @Nullable HeldBytes output, Consumer<GroupReply> onEnd) {
  private static final Logger log = LoggerFactory.getLogger(OutgoingReply.class);

  /** Returns a reply without a large output, for whose end nothing waits. */
  public static OutgoingReply of(GroupReply message) {
    return new OutgoingReply(message, null, ended -> {});
  }

  /** Returns this reply with another message. The new object owns the output. */
  public OutgoingReply with(GroupReply other) {
    return new OutgoingReply(other, output, onEnd);
  }

  /** Returns the size of the large output; 0 if there is none. */
  public int outputBytes() {
    return output == null ? 0 : output.length();
  }

  /** Returns the whole message. Waits for the disk if the output is there. */
  public GroupReply read() {
    try {
      return output == null
          ? message
          : message.toBuilder().addOutput(UnsafeByteOperations.unsafeWrap(output.read())).build();
    } catch (IOException lost) {
      return withoutOutput(lost);
    }
  }

  /** Returns the message for an output that cannot be read. A query can be asked again. */
  public GroupReply withoutOutput(IOException why) {
    log.debug("The output of a reply is lost", why);
    boolean isQuery = message.getSequence() == 0;
    return message.toBuilder()
        .setKind(isQuery ? GroupReply.Kind.RETRY : GroupReply.Kind.OUTPUT_LOST)
        .setDetail("the disk of the node is full or has failed")
        .build();
  }

  /** Must be called once, when the reply is sent or given up. */
  public void end() {
    if (output != null) {
      output.release();
    }
    onEnd.accept(message);
  }
}
