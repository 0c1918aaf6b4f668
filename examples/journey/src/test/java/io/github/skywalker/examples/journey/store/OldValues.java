package io.github.skywalker.examples.journey.store;

import io.github.skywalker.examples.journey.keyspace.ByteChunks;
import io.github.skywalker.examples.journey.keyspace.Varint;
import io.github.skywalker.examples.journey.legacy.Command;
import java.nio.ByteBuffer;

/** Encodes values as the logs of versions 0.1.0 and 0.2.0 have them. */
public final class OldValues {
  private static final byte SET = 1;
  private static final byte DELETE = 2;

  private OldValues() {}

  public static byte[] encode(Command command) {
    ByteChunks to = new ByteChunks();
    to.put(Command.FORMAT);
    if (command instanceof Command.Set set) {
      to.put(SET);
      putWithLength(to, set.key());
      to.put(set.value(), 0, set.value().length);
    } else if (command instanceof Command.Delete delete) {
      to.put(DELETE);
      Varint.put(to, delete.keys().size());
      delete.keys().forEach(key -> putWithLength(to, key));
    }
    ByteBuffer value = ByteBuffer.allocate(to.size());
    to.copy(0, to.size(), value::put);
    return value.array();
  }

  private static void putWithLength(ByteChunks to, byte[] bytes) {
    Varint.put(to, bytes.length);
    to.put(bytes, 0, bytes.length);
  }

  /** Returns a copy of an encoded {@link Proposal} in format 2. Other values keep their format. */
  public static byte[] inFormat2(byte[] value) {
    byte[] copy = value.clone();
    if (copy[0] == Proposal.FORMAT_3) {
      copy[0] = Proposal.FORMAT_2;
    }
    return copy;
  }
}
