package io.github.skywalker.examples.journey.store;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import io.github.skywalker.examples.journey.keyspace.SlotState;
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
