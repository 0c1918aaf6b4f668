package io.github.skywalker.examples.journey.store;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.primitives.Longs;
import io.github.skywalker.examples.journey.keyspace.ByteChunks;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.keyspace.Varint;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Writes and reads arrays with their lengths, for the messages of managed groups. */
final class Encoding {

  private Encoding() {}

  static void write(ByteArrayDataOutput out, byte[] array) {
    out.writeInt(array.length);
    out.write(array);
  }

  static byte[] read(ByteArrayDataInput in) {
    byte[] array = new byte[in.readInt()];
    in.readFully(array);
    return array;
  }

  static void put(ByteChunks to, long number) {
    to.put(Longs.toByteArray(number), 0, Long.BYTES);
  }

  /** Writes the first bytes of an array, with a short encoding of their number. */
  static void put(ByteChunks to, byte[] array, int length) {
    Varint.put(to, length);
    to.put(array, 0, length);
  }

  static byte[] get(ByteBuffer from) {
    byte[] array = new byte[Varint.get(from)];
    from.get(array);
    return array;
  }

  static void writeState(ByteArrayDataOutput out, @Nullable SlotState state) {
    out.writeBoolean(state != null);
    if (state != null) {
      state.writeTo(out);
    }
  }

  static @Nullable SlotState readState(ByteArrayDataInput in) {
    return in.readBoolean() ? SlotState.read(in) : null;
  }
}
