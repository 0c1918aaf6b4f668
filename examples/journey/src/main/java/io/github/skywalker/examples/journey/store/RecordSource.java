package io.github.skywalker.examples.journey.store;

import io.github.skywalker.examples.journey.keyspace.PortableRecords;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** A sequence of {@link PortableRecords}: a checkpoint, or the database of an earlier version. */
interface RecordSource {
  long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

  void read(Consumer<Row> to) throws IOException;

  /**
   * Fills an empty database, and logs the progress.
   *
   * @return the number of keys that the source has counted and does not contain
   */
  default long loadInto(StoredRecords records, long cacheBytes) throws IOException {
    PortableRecords.Loader loader = new PortableRecords.Loader(records, cacheBytes);
    long[] bytes = {0};
    long[] reportedAt = {System.nanoTime()};
    read(row -> {
      loader.add(row);
      bytes[0] += row.key().length + row.value().length;
      if (System.nanoTime() - reportedAt[0] > PROGRESS_NANOS) {
        reportedAt[0] = System.nanoTime();
        LoggerFactory.getLogger(RecordSource.class)
            .info("{} has loaded {} MiB so far", records.disk(), bytes[0] >> 20);
      }
    });
    return loader.finish();
  }
}
