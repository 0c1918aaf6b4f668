package io.github.skywalker.storage;

import io.github.skywalker.storage.disk.DamagedException;
import java.io.IOException;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The records in the log of a stopped node that are still needed: for each group the newest state,
 * and for each instance the newest value. A node that starts reads the same records.
 */
public record OfflineRecords(JournalIndex index, LogRecovery recovery) {

  /** Returns the groups with a record in the log. */
  public SortedSet<Integer> groups() {
    return index.groups();
  }

  /** Returns the groups that may have lost records, with a description of the damage. */
  public Map<Integer, String> damage() {
    return recovery.damage;
  }

  /** Like {@link LogStore#readDamagedGroup}. */
  public void readDamagedGroup(int group, LogStore.DamagedGroupVisitor visitor) throws IOException {
    recovery.damagedLog().read(group, visitor);
  }

  public long newestBatch() {
    return recovery.nextBatch - 1;
  }

  /**
   * Returns the newest state of a group; null if it has none.
   *
   * @throws DamagedException if the record can no longer be read
   */
  public @Nullable LogRecord state(int group) throws IOException {
    return RecordReader.newest(index, group, LogRecord.Kind.STATE, 0);
  }

  /** Returns the highest instance with a value of the group; 0 if there is none. */
  public long last(int group) {
    return index.last(group);
  }

  /** Returns the highest instance up to which the group has cleaned its log; 0 if it has not. */
  public long cleanedUpTo(int group) {
    return index.cleanedUpTo(group);
  }

  /**
   * Returns the newest value record of an instance; null if there is none.
   *
   * @throws DamagedException if the record can no longer be read
   */
  public @Nullable LogRecord read(int group, long instance) throws IOException {
    return RecordReader.newest(index, group, LogRecord.Kind.VALUE, instance);
  }
}
