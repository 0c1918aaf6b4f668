package io.github.skywalker.examples.journey.legacy;

import io.github.skywalker.examples.journey.keyspace.Varint;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A change of the keys of one group, in format 1 of the log. {@code Proposal} has the later ones.
 *
 * <p>The format is one byte for the version, one byte for the kind, and then the fields. Lengths
 * are varints. If a node does not know the version or the kind of a command, the group halts there.
 * If it ignored the command, its state would differ from that of the other nodes.
 */
public sealed interface Command {

  /** The output of a SET. That of a DEL is the number of removed keys. */
  String OK = "OK";

  /** The version of these commands. */
  byte FORMAT = 1;

  /** Sets a key to a value. */
  record Set(byte[] key, byte[] value) implements Command {
    static final byte KIND = 1;

    @Override
    public <R> R handle(Handler<R> handler) throws IOException {
      return handler.set(this);
    }
  }

  /** Removes keys. Keys that do not exist are ignored. */
  record Delete(List<byte[]> keys) implements Command {
    static final byte KIND = 2;

    @Override
    public <R> R handle(Handler<R> handler) throws IOException {
      return handler.delete(this);
    }
  }

  /**
   * Has one method for each kind of command, so that the compiler finds every place that must
   * support a new kind.
   */
  interface Handler<R> {
    R set(Set set) throws IOException;

    R delete(Delete delete) throws IOException;
  }

  /** Calls the method of the handler for this kind of command. */
  <R> R handle(Handler<R> handler) throws IOException;

  /**
   * Decodes a value of the log.
   *
   * @throws IllegalArgumentException if this version does not know the command
   */
  static Command decode(ByteBuffer from) {
    try {
      byte format = from.get();
      if (format != FORMAT) {
        throw new IllegalArgumentException(
            "The command has format "
                + format
                + ", which this version does not know. Run the version that wrote it, or a later"
                + " one.");
      }
      byte kind = from.get();
      return switch (kind) {
        case Set.KIND -> new Set(takeBytes(from), take(from, from.remaining()));
        case Delete.KIND -> new Delete(takeKeys(from));
        default ->
            throw new IllegalArgumentException(
                "The command has kind "
                    + kind
                    + ", which this version does not know. Run the version that wrote it, or a"
                    + " later one.");
      };
    } catch (BufferUnderflowException incomplete) {
      throw new IllegalArgumentException("The command is incomplete", incomplete);
    }
  }

  private static List<byte[]> takeKeys(ByteBuffer from) {
    int count = Varint.get(from);
    List<byte[]> keys = new ArrayList<>(Math.min(count, from.remaining()));
    for (int i = 0; i < count; i++) {
      keys.add(takeBytes(from));
    }
    if (from.hasRemaining()) {
      throw new IllegalArgumentException(
          "The command is followed by " + from.remaining() + " unexpected bytes");
    }
    return keys;
  }

  private static byte[] takeBytes(ByteBuffer from) {
    return take(from, Varint.get(from));
  }

  private static byte[] take(ByteBuffer from, int length) {
    if (length > from.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    from.get(bytes);
    return bytes;
  }
}
