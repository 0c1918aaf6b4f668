package io.github.skywalker.examples.journey.keyspace;

import com.google.common.primitives.Longs;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state of a group as sorted records that are the same on all replicas: a container appears as
 * one record for each element, without ids, pages and indexes. Digests and resharding use this
 * form. It is also the layout of the checkpoints in formats 1 and 2, and of the databases of
 * version 0.2.0.
 */
public final class PortableRecords {
  private static final long CACHE_BYTES = 1 << 20;

  private final Records records;
  private final Parts parts;

  /** The bodies of slots that a managed group does not own may still lack their parts. */
  private final @Nullable SlotState slots;

  PortableRecords(Records records, Parts parts) {
    this(records, parts, null);
  }

  private PortableRecords(Records records, Parts parts, @Nullable SlotState slots) {
    this.slots = slots;
    this.records = records;
    this.parts = parts;
  }

  /** Passes all records of a group to an action. The records must not change meanwhile. */
  public static void read(Records records, int group, int groups, Consumer<Row> action) {
    GroupMetadata state = GroupMetadata.read(records);
    Parts parts = new Parts(records, () -> CACHE_BYTES);
    for (int number = 1; number < Keyspace.DATABASES; number++) {
      PrefixedRecords space = Space.prefixed(number, records);
      new PortableRecords(space, parts, state.slots)
          .forEach(row -> action.accept(new Row(space.stored(row.key()), row.value())));
    }
    new PortableRecords(records, parts, state.slots)
        .forEach(row -> {
          if (!Migration.isReleased(row.key(), state, group, groups)) {
            action.accept(row);
          }
        });
  }

  private void forEach(Consumer<Row> action) {
    visit(
        Layout.start(Layout.OLD_STRING),
        Layout.start(Layout.PART),
        row -> {
          action.accept(row);
          return true;
        });
  }

  /** Fills an empty database with the result of {@link #read} in format 1 or 2. */
  public static final class Loader {
    private final PortableRecords target;
    private long keys;

    /** Creates a loader with a cache of about the given size. */
    public Loader(Records records, long cacheBytes) {
      this.target = new PortableRecords(records, new Parts(records, () -> cacheBytes));
    }

    public void add(Row row) {
      if (row.key()[0] == Layout.ENTRY) {
        target.assemble(KeyEntry.decode(row));
        keys++;
      }
      target.records.put(row.key(), row.value());
    }

    /** Writes the rest. Returns the number of keys that the state counts and the records lack. */
    public long finish() {
      target.parts.writeBack();
      return GroupMetadata.read(target.records).keys - keys;
    }
  }

  /** Passes the records of a range to a visitor, until it returns false. */
  void visit(byte[] from, byte[] to, Predicate<Row> visitor) {
    records.visit(
        Layout.bodyAt(from),
        to,
        row -> {
          if (!Layout.isBody(row.key())) {
            return Arrays.compareUnsigned(row.key(), from) < 0 || visitor.test(row);
          }
          byte[] key = Layout.keyOf(row.key());
          if (slots != null && !slots.owns(Slots.of(key))) {
            return visitor.test(new Row(row.key(), Bytes.EMPTY));
          }
          return Container.decode(parts, row.value())
              .visit(
                  Layout.firstPosition(row.key(), from),
                  (position, record) ->
                      visitor.test(new Row(Layout.element(key, position), record)));
        });
  }

  /** Builds the container of an entry, if it has one, from the stored records of its elements. */
  void assemble(KeyEntry entry) {
    if (!entry.hasBody) {
      return;
    }
    Container container = Container.create(parts, entry.type, Longs.fromByteArray(entry.payload));
    container.hasKey = true;
    byte[] first = Layout.element(entry.key, 0);
    byte[] end = Layout.element(entry.key, Long.MAX_VALUE);
    records.forEach(
        first, end, row -> container.load(Layout.positionOfElement(row.key()), row.value()));
    records.deleteRange(first, end);
    records.put(Layout.body(entry.key), container.encodeBody());
  }
}
