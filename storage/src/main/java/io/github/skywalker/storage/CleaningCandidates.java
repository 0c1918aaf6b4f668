package io.github.skywalker.storage;

import io.github.skywalker.storage.LogStore.OldValues;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Finds the groups whose values keep the oldest segments from being freed. If these groups clean
 * their logs, {@link Reclaimer} copies the few records that other groups still need.
 *
 * <p>Thread: any. Guarded by {@code this}.
 */
final class CleaningCandidates {

  /** The number of old segments that are examined. */
  private static final int SEGMENTS = 4;

  /** The part of a segment that may still be needed: {@code 1 / NEEDED_SHARE}. */
  private static final int NEEDED_SHARE = 4;

  private record Holder(int group, long bytes) {}

  private final JournalIndex index;

  /** The segments and the result of the last {@link #groupsBefore}. */
  private List<Segment> examined = List.of();

  private SortedMap<Integer, OldValues> outdatedGroups = Collections.emptySortedMap();

  CleaningCandidates(JournalIndex index) {
    this.index = index;
  }

  private Stream<Segment> oldest() {
    return Arrays.stream(index.sealed()).limit(SEGMENTS);
  }

  /** Returns the groups that must clean to free the oldest segments. */
  Set<Integer> ofOldest() {
    Set<Integer> found = new TreeSet<>();
    oldest().forEach(segment -> addLargest(segment, found));
    return found;
  }

  /** Returns the highest instance of a group in the oldest segments; 0 if there is none. */
  long lastInstance(int group) {
    return oldest()
        .filter(segment -> segment.find(group) >= 0)
        .mapToLong(segment -> segment.holding(segment.find(group)).last())
        .max()
        .orElse(0);
  }

  /** Adds the groups with the most needed bytes, until the other groups need only a small part. */
  private void addLargest(Segment segment, Set<Integer> found) {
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

  /** See {@link LogStore#keepNewest}. */
  synchronized SortedMap<Integer, OldValues> groupsBefore(long keptBytes) {
    List<Segment> present = bothEnds(index.sealed(), keptBytes);
    if (!present.equals(examined)) {
      examined = present;
      outdatedGroups = Collections.unmodifiableSortedMap(holdersOf(present));
    }
    return outdatedGroups;
  }

  /**
   * Returns a few segments at each end of the outdated part, which can be very long. The oldest
   * ones must be freed first. The newest ones let an active group delete all its outdated values at
   * once. The open segment is assumed to be as large as the one before it.
   */
  private static List<Segment> bothEnds(Segment[] sealed, long keptBytes) {
    int outdated = sealed.length;
    long newer = outdated == 0 ? 0 : sealed[outdated - 1].end();
    while (outdated > 0 && newer + sealed[outdated - 1].end() <= keptBytes) {
      newer += sealed[--outdated].end();
    }
    List<Segment> ends = new ArrayList<>();
    for (int i = 0; i < outdated; i++) {
      if (i < SEGMENTS || i >= outdated - SEGMENTS) {
        ends.add(sealed[i]);
      }
    }
    return ends;
  }

  private SortedMap<Integer, OldValues> holdersOf(List<Segment> segments) {
    Set<Integer> largest = new TreeSet<>();
    segments.forEach(segment -> addLargest(segment, largest));
    SortedMap<Integer, OldValues> holders = new TreeMap<>();
    for (Segment segment : segments) {
      for (int at = 0; at < segment.groups().length; at++) {
        if (index.neededValueBytes(segment, at) > 0) {
          int group = segment.groups()[at];
          holders.merge(
              group,
              new OldValues(segment.holding(at).last(), largest.contains(group)),
              BinaryOperator.maxBy(Comparator.comparingLong(OldValues::upTo)));
        }
      }
    }
    return holders;
  }
}
