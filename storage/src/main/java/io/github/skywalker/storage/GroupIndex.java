package io.github.skywalker.storage;

import org.jspecify.annotations.Nullable;

/** The in-memory index of one group. Guarded by the lock of {@link JournalIndex}. */
final class GroupIndex {

  private final int group;

  /** The position of the newest state; null if there is none. */
  @Nullable RecordPosition state;

  /** The highest instance with a value; 0 if there is none. */
  long last;

  long cleanedUpTo;

  /** The segment with the newest record that stores {@link #cleanedUpTo}. */
  @Nullable Segment cleanedIn;

  /** Segments with a lower base contain no needed value at or below {@link #cleanedUpTo}. */
  long cleanBase;

  /** Segments with a lower base contain no needed value. */
  long dropBase;

  /** The open segment if it contains a record of the group, otherwise null. */
  @Nullable Segment openSegment;

  /** The positions of the values in the open segment. */
  PositionList open = new PositionList();

  GroupIndex(int group, long dropBase) {
    this.group = group;
    this.dropBase = dropBase;
  }

  int group() {
    return group;
  }

  boolean isEmpty() {
    return state == null && last == 0 && cleanedUpTo == 0;
  }
}
