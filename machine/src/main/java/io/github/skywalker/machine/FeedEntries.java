package io.github.skywalker.machine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.proto.FeedStep;
import java.nio.ByteBuffer;

/** The payload of an entry with the id {@link Entry#FEED}: the id of a machine, and a step. */
public final class FeedEntries {
  private FeedEntries() {}

  /**
   * Returns a payload.
   *
   * @param machine the machine that executes the message or the reply; {@link Entry#TOMBSTONE} for
   *     none
   */
  public static byte[] encode(int machine, FeedStep step) {
    return ByteBuffer.allocate(Integer.BYTES + step.getSerializedSize())
        .putInt(machine)
        .put(step.toByteArray())
        .array();
  }

  /** Returns the step of an entry; one without content if the payload is malformed. */
  public static FeedStep stepOf(Entry entry) {
    try {
      return FeedStep.parser()
          .parseFrom(
              entry.bytes(),
              entry.offset() + Integer.BYTES,
              Math.max(0, entry.length() - Integer.BYTES));
    } catch (InvalidProtocolBufferException malformed) {
      return FeedStep.getDefaultInstance(); // All replicas ignore it alike.
    }
  }

  /** Returns the entry that the machine executes. A reply has no payload. */
  static Entry unwrap(Entry entry, FeedStep step) {
    return entry.withCommand(step.getDeliver().getCommand().toByteArray());
  }

  /** Like {@link #unwrap}, for an operator: a reply is described as text. */
  static Entry describe(Entry entry) {
    FeedStep step = stepOf(entry);
    if (!step.hasAnswer()) {
      return unwrap(entry, step);
    }
    FeedStep.Answer reply = step.getAnswer();
    String text =
        "the reply of "
            + reply.getTarget()
            + " to message "
            + reply.getNumber()
            + ", sent at instance "
            + reply.getInstance()
            + ": "
            + reply.getResult().getOutcome()
            + " ";
    return entry.withCommand(
        ByteString.copyFromUtf8(text).concat(reply.getResult().getOutput()).toByteArray());
  }
}
