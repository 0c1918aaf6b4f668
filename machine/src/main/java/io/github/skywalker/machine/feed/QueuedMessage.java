package io.github.skywalker.machine.feed;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.github.skywalker.api.MessageKeys;
import io.github.skywalker.proto.WaitingMessage;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A waiting message as one array of a {@link PackedQueue}: the number of its keys in one byte, each
 * key after its length, and the command. No file that outlasts the process has this form.
 */
final class QueuedMessage {
  private QueuedMessage() {}

  static byte[] of(@Nullable MessageKeys keys, byte[] command) {
    byte[][] all =
        keys == null
            ? new byte[0][]
            : keys.sender()
                .map(sender -> new byte[][] {keys.target(), sender})
                .orElse(new byte[][] {keys.target()});
    int size = 1 + command.length;
    for (byte[] key : all) {
      size += Integer.BYTES + key.length;
    }
    ByteBuffer queued = ByteBuffer.allocate(size).put((byte) all.length);
    for (byte[] key : all) {
      queued.putInt(key.length).put(key);
    }
    return queued.put(command).array();
  }

  static byte[] of(WaitingMessage message) {
    Optional<byte[]> sender =
        message.hasSenderKey()
            ? Optional.of(message.getSenderKey().toByteArray())
            : Optional.empty();
    return of(
        message.hasKey() ? new MessageKeys(message.getKey().toByteArray(), sender) : null,
        message.getCommand().toByteArray());
  }

  /** Returns the size that counts towards the backlog; without keys, that of the command. */
  static int length(byte[] queued) {
    return queued.length - 1;
  }

  static Optional<MessageKeys> keys(byte[] queued) {
    if (queued[0] == 0) {
      return Optional.empty();
    }
    ByteBuffer in = ByteBuffer.wrap(queued).position(1);
    byte[] target = nextKey(in);
    return Optional.of(
        new MessageKeys(target, queued[0] == 1 ? Optional.empty() : Optional.of(nextKey(in))));
  }

  private static byte[] nextKey(ByteBuffer in) {
    byte[] key = new byte[in.getInt()];
    in.get(key);
    return key;
  }

  static byte[] command(byte[] queued) {
    return Arrays.copyOfRange(queued, startOfCommand(queued), queued.length);
  }

  private static int startOfCommand(byte[] queued) {
    int start = 1;
    for (int i = 0; i < queued[0]; i++) {
      start += Integer.BYTES + ByteBuffer.wrap(queued).getInt(start);
    }
    return start;
  }

  /** Returns a message that shares the array. */
  static WaitingMessage.Builder toProto(long instance, byte[] queued) {
    int start = startOfCommand(queued);
    WaitingMessage.Builder message =
        WaitingMessage.newBuilder()
            .setInstance(instance)
            .setCommand(UnsafeByteOperations.unsafeWrap(queued, start, queued.length - start));
    keys(queued)
        .ifPresent(keys -> {
          message.setKey(ByteString.copyFrom(keys.target()));
          keys.sender().map(ByteString::copyFrom).ifPresent(message::setSenderKey);
        });
    return message;
  }
}
