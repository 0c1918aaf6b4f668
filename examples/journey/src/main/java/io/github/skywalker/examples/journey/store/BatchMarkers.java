package io.github.skywalker.examples.journey.store;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBIterator;
import org.iq80.leveldb.WriteBatch;

/**
 * Detects whether a batch is missing in the middle of a database.
 *
 * <p>The log of LevelDB is not synced. After a crash LevelDB silently skips the parts of its log
 * that it cannot read, even if complete batches follow. Therefore each batch writes a marker, which
 * is an empty record with the next sequence number as its key, and the {@link AppliedRecord} names
 * the markers that must exist. If the last batches are lost, the database holds an older {@link
 * AppliedRecord}, which is correct. If a batch in the middle is lost, its marker is missing, and
 * the database is damaged.
 *
 * <p>A batch can be lost only while it is in the log of LevelDB and in no table. The markers of
 * older batches are removed.
 */
final class BatchMarkers {

  /**
   * The total size of the batches whose markers are kept. The log of LevelDB never holds more than
   * two write buffers, each followed by one batch. A batch counts as at most one write buffer.
   */
  static final long WINDOW_BYTES = 4L * Engine.WRITE_BUFFER_BYTES;

  /** The number of bytes that a marker and the {@link AppliedRecord} add to each batch. */
  private static final int OWN_BYTES = 40;

  /** The sizes of the batches that have a marker, oldest first. */
  private final Deque<Integer> bytes = new ArrayDeque<>();

  private final long windowBytes;
  private long totalBytes;
  private long oldestMarker;
  private long newestMarker;

  private BatchMarkers(AppliedRecord from, long windowBytes) {
    this.windowBytes = windowBytes;
    this.oldestMarker = from.oldestMarker();
    this.newestMarker = from.newestMarker();
    for (long number = oldestMarker; number <= newestMarker; number++) {
      bytes.addLast(0);
    }
  }

  /**
   * Reads the markers of a database that has just been opened.
   *
   * @throws DamageException if a marker is missing
   */
  static BatchMarkers open(DB db, AppliedRecord applied, long windowBytes) throws IOException {
    try (DBIterator records = db.iterator(Engine.verified())) {
      long expected = applied.oldestMarker();
      records.seek(RecordKeys.marker(expected));
      while (records.hasNext()) {
        byte[] key = records.next().getKey();
        if (!RecordKeys.isMarker(key)) {
          break;
        }
        if (RecordKeys.numberOf(key) != expected) {
          throw new DamageException("batch " + expected + " is missing in the middle");
        }
        expected++;
      }
      if (expected != applied.newestMarker() + 1) {
        throw new DamageException("batch " + expected + " is missing at the end");
      }
    }
    return new BatchMarkers(applied, windowBytes);
  }

  /**
   * Adds the next marker to a batch, and removes the markers that are no longer needed.
   *
   * @param batch the batch that is written next
   * @param batchBytes the size of its other records
   * @param instance the instance of its commands
   * @return the record to store with the batch
   */
  AppliedRecord extend(WriteBatch batch, int batchBytes, long instance) {
    newestMarker++;
    batch.put(RecordKeys.marker(newestMarker), new byte[0]);
    bytes.addLast(OWN_BYTES + batchBytes);
    totalBytes += OWN_BYTES + batchBytes;
    while (totalBytes - bytes.getFirst() >= windowBytes) {
      totalBytes -= bytes.removeFirst();
      batch.delete(RecordKeys.marker(oldestMarker));
      oldestMarker++;
    }
    return new AppliedRecord(instance, oldestMarker, newestMarker);
  }
}
