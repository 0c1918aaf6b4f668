package io.github.skywalker.storage;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Finds the groups that had records in damaged or missing batches.
 *
 * <p>An intact header contains the groups of its batch. For a batch without one, later batches
 * contain them (see {@link RecentGroups}). If both are lost, every group may have lost a vote, even
 * one of which the log has no other record.
 */
final class AffectedGroups {

  /**
   * Consecutive batches that must have been on disk and cannot be read.
   *
   * @param where a description of the damage and its position
   */
  record Gap(long first, long last, String where) {

    String message() {
      String batches = first == last ? "Batch " + first : "Batches " + first + " to " + last;
      return batches + " of the log cannot be read: " + where + ".";
    }
  }

  private final List<SegmentScan> scans;
  private final HighWaterMark.@Nullable SyncedBatch lastBatch;

  /** The affected groups so far, with a description of the damage for each. */
  final Map<Integer, String> damage = new TreeMap<>();

  private final long oldest;

  /** The last batch of each run, by its first batch. */
  private final NavigableMap<Long, Long> intact = new TreeMap<>();

  /** The result of {@link #earlierGroupsByBatch}; null until the files were read for it. */
  private @Nullable NavigableMap<Long, List<RecentGroups.Range>> earlierGroups;

  /** The description of a damage that may affect every group; null if there is none. */
  @Nullable String ofEveryGroup;

  /**
   * Creates the search.
   *
   * @param runs the intact batches of the log
   * @param oldest the number of the oldest batch that is needed
   * @param lastBatch the newest batch that is known to have been synced; null if there is none
   */
  AffectedGroups(
      List<SegmentScan> scans,
      List<SegmentScan.Run> runs,
      long oldest,
      HighWaterMark.@Nullable SyncedBatch lastBatch) {
    this.scans = scans;
    runs.forEach(run -> intact.put(run.first(), run.last().number()));
    this.oldest = oldest;
    this.lastBatch = lastBatch;
  }

  /**
   * Adds the groups that had records in the batches of a gap.
   *
   * @return these groups; {@link GroupSet#EVERY} if they are unknown
   */
  int[] add(Gap gap) throws IOException {
    List<long[]> unknown = new ArrayList<>(List.of(new long[] {gap.first, gap.last}));
    NavigableSet<Integer> groups = new TreeSet<>();
    for (SegmentScan scan : scans) {
      for (SegmentScan.DamagedBatch damaged : scan.damagedBatches) {
        long number = damaged.header().number();
        if (number >= gap.first && number <= gap.last) {
          take(unknown, number, number);
          for (int group : damaged.groups()) {
            groups.add(group);
            damage.putIfAbsent(
                group,
                String.format(
                    "Batch %s of the log, at offset %s of %s, cannot be read: the checksum of its"
                        + " records is wrong.",
                    number, damaged.header().offset(), damaged.file()));
          }
        }
      }
    }
    readLaterBatches(gap, unknown, groups);
    HighWaterMark.LastSegment last = lastBatch == null ? null : lastBatch.last();
    if (lastBatch != null && last != null && take(unknown, last.first(), lastBatch.batch())) {
      Arrays.stream(last.groups()).forEach(groups::add);
    }
    if (!unknown.isEmpty()) {
      if (ofEveryGroup == null) {
        ofEveryGroup = gap.message() + " Any group may have had records there.";
      }
      return GroupSet.EVERY;
    }
    for (int group : groups) {
      damage.putIfAbsent(group, gap.message());
    }
    return groups.stream().mapToInt(group -> group).toArray();
  }

  /**
   * Takes the groups of missing batches from later batches. Starts with the nearest one, because a
   * batch that was written before the damage describes the original batches.
   */
  private void readLaterBatches(Gap gap, List<long[]> unknown, Set<Integer> groups)
      throws IOException {
    for (List<RecentGroups.Range> batch :
        earlierGroupsByBatch().tailMap(gap.first, false).values()) {
      if (unknown.isEmpty()) {
        return;
      }
      for (RecentGroups.Range range : batch) {
        if (take(unknown, range.first(), range.last())) {
          Arrays.stream(range.groups()).forEach(groups::add);
        }
      }
    }
  }

  /**
   * Returns the groups that batches store about missing earlier ones, by the number of the storing
   * batch. The groups of intact batches are left out, because their size grows with the log.
   */
  private NavigableMap<Long, List<RecentGroups.Range>> earlierGroupsByBatch() throws IOException {
    if (earlierGroups != null) {
      return earlierGroups;
    }
    NavigableMap<Long, List<RecentGroups.Range>> found = new TreeMap<>();
    CRC32C crc = new CRC32C();
    for (SegmentScan scan : scans) {
      SegmentContent content = SegmentContent.of(scan.file);
      BatchFormat.Header batch = SegmentScan.next(content, 0, crc);
      while (batch != null) {
        if (scan.isOfThisLog(content, batch)) {
          List<RecentGroups.Range> ranges =
              batch.earlierGroups(content).stream().filter(this::mayBeMissing).toList();
          if (!ranges.isEmpty()) {
            found.putIfAbsent(batch.number(), ranges);
          }
        }
        int step = batch.recordsIntact(content, crc) ? batch.end() : batch.offset() + 1;
        batch = SegmentScan.next(content, BatchFormat.align(step), crc);
      }
    }
    earlierGroups = found;
    return found;
  }

  private boolean mayBeMissing(RecentGroups.Range range) {
    Map.Entry<Long, Long> run = intact.floorEntry(range.first());
    return range.last() >= oldest && (run == null || run.getValue() < range.last());
  }

  /** Removes numbers from the unknown ranges. Returns whether any of them was unknown. */
  @CanIgnoreReturnValue
  private static boolean take(List<long[]> unknown, long first, long last) {
    boolean any = false;
    for (int i = unknown.size() - 1; i >= 0; i--) {
      long[] range = unknown.get(i);
      if (first > range[1] || last < range[0]) {
        continue;
      }
      any = true;
      unknown.remove(i);
      if (range[0] < first) {
        unknown.add(new long[] {range[0], first - 1});
      }
      if (last < range[1]) {
        unknown.add(new long[] {last + 1, range[1]});
      }
    }
    return any;
  }
}
