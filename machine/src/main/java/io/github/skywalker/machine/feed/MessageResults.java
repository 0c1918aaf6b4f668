package io.github.skywalker.machine.feed;

import com.google.protobuf.ByteString;
import io.github.skywalker.proto.MessageResult;
import io.github.skywalker.util.Checksum;

/**
 * Ties the result of a message to its command. A recovered sender can have another command under
 * the same number. Rule O8.
 */
public final class MessageResults {
  static final MessageResult LOST =
      MessageResult.newBuilder().setOutcome(MessageResult.Outcome.REPLY_LOST).build();

  private MessageResults() {}

  /** Returns the checksum of a command. */
  public static int checksumOf(ByteString command) {
    return Checksum.of(command.toByteArray());
  }

  /** Returns a result with the checksum of its command, if a machine has executed that. */
  static MessageResult of(ByteString command, MessageResult.Outcome outcome) {
    MessageResult.Builder result = MessageResult.newBuilder().setOutcome(outcome);
    return outcome == MessageResult.Outcome.NOT_EXECUTED
        ? result.build()
        : result.setChecksum(checksumOf(command)).build();
  }

  /** Whether a result tells the fate of the command with this checksum. */
  public static boolean isFor(int checksum, MessageResult result) {
    return result.hasChecksum()
        ? result.getChecksum() == checksum
        : result.getOutcome() != MessageResult.Outcome.REPLY_LOST;
  }
}
