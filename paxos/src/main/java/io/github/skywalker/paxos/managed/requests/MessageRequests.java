package io.github.skywalker.paxos.managed.requests;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.messages.MessageReceiver;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.MessageAnswer;
import io.github.skywalker.proto.MessageCall;
import java.util.concurrent.CompletableFuture;

/** Serves the calls by which groups deliver their messages to each other. Thread: any. */
final class MessageRequests {

  /** The bits of the first byte of a protobuf field that hold its type. */
  private static final int TYPE_BITS = 3;

  private MessageRequests() {}

  /**
   * Returns whether a call concerns messages. It has the kind of the calls to feeds, and differs
   * from these in the number of its only field.
   */
  static boolean isFor(GroupRequest call) {
    int field = call.getValue().isEmpty() ? 0 : call.getValue().byteAt(0) >> TYPE_BITS;
    return field == MessageCall.DELIVER_FIELD_NUMBER || field == MessageCall.TABLES_FIELD_NUMBER;
  }

  /** Serves a call, and returns the encoded answer. */
  static CompletableFuture<byte[]> serve(Requester from, GroupRequest request, Group group) {
    if (from.isClient()) {
      throw new IllegalArgumentException("only groups send messages");
    }
    MessageCall call;
    try {
      call = MessageCall.parseFrom(request.getValue());
    } catch (InvalidProtocolBufferException malformed) {
      throw new IllegalArgumentException("the call cannot be parsed", malformed);
    }
    MessageReceiver receiver = new MessageReceiver(group);
    return (call.hasDeliver() ? receiver.deliver(call.getDeliver()) : receiver.tables())
        .thenApply(MessageAnswer::toByteArray);
  }
}
