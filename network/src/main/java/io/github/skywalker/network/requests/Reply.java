package io.github.skywalker.network.requests;

import com.google.protobuf.ByteString;
import io.github.skywalker.proto.GroupReply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A reply with the outputs of the machine. If the machine has run on this node, they need not be
 * bytes, and are not in the message.
 *
 * @param outputs one for each request that is answered; may be empty if all of them are null
 */
public record Reply(GroupReply message, List<? extends @Nullable Object> outputs) {

  /** Returns a reply that has arrived over the network. */
  public static Reply of(GroupReply message) {
    List<byte[]> outputs = new ArrayList<>(message.getOutputCount());
    for (ByteString output : message.getOutputList()) {
      outputs.add(output.toByteArray());
    }
    return new Reply(message, outputs);
  }

  @Nullable Object output(int index) {
    return index < outputs.size() ? outputs.get(index) : null;
  }
}
