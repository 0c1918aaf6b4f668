package io.github.skywalker.storage;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the groups whose values keep the oldest segments from being freed. If these groups clean
 * their logs, {@link Reclaimer} copies the few records that other groups still need.
 */
final class CleaningCandidates {

  /** The number of old segments that are examined. */
  static final int SEGMENTS = 4;

  /** The part of a segment that may still be needed: {@code 1 / NEEDED_SHARE}. */
  private static final int NEEDED_SHARE = 4;

  private record Holder(int group, long bytes) {}

  private CleaningCandidates() {}

  /** Returns the ids of the groups. */
  static Set<Integer> of(JournalIndex index) {
    Set<Integer> found = new TreeSet<>();
    Segment[] sealed = index.sealed();
    for (int i = 0; i < Math.min(SEGMENTS, sealed.length); i++) {
      addLargest(index, sealed[i], found);
    }
    return found;
  }

  /** Returns the highest instance of a group in the examined segments; 0 if there is none. */
  static long lastInstance(JournalIndex index, int group) {
    long last = 0;
    Segment[] sealed = index.sealed();
    for (int i = 0; i < Math.min(SEGMENTS, sealed.length); i++) {
      int at = sealed[i].find(group);
      last = at < 0 ? last : Math.max(last, sealed[i].holding(at).last());
    }
    return last;
  }

  /** Adds the groups with the most needed bytes, until the other groups need only a small part. */
  static void addLargest(JournalIndex index, Segment segment, Set<Integer> found) {
    int[] groups = segment.groups();
    Holder[] holders = new Holder[groups.length];
    long needed = 0;
    for (int i = 0; i < groups.length; i++) {
      holders[i] = new Holder(groups[i], index.neededValueBytes(segment, i));
      needed += holders[i].bytes;
    }
    Arrays.sort(holders, Comparator.comparingLong(Holder::bytes).reversed());
    for (Holder holder : holders) {
      if (needed <= segment.end() / NEEDED_SHARE) {
        return;
      }
      found.add(holder.group);
      needed -= holder.bytes;
    }
  }
}
