package io.github.skywalker.storage;

import io.github.skywalker.storage.disk.DamagedException;
import java.io.IOException;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Reads the remaining records of a damaged log, in the order in which they were written. Each call
 * of {@link #read} reads all files again.
 *
 * @param runs the readable batches at the time when the log was opened, by number
 * @param gaps the missing batches, by number, with their groups
 */
record DamagedLogReader(List<SegmentScan.Run> runs, List<RecentGroups.Range> gaps) {

  static final DamagedLogReader EMPTY = new DamagedLogReader(List.of(), List.of());

  /** Reads the remaining records of one group; see {@link LogStore#readDamagedGroup}. */
  void read(int group, LogStore.DamagedGroupVisitor visitor) throws IOException {
    CRC32C crc = new CRC32C();
    long newest = 0;
    for (SegmentScan.Run run : runs) {
      // The log writer may be appending to the file, so the bytes after the run are not read.
      SegmentContent content = SegmentContent.of(run.file(), run.last().recordsEnd());
      int at = run.begin();
      for (long number = run.first(); number <= run.last().number(); number++) {
        BatchFormat.Header batch = run.batch(number, content, at, crc);
        if (batch == null || !batch.recordsIntact(content, crc)) {
          throw new DamagedException(
              run.file() + " changed since the log was opened, at offset " + at + ".");
        }
        if (number > newest) {
          reportLost(group, newest, number, visitor);
          newest = number;
          reportRecords(group, content, batch, visitor);
        }
        at = batch.end();
      }
    }
    reportLost(group, newest, Long.MAX_VALUE, visitor);
  }

  private void reportLost(int group, long newest, long next, LogStore.DamagedGroupVisitor visitor) {
    for (RecentGroups.Range gap : gaps) {
      if (gap.first() > newest && gap.last() < next && GroupSet.contains(gap.groups(), group)) {
        visitor.lost(gap.last());
      }
    }
  }

  private static void reportRecords(
      int of,
      SegmentContent content,
      BatchFormat.Header batch,
      LogStore.DamagedGroupVisitor visitor)
      throws IOException {
    SegmentReplay.records(
        content,
        batch,
        (code, group, instance, offset, length) -> {
          LogRecord.Kind kind =
              switch (code) {
                case BatchFormat.STATE -> LogRecord.Kind.STATE;
                case BatchFormat.VALUE -> LogRecord.Kind.VALUE;
                case BatchFormat.DROP -> LogRecord.Kind.DROP;
                default -> null;
              };
          if (group == of && kind != null) {
            visitor.record(
                new LogRecord(
                    group,
                    kind,
                    instance,
                    BatchFormat.head(content, offset),
                    BatchFormat.body(content, offset)));
          }
        });
  }
}
