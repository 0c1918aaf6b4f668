package io.github.skywalker.examples.benchmark.features;

import com.google.common.io.Closer;
import com.google.common.primitives.Longs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The floor of calls with many rows: a sorted map or a plain RocksDB for each of three replicas,
 * each with one thread. They have no log, and encode nothing.
 */
final class PlainStores implements Closeable {
  private interface Pages {
    void put(long first, byte[] value) throws RocksDBException;

    List<byte[]> get(long first) throws RocksDBException;
  }

  private record Replica(Pages pages, ExecutorService thread) {
    CompletableFuture<?> run(boolean isPut, long first, byte[] value) {
      return CompletableFuture.runAsync(
          () -> {
            try {
              if (isPut) {
                pages.put(first, value);
              } else if (pages.get(first).size() != Items.PAGE) {
                throw new IllegalStateException("A page lacks rows");
              }
            } catch (RocksDBException failure) {
              throw new IllegalStateException(failure);
            }
          },
          thread);
    }
  }

  private final Closer closer = Closer.create();
  private final List<Replica> replicas = new ArrayList<>();
  private final byte[] value;

  /** Creates the stores with the rows of a case. */
  PlainStores(Case subject, Path directory) throws IOException {
    value = Requests.value(subject.bytes());
    for (int i = 0; i < FeatureCluster.NODES; i++) {
      Pages pages =
          subject.storage() == Storage.MEMORY
              ? new InMemory(new TreeMap<>(Arrays::compareUnsigned))
              : open(Files.createTempDirectory(directory, "plain-"));
      ExecutorService thread = Executors.newSingleThreadExecutor();
      closer.register(thread::close);
      replicas.add(new Replica(pages, thread));
    }
    for (long first = 0; first < subject.rows(); first += Items.PAGE) {
      put(first).join();
    }
  }

  private Pages open(Path directory) throws IOException {
    try {
      RocksDB database = RocksDB.open(directory.toString());
      closer.register(database::close);
      WriteOptions withoutLog = new WriteOptions().setDisableWAL(true);
      closer.register(withoutLog::close);
      return new OnDisk(database, withoutLog);
    } catch (RocksDBException failure) {
      throw new IOException("RocksDB cannot open " + directory, failure);
    }
  }

  Timing time(Case subject, Duration time) throws IOException {
    return Timing.of(() ->
        ClosedLoop.run(
            subject.inFlight(),
            ClosedLoop.during(time),
            () -> {
              long first = ThreadLocalRandom.current().nextLong(subject.rows() / Items.PAGE);
              return subject.feature() == Feature.PLAIN_PUT
                  ? put(first * Items.PAGE)
                  : replicas.getFirst().run(false, first * Items.PAGE, value);
            }));
  }

  private CompletableFuture<?> put(long first) {
    return CompletableFuture.allOf(
        replicas.stream()
            .map(replica -> replica.run(true, first, value))
            .toArray(CompletableFuture<?>[]::new));
  }

  @Override
  public void close() throws IOException {
    closer.close();
  }

  private record InMemory(NavigableMap<byte[], byte[]> rows) implements Pages {
    @Override
    public void put(long first, byte[] value) {
      for (int i = 0; i < Items.PAGE; i++) {
        rows.put(Longs.toByteArray(first + i), value.clone());
      }
    }

    @Override
    public List<byte[]> get(long first) {
      List<byte[]> page = new ArrayList<>();
      for (byte[] value :
          rows.subMap(Longs.toByteArray(first), Longs.toByteArray(first + Items.PAGE)).values()) {
        page.add(value.clone());
      }
      return page;
    }
  }

  private record OnDisk(RocksDB database, WriteOptions options) implements Pages {
    @Override
    public void put(long first, byte[] value) throws RocksDBException {
      try (WriteBatch batch = new WriteBatch()) {
        for (int i = 0; i < Items.PAGE; i++) {
          batch.put(Longs.toByteArray(first + i), value);
        }
        database.write(options, batch);
      }
    }

    @Override
    public List<byte[]> get(long first) throws RocksDBException {
      List<byte[]> page = new ArrayList<>();
      try (RocksIterator rows = database.newIterator()) {
        rows.seek(Longs.toByteArray(first));
        for (; rows.isValid() && page.size() < Items.PAGE; rows.next()) {
          page.add(rows.value());
        }
        rows.status();
      }
      return page;
    }
  }
}
