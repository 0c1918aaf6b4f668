package io.github.skywalker.storage;

import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.util.NotInlined;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The groups that had records in the most recent batches.
 *
 * <p>Each batch stores this information about earlier batches. If a batch cannot be read, not even
 * its header, a later batch still tells which groups may have lost a vote, and the other groups can
 * continue.
 *
 * <p>A batch describes the batch before it, and all batches that end less than one page before that
 * one, each separately. The first batch of a segment, and an empty batch that ends the log, also
 * describe the rest of the segment before them, as one set of groups.
 */
final class RecentGroups {

  /** The maximum number of group ids that a batch stores about other batches. */
  private static final int MAX_GROUPS = 2000;

  private final List<Range> recent = new ArrayList<>();

  /** The first batch after the last one whose groups are unknown. */
  private long knownFrom;

  /**
   * The groups of consecutive batches.
   *
   * @param groups the groups with a record in any of these batches
   * @param begin the position of the first batch, in bytes since the beginning of the whole log
   * @param bytes the total size of the batches in bytes
   */
  record Range(long first, long last, int[] groups, long begin, long bytes) {}

  void clear() {
    recent.clear();
    knownFrom = 0;
  }

  /**
   * Adds a range of lost batches.
   *
   * <p>If their groups are unknown, later batches describe neither them nor earlier ones. So the
   * next start also finds out that the groups are unknown.
   */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  void addLost(Range range) {
    if (range.groups == GroupSet.EVERY) {
      recent.clear();
      knownFrom = range.last + 1;
    } else {
      add(range);
    }
  }

  @NotInlined
  void add(Range range) {
    recent.addLast(range);
    long limit = range.begin - Disk.PAGE_BYTES;
    int kept = 0;
    int count = 0;
    while (kept < recent.size()) {
      Range each = recent.get(recent.size() - 1 - kept);
      count += each.groups.length;
      if (kept > 0 && (count > MAX_GROUPS || each.begin <= limit - each.bytes)) {
        break;
      }
      kept++;
    }
    while (recent.size() > kept) {
      recent.removeFirst();
    }
  }

  /**
   * Returns the information that the next batch stores. It is valid until the next change.
   *
   * @param segmentFirst the first batch of the segment that is described completely; 0 to describe
   *     only the recent batches
   * @param segmentGroups the groups of that segment
   */
  @NotInlined
  List<Range> ranges(long segmentFirst, int[] segmentGroups) {
    long first = Math.max(segmentFirst, knownFrom);
    if (segmentFirst == 0 || recent.isEmpty() || first >= recent.getFirst().first) {
      return recent;
    }
    List<Range> all = new ArrayList<>(recent);
    all.addFirst(new Range(first, recent.getFirst().first - 1, segmentGroups, 0, 0));
    return all;
  }

  static int encodedSize(List<Range> ranges) {
    int size = Varint.size(ranges.size());
    for (int i = 0; i < ranges.size(); i++) {
      Range each = ranges.get(i);
      size += Varint.size(each.last - each.first) + GroupSet.encodedSize(each.groups);
    }
    return size;
  }

  @NotInlined
  static void encode(List<Range> ranges, ByteBuffer into) {
    Varint.put(into, ranges.size());
    for (int i = 0; i < ranges.size(); i++) {
      Range each = ranges.get(i);
      Varint.put(into, each.last - each.first);
      GroupSet.encode(each.groups, into);
    }
  }

  /**
   * Reads the result of {@link #encode}. The caller has verified the checksum.
   *
   * @param next the number of the batch that stores the information. The last range ends just
   *     before this batch.
   */
  static List<Range> decode(ByteBuffer from, long next) {
    int count = (int) Varint.get(from);
    List<Range> relative = new ArrayList<>(count);
    long total = 0;
    for (int i = 0; i < count; i++) {
      long more = Varint.get(from);
      relative.add(new Range(total, total + more, GroupSet.decode(from), 0, 0));
      total += more + 1;
    }
    List<Range> ranges = new ArrayList<>(count);
    for (Range each : relative) {
      long shift = next - total;
      ranges.add(new Range(each.first + shift, each.last + shift, each.groups, 0, 0));
    }
    return ranges;
  }
}
