package io.github.skywalker.examples.journey.keyspace;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The operations on all keys of a group. They read the sorted records instead of the cache. */
public final class AllKeys {

  private static final int EXPIRY_BATCH_BYTES = 128 << 10;
  private static final int SEEK_STEPS = 1000;

  private final Keyspace keys;

  public AllKeys(Keyspace keys) {
    this.keys = keys;
  }

  /** Returns the number of keys, including expired ones that are not removed yet. */
  public long count() {
    requireConverted();
    return keys.state.keys;
  }

  /**
   * Visits about {@code count} keys, starting at a {@link ScanCursor}.
   *
   * @return the next cursor; 0 after the last key of the last group
   */
  public long scan(long cursor, long count, BiConsumer<byte[], ValueType> visitor) {
    long start = ScanCursor.startOf(keys.group);
    var scan =
        new Predicate<Records.Row>() {
          long left = count;
          long last = -1;
          long next = keys.group + 1 == keys.groups ? 0 : ScanCursor.startOf(keys.group + 1);

          @Override
          public boolean test(Records.Row row) {
            long position = Layout.numberOf(row.key());
            if (left-- <= 0 && position != last) {
              next = start + position;
              return false;
            }
            last = position;
            KeyEntry entry = KeyEntry.decode(row);
            if (keys.isLive(entry)) {
              visitor.accept(entry.key, entry.type);
            }
            return true;
          }
        };
    visit(Math.max(0, cursor - start), Long.MAX_VALUE, scan);
    return scan.next;
  }

  /** Passes the keys of a slot to a visitor, until it returns false. */
  private void visitSlot(int slot, Predicate<byte[]> visitor) {
    visitLive(startOf(slot), startOf(slot + 1), visitor);
  }

  /** Returns one of the keys that follow a random position; null if there is no key. */
  public byte @Nullable [] random(Random random) {
    int slot = random.nextInt(Slots.COUNT);
    if (keys.distribution() == Distribution.SLOTS) {
      slot = Slots.first(keys.group, keys.groups) + slot / keys.groups;
    }
    long position = startOf(slot) + random.nextInt(1 << Layout.CHECKSUM_BITS);
    List<byte[]> found = new ArrayList<>();
    Predicate<byte[]> collect = key -> found.size() < 15 && found.add(key);
    visitLive(position, Long.MAX_VALUE, collect);
    visitLive(0, position, collect);
    return found.isEmpty() ? null : found.get(random.nextInt(found.size()));
  }

  /** Returns a batch of the keys that expired before {@code time} and are not removed yet. */
  public List<byte[]> expired(long time) {
    List<byte[]> due = new ArrayList<>();
    if (keys.state.expiringKeys == 0 || keys.earliestExpiry >= time) {
      return due;
    }
    keys.cache.writeBack();
    byte[] from = Layout.numbered(Layout.EXPIRY, keys.earliestExpiry, Bytes.EMPTY);
    keys.earliestExpiry = Long.MAX_VALUE;
    int[] bytes = {0};
    keys.records.visit(
        from,
        Layout.end(Layout.EXPIRY),
        row -> {
          long expiry = Layout.numberOf(row.key());
          keys.earliestExpiry = Math.min(keys.earliestExpiry, expiry);
          bytes[0] += row.key().length;
          return expiry < time && bytes[0] < EXPIRY_BATCH_BYTES && due.add(Layout.keyOf(row.key()));
        });
    return due;
  }

  /** Removes all keys. */
  public void clear() {
    keys.countWork(100L * SEEK_STEPS);
    keys.cache.clear(
        entry -> {
          if (entry.type != ValueType.NONE) {
            keys.removals.add(entry);
          }
        });
    keys.records.forEach(
        Layout.start(Layout.ENTRY),
        Layout.end(Layout.ENTRY),
        row -> keys.removals.add(KeyEntry.decode(row)));
    keys.deleteRecords(Layout.ENTRY);
    keys.deleteRecords(Layout.OLD_STRING);
    keys.deleteRecords(Layout.ELEMENT);
    keys.deleteRecords(Layout.EXPIRY);
    keys.parts.clear();

    keys.state.isConverting = false;
    keys.state.keys = 0;
    keys.state.expiringKeys = 0;
  }

  private static long startOf(int slot) {
    return (long) slot << Layout.CHECKSUM_BITS;
  }

  private void visitLive(long from, long to, Predicate<byte[]> visitor) {
    visit(
        from,
        to,
        row -> {
          KeyEntry entry = KeyEntry.decode(row);
          return !keys.isLive(entry) || visitor.test(entry.key);
        });
  }

  private void visit(long from, long to, Predicate<Records.Row> visitor) {
    requireConverted();
    keys.records.beforeDiskAccess();
    keys.cache.writeBack();
    keys.countWork(SEEK_STEPS);
    keys.records.visit(
        Layout.numbered(Layout.ENTRY, from, Bytes.EMPTY),
        Layout.numbered(Layout.ENTRY, to, Bytes.EMPTY),
        row -> {
          keys.countWork(32 + (row.key().length + row.value().length) / Keyspace.BYTES_PER_STEP);
          return visitor.test(row);
        });
  }

  private void requireConverted() {
    if (keys.state.isConverting) {
      throw new CommandException(
          "LOADING group "
              + keys.group
              + " is indexing its keys after the upgrade; "
              + keys.state.keys
              + " are done");
    }
  }

  /** Counts the keys of a slot. */
  public long countInSlot(int slot) {
    long[] count = {0};
    visitSlot(slot, key -> ++count[0] > 0);
    return count[0];
  }

  /** Returns the first keys of a slot, as far as they fit in a reply. */
  public List<byte[]> firstInSlot(int slot, int max) {
    List<byte[]> found = new ArrayList<>();
    long[] bytes = {0};
    visitSlot(
        slot,
        key -> {
          bytes[0] += key.length + 64L;
          keys.workspace().use(bytes[0]);
          return found.size() < max && bytes[0] < DataLimits.REPLY_BYTES && found.add(key);
        });
    return found;
  }
}
