package io.github.skywalker.storage;

import io.github.skywalker.storage.disk.DamagedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The batches in one segment file, as they were found when the log was opened. */
final class SegmentScan {

  /**
   * Consecutive intact batches without a gap between them.
   *
   * @param base the base of their segment
   * @param begin the offset of the first batch
   */
  record Run(SegmentFile file, long base, long first, int begin, BatchFormat.Header last) {

    /**
     * Reads the header of one of the batches again.
     *
     * @return null if this batch is no longer at this offset
     */
    BatchFormat.@Nullable Header batch(long number, SegmentContent content, int at, CRC32C crc)
        throws IOException {
      BatchFormat.Header found = BatchFormat.header(content, at, crc);
      return found != null && found.number() == number && found.base() == base ? found : null;
    }
  }

  /**
   * A batch with an intact header and damaged records.
   *
   * @param groups the groups with a record in the batch
   */
  record DamagedBatch(SegmentFile file, BatchFormat.Header header, int[] groups) {}

  /** Receives the intact batches, in the order of their offsets. */
  @FunctionalInterface
  interface Listener {
    Listener NONE = (batch, groups, records) -> {};

    /** The records are valid only during the call. */
    void intact(BatchFormat.Header batch, int[] groups, RecordHeaders records) throws IOException;
  }

  final SegmentFile file;
  final List<Run> runs = new ArrayList<>();
  final List<DamagedBatch> damagedBatches = new ArrayList<>();
  private final long dataIdHash;

  SegmentScan(SegmentFile file, SegmentContent content, long dataIdHash, Listener listener)
      throws IOException {
    this.file = file;
    this.dataIdHash = dataIdHash;
    CRC32C crc = new CRC32C();
    RecordHeaders records = new RecordHeaders();
    Run run = null;
    BatchFormat.Header batch = next(content, 0, crc);
    while (batch != null) {
      if (!isOfThisLog(content, batch)) {
        if (batch.offset() > 0) {
          // The content of a value may look like a batch, for example if a user stores segment
          // files in the log.
          batch = next(content, batch.offset() + BatchFormat.ALIGNMENT, crc);
          continue;
        }
        throw new DamagedException(
            file
                + " contains, at offset "
                + batch.offset()
                + ", a part of the log of another data directory. Nothing was changed. Restore the"
                + " right file.");
      }
      int[] groups = batch.groups(content);
      records.clear();
      if (!batch.recordsIntact(content, crc, records)) {
        damagedBatches.add(new DamagedBatch(file, batch, groups));
        batch = next(content, batch.offset() + BatchFormat.ALIGNMENT, crc);
        continue;
      }
      listener.intact(batch, groups, records);
      if (run != null && follows(batch, run)) {
        run = new Run(file, run.base, run.first, run.begin, batch);
        runs.set(runs.size() - 1, run);
      } else {
        run = new Run(file, batch.base(), batch.number(), batch.offset(), batch);
        runs.add(run);
      }
      batch = next(content, batch.end(), crc);
    }
  }

  boolean isOfThisLog(SegmentContent content, BatchFormat.Header batch) throws IOException {
    return BatchFormat.dataIdHash(content, batch) == dataIdHash;
  }

  private static boolean follows(BatchFormat.Header batch, Run run) {
    return batch.number() == run.last.number() + 1
        && batch.base() == run.base
        && batch.offset() == run.last.end();
  }

  /** Returns the first valid header at or after an offset; null if there is none. */
  static BatchFormat.@Nullable Header next(SegmentContent content, int from, CRC32C crc)
      throws IOException {
    int last = content.length() - BatchFormat.HEADER_BYTES;
    for (int at = from; at <= last; at += BatchFormat.ALIGNMENT) {
      if (content.getLong(at) == BatchFormat.MAGIC) {
        BatchFormat.Header header = BatchFormat.header(content, at, crc);
        if (header != null) {
          return header;
        }
      }
    }
    return null;
  }

  /** Returns the runs of one segment that end with batch {@code oldest} or later, in order. */
  List<Run> runsOf(long base, long oldest) {
    return runs.stream()
        .filter(run -> run.base == base && run.last.number() >= oldest)
        .sorted(Comparator.comparingLong(Run::first))
        .toList();
  }
}
