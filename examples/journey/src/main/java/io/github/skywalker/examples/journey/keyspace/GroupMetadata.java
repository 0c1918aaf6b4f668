package io.github.skywalker.examples.journey.keyspace;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import java.io.ByteArrayInputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The replicated state of a group apart from its keys. In format 1 it has no record. */
final class GroupMetadata {

  Distribution distribution = Distribution.FORMAT_1;

  DataLimits limits = DataLimits.FORMAT_2;

  /** Whether strings in format 1 remain. */
  boolean isConverting;

  /** The record at which the conversion or the move of the keys continues. */
  byte[] cursor = Bytes.EMPTY;

  /** The number of executed proposals since format 2. */
  long version;

  /** The time of the group at the last executed proposal, in milliseconds since 1970. */
  long time;

  long keys;
  long expiringKeys;
  long movedKeys;

  /** Named texts that servers share through the log, such as their client ports. Immutable. */
  Map<String, String> notes = Map.of();

  /** The slots of a managed group; null in a static one. */
  @Nullable SlotState slots;

  static GroupMetadata read(Records records) {
    GroupMetadata state = new GroupMetadata();
    byte[] record = records.get(Layout.start(Layout.STATE));
    if (record == null) {
      return state;
    }
    ByteArrayInputStream rest = new ByteArrayInputStream(record);
    ByteArrayDataInput in = ByteStreams.newDataInput(rest);
    state.distribution = Distribution.valueOf(in.readUTF());
    state.isConverting = in.readBoolean();
    state.cursor = new byte[in.readInt()];
    in.readFully(state.cursor);
    state.version = in.readLong();
    state.time = in.readLong();
    state.keys = in.readLong();
    state.expiringKeys = in.readLong();
    state.movedKeys = in.readLong();
    Map<String, String> notes = new HashMap<>();
    for (int i = in.readInt(); i > 0; i--) {
      notes.put(in.readUTF(), in.readUTF());
    }
    state.notes = Map.copyOf(notes);
    if (rest.available() > 0) {
      state.limits = DataLimits.valueOf(in.readUTF());
    }
    if (rest.available() > 0) {
      state.slots = SlotState.read(in);
    }
    return state;
  }

  void writeTo(Records records) {
    if (distribution == Distribution.FORMAT_1) {
      return;
    }
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    out.writeUTF(distribution.name());
    out.writeBoolean(isConverting);
    out.writeInt(cursor.length);
    out.write(cursor);
    out.writeLong(version);
    out.writeLong(time);
    out.writeLong(keys);
    out.writeLong(expiringKeys);
    out.writeLong(movedKeys);
    out.writeInt(notes.size());
    for (Map.Entry<String, String> note : new TreeMap<>(notes).entrySet()) {
      out.writeUTF(note.getKey());
      out.writeUTF(note.getValue());
    }
    if (limits != DataLimits.FORMAT_2) {
      out.writeUTF(limits.name());
    }
    if (slots != null) {
      slots.writeTo(out);
    }
    records.put(Layout.start(Layout.STATE), out.toByteArray());
  }
}
