package io.github.skywalker.examples.journey.keyspace;

import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The stored keys of slots that a managed group does not own: those that are arriving, and those
 * that have left. Commands never see them, and their changes cause no events.
 */
final class HiddenKeys {

  private static final int STEP_KEYS = 2000;
  private static final int STEP_BYTES = 1 << 20;

  private final Keyspace keys;
  private final Space space;

  HiddenKeys(Keyspace keys) {
    this.keys = keys;
    this.space = keys.databases.ofDatabase(0);
    keys.cache.writeBack();
  }

  /** Returns the key of the first possible entry of a slot. */
  static byte[] startOf(int slot) {
    return Layout.numbered(Layout.ENTRY, (long) slot << Layout.CHECKSUM_BITS, Bytes.EMPTY);
  }

  static int slotOf(byte[] entryRecord) {
    return (int) (Layout.numberOf(entryRecord) >>> Layout.CHECKSUM_BITS);
  }

  /** Returns the id under which a container has its parts; 0 if it has none. */
  static long idOf(byte[] body) {
    return Bytes.getLong(body, 1);
  }

  /** Returns a copy of a body, or of the key of a part, with another id. */
  static byte[] withId(byte[] record, long id) {
    return ByteBuffer.wrap(record.clone()).putLong(1, id).array();
  }

  /** Counts the keys that the group stores and does not own. */
  long count(SlotState slots) {
    long[] count = {0};
    for (SlotMove move : slots.hidden()) {
      space.records.forEach(startOf(move.first()), startOf(move.last() + 1), row -> count[0]++);
    }
    return count[0];
  }

  /** Replaces the entry and the body of a key, and keeps the parts. */
  void store(byte[] key, byte @Nullable [] record, byte @Nullable [] body, long firstId) {
    delete(key);
    if (record == null) {
      return;
    }
    KeyEntry entry = KeyEntry.decode(key, record);
    space.records.put(Layout.entry(key), record);
    if (body != null) {
      space.records.put(
          Layout.body(key), idOf(body) == 0 ? body : withId(body, firstId + idOf(body)));
    }
    if (entry.expiry != Keyspace.NEVER) {
      space.records.put(Layout.numbered(Layout.EXPIRY, entry.expiry, key), Bytes.EMPTY);
      space.earliestExpiry = Math.min(space.earliestExpiry, entry.expiry);
    }
    keys.databases.count(loaded(entry), 1);
  }

  void storePart(byte[] key, byte @Nullable [] value, long firstId) {
    byte[] own = own(key, firstId);
    if (value == null) {
      keys.records.delete(own);
    } else {
      keys.records.put(own, value);
    }
  }

  /** Deletes the parts from one key up to another, which is excluded. */
  void deleteParts(byte[] from, byte[] to, long firstId) {
    keys.records.deleteRange(own(from, firstId), own(to, firstId));
  }

  /** Returns the key of a part with the local id of its container instead of the number. */
  private static byte[] own(byte[] key, long firstId) {
    return withId(key, firstId + Layout.numberOf(key));
  }

  private KeyEntry loaded(KeyEntry entry) {
    entry.space = (byte) space.number;
    if (entry.hasBody) {
      entry.loadContainer(space.records, keys.parts);
    }
    return entry;
  }

  private @Nullable Container delete(byte[] key) {
    byte[] record = space.records.get(Layout.entry(key));
    return record == null ? null : delete(KeyEntry.decode(key, record));
  }

  /** Deletes a key without its parts, and returns its container. */
  private @Nullable Container delete(KeyEntry entry) {
    keys.databases.count(loaded(entry), -1);
    keys.cache.forget(entry);
    space.records.delete(Layout.entry(entry.key));
    if (entry.hasBody) {
      space.records.delete(Layout.body(entry.key));
    }
    if (entry.expiry != Keyspace.NEVER) {
      space.records.delete(Layout.numbered(Layout.EXPIRY, entry.expiry, entry.key));
    }
    return entry.container;
  }

  /** Deletes the first keys of a move. Returns whether none is left. */
  boolean deleteSome(SlotMove move, boolean withParts) {
    var visitor =
        new Predicate<Row>() {
          int count;
          long bytes;
          boolean hasMore;

          @Override
          public boolean test(Row row) {
            hasMore = count++ == STEP_KEYS || bytes > STEP_BYTES;
            if (!hasMore) {
              bytes += row.key().length + row.value().length;
              Container container = delete(KeyEntry.decode(row));
              if (withParts && container != null) {
                bytes += container.bytes();
                container.discard();
              }
            }
            return !hasMore;
          }
        };
    space.records.visit(startOf(move.first()), startOf(move.last() + 1), visitor);
    return !visitor.hasMore;
  }

  /** Deletes the keys of a complete copy that expire between the group's time and a later one. */
  void deleteExpired(SlotMove move, long time) {
    if (time > keys.now()) {
      space.records.forEach(
          Layout.numbered(Layout.EXPIRY, keys.now(), Bytes.EMPTY),
          Layout.numbered(Layout.EXPIRY, time, Bytes.EMPTY),
          row -> {
            byte[] key = Layout.keyOf(row.key());
            Container container = move.contains(Slots.of(key)) ? delete(key) : null;
            if (container != null) {
              container.discard();
            }
          });
    }
  }
}
