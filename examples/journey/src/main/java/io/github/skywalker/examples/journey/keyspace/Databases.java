package io.github.skywalker.examples.journey.keyspace;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The numbered databases of a group: their spaces, sizes and settings, and the selected one.
 *
 * <p>A group in format 2 must have the records of version 0.2.0. So the record of this class exists
 * only while it differs from the initial state, and the sizes are outside the {@link
 * PortableRecords}. They follow from the keys, and are counted again if their record is missing.
 */
final class Databases {

  private final Records records;
  private final GroupMetadata state;
  private final Space[] spaces = new Space[Keyspace.DATABASES];
  private final Space[] byDatabase;

  /** The records of the initial state, and the records as they are stored. */
  private final byte[] initial;

  private byte[] stored;
  private byte[] storedSizes;

  /** The selected database, and its space. */
  int database;

  Space selected;

  Settings settings = Settings.DEFAULT;
  long evictedKeys;

  /** The size of the data in all spaces. */
  long bytes;

  Databases(Records records, GroupMetadata state) {
    this.records = records;
    this.state = state;
    Arrays.setAll(spaces, number -> new Space(number, records));
    byDatabase = spaces.clone();
    selected = spaces[0];
    initial = encode();
    storedSizes = encodeSizes();
    stored = Objects.requireNonNullElse(records.get(Layout.start(Layout.DATABASES)), initial);
    decode(ByteStreams.newDataInput(stored));
  }

  private byte[] encode() {
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    for (Space space : byDatabase) {
      out.writeByte(space.number);
      // Space 0 has the keys that the metadata counts and the other spaces lack.
      out.writeLong(space.number == 0 ? 0 : space.keys);
      out.writeLong(space.number == 0 ? 0 : space.expiringKeys);
      out.writeLong(space.swapVersion);
      out.writeLong(space.evictionCursor);
    }
    out.writeLong(evictedKeys);
    settings.writeTo(out);
    return out.toByteArray();
  }

  private void decode(ByteArrayDataInput in) {
    for (int i = 0; i < byDatabase.length; i++) {
      Space space = spaces[in.readByte()];
      byDatabase[i] = space;
      space.keys = in.readLong();
      space.expiringKeys = in.readLong();
      space.swapVersion = in.readLong();
      space.evictionCursor = in.readLong();
    }
    spaces[0].keys = state.keys - Arrays.stream(spaces).mapToLong(space -> space.keys).sum();
    spaces[0].expiringKeys =
        state.expiringKeys - Arrays.stream(spaces).mapToLong(space -> space.expiringKeys).sum();
    evictedKeys = in.readLong();
    settings = Settings.read(in);
    selected = byDatabase[0];
  }

  private byte[] encodeSizes() {
    ByteBuffer sizes = ByteBuffer.allocate(spaces.length * Long.BYTES);
    Arrays.stream(spaces).forEach(space -> sizes.putLong(space.bytes));
    return sizes.array();
  }

  /** Reads the sizes of the spaces, or counts them. */
  void loadSizes(Parts parts) {
    byte[] sizes = records.get(Layout.start(Layout.SIZES));
    for (Space space : spaces) {
      if (sizes != null) {
        storedSizes = sizes;
        space.bytes = Bytes.getLong(sizes, space.number * Long.BYTES);
      } else if (space.keys > 0) {
        space.bytes = measure(space, parts);
      }
      bytes += space.bytes;
    }
  }

  private static long measure(Space space, Parts parts) {
    long[] sum = {0};
    space.records.forEach(
        Layout.start(Layout.ENTRY),
        Layout.end(Layout.ENTRY),
        row -> {
          KeyEntry entry = KeyEntry.decode(row);
          if (entry.hasBody) {
            entry.loadContainer(space.records, parts);
          }
          sum[0] += entry.dataBytes();
        });
    return sum[0];
  }

  void writeBack() {
    byte[] present = encode();
    if (!Arrays.equals(present, stored)) {
      stored = present;
      if (Arrays.equals(present, initial)) {
        records.delete(Layout.start(Layout.DATABASES));
      } else {
        records.put(Layout.start(Layout.DATABASES), present);
      }
    }
    byte[] sizes = encodeSizes();
    if (!Arrays.equals(sizes, storedSizes)) {
      storedSizes = sizes;
      records.put(Layout.start(Layout.SIZES), sizes);
    }
  }

  /** The state apart from the keys that commands change. The spaces are in database order. */
  record Saved(
      List<Space.Saved> spaces,
      Settings settings,
      boolean isConverting,
      @Nullable SlotState slots) {}

  Saved save() {
    List<Space.Saved> all = new ArrayList<>(byDatabase.length);
    for (Space space : byDatabase) {
      all.add(space.save());
    }
    return new Saved(all, settings, state.isConverting, state.slots);
  }

  void restore(Saved saved) {
    for (int i = 0; i < byDatabase.length; i++) {
      Space.Saved old = saved.spaces().get(i);
      byDatabase[i] = old.space();
      byDatabase[i].swapVersion = old.swapVersion();
      countNone(old.space());
      add(old.space(), old.keys(), old.expiringKeys(), old.bytes());
    }
    selected = byDatabase[database];
    settings = saved.settings();
    state.isConverting = saved.isConverting();
    state.slots = saved.slots();
  }

  void select(int number) {
    if (number != database) {
      database = number;
      selected = byDatabase[number];
    }
  }

  Space space(int number) {
    return spaces[number];
  }

  Space ofDatabase(int number) {
    return byDatabase[number];
  }

  void swap(int first, int second) {
    Space other = byDatabase[first];
    byDatabase[first] = byDatabase[second];
    byDatabase[second] = other;
    byDatabase[first].swapVersion = state.version;
    byDatabase[second].swapVersion = state.version;
    selected = byDatabase[database];
  }

  /**
   * Adds an entry to the numbers and sizes of keys, or subtracts it if the sign is -1. Its
   * container counts only if it is loaded.
   */
  void count(KeyEntry entry, int sign) {
    if (entry.isCounted()) {
      int expiring = entry.expiry == Keyspace.NEVER ? 0 : sign;
      add(spaces[entry.space], sign, expiring, sign * entry.dataBytes());
    }
  }

  /** Subtracts all keys of a space. */
  void countNone(Space space) {
    add(space, -space.keys, -space.expiringKeys, -space.bytes);
  }

  private void add(Space space, long keys, long expiringKeys, long dataBytes) {
    space.keys += keys;
    state.keys += keys;
    space.expiringKeys += expiringKeys;
    state.expiringKeys += expiringKeys;
    space.bytes += dataBytes;
    bytes += dataBytes;
  }

  /** Returns the numbers of keys of the databases that are not empty. */
  List<Usage.Count> counts() {
    List<Usage.Count> counts = new ArrayList<>(1);
    for (int i = 0; i < byDatabase.length; i++) {
      if (byDatabase[i].keys > 0) {
        counts.add(new Usage.Count(i, byDatabase[i].keys, byDatabase[i].expiringKeys));
      }
    }
    return Collections.unmodifiableList(counts);
  }
}
