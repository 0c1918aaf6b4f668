package io.github.skywalker.storage;

import io.github.skywalker.storage.disk.DamagedException;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads the records of a segment file. */
final class SegmentReplay {

  @FunctionalInterface
  interface Visitor {
    void record(int code, int group, long instance, int offset, int length) throws IOException;
  }

  private SegmentReplay() {}

  /** Passes all records of an intact batch to a visitor. */
  static void records(SegmentContent content, BatchFormat.Header batch, Visitor visitor)
      throws IOException {
    int at = batch.recordsAt();
    int end = batch.recordsEnd();
    while (at < end) {
      at += record(content, at, visitor);
    }
  }

  /** Passes the record at an offset to a visitor, and returns its length. */
  static int record(SegmentContent content, int at, Visitor visitor) throws IOException {
    int kindAndHead = content.getInt(at + 4);
    int length = (int) BatchFormat.recordLength(kindAndHead, content.getInt(at + 8));
    visitor.record(
        kindAndHead >>> 24, content.getInt(at + 12), content.getLong(at + 16), at, length);
    return length;
  }

  /**
   * Rebuilds the positions of a sealed segment.
   *
   * @return null if the segment was retired in the meantime
   * @throws DamagedException if the file no longer contains all batches of the segment
   */
  static PositionList @Nullable [] positions(Segment segment) throws IOException {
    try {
      PositionList[] positions = readPositions(segment);
      return segment.retired() ? null : positions;
    } catch (IOException e) {
      if (segment.retired()) {
        return null;
      }
      throw e;
    }
  }

  private static PositionList[] readPositions(Segment segment) throws IOException {
    SegmentContent content = SegmentContent.of(segment.file, segment.end());
    CRC32C crc = new CRC32C();
    Map<Integer, PositionList> lists = new HashMap<>();
    Map<Integer, Long> cleaned = new HashMap<>();
    long expected = segment.base;
    int at = 0;
    while (at < content.length()) {
      BatchFormat.Header batch = BatchFormat.header(content, at, crc);
      if (batch == null
          || batch.base() != segment.base
          || batch.number() != expected
          || !batch.recordsIntact(content, crc)) {
        break;
      }
      records(
          content,
          batch,
          (code, group, instance, offset, length) -> {
            PositionList list = lists.computeIfAbsent(group, _ -> new PositionList());
            if (code == BatchFormat.VALUE) {
              list.put(instance, offset, length);
            } else if (code == BatchFormat.CLEAN && instance > cleaned.getOrDefault(group, 0L)) {
              cleaned.put(group, instance);
              list.removeUpTo(instance);
            } else if (code == BatchFormat.DROP) {
              lists.put(group, new PositionList());
            }
          });
      expected++;
      at = batch.end();
    }
    int[] groups =
        GroupSet.sorted(lists.keySet().stream().mapToInt(g -> g).toArray(), lists.size());
    if (expected != segment.lastBatch() + 1 || !Arrays.equals(groups, segment.groups())) {
      throw new DamagedException(
          segment.file
              + " is damaged: batch "
              + expected
              + ", expected at offset "
              + at
              + ", cannot be read. Nothing was changed. Stop the node and check the disk.");
    }
    PositionList[] positions = new PositionList[groups.length];
    for (int i = 0; i < groups.length; i++) {
      positions[i] = lists.getOrDefault(groups[i], new PositionList());
    }
    return positions;
  }
}
