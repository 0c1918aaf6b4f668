package io.github.skywalker.examples.journey.keyspace;

import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The operations on all keys of the selected database. They read the sorted records instead of the
 * cache.
 */
public final class AllKeys {

  private static final int EXPIRY_BATCH_BYTES = 128 << 10;
  private static final int SEEK_STEPS = 1000;

  private final Keyspace keys;
  private final Space space;

  public AllKeys(Keyspace keys) {
    this.keys = keys;
    this.space = keys.databases.selected;
  }

  /** Returns the number of keys, including expired ones that are not removed yet. */
  public long count() {
    requireConverted();
    SlotState slots = keys.slots();
    return slots == null || slots.hidden().isEmpty()
        ? space.keys
        : space.keys - new HiddenKeys(keys).count(slots);
  }

  /**
   * Visits about {@code count} keys, starting at a {@link ScanCursor}.
   *
   * @return the next cursor; 0 after the last key of the last group
   */
  public long scan(long cursor, long count, BiConsumer<byte[], ValueType> visitor) {
    SlotState slots = keys.slots();
    long start = keys.hasStaticRange() ? ScanCursor.startOf(keys.group) : 0;
    long from;
    int end;
    if (slots == null) {
      from = cursor - start;
      end = Slots.COUNT;
    } else {
      // In a managed cluster, the cursor passes the slots in their order, whichever groups own
      // them. In a converted one it may also name a group, as servers with --members need.
      from = keys.groups > 1 || keys.isSharded() ? ScanCursor.withoutGroup(cursor) : cursor;
      end =
          keys.hasStaticRange()
              ? Slots.last(keys.group, keys.groups) + 1
              : slots.owned.nextClearBit(ScanCursor.slotAt(from));
    }
    long nextGroup =
        keys.hasStaticRange() && keys.group + 1 < keys.groups
            ? ScanCursor.startOf(keys.group + 1)
            : 0;
    var scan =
        new Predicate<Row>() {
          long left = count;
          long last = -1;
          long next = nextGroup + startOf(end % Slots.COUNT);

          @Override
          public boolean test(Row row) {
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
    visit(Math.min(Math.max(0, from), startOf(end)), startOf(end), scan);
    return scan.next;
  }

  /** Visits all keys. A {@link #scan} would end at the first slot of another managed group. */
  public void forEach(BiConsumer<byte[], ValueType> visitor) {
    visit(
        0,
        startOf(Slots.COUNT),
        row -> {
          KeyEntry entry = KeyEntry.decode(row);
          if (keys.isLive(entry)) {
            visitor.accept(entry.key, entry.type);
          }
          return true;
        });
  }

  /** Passes the keys of a slot to a visitor, until it returns false. */
  private void visitSlot(int slot, Predicate<byte[]> visitor) {
    visitLive(startOf(slot), startOf(slot + 1), visitor);
  }

  /** Returns one of the keys that follow a random position; null if there is no key. */
  public byte @Nullable [] random(Random random) {
    int slot = random.nextInt(Slots.COUNT);
    if (keys.distribution() == Distribution.SLOTS && keys.hasStaticRange()) {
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
    if (space.expiringKeys == 0 || space.earliestExpiry >= time) {
      return due;
    }
    keys.cache.writeBack();
    byte[] from = Layout.numbered(Layout.EXPIRY, space.earliestExpiry, Bytes.EMPTY);
    space.earliestExpiry = Long.MAX_VALUE;
    int[] bytes = {0};
    space.records.visit(
        from,
        Layout.end(Layout.EXPIRY),
        row -> {
          long expiry = Layout.numberOf(row.key());
          space.earliestExpiry = Math.min(space.earliestExpiry, expiry);
          bytes[0] += row.key().length;
          return expiry < time && bytes[0] < EXPIRY_BATCH_BYTES && due.add(Layout.keyOf(row.key()));
        });
    return due;
  }

  /** Removes all keys of the selected database. */
  public void clear() {
    if (space.keys == keys.state.keys && (space.number == 0 || !keys.state.isConverting)) {
      clearAllDatabases();
      return;
    }
    keys.countWork(100L * SEEK_STEPS);
    keys.cache.forgetAll(space);
    deleteKeys(
        space,
        entry -> {
          if (entry.hasBody) {
            entry.loadContainer(space.records, keys.parts).discard();
          }
        });
    keys.listener().flushed();
  }

  /** Removes the keys of all databases. */
  public void clearAllDatabases() {
    keys.countWork(100L * SEEK_STEPS);
    keys.cache.clear(entry -> {
      if (entry.type != ValueType.NONE) {
        keys.removals.add(keys.databases.space(entry.space), entry);
      }
    });
    for (int number = 0; number < Keyspace.DATABASES; number++) {
      // A space without keys can still have the records of removed ones. A managed group may have
      // used and swapped its databases before it became a shard.
      if (number == 0 || keys.hasDatabases() || keys.slots() != null) {
        deleteKeys(keys.databases.space(number), entry -> {});
      }
    }
    keys.parts.clear();
    new SlotChanges(keys).flushed();
    keys.listener().flushed();
  }

  private void deleteKeys(Space from, Consumer<KeyEntry> action) {
    from.records.forEach(
        Layout.start(Layout.ENTRY),
        Layout.end(Layout.ENTRY),
        row -> {
          KeyEntry entry = KeyEntry.decode(row);
          keys.removals.add(from, entry);
          action.accept(entry);
        });
    for (byte type : new byte[] {Layout.ENTRY, Layout.OLD_STRING, Layout.ELEMENT, Layout.EXPIRY}) {
      from.records.deleteRange(Layout.start(type), Layout.end(type));
    }
    keys.state.isConverting &= from.number != 0;
    keys.databases.countNone(from);
  }

  /** Exchanges the keys of two databases. */
  public void swap(int first, int second) {
    if (first != second) {
      // A later flush dates the removal of each stored key to the swap, so all replicas must have
      // stored the same keys.
      keys.cache.writeBack();
      keys.databases.swap(first, second);
      keys.moves().allKeysReady();
      keys.listener().flushed();
    }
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

  private void visit(long from, long to, Predicate<Row> visitor) {
    requireConverted();
    space.records.beforeDiskAccess();
    keys.cache.writeBack();
    keys.countWork(SEEK_STEPS);
    space.records.visit(
        Layout.numbered(Layout.ENTRY, from, Bytes.EMPTY),
        Layout.numbered(Layout.ENTRY, to, Bytes.EMPTY),
        row -> {
          keys.countWork(32 + (row.key().length + row.value().length) / Keyspace.BYTES_PER_STEP);
          SlotState slots = keys.slots();
          return (slots != null && !slots.owns(HiddenKeys.slotOf(row.key()))) || visitor.test(row);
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
