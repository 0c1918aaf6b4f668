package io.github.skywalker.examples.journey.keyspace;

import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The steps that take a group from one {@link Distribution} to the next. Each step is short, and
 * has no effect if it is repeated or comes late. So any server can continue after a crash.
 */
public final class Migration {

  private static final int STEP_RECORDS = 4000;
  private static final int STEP_BYTES = 512 << 10;

  private final Keyspace keys;
  private final GroupMetadata state;
  private final Records records;
  private final PortableRecords portable;

  public Migration(Keyspace keys) {
    this.keys = keys;
    this.state = keys.state;
    this.records = keys.records;
    this.portable = new PortableRecords(records, keys.parts);
  }

  /** Switches to format 2, and converts the next strings of format 1. */
  public void convert() {
    if (state.distribution == Distribution.FORMAT_1) {
      state.distribution = Distribution.CHECKSUM;
      state.isConverting = true;
      state.cursor = Layout.start(Layout.OLD_STRING);
    }
    if (!state.isConverting) {
      return;
    }
    byte[] end = Layout.end(Layout.OLD_STRING);
    for (Row row : records.page(state.cursor, end, STEP_RECORDS)) {
      KeyEntry entry = KeyEntry.ofOldString(Layout.keyOf(row.key()), row.value());
      keys.cache.forget(entry);
      entry.isOld = false;
      entry.writeTo(records);
      records.delete(row.key());
      keys.databases.count(entry, 1);
      state.cursor = row.key();
    }
    state.isConverting = !records.page(state.cursor, end, 1).isEmpty();
  }

  /**
   * Makes the group refuse all commands, so that the keys can move. Does nothing until the
   * conversion is complete.
   */
  public void beginMove() {
    if (state.distribution == Distribution.CHECKSUM && !state.isConverting) {
      keys.cache.writeBack();
      keys.cache.clear(entry -> {});
      state.distribution = Distribution.MOVING;
      state.cursor = Layout.start(Layout.ELEMENT);
    }
  }

  /**
   * Makes the next step that needs no other group.
   *
   * @throws CommandException unless the group has sent all its records, or uses slots
   */
  public void prepare() {
    convert();
    beginMove();
    if (state.distribution != Distribution.SLOTS) {
      requireMoving();
      if (export() != null) {
        throw new CommandException("the group has keys of other groups");
      }
    }
  }

  /** Throws {@link CommandException} unless the group sends and receives records. */
  public void requireMoving() {
    if (state.distribution != Distribution.MOVING) {
      throw new CommandException("the group is not moving its keys to their slots");
    }
  }

  /**
   * The next records that belong to other groups.
   *
   * @param byGroup the records for each group; may be empty
   * @param end the argument of {@link #release}, once these groups have the records
   */
  public record Export(Map<Integer, List<Row>> byGroup, byte[] end) {}

  /** Reads the next records to move; null if all have moved. Changes nothing. */
  public @Nullable Export export() {
    if (state.distribution != Distribution.MOVING) {
      return null;
    }
    Map<Integer, List<Row>> byGroup = new TreeMap<>();
    var batch =
        new Predicate<Row>() {
          byte @Nullable [] end;
          long bytes;
          int count;

          @Override
          public boolean test(Row row) {
            bytes += row.key().length + row.value().length;
            if (end != null && bytes > STEP_BYTES) {
              return false;
            }
            end = Layout.after(row.key());
            if (ownerOf(row) != keys.group) {
              byGroup.computeIfAbsent(ownerOf(row), group -> new ArrayList<>()).add(row);
            }
            return ++count < STEP_RECORDS;
          }
        };
    portable.visit(state.cursor, Layout.end(Layout.ENTRY), batch);
    return batch.end == null ? null : new Export(byGroup, batch.end);
  }

  /** Stores a record from another group. */
  public void receive(Row row) {
    if (state.distribution != Distribution.MOVING) {
      return;
    }
    if (records.get(Layout.entry(Layout.keyOf(row.key()))) != null) {
      return; // The record is repeated: the entry of a key arrives after its elements.
    }
    if (row.key()[0] == Layout.ELEMENT) {
      records.put(row.key(), row.value());
    } else {
      KeyEntry entry = KeyEntry.decode(row);
      portable.assemble(entry);

      entry.version = 0; // The versions of different groups are not comparable.
      entry.storedExpiry = Keyspace.NEVER;
      entry.writeTo(records);
      if (entry.hasBody) {
        entry.loadContainer(records, keys.parts);
      }
      keys.databases.count(entry, 1);
      keys.databases.space(0).earliestExpiry = 0;
    }
  }

  /**
   * Returns whether a record is an element that its new group has received. It counts as deleted,
   * although its container is deleted only with the entry of the key.
   */
  static boolean isReleased(byte[] record, GroupMetadata state, int group, int groups) {
    return state.distribution == Distribution.MOVING
        && record[0] == Layout.ELEMENT
        && Arrays.compareUnsigned(record, state.cursor) < 0
        && Distribution.SLOTS.groupOf(Layout.keyOf(record), groups) != group;
  }

  /** Deletes the exported records before {@code end}. Their new groups must have received them. */
  public void release(byte[] end) {
    if (state.distribution != Distribution.MOVING
        || Arrays.compareUnsigned(end, state.cursor) <= 0) {
      return;
    }
    records.forEach(
        state.cursor[0] < Layout.ENTRY ? Layout.start(Layout.ENTRY) : state.cursor,
        end,
        row -> {
          if (ownerOf(row) != keys.group) {
            delete(row);
          }
        });
    state.cursor = end;
  }

  /** Switches to slots. All groups must have released their records. */
  public void endMove() {
    if (state.distribution == Distribution.MOVING) {
      state.distribution = Distribution.SLOTS;
      keys.listener().restored();
    }
  }

  private void delete(Row row) {
    KeyEntry entry = KeyEntry.decode(row);
    keys.cache.forget(entry);
    records.delete(row.key());
    if (entry.hasBody) {
      entry.loadContainer(records, keys.parts).discard();
      records.delete(Layout.body(entry.key));
    }
    if (entry.expiry != Keyspace.NEVER) {
      records.delete(Layout.numbered(Layout.EXPIRY, entry.expiry, entry.key));
    }
    keys.databases.count(entry, -1);
    state.movedKeys++;
  }

  private int ownerOf(Row row) {
    return Distribution.SLOTS.groupOf(Layout.keyOf(row.key()), keys.groups);
  }
}
