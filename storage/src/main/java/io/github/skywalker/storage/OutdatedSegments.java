package io.github.skywalker.storage;

import io.github.skywalker.storage.LogStore.OldValues;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/**
 * Finds the groups whose values keep the part of the log in use that is older than its bound.
 *
 * <p>Only a few segments at each end of that part are examined, because it can be very long. The
 * oldest ones must be freed first. The newest ones let an active group delete all its outdated
 * values at once.
 *
 * <p>Thread: any. Guarded by {@code this}.
 */
final class OutdatedSegments {
  private final JournalIndex index;
  private List<Segment> examined = List.of();
  private SortedMap<Integer, OldValues> groups = Collections.emptySortedMap();

  OutdatedSegments(JournalIndex index) {
    this.index = index;
  }

  /** See {@link LogStore#keepNewest}. */
  synchronized SortedMap<Integer, OldValues> groupsBefore(long keptBytes) {
    List<Segment> present = bothEnds(index.sealed(), keptBytes);
    if (!present.equals(examined)) {
      examined = present;
      groups = Collections.unmodifiableSortedMap(holdersOf(present));
    }
    return groups;
  }

  /** The open segment is assumed to be as large as the one before it. */
  private static List<Segment> bothEnds(Segment[] sealed, long keptBytes) {
    int outdated = sealed.length;
    long newer = outdated == 0 ? 0 : sealed[outdated - 1].end();
    while (outdated > 0 && newer + sealed[outdated - 1].end() <= keptBytes) {
      newer += sealed[--outdated].end();
    }
    List<Segment> ends = new ArrayList<>();
    for (int i = 0; i < outdated; i++) {
      if (i < CleaningCandidates.SEGMENTS || i >= outdated - CleaningCandidates.SEGMENTS) {
        ends.add(sealed[i]);
      }
    }
    return ends;
  }

  private SortedMap<Integer, OldValues> holdersOf(List<Segment> segments) {
    Set<Integer> largest = new TreeSet<>();
    segments.forEach(segment -> CleaningCandidates.addLargest(index, segment, largest));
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
