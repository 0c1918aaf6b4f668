package io.github.skywalker.storage;

import io.github.skywalker.storage.index.SegmentIndex;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A part of the log: consecutive batches in one file. A segment is identified by its base, the
 * number of its first batch.
 *
 * <p>The newest segment is open, and the positions of its records are in {@link GroupIndex}. A
 * sealed segment no longer changes, except that its positions may be moved to the {@link
 * SegmentIndex}.
 */
final class Segment {

  /**
   * A summary of the values of one group in a sealed segment.
   *
   * @param last the highest instance; 0 if there is no value
   * @param bytes the total size of the records
   */
  record Holding(int group, long first, long last, long bytes) {}

  final SegmentFile file;

  /** The number of the first batch. */
  final long base;

  // Set when the segment is sealed.
  private long lastBatch;
  private int end;
  private int[] groups = GroupSet.NONE;
  private long[] first = new long[0];
  private long[] last = new long[0];
  private long[] bytes = new long[0];

  /**
   * The size of the needed records; negative until it is asked for. Guarded by the lock of {@link
   * JournalIndex}, which keeps it up to date.
   */
  long neededBytes = -1;

  /**
   * The positions for each group, in the order of {@link #groups}; null if only the index has them.
   */
  volatile PositionList @Nullable [] positions;

  /**
   * The checksum of each group's entry in the index, in the order of {@link #groups}. They are set
   * before the positions are released.
   */
  volatile int[] entryChecksums = new int[0];

  volatile boolean indexed;
  private volatile boolean retired;

  Segment(SegmentFile file, long base) {
    this.file = file;
    this.base = base;
  }

  long lastBatch() {
    return lastBatch;
  }

  /** Returns the offset after the last batch. */
  int end() {
    return end;
  }

  /** Ends the segment. */
  void seal(long lastBatch, int end, int[] groups, PositionList[] positions) {
    this.lastBatch = lastBatch;
    this.end = end;
    this.groups = groups;
    this.first = new long[groups.length];
    this.last = new long[groups.length];
    this.bytes = new long[groups.length];
    for (int i = 0; i < groups.length; i++) {
      PositionList list = positions[i];
      if (list.count() > 0) {
        first[i] = list.instance(0);
        last[i] = list.instance(list.count() - 1);
        bytes[i] = list.bytes();
      }
    }
    this.positions = positions;
  }

  /** Returns the sorted ids of the groups with any record in the segment. */
  int[] groups() {
    return groups;
  }

  int find(int group) {
    return Arrays.binarySearch(groups, group);
  }

  /** Returns the summary for the group at this index of {@link #groups}. */
  Holding holding(int at) {
    return new Holding(groups[at], first[at], last[at], bytes[at]);
  }

  boolean mayHold(int at, long instance) {
    return instance >= first[at] && instance <= last[at];
  }

  /**
   * Returns whether the segment is no longer needed. Another segment may have replaced it in its
   * file.
   */
  boolean retired() {
    return retired;
  }

  void retire() {
    retired = true;
  }
}
